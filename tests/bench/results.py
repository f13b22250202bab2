"""The published figures, by scenario. The pages and the plot are written from them."""
from __future__ import annotations

import dataclasses
import hashlib
import json
from pathlib import Path

from figures import Figure


@dataclasses.dataclass(frozen=True)
class Result:
    """One run of one scenario."""
    machine: str  # a sentence
    measured: str  # the fingerprint of the programs and the processor; empty if it is not known
    figures: list[Figure]  # empty: the run missed a limit, and its figures are not known


def fingerprint(programs: list[Path], processor: str) -> str:
    digest = hashlib.sha256(processor.encode())
    for program in sorted(programs):
        digest.update(program.read_bytes())
    return digest.hexdigest()[:16]


def merged(published: dict[str, Result], new: dict[str, Result]) -> dict[str, Result]:
    """A figure is that of the first run, never the better of two. So only other programs or another processor replace a result."""
    first_runs = {name: result for name, result in new.items() if name not in published or published[name].measured != result.measured}
    return {**published, **first_runs}


def load(file: Path) -> dict[str, Result]:
    return {name: Result(one["machine"], one["measured"], [Figure(name, **figure) for figure in one["figures"]])
            for name, one in json.loads(file.read_text()).items()}


def save(file: Path, results: dict[str, Result]) -> None:
    """A line for each figure, so that a diff can be read."""
    def line(figure: Figure) -> str:
        members = {key: value for key, value in dataclasses.asdict(figure).items() if key != "scenario"}
        return "\n  " + json.dumps(members, ensure_ascii=False)

    def entry(name: str, result: Result) -> str:
        figures = ",".join(map(line, result.figures))
        return f'"{name}": {{"machine": {json.dumps(result.machine)}, "measured": "{result.measured}", "figures": [{figures}]}}'

    file.write_text("{\n" + ",\n".join(entry(*item) for item in results.items()) + "\n}\n")
