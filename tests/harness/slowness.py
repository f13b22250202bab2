"""Tells a slow machine from a broken promise. Only slowness gets a second try, because a race also passes the second time."""
import contextlib
import queue
import subprocess
from collections.abc import Iterator

TIMED_OUT, LOST = 124, 125  # exit codes of kondctl


class TooSlow(AssertionError):
    """A timeout, or a missed upper bound of speed."""


def in_time(is_quick: object, message: object) -> None:
    """Asserts an upper bound of speed. A limit, a token, an early end or a holder's deadline takes a plain `assert`."""
    if not is_quick:
        raise TooSlow(message)


def is_slowness(error: BaseException) -> bool:
    """An error that is raised `from` another one, or `from None` while it is handled, only describes that one."""
    if isinstance(error, BaseExceptionGroup):
        return all(map(is_slowness, error.exceptions))
    earlier = error.__cause__ or error.__context__
    if isinstance(error, (TooSlow, TimeoutError, subprocess.TimeoutExpired, queue.Empty)):
        return not isinstance(earlier, AssertionError) or is_slowness(earlier)  # a slow cleanup must not hide a failed check
    return error.__suppress_context__ and earlier is not None and is_slowness(earlier)


@contextlib.contextmanager
def exit_expected(*codes: int) -> Iterator[None]:
    """Around the wait for a process. A holder that has lost its claim must end, so that timeout is a broken promise."""
    try:
        yield
    except (TooSlow, subprocess.TimeoutExpired) as late:
        assert LOST not in codes, f"a holder did not end after its loss: {late}"
        raise
