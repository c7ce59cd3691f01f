"""
Names that a release offered and that today's code has no use for. ``NAME.py`` here adds to the forwarder
``_utils/NAME.py``, see ``tools/forwarders.py``.
"""
