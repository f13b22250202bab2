"""The threads and tasks of this process that take units of one RateLimit, and the batches that they share."""

from __future__ import annotations

import bisect
import copy
import functools
import itertools
import math
import threading
import weakref
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace

from . import _call
from . import _rate_batches as batches
from ._background import Background, background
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
    outcome: float | Exception | None = None  # a float: it has its units, and they are void at this time
    number: int = field(default_factory=itertools.count().__next__)
    called: float = field(default_factory=now)


@dataclass
class _Draw:
    """The request for one batch."""

    size: int
    first: Ticket  # of the line, when the request began
    is_try: bool  # it does not wait for the rate
    up_to: int  # see `batches.Request`
    asked: float = field(default_factory=now)
    call: _call.Call | None = None
    waits_since: float | None = None
    reason: str = ""  # why it waits
    is_overdue: bool = False
    is_withdrawn: bool = False


class Line:
    """Serves callers in the order in which they come. While any waits, a Background draws one batch after the other.

    The Background hands out the units itself, so a caller whose event loop is blocked delays nobody.
    """

    def __init__(self, command: Command, background: Background) -> None:
        self.command = command
        self._background = background
        self._lock = threading.Lock()  # for all below. A Call's lock comes first, so no Call is used under this one
        self._stock = batches.Stock()
        self._tickets: deque[Ticket] = deque()  # without an outcome, by number
        self._present: set[Ticket] = set()  # also those that have an outcome, and have not woken up yet
        self._is_drawing = False  # a draw is under way, or will begin
        self._draw: _Draw | None = None
        self._checked = 0  # larger tickets need `_check_sizes`; 0 until the operator has answered a draw
        self._is_checking = False  # it runs, or will
        self._next_due = math.inf  # when `_on_due` runs

    def take_now(self, count: int) -> bool:
        """Takes units of the stock, if it has enough and nobody waits."""
        with self._lock:
            return not self._present and self._take(count, now()) is not None

    def delays_tries(self) -> bool:
        """Whether a caller that does not block would get its answer only after callers that do.

        Such a caller uses a second Line, and so asks the operator as another process would.
        """
        with self._lock:
            may_outlast_callers = self._draw is not None and self._draw.up_to > 0 and not self._draw.is_try
            return not self.reason() and (may_outlast_callers or any(one.blocking for one in self._tickets))

    def join(self, ticket: Ticket) -> None:
        """Call `draw_soon` before you wait. Call `leave` afterwards, also if this raises."""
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
            self._check_soon([ticket])

    def draw_soon(self) -> None:
        with self._lock:
            if not self._tickets or self._is_drawing:
                return
            try:
                self._background.soon(self._begin_draw)
                self._is_drawing = True
            except RuntimeError as error:  # no thread can start
                for ticket in list(self._tickets):
                    self._answer(ticket, copy.copy(error))

    def leave(self, ticket: Ticket) -> None:
        with self._lock:
            self._present.discard(ticket)
            if ticket.outcome is not None or ticket not in self._tickets:
                return
            self._tickets.remove(ticket)
            self._serve()
        self._withdraw_if_useless(expects_callers=False)

    def drop_stock(self) -> None:
        with self._lock:
            self._stock = replace(batches.without_demand(self._stock), batches=())
            for ticket in self._present:
                if isinstance(ticket.outcome, float):
                    ticket.outcome = -math.inf

    def is_idle(self) -> bool:
        """Whether a new Line would serve the next caller as well."""
        with self._lock:
            return not self._present and not self._is_drawing and now() >= self._stock.granted + batches.LIFETIME

    def reason(self) -> str:
        """Why callers wait, as far as kondctl has said."""
        draw = self._draw
        return draw.reason if draw else ""

    # With the lock:

    def _take(self, count: int, called: float) -> float | None:
        taken = batches.take(self._stock, count, called, now())
        if taken is None:
            return None
        self._stock, void = taken
        return void

    def _serve(self) -> None:
        looked = now()  # before the last `take`, so that no unit becomes due unnoticed between both
        while self._tickets and (void := self._take(self._tickets[0].count, self._tickets[0].called)) is not None:
            self._answer(self._tickets[0], void)
        if self._tickets:
            due = batches.next_due(self._stock, self._tickets[0].count, self._tickets[0].called, looked)
            if due < self._next_due:
                self._background.later(due - now(), self._on_due)  # the open draw keeps the thread alive
                self._next_due = due

    def _answer(self, ticket: Ticket, outcome: float | Exception) -> None:
        self._tickets.remove(ticket)
        ticket.outcome = outcome
        ticket.wake()

    def _serve_between_draws(self) -> bool:
        """Returns whether the callers that are left need another draw."""
        self._serve()
        self._is_drawing = bool(self._tickets)
        if not self._is_drawing:
            self._checked = 0  # the burst may change
        return self._is_drawing

    def _check_soon(self, tickets: Iterable[Ticket], fits: int = 0) -> None:
        self._checked = max(self._checked, fits)
        if self._checked and not self._is_checking and any(one.count > self._checked for one in tickets):
            self._background.later(batches.CYCLE, self._check_sizes)  # most callers are served by then
            self._is_checking = True

    def _on_failure(self, draw: _Draw, error: Exception) -> None:
        first = draw.first
        has_spare = draw.size > first.count
        if draw.up_to and not draw.is_withdrawn and isinstance(error, Busy | Refused | UsageError):
            self._stock = batches.after_denied_schedule(self._stock, draw.asked, now(), is_busy=isinstance(error, Busy))
        elif has_spare and not draw.is_withdrawn and isinstance(error, Refused | UsageError):
            self._stock = batches.after_refusal(self._stock, draw.size, now())
        elif draw.is_withdrawn or (has_spare and isinstance(error, Busy)) or (draw.is_try and first.blocking):
            self._stock = batches.without_demand(self._stock)
        else:
            # These callers would get the same answer.
            for ticket in [one for one in self._tickets if one.blocking == first.blocking and one.count >= first.count]:
                self._answer(ticket, copy.copy(error))

    # Without the lock. The Background runs these, and callers run only `_withdraw_if_useless`:

    def _begin_draw(self) -> None:
        with self._lock:
            if self._draw or not self._serve_between_draws():  # after a KeyboardInterrupt this step can come twice
                return
            first = self._tickets[0]
            size, may_wait, up_to = batches.next_request(self._stock, [one.count for one in self._tickets], now())
            draw = self._draw = _Draw(size, first, is_try=not (may_wait and first.blocking), up_to=up_to if first.blocking else 0)
        command = self._command_for(size, waits=not draw.is_try, up_to=draw.up_to)
        if draw.up_to:
            self._background.later(batches.LIFETIME, self._withdraw_if_useless)
        draw.call = _call.Call(command, functools.partial(self._on_event, draw))
        self._background.ask(draw.call, functools.partial(self._on_answer, draw))
        self._withdraw_if_useless()  # the caller may have left while kondctl started

    def _command_for(self, count: int, *, waits: bool, up_to: int = 0) -> Command:
        return replace(self.command, flags={**self.command.flags, "count": count, "wait": waits or None, "up-to": up_to or None})

    def _on_due(self) -> None:
        with self._lock:
            self._next_due = math.inf
            self._serve()
        self._withdraw_if_useless()

    def _on_event(self, draw: _Draw, event: Event) -> None:
        def on_overdue() -> None:
            draw.is_overdue = True
            self._withdraw_if_useless()

        if event["event"] != "waiting" or draw.is_withdrawn or draw.is_try:
            return
        with self._lock:
            draw.reason = event["message"]
            self._check_soon(self._tickets, fits=draw.size)
            for ticket in [one for one in self._tickets if not one.blocking]:
                self._answer(ticket, Busy(draw.reason))
        if draw.waits_since is None:
            draw.waits_since = event["now"]
            self._background.later(batches.PATIENCE, on_overdue)

    def _on_answer(self, draw: _Draw, answer: Event | Exception) -> None:
        with self._lock:
            self._draw = None
            if isinstance(answer, Exception):
                self._on_failure(draw, answer)
            else:
                seen = answer["now"]  # kondctl's time: this process may have been frozen since
                throttled = 0 if draw.waits_since is None else seen - draw.waits_since
                schedule = answer.get("schedule", {})
                scheduled, interval = schedule.get("units", 0), schedule.get("intervalNanoseconds", 0) / 1e9
                grant = batches.Grant(draw.size, draw.asked, seen, throttled, draw.up_to, scheduled, interval)
                self._stock = batches.after_grant(self._stock, grant)
                self._serve()
                self._check_soon(self._tickets, fits=draw.size)
            if self._serve_between_draws():
                self._background.soon(self._begin_draw)

    def _check_sizes(self) -> None:
        """Refuses the callers that ask for more than the burst, long before their turn.

        A workload may not be allowed to read the burst, so a claim that does not wait asks for their units.
        """
        if count := self._next_to_check():
            call = _call.Call(self._command_for(count, waits=False))
            self._background.ask(call, functools.partial(self._on_check, count, now()))

    def _on_check(self, count: int, asked: float, answer: Event | Exception) -> None:
        with self._lock:
            if isinstance(answer, Refused | UsageError):
                for ticket in [one for one in self._tickets if one.count >= count]:
                    self._answer(ticket, copy.copy(answer))
            else:  # if another error lasts, the callers get it in their turn
                self._checked = max(self._checked, count)
            if not isinstance(answer, Exception):
                self._stock = batches.after_grant(self._stock, batches.Grant(count, asked, answer["now"]))
            self._serve()
        self._withdraw_if_useless()
        self._background.soon(self._check_sizes)

    def _next_to_check(self) -> int | None:
        """Leaves out the count of the first ticket, which the draw checks."""
        with self._lock:
            largest = max((one.count for one in self._tickets if one.blocking and one.count != self._tickets[0].count), default=0)
            self._is_checking = 0 < self._checked < largest
            return largest if self._is_checking else None

    def _withdraw_if_useless(self, *, expects_callers: bool = True) -> None:
        """A draw with a schedule outlasts the callers that were served, because it is meant for their next calls."""
        with self._lock:
            draw = self._draw
            if draw is None or draw.call is None:
                return
            if self._tickets and (not draw.is_overdue or (draw.size == self._tickets[0].count and not draw.up_to)):
                return
            if not self._tickets and expects_callers and draw.up_to and now() < draw.asked + batches.LIFETIME:
                return
            draw.is_withdrawn, draw.reason = True, ""
        draw.call.finish()


# By what starts kondctl, so that no units get from one `testing.Fake` to the next.
_lines = per_process(weakref.WeakKeyDictionary[object, dict[tuple[object, ...], Line]])
_made = itertools.count(1)
_SWEEP_AFTER = 1024  # new Lines


def line_for(command: Command, *, for_tries: bool = False) -> Line:
    drawer = background()
    lines, key = _lines().setdefault(_call.start, {}), (*command.words(), for_tries, drawer)
    if line := lines.get(key):
        return line
    if next(_made) % _SWEEP_AFTER == 0:  # a program may use ever new keys
        for words, old in lines.copy().items():
            if old.is_idle():
                lines.pop(words, None)
    return lines.setdefault(key, Line(command, drawer))


def drop_stocks(paused: Command) -> None:
    """After its own pause, the process uses no more of the units that it has drawn before."""
    for line in _lines().get(_call.start, {}).copy().values():
        if line.command.name == paused.name and paused.flags["key"] in (None, line.command.flags["key"]):
            line.drop_stock()
