"""
The stories of test/support/played/walk on a booted site, with the real guard, hold and systemd.

``booted_ground`` gives the same administrator and the same rules a lab. ``campaign`` plays each story
first, and says where the two went different ways.
"""
