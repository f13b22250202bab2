"""The argument `work_created`. It is checked here, so that the fake refuses what kondctl refuses."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta

from ._errors import UsageError

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_CLOCK_SKEW = timedelta(minutes=1)
_UNIX = re.compile(r"@?(\d{10})(?:(\d{3})|\.(\d*))?")  # other numbers are more likely those of builds
_DATED = re.compile(r"(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)(?:\.(\d+))?\s*(Z|(?:\+0000 )?UTC|([+-]\d\d)(?::?([0-5]\d))?)?")


def work_time(value: datetime | float | str, now: datetime) -> str:
    """The value as RFC 3339."""
    created = value if isinstance(value, datetime) else _parse(str(value).strip().upper())
    if created is None:
        why = 'is no time: give a datetime, seconds since 1970, or a text such as "2024-01-15T10:30:00Z"'
    elif created.utcoffset() is None:
        why = "has no time zone, so two machines could disagree about it: add one"
    elif created <= _EPOCH:
        why = "is not after the start of 1970: is it set?"
    elif created > now + _CLOCK_SKEW:
        why = f"is in the future; it is {now.isoformat(timespec='seconds')} now"
    else:
        return created.astimezone(UTC).isoformat()
    raise UsageError(f"work_created {value!r} {why}")


def _parse(text: str) -> datetime | None:
    if unix := _UNIX.fullmatch(text):
        return _EPOCH + timedelta(seconds=int(unix[1]), microseconds=int(_six_digits(unix[2] or unix[3])))
    if not (dated := _DATED.fullmatch(text)):
        return None
    clock, fraction, zone, hours, minutes = dated.groups()
    offset = f"{hours or '+00'}:{minutes or '00'}" if zone else ""
    try:
        return datetime.fromisoformat(f"{clock}.{_six_digits(fraction)}{offset}")
    except ValueError:
        return None


def _six_digits(fraction: str | None) -> str:
    return (fraction or "").ljust(6, "0")[:6]
