"""Charges of one RateLimit and key that share a claim.

While one claim is under way, later charges collect in the next claim. The first caller of a claim sends it and reads
its answer, and the second caller takes over if the first one leaves. So a charge needs no thread.
The tasks of an event loop share claims only with each other, because a loop that is blocked or closed sends nothing.
"""

from __future__ import annotations

import contextlib
import math
import os
import sys
import threading
from collections.abc import Callable, Iterator
from copy import copy
from dataclasses import dataclass, field, replace

from . import _call
from ._background import Bell
from ._child import log, now
from ._command import Command
from ._errors import Error, Lost, UsageError
from ._forks import per_process

LARGEST_CHARGE = 1_000_000_000
_DEFAULT_TIMEOUT = 10.0  # seconds; it is kondctl's
_LONGEST_DELAY = 1.0  # seconds for which a claim waits for the previous claim, but at most a tenth of the timeout
_LONGEST_SLEEP = 1.0  # seconds; a KeyboardInterrupt or a fork can keep a caller from being woken
_AFTER_CANCELLATION = 15.0  # seconds for which a cancelled task still waits for the answer


def own_remainder(count: int, units_behind: int, remainder: int) -> int:
    """Returns a charge's part of its claim's remainder. As with separate claims, the last units are not counted."""
    return min(max(remainder - units_behind, 0), count)


@dataclass(eq=False)
class _Charge:
    """One call."""

    count: int
    wake: Callable[[], object]
    units_ahead: int = 0  # in its claim


@dataclass(eq=False)
class _Claim:
    command: Command  # without the count
    key: tuple[object, ...]  # in `_newest`
    lock: contextlib.AbstractContextManager[object]  # for all below, in all claims. No Call is advanced under it
    send_at: float
    pid: int = field(default_factory=os.getpid)
    charges: list[_Charge] = field(default_factory=list)  # those whose callers still wait
    units: int = 0
    next: _Claim | None = None
    call: _call.Call | None = None  # once it is set, no more charges are added
    outcome: int | Error | None = None  # an int is the remainder

    def advance(self, charge: _Charge) -> _call.Call | None:
        """Does what is due, without waiting. Returns the call if this caller must wait for its events."""
        if self.pid != os.getpid():  # a greenlet lives on in a fork
            raise UsageError(f"{self.command}: this call belongs to the process that forked this one")
        with self.lock:
            if self.outcome is not None or charge is not self.charges[0] or now() < self.send_at:
                return None
            call = self.call or _call.Call(replace(self.command, flags={**self.command.flags, "count": self.units}))
            self.call = call
        try:
            if not call.advance():
                return call
        except BaseException as error:
            if not call.has_begun:  # kondctl may have the request all the same, so nobody may send it again
                self.conclude(error if isinstance(error, Error) and not isinstance(error, Lost) else self._interruption())
            raise
        answer = call.outcome()
        self.conclude(answer if isinstance(answer, Error) else int(answer.get("remainder", 0)))
        return None

    def seconds_to_sleep(self, charge: _Charge) -> float:
        """For a caller to which `advance` has returned no call."""
        with self.lock:
            return max(self.send_at - now(), 0) if charge is self.charges[0] else _LONGEST_SLEEP

    def conclude(self, outcome: int | Error) -> None:
        with self.lock:
            if self.outcome is None:
                self.outcome = outcome
            if _newest().get(self.key) is self:
                del _newest()[self.key]
            woken = self.charges.copy()
            if self.next:
                self.next.send_at = -math.inf
                woken += self.next.charges[:1]
            self.next = None
        for charge in woken:
            charge.wake()

    def leave(self, charge: _Charge) -> None:
        """The units stay in the claim, because they are spent. The last caller withdraws a claim without an answer."""
        with self.lock:
            if charge in self.charges:
                self.charges.remove(charge)
            if self.charges:
                if self.outcome is None:
                    self.charges[0].wake()
                return
            self.conclude(self._interruption())
        if self.call:
            self.call.close()

    def remainder_of(self, charge: _Charge) -> int:
        if isinstance(self.outcome, Error):
            raise copy(self.outcome)
        assert self.outcome is not None
        return own_remainder(charge.count, self.units - charge.units_ahead - charge.count, self.outcome)

    def _interruption(self) -> Error:
        return Error(f"{self.command}: the caller that sent this charge was interrupted; the units may have been counted")


_newest = per_process(dict[tuple[object, ...], _Claim])  # only claims without an outcome
_charging_threads = per_process(set[int])
_locks = per_process(dict[object, contextlib.AbstractContextManager[object]])


@contextlib.contextmanager
def _in_claim(command: Command, charge: _Charge, scope: object) -> Iterator[_Claim]:
    """Only charges with the same scope share a claim."""
    command.refuse_key_function()
    # The lock of an earlier claim may be from before gevent's patch, or belong to a daemon thread that Python has stopped.
    era = threading.Lock, sys.is_finalizing()
    lock = _locks().setdefault(era, threading.RLock())
    key = (*command.words(), _call.start, scope, era)
    timeout = command.flags["timeout"].total_seconds() if command.flags["timeout"] else _DEFAULT_TIMEOUT
    claim = None
    try:
        with lock:
            previous = _newest().get(key)
            claim = previous
            if claim is None or claim.call or claim.units + charge.count > LARGEST_CHARGE:
                claim = _Claim(command, key, lock, send_at=-math.inf)
                _newest()[key] = claim
                if previous:
                    previous.next, claim.send_at = claim, now() + min(timeout / 10, _LONGEST_DELAY)
            charge.units_ahead = claim.units
            claim.units += charge.count
            claim.charges.append(charge)
        yield claim
    finally:
        if claim:
            claim.leave(charge)


def charge(command: Command, count: int) -> int:
    """A signal handler or a finalizer can interrupt a charge of its own thread, and so must not wait for that charge."""
    bell, threads, me = Bell(), _charging_threads(), threading.get_ident()
    own, is_nested = _Charge(count, bell.ring), me in threads
    try:
        threads.add(me)
        with _in_claim(command, own, scope=own if is_nested else None) as claim:
            while True:
                call = claim.advance(own)
                if claim.outcome is not None:
                    return claim.remainder_of(own)
                if call:
                    call.sleep(_LONGEST_SLEEP)
                else:
                    bell.wait(claim.seconds_to_sleep(own))
    finally:
        if not is_nested:
            threads.discard(me)


async def charge_async(command: Command, count: int) -> int:
    """It advances after each cancellation too, because anyio repeats its cancellation at each await."""
    import asyncio  # only programs that use it pay for the import

    def wake() -> None:
        with contextlib.suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(woken.set)

    loop, woken = asyncio.get_running_loop(), asyncio.Event()
    own, cancelled, limit = _Charge(count, wake), None, math.inf
    try:
        with _in_claim(command, own, scope=loop) as claim:
            while True:
                call = claim.advance(own)
                if claim.outcome is not None:
                    remainder = claim.remainder_of(own)
                    break
                if now() >= limit:
                    raise Error(f"no answer has come within {_AFTER_CANCELLATION:g}s; the units may have been counted")
                try:
                    await (call.wait_async(_LONGEST_SLEEP) if call else _call.until_set(woken, claim.seconds_to_sleep(own)))
                except asyncio.CancelledError as error:
                    cancelled, limit = error, min(limit, now() + _AFTER_CANCELLATION)
    except Error as error:
        if cancelled is None:
            raise
        log.warning("%s: `charge` has failed in a cancelled task: %s", command, error)
    if cancelled:
        raise cancelled
    return remainder
