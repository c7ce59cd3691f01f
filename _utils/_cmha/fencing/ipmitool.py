"""
The fence agents that give ipmitool a password and a key as arguments, which every user can see. They are
given neither, and call a script in the place of ipmitool, which has both in its environment.

Pure functions. Sources: ``fence_ipmilan`` and the library of fence-agents; ipmitool's ``lib/ipmi_main.c``,
the options ``-E``, ``-K`` and ``-y``.
"""

from __future__ import annotations

import re
import shlex

KEY = "hexadecimal_kg"
USUAL_PATH = "/usr/bin/ipmitool"
_AGENTS = re.compile(r"(stonith:)?fence_(ipmilan|ipmilanplus|idrac|ilo[345]|imm)")
_HEX_KEY = re.compile(r"([0-9a-fA-F]{2}){1,20}")

# The wrapper of such an agent, see ``secret_files``; the agent calls it again as its ipmitool. As in the
# agent, a password loses the blanks at its end and the quotes around it, and yields to a script. sudo would
# clear the environment, and the fencer is root already.
WRAPPER = """program=${{0%/*}}/{program}
if [ -n "$CMHA_IPMITOOL" ]; then
    [ -z "$CMHA_KEY_FILE" ] || . "$CMHA_KEY_FILE" || exit 1
    [ -n "$CMHA_PASSWORD_FILE" ] || exec "$CMHA_IPMITOOL" "$@"
    IPMITOOL_PASSWORD=$(sed '$!d; s/ *$//; s/^"\\(.*\\)"$/\\1/' "$CMHA_PASSWORD_FILE") || exit 1
    export IPMITOOL_PASSWORD
    exec "$CMHA_IPMITOOL" "$@" -E
fi
[ $# -eq 0 ] || exec "$program" "$@"
export CMHA_IPMITOOL={tool} CMHA_PASSWORD_FILE= CMHA_KEY_FILE=
lines= script=
while IFS= read -r line || [ -n "$line" ]; do
    name=${{line%%=*}} value=${{line#*=}}
    case $line in
        password={place}/*@* | passwd={place}/*@*) CMHA_PASSWORD_FILE=$value && continue ;;
        hexadecimal_kg={place}/*@*) CMHA_KEY_FILE=$value && continue ;;
        ipmitool_path=?*) CMHA_IPMITOOL=$value && continue ;;
        use_sudo=* | sudo=*) continue ;;
        password_script=?* | passwd_script=?*) script=$value ;;
        *={place}/*@*) line=$name=$(tail -n 1 "$value") || exit 1 ;;
    esac
    lines="$lines$line
"
done
[ -z "$script" ] || CMHA_PASSWORD_FILE=
printf '%sipmitool_path=%s\\n' "$lines" "$0" | "$program"
"""


def is_called_by(agent: object) -> bool:
    return bool(_AGENTS.fullmatch(str(agent)))


def hand_over_key(key: str) -> str:
    """The line that the script sources. ipmitool takes the key's bytes from its environment, where a zero
    would end them, and fills them up with zeros."""
    raw = bytes.fromhex(key).rstrip(b"\0") if _HEX_KEY.fullmatch(key) else None
    if raw is None or b"\0" in raw:
        return f'set -- "$@" -y {shlex.quote(key)}'
    octal = "".join(f"\\{byte:03o}" for byte in raw)
    # the dot keeps a line break at the key's end
    return f'key=$(printf \'{octal}.\') && export IPMI_KGKEY="${{key%.}}" && set -- "$@" -K'
