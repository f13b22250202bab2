"""What one namespace can do to the others, and how the controllers' cost grows with its objects."""
from __future__ import annotations

import collections
import time

from figures import RATIO, Figure, latency, ratio
from harness.neighbours import (
    OPERATOR_MB,
    WAITING,
    Cluster,
    NoisyTeam,
    limited_controllers,
)
from harness.usage import cpu_seconds
from latency import SETTLE_SECONDS
from rig import Rig, scenario

ROUNDS = 40


def used(cluster: Cluster) -> tuple[float, float]:
    """The CPU time in ms, and the memory in kB, of all controllers."""
    time.sleep(SETTLE_SECONDS)
    return 1000 * sum(cpu_seconds(one.process.pid) for one in cluster.controllers.values()), 1000 * cluster.memory_mb()


def growth(noisy: NoisyTeam, plural: str, what: str, many: int) -> list[Figure]:
    few, before, each = many // 10, used(noisy.cluster), {}
    for count in (few, many):
        noisy.grow(plural, count)
        each[count] = [(now - then) / count for now, then in zip(used(noisy.cluster), before)]
    # A few objects can fit into memory that a process has already. The ratio is then too high, but it stays finite.
    return [Figure("neighbours", f"{resource} for each of {many:,} {what} / of {few}", of_many / max(of_few, 0.01), RATIO, 2, 1.5,
                   note=f"{of_many:.2f} and {of_few:.2f} {unit}")
            for (resource, unit), of_few, of_many in zip((("CPU", "ms"), ("memory", "kB")), each[few], each[many])]


@scenario(cluster="own", needs_driver=False)
def neighbours(rig: Rig) -> None:
    """It fails, and publishes nothing, if a controller is killed or another team is not served."""
    waiting, began = rig.claims or WAITING, time.monotonic()

    def done(what: str) -> None:
        print(f"  {time.monotonic() - began:4.0f} s  {what}", flush=True)

    with limited_controllers(rig.world) as cluster:
        cluster.serves_another_team()  # also starts the plugins' processes, which must not count as the cost of the first objects
        quiet = cluster.handoffs(ROUNDS)
        done("quiet handoffs")
        noisy = NoisyTeam(cluster)
        for plural, what, many in (("gates", "Gates", waiting // 2), ("jobs", "waiting Jobs", waiting), ("pods", "gated Pods", waiting)):
            rig.add(*growth(noisy, plural, what, many))
            done(what)

        cluster.run_pipelines(waiting // 2)
        rig.add(Figure("neighbours", f"operator: peak memory with pipelines in {waiting // 2:,} namespaces", cluster.controllers["operator"].peak_mb(),
                       "MB", 0, OPERATOR_MB, note="beside these Gates, Jobs and Pods"))
        done("pipelines")

        noisy.add_large_annotations(waiting // 2)
        done("large annotations")
        answers = collections.Counter(noisy.add_costly_objects().values())
        noisy.check_quota()
        done(f"costly Gates: {dict(answers)}")
        with noisy.changing():
            cluster.serves_another_team()
            beside = cluster.handoffs(ROUNDS)
            rig.add(*latency("neighbours", "handoff: quiet", quiet), *latency("neighbours", "handoff: beside a noisy team", beside),
                    ratio("neighbours", "handoff: beside a noisy team / quiet", rig.keep("neighbours: noisy", [beside]), rig.keep("neighbours: quiet", [quiet]), 2))
            done("handoffs beside the noise")
            cluster.restart()
            cluster.serves_another_team()
        cluster.check()
        done("restart")
        for name, one in cluster.controllers.items():
            rig.add(Figure("neighbours", f"{name}: peak memory beside a noisy team", one.peak_mb(), "MB", 0, round(one.limit_mb),
                           note="" if one.cgroup else "no cgroup enforced the limit"))
