"""What kondctl is asked to do, as a value."""

from __future__ import annotations

import enum
import math
import os
import re
import uuid
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, TypeAlias, TypedDict

from ._errors import UsageError

Duration: TypeAlias = float | timedelta | str
"""Seconds, a timedelta, or a text such as "1h30m"."""

Key: TypeAlias = str | int | uuid.UUID | os.PathLike[str] | enum.Enum
"""An Enum needs such a value."""

KeyFunction: TypeAlias = Callable[..., Key]
"""Only for a decorator: returns the key for the arguments of a call."""

NO_WAIT = timedelta(0)
"""The timeout of a call that gets one answer, and raises Timeout if it would have to wait."""

WINDOW = "window.sync.konductor.io"
"""The kind's full name, because a third party's plugin may own the name `window`."""

_LONGEST_NOTE = 256  # bytes
_MILLISECOND = timedelta(milliseconds=1)
_SECONDS_OF = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}
_PART = r"(\d+(?:\.\d+)?)(ms|s|m|h)"


class Connection(TypedDict, total=False):
    """Where the object is. The defaults are those of kondctl."""

    namespace: str | None
    context: str | None
    kubeconfig: str | os.PathLike[str] | None


@dataclass(frozen=True)
class Command:
    """`kondctl KIND VERB NAME --FLAG=VALUE...`. The verb `hold` means `hold --stdio`.

    A flag that is None is left out, and the list of `for` repeats its flag.
    """

    kind: str
    verb: str
    name: str | None
    flags: Mapping[str, Any]
    kills_on_loss: bool = False
    interrupts_on_loss: bool = True  # applies to a block of the main thread that never checks
    reports_outcome: bool = False  # each end but a success then costs a write
    callers: tuple[str, ...] = ()  # the claims of these kinds that cannot end before this command does
    inside: tuple[str, ...] = ()  # the UIDs of such claims of all kinds, for the search for deadlocks
    others: tuple[Command, ...] = ()  # more claims, which are held together with this one

    def __post_init__(self) -> None:
        # A wrong argument is refused where it was written, and by the fake too.
        self.words({**self.flags, "key": None} if self.has_key_function else self.flags)

    def __str__(self) -> str:
        return " and ".join(f"{one.short_kind} {one.name}" if one.name else one.kind for one in self.parts)

    @property
    def short_kind(self) -> str:
        """For messages."""
        return "window" if self.kind == WINDOW else self.kind

    @property
    def parts(self) -> tuple[Command, ...]:
        return (self, *self.others)

    @property
    def has_key_function(self) -> bool:
        return callable(self.flags.get("key"))

    def refuse_key_function(self) -> None:
        if any(one.has_key_function for one in self.parts):
            raise UsageError(f"{self}: only a decorator can have a function as its key; here give the key itself")

    def words(self, flags: Mapping[str, Any] | None = None) -> list[str]:
        """With these flags in place of its own."""
        flags = self.flags if flags is None else flags
        words = [_operand("kind", self.kind), self.verb]
        if self.verb == "status":  # the host has this command for all kinds
            words.reverse()
        if self.name is not None or "for" not in flags:
            words.append(_operand("name", self.name))
        return words + _flag_words(flags.items())

    def flag_words(self, names: Iterable[str]) -> list[str]:
        return _flag_words((name, self.flags.get(name)) for name in names)


def seconds_in(text: str) -> float | None:
    """Reads a text such as "1h30m"."""
    if not re.fullmatch(f"(?:{_PART})+", text.strip()):
        return None
    return sum(float(number) * _SECONDS_OF[unit] for number, unit in re.findall(_PART, text))


def duration(what: str, value: Duration | None) -> timedelta | None:
    """The value of the argument `what` as a timedelta. None stays None."""
    if value is None:
        return None
    seconds = _seconds(what, value)
    if not 0 < seconds < timedelta.max.total_seconds():
        least = "0 or more," if what == "timeout" else "more than 0"
        raise UsageError(f"{what} must be {least} and finite, not {value!r}; None is the default")
    return timedelta(seconds=max(seconds, _MILLISECOND.total_seconds()))


def timeout_of(value: Duration | None, default: timedelta | None = None) -> timedelta | None:
    """The value of the argument `timeout`. It may be NO_WAIT, which is false as None is."""
    if value is None:
        return default
    return NO_WAIT if _seconds("timeout", value) == 0 else duration("timeout", value)


def note_of(value: str | None) -> str | None:
    """The value of the argument `note`. An empty note counts as no note."""
    if value is None or value == "":
        return None
    text = _text("note", value).strip()
    try:
        size = len(text.encode())
    except UnicodeError as error:
        raise UsageError(f"note is no valid text: {error}") from None
    if size > _LONGEST_NOTE:
        raise UsageError(f"note has {size} bytes, and the limit is {_LONGEST_NOTE}: shorten the text")
    return text or None


def _seconds(what: str, value: Duration) -> float:
    seconds: object = value
    if isinstance(value, timedelta):
        seconds = value.total_seconds()
    elif isinstance(value, str):
        seconds = 0 if value.strip() == "0" else seconds_in(value)
    if isinstance(seconds, bool) or not isinstance(seconds, int | float):
        raise UsageError(f'{what} must be seconds, a timedelta, or a text such as "90s" or "1h30m", not {value!r}')
    return seconds


def refuse_unknown(options: Mapping[str, object], known: type) -> None:
    """Does for `**options: Unpack[known]` what Python does for named parameters."""
    for option in options:
        if option not in known.__annotations__:
            raise TypeError(f"unexpected keyword argument {option!r}")


def _without_enum(value: object) -> object:
    """A member would be formatted as "Class.NAME", which is another key than the text that it equals."""
    return value.value if isinstance(value, enum.Enum) else value


def _flag_words(flags: Iterable[tuple[str, Any]]) -> list[str]:
    return [_flag(flag, one) for flag, given in flags for one in (given if flag == "for" else [given]) if one is not None]


def _flag(flag: str, value: object) -> str:
    value = _without_enum(value)
    if flag == "key" and (isinstance(value, bool) or not isinstance(value, str | int | uuid.UUID | os.PathLike)):
        raise UsageError(f"key must be a str, an int, a UUID, a path or an Enum, not {type(value).__name__}")
    if value is True:
        return f"--{flag}"
    if value is False:
        value = "false"
    elif isinstance(value, timedelta):
        value = f"{math.ceil(value / _MILLISECOND)}ms"
    elif isinstance(value, os.PathLike):
        value = os.fspath(value)
    elif isinstance(value, int | uuid.UUID):
        value = str(value)
    return f"--{flag}={_text(flag, value)}"


def _operand(what: str, given: object) -> str:
    value = _text(what, given)
    if value.startswith("-"):
        raise UsageError(f"{what} must not begin with '-': {value!r}")
    return value


def _text(what: str, value: object) -> str:
    value = _without_enum(value)
    if not isinstance(value, str):
        raise UsageError(f"{what} must be a str, not {type(value).__name__}")
    if not value:
        raise UsageError(f"{what} is empty")
    if "\0" in value:
        raise UsageError(f"{what} must not contain NUL: {value!r}")
    try:
        os.fsencode(value)
    except UnicodeError as error:
        raise UsageError(f"{what} is no valid text: {error}") from None
    return value
