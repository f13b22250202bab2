"""A request for a claim, which many blocks and calls can use at once."""

from __future__ import annotations

import contextlib
import contextvars
import dataclasses
import functools
import inspect
import os
import sys
from collections.abc import Callable, Coroutine, Iterator
from typing import Any, ParamSpec, TypeVar, overload

from ._block import Block
from ._command import Command
from ._errors import AlreadyDone, UsageError
from ._held import Held
from ._open_blocks import OpenBlocks, is_cleanup

P = ParamSpec("P")
R = TypeVar("R")

_current: contextvars.ContextVar[Held] = contextvars.ContextVar("kondctl.current")


def current() -> Held:
    """The claim of the innermost decorated function that is running."""
    try:
        return _current.get()
    except LookupError:
        raise UsageError("current() is only for decorated functions; in a block write `with ... as held`") from None


class _Reusable:
    """Each block gets a claim of its own, and holds it until the block is left or the process ends."""

    def __init__(self, command: Command) -> None:
        self._command = command
        self._open = OpenBlocks(command)

    def __enter__(self) -> Held:
        block = self._new_block()
        held = block.__enter__()
        self._open.add(block, sys._getframe(1))
        return held

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: object) -> None:
        if not is_cleanup(error):
            self._open.take(sys._getframe(1)).__exit__(kind, error, traceback)

    async def __aenter__(self) -> Held:
        block = self._new_block()
        held = await block.__aenter__()
        self._open.add(block, sys._getframe(1))
        return held

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: object) -> None:
        await self._open.take(sys._getframe(1)).__aexit__(kind, error, traceback)

    def __reduce__(self) -> tuple[type, tuple[Command]]:
        return type(self), (self._command,)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self._command}>"

    def _new_block(self) -> Block:
        if self._command.flags.get("holder") is None:
            return Block(self._command)
        # All who use one holder's name would otherwise share one claim. Older kondctls have --as, and no --slot.
        return Block(dataclasses.replace(self._command, flags={**self._command.flags, "as": os.urandom(8).hex()}))

    def _decorate(self, function: Callable[..., Any], skips_if_done: bool) -> Callable[..., Any]:
        if _is_generator(function):
            raise _would_run_later(function)
        skipped = (AlreadyDone,) if skips_if_done else ()

        @functools.wraps(function)
        def call(*args: Any, **kwargs: Any) -> Any:
            with contextlib.ExitStack() as stack:
                try:
                    held = stack.enter_context(self._new_block())
                except skipped:
                    return None
                with _as_current(held):
                    return _refuse_lazy(function, function(*args, **kwargs))

        @functools.wraps(function)
        async def call_async(*args: Any, **kwargs: Any) -> Any:
            async with contextlib.AsyncExitStack() as stack:
                try:
                    held = await stack.enter_async_context(self._new_block())
                except skipped:
                    return None
                with _as_current(held):
                    return await function(*args, **kwargs)

        return call_async if inspect.iscoroutinefunction(function) else call


class Claim(_Reusable):
    """Use it by `with`, by `async with`, or as a decorator. Each use asks for a claim of its own."""

    def __call__(self, function: Callable[P, R]) -> Callable[P, R]:
        return self._decorate(function, skips_if_done=False)


class Once(_Reusable):
    """As a Claim. If the work is done already, a block raises AlreadyDone, and a decorated function returns None."""

    @overload
    def __call__(self, function: Callable[P, Coroutine[Any, Any, R]]) -> Callable[P, Coroutine[Any, Any, R | None]]: ...
    @overload
    def __call__(self, function: Callable[P, R]) -> Callable[P, R | None]: ...
    def __call__(self, function: Callable[P, Any]) -> Callable[P, Any]:
        return self._decorate(function, skips_if_done=True)


@contextlib.contextmanager
def _as_current(held: Held) -> Iterator[None]:
    token = _current.set(held)
    try:
        yield
    finally:
        _current.reset(token)


def _refuse_lazy(function: Callable[..., Any], result: R) -> R:
    """Another decorator can hide that a function is async, or a generator."""
    if inspect.iscoroutine(result):
        result.close()
    if inspect.iscoroutine(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise _would_run_later(function)
    is_context = isinstance(result, (contextlib.AbstractContextManager, contextlib.AbstractAsyncContextManager))
    if is_context and _is_generator(inspect.unwrap(function)):  # as by contextlib.contextmanager
        raise _would_run_later(function)
    return result


def _is_generator(function: Callable[..., Any]) -> bool:
    return inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function)


def _would_run_later(function: object) -> TypeError:
    name = getattr(function, "__qualname__", function)
    return TypeError(f"{name} would do its work after the claim is released: put a `with` block inside of it")
