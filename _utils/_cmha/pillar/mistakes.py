"""Collects the mistakes of a pillar, and leaves out those that may follow from another."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable
from dataclasses import dataclass
from typing import Any

from _cmha.util.errors import Mistake, SiteError


@dataclass
class Mistakes:
    """All that were ``found`` at a site, and the pillar paths of the ``layers`` that a check reads."""

    found: list[Mistake]
    layers: tuple[str, ...] = ("cmha",)
    inherited: Container[str] = ()  # the settings that a pair takes from the site

    def check(self, rule: Callable[..., Any], *arguments: Any, needs: Iterable[str] = ()) -> Any:
        """What a rule returns, or its error's ``rest``. It is skipped if a setting that it needs is wrong."""
        try:
            return None if any(map(self.is_wrong, needs)) else rule(*arguments)
        except SiteError as error:
            for each in [each for each in error.mistakes if not self.is_wrong(each.path)]:
                setting = each.path.removeprefix(f"{self.layers[-1]}:")
                if setting.partition(":")[0] in self.inherited:  # the next pair would repeat it
                    each.spoils = f"cmha:{setting}"
                self.found.append(each)
            return error.rest

    def is_wrong(self, setting: str) -> bool:
        """Whether any layer has a mistake at, above or below a setting, as ``corosync:totem`` or its path."""
        for layer in reversed(self.layers):
            setting = setting.removeprefix(f"{layer}:")
        paths = [f"{layer}:{setting}:" for layer in self.layers]
        spoiled = [f"{each.spoils or each.path}:" for each in self.found]
        spoiled += [each.replace(":addresses:", ":address:") for each in spoiled]  # either will do
        return any(a.startswith(b) or b.startswith(a) for a in paths for b in spoiled)
