"""
The sweep: each action of both resource agents, with one tool or one write at fault.

``scenarios`` has the hosts and what is asked of them, ``host`` runs an agent there, ``faults`` draws the
cases from a run without a fault, and ``rules`` judges each case.
"""
