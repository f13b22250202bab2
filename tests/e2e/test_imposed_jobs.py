"""A platform team limits Jobs that know nothing of Konductor, on a real node. Their containers' own clocks judge."""
from __future__ import annotations

import contextlib
import json

import pytest
from harness.examples import complete
from harness.gated_pods import opening_gates
from harness.imposed import imposing
from harness.jobs import Object
from harness.kinds import semaphore
from harness.node import NodeWorld, pod, script, span, times
from harness.node_programs import BRIEF, turn_for_konductor_pods
from harness.transitions import watched
from harness.world import wait_for
from stage import most_at_once

MADE_BY = "app.kubernetes.io/created-by"
Spans = list[tuple[int, int]]


def job(ns: str, name: str, maker: str) -> Object:
    template = {"metadata": {"labels": {MADE_BY: maker}}, "spec": pod(name, [script(BRIEF)])["spec"]}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "namespace": ns}, "spec": {"backoffLimit": 0, "template": template}}


def run_twelve_jobs(world: NodeWorld, platform: str, teams: list[str], rule: str, *flags: str) -> tuple[list[Spans], int]:
    """The rule is named as its Semaphore. Returns when the Pods of each team worked, and the most permits that were held."""
    maker = f"{platform}-{rule}"  # other tests share the cluster
    names = [f"{rule}-{number}" for number in range(4)]
    manifests = json.dumps({"apiVersion": "v1", "kind": "List", "items": [job(ns, name, maker) for name in names for ns in teams]})
    with imposing(world, rule, "--selector", f"{MADE_BY}={maker}", "--for", f"semaphore/{platform}/{rule}", *flags), watched(world, platform, "semaphores") as seen:
        world.kubectl("apply", "--server-side", "-f", "-", input=manifests)
        assert world.kubectl("diff", "--server-side", "-f", "-", input=manifests).stdout == ""
        for ns in teams:
            complete(world, ns, names)
        assert world.kubectl("diff", "--server-side", "-f", "-", input=manifests).stdout == ""
        wait_for("no claim is left", lambda: not any(world.api.list(ns, "permits") for ns in teams))
    spans = [[span(times(world.logs(ns, one["metadata"]["name"]))) for one in world.pods(ns, **{MADE_BY: maker})] for ns in teams]
    assert [*map(len, spans)] == [4, 4, 4], spans
    return spans, max(one.get("status", {}).get("inUse", 0) for _, _, one in seen.events if one["metadata"]["name"] == rule)


@pytest.mark.waits
def test_twelve_unchanged_jobs_run_two_at_a_time_and_then_one_for_each_namespace(world: NodeWorld) -> None:
    with turn_for_konductor_pods(world), opening_gates(world), contextlib.ExitStack() as stack:
        platform, *teams = (stack.enter_context(world.namespace(users=False)) for _ in range(4))
        allowed = {"from": "All"}
        world.api.create(platform, "semaphores", semaphore("two", 2, allowedNamespaces=allowed))
        world.api.create(platform, "semaphores", semaphore("each", 12, allowedNamespaces=allowed, perKey={"permits": 1}))

        spans, held = run_twelve_jobs(world, platform, teams, "two")
        assert most_at_once([one for team in spans for one in team]) <= 2 == held, spans

        spans, held = run_twelve_jobs(world, platform, teams, "each", "--key-from", "namespace")
        assert [*map(most_at_once, spans)] == [1, 1, 1] and held == 3, spans
