"""Ends the block of a `with` statement also if a KeyboardInterrupt keeps `__exit__` from doing so.

No `try` can do that. If Ctrl-C comes during a block's last operation in C, such as `a @ b`, Python raises the
exception before the first line of `__exit__`. But the statement looks `__exit__` up before it enters, and drops it
when it is over. So each statement gets an object of its own, and a weak reference tells when that is dropped.
"""

from __future__ import annotations

import dis
import functools
import sys
import weakref
from collections.abc import Awaitable, Callable
from types import FrameType
from typing import Any, cast

_LOOKUP = "LOAD_SPECIAL"  # the instruction by which a `with` statement looks `__exit__` and `__enter__` up


def never_skipped[F: Callable[..., Any]](method: F) -> F:
    """For `__exit__` and `__aexit__`. The object's `_fallback(frame)` gives what is called unless the method returns."""
    return cast(F, _Descriptor(method))


def is_entering(frame: FrameType) -> bool:
    """Whether a `with` statement of this frame is calling `__enter__`. The lookup directly precedes that call."""
    return frame.f_lasti >= 2 and dis.opname[frame.f_code.co_code[frame.f_lasti - 2]] == _LOOKUP


class _Descriptor:
    def __init__(self, method: Any) -> None:
        self._method = method

    def __get__(self, manager: Any, owner: type | None = None) -> object:
        bound, frame = self._method.__get__(manager, owner), sys._getframe().f_back
        if manager is None or frame is None or dis.opname[frame.f_code.co_code[frame.f_lasti]] != _LOOKUP:
            return bound
        statement = _Statement(bound, manager._fallback(frame))
        # A traceback keeps the arguments of its frames alive, and a partial is not among them.
        leave = functools.partial(statement.__exit__)
        statement.ends_with(leave)
        return leave


class _Statement:
    """Only the watched object refers to it, so the cycle collector calls no fallback before a generator's cleanup."""

    def __init__(self, leave: Callable[..., Awaitable[None] | None], fallback: Callable[[], object]) -> None:
        self._leave, self._fallback = leave, fallback
        self._watch: object = None

    def ends_with(self, watched: object) -> None:
        # At the exit Python drops the frames of daemon threads, whose locks may be taken.
        fallback, is_exiting = self._fallback, sys.is_finalizing
        self._watch = weakref.ref(watched, lambda _: is_exiting() or fallback())

    def __exit__(self, *error: object) -> Awaitable[None] | None:
        try:
            if leaving := self._leave(*error):
                self.ends_with(leaving := self._leave_async(leaving))
            else:
                self._watch = None
            return leaving
        except BaseException:
            self._fallback()
            self._watch = None
            raise

    async def _leave_async(self, leaving: Awaitable[None]) -> None:
        await leaving
        self._watch = None
