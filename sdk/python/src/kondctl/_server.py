"""One `kondctl serve`, which all threads and event loops of this process share. docs/stdio.md has its lines."""

from __future__ import annotations

import contextlib
import json
import math
import os
import signal
import threading
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ._child import End, Event, log, now
from ._errors import Error, NotInstalled, UsageError
from ._mark import marked_environment
from ._pipes import Pipes
from ._remarks import Remarks, ended, parse

if TYPE_CHECKING:
    from asyncio import AbstractEventLoop

type Waker = Callable[[], object]

_LONGEST_LINE = 65536  # bytes
# Seconds after which a thread reads by itself. The thread that polls for all may be held up in a signal handler.
_LONGEST_SLEEP = 1.0
_LONGEST_POLL = 3600.0  # seconds


@dataclass(eq=False)
class Inbox:
    """The events of one call that it has not taken yet."""

    id: int = 0  # until it has begun
    events: deque[Event] = field(default_factory=deque)
    wakers: set[Waker] = field(default_factory=set)  # called by the thread that adds an event
    has_ended: bool = False


class Server:
    """Whoever reads puts each line into the Inbox of its call. Of the threads that wait, one polls for all."""

    def __init__(self, words: list[str]) -> None:
        self.heard_at = -math.inf
        self.program = words[0]
        self._remarks = Remarks("kondctl", holds=True)
        self._lock = threading.RLock()  # for all below, and for the Inboxes. A Call's lock comes first
        self._pipes = Pipes(can_wake=True)
        self._inboxes: dict[int, Inbox] = {}
        self._last_id = 0
        self._unsent: deque[bytes] = deque()
        self._is_ready = False
        self._is_retired = False  # it gets no more calls, and ends with its last one
        self._waiters: dict[Waker, int] = {}  # the threads that wait. The first one polls
        self._loops: dict[AbstractEventLoop, set[Waker]] = {}  # the calls that each one watches
        self._listened: set[Inbox] = set()  # of the calls for which no thread or loop waits
        self._reader: Inbox | None = None  # of the thread that reads for those calls. It gets only `ended`
        self._pipes.start([*words, "serve", f"--parent-pid={os.getpid()}"], holds=True, env=marked_environment())

    def begin(self, inbox: Inbox, subject: str, request: dict[str, object]) -> bool:
        """Returns False if the call needs a new kondctl."""
        with self._lock:
            if self._is_ready:  # otherwise each call would start another kondctl that fails at its start
                self.read()
            if self._is_retired:
                return False
            inbox.id = self._last_id = self._last_id + 1
            try:
                line = json.dumps({"id": inbox.id, **request}, ensure_ascii=False).encode()
            except UnicodeError as error:
                raise UsageError(f"{subject}: an argument is no valid text: {error}") from None
            if len(line) > _LONGEST_LINE:
                raise UsageError(f"{subject}: the arguments have {len(line)} bytes, and the limit is {_LONGEST_LINE}")
            self._inboxes[inbox.id] = inbox
            self._send(line)
            return True

    def finish(self, inbox: Inbox, end: End) -> None:
        with self._lock:
            if inbox.id in self._inboxes and not inbox.has_ended:
                self._send(json.dumps({"id": inbox.id, "end": end}).encode())

    def give_up(self, inbox: Inbox, kills: bool) -> None:
        """kondctl does not end this call. It may still serve the others."""
        with self._lock:
            if kills and list(self._inboxes) == [inbox.id]:
                self._pipes.send_signal(signal.SIGKILL)
            self.retire()

    def forget(self, inbox: Inbox) -> None:
        with self._lock:
            self.finish(inbox, "release")
            self._inboxes.pop(inbox.id, None)
            self._listened.discard(inbox)
            if self._reader and not self._listened:
                reader, self._reader = self._reader, None
                _deliver(reader, ended(0, ""))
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
                self._pipes.send_signal(signal.SIGKILL)
                stdout.is_over = True
                self._end_all(ended(error.exit_code, str(error)))
            exit_code = self._pipes.exit_code()
            self._pipes.stderr.read(self._remarks.hear_stderr)
            if exit_code is not None:
                self._end_all(self._remarks.end_without_event(self.program, exit_code))

    def wait(self, inbox: Inbox, seconds: float) -> None:
        """Returns when the Inbox has an event, or after `seconds`."""
        limit, me, polls = now() + seconds, threading.get_ident(), False
        asleep = threading.Lock()  # a KeyboardInterrupt inside of `Event.set` could leave an Event locked

        def wake() -> None:
            if polls:
                self._pipes.wake()
            elif asleep.locked():
                asleep.release()

        def leave() -> None:
            with self._lock:
                inbox.wakers.discard(wake)
                self._waiters.pop(wake, None)
                if self._waiters and not self._pipes.is_inherited:
                    next(iter(self._waiters))()  # it polls now

        try:
            while not self._pipes.is_inherited:  # a greenlet lives on in a fork
                with self._lock:
                    polls = False
                    self.read()
                    if inbox.events or inbox.has_ended or inbox.id not in self._inboxes or now() >= limit:
                        break
                    inbox.wakers.add(wake)
                    self._waiters[wake] = me
                    polls = next(iter(self._waiters.values())) == me  # also in a signal handler of that thread
                if polls:
                    self._pipes.poll(limit - now(), for_room=bool(self._unsent))
                else:
                    asleep.acquire(timeout=min(max(limit - now(), 0), _LONGEST_SLEEP))
            leave()
        except BaseException:  # also one inside of `leave`
            leave()
            raise

    def watch(self, inbox: Inbox, callback: Callable[[], object]) -> Callable[[], None]:
        import asyncio  # only programs that use it pay for the import

        loop = asyncio.get_running_loop()

        def wake() -> None:
            with contextlib.suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(callback)

        def unwatch() -> None:
            with self._lock:
                inbox.wakers.discard(wake)
                self._loops.get(loop, set()).discard(wake)
                if self._loops.get(loop) == set():
                    del self._loops[loop]
                    for file in outputs:
                        loop.remove_reader(file)
                    loop.remove_writer(stdin)

        with self._lock:
            outputs, stdin = self._pipes.outputs(), self._pipes.stdin.fileno()
            if loop not in self._loops:
                for file in outputs:
                    loop.add_reader(file, self.read)
            self._loops.setdefault(loop, set()).add(wake)
            if self._unsent:
                loop.add_writer(stdin, self._on_room, loop)
            inbox.wakers.add(wake)
            if inbox.events:
                wake()
        return unwatch

    def listen(self, inbox: Inbox, callback: Waker) -> None:
        with self._lock:
            self._listened.add(inbox)
            inbox.wakers.add(callback)
            if inbox.events:
                callback()
            if self._reader is None and not inbox.has_ended:
                self._start_reader()

    # With the lock:

    def _start_reader(self) -> None:
        """The thread starts last, because a lock from before gevent's patch does not keep a greenlet out."""
        self._last_id += 1
        reader = Inbox(self._last_id)
        self._reader = reader
        self._inboxes[reader.id] = reader  # so the pipes stay open while the thread polls
        try:
            threading.Thread(target=self._read_for_listeners, args=[reader], name="kondctl reader", daemon=True).start()
        except RuntimeError:
            self._reader = None
            del self._inboxes[reader.id]
            raise

    def _send(self, line: bytes) -> None:
        self._unsent.append(line + b"\n")
        self._flush()
        self._pipes.send_signal(signal.SIGCONT)  # a stopped kondctl would release nothing
        if self._unsent:
            self._pipes.wake()  # the thread that polls must also wait for room

    def _flush(self) -> None:
        """After a KeyboardInterrupt a line may be written again. kondctl rejects it then."""
        while self._unsent and (written := self._pipes.write(line := self._unsent[0])):
            if self._unsent and self._unsent[0] is line:  # a signal handler may have written on
                if written < len(line):
                    self._unsent[0] = line[written:]
                else:
                    self._unsent.popleft()

    def _deliver_line(self, line: str) -> None:
        self.heard_at = now()
        event = parse(self.program, line)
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

    # Without the lock:

    def _read_for_listeners(self, reader: Inbox) -> None:
        try:
            while not reader.has_ended and not self._pipes.is_inherited:
                self.wait(reader, _LONGEST_POLL)
        finally:
            with self._lock:
                if self._reader is reader:  # the calls that are left would never get an answer
                    self._reader = None
                    for inbox in self._listened:
                        _deliver(inbox, ended(Error.exit_code, "the thread that reads kondctl's output has stopped"))
                reader.has_ended = True
                self.forget(reader)

    def _on_room(self, loop: AbstractEventLoop) -> None:
        with self._lock:
            self._flush()
            if not self._unsent:
                loop.remove_writer(self._pipes.stdin.fileno())


def _deliver(inbox: Inbox, event: Event) -> None:
    if inbox.has_ended:
        return
    inbox.events.append(event)
    for wake in inbox.wakers.copy():
        wake()
    inbox.has_ended = event["event"] == "ended"
