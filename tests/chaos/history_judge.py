"""Holds what `kondctl history -o json` makes of the operators' logs against the holders' own logs. Pure: records in, violations out.

A grant or an end may be missing only at a time that the answer names as not covered. Times are seconds since the epoch.
"""
from __future__ import annotations

import dataclasses
import datetime
import math
from typing import Any

CLOCKS_DIFFER = 2.0  # an operator knows the API server's time to a second
Answer = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Witness:
    """A holder says that it was granted its claim between `asked` and `granted`, and has held it until `end` at least."""
    identity: dict[str, Any]  # members that find its row
    facts: dict[str, Any]     # further members of that row
    asked: float
    granted: float
    end: float = -math.inf


def seconds(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()


def is_named_gap(answer: Answer, start: float, end: float) -> bool:
    coverage = answer["coverage"]
    if "from" not in coverage:
        return True
    gaps = [(-math.inf, seconds(coverage["from"])), (seconds(coverage["to"]), math.inf),
            *((seconds(gap["from"]), seconds(gap["to"])) for gap in coverage["gaps"])]
    return any(first - CLOCKS_DIFFER <= end and start <= last + CLOCKS_DIFFER for first, last in gaps)


def differences(answer: Answer, witness: Witness, row: dict[str, Any]) -> list[str]:
    found = [f"{name} is {row.get(name)!r}, not {value!r}" for name, value in witness.facts.items() if row.get(name) != value]
    granted = seconds(row["grantedAt"])
    if not witness.asked - CLOCKS_DIFFER <= granted <= witness.granted + CLOCKS_DIFFER:
        found.append(f"granted at {row['grantedAt']}, but the holder waited from {witness.asked - granted:+.1f} to {witness.granted - granted:+.1f} s")
    end = row.get("endedAt", row.get("endedBefore"))
    if end and seconds(end) < witness.end - CLOCKS_DIFFER:
        found.append(f"ended at {end}, when the holder still held")
    # The last lines of an operator may be on their way, and the time after them is not covered.
    if row["state"] == "Unknown" and not answer["coverage"]["gaps"] and seconds(answer["coverage"]["to"]) > witness.end + 60:
        found.append("has no end, although the log has no gap")
    return found


def judge(answer: Answer, witnesses: list[Witness]) -> tuple[int, list[str]]:
    """Returns how many witnesses have their row, and the violations."""
    agreed, found = 0, [f"{row['uid']} still holds, although all claims are over" for row in answer["holds"] if row["state"] == "Holds"]
    for witness in witnesses:
        rows = [row for row in answer["holds"] if witness.identity.items() <= row.items()]
        agreed += bool(rows)
        if len({row["uid"] for row in rows}) < len(rows):
            found.append(f"{witness.identity} has {len(rows)} rows")
        elif rows:
            # A call asks again if its grant was too old to use. And the API server can execute a create after the call has ended.
            found += [f"{witness.identity}: {text}" for text in min((differences(answer, witness, row) for row in rows), key=len)]
        elif not is_named_gap(answer, witness.asked, witness.granted):
            found.append(f"{witness.identity} has no row, and no gap is named for its grant")
    return agreed, [f"history of {answer['object']}: {text}" for text in found]
