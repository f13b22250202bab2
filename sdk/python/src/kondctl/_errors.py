"""One exception for each exit code of kondctl. Each takes only a message, so it can be pickled."""

import re
from typing import ClassVar

_ARGUMENTS = "at-least|context|count|holder|key|kubeconfig|namespace|note|participant|permits|priority|round|selector|stop-grace|timeout|ttl|work-created"
# Commands in backticks and the user's own text in quotes stay as they are.
_FLAG = re.compile(rf'`[^`]*`|"(?:[^"\\]|\\.)*"|(?<![\w-])--(wait|for|{_ARGUMENTS})(?![\w-])| \(see --help\)')


class Error(Exception):
    """The base of all exceptions of this package, and any error that has no class of its own."""

    exit_code: ClassVar[int] = 1


class AlreadyDone(Error):
    """A Once has recorded a success for this key, so the block was not entered."""

    exit_code = 0


class UsageError(Error, ValueError):
    """An argument, the kubeconfig or the environment is wrong."""

    exit_code = 2


class Busy(Error):
    """Nothing is free now, and `blocking` is false."""

    exit_code = 3
    _retry_after: float | None = None

    @property
    def retry_after(self) -> float | None:
        """In how many seconds a RateLimit will have the units, or a Window will open.

        None for other kinds, if other claims come first, and if the Window will not open by itself.
        """
        return None if self._retry_after is None else float(self._retry_after)


class NotFound(Error):
    """The object does not exist, or does not allow your namespace."""

    exit_code = 4


class Refused(Error):
    """A permission is missing, the object is invalid or can never grant the claim, or a Barrier has failed."""

    exit_code = 5


class Unreachable(Error):
    """The API server or the operator did not answer."""

    exit_code = 6


class GateFailed(Error):
    """A Gate, or one of its conditions, has failed."""

    exit_code = 7


class Timeout(Error, TimeoutError):
    """`timeout` is over."""

    exit_code = 124


class Lost(Error):
    """The claim is lost, or its holder was asked to leave. The work must stop.

    A block of the main thread that never checks its claim can get it at any line: see `Options.on_lost`.
    """

    exit_code = 125


class NotInstalled(Error):
    """This machine has no kondctl that the package can use, for example because its kondctl is too old."""

    exit_code = 127


class Interrupted(Error):
    """SIGINT reached kondctl while it waited."""

    exit_code = 130


class Terminated(Error):
    """SIGTERM, SIGHUP or SIGQUIT reached kondctl while it waited."""

    exit_code = 143


_FAILURES = {error.exit_code: error for error in Error.__subclasses__() if error.exit_code}


def error_for(exit_code: int, message: str, kind: str = "", retry_after: float | None = None) -> Error:
    """The message names this package's arguments in place of kondctl's flags."""
    special = {"wait": "blocking=True", "for": "conditions" if kind == "gate" else "seconds"}

    def argument(found: re.Match[str]) -> str:
        if flag := found[1]:
            return f"`{special.get(flag, flag.replace('-', '_'))}`"
        return "" if found[0] == " (see --help)" else found[0]

    error = _FAILURES.get(exit_code, Error)(_FLAG.sub(argument, message))
    if isinstance(error, Busy):
        error._retry_after = retry_after
    return error
