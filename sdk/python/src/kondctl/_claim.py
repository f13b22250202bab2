"""A request for a claim, which many blocks and calls can use at once."""

from __future__ import annotations

import dataclasses
import functools
import inspect
import sys
from collections.abc import Awaitable, Callable, Coroutine
from types import FrameType
from typing import Any, cast, overload

from . import _leading, _status
from ._block import Acquired, Block
from ._calling import as_current, refuse_generator, refuse_lazy
from ._command import Command, Duration, timeout_of
from ._errors import AlreadyDone
from ._held import Held
from ._keys import with_keys
from ._open_blocks import OpenBlocks, is_cleanup
from ._with_statement import never_skipped


class _Reusable:
    """Each block gets a claim of its own, and holds it until the block is left or the process ends."""

    def __init__(self, command: Command) -> None:
        self._command = command
        self._open = OpenBlocks(command)

    def acquire(self, *, blocking: bool | None = None, timeout: Duration | None = None) -> Acquired:
        """Returns a claim that is held until its `release`. For None the argument of the kind's function applies."""
        block = Block(waiting_as(self._command, blocking, timeout), reports_outcome=False)
        try:
            return Acquired(block, block.acquire())
        except BaseException:
            block.abandon()
            raise

    async def acquire_async(self, *, blocking: bool | None = None, timeout: Duration | None = None) -> Acquired:
        block = Block(waiting_as(self._command, blocking, timeout), reports_outcome=False)
        try:
            return Acquired(block, await block.acquire_async())
        except BaseException:
            block.abandon()
            raise

    def status(self) -> _status.Status:
        """The holders and the waiting claims, of all keys."""
        return _status.status(self._command)

    async def status_async(self) -> _status.Status:
        return await _status.status_async(self._command)

    def __enter__(self) -> Held:
        block = self._open.next_block(sys._getframe(1))
        try:
            held = block.__enter__()
            self._open.add(block, sys._getframe(1))
            return held
        except BaseException:
            self._open.abandon(block)
            raise

    @never_skipped
    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: object) -> None:
        if not is_cleanup(error):
            self._open.take(sys._getframe(1)).__exit__(kind, error, traceback)

    async def __aenter__(self) -> Held:
        block = self._open.next_block(sys._getframe(1))
        try:
            held = await block.__aenter__()
            self._open.add(block, sys._getframe(1))
            return held
        except BaseException:
            self._open.abandon(block)
            raise

    @never_skipped
    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: object) -> None:
        await self._open.take(sys._getframe(1)).__aexit__(kind, error, traceback)

    def __reduce__(self) -> tuple[type, tuple[Command]]:
        return type(self), (self._command,)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self._command}>"

    def _fallback(self, frame: FrameType) -> Callable[[], None]:
        return functools.partial(self._open.abandon, self._open.prepare(frame))

    def _decorate(self, function: Callable[..., Any], skips_if_done: bool) -> Callable[..., Any]:
        refuse_generator(function)
        skipped = (AlreadyDone,) if skips_if_done else ()

        @functools.wraps(function)
        def call(*args: Any, **kwargs: Any) -> Any:
            block = Block(with_keys(self._command, function, args, kwargs))
            try:
                with block as held, as_current(held):
                    return refuse_lazy(function, function(*args, **kwargs))
            except skipped:
                if block.has_begun:
                    raise

        @functools.wraps(function)
        async def call_async(*args: Any, **kwargs: Any) -> Any:
            block = Block(with_keys(self._command, function, args, kwargs))
            try:
                async with block as held:
                    with as_current(held):
                        return await function(*args, **kwargs)
            except skipped:
                if block.has_begun:
                    raise

        return call_async if inspect.iscoroutinefunction(function) else call


class Claim(_Reusable):
    """Use it by `with`, by `async with`, or as a decorator. Each use asks for a claim of its own.

    A block that raises an exception counts as a failed holder, unless the exception cancels the work.

    Claims are not reentrant. A block that would wait for an enclosing block raises UsageError, or Timeout if it has a
    timeout. Inside an ExitStack, a new task or a child process it waits instead. So that a child process can detect
    the deadlock, set its variable KONDUCTOR_HELD_CLAIMS to `held.claim`.

    A generator function cannot be decorated, so put a block inside it. Iterate over such an async generator inside
    `contextlib.aclosing`, or the loss of the claim cancels the consuming task. If you call `__enter__` and `__exit__`
    yourself, call both in the same thread or task.
    """

    def __call__[**P, R](self, function: Callable[P, R]) -> Callable[P, R]:
        return self._decorate(function, skips_if_done=False)

    def lead[R](self, work: Callable[[Held], R] | Callable[[], R]) -> R:
        """Waits for the claim, and calls `work`. After a loss it waits again. Otherwise it ends as `work` does.

        It also waits again if kondctl dies. It does not retry after NotFound, Refused or UsageError.

        The work stops by `Held.check` or `Held.sleep`. In the main thread, work that calls neither is interrupted.
        For an `async def`, await the result: see `lead_async`.
        """
        refuse_generator(work)
        if inspect.iscoroutinefunction(work):
            return cast(R, _leading.lead_async(self._command, work))
        return _leading.lead(self._command, work)

    async def lead_async[R](self, work: Callable[[Held], Awaitable[R]] | Callable[[], Awaitable[R]]) -> R:
        """As `lead`. A loss cancels the work."""
        return await _leading.lead_async(self._command, work)


class Once(_Reusable):
    """As a Claim. If the work is done already, a block raises AlreadyDone, and a decorated function returns None."""

    @overload
    def __call__[**P, R](
        self, function: Callable[P, Coroutine[Any, Any, R]]
    ) -> Callable[P, Coroutine[Any, Any, R | None]]: ...
    @overload
    def __call__[**P, R](self, function: Callable[P, R]) -> Callable[P, R | None]: ...
    def __call__[**P](self, function: Callable[P, Any]) -> Callable[P, Any]:
        return self._decorate(function, skips_if_done=True)


def waiting_as(command: Command, blocking: bool | None, timeout: Duration | None) -> Command:
    """For None, that of the command stays."""
    flags = dict(command.flags)
    if blocking is not None:
        flags["wait"] = True if blocking else None
    flags["timeout"] = timeout_of(timeout, flags.get("timeout"))
    return dataclasses.replace(command, flags=flags)
