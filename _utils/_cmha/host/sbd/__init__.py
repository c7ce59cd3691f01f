"""The SBD daemon, its watchdog and its disks."""
