"""RateLimits: one takes units, and holds nothing afterwards."""

from __future__ import annotations

import contextlib
import functools
import inspect
import math
import operator
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from typing import Any, Unpack, cast

from . import _rate_charges, _status
from ._call import report_async, run, until_set
from ._child import now
from ._command import (
    NO_WAIT,
    Command,
    Connection,
    Duration,
    Key,
    KeyFunction,
    duration,
    refuse_unknown,
    seconds_in,
    timeout_of,
)
from ._errors import Busy, Timeout, UsageError
from ._keys import with_keys
from ._rate_charges import LARGEST_CHARGE
from ._rate_line import Line, Ticket, drop_stocks, line_for
from ._retry_after import parse_retry_after, seconds_from

_LONGEST_SLEEP = 3600.0  # seconds; timers refuse infinity
_LONGEST_PAUSE = 744 * 3600.0  # seconds; no maxPause is longer


@dataclass(frozen=True)
class RateLimit:
    """Call `take`, or use it by `with`, by `async with`, or as a decorator. Each use takes new units.

    Waiting threads and tasks are served in the order of their calls. A call raises Refused if it takes more units than
    the burst, if it has no key and the RateLimit has `perKey`, or if it has a key and the RateLimit has no `perKey`.
    """

    _command: Command
    _count: int
    _blocking: bool
    _timeout: timedelta | None

    def take(self, count: int | None = None, *, blocking: bool | None = None, timeout: Duration | None = None) -> None:
        """Returns when the rate allows `count` units, and for 0 at once. For None the argument of `rate_limit` applies."""
        taking = self._taking(count, blocking, timeout)
        if taking.is_done_at_once():
            return
        woken = threading.Event()
        with taking.in_line(woken.set) as line:
            while not taking.is_done():
                line.draw_soon()
                woken.wait(taking.seconds_left())
                woken.clear()

    async def take_async(
        self, count: int | None = None, *, blocking: bool | None = None, timeout: Duration | None = None
    ) -> None:
        import asyncio  # only programs that use it pay for the import

        def wake() -> None:
            with contextlib.suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(woken.set)

        taking = self._taking(count, blocking, timeout)
        if taking.is_done_at_once():
            return
        loop, woken = asyncio.get_running_loop(), asyncio.Event()
        with taking.in_line(wake) as line:
            while True:  # waits at least once, so that tasks go on in the order in which they were woken
                loop.call_soon(line.draw_soon)  # the other tasks that are ready join first, and so share the claim
                await until_set(woken, taking.seconds_left())
                if taking.is_done():
                    return

    def charge(self, count: int, *, timeout: Duration | None = None) -> int:
        """Counts units that the work has already spent. Returns how many were beyond `maxDebt`.

        With a key, the total and the key each count as many as fit, and the result is the larger rest.
        It does not wait for the rate, but may put it into debt. Units that were drawn stay valid. 0 does nothing.
        `timeout` is for the operator's answer, by default 10 s. If none comes, the units count at most once.
        Concurrent charges share a claim. For that, a charge can be delayed by a tenth of `timeout`, and at most by 1 s.
        """
        units, command = _charged_units(count), self._charging(timeout)
        return _rate_charges.charge(command, units) if units else 0

    async def charge_async(self, count: int, *, timeout: Duration | None = None) -> int:
        """As `charge`. A cancellation is raised only after the answer, because the units are spent."""
        units, command = _charged_units(count), self._charging(timeout)
        return await _rate_charges.charge_async(command, units) if units else 0

    def pause(self, seconds: Duration | bytes) -> None:
        """Makes the RateLimit grant nothing for so long, or nothing to this object's key. It needs `maxPause`.

        `seconds` may be the value of a Retry-After header, also a date. 0 or a past date does nothing.
        The call returns when the pause has begun. Above `maxPause` it raises Refused. A header has then paused for
        `maxPause`. A number, a timedelta or a text such as "90s" has paused nothing.
        """
        if command := self._pausing(seconds):
            try:
                run(command)
            finally:
                drop_stocks(self._command)

    async def pause_async(self, seconds: Duration | bytes) -> None:
        """As `pause`. A cancellation is raised only after the answer."""
        if command := self._pausing(seconds):
            try:
                await report_async(command)
            finally:
                drop_stocks(self._command)

    def status(self) -> _status.Status:
        """The waiting claims, of all keys. A process has one for all its callers."""
        return _status.status(self._command)

    async def status_async(self) -> _status.Status:
        return await _status.status_async(self._command)

    def __enter__(self) -> None:
        self.take()

    def __exit__(self, *_error: object) -> None:
        """The units are used up, also if the work has failed."""

    async def __aenter__(self) -> None:
        await self.take_async()

    async def __aexit__(self, *_error: object) -> None:
        """As `__exit__`."""

    def __call__[**P, R](self, function: Callable[P, R]) -> Callable[P, R]:
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise _would_run_later(function)

        def keyed(args: Sequence[Any], kwargs: Mapping[str, Any]) -> RateLimit:
            command = with_keys(self._command, function, args, kwargs)
            return self if command is self._command else replace(self, _command=command)

        @functools.wraps(function)
        def call(*args: P.args, **kwargs: P.kwargs) -> R:
            keyed(args, kwargs).take()
            result = function(*args, **kwargs)
            if inspect.iscoroutine(result):  # another decorator has hidden that the function is async
                result.close()
                raise _would_run_later(function)
            return result

        @functools.wraps(function)
        async def call_async(*args: P.args, **kwargs: P.kwargs) -> Any:
            await keyed(args, kwargs).take_async()
            return await cast(Any, function(*args, **kwargs))

        return cast(Callable[P, R], call_async) if inspect.iscoroutinefunction(function) else call

    def __repr__(self) -> str:
        return f"<RateLimit {self._command}>"

    def _as_claim(self) -> Command:
        """A claim for the units of one call, without a batch."""
        if self._count == 0:
            raise UsageError(f"all_of(): {self._command} has count=0, and a part needs at least 1: leave it out")
        flags = {"count": self._count, "wait": self._blocking or None, "timeout": self._timeout}
        return replace(self._command, flags={**self._command.flags, **flags})

    def _charging(self, timeout: Duration | None) -> Command:
        return replace(self._command, verb="charge", flags={**self._command.flags, "timeout": timeout_of(timeout) or None})

    def _pausing(self, given: Duration | bytes) -> Command | None:
        """Returns None if the time is already over."""
        value = given.decode("latin-1") if isinstance(given, bytes) else given
        seconds = parse_retry_after(value, time.time()) if isinstance(value, str) else value
        if isinstance(seconds, timedelta):
            seconds = seconds.total_seconds()
        if isinstance(seconds, bool) or not isinstance(seconds, int | float) or not math.isfinite(seconds):
            raise UsageError(f'a pause must be seconds, a timedelta, an HTTP date, or a text such as "90s", not {given!r:.80}')
        if isinstance(value, int | float):
            seconds = seconds_from(value, time.time())
        if seconds <= 0:
            return None
        is_header = isinstance(given, bytes) or (isinstance(given, str) and seconds_in(given) is None)
        length = duration("a pause", min(seconds, _LONGEST_PAUSE) if is_header else seconds)
        flags = {"retry-after": length} if is_header else {"for": [length]}
        return replace(self._command, verb="pause", flags={**self._command.flags, **flags})

    def _taking(self, count: int | None, blocking: bool | None, timeout: Duration | None) -> _Taking:
        return _Taking(
            self._command,
            self._count if count is None else _units(count),
            self._blocking if blocking is None else bool(blocking),
            timeout_of(timeout, self._timeout),
        )


def rate_limit(
    name: str,
    *,
    count: int = 1,
    key: Key | KeyFunction | None = None,
    blocking: bool = True,
    timeout: Duration | None = None,
    priority: int | None = None,
    **connection: Unpack[Connection],
) -> RateLimit:
    """A RateLimit. `key` is for one with `perKey`.

    All objects of a process with the same name, key, priority and connection share their batches.
    """
    refuse_unknown(connection, Connection)
    flags = {"key": key, "priority": priority, **{flag: connection.get(flag) for flag in Connection.__annotations__}}
    command = Command("ratelimit", "hold", name, flags)
    return RateLimit(command, _units(count), bool(blocking), timeout_of(timeout))


class _Taking:
    """One call of `take` or `take_async`, without the way in which it sleeps."""

    _ticket: Ticket

    def __init__(self, command: Command, count: int, blocking: bool, timeout: timedelta | None) -> None:
        command.refuse_key_function()
        self._tries_once = blocking and timeout == NO_WAIT
        self._command, self._count, self._blocking = command, count, blocking and not self._tries_once
        self._timeout = timeout.total_seconds() if timeout else math.inf
        self._deadline = now() + self._timeout
        self._line = line_for(command)
        if not self._blocking and self._line.delays_tries():
            self._line = line_for(command, for_tries=True)

    def is_done_at_once(self) -> bool:
        return self._count == 0 or self._line.take_now(self._count)

    @contextlib.contextmanager
    def in_line(self, wake: Callable[[], object]) -> Iterator[Line]:
        self._ticket = Ticket(self._count, self._blocking, wake)
        try:
            self._line.join(self._ticket)
            yield self._line
        finally:
            self._line.leave(self._ticket)

    def is_done(self) -> bool:
        """Looks at the clock, because the caller may have been frozen, or its loop blocked, since it got its units."""
        outcome = self._ticket.outcome
        if isinstance(outcome, Busy) and self._tries_once:
            raise Timeout(f"{self._command}: no units within 0s: {outcome}")
        if isinstance(outcome, Exception):
            raise outcome
        if outcome is not None and now() < outcome:
            return True
        if now() >= self._deadline:
            reason = self._line.reason() or "kondctl has not answered"
            raise Timeout(f"{self._command}: no units within {self._timeout:g}s: {reason}")
        if outcome is not None:
            self._line.join(self._ticket)
        return False

    def seconds_left(self) -> float:
        return min(self._deadline - now(), _LONGEST_SLEEP)


def _units(count: int) -> int:
    if isinstance(count, bool) or not hasattr(count, "__index__") or operator.index(count) < 0:
        raise UsageError(f"count must be a whole number of at least 0, not {count!r}")
    return operator.index(count)


def _charged_units(count: int) -> int:
    if (units := _units(count)) > LARGEST_CHARGE:
        raise UsageError(f"count must be at most {LARGEST_CHARGE}, not {units}")
    return units


def _would_run_later(function: object) -> TypeError:
    name = getattr(function, "__qualname__", function)
    return TypeError(f"{name} would do its work some time after it has taken its units: call take() inside of it")
