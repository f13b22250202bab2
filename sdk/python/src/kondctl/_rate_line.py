"""The threads and tasks of this process that take units of one RateLimit, and the batches that they share."""

from __future__ import annotations

import bisect
import copy
import itertools
import threading
import weakref
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace

from . import _call
from . import _rate_batches as batches
from ._child import Event, now
from ._command import Command
from ._errors import Busy, Refused, UsageError
from ._forks import per_process


@dataclass(eq=False)
class Ticket:
    """A caller that waits."""

    count: int
    blocking: bool
    wake: Callable[[], object]  # called once there is an outcome, by any thread
    outcome: float | Exception | None = None  # a float: it has its units, and they expire at this time
    number: int = field(default_factory=itertools.count().__next__)


@dataclass
class _Draw:
    """The request for one batch."""

    size: int
    first: Ticket  # of the line, when the request began
    call: _call.Call | None = None
    waits_since: float | None = None
    reason: str = ""  # why it waits
    is_overdue: bool = False
    is_withdrawn: bool = False


class Line:
    """Serves callers in the order in which they come. While any waits, a thread draws one batch after the other.

    That thread hands out the units itself, so a caller whose event loop is blocked delays nobody.
    """

    def __init__(self, command: Command) -> None:
        self.command = command
        self._lock = threading.Lock()  # for all below. A Call's lock comes first, so no Call is used under this one
        self._stock = batches.Stock()
        self._tickets: deque[Ticket] = deque()  # without an outcome, by number
        self._present: set[Ticket] = set()  # also those that have an outcome, and have not woken up yet
        self._has_thread = False
        self._draw: _Draw | None = None
        self._checked = 0  # larger tickets need `_check_sizes`; 0 until the operator has answered a draw
        self._is_checking = False  # it runs, or will

    def take_now(self, count: int) -> bool:
        """Takes units of the stock, if it has enough and nobody waits."""
        with self._lock:
            return not self._present and self._take(count) is not None

    def delays_tries(self) -> bool:
        """Whether a caller that does not block would get its answer only after callers that do.

        Such a caller uses a second Line, and so asks the operator as another process would.
        """
        with self._lock:
            return not self.reason() and any(one.blocking for one in self._tickets)

    def join(self, ticket: Ticket) -> None:
        """Call `leave` afterwards, also if this raises."""
        with self._lock:
            if ticket in self._present:  # it woke up too late for its units, and keeps its turn
                ticket.outcome = None
                self._stock = batches.without_demand(self._stock)
            elif not self._present:
                self._stock = batches.at_first_caller(self._stock, now())
            self._present.add(ticket)
            bisect.insort(self._tickets, ticket, key=lambda one: one.number)
            if not ticket.blocking and self._draw and self._draw.reason:
                self._answer(ticket, Busy(self._draw.reason))
            self._serve()
            if self._tickets and not self._has_thread:
                threading.Thread(target=self._draw_for_all, name=f"kondctl {self.command}", daemon=True).start()
                self._has_thread = True
            self._check_soon([ticket])

    def leave(self, ticket: Ticket) -> None:
        with self._lock:
            self._present.discard(ticket)
            if ticket.outcome is not None or ticket not in self._tickets:
                return
            self._tickets.remove(ticket)
            self._serve()
        self._withdraw_if_useless()

    def drop_stock(self) -> None:
        with self._lock:
            self._stock = replace(batches.without_demand(self._stock), batches=())

    def is_idle(self) -> bool:
        """Whether a new Line would serve the next caller as well."""
        with self._lock:
            return not self._present and not self._has_thread and now() >= self._stock.granted + batches.LIFETIME

    def reason(self) -> str:
        """Why callers wait, as far as kondctl has said."""
        draw = self._draw
        return draw.reason if draw else ""

    # With the lock:

    def _take(self, count: int) -> float | None:
        taken = batches.take(self._stock, count, now())
        if taken is None:
            return None
        self._stock, expires = taken
        return expires

    def _serve(self) -> None:
        while self._tickets and (expires := self._take(self._tickets[0].count)) is not None:
            self._answer(self._tickets[0], expires)

    def _answer(self, ticket: Ticket, outcome: float | Exception) -> None:
        self._tickets.remove(ticket)
        ticket.outcome = outcome
        ticket.wake()

    def _check_soon(self, tickets: Iterable[Ticket], fits: int = 0) -> None:
        self._checked = max(self._checked, fits)
        if self._checked and not self._is_checking and any(one.count > self._checked for one in tickets):
            check = threading.Timer(batches.CYCLE, self._check_sizes)  # most callers are served by then
            check.daemon = True
            check.start()
            self._is_checking = True

    def _on_failure(self, draw: _Draw, error: Exception) -> None:
        first = draw.first
        has_spare = draw.size > first.count
        if draw.is_withdrawn or (has_spare and isinstance(error, Busy)):
            self._stock = batches.without_demand(self._stock)
        elif has_spare and isinstance(error, Refused | UsageError):
            self._stock = batches.after_refusal(self._stock, draw.size, now())
        else:
            # These callers would get the same answer.
            for ticket in [one for one in self._tickets if one.blocking == first.blocking and one.count >= first.count]:
                self._answer(ticket, copy.copy(error))

    # Without the lock:

    def _draw_for_all(self) -> None:
        while draw := self._next_draw():
            try:
                self._draw_one(draw)
            except Exception as error:  # noqa: BLE001 (the callers raise it)
                with self._lock:
                    self._on_failure(draw, error)

    def _next_draw(self) -> _Draw | None:
        with self._lock:
            self._serve()
            if self._tickets:
                first = self._tickets[0]
                self._draw = _Draw(batches.batch_size(self._stock, first.count, now()), first)
            else:
                self._draw, self._has_thread = None, False
                self._checked = 0  # the burst may change
            return self._draw

    def _draw_one(self, draw: _Draw) -> None:
        def on_overdue() -> None:
            draw.is_overdue = True
            self._withdraw_if_useless()

        def on_event(event: Event) -> None:
            if event["event"] != "waiting" or draw.is_withdrawn or not draw.first.blocking:
                return
            with self._lock:
                draw.reason = event["message"]
                self._check_soon(self._tickets, fits=draw.size)
                for ticket in [one for one in self._tickets if not one.blocking]:
                    self._answer(ticket, Busy(draw.reason))
            if draw.waits_since is None:
                draw.waits_since = event["now"]
                patience.start()

        patience = threading.Timer(batches.PATIENCE, on_overdue)  # a daemon, as the thread that makes it
        flags = {**self.command.flags, "count": draw.size, "wait": draw.first.blocking or None}
        draw.call = _call.Call(replace(self.command, flags=flags), on_event)
        try:
            self._withdraw_if_useless()  # the caller may have left while kondctl started
            granted = draw.call.answer()["now"]  # kondctl's time: this process may have been frozen since
        finally:
            patience.cancel()
        throttled = 0 if draw.waits_since is None else granted - draw.waits_since
        with self._lock:
            self._draw = None
            self._stock = batches.after_grant(self._stock, draw.size, granted, throttled)
            self._serve()
            self._check_soon(self._tickets, fits=draw.size)
        draw.call.end()

    def _check_sizes(self) -> None:
        """Refuses the callers that ask for more than the burst, long before their turn.

        A workload may not be allowed to read the burst, so a claim that does not wait asks for their units.
        """
        while count := self._next_to_check():
            try:
                outcome = _call.run(replace(self.command, flags={**self.command.flags, "count": count}))["now"]
            except Exception as error:  # noqa: BLE001 (if it lasts, the callers get it in their turn)
                outcome = error
            with self._lock:
                if isinstance(outcome, Refused | UsageError):
                    for ticket in [one for one in self._tickets if one.count >= count]:
                        self._answer(ticket, copy.copy(outcome))
                else:
                    self._checked = max(self._checked, count)
                if not isinstance(outcome, Exception):
                    self._stock = batches.after_grant(self._stock, count, outcome, 0)
                self._serve()
            self._withdraw_if_useless()

    def _next_to_check(self) -> int | None:
        """Leaves out the count of the first ticket, which the draw checks."""
        with self._lock:
            largest = max((one.count for one in self._tickets if one.blocking and one.count != self._tickets[0].count), default=0)
            self._is_checking = 0 < self._checked < largest
            return largest if self._is_checking else None

    def _withdraw_if_useless(self) -> None:
        with self._lock:
            draw = self._draw
            if draw is None or draw.call is None:
                return
            if self._tickets and (draw.size == self._tickets[0].count or not draw.is_overdue):
                return
            draw.is_withdrawn, draw.reason = True, ""
        draw.call.finish()


# By what starts kondctl, so that no units get from one `testing.Fake` to the next.
_lines = per_process(weakref.WeakKeyDictionary[object, dict[tuple[object, ...], Line]])
_made = itertools.count(1)
_SWEEP_AFTER = 1024  # new Lines


def line_for(command: Command, *, for_tries: bool = False) -> Line:
    # After gevent or eventlet has patched `threading`, the lock of an earlier Line would block all greenlets.
    lines, key = _lines().setdefault(_call.start, {}), (*command.words(), for_tries, threading.Lock)
    if line := lines.get(key):
        return line
    if next(_made) % _SWEEP_AFTER == 0:  # a program may use ever new keys
        for words, old in lines.copy().items():
            if old.is_idle():
                lines.pop(words, None)
    return lines.setdefault(key, Line(command))


def drop_stocks(paused: Command) -> None:
    """After its own pause, the process uses no more of the units that it has drawn before."""
    for line in _lines().get(_call.start, {}).copy().values():
        if line.command.name == paused.name and paused.flags["key"] in (None, line.command.flags["key"]):
            line.drop_stock()
