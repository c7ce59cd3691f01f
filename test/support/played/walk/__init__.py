"""
A walk through planned work, by an administrator who knows nothing but the screens.

``stories`` draws one of the ``procedures``, with one or two ``mishaps``. The ``administrator`` goes through
it on a ``ground``, and types what ``reading`` finds on the screens. ``rules`` judges by what is true there.
``played_ground`` is the played site; test/campaign/planned_work has a ground of booted hosts.
"""
