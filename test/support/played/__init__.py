"""
A site that is played in memory, for the real healers, status and ``cmha.recover``.

``world`` and ``watchdogs`` have what is true, under each ``protection``. ``facts_of``, ``master`` and
``healers`` have what cmha gets to see of that, and ``stage`` puts them together.
Its hosts write a ``journal``, and ``record`` judges the history that cmha makes of those.
``cases`` makes every two of the ``faults``, and judges the outcome.
``walk`` follows cmha's advice through planned work, at the ``terminal``.
"""
