"""The readers of hosts' files, beside the programs whose files they are."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

# It reads its files with the parser of EnvironmentFile=, and needs no booted host
SYSTEMD = Path("/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator")

OF_SH = [
    "A=1 B=2; A=3 # A=4",
    "A='x # $B \\' B=\"y #\\\"z\\q\\$\"'!'",
    "A=a#b\nB=a\\ b\\\nc",
    'A="one \\\n two\n three"\nB=$A',
    'export A=1\nexport A="$A 2" B="${A}x"',
    "A=1 B=2\nunset A",
    "A=1\nA=2 true\n# it's \\\nB=3",
    'A=${C:-"x y"} B=${A:+set}${C+no}',
    ': ${A:=first}\n: "${A:=second}"\nB="${C:-${A}}"',
    "if true; then A=1; fi\n[ -n x ] && B=2",
    'A="x $(true "a b") y"\nB=`true`z',
    "A=1\ncat >/dev/null <<'END'\nA=2\nEND\nB=3",
    "A=abc\nB=${A%c}${A#a}",
    "A=1\r\nB=5$\n",
    "A = 1\nB=",
]
OF_BASH = ['A=1\nA+=" 2"\ndeclare -x B=3', 'A="x=true x=true"\nB="${A//true/no}" A=${A/x=true}']


@pytest.mark.parametrize(
    ("shell", "text"), [*(("sh", each) for each in OF_SH), *(("bash", each) for each in OF_BASH)]
)
def test_variables_are_those_of_the_shell(pure, tmp_path, shell, text):
    (tmp_path / "settings").write_bytes(text.encode())
    script = r'. ./settings; printf "%s\0%s" "${A-unset}" "${B-unset}"'
    said = subprocess.check_output([shutil.which(shell), "-c", script], cwd=tmp_path, env={})
    found = pure("util.shell_variables").parse(text)
    assert [found.get(name, "unset") for name in "AB"] == said.decode().split("\0")


@pytest.mark.skipif(not SYSTEMD.exists(), reason="needs systemd's programs")
@pytest.mark.parametrize(
    "text",
    [
        "A = 15 \n\tB\t=\t1 2\t",
        "A=1\\\n5\nB=\\\n7",
        "A=15 # more\nB='15' # more",
        'A=1\nexport A=2\n;A=3\nnonsense\nB="x" "y"z"q"',
        'A="one\ntwo \\\nthree \\" \\q"\r\nB=1\r\n',
        "A=1\n# comment \\\nA=2\nB=a\\ \\b\\ ",
        "A='never closed\nB=1",
    ],
)
def test_an_environment_is_that_of_systemd(pure, tmp_path, text):
    (tmp_path / "environment.d").mkdir()
    (tmp_path / "environment.d/test.conf").write_bytes(text.encode())
    printed = subprocess.check_output([SYSTEMD], env={"XDG_CONFIG_HOME": str(tmp_path)}, text=True)
    version = re.search(r"\d+", subprocess.check_output(["systemctl", "--version"], text=True))
    found = pure("util.environment_file").parse(text, lambda: int(version[0]))
    said = dict(re.findall(r"^([AB])=(.*)", printed, re.MULTILINE))
    assert found == {
        name: value.removeprefix('"').removesuffix('"').encode().decode("unicode_escape")
        for name, value in said.items()
    }


@pytest.mark.parametrize(
    ("text", "properties"),
    [
        ("a=1\n b : 2 \r\nc 3\rd\ne=\n", {"a": "1", "b": "2 ", "c": "3", "d": "", "e": ""}),
        ("a=1\\\n   2\\\r\n#3\nb=\\\\\nc=4\\", {"a": "12#3", "b": "\\", "c": "4"}),
        ("# a=1\\\nb=2\n! c=3\nd=4 # 5", {"b": "2", "d": "4 # 5"}),
        ("a\\ b\\=c==\\u003a\\:\\t\\q", {"a b=c": "=::\tq"}),
        ("a=1\na=\\\n\nb=\\ud83d\\ude00\f", {"a": "", "b": "\U0001f600\f"}),
    ],
)
def test_properties_are_those_of_java(pure, text, properties):
    assert pure("util.java_properties").parse(text) == properties
