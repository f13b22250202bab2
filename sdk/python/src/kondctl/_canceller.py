"""Cancels a task whose claim is lost, as `asyncio.timeout` cancels one whose time is over."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from ._call import Call

_LONGEST_TIMER = 3600.0  # seconds; a claim that cannot expire has no other limit


class Canceller:
    """Cancels only from a callback of the loop. So the task gets the CancelledError at an `await` inside its block."""

    def __init__(self, call: Call) -> None:
        task = asyncio.current_task()
        assert task
        self._call = call
        self._task = task
        self._loop = task.get_loop()
        self._cancels_at_entry = self._cancels_before_ours = task.cancelling()
        self._loss: str | None = None
        self._has_cancelled = False
        self._is_watching = True
        self._unwatch: Callable[[], None] = lambda: None
        self._timer: asyncio.Handle | None = None

    def start(self) -> None:
        self._unwatch = self._call.watch(self._look)
        self._timer = self._loop.call_soon(self._look)
        # `Held.check` may read the event that would have woken the loop.
        self._call.on_loss = lambda: self._is_watching and self._loop.call_soon_threadsafe(self._look)

    def stop(self, error: BaseException | None) -> bool:
        """Returns whether `error`, with which the block ends, is our cancellation and nobody else's."""
        self.stop_watching()
        if not self._has_cancelled:
            return False
        if self._task.uncancel() > self._cancels_before_ours:
            return False
        # Code that has caught a cancellation without calling uncancel() leaves the count too high. So only the error
        # shows whether the other cancellation is still being raised.
        if self._cancels_before_ours > self._cancels_at_entry and not _has_only_cancels_for(self._loss, error):
            return False
        # A block in a generator sees only that the cancelled task closes the generator.
        is_closed_by_task = isinstance(error, GeneratorExit) and asyncio.current_task() is self._task
        return is_closed_by_task or isinstance(error, asyncio.CancelledError)

    def _look(self) -> None:
        if not self._is_watching:
            return
        self._loss = self._call.loss()
        if self._loss and self._task.cancelling() != self._cancels_before_ours:
            self._cancels_before_ours = self._task.cancelling()
            self._loop.call_soon(self._look)  # the task gets the other cancellation first, with its own message
        elif self._loss:
            self.stop_watching()
            self._has_cancelled = self._task.cancel(self._loss)
        else:
            if self._timer:
                self._timer.cancel()
            self._timer = self._loop.call_later(min(self._call.seconds_left(), _LONGEST_TIMER), self._look)

    def stop_watching(self) -> None:
        if self._is_watching:
            self._is_watching = False
            if self._timer:
                self._timer.cancel()
            self._unwatch()


def _has_only_cancels_for(loss: str | None, error: BaseException | None) -> bool:
    while error:
        if isinstance(error, asyncio.CancelledError) and error.args != (loss,):
            return False
        error = error.__context__
    return True
