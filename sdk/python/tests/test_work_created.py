"""The forms of `work_created`, which are those of the flag and a datetime."""

from datetime import UTC, datetime

import pytest

import kondctl
from kondctl._work_created import work_time

NOW = datetime(2024, 1, 15, 10, 30, tzinfo=UTC)


@pytest.mark.parametrize(
    "value", [NOW, 1705314600, 1705314600.0, "@1705314600", "2024-01-15 05:00:00 -0530", " 2024-01-15t10:30:00z\n", "2024-01-15T12:30:00+02:00"]
)
def test_time_has_many_forms(value):
    assert work_time(value, NOW) == "2024-01-15T10:30:00+00:00"


@pytest.mark.parametrize("value", [1705314600.25, 1705314600250, "2024-01-15 10:30:00.250000999 +0000 UTC"])
def test_time_keeps_its_fraction(value):
    assert work_time(value, NOW) == "2024-01-15T10:30:00.250000+00:00"


@pytest.mark.parametrize(
    ("value", "why"),
    [
        *((value, "is no time") for value in ("", True, 4711, float("nan"), NOW.date(), "2024-02-30T10:30:00Z")),
        (NOW.replace(tzinfo=None), "has no time zone"),
        ("2024-01-15 10:30:00", "has no time zone"),
        ("0001-01-01T00:00:00+01:00", "1970: is it set"),
        ("2024-01-15T10:31:01Z", "in the future"),
    ],
)
def test_wrong_time_is_refused_with_its_cause(value, why):
    with pytest.raises(kondctl.UsageError, match=why):
        work_time(value, NOW)


def test_time_needs_a_key():
    assert "--work-created=2024-01-15T10:30:00+00:00" in kondctl.semaphore("q", key="k", work_created=NOW)._command.words()
    with pytest.raises(kondctl.UsageError, match="give the key"):
        kondctl.semaphore("q", work_created=NOW)
