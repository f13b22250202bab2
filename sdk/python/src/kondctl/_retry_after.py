"""The HTTP header Retry-After, in the forms of RFC 9110 and in those that servers send against it."""

from __future__ import annotations

import re
from datetime import UTC, datetime

from ._command import seconds_in

_FIRST_UNIX_TIME = 1e9  # 31 years; a larger number is no delay


def parse_retry_after(text: str, now: float) -> float | None:
    """The seconds to wait from the Unix time `now` on: 0 if that time is over, None if `text` is no such value."""
    try:
        if ":" in text:
            return max(_date(text.strip()).timestamp() - now, 0)
        # If a proxy adds the header again, HTTP clients join the values.
        return max(0, *(_delay(one.strip(), now) for one in text.split(", ")))
    except (ValueError, OverflowError):
        return None


def seconds_from(number: float, now: float) -> float:
    """The delay that a number means: seconds, or a Unix time."""
    return number - now if number >= _FIRST_UNIX_TIME else number


def _delay(text: str, now: float) -> float:
    if re.fullmatch(r"-?(\d{1,10}(\.\d*)?|\.\d+)", text):
        return seconds_from(float(text), now)
    seconds = seconds_in(text.removeprefix("-"))
    if seconds is None:
        raise ValueError(text)
    return -seconds if text.startswith("-") else seconds


def _date(text: str) -> datetime:
    import email.utils  # only programs that use it pay for the import

    if iso := re.fullmatch(r"([\d-]+T[\d:]+)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)", text):
        return datetime.strptime(f"{iso[1]}.{(iso[2] or '0')[:6]}{iso[3]}", "%Y-%m-%dT%H:%M:%S.%f%z")
    if not re.search(r":\d\d (GMT|UTC|[+-]?\d{4})$", text.upper()):  # the library takes an unknown zone for UTC
        raise ValueError(text)
    date = email.utils.parsedate_to_datetime(text)
    return date.replace(tzinfo=date.tzinfo or UTC)
