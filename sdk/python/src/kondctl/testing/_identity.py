"""How kondctl reads a key or the name of a participant."""

from __future__ import annotations

import enum
import re

from .._errors import UsageError

_ESCAPE = "verbatim:"
_BLANKS = " \t\r\n"
_UNEXPANDED = re.compile(
    r"\$[A-Z_][A-Z0-9_]+\b|\$\([A-Z0-9_]+\)|\$\{[^{}]+\}"
    r"|\$\([^()]*[. \[][^()]*\)|\{\{[^{}]+\}\}|<no value>",
    re.ASCII,
)


def identity(what: str, given: object) -> str:
    """Returns the text that is stored, or raises UsageError."""
    text = str(given.value if isinstance(given, enum.Enum) else given).strip(_BLANKS)
    if text.startswith(_ESCAPE):
        text = text.removeprefix(_ESCAPE).strip(_BLANKS)
    elif found := _UNEXPANDED.search(text):
        raise UsageError(f"{what} contains {found[0]}, which nothing has expanded. If it is meant, write {_ESCAPE} first")
    if not 0 < len(text.encode()) <= 253:
        raise UsageError(f"{what} must have 1 to 253 bytes")
    return text
