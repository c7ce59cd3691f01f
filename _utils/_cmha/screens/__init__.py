"""What a person reads at the terminal: a file for each screen, and what the screens share."""
