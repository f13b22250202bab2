"""Finds the blocks around a new block, for whose claims it would wait for ever."""

from __future__ import annotations

import atexit
import contextlib
import contextvars
import dataclasses
import sys
import threading
import weakref
from collections.abc import Iterator
from types import FrameType

from ._child import Event, log
from ._command import NO_WAIT, Command, Connection
from ._contexts import is_inherited
from ._forks import per_process

_ENTERS_BY_HAND = {"__enter__", "__aenter__", "enter_context", "enter_async_context"}


@dataclasses.dataclass(frozen=True)
class _Holding:
    command: Command
    grants: list[Event]  # one for each part of the command
    frame: FrameType | None  # the block ends in this frame; None: it may end anywhere
    thread: threading.Thread
    has_warned: threading.Event = dataclasses.field(default_factory=threading.Event)  # it may start many tasks


# Changed only by single operations, which are atomic.
_entered_by = per_process(dict[object, dict[object, _Holding]])  # by block: all blocks of its thread or task
_held = per_process(weakref.WeakKeyDictionary[object, dict[object, _Holding]])  # by thread or task

# The loop of a worker thread is one frame for all requests, but gives each a context of its own.
_entered_here: contextvars.ContextVar[tuple[object, ...]] = contextvars.ContextVar("kondctl.nesting", default=())


@atexit.register  # Python 3.13 does not flush the files of globals that a frame keeps alive
def _forget_all() -> None:
    _held().clear()
    _entered_by().clear()


def with_callers(asked: Command) -> Command:
    """Adds the claims whose blocks enclose the caller. kondctl finds out whether they leave room on this object."""
    own = _held().get(_thread_or_task(), {}).copy()
    # A task has the context of its creator, which may wait for it, as in `asyncio.gather`.
    in_context = [one for block in _entered_here.get() if (one := _entered_by().get(block, {}).get(block))]
    inherited = [one for one in in_context if not is_inherited(_entered_here, one.thread)]
    if not own and not inherited:
        return asked
    may_wait = asked.flags.get("wait") and asked.flags.get("timeout") != NO_WAIT
    blockers = [
        one for one in (*own.values(), *inherited) if any(_excludes(held, part) for held in one.command.parts for part in asked.parts)
    ]
    if may_wait and blockers and not blockers[0].has_warned.is_set():
        blockers[0].has_warned.set()
        log.warning(
            "%s: this thread or task waits for a claim while it, or the task that has started it, holds one that "
            "excludes it; claims are not reentrant, so a block inside of that block fails or waits for ever",
            asked,
        )
    stack, kinds = set(callers(sys._getframe())), {one.kind for one in asked.parts}
    around = [
        (part, grant)
        for block, one in own.items()
        if one.frame in stack and block in _entered_here.get()
        for part, grant in zip(one.command.parts, one.grants, strict=True)
    ]
    return dataclasses.replace(
        asked,
        callers=tuple(grant["claim"] for part, grant in around if part.kind in kinds),
        inside=tuple(grant["uid"] for _, grant in around if "uid" in grant),
    )


def remember(block: object, command: Command, grants: list[Event], frame: FrameType | None) -> None:
    _entered_here.set((*(one for one in _entered_here.get() if one in _entered_by()), block))
    own = _entered_by()[block] = _held().setdefault(_thread_or_task(), {})
    own[block] = _Holding(command, grants, frame, threading.current_thread())


def forget(block: object) -> None:
    _entered_by().get(block, {}).pop(block, None)
    _entered_by().pop(block, None)


def callers(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def frame_of_block() -> FrameType | None:
    """That of the `with` statement or of our decorator. A block that is entered by hand may end in another thread."""
    for frame in callers(sys._getframe(1)):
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
    if (held.kind, held.name) != (asked.kind, asked.name) or any(held.flags.get(flag) != asked.flags.get(flag) for flag in same):
        return False
    return held.kind in ("lease", "once") or (held.kind == "rwlock" and "write" in (*held.flags, *asked.flags))


def _thread_or_task() -> object:
    asyncio = sys.modules.get("asyncio")  # only programs that use it pay for the import
    try:
        return (asyncio and asyncio.current_task()) or threading.current_thread()
    except (RuntimeError, AttributeError):  # no loop runs, or another thread is importing asyncio
        return threading.current_thread()
