"""Finds the blocks around a new block, for whose claims it would wait for ever."""

from __future__ import annotations

import atexit
import contextlib
import contextvars
import dataclasses
import os
import sys
import threading
from collections.abc import Iterator
from types import FrameType

from ._child import log
from ._command import Command, Connection

_ENTERS_BY_HAND = {"__enter__", "__aenter__", "enter_context", "enter_async_context"}


@dataclasses.dataclass(frozen=True)
class _Holding:
    who: object  # the thread or task
    command: Command
    claim: str
    frame: FrameType | None  # the block ends in this frame; None: it may end anywhere


# By block. Changed only by single operations, which are atomic.
_held: dict[object, _Holding] = {}

# The loop of a worker thread is one frame for all requests, but gives each a context of its own.
_entered_here: contextvars.ContextVar[tuple[object, ...]] = contextvars.ContextVar("kondctl.nesting", default=())

atexit.register(_held.clear)  # Python 3.13 does not flush the files of globals that a frame keeps alive
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_held.clear)  # the claims stay the parent's


def with_callers(asked: Command) -> Command:
    """Adds the claims whose blocks enclose the caller. kondctl finds out whether they leave room on this object."""
    me = _thread_or_task()
    own = {block: one for block, one in _held.copy().items() if one.who is me and one.command.kind == asked.kind}
    if not own:
        return asked
    stack = set(callers(sys._getframe()))
    around = tuple(one.claim for block, one in own.items() if one.frame in stack and block in _entered_here.get())
    if asked.flags.get("wait") and any(_excludes(one.command, asked) for one in own.values()):
        log.warning(
            "%s: this thread or task waits for a claim while it holds one that excludes it; "
            "claims are not reentrant, so a block inside of that block fails or waits for ever",
            asked,
        )
    return dataclasses.replace(asked, callers=around)


def remember(block: object, command: Command, claim: str) -> None:
    _entered_here.set((*(one for one in _entered_here.get() if one in _held), block))
    _held[block] = _Holding(_thread_or_task(), command, claim, _frame_of_block(sys._getframe(2)))


def forget(block: object) -> None:
    _held.pop(block, None)


def callers(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def _frame_of_block(entering: FrameType) -> FrameType | None:
    """That of the `with` statement or of our decorator. A block that is entered by hand may end in another thread."""
    for frame in callers(entering):
        is_generator_manager = frame.f_back is not None and frame.f_back.f_globals is vars(contextlib)
        if frame.f_code.co_name in _ENTERS_BY_HAND:
            continue
        if frame.f_globals.get("__package__") != __package__ and _ENTERS_BY_HAND.intersection(frame.f_code.co_names):
            return None
        if not is_generator_manager:
            return frame
    return None


def _excludes(held: Command, asked: Command) -> bool:
    """Whether `asked` cannot be granted while `held` is held, whatever the object's spec says."""
    same = ("key", *Connection.__annotations__)
    if held.name != asked.name or any(held.flags.get(flag) != asked.flags.get(flag) for flag in same):
        return False
    return held.kind in ("lease", "once") or (held.kind == "rwlock" and "write" in (*held.flags, *asked.flags))


def _thread_or_task() -> object:
    asyncio = sys.modules.get("asyncio")  # only programs that use it pay for the import
    try:
        return (asyncio and asyncio.current_task()) or threading.current_thread()
    except (RuntimeError, AttributeError):  # no loop runs, or another thread is importing asyncio
        return threading.current_thread()
