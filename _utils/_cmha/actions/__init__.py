"""What an administrator has done: orchestrate, fail over, fence, leave, rejoin, clean."""
