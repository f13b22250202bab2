"""One `kondctl serve`, which all threads and event loops of this process share. docs/stdio.md has its lines."""

from __future__ import annotations

import contextlib
import json
import math
import os
import re
import threading
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ._child import Event, log, now
from ._errors import NotInstalled, UsageError
from ._mark import marked_environment
from ._pipes import Pipes
from ._remarks import Remarks, ended, parse

if TYPE_CHECKING:
    from asyncio import AbstractEventLoop

_LONGEST_LINE = 65536  # bytes
_TOO_OLD = re.compile(r'there is no (kind "serve"|flag "--parent-pid")')
# Seconds after which a thread reads by itself. The thread that polls for all may be held up in a signal handler.
_LONGEST_SLEEP = 1.0


@dataclass(eq=False)
class Inbox:
    """The events of one call that it has not taken yet."""

    id: int
    events: deque[Event] = field(default_factory=deque)
    wakers: list[Callable[[], object]] = field(default_factory=list)  # called by the thread that adds an event
    has_ended: bool = False


class Server:
    """Whoever reads puts each line into the Inbox of its call. Of the threads that wait, one polls for all."""

    def __init__(self, words: list[str]) -> None:
        self.heard_at = -math.inf
        self.is_too_old = False
        self._program = words[0]
        self._remarks = Remarks("kondctl", holds=True)
        self._lock = threading.RLock()  # for all below, and for the Inboxes. A Call's lock comes first
        self._pipes = Pipes(
            [*words, "serve", f"--parent-pid={os.getpid()}"], own_session=True, env=marked_environment(), can_wake=True
        )
        self._inboxes: dict[int, Inbox] = {}
        self._last_id = 0
        self._unsent: deque[bytes] = deque()
        self._is_ready = False
        self._is_retired = False  # it gets no more calls, and ends with its last one
        self._poller: int | None = None  # the thread that polls
        self._sleepers: dict[threading.Event, None] = {}  # the other threads that wait, the oldest first
        self._loops: dict[AbstractEventLoop, int] = {}  # how many calls each one watches

    def begin(self, subject: str, request: dict[str, object]) -> Inbox | None:
        """Returns None if this kondctl takes no more calls."""
        with self._lock:
            if self._is_ready:  # otherwise each call would start another kondctl that fails at its start
                self.read()
            if self._is_retired:
                return None
            self._last_id += 1
            inbox = Inbox(self._last_id)
            try:
                line = json.dumps({"id": inbox.id, **request}, ensure_ascii=False).encode()
            except UnicodeError as error:
                raise UsageError(f"{subject}: an argument is no valid text: {error}") from None
            if len(line) > _LONGEST_LINE:
                raise UsageError(f"{subject}: the arguments have {len(line)} bytes, and the limit is {_LONGEST_LINE}")
            self._inboxes[inbox.id] = inbox
            self._send(line)
            return inbox

    def finish(self, inbox: Inbox, succeeded: bool) -> None:
        with self._lock:
            if not inbox.has_ended:
                self._send(json.dumps({"id": inbox.id, "end": "succeeded" if succeeded else "release"}).encode())

    def give_up(self, inbox: Inbox) -> None:
        """kondctl does not end this call. It may still serve the others."""
        with self._lock:
            if list(self._inboxes) == [inbox.id]:
                self._pipes.popen.kill()
            self.retire()

    def forget(self, inbox: Inbox) -> None:
        with self._lock:
            self._inboxes.pop(inbox.id, None)
            self._close_if_unused()

    def retire(self) -> None:
        with self._lock:
            self._is_retired = True
            self._close_if_unused()

    def read(self) -> None:
        """Writes what there is room for, and reads what has come. It never waits."""
        with self._lock:
            stdout = self._pipes.stdout
            self._flush()
            try:
                stdout.read(self._deliver_line)
            except NotInstalled as error:
                self._pipes.popen.kill()
                stdout.is_over = True
                self._end_all(ended(error.exit_code, str(error)))
            exit_code = self._pipes.popen.wait() if stdout.is_over else None  # only its exit closes the pipe
            self._pipes.stderr.read(self._remarks.hear)
            if exit_code is not None:
                self.is_too_old = not self._is_ready and bool(_TOO_OLD.search(str(self._remarks)))
                last = self._remarks.end_without_event(self._program, exit_code)
                self._end_all({"event": "unserved"} if self.is_too_old else last)

    def wait(self, inbox: Inbox, seconds: float | None) -> None:
        """Returns when the Inbox has an event, or after `seconds`."""
        limit = math.inf if seconds is None else now() + seconds
        try:
            while self._sleep(inbox, limit):
                pass
        finally:
            with self._lock:
                if self._poller is None and self._sleepers:
                    next(iter(self._sleepers)).set()  # it polls now

    def watch(self, inbox: Inbox, callback: Callable[[], object]) -> Callable[[], None]:
        import asyncio  # only programs that use it pay for the import

        loop = asyncio.get_running_loop()

        def wake() -> None:
            with contextlib.suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(callback)

        def unwatch() -> None:
            with self._lock:
                inbox.wakers.remove(wake)
                self._count_watch(loop, -1)

        with self._lock:
            inbox.wakers.append(wake)
            self._count_watch(loop, 1)
            if inbox.events:
                wake()
        return unwatch

    # With the lock:

    def _send(self, line: bytes) -> None:
        self._unsent.append(line + b"\n")
        self._flush()
        self._pipes.resume()
        if self._unsent:
            self._pipes.wake()  # the thread that polls must also wait for room

    def _flush(self) -> None:
        """After a KeyboardInterrupt a line may be written again. kondctl rejects it then."""
        while self._unsent and (written := self._pipes.write(line := self._unsent[0])):
            if self._unsent and self._unsent[0] is line:  # a signal handler may have written on
                self._unsent.popleft()
                if written < len(line):
                    self._unsent.appendleft(line[written:])

    def _deliver_line(self, line: str) -> None:
        self.heard_at = now()
        event = parse(self._program, line)
        self._is_ready = True
        if inbox := self._inboxes.get(event.get("id", 0)):
            _deliver(inbox, event)
        elif event["event"] == "rejected" and "about" not in event:
            log.warning("kondctl has rejected a line of this package: %s", event["message"])

    def _end_all(self, last: Event) -> None:
        for inbox in list(self._inboxes.values()):
            _deliver(inbox, last)
        self.retire()

    def _close_if_unused(self) -> None:
        if self._is_retired and not self._inboxes:
            self._pipes.close()

    def _count_watch(self, loop: AbstractEventLoop, change: int) -> None:
        count = self._loops.pop(loop, 0) + change
        if count:
            self._loops[loop] = count
        if count == 1 and change == 1:
            for file in self._pipes.outputs():
                loop.add_reader(file, self.read)
        if count == 0:
            for file in self._pipes.outputs():
                loop.remove_reader(file)
            loop.remove_writer(self._pipes.stdin.fileno())
        elif self._unsent:
            loop.add_writer(self._pipes.stdin.fileno(), self._on_room, loop)

    # Without the lock:

    def _on_room(self, loop: AbstractEventLoop) -> None:
        with self._lock:
            self._flush()
            if not self._unsent:
                loop.remove_writer(self._pipes.stdin.fileno())

    def _sleep(self, inbox: Inbox, limit: float) -> bool:
        """Waits once. Returns False if there is no reason to."""
        me, woken = threading.get_ident(), threading.Event()
        with self._lock:
            self.read()
            if inbox.events or inbox.has_ended or inbox.id not in self._inboxes or now() >= limit:
                return False
            outer = self._poller  # this thread, if a signal handler has interrupted its poll
            polls = outer in (None, me)
            wake = self._pipes.wake if polls else woken.set
            inbox.wakers.append(wake)
            if polls:
                self._poller = me
            else:
                self._sleepers[woken] = None
        try:
            if polls:
                self._pipes.poll(None if limit == math.inf else limit - now(), for_room=bool(self._unsent))
            else:
                woken.wait(min(limit - now(), _LONGEST_SLEEP))
        finally:
            with self._lock:
                inbox.wakers.remove(wake)
                self._sleepers.pop(woken, None)
                if polls:
                    self._poller = outer
        return True


def _deliver(inbox: Inbox, event: Event) -> None:
    if inbox.has_ended:
        return
    inbox.events.append(event)
    for wake in inbox.wakers:
        wake()
    inbox.has_ended = event["event"] in ("ended", "unserved")
