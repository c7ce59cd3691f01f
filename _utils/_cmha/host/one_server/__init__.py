"""
``cmha-one-server``: the steps of docs/one-server.md that touch a site's data.

Each step checks what it relies on before it changes anything, stops at its first error, and continues from
there when it is run again. None deletes an original or a finished copy.

This is a program of its own, which ``cmha/files/one-server.sh`` starts. As a Salt job it would have no
terminal, and its results would go to the master's job cache.
"""
