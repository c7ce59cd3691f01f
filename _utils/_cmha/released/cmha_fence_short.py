"""What ``cmha_fence_short`` has offered, and ``fencing.short_form`` no longer imports."""

from _cmha.util.errors import nearest

__all__ = ["nearest"]
