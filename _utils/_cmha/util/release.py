"""Which release of cmha this is. Salt syncs no FORMULA with the modules, so its numbers stand here too."""

VERSION = "202701-5"
