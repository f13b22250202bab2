"""One command of kondctl, and what follows from its events."""

from __future__ import annotations

import contextlib
import math
import os
import threading
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING

from . import _channel
from ._child import Child, End, Event, log, now
from ._command import NO_WAIT, WINDOW, Command
from ._errors import (
    AlreadyDone,
    Busy,
    Error,
    Lost,
    Terminated,
    Timeout,
    UsageError,
    error_for,
)
from ._remarks import ended

if TYPE_CHECKING:
    import asyncio

start: Callable[[Command], Child] = _channel.start  # `testing` replaces it

_PATIENCE = 15.0  # seconds for kondctl to end; it gives up a release after 10
_WITHDRAWAL = 6.0  # seconds for kondctl to answer after a timeout; it gives up a withdrawal after 5
_LONGEST_WAIT = 3600.0  # seconds; timers refuse infinity
_FULL_PIPE_PATIENCE = 0.2  # seconds for the renewal that kondctl could not write
_LONGEST_SLEEP = 1.0  # seconds; another thread may take the event that would have ended the sleep
_LOCK_TIMEOUT = 0.05  # seconds
_FRESH_FOR = 1.0  # seconds after kondctl has reported the grant of a Window, which may be 5 s old by then


class Call:
    """Any thread may call `loss`, `sleep` and `finish`; only one at a time may wait for more."""

    def __init__(self, command: Command, on_event: Callable[[Event], object] = lambda _: None) -> None:
        command.refuse_key_function()
        self.command = command
        self.on_loss: Callable[[], object] = lambda: None  # called by the thread that finds it out
        self.is_checked = False  # whether the work itself has looked for a loss
        self.deadline = math.inf  # from then on another holder may work
        self._on_event = on_event
        self._pid = os.getpid()
        self._lock = threading.RLock()  # for the child's `read`, `finish` and `close`, and the members below
        self._grant: Event | None = None
        self._refusal: Error | None = None  # an answer that no exit code tells
        self._ended: Event | None = None
        self._stop_at = math.inf
        self._loss: str | None = None
        self._lost_at = math.inf
        self._is_finishing = False
        self._has_begun = False
        self._is_repeated = False
        timeout = command.flags.get("timeout")
        has_limit = isinstance(timeout, timedelta) and timeout != NO_WAIT  # one answer has kondctl's own limit
        self._answer_by = now() + command.flags["timeout"].total_seconds() + _WITHDRAWAL if has_limit else math.inf
        self._child = start(command)

    @property
    def is_inherited(self) -> bool:
        """Whether this process is a fork of the one that made the call."""
        return os.getpid() != self._pid

    @property
    def is_finishing(self) -> bool:
        return self._is_finishing

    @property
    def has_begun(self) -> bool:
        return self._has_begun

    def answer(self) -> Event:
        """Asks, and waits for the grant, or for the end of a verb that holds nothing. Call `end` unless it raises."""
        try:
            while not self.advance():
                self._child.wait(self._seconds_to_answer())
            return self._answer()
        except BaseException:
            self.end()
            raise

    async def answer_async(self) -> Event:
        try:
            while not self.advance():
                await self.wait_async(self._seconds_to_answer())
            return self._answer()
        except BaseException:
            await self.end_async()
            raise

    async def outlast_cancellation(self) -> BaseException | None:
        """Asks, and waits until `answer_async` need not. Returns a cancellation that has come meanwhile.

        It uses no shielded task, because `asyncio.run` cancels that too. anyio repeats its cancellation at each await.
        """
        from asyncio import CancelledError

        cancelled = None
        try:
            while not self.advance():
                try:
                    await self.wait_async(self._seconds_to_answer())
                except CancelledError as error:
                    cancelled, self._answer_by = error, min(self._answer_by, now() + _PATIENCE)
        except BaseException:
            self.close()
            raise
        return cancelled

    def advance(self) -> bool:
        """Begins the command, reads, and keeps the timeout if kondctl does not. Returns whether there is an answer."""
        with self._lock:
            is_late = now() >= self._answer_by
            if not self._has_ended() and not self._has_begun:
                self._child.begin()
                self._has_begun = True
                self._read()
            if is_late and not (self._grant or self._ended):
                self._child.give_up(kills=False)  # it may still withdraw the claim
                why = "the timeout is over, and kondctl does not answer; a claim may stay until its TTL is over"
                self._ended = ended(Timeout.exit_code, f"{self.command}: {why}")
            return bool(self._grant or self._ended)

    def outcome(self) -> Event | Error:
        """The answer, once `advance` has returned True."""
        if self._grant:
            return self._grant
        if self._refusal:
            return self._refusal
        assert self._ended
        if code := self._ended["exitCode"]:
            message = self._ended.get("message") or f"{self.command}: kondctl exited with {code}"
            return error_for(code, message, self.command.kind, self._ended.get("retryAfter"))
        if self.command.verb == "hold":
            return Error(f"{self.command}: kondctl ended without a grant")
        return self._ended

    async def wait_async(self, seconds: float) -> None:
        """Returns when there may be a new event, or after `seconds`."""
        import asyncio  # only programs that use it pay for the import

        woken = asyncio.Event()
        unwatch = self._child.watch(woken.set)
        try:
            await until_set(woken, seconds)
        finally:
            unwatch()

    def has_stale_grant(self) -> bool:
        """Whether a Window may have closed since the grant, while this process was frozen or its loop was blocked."""
        has_window = any(one.kind == WINDOW for one in self.command.parts)
        return has_window and self._grant is not None and now() - self._grant["now"] > _FRESH_FOR

    def repeated(self) -> Call:
        """The same call with the rest of its timeout, after a stale grant. A call that may not wait gets one repeat."""
        flags = dict(self.command.flags)
        why = f"{self.command}: this process saw the grant too late, because it was frozen or its event loop was blocked"
        if self._is_repeated and not flags["wait"]:
            raise Busy(why)
        if self._is_repeated and flags["timeout"] == NO_WAIT:
            raise Timeout(why)
        log.warning("%s; asking again", why)
        if flags["timeout"]:
            flags["timeout"] = timedelta(seconds=max(self._answer_by - _WITHDRAWAL - now(), 0))
        call = Call(replace(self.command, flags=flags), self._on_event)
        call._is_repeated = True
        return call

    def loss(self) -> str | None:
        """Why the work must stop, or None. It looks at the clock itself, because kondctl may be frozen."""
        with self._lock:
            if self._loss is None and not self._is_finishing:
                moment = now()  # before the read: a pause after it must not make a renewal look late
                self._read()
                # A kondctl that runs says either `renewed` or `lost`, when the lines before that are read.
                while self._loss is None and moment >= self._stop_at and now() < self._silent_at():
                    self._child.wait(self._silent_at() - now())
                    self._read()
                if moment >= self._stop_at:
                    self._lose("kondctl has reported no renewal in time", self._stop_at)
            return self._loss

    @contextlib.contextmanager
    def try_locks(self) -> Iterator[bool]:
        """Yields whether it has all locks that `loss` needs.

        A background thread must not wait for the shared lock while it has this call's lock. The main thread may have
        the shared lock, and run a signal handler or a finalizer that needs this call's lock.
        """
        with contextlib.ExitStack() as locked:
            for lock in filter(None, (self._lock, self._child.shared_lock)):
                if not lock.acquire(timeout=_LOCK_TIMEOUT):
                    yield False
                    return
                locked.callback(lock.release)
            yield True

    def halfway_to_deadline(self) -> float:
        """For a claim that is lost. Short work can finish in the first half, and the cleanup has the second half."""
        with self._lock:
            if not self._is_finishing:
                self._read()
            return (self._lost_at + self.deadline) / 2 if self._lost_at < self.deadline < math.inf else self._lost_at

    def seconds_left(self) -> float:
        """Until the work must stop, unless a renewal comes."""
        return self._stop_at - now()

    def sleep(self, seconds: float) -> None:
        """May return earlier. It does if `loss` may have something new."""
        self._child.wait(min(seconds, self.seconds_left(), _LONGEST_SLEEP))

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        return self._child.watch(callback)

    def listen(self, callback: Callable[[], object]) -> None:
        self._child.listen(callback)

    def finish(self, end: End = "release") -> None:
        """Lets kondctl release or withdraw the claim, and does not wait for that."""
        with self._lock:
            if not self._has_begun:
                self._ended = ended(Terminated.exit_code, f"{self.command}: the wait was ended")
            elif not self._is_finishing and not self.is_inherited:
                self._child.finish(end)
            self._is_finishing = True

    def end(self, end: End = "release") -> None:
        """Finishes, and waits until kondctl has ended."""
        limit = now() + _PATIENCE
        try:
            self.finish(self._unless_lost(end))
            while not self._has_ended() and now() < limit:
                self._child.wait(limit - now())
            self._kill_if_stuck()
        finally:
            self.close()

    async def end_async(self, end: End = "release") -> None:
        """As `end`. A cancellation is raised afterwards, because the loop or the process may end with it."""
        from asyncio import CancelledError

        cancelled = None
        limit = now() + _PATIENCE
        try:
            self.finish(self._unless_lost(end))
            while not self._has_ended() and now() < limit:
                try:
                    await self.wait_async(limit - now())
                except CancelledError as error:
                    cancelled = error
            self._kill_if_stuck()
        finally:
            self.close()
        if cancelled:
            raise cancelled

    def close(self) -> None:
        """Completes an `end` that was interrupted or never called, and does not wait for kondctl."""
        if not self.is_inherited:
            with self._lock:
                self._is_finishing = True
                self._child.close()

    def _unless_lost(self, end: End) -> End:
        """Work whose claim is lost has neither succeeded nor failed."""
        return end if end == "release" or self.loss() is None else "release"

    def _silent_at(self) -> float:
        return self._child.heard_at + _FULL_PIPE_PATIENCE

    def _seconds_to_answer(self) -> float:
        return min(self._answer_by - now(), _LONGEST_WAIT)

    def _has_ended(self) -> bool:
        self._read()
        return self._ended is not None

    def _answer(self) -> Event:
        if isinstance(outcome := self.outcome(), Error):
            raise outcome
        return outcome

    def _read(self) -> None:
        with self._lock:
            if self.is_inherited:  # a greenlet lives on in a fork
                self._ended = ended(UsageError.exit_code, f"{self.command}: this call belongs to the process that forked this one")
            if self._ended or not self._has_begun:
                return
            for event in self._child.read():
                self._apply(event)
                self._on_event(event)

    def _apply(self, event: Event) -> None:
        match event["event"]:
            case "waiting":
                log.info("%s", event["message"])
            case "granted":
                self._grant, self._stop_at = event, event.get("stopAt", math.inf)
                self.deadline = event.get("deadline", math.inf)
            case "renewed":
                self._stop_at = event["stopAt"]
                if self._loss is None:
                    self.deadline = event.get("deadline", math.inf)
            case "revoking" | "lost":
                self.deadline = min(self.deadline, event.get("deadline", now()))
                self._lose(event["message"], event.get("now"))
            case "done":
                self._refusal = AlreadyDone(event["message"])
                self.finish()
            case "ended":
                self._apply_end(event)
                self._ended = event

    def _apply_end(self, event: Event) -> None:
        if "warning" in event:
            log.warning("%s: %s", self.command, event["warning"])
        if self._grant is None or self._grant.get("usedUp"):
            return
        why = event.get("message", "kondctl has ended")
        if event["exitCode"] == Lost.exit_code or not self._is_finishing:
            self.deadline = min(self.deadline, now())  # no kondctl would report a deletion of the claim
            self._lose(why)
        elif event["exitCode"]:
            log.warning("%s: %s; the claim may stay until its TTL is over", self.command, why)

    def _lose(self, why: str, moment: float | None = None) -> None:
        if self._loss is None:
            self._lost_at = now() if moment is None else moment
            self._loss = f"{self.command}: {why}"
            log.warning("%s", self._loss)
            self.on_loss()

    def _kill_if_stuck(self) -> None:
        if self._ended is None:
            log.warning("%s: kondctl did not end in time; a claim may stay until its TTL is over", self.command)
            self._child.give_up(kills=True)


async def until_set(woken: asyncio.Event, seconds: float) -> None:
    """Waits for at most `seconds`, and clears the Event."""
    import asyncio  # only programs that use it pay for the import

    timer = asyncio.get_running_loop().call_later(seconds, woken.set)
    try:
        await woken.wait()
    finally:
        timer.cancel()
    woken.clear()


def run(command: Command) -> Event:
    """For a verb that holds nothing."""
    call = Call(command)
    answer = call.answer()
    call.end()
    return answer


async def run_async(command: Command) -> Event:
    call = Call(command)
    answer = await call.answer_async()
    await call.end_async()
    return answer


async def report_async(command: Command) -> Event:
    """As `run`, for what has happened already. A cancellation does not withdraw it, and is raised afterwards."""
    call = Call(command)
    cancelled = await call.outlast_cancellation()
    try:
        answer = await call.answer_async()
        await call.end_async()
    except Error as error:
        if cancelled is None:
            raise
        log.warning("%s: `%s` has failed in a cancelled task: %s", command, command.verb, error)
    if cancelled:
        raise cancelled
    return answer
