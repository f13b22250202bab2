"""One Semaphore with 100,000 claims: what a handoff takes, how soon a new operator grants, and how much memory it has."""
from __future__ import annotations

import contextlib
import itertools
import statistics
import time
from collections.abc import Iterator

from figures import Figure, latency, ratio
from harness.usage import peak_rss_mb
from harness.world import Operator, wait_for
from latency import SETTLE_SECONDS
from rig import Rig, scenario

CLAIMS = 100_000
HOLDING = 0.81        # of these; all others wait
FEW = 10              # claims hold in the other cluster, and as many wait
READY_SECONDS = 300   # a new operator lists all claims before it is ready


@scenario(cluster="own", by_default=False)
def scale(rig: Rig, blocks: int = 3, rounds: int = 20) -> None:
    """Each block starts an operator beside all claims. Handoffs take turns with those of a few claims, which have a cluster of their own."""
    total = rig.claims or CLAIMS
    holding = round(total * HOLDING)
    few, many, lists, starts, peaks = [], [], [], [], []
    with other_cluster(rig) as beside:
        ns = rig.namespace()
        with rig.operator() as operator:
            rig.drive("claims", ns, holders=holding, waiting=total - holding)
            peaks.append(peak_rss_mb(operator.process.pid))
        for _ in range(blocks):
            with beside.operator():
                few.append(hand_on(beside, few_claims(beside), rounds))
            lists.append([rig.drive("list", ns)[-1]["seconds"]])
            with cold_start(rig, ns) as (operator, seconds):
                starts.append([seconds])
                many.append(hand_on(rig, ns, rounds))
                peaks.append(peak_rss_mb(operator.process.pid))
    for name, samples in ((f"handoff: {FEW} holders, {FEW} wait", few), (f"handoff: {holding:,} holders, {total - holding:,} wait", many)):
        rig.add(*latency("scale", name, [*itertools.chain(*rig.keep(name, samples))]))
    rig.add(ratio("scale", f"handoff: {holding:,} holders / {FEW}", many, few, 1.3),
            seconds_of("a client lists these claims", lists),
            seconds_of("a new operator, until its first grant", starts),
            ratio("scale", "first grant of a new operator / list", starts, lists, 2),
            Figure("scale", "operator: memory, at most", max(peaks), "MB", 1, 300, note=f"{peaks[0]:.0f} MB while the claims came"))


def seconds_of(what: str, blocks: list[list[float]]) -> Figure:
    times = [*itertools.chain(*blocks)]
    return Figure("scale", what, statistics.median(times), "s", 1, note=f"{min(times):.1f} to {max(times):.1f}")


@contextlib.contextmanager
def other_cluster(rig: Rig) -> Iterator[Rig]:
    beside = Rig(rig.driver)
    try:
        beside.up()
        yield beside
    finally:
        beside.down()


def few_claims(rig: Rig) -> str:
    ns = rig.namespace()
    rig.drive("claims", ns, holders=FEW, waiting=FEW)
    return ns


def hand_on(rig: Rig, ns: str, rounds: int) -> list[float]:
    time.sleep(SETTLE_SECONDS)
    return [line["ms"] for line in rig.drive("hand-on", ns, rounds=rounds) if "ms" in line]


@contextlib.contextmanager
def cold_start(rig: Rig, ns: str) -> Iterator[tuple[Operator, float]]:
    """A new operator when it is ready, and the seconds from its start until a claim had the permit that was free by then."""
    operator, moments = Operator(rig.world), {}

    def note(line: dict[str, str]) -> None:
        moments[line["at"]] = time.monotonic()
        if line["at"] == "free":
            operator.start(ready=False)

    try:
        rig.drive("first-grant", ns, note)
        wait_for("the operator is ready", operator.is_ready, READY_SECONDS)
        yield operator, moments["granted"] - moments["free"]
    finally:
        operator.kill()
