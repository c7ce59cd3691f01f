"""The files and directories of a host's inventory. Each call may hang on a mount."""

from __future__ import annotations

import contextlib
import glob
import hashlib
import itertools
import os
import re
import stat
import time
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from _cmha.cloudera.host_files import find_user
from _cmha.util import patient_glob, regular_file

# By kind, patterns as a shell has them. @ is the service's name.
PATTERNS = {
    "unit": """/{etc,run,usr/lib,usr/local/lib}/systemd/system/{@,*supervisord}.service
        /{etc,run,usr/lib}/systemd/system{,.control}/{@.,*supervisord.,cloudera*-.,}service.{d,requires}/*
        /{etc,run}/systemd/system{.conf,.conf.d/*,{,.control}/system.slice.d/*} /etc/init.d/@""",
    "settings": "/etc/{@/*,default/@,sysconfig/@,environment} /var/lib/@/{uuid,cm_guid}",
    "certificates": """/var/lib/cloudera-scm-agent/agent-cert/* /opt/cloudera/security/{*,*/*}
        /etc/{ssl/certs,pki}/java/cacerts /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/cert.pem""",
    "programs": """/{opt/cloudera/{cm,cm-agent},usr/share/cmf}/{bin,lib}{,/*} /opt/cloudera/csd{,/*}
        /usr/share/java/*{connector,jdbc,mariadb,postgres}* /usr/sbin/cmf-* /usr/bin/python{,2,3}""",
    "java": """/usr/bin/java /{usr/{java,lib/jvm,lib64/jvm,jdk64}/*,opt/*j[dr][ke]*}{/release,/bin/java}
        /{usr/{java,lib/jvm,lib64/jvm,jdk64}/*,opt/*j[dr][ke]*}/{conf,lib,jre/lib}/security/*""",
    "network": "/etc/{hosts,resolv.conf,nsswitch.conf,gai.conf,systemd/resolved.conf}",
    "security": """/etc/{krb5.conf{,.d/*},selinux/config,crypto-policies/config,ssl/openssl.cnf}
        /etc/{apparmor.d/*{cloudera,java}*,fapolicyd/rules.d/*,pam.d/{su,runuser},ld.so.preload}""",
    "limits": "/etc/{security/limits,sysctl}.{conf,d/*}",
    "mounts": "/etc/{fstab,auto.*}",
    "directories": "/{etc{,/@},tmp,opt{,/cloudera{,/*}},var{,/tmp,/{lib,log}{,/cloudera-*}}}",
}
_CERTIFICATE = re.compile(r"(\.(pem|crt|cer|key|jks|p12|pfx|bcfks)|store|cacerts)$")
_NAMED_PATH = re.compile(r"""(?:^|[\s"'?&])([\w.:-]{0,99}) ?[=: ] ?["'-]?(/\w[\w./+@-]*)""", re.M)
# What the service writes, and a password that looks like a path
_NO_INPUT = re.compile(
    r"log(?!in|4j)|pid|dump|^Standard|pass(word)?=|=/(proc|sys|dev|tmp|(var/)?run)\b", re.I
)
_COMMENT = re.compile(rb"^[ \t]*[#;].*\n?", re.M)
_MOST_FILES = 3000
# Of a larger file, the size and the end count. A jar has its checksums there.
_MOST_BYTES = 256 * 1024
# A file may change twice within one tick of its file system's clock
_TICK_SECONDS = 2


class Item(NamedTuple):
    """``value`` is ``None`` for what doesn't count. While ``stamp`` stays, a file needn't be read."""

    value: str | None
    changed: float = 0
    stamp: str = ""
    is_own: bool = False  # the service may have made it


@dataclass(frozen=True)
class Files:
    """``tag`` hides a text. ``cluster_mounts`` come and go with the service. ``root`` is the host's ``/``."""

    service: str
    tag: Callable[[str], str]
    cluster_mounts: Collection[str] = ()
    root: str = ""

    def text(self, path: str, limit: int = _MOST_BYTES) -> str:
        with contextlib.suppress(OSError):
            content = regular_file.read(self.root + path, limit)
            return _COMMENT.sub(b"", content).decode(errors="replace")
        return ""

    def list_items(
        self, kind: str, before: Mapping[str, Item], noted: Collection[str]
    ) -> dict[str, Item]:
        """``noted`` paths count even if nothing names them now: settings may be on the cluster's mount."""
        paths = self._find(kind)
        if kind in ("unit", "settings", "certificates"):
            named = self._named_in(paths if kind == "unit" else self._find("settings"))
            paths += [p for p in named if bool(_CERTIFICATE.search(p)) == (kind == "certificates")]
        if kind == "directories":
            paths += [each for path in paths for each in self._odd_entries(path)]
        items = {}
        for path in {*paths[:_MOST_FILES], *(name for name in noted if name.startswith("/"))}:
            with contextlib.suppress(FileNotFoundError, NotADirectoryError, PermissionError):
                items[path] = self._item(kind, path, before.get(path))
        return items

    def is_the_clusters(self, path: str) -> bool:
        real = os.path.realpath(self.root + path) if self.cluster_mounts else ""
        ways = (f"{path}/", f"{real.removeprefix(self.root)}/")
        points = tuple(f"{point.rstrip('/')}/" for point in self.cluster_mounts)
        return any(way.startswith(points) for way in ways)

    def _find(self, kind: str) -> list[str]:
        words = PATTERNS.get(kind, "").replace("@", self.service).split()
        patterns = {glob.escape(self.root) + each for word in words for each in _expand(word)}
        found = (
            path.removeprefix(self.root) for each in patterns for path in patient_glob.glob(each)
        )
        of_the_cluster = ("/50-pacemaker.conf", "/cmha-guard.conf")
        return sorted(path for path in found if not path.endswith(of_the_cluster))

    def _named_in(self, paths: list[str]) -> Iterator[str]:
        for path in paths:
            if not path.startswith("/etc/init.d/") and not self.is_the_clusters(path):
                for key, named in _NAMED_PATH.findall(self.text(path)):
                    if not _NO_INPUT.search(f"{key}={os.path.normpath(named)}"):
                        yield from (named, f"{named}/bin/java")

    def _odd_entries(self, path: str) -> Iterator[str]:
        """Data and logs come and go. Only those count that the directory's owner can't write."""
        if re.fullmatch(r"/var/(lib|log)/cloudera-(?!scm-agent).*", path):
            with contextlib.suppress(OSError), os.scandir(self.root + path) as entries:
                owner = os.stat(self.root + path).st_uid
                for entry in itertools.islice(entries, _MOST_FILES):
                    seen = os.lstat(entry.path)
                    if owner and (seen.st_uid != owner or not seen.st_mode & stat.S_IWUSR):
                        yield f"{path}/{entry.name}"

    def _item(self, kind: str, path: str, before: Item | None) -> Item:
        full = self.root + path
        if self.is_the_clusters(path):
            return Item(None)
        seen = os.stat(full, follow_symlinks=os.path.exists(full))
        stamp = f"{seen.st_ino} {seen.st_ctime_ns}"
        if before and before.stamp == stamp:
            return before
        facts: list[object] = [seen.st_uid, seen.st_gid, seen.st_mode]
        for attribute in ("system.posix_acl_access", "security.selinux"):
            with contextlib.suppress(OSError):  # a label's user is only who made the file
                facts.append(os.getxattr(full, attribute).rpartition(b"_u:")[2])
        if kind == "directories" or not stat.S_ISREG(seen.st_mode):
            user = find_user() if kind == "directories" else None
            is_own = user and user.pw_uid == seen.st_uid and seen.st_mode & stat.S_IWUSR
            # to root, only an immutable flag and a read-only mount say no
            return Item(self.tag(f"{facts} {os.access(full, os.W_OK)}"), is_own=bool(is_own))
        with contextlib.suppress(regular_file.RefusedError, PermissionError):
            content = regular_file.read_end(full, _MOST_BYTES)
            # a resolver's file is generated at each boot, with the date in a comment
            content = _COMMENT.sub(b"", content) if kind == "network" else content
            facts += [hashlib.sha256(content).hexdigest(), max(seen.st_size, _MOST_BYTES)]
        # the service itself writes its identity and Auto-TLS's files after its start
        changed = 0 if path.startswith("/var/lib/") else seen.st_ctime
        is_settled = time.time() - seen.st_ctime > _TICK_SECONDS
        return Item(self.tag(str(facts)), changed, stamp if is_settled else "")


def _expand(pattern: str) -> set[str]:
    group = re.search(r"\{([^{}]*)\}", pattern)
    if not group:
        return {pattern}
    head, tail = pattern[: group.start()], pattern[group.end() :]
    return {each for word in group[1].split(",") for each in _expand(head + word + tail)}
