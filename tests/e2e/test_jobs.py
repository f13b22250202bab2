"""Jobs that wait without a pod, on a real node: `konductor jobs` beside the operator, judged by the pods' own clocks."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from harness.examples import complete
from harness.kinds import POOL, semaphore
from harness.node import Log, pod, script, span, state
from harness.node_programs import BRIEF, jobs_program
from harness.samples import EXAMPLES
from harness.world import ROOT, World, wait_for
from stage import most_at_once

SYSTEM = "konductor-system"
LABELS = {"sync.konductor.io/semaphore": "q"}
# It notes its time until it is killed. Asked to end, it works on for five seconds.
STUBBORN = "trap 'end=$(($(/bin/date +%s) + 5))' TERM; while /bin/date +%s%N; do [ \"${end:-9999999999}\" -gt \"$(/bin/date +%s)\" ] || exit 1; sleep 0.05; done"


def job(name: str, text: str, **spec: Any) -> dict[str, Any]:
    template = {"metadata": {"labels": {"app": name}}, "spec": pod(name, [script(text)], grace=30)["spec"]}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "labels": LABELS},
            "spec": {"suspend": True, "backoffLimit": 0, "template": template, **spec}}


def pod_of(world: World, ns: str, name: str) -> dict[str, Any]:
    running = lambda: next((one for one in world.pods(ns, app=name) if state(one) == "running"), None)
    return wait_for(f"job {name} runs", running, 180)


def delete(world: World, ns: str) -> None:
    world.api.delete(ns, "jobs", "first")


def delete_in_the_foreground(world: World, ns: str) -> None:
    world.api.request("DELETE", world.api.path(ns, "jobs", "first"), {"propagationPolicy": "Foreground"})


def suspend(world: World, ns: str) -> None:
    stopped = {"metadata": {"annotations": {"sync.konductor.io/stop": ""}}, "spec": {"suspend": True}}
    world.api.patch(ns, "jobs", "first", stopped)


def reach_its_deadline(world: World, ns: str) -> None:
    world.api.patch(ns, "jobs", "first", {"spec": {"activeDeadlineSeconds": 1}})


ENDS: tuple[Callable[[World, str], None], ...] = (delete, delete_in_the_foreground, suspend, reach_its_deadline)


@pytest.mark.long
@pytest.mark.alone
def test_the_next_job_starts_after_pods_that_take_five_seconds_to_end(world: World) -> None:
    with jobs_program(world):
        for end in ENDS:
            with world.namespace(users=False) as ns:
                world.api.create(ns, "semaphores", semaphore("q", 1, ttl="1s"))
                world.api.create(ns, "jobs", job("first", STUBBORN))
                first = pod_of(world, ns, "first")["metadata"]["name"]
                with Log(world, ns, first) as log:
                    wait_for("it works", log.times)
                    world.api.create(ns, "jobs", job("next", BRIEF))
                    end(world, ns)
                    before = span(log.all_times())
                complete(world, ns, ["next"])
                name = world.pods(ns, app="next")[0]["metadata"]["name"]
                after = span([int(line) for line in world.logs(ns, name).split()])
                assert most_at_once([before, after]) == 1, (end.__name__, before, after)
                print(f"      {end.__name__}: the next Job works {(after[0] - before[1]) / 1e9:.2f} s after the last sign of the first one")


@pytest.mark.alone
def test_the_pod_of_a_job_reads_its_item(world: World) -> None:
    with jobs_program(world), world.namespace(users=False) as ns:
        world.api.create(ns, "pools", POOL.primitive("q", items=["gpu-7"]))
        body = job("reads", 'echo "$ITEM"')
        body["metadata"]["labels"] = {"sync.konductor.io/pool": "q"}
        item = {"name": "ITEM", "valueFrom": {"fieldRef": {"fieldPath": "metadata.annotations['sync.konductor.io/item']"}}}
        body["spec"]["template"]["spec"]["containers"][0]["env"] = [item]
        world.api.create(ns, "jobs", body)
        complete(world, ns, ["reads"])
        assert world.logs(ns, world.pods(ns, app="reads")[0]["metadata"]["name"]) == "gpu-7\n"


@pytest.mark.alone
def test_the_second_recipe_of_the_readme_works_with_its_own_deployment(world: World) -> None:
    files = [word for name in ("role", "deployment") for word in ("-f", str(ROOT / f"manifests/jobs/{name}.yaml"))]
    world.kubectl("create", "namespace", SYSTEM, check=False)
    try:
        world.kubectl("apply", *files)
        world.kubectl("-n", SYSTEM, "rollout", "status", "deployment", "konductor-jobs", "--timeout=90s", timeout=100)
        with world.namespace(users=False) as ns:
            world.kubectl("apply", "-n", ns, "-f", str(EXAMPLES / "waiting-jobs.yaml"))
            names = ["export-orders", "export-customers"]
            complete(world, ns, names)
            ended = [one["status"]["containerStatuses"][0]["state"]["terminated"] for one in world.api.list(ns, "pods")]
            assert len(ended) == 2
            first, second = sorted(ended, key=lambda one: one["startedAt"])
            assert second["startedAt"] >= first["finishedAt"], ended
            wait_for("no permit is left", lambda: not world.api.list(ns, "permits"))
    finally:
        world.kubectl("delete", *files, "--timeout=60s", timeout=90, check=False)
