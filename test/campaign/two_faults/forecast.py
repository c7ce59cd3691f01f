"""What the played world (test/support/played) says of a case.

It is played in a process of its own, since it needs the formula's library and a clock that isn't the lab's.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from dataclasses import asdict, dataclass

from cmhalab.settings import FORMULA, LabError

_PATH = ("test/campaign", "test/support", "test/lab", "_utils")


@dataclass(frozen=True)
class Forecast:
    """
    serves_on
        "active", "standby" or ``None``, at the end.
    could_serve
        Whether some host could serve without breaking the rules 1 to 3.
    is_excused
        Whether a move may fail there, for a fault that status can't see.
    may_stay_down, may_try_again
        Whether the played world has an excuse for rule 4, and for steps of a second recover.
    broken
        Lines on the rules that are broken there.
    """

    serves_on: str | None
    could_serve: bool
    is_excused: bool
    broken: list[str]
    may_stay_down: bool = False
    may_try_again: bool = False


def of(case):
    done = subprocess.run(
        [sys.executable, "-m", __name__, json.dumps(asdict(case))],
        env={**os.environ, "PYTHONPATH": os.pathsep.join(str(FORMULA / each) for each in _PATH)},
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        raise LabError(f"the played world fails:\n{done.stderr}")
    return Forecast(**json.loads(done.stdout.splitlines()[-1]))


def _play(pair, choice, faults):
    from played.cases import Case, play  # noqa: PLC0415  # only this process can import it
    from played.excuses import Demand  # noqa: PLC0415
    from played.protection import Protection  # noqa: PLC0415

    end = play(
        Case(
            pair=pair,
            protection=Protection.FENCING,
            choice=choice,
            faults=tuple(map(tuple, faults)),
        )
    )
    excused = {each.demand for each in end.excuses}
    return Forecast(
        end.serves_on,
        end.could_serve,
        is_excused=Demand.SERVES_AFTER_END in excused,
        broken=list(end.broken),
        may_stay_down=Demand.SERVES in excused,
        may_try_again=Demand.RESTS in excused,
    )


if __name__ == "__main__":
    print(json.dumps(asdict(_play(**json.loads(sys.argv[1])))))
