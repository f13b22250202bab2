"""Blocks that were entered and not left yet, and which of them an `__exit__` means."""

from __future__ import annotations

import atexit
import contextlib
import contextvars
import inspect
import threading
from dataclasses import dataclass
from types import FrameType

from ._block import Block
from ._command import Command
from ._contexts import is_inherited
from ._errors import UsageError
from ._nesting import callers

_SPECIAL_METHODS = ("__enter__", "__exit__", "__aenter__", "__aexit__", "_leave_async")
_CAN_SUSPEND = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR

# Out of the garbage collector's reach: it would close kondctl's pipes, and so release the claim.
# The values are the `@contextmanager`s around each block. Collecting one of them would leave the block.
_kept: dict[Block, list[object]] = {}

# The blocks that were entered in this context. Some may have ended since.
_marks: contextvars.ContextVar[tuple[Block, ...]] = contextvars.ContextVar("kondctl.blocks", default=())

_is_exiting = False


@atexit.register
def _drop_generators() -> None:
    """They refer to the program's globals. If those outlive their module, Python 3.13 does not flush their files."""
    global _is_exiting
    _is_exiting = True
    for managers in _kept.copy().values():
        managers.clear()


def is_cleanup(error: BaseException | None) -> bool:
    """Whether a block ends only because the process does. Its claim must stay: daemon threads are still working."""
    return _is_exiting and isinstance(error, GeneratorExit)


@dataclass(frozen=True, eq=False)
class _Entry:
    block: Block
    frame: FrameType  # that has entered
    stack: object
    thread: threading.Thread

    @property
    def is_in_context(self) -> bool:
        return self.block in _marks.get() and not is_inherited(_marks, self.thread)


class OpenBlocks:
    """Those of one object. Python does not tell `__exit__` which block ends, so this finds that out."""

    def __init__(self, command: Command) -> None:
        self._command = command
        # The oldest first. Changed only by single operations, which are atomic.
        self._entries: dict[Block, _Entry] = {}
        self._by_frame: dict[FrameType, dict[_Entry, None]] = {}  # may lack an entry if two threads have raced
        self._prepared: dict[FrameType, Block] = {}

    def prepare(self, frame: FrameType) -> Block:
        """Returns the block that the `with` statement in `frame` is about to enter."""
        block = self._prepared[frame] = Block(self._command)
        return block

    def next_block(self, caller: FrameType) -> Block:
        block = self._prepared.pop(caller, None)
        return block if block and not block.is_over else Block(self._command)

    def add(self, block: Block, caller: FrameType) -> None:
        """`caller` has called `__enter__`."""
        _marks.set((*(one for one in _marks.get() if one in _kept), block))
        entry = _Entry(block, _user_of(caller), _stack_above(caller), threading.current_thread())
        self._entries[block] = entry
        self._by_frame.setdefault(entry.frame, {})[entry] = None
        _kept[block] = [one for frame in callers(caller) if hasattr(one := _contextlib_object(frame), "gen")]

    def take(self, caller: FrameType) -> Block:
        """Returns the block that ends. `caller` has called `__exit__`."""
        frame = _user_of(caller)
        entry = _entered_at(frame, self._by_frame.get(frame, {})) or _entered_elsewhere(caller, list(self._entries.values()))
        if entry is None:
            raise UsageError(
                f"{self._command}: {len(self._entries)} blocks are open, and none was entered where this one ends, so no "
                "claim is released; use `with` or ExitStack.enter_context, or make an object for each block"
            )
        self._remove(entry)
        return entry.block

    def abandon(self, block: Block) -> None:
        if entry := self._entries.get(block):
            self._remove(entry)
        block.abandon()

    def _remove(self, entry: _Entry) -> None:
        own = self._by_frame.get(entry.frame, {})
        own.pop(entry, None)
        if not own:
            self._by_frame.pop(entry.frame, None)
        _kept.pop(entry.block, None)
        self._entries.pop(entry.block, None)


def _entered_at(frame: FrameType, entries: dict[_Entry, None]) -> _Entry | None:
    """A `with` statement leaves in the frame in which it has entered, also in a generator that changes its thread."""
    own = list(entries)
    if not frame.f_code.co_flags & _CAN_SUSPEND:
        # The loop of a worker thread is one frame for all requests, but gives each a context of its own.
        own = [one for one in own if one.is_in_context]
    return own[-1] if own else None


def _entered_elsewhere(caller: FrameType, entries: list[_Entry]) -> _Entry | None:
    """For an ExitStack, and for a call of `__enter__` in one function and of `__exit__` in another."""
    if len(entries) == 1:
        return entries[0]
    stack = _stack_above(caller)
    if stack is not None and (own := [one for one in entries if one.stack is stack]):
        return own[-1]
    own = [one for one in entries if one.stack is None and one.is_in_context]
    # A stack that got its block by `push` may end in a pool's thread, which has served other requests too.
    return own[-1] if own and (stack is None or own[-1].frame in callers(caller)) else None


def _user_of(caller: FrameType) -> FrameType:
    """Looks through context managers that wrap ours, but not through an ExitStack."""
    for frame in callers(caller):
        if frame.f_code.co_name not in _SPECIAL_METHODS or _contextlib_object(frame) is not None:
            return frame
    return caller


def _stack_above(caller: FrameType) -> object:
    """Stands for the ExitStack that is entering or leaving, if there is one."""
    for frame in callers(caller):
        if isinstance(stack := _contextlib_object(frame), contextlib.ExitStack | contextlib.AsyncExitStack):
            return getattr(stack, "_exit_callbacks", stack)  # `pop_all` hands these to another stack
    return None


def _contextlib_object(frame: FrameType) -> object:
    return frame.f_locals.get("self") if frame.f_globals is vars(contextlib) else None
