"""Plays one run of kondctl."""

from __future__ import annotations

import asyncio
import math
import threading
from collections.abc import Callable

from .._child import End, Event, now
from .._command import NO_WAIT, Command
from .._errors import Error, Terminated, Timeout


class Player:
    """The `Child` of a Fake. `lock` is the one lock of that Fake, and protects all its objects too."""

    def __init__(self, command: Command, lock: threading.Condition) -> None:
        self.command = command
        self.has_ended = False
        self.heard_at = -math.inf  # no pipe keeps an event back
        self.on_begin: Callable[[], object] = lambda: None
        self.on_say: Callable[[Event], object] = lambda _: None
        self.on_finish: Callable[[End], object] = lambda _: self.fail(Terminated, "the wait was ended")
        self.on_end: Callable[[], object] = lambda: None
        self._lock = self.shared_lock = lock
        self._events: list[Event] = []
        self._wake: Callable[[], object] = lambda: None
        self._timer: threading.Timer | None = None

    def say(self, event: str, **members: object) -> None:
        self._events.append({**members, "event": event, "now": now()})
        self._lock.notify_all()
        self._wake()
        self.on_say(self._events[-1])

    def begin_waiting(self, why: str) -> None:
        if self.command.flags.get("timeout") == NO_WAIT:
            self.fail(Timeout, why)
            return
        self.say("waiting", message=f"waiting for {self.command}: {why}")
        if not self._timer and (timeout := self.command.flags.get("timeout")):
            self._timer = later(timeout.total_seconds(), self._lock, self._time_out)

    def stop_waiting(self) -> None:
        if self._timer:
            self._timer.cancel()
        self._timer = None

    def end(self, exit_code: int = 0, message: str = "", result: str = "", retry_after: int | None = None) -> None:
        if not self.has_ended:
            self.has_ended = True
            self.stop_waiting()
            self.say("ended", exitCode=exit_code, message=message, result=result, retryAfter=retry_after)
            self.on_end()

    def fail(self, error: type[Error], why: str, retry_after: int | None = None) -> None:
        self.end(error.exit_code, f"{self.command}: {why}", retry_after=retry_after)

    def _time_out(self) -> None:
        if self._timer:
            self.fail(Timeout, "the timeout is over")

    # As a Child:

    def begin(self) -> None:
        with self._lock:
            self.on_begin()

    def read(self) -> list[Event]:
        with self._lock:
            events, self._events = self._events, []
            return events

    def wait(self, seconds: float) -> None:
        with self._lock:
            self._lock.wait_for(lambda: self._events, seconds)

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        loop = asyncio.get_running_loop()

        def unwatch() -> None:
            with self._lock:
                self._wake = lambda: None

        with self._lock:
            self._wake = lambda: loop.is_closed() or loop.call_soon_threadsafe(callback)
            if self._events:
                self._wake()
        return unwatch

    def listen(self, callback: Callable[[], object]) -> None:
        with self._lock:
            self._wake = callback
            if self._events:
                callback()

    def finish(self, end: End) -> None:
        with self._lock:
            if not self.has_ended:
                self.on_finish(end)

    def give_up(self, kills: bool) -> None:
        self.finish("release")

    def close(self) -> None:
        self.finish("release")


def later(seconds: float, lock: threading.Condition, action: Callable[[], object]) -> threading.Timer:
    def act() -> None:
        with lock:
            action()

    timer = threading.Timer(seconds, act)
    timer.daemon = True
    timer.start()
    return timer
