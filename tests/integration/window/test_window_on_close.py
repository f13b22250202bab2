"""Jobs that are stopped when their Window closes, and replicas that wait for a Window. The tests play the kubelet."""
from __future__ import annotations

import time
from collections.abc import Iterator
from datetime import datetime
from typing import Any

import pytest
from harness import kinds
from harness.gated_pods import OURS, gated_pod
from harness.jobs import STOP, Object, job
from harness.suspension import needs_mutating_policies, suspending
from harness.window_scene import Scene, in_seconds, window, window_scene
from harness.world import Operator, World, wait_for

pytestmark = pytest.mark.usefixtures("job_policies")


@pytest.fixture
def scene(world: World, ns: str, operator: Operator) -> Iterator[Scene]:
    with window_scene(world, ns, operator) as made:
        yield made


def nightly(name: str, needs: str, timeout: str | None = None, **spec: Any) -> Object:
    notes = {"for": needs, "on-close": "stop", **({"timeout": timeout} if timeout else {})}
    return job(name, {OURS + "wait": "true"}, {OURS + key: value for key, value in notes.items()}, **spec)


def stored(scene: Scene, name: str) -> Object:
    return scene.world.api.get(scene.ns, "jobs", name)


def is_losing_its_pods(scene: Scene, name: str) -> bool:
    pods = scene.jobs.pods(name)
    return bool(pods) and all("deletionTimestamp" in one["metadata"] for one in pods)


def conditions(body: Object) -> dict[str, str]:
    return {one["type"]: one["reason"] for one in body["status"].get("conditions", []) if one["status"] == "True"}


@pytest.mark.main
def test_a_stopped_job_keeps_its_locks_until_its_pods_are_gone_and_has_not_failed(scene: Scene) -> None:
    api, ns, jobs = scene.world.api, scene.ns, scene.jobs
    scene.create(window("w", "Open"))
    scene.pods.primitive(kinds.SEMAPHORE, "q", permits=1, pauseAfterFailures=1)
    scene.pods.primitive(kinds.ONCE, "once")
    jobs.create(nightly("a", "window/w, semaphore/q, once/once", completionMode="Indexed", completions=2))
    scene.submit_job("continues", "window/w")
    jobs.succeed("a")
    wait_for("index 0 is complete", lambda: stored(scene, "a")["status"].get("completedIndexes") == "0")
    unfinished, _ = jobs.pod("a"), jobs.pod("continues")
    scene.submit_job("by-day", "semaphore/q")
    scene.job_waits("by-day", "semaphore q")

    scene.command("close", "w")
    wait_for("its Pod is being deleted", lambda: is_losing_its_pods(scene, "a"))
    jobs.until_event("a", "StoppedAtClosing")
    assert scene.pods.holders() == ["job/a"] and not stored(scene, "continues")["spec"]["suspend"]
    api.end_pod(ns, unfinished["metadata"]["name"], "Failed")
    jobs.succeed("by-day")
    scene.job_waits("a", "window w: it is closed")
    assert not api.get(ns, "onces", "once")["status"].get("failures")

    scene.command("open", "w")
    again = jobs.pod("a")
    assert again["metadata"]["annotations"]["batch.kubernetes.io/job-completion-index"] == "1"
    jobs.end(again)
    wait_for("the Job is complete", lambda: "Complete" in conditions(stored(scene, "a")))
    assert not scene.warnings()


@needs_mutating_policies()
@pytest.mark.waits
def test_a_job_is_stopped_at_the_known_time_without_an_operator_and_keeps_a_users_stop(scene: Scene) -> None:
    api, ns, jobs = scene.world.api, scene.ns, scene.jobs
    names = ["plain", "by-user", "invalid", "deleted"]
    with suspending(scene.world):
        for name in names:
            scene.create(window(name, "Open", closed=["Mon-Sun"]))
            jobs.create(nightly(name, f"window/{name}"))
        for name in names:
            jobs.pod(name)
        api.patch(ns, "jobs", "by-user", {"metadata": {"annotations": {STOP: "mine"}}})
        until = in_seconds(8)
        for name in names:
            api.patch(ns, "windows", name, {"spec": {"override": {"until": until}}})
        wait_for("the closings are known", lambda: all("until" in one["status"] for one in api.list(ns, "windows")))
        api.patch(ns, "windows", "invalid", {"spec": {"timeZone": "Europe/Berlim"}})
        api.delete(ns, "windows", "deleted")
        wait_for("the spec is invalid", lambda: "Stalled" in conditions(api.get(ns, "windows", "invalid")))
        with scene.frozen("operator"):
            wait_for("two Jobs are stopped", lambda: all(is_losing_its_pods(scene, name) for name in names[:2]))
            assert time.time() >= datetime.fromisoformat(until).timestamp() - 1
            wait_for("Konductor has removed its stop", lambda: STOP not in stored(scene, "plain")["metadata"]["annotations"])
    assert stored(scene, "by-user")["metadata"]["annotations"][STOP] == "mine"
    assert [name for name in names if stored(scene, name)["spec"]["suspend"]] == names[:2]


@pytest.mark.waits
def test_the_timeout_counts_only_while_the_window_is_open(scene: Scene) -> None:
    scene.create(window("w", "Closed"))
    scene.pods.primitive(kinds.SEMAPHORE, "q", permits=0)
    scene.jobs.create(nightly("a", "window/w, semaphore/q", timeout="1s"))
    scene.submit_job("plain", "window/w, semaphore/q", timeout="4s")
    scene.jobs.until_event("plain", "WaitTimedOut")
    assert set(conditions(stored(scene, "a"))) == {"Suspended"}
    scene.command("open", "w")
    scene.jobs.until_event("a", "WaitTimedOut")


def test_a_replica_that_waits_for_a_window_gets_a_warning(scene: Scene) -> None:
    scene.create(window("w", "Closed"))
    scene.pods.create("bare", "window/w")
    scene.pods.waits("bare", "window w: it is closed")
    template = {"metadata": {"labels": {"app": "web"}}, "spec": gated_pod("web", f"window.{OURS}w", restartPolicy="Always")["spec"]}
    scene.world.api.create(scene.ns, "deployments", {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": template}})
    [warning] = wait_for("the Pod gets a Warning", scene.warnings)
    assert "ReplicaSet web-" in warning and "lacks this replica until window w opens" in warning and "`kondctl window run`" in warning
