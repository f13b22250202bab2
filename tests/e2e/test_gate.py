"""A Gate in front of a Job's pod on a real node: three Jobs, a Deployment, free permits and a Barrier, in any order."""
from __future__ import annotations

import json
import time
from typing import Any

from harness.kinds import arrival, barrier, permit, phase, semaphore
from harness.node import exit_code, pod, script, state, times
from harness.samples import EXAMPLES, objects_of
from harness.slowness import in_time
from harness.world import World, wait_for

SOON = 1.0  # seconds, from the last condition being met to the Gate being open
LOADS = ("load-1", "load-2", "load-3")
LABELS = {"app": "db"}


def job(name: str, template: dict[str, Any]) -> dict[str, Any]:
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name}, "spec": {"backoffLimit": 0, "template": {"spec": template["spec"]}}}


def short_job(name: str, text: str = "true") -> dict[str, Any]:
    return job(name, pod(name, [script(text)]))


def deployment() -> dict[str, Any]:
    template = {"metadata": {"labels": LABELS}, "spec": {"terminationGracePeriodSeconds": 1, "containers": [script("sleep 1000")]}}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "db"},
            "spec": {"replicas": 1, "selector": {"matchLabels": LABELS}, "template": template}}


def gated_job(world: World) -> list[dict[str, Any]]:
    """The example's Gate, with conditions of all these kinds, and its Job as it stands."""
    gate, report = objects_of(world, EXAMPLES / "gate.yaml")
    gate["spec"]["conditions"] = [*({"job": name} for name in LOADS), {"for": "deployment/db:Available"},
                                  {"semaphore": "api-quota", "permits": 2}, {"barrier": "ready"}]
    return [gate, report]


def may_observe_deployments(world: World) -> None:
    """What an administrator does for types that the operator does not read by itself."""
    role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
            "metadata": {"name": "observe-deployments", "labels": {"sync.konductor.io/aggregate-to-observer": "true"}},
            "rules": [{"apiGroups": ["apps"], "resources": ["deployments"], "verbs": ["get", "list", "watch"]}]}
    world.kubectl("apply", "-f", "-", input=json.dumps(role))


def test_a_job_waits_for_three_jobs_a_deployment_permits_and_a_barrier(world: World) -> None:
    may_observe_deployments(world)
    with world.namespace() as ns:
        def shows(met: str) -> dict[str, Any]:
            look = lambda: (s := world.api.get(ns, "gates", "data-loaded").get("status", {})).get("met") == met and s
            return wait_for(f"{met} conditions are met", look, 180)
        try:
            for one in (*gated_job(world), *map(short_job, LOADS), deployment()):
                world.kubectl("-n", ns, "create", "-f", "-", input=json.dumps(one))
            world.api.create(ns, "semaphores", semaphore("api-quota", 2, ttl="10m"))
            world.api.create(ns, "permits", permit("other", "api-quota", ttl="10m"))
            wait_for("a permit is held", lambda: phase(world.api.get(ns, "permits", "other")) == "Granted")
            world.api.create(ns, "barriers", barrier("ready", 1))
            shows("4/6")
            report, = world.pods(ns, **{"batch.kubernetes.io/job-name": "report"})
            name = report["metadata"]["name"]
            world.wait_for_pod(ns, name, "waits", lambda one: state(one, "wait") == "running")
            world.api.delete(ns, "permits", "other")
            shows("5/6")
            began = time.monotonic()
            world.api.create(ns, "arrivals", arrival("last", "ready"))
            wait_for("the Gate is open", lambda: world.api.get(ns, "gates", "data-loaded")["status"]["phase"] == "Open", 30, 0.01)
            took = time.monotonic() - began
            world.wait_for_pod(ns, name, "has worked", lambda one: exit_code(one) == 0)
            assert len(times(world.logs(ns, name))) == 2
            print(f"      open {took * 1000:.0f} ms after the last condition was met")
            in_time(took < SOON, f"it opened after {took:.2f} s")
        except AssertionError as failure:
            gates = world.kubectl("-n", ns, "get", "gates", "-o", "yaml", check=False).stdout
            raise AssertionError(f"{failure}\n{gates}\n{world.describe(ns)}") from None
