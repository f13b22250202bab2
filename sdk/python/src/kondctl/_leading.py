"""Runs a piece of work whenever this process has the claim, until the work ends by itself."""

from __future__ import annotations

import inspect
import threading
import time
from collections.abc import Awaitable, Callable

from ._block import Block
from ._calling import as_current, refuse_lazy
from ._child import log
from ._command import Command
from ._errors import Error, Lost, Unreachable
from ._held import Held

_FIRST_PAUSE, _LONGEST_PAUSE = 1.0, 30.0  # seconds after a failed request


class _Deposed(BaseException):
    """Passes the `except Exception` that has swallowed Lost."""


class _Leading(Held):
    def __init__(self, held: Held) -> None:
        vars(self).update(vars(held))
        self._thread, self._has_raised = threading.get_ident(), False

    def check(self) -> None:
        try:
            super().check()
        except Lost as loss:
            if threading.get_ident() == self._thread:
                if self._has_raised:
                    raise _Deposed(f"the work has gone on after Lost: {loss}") from loss
                self._has_raised = True
            raise


def lead[R](command: Command, work: Callable[..., R]) -> R:
    start, pause = _starter(work), 0.0
    while True:
        block = Block(command)
        try:
            with block as held, as_current(leading := _Leading(held)):
                return refuse_lazy(work, start(leading))
        except (Exception, _Deposed) as error:
            if not _asks_again(command, block, error):
                raise
        time.sleep(pause := _next_pause(block, pause))


async def lead_async[R](command: Command, work: Callable[..., Awaitable[R]]) -> R:
    import asyncio  # only programs that use it pay for the import

    start, pause = _starter(work), 0.0
    while True:
        block = Block(command)
        try:
            async with block as held:
                with as_current(held):
                    return await _awaitable(work, start(held))
        except Exception as error:
            if not _asks_again(command, block, error):
                # A task keeps its exception to itself until somebody awaits it, often at the program's end.
                log.error("%s: lead() ends with %s: %s", command, type(error).__name__, error)
                raise
        await asyncio.sleep(pause := _next_pause(block, pause))


def _starter[R](work: Callable[..., R]) -> Callable[[Held], R]:
    """Raises TypeError now, and not when this process has become the leader."""
    signature = inspect.signature(work)
    try:
        signature.bind(None)
    except TypeError:
        signature.bind()
        return lambda _: work()
    return work


def _awaitable[R](work: object, result: Awaitable[R]) -> Awaitable[R]:
    """Only the call shows it, because a plain function may return a coroutine."""
    if not inspect.isawaitable(result):
        name = getattr(work, "__qualname__", work)
        raise TypeError(f"{name} is not async, and has run in the event loop: give it to lead(), in a thread")
    return result


def _asks_again(command: Command, block: Block, error: BaseException) -> bool:
    """The Lost of another claim, which the work has held, is an error of the work."""
    again = block.is_lost if block.has_begun else type(error) in (Error, Lost, Unreachable)
    if again:
        log.warning("%s: asking again, after %s: %s", command, type(error).__name__, error)
    return again


def _next_pause(block: Block, last: float) -> float:
    return 0.0 if block.has_begun else min(max(2 * last, _FIRST_PAUSE), _LONGEST_PAUSE)
