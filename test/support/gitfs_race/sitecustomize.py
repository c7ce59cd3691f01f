"""Makes the race in Salt's gitfs certain, in a salt-master that has this directory in its PYTHONPATH.

``GitFS.find_file`` looks whether a directory of its cache exists, and then makes it. This hook stands in for
a second worker, which serves another host and makes that directory between the look and the ``mkdir``. A
real second worker can't be awaited: its request may be queued behind the worker that waits.
"""

import contextlib
import os
import re
import sys

CACHE = re.compile(r"/gitfs/(refs|hash)/")


def make_it_first(event, arguments):
    is_of_cache = event == "os.mkdir" and CACHE.search(str(arguments[0]))
    if is_of_cache and sys._getframe(1).f_code.co_name == "makedirs":
        with contextlib.suppress(FileExistsError):
            os.mkdir(arguments[0])


if any("salt-master" in word or "salt_master" in word for word in sys.orig_argv):
    sys.addaudithook(make_it_first)
