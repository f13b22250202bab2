"""Calls a function of the user under a claim."""

from __future__ import annotations

import contextlib
import contextvars
import inspect
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from ._contexts import is_inherited
from ._errors import UsageError
from ._held import Held


@dataclass
class _Running:
    held: Held
    thread: threading.Thread
    has_returned: bool = False  # a task or a callback keeps its copy of the context after that


_current: contextvars.ContextVar[_Running] = contextvars.ContextVar("kondctl.current")


def current() -> Held:
    """The claim of the innermost decorated function, or work of `lead`, that is running.

    The function's tasks and `asyncio.to_thread` get the claim too, until the function returns.
    Other threads and forked processes get UsageError, on free-threaded Python too.
    """
    running = _current.get(None)
    if running is None or is_inherited(_current, running.thread):
        raise UsageError(
            "current() is only for decorated functions, in their own thread; "
            "in a block write `with ... as held`, and pass `held` to other threads"
        )
    call = running.held._call
    if call.is_inherited:
        raise UsageError(f"{call.command} belongs to the process that forked this one: call current() there, and pass on `token`")
    if running.has_returned:
        raise UsageError(
            f"{call.command}: the function that held the claim has returned, so current() has no claim; "
            "make that function wait for the tasks and threads that it starts"
        )
    return running.held


@contextlib.contextmanager
def as_current(held: Held) -> Iterator[None]:
    running = _Running(held, threading.current_thread())
    token = _current.set(running)
    try:
        yield
    finally:
        running.has_returned = True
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
