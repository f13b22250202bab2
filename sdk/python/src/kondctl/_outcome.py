"""Decides whether the exception that leaves a block means that the work has failed."""

from __future__ import annotations

import itertools
import traceback
from types import FrameType

from ._child import End
from ._errors import AlreadyDone, Interrupted, Lost, Terminated


def end_after(error: BaseException | None) -> End:
    if error is None:
        return "succeeded"
    return "failed" if _is_failure(error) else "release"


def _is_failure(error: BaseException) -> bool:
    """Python and its frameworks cancel work with exceptions that are no `Exception`, such as KeyboardInterrupt."""
    if isinstance(error, BaseExceptionGroup):
        return any(map(_is_failure, error.exceptions))
    if isinstance(error, SystemExit):
        return error.code not in (None, 0) and not _is_from_signal_handler(error)
    return isinstance(error, Exception) and not isinstance(error, Lost | AlreadyDone | Interrupted | Terminated)


def _is_from_signal_handler(error: BaseException) -> bool:
    """A handler gets the interrupted frame as an argument. `signal.getsignal` would miss a handler that removes itself."""
    frames = (frame for frame, _ in traceback.walk_tb(error.__traceback__))
    return any(_has_argument(called, caller) for caller, called in itertools.pairwise(frames))


def _has_argument(frame: FrameType, wanted: object) -> bool:
    values = (one for value in list(frame.f_locals.values()) for one in (value if type(value) is tuple else (value,)))
    return any(one is wanted for one in values)
