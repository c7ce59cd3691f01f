"""Released names of internal functions, see ``released/door_functions.py``."""

import _cmha

_cmha.refresh()

from _cmha.released import doors

doors.add_old_names(globals())
