"""What the package needs of a running kondctl. `_process` starts the program, and `testing` plays it."""

from __future__ import annotations

import logging
import sys
import time
from collections.abc import Callable
from typing import Any, Protocol, TypeAlias

Event: TypeAlias = dict[str, Any]
"""A line of `hold --stdio` (docs/stdio.md). Other verbs have only `waiting` and `ended`."""

log = logging.getLogger("kondctl")


def now() -> float:
    """The clock of the events. It also counts while the machine is suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    else:
        return time.monotonic()


class Child(Protocol):
    def read(self) -> list[Event]:
        """The events since the last call. It never waits. The last event of all is `ended`."""

    def wait(self, seconds: float | None) -> None:
        """Returns when `read` may have something, or after `seconds`."""

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Makes the running event loop call back when `read` may have something. Returns what ends that."""

    def finish(self, succeeded: bool) -> None:
        """Says that the work, or the wait, has ended. `ended` follows."""

    def kill(self) -> None:
        """Ends a kondctl that does not answer."""

    def close(self) -> None:
        """Frees all that belongs to it. Nothing is called afterwards."""
