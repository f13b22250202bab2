"""Calls a function of the user under a claim."""

from __future__ import annotations

import contextlib
import contextvars
import inspect
from collections.abc import Callable, Iterator
from typing import Any

from ._errors import UsageError
from ._held import Held

_current: contextvars.ContextVar[Held] = contextvars.ContextVar("kondctl.current")


def current() -> Held:
    """The claim of the innermost decorated function, or work of `lead`, that is running."""
    try:
        return _current.get()
    except LookupError:
        raise UsageError(
            "current() is only for decorated functions, in their own thread; "
            "in a block write `with ... as held`, and pass `held` to other threads"
        ) from None


@contextlib.contextmanager
def as_current(held: Held) -> Iterator[None]:
    token = _current.set(held)
    try:
        yield
    finally:
        _current.reset(token)


def refuse_lazy[R](function: Callable[..., Any], result: R) -> R:
    """Another decorator can hide that a function is async, or a generator."""
    if inspect.iscoroutine(result):
        result.close()
    if inspect.iscoroutine(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise _would_run_later(function)
    is_context = isinstance(result, (contextlib.AbstractContextManager, contextlib.AbstractAsyncContextManager))
    if is_context and _is_generator(inspect.unwrap(function)):  # as by contextlib.contextmanager
        raise _would_run_later(function)
    return result


def refuse_generator(function: Callable[..., Any]) -> None:
    if _is_generator(function):
        raise _would_run_later(function)


def _is_generator(function: Callable[..., Any]) -> bool:
    return inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function)


def _would_run_later(function: object) -> TypeError:
    name = getattr(function, "__qualname__", function)
    return TypeError(f"{name} would do its work after the claim is released: put a `with` block inside of it")
