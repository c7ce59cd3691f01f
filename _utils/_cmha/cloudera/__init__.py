"""What is known of Cloudera Manager: its files, services and roles."""
