"""What kondctl is asked to do, as a value."""

from __future__ import annotations

import enum
import math
import os
import re
import uuid
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, TypeAlias, TypedDict

from ._errors import UsageError

Duration: TypeAlias = float | timedelta | str
"""Seconds, a timedelta, or a text such as "1h30m"."""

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
    callers: tuple[str, ...] = ()  # the claims of this kind that cannot end before this command does

    def __post_init__(self) -> None:
        self.words()  # a wrong argument is refused where it was written, and by the fake too

    def __str__(self) -> str:
        return f"{self.kind} {self.name}" if self.name else self.kind

    def words(self) -> list[str]:
        words = [_operand("kind", self.kind), self.verb]
        if self.name is not None or "for" not in self.flags:
            words.append(_operand("name", self.name))
        for flag, given in self.flags.items():
            values = given if flag == "for" else [given]
            words += [_flag(flag, value) for value in values if value is not None]
        return words


def duration(what: str, value: Duration | None) -> timedelta | None:
    """The value of the argument `what` as a timedelta. None stays None."""
    if value is None:
        return None
    seconds: object = value
    if isinstance(value, timedelta):
        seconds = value.total_seconds()
    elif isinstance(value, str) and re.fullmatch(f"(?:{_PART})+", value.strip()):
        seconds = sum(float(number) * _SECONDS_OF[unit] for number, unit in re.findall(_PART, value))
    if isinstance(seconds, bool) or not isinstance(seconds, int | float):
        raise UsageError(f'{what} must be seconds, a timedelta, or a text such as "90s" or "1h30m", not {value!r}')
    if not 0 < seconds < timedelta.max.total_seconds():
        raise UsageError(f"{what} must be more than 0 and finite, not {value!r}; None is the default")
    return timedelta(seconds=max(seconds, _MILLISECOND.total_seconds()))


def refuse_unknown(options: Mapping[str, object], known: type) -> None:
    """Does for `**options: Unpack[known]` what Python does for named parameters."""
    for option in options:
        if option not in known.__annotations__:
            raise TypeError(f"unexpected keyword argument {option!r}")


def _without_enum(value: object) -> object:
    """A member would be formatted as "Class.NAME", which is another key than the text that it equals."""
    return value.value if isinstance(value, enum.Enum) else value


def _flag(flag: str, value: object) -> str:
    value = _without_enum(value)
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
