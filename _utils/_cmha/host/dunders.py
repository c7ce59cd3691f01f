"""
Salt's dunders for the host's code, which Python imports, and not Salt's loader.

Each is looked up in the caller's loader: that of an execution module, a state or a beacon. A new thread has
no loader. New code takes what it needs as arguments.
"""

from __future__ import annotations

from typing import Any

import salt.loader.context


class _Opts(salt.loader.context.NamedLoaderContext):  # type: ignore[misc]
    """Not every release's loader has its options among its dunders."""

    def value(self) -> Any:
        return self.loader().opts


_running = salt.loader.context.LoaderContext()

__opts__: Any = _Opts("__opts__", _running)
__salt__ = _running.named_context("__salt__")
__grains__ = _running.named_context("__grains__")
__pillar__ = _running.named_context("__pillar__")
__context__ = _running.named_context("__context__")
