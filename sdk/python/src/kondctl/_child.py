"""What the package needs of kondctl for one command. `_channel` and `_process` ask the program, and `testing` plays it."""

from __future__ import annotations

import logging
import sys
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Literal, Protocol

type Event = dict[str, Any]
"""A line of docs/stdio.md. Verbs that hold nothing have only `waiting` and `ended`, which may have a `result`."""

type End = Literal["succeeded", "failed", "release"]
"""How the work has ended, in the words of docs/stdio.md. After "release" its outcome is unknown."""

log = logging.getLogger("kondctl")


def now() -> float:
    """The clock of the events. It also counts while the machine is suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    else:
        return time.monotonic()


def drain(events: deque[Event]) -> Iterator[Event]:
    """Removes each event only after its use, so a KeyboardInterrupt loses none."""
    while events:
        yield (event := events[0])
        if events and events[0] is event:  # a signal handler may have read on
            events.popleft()


class Lock(Protocol):
    """A reentrant lock, or a Condition."""

    def acquire(self, blocking: bool = ..., timeout: float = ...) -> bool: ...

    def release(self) -> None: ...


class Child(Protocol):
    """It asks for nothing until `begin`. So it has an owner who can close it, wherever an exception comes."""

    @property
    def heard_at(self) -> float:
        """When the last line of this kondctl was read, also one for another command."""

    @property
    def shared_lock(self) -> Lock | None:
        """The lock that `read` and `wait` take, if other commands take it too. Only after `begin`."""

    def begin(self) -> None:
        """If this raises, only `close` is called."""

    def read(self) -> Iterable[Event]:
        """The events since the last call. It never waits. The last event of all is `ended`."""

    def wait(self, seconds: float) -> None:
        """Returns when `read` may have something, or after `seconds`."""

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Makes the running event loop call back when `read` may have something. Returns what ends that."""

    def listen(self, callback: Callable[[], object]) -> None:
        """As `watch`, but until `close`, and without a loop. Any thread may call back, with `shared_lock` held."""

    def finish(self, end: End) -> None:
        """Says that the work, or the wait, has ended. `ended` follows."""

    def give_up(self, kills: bool) -> None:
        """For a kondctl that does not answer: it gets no more calls. It is killed only if it has no other call."""

    def close(self) -> None:
        """Ends the command without an outcome if it still runs, without waiting, and frees all. It may be called again."""
