"""Two faults at a time on the whole site with fencing, judged by what is true in the lab.

A round takes a case (``cases``), asks the played world what comes of it (``forecast``), makes its faults
(``striking``), lets the pair come to rest, and types cmha.recover twice (``rounds``). Five ``rules`` judge
what was seen meanwhile (``watching``). Each round begins on a site that was put back (``ground``).
"""
