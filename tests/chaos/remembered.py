"""Asks `kondctl history` about each primitive after a run, and makes witnesses of the holders' own logs."""
from __future__ import annotations

import json
import time
from typing import Any

import commands
import history_judge
import judge
import records
from history_judge import Witness
from primitives import PRIMITIVES
from rig import Rig


def wall(monotonic_ns: int) -> float:
    return time.time() + (monotonic_ns - records.now()) / 1e9


def of_sections(sections: list[judge.Section]) -> list[Witness]:
    return [Witness({"uid": one.claim}, {"token": one.token, "units": one.units}, wall(one.asked), wall(one.start), wall(one.end))
            for one in sections]


def of_commands(log: list[dict[str, Any]], takes: bool) -> list[Witness]:
    """A call was granted if its command has worked, or if it has taken its units."""
    asked = {record["who"]: record for record in log if record["what"] == "asks"}
    worked = {record["who"]: record for record in log if record["what"] == "works"}
    witnesses = []
    for answer in (record for record in log if record["what"] == "answer"):
        who, question = answer["who"], asked[answer["who"]]
        facts = {member: question[name] for member, name in (("key", "key"), ("units", "count")) if name in question}
        if who in worked and worked[who]["items"]:
            facts["item"] = worked[who]["items"]
        if who in worked or (takes and answer["code"] == 0):
            witnesses.append(Witness({"holder": who}, facts, wall(question["ns"]), wall(answer["ns"])))
    return witnesses


def check(rig: Rig, kills: dict[str, int]) -> tuple[str, list[str]]:
    """Returns a summary, and the violations."""
    files = [word for replica in rig.replicas for word in ("--from", str(rig.world.dir / replica.log_name))]
    witnesses = {f"{one.kind.word}/{name}": of_sections(judge.sections_of(records.read(rig.logs / f"sections-{name}.log"), kills))
                 for name, one in PRIMITIVES.items()}
    witnesses |= {f"{one.kind.word}/{name}": of_commands(records.read(rig.logs / f"commands-{name}.log"), one.kind.acquire == "take")
                  for name, one in commands.USED.items()}
    agreed, gaps, found = 0, 0, []
    for target, some in witnesses.items():
        answer = json.loads(rig.world.kondctl("history", target, "-n", rig.ns, "-o", "json", *files, check=True).stdout)
        count, violations = history_judge.judge(answer, some)
        agreed, gaps, found = agreed + count, max(gaps, len(answer["coverage"]["gaps"])), found + violations
    total = sum(map(len, witnesses.values()))
    if agreed < 0.9 * total:
        found.append(f"history has only {agreed} of {total} grants")
    return f"history has {agreed} of {total} grants, and names up to {gaps} gaps", found
