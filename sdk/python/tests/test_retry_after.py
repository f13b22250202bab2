"""The values of Retry-After that kondctl and both SDKs must read alike."""

from pathlib import Path

import pytest

from kondctl._retry_after import parse_retry_after

LINES = (Path(__file__).parents[2] / "conformance/retry-after.txt").read_text().splitlines()


@pytest.mark.parametrize(("milliseconds", "value"), [line.split("|") for line in LINES if not line.startswith("#")])
def test_reads_each_form(milliseconds, value):
    for text in (value, f" {value}\r\n"):
        assert parse_retry_after(text, 1704450600) == (None if milliseconds == "error" else int(milliseconds) / 1000)
