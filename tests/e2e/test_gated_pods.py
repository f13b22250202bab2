"""Pods that wait behind scheduling gates, on a real node, judged by their own clocks."""
from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from harness.examples import PATIENCE, complete
from harness.gated_pods import opening_gates
from harness.kinds import POOL, semaphore
from harness.node import (
    NodeWorld,
    exit_code,
    is_finished,
    pod,
    run,
    script,
    span,
    times,
)
from harness.node_programs import SYSTEM, jobs_program, turn_for_konductor_pods
from harness.samples import EXAMPLES
from harness.transitions import History, watched
from harness.world import ROOT, wait_for
from stage import most_at_once

Object = dict[str, Any]
# Notes the time for three seconds, in a file that outlasts the Pod. After SIGTERM it works on for five seconds, and fails.
WORK = """left=15 code=0; trap 'left=25 code=1; touch /clocks/$POD.stopped' TERM
while /bin/date +%s%N >>/clocks/$POD.times; [ $((left -= 1)) -gt 0 ]; do sleep 0.2; done; exit $code"""


def from_field(name: str, path: str) -> Object:
    return {"name": name, "valueFrom": {"fieldRef": {"fieldPath": path}}}


@contextlib.contextmanager
def installed(world: NodeWorld) -> Iterator[None]:
    files = [f"--filename={ROOT}/manifests/pods/{name}.yaml" for name in ("role", "deployment")]
    world.kubectl("create", "namespace", SYSTEM, check=False)
    try:
        world.kubectl("apply", "--server-side", *files)
        world.kubectl("-n", SYSTEM, "rollout", "status", "deployment", "konductor-pods", f"--timeout={PATIENCE}s", timeout=PATIENCE + 10)
        yield
    finally:
        world.kubectl("delete", *reversed(files), "--cascade=foreground", "--timeout=60s", timeout=90, check=False)


def logs_of(world: NodeWorld, ns: str, **labels: str) -> list[str]:
    return [world.logs(ns, one["metadata"]["name"]) for one in world.pods(ns, **labels)]


def most_starting(pods: History) -> int:
    """The most replicas of web that had no gate and were not ready yet."""
    opened, ready, most = set(), set(), 0
    for _, _, one in pods.of("web"):
        if not one["spec"].get("schedulingGates"):
            opened.add(one["metadata"]["name"])
        if any((condition["type"], condition["status"]) == ("Ready", "True") for condition in one["status"].get("conditions", [])):
            ready.add(one["metadata"]["name"])
        most = max(most, len(opened - ready))
    return most


def check_indexes(world: NodeWorld, ns: str) -> None:
    complete(world, ns, ["import-shards"])
    logs = logs_of(world, ns, **{"job-name": "import-shards"})
    tokens = dict(re.findall(r"index (\d) has token (\d+)", "".join(logs)))
    assert sorted(tokens) == ["0", "1", "2", "3"] and len(set(tokens.values())) == 4, logs
    assert most_at_once([span(times(log)) for log in logs]) <= 2, logs


def check_replicas(world: NodeWorld, ns: str, pods: History) -> None:
    wait_for(lambda: f"all replicas are ready\n{world.describe(ns)}",
             lambda: world.api.get(ns, "deployments", "web")["status"].get("readyReplicas") == 7, PATIENCE, 0.3)
    migration, = logs_of(world, ns, **{"job-name": "migrate-v1"})
    starts = [span(times(log)) for log in logs_of(world, ns, app="web")]
    assert times(migration)[-1] <= min(starts)[0] and most_at_once(starts) <= 5, (migration, starts)
    assert most_starting(pods) == 5


@pytest.mark.waits
def test_the_examples_work_with_the_deployment_of_konductor_pods(world: NodeWorld) -> None:
    with turn_for_konductor_pods(world), installed(world), world.namespace(users=False) as ns, watched(world, ns, "pods") as pods:
        applied = world.kubectl("apply", "-n", ns, *(f"--filename={EXAMPLES}/gated-{name}.yaml" for name in ("indexes", "deployment")))
        assert applied.stderr == ""
        world.api.create(ns, "pools", POOL.primitive("q", items=["gpu-7"]))
        reads = script('echo "$ITEM"', env=[from_field("ITEM", "metadata.annotations['sync.konductor.io/item']")])
        world.api.create(ns, "pods", pod("reads", [reads], schedulingGates=[{"name": "pool.sync.konductor.io/q"}]))

        world.wait_for_pod(ns, "reads", "has ended", is_finished)
        assert world.logs(ns, "reads") == "gpu-7\n"
        check_indexes(world, ns)
        check_replicas(world, ns, pods)
        wait_for("no claim is left", lambda: not world.api.list(ns, "permits") and not world.api.list(ns, "poolclaims"))


def worker(clocks: Path, main: Object, **spec: Any) -> Object:
    """A Pod whose container can run WORK."""
    main = {**main, "env": [from_field("POD", "metadata.name")], "volumeMounts": [{"name": "clocks", "mountPath": "/clocks"}]}
    return pod("worker", [main], grace=30, volumes=[{"name": "clocks", "hostPath": {"path": str(clocks), "type": "Directory"}}], **spec)


def job(metadata: Object, template: Object, **spec: Any) -> Object:
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": {"template": {"spec": template["spec"]}, **spec}}


def add_rivals(world: NodeWorld, ns: str, clocks: Path) -> None:
    """A suspended Job and a `kondctl run`. By their priority they work among the indexes, and not after them."""
    metadata = {"name": "whole", "labels": {"sync.konductor.io/semaphore": "q"}, "annotations": {"sync.konductor.io/priority": "1"}}
    world.api.create(ns, "jobs", job(metadata, worker(clocks, script(WORK)), suspend=True))
    world.api.create(ns, "pods", worker(clocks, run(WORK, "--wait", "--priority=1")))


def evict(world: NodeWorld, ns: str, name: str) -> None:
    world.api.request("POST", world.api.path(ns, "pods", name, "eviction"), {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})


def delete_in_the_foreground(world: NodeWorld, ns: str, name: str) -> None:
    world.api.request("DELETE", world.api.path(ns, "pods", name), {"propagationPolicy": "Foreground"})


def next_to_work(world: NodeWorld, ns: str, clocks: Path) -> str:
    """Waits until one more index begins to work, and returns the name of its Pod."""
    before = set(clocks.iterdir())
    return wait_for(lambda: f"another index works\n{world.describe(ns)}", lambda: set(clocks.glob("indexes-*.times")) - before, PATIENCE).pop().stem


@pytest.mark.long
@pytest.mark.alone
def test_fifty_indexes_keep_the_limit_through_kills_evictions_and_deletions(world: NodeWorld, ns: str) -> None:
    clocks = world.dir / "clocks"
    clocks.mkdir()
    clocks.chmod(0o777)
    stopped: dict[Any, set[str]] = {evict: set(), delete_in_the_foreground: set()}
    with jobs_program(world), opening_gates(world) as program:
        world.api.create(ns, "semaphores", semaphore("q", 3, ttl="1m"))
        gated = worker(clocks, script(WORK), schedulingGates=[{"name": "semaphore.sync.konductor.io/q"}])
        world.api.create(ns, "jobs", job({"name": "indexes"}, gated, completionMode="Indexed", completions=50, parallelism=50, backoffLimitPerIndex=10))
        next_to_work(world, ns, clocks)
        add_rivals(world, ns, clocks)
        for stop in stopped:
            stop(world, ns, [one for one in world.api.list(ns, "pods") if one["spec"].get("schedulingGates")][-1]["metadata"]["name"])
        for _ in range(5):
            for stop, names in stopped.items():
                names.add(name := next_to_work(world, ns, clocks))
                stop(world, ns, name)
            program.kill()
            # So the next process finds the claim of a Pod that is gone, and a grant whose gate is still closed.
            path = world.api.path(ns, "pods", name)
            wait_for(f"{name} is gone", lambda path=path: world.api.request("GET", path, expect_ok=False)[0] == 404, PATIENCE, 0.3)
            program.start()
        world.kubectl("-n", ns, "wait", "--for=condition=Complete", "job/indexes", "job/whole", "--timeout=600s", timeout=1300)
        assert exit_code(world.wait_for_pod(ns, "worker", "has ended", is_finished)) == 0
        wait_for(lambda: f"no claim is left\n{world.describe(ns)}", lambda: not world.api.list(ns, "permits"))

    spans = {file.stem: span(times(file.read_text())) for file in clocks.glob("*.times")}
    worked_on = {file.stem for file in clocks.glob("*.stopped")}
    print(f"      {len(spans)} Pods worked, {len(worked_on)} of them after SIGTERM; most at once {most_at_once(spans.values())}")
    assert len(spans) >= 52 and most_at_once(spans.values()) == 3, spans
    assert all(names & worked_on for names in stopped.values()), "each way to stop a Pod has met one at work"
    assert max(spans, key=spans.__getitem__).startswith("indexes-"), "the rivals have worked among the indexes"
