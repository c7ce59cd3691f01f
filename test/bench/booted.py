"""A lab for a benchmark: there while it measures, and gone afterwards."""

import os
import subprocess

import labs


def measured(measure, what, name, **environment):
    """What ``measure`` returns of a fresh lab; ``None`` where none can run, which a line says."""
    if subprocess.run([str(labs.HERE / "ready")], capture_output=True, check=False).returncode:
        print(f"\nno lab can run here: {what} measured")
        return None
    # Salt as users have it: the tests' own is quicker in what cmha is compared to, and in cmha
    salt = os.environ.get("LAB_SALT", "3008-plain")
    lab = labs.Lab(name, LAB_SALT=salt, **environment)
    lab.run("down")
    try:
        return measure(lab)
    finally:
        lab.run("down")
