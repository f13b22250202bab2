#!/usr/bin/env python3
"""Writes the plot, and the tables of three pages, from results.json. Each table stands between two marks; the rest of a page is prose."""
from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

import plot
from figures import Figure, table
from machine import LOAD_BEFORE
from results import Result, load

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ROOT / "tests/bench/results.json"

NO_DISK = "In these runs etcd does not wait for the disk. On a production cluster each write takes longer."

# The figures that matter most to users: their plain words, and whether the README repeats them.
HEADLINES = {
    "command: kondctl semaphore run q -- true, p50": ("`kondctl semaphore run` takes a free permit, runs `true` and releases it", True),
    "handoff: 10 holders, p50": ("a released permit reaches the next client", True),
    "handoff: 10,000 holders, p50": ("the same beside 10,000 holders", False),
    "grants with 1,000 waiting": ("grants while 1,000 claims wait", True),
    "50 × 1 s through 3, kondctl run": ("50 commands of one second run three at a time", False),
    "jobs: from the end of a Pod to the next Job's Pod, p50": ("a Job's Pod ends, and the next waiting Job gets its Pod", False),
    "starts: api with keys + db / db": ("starts a second of gated Pods that need a tenant's limit and a scarce Semaphore, against that Semaphore alone", False),
    "40 Jobs that all fit: two Semaphores / one": ("the time to start 40 Jobs that need two free Semaphores, against one", False),
    "barrier: 1,000 watchers, p50": ("a Barrier opens for 1,000 waiting clients", False),
    "election: leader killed, Lease, p50": ("a leader is killed, and the next one leads (TTL 15 s)", False),
    "300 pods gone at once: from the end of a pod to its claim free, at most":
        ("300 Pods are deleted at once: the longest time until a Pod's permit is free", False),
    "operator: memory, 10,000 claims": ("the operator's memory with 10,000 claims", False),
    "operator: memory, at most": ("the operator's peak memory with 100,000 claims", False),
    "konductor pods: peak memory after a restart": ("the peak memory of `konductor pods` when it starts beside 5,000 gated and 10,000 other Pods", False),
    "create a Pod that no rule selects: ten rules / none": ("creating a Pod that none of ten imposed limits selects, against no limits", False),
    "handoff: beside a noisy team / quiet": ("a handoff beside a noisy namespace, against a quiet cluster", False),
    "operator: peak memory beside a noisy team": ("the operator's peak memory beside that namespace", False),
}

# Plain words for figures whose names make sense only below the previous row of their scenario.
WORDS_OF_MISSES = {
    "the same, with an object of each of 9 plugins": "the idle operator's memory, with an object of each of 9 plugins",
}

# A figure of these tables is called "TABLE, COLUMN: ROW". The value is the scenario that measures the table.
PEER_TABLES = {"plain Pods": "gated-peers", "parallel steps": "gated-peers", "tenants": "tenant-peers"}
TABLES = {**PEER_TABLES, "interfaces": "interfaces"}


def markdown(head: str, rows: Iterable[Sequence[str]]) -> str:
    return "\n".join([head, *("| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |" for row in rows)])


def in_seconds_if_long(figure: Figure) -> Figure:
    if figure.unit != "ms" or figure.value < 1000:
        return figure
    return dataclasses.replace(figure, value=figure.value / 1000, unit="s", digits=1, limit=figure.limit and figure.limit / 1000)


def remark(figure: Figure) -> str:
    limit = figure.limit_shown and f"{'meets' if figure.holds else 'MISSES'} its target of {figure.limit_shown}"
    return "; ".join(filter(None, [figure.note, limit]))


def machines(results: dict[str, Result]) -> str:
    """The machine of most scenarios, and then the exceptions. Runs that differ only in their load share a sentence."""
    loads: dict[str, dict[str, str]] = {}  # by machine and scenario
    for name, result in results.items():
        if result.figures:
            machine, _, load_before = result.machine.removesuffix(".").partition(LOAD_BEFORE)
            loads.setdefault(machine, {})[f"`{name}`"] = load_before

    def with_load(machine: str) -> str:
        ordered = sorted(set(loads[machine].values()) - {""}, key=float)
        span = f"{ordered[0]} to {ordered[-1]}" if len(ordered) > 1 else "".join(ordered)
        return f"{machine}{span and LOAD_BEFORE}{span}."

    usual, *others = sorted(loads, key=lambda one: -len(loads[one]))
    return "\n\n".join([f"Measured on: {with_load(usual)}", *(f"Measured on, for {', '.join(loads[one])}: {with_load(one)}" for one in others)])


def missed(results: dict[str, Result]) -> str:
    rows = []
    for name, result in results.items():
        rows += [[f"`{name}`", WORDS_OF_MISSES.get(one.what, one.what), one.shown, one.limit_shown, one.note]
                 for one in result.figures if one.holds is False]
    unknown = ", ".join(f"`{name}`" for name, result in results.items() if not result.figures)
    parts = [markdown("| scenario | what | value | target | |\n|---|---|---:|---:|---|", rows)] if rows else []
    parts += [f"These scenarios have missed a target, and have no published figures: {unknown}."] if unknown else []
    return "\n\n".join(parts) or "All figures meet their targets."


def has_own_place(figure: Figure) -> bool:
    return figure.what in HEADLINES or figure.holds is False or figure.what.startswith(tuple(f"{name}, " for name in TABLES))


def other_figures(results: dict[str, Result]) -> str:
    rows = []
    for name, result in results.items():
        others = table(one for one in result.figures if not has_own_place(one))
        rows += [["" if number else f"`{name}`", what, value, limit, note] for number, (what, value, limit, _, note) in enumerate(others)]
    return markdown("| scenario | what | value | target | |\n|---|---|---:|---:|---|", rows)


def with_range(figure: Figure) -> str:
    """The note of a median ends with the lowest and the highest sample."""
    shown = in_seconds_if_long(figure).shown
    extremes = re.search(r"[\d.]+ to [\d.]+$", figure.note)
    return f"{shown} ({extremes[0]} {figure.unit})" if extremes else shown


def named_table(figures: Iterable[Figure], name: str) -> str:
    """The table of the figures that are called "NAME, COLUMN: ROW"."""
    rows: dict[str, dict[str, str]] = {}
    for figure in figures:
        if figure.what.startswith(f"{name}, "):
            column, _, row = figure.what.removeprefix(f"{name}, ").partition(": ")
            rows.setdefault(row, {})[column] = with_range(figure)
    if not rows:
        return f"`make bench ONLY={TABLES[name]}` measures this."
    columns = list(next(iter(rows.values())))
    return markdown(f"| | {' | '.join(columns)} |\n|---|{'---:|' * len(columns)}", ([row, *(cells.get(one, "") for one in columns)] for row, cells in rows.items()))


def with_tables(page: str, **tables: str) -> str:
    text = (ROOT / page).read_text()
    for name, content in tables.items():
        begin, end = f"<!-- {name}: written by `make bench DOCS=1` -->", f"<!-- end of {name} -->"
        before, _, rest = text.partition(begin)
        _, found, after = rest.partition(end)
        if not found:
            raise ValueError(f"{page} lacks the marks between which the {name} stand: {begin} and {end}")
        text = f"{before}{begin}\n\n{content}\n\n{end}{after}"
    return text


def pages(results: dict[str, Result]) -> dict[str, str]:
    """The text of each file, by its path in the repository."""
    figures = [figure for result in results.values() for figure in result.figures]
    named = {figure.what: in_seconds_if_long(figure) for figure in figures}
    headlines = [(words, named[what], in_readme) for what, (words, in_readme) in HEADLINES.items() if what in named]
    long = markdown("| what | value | |\n|---|---:|---|", ([words, f"**{one.shown}**", remark(one)] for words, one, _ in headlines))
    short = markdown("| what | value |\n|---|---:|", ([words, one.shown] for words, one, in_readme in headlines if in_readme))
    tables = {
        "README.md": {"headlines": f"{short}\n\n{NO_DISK}"},
        "docs/reference/benchmarks.md": {
            "headlines": f"{long}\n\nTimes are medians, unless a row says otherwise. {NO_DISK}\n{machines(results)}",
            "misses": missed(results),
            **{name: named_table(figures, name) for name in PEER_TABLES},
        },
        "tests/bench/README.md": {"figures": other_figures(results), "interfaces": named_table(figures, "interfaces")},
    }
    return {**{page: with_tables(page, **some) for page, some in tables.items()}, "docs/benchmarks.svg": plot.svg(figures)}


def rewrite() -> None:
    for page, text in pages(load(RESULTS)).items():
        (ROOT / page).write_text(text)


if __name__ == "__main__":
    rewrite()
