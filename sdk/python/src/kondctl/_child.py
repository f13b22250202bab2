"""What the package needs of kondctl for one command. `_channel` and `_process` ask the program, and `testing` plays it."""

from __future__ import annotations

import logging
import sys
import time
from collections.abc import Callable
from typing import Any, Protocol, TypeAlias

Event: TypeAlias = dict[str, Any]
"""A line of docs/stdio.md. Verbs that hold nothing have only `waiting` and `ended`, which may have a `result`.

`unserved` is the only event of a kondctl that is too old to be shared.
"""

log = logging.getLogger("kondctl")


def now() -> float:
    """The clock of the events. It also counts while the machine is suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    else:
        return time.monotonic()


class Child(Protocol):
    @property
    def heard_at(self) -> float:
        """When the last line of this kondctl was read, also one for another command."""

    def read(self) -> list[Event]:
        """The events since the last call. It never waits. The last event of all is `ended`."""

    def wait(self, seconds: float | None) -> None:
        """Returns when `read` may have something, or after `seconds`."""

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Makes the running event loop call back when `read` may have something. Returns what ends that."""

    def finish(self, succeeded: bool) -> None:
        """Says that the work, or the wait, has ended. `ended` follows."""

    def kill(self) -> None:
        """Gives up on a kondctl that does not answer."""

    def close(self) -> None:
        """Frees all that belongs to it. Nothing is called afterwards."""
