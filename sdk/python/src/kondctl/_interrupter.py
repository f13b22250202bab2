"""Raises Lost in a block of the main thread that never checks its claim, as Ctrl-C raises KeyboardInterrupt.

After a loss the watcher thread sends a signal to the main thread. Python runs the handler between two instructions, or
in place of a system call that waits. The handler raises only at a safe place, so the watcher repeats the signal.
"""

from __future__ import annotations

import atexit
import contextlib
import inspect
import itertools
import math
import os
import sys
import threading
from collections.abc import Iterator
from types import FrameType

from ._call import Call
from ._child import log, now
from ._errors import Lost
from ._forks import per_process
from ._nesting import callers
from ._signal import MainThreadSignal
from ._watcher import Watcher, has_real_threads
from ._with_statement import is_entering

_PERIOD = 0.1  # seconds between two looks at the claims
_LONGEST_PAUSE = 1.0  # seconds between two signals for a block that does not run, such as that of a suspended generator
_LATE_GRACE = 1.0  # seconds to leave the block after Lost, if the claim's deadline has passed already

# Functions of this package in which an exception would cut a release short, or be dropped by Python.
_UNINTERRUPTED = frozenset(
    ("__exit__", "__aexit__", "_leave_async", "release", "release_async", "end", "end_async", "abandon", "as_current",
     "<lambda>", "callers", "pause", "resume", "_handle")
)
# An exception between two lines of these modules can lose the wake-up of a task. An idle loop is in `selectors`.
_EVENT_LOOP = frozenset(f"asyncio.{name}" for name in ("base_events", "events", "futures", "selector_events", "tasks"))


class Unwinding(BaseException):
    """Passes the `except Exception` that has swallowed Lost. The end of the block turns it into Lost again."""

    def __init__(self, message: str, owner: object = None) -> None:
        super().__init__(message)
        self.owner = owner


class Interrupter:
    """Belongs to one block. The signal handler takes no lock, so it reads only what the watcher has stored here."""

    def __init__(self, call: Call, frame: FrameType) -> None:
        self._call = call
        self._frame: FrameType | None = frame  # runs the `with` statement
        self._handled_at_entry = sys.exception()
        self._loss: str | None = None
        self._due = math.inf  # when to raise next
        self._signalled_at = -math.inf
        self._raised: BaseException | None = None  # the latest

    def start(self) -> None:
        if _signal().install():
            _blocks()[self] = None
            _watcher().resume()

    def stop(self) -> None:
        """Any thread may call it, also more than once."""
        _blocks().pop(self, None)
        self._frame = self._handled_at_entry = self._raised = None
        # A server such as uWSGI forks in C, which runs no hook, right after a block at the import.
        if not _blocks() and threading.get_ident() == threading.main_thread().ident:
            _watcher().pause()

    def has_raised(self, error: BaseException | None) -> bool:
        """Whether `error` is the Unwinding that must end with this block, and not with a block around it."""
        return isinstance(error, Unwinding) and error.owner is self

    def _look(self) -> float:
        """Runs in the watcher. Returns the time of the next look."""
        if self._call.is_checked:
            self.stop()
            return math.inf
        with self._call.try_locks() as is_locked:
            if not is_locked:
                return now()
            if not (loss := self._call.loss()):
                return now() + self._call.seconds_left()
            if not self._raised:  # kondctl may report an earlier deadline
                self._due = self._call.halfway_to_deadline()
        self._loss = loss
        return self._due if now() < self._due else math.inf

    def _needs_signal(self) -> bool:
        overdue = now() - self._due
        return overdue >= 0 and now() - self._signalled_at >= min(overdue / 10, _LONGEST_PAUSE)

    def _send_signal(self) -> None:
        self._signalled_at = now()
        if not _signal().send():
            log.warning("%s: cannot interrupt the block, because the program has blocked or taken over the signal", self._call.command)
            self.stop()

    def _is_working(self, stack: list[FrameType]) -> bool:
        """Whether the main thread runs this block although the claim is lost, and is not leaving the block already."""
        if not self._loss or self._call.is_checked or self._frame not in stack:
            return False
        return not any(error is self._raised or _ends_the_program(error) for error in self._handled_errors())

    def _handled_errors(self) -> Iterator[BaseException]:
        """Those for which an `except`, a `finally` or an `__exit__` inside of the block is running."""
        error, seen = sys.exception(), {id(self._handled_at_entry)}
        while error is not None and id(error) not in seen:
            seen.add(id(error))
            yield error
            error = error.__context__

    def _next_error(self) -> BaseException:
        return Unwinding(f"the work has continued after Lost: {self._loss}", self) if self._raised else Lost(self._loss)

    def _note(self, error: BaseException) -> None:
        left = self._call.deadline - now()
        self._raised = error
        self._due = now() + (left / 2 if 0 < left < math.inf else _LATE_GRACE)


def for_block(call: Call) -> Interrupter | None:
    """Returns None if the block that the caller is entering cannot be interrupted, or must not be."""
    if not call.command.interrupts_on_loss or call.is_inherited or not has_real_threads():
        return None
    frame = _frame_of_statement()
    return Interrupter(call, frame) if frame else None


def _frame_of_statement() -> FrameType | None:
    """Looks through `@contextmanager`, whose generator is suspended during the work. None if no `with` enters the block."""
    frame = next((one for one in callers(sys._getframe(2)) if not _is_own(one) or is_entering(one)), None)
    if frame is None or not is_entering(frame):
        return None
    while frame.f_code.co_flags & inspect.CO_GENERATOR and (manager := frame.f_back) and _is_manager(manager):
        if manager.f_back is None or not is_entering(manager.f_back):
            break
        frame = manager.f_back
    return frame


def _step() -> float | None:
    """Runs in the watcher. Returns the seconds until the next step, or None if no block is open."""
    soonest = _look_at_all()
    if due := [block for block in _blocks().copy() if block._needs_signal()]:
        _look_at_all()  # claims that were lost together get one exception, also if the first look has seen only some
        for block in due:
            block._send_signal()
    return max(soonest - now(), _PERIOD / 100) if _blocks() else None


def _look_at_all() -> float:
    soonest = now() + _PERIOD
    for block in _blocks().copy():
        try:
            soonest = min(soonest, block._look())
        except Exception:  # noqa: BLE001 (the other blocks still need the watcher)
            log.exception("%s: cannot watch the claim, so a loss will not interrupt the block", block._call.command)
            block.stop()
    return soonest


def _handle(_number: int, frame: FrameType | None) -> None:
    stack = list(callers(frame))
    working = [block for block in _blocks().copy() if block._is_working(stack)]
    outermost = next((block for block in working if block._due <= now()), None)
    if outermost is None or not _is_safe(list(itertools.takewhile(lambda one: one is not outermost._frame, stack))):
        return
    error = outermost._next_error()
    for block in working:  # one exception is for all of them, so a second one does not interrupt the cleanup
        block._note(error)
    raise error


def _is_safe(called: list[FrameType]) -> bool:
    """`called` are the frames that the block has called, the innermost first."""
    # A `@contextmanager` that is interrupted in its own `__enter__` or `__exit__` never resumes its generator.
    if called and (_is_manager(called[0]) or called[0].f_globals.get("__name__") in _EVENT_LOOP):
        return False
    return not any(_is_own(frame) and frame.f_code.co_name in _UNINTERRUPTED for frame in called)


def _ends_the_program(error: BaseException) -> bool:
    """Lost must not replace these, because the program may handle Lost by trying again."""
    return isinstance(error, KeyboardInterrupt | SystemExit)


def _is_own(frame: FrameType) -> bool:
    return frame.f_globals.get("__package__") == __package__


def _is_manager(frame: FrameType) -> bool:
    return frame.f_globals is vars(contextlib) and frame.f_code.co_name in ("__enter__", "__exit__")


_blocks = per_process(dict[Interrupter, None])  # the oldest first. Changed only by single operations, which are atomic
_signal = per_process(lambda: MainThreadSignal(_handle))
_watcher = per_process(lambda: Watcher(_step, has_work=lambda: bool(_blocks()), first_pause=_PERIOD))


@atexit.register
def _stop_all() -> None:
    """Python removes the handler during its exit, and then the signal would kill the process."""
    for block in _blocks().copy():
        block.stop()
    _watcher().pause()


# Python calls `before` in the reverse order of registration, so the watcher exits before `_pipes` and `logging` lock.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=lambda: _watcher().pause(), after_in_parent=lambda: _watcher().resume())
