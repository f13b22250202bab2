"""Recognizes the context variables that a thread has only because of where it was started.

On free-threaded Python a new thread gets a copy of its creator's context. The thread of a pool keeps that copy while
it works for other callers. A context that is passed on purpose, as by `asyncio.to_thread`, belongs to the work.
"""

from __future__ import annotations

import sys
import threading
from contextvars import Context, ContextVar
from typing import Any

_probe: ContextVar[object] = ContextVar("kondctl.probe")


def is_inherited(variable: ContextVar[Any], setter: threading.Thread) -> bool:
    """Whether a value that the thread `setter` has put into `variable` came to this thread at its start."""
    if not sys.flags.thread_inherit_context:
        return False
    thread = threading.current_thread()
    first: Context | None = getattr(thread, "_context", None)  # Python has no public way to get a thread's context
    if thread is setter or first is None or variable not in first:
        return False
    # `asyncio.run` gives its tasks copies of the thread's context.
    return _is_running(first) or (_has_running_loop() and first[variable] is variable.get(None))


def _is_running(context: Context) -> bool:
    with _probe.set(mark := object()):
        return context.get(_probe) is mark


def _has_running_loop() -> bool:
    asyncio = sys.modules.get("asyncio")  # only programs that use it pay for the import
    try:
        return bool(asyncio and asyncio.get_running_loop())
    except (RuntimeError, AttributeError):  # no loop runs, or another thread is importing asyncio
        return False
