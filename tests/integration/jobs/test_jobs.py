"""`konductor jobs` on a real API server with the real Job controller. No kubelet runs the Pods: the tests say when they work and end."""
from __future__ import annotations

import json
import time
from collections.abc import Callable

import pytest
from harness.controllers import GATED_BY, OUR_GATE, QUEUE
from harness.guards import Cast
from harness.jobs import (
    LABEL,
    STOP,
    Jobs,
    job,
    owned,
    policies,
    restored,
    starting_jobs,
)
from harness.kinds import barrier, permit, phase, semaphore
from harness.pods import pod_exists
from harness.world import Operator, World, wait_for

pytestmark = pytest.mark.main


def test_jobs_wait_without_a_pod_and_run_one_after_the_other(world: World) -> None:
    with starting_jobs(world) as jobs:
        jobs.create(job("a"))
        first = jobs.pod("a")
        assert first["metadata"]["annotations"]["sync.konductor.io/token"].isdigit(), first["metadata"]
        jobs.create(job("b"))
        jobs.until_event("b", "Waiting: semaphore q: ")
        jobs.create(job("c"))
        jobs.until_event("c", "Waiting: semaphore q: ")
        for name, after in (("a", "b"), ("b", "c"), ("c", "")):
            assert jobs.running() == {name}
            jobs.succeed(name)
            if after:
                jobs.pod(after)
        wait_for("the permit is free", jobs.free)
        assert list(dict.fromkeys(one.partition(":")[0] for one in jobs.events("c"))) == ["Waiting", "Started"], jobs.events("c")


def end_by_deletion(jobs: Jobs) -> None:
    jobs.api.delete(jobs.ns, "jobs", "a")


def end_by_deletion_in_the_foreground(jobs: Jobs) -> None:
    jobs.api.request("DELETE", jobs.api.path(jobs.ns, "jobs", "a"), {"propagationPolicy": "Foreground"})


def end_and_orphan(jobs: Jobs) -> None:
    jobs.api.request("DELETE", jobs.api.path(jobs.ns, "jobs", "a"), {"propagationPolicy": "Orphan"})


def end_by_suspension(jobs: Jobs) -> None:
    jobs.api.patch(jobs.ns, "jobs", "a", {"metadata": {"annotations": {STOP: ""}}, "spec": {"suspend": True}})


def end_by_deadline(jobs: Jobs) -> None:
    jobs.api.patch(jobs.ns, "jobs", "a", {"spec": {"activeDeadlineSeconds": 1}})


ENDS: tuple[Callable[[Jobs], None], ...] = (end_by_deletion, end_by_deletion_in_the_foreground, end_and_orphan, end_by_suspension, end_by_deadline)


@pytest.mark.parametrize("end", ENDS)
def test_a_permit_is_free_when_the_pods_have_ended_and_not_before(world: World, end: Callable[[Jobs], None]) -> None:
    with starting_jobs(world) as jobs:
        jobs.create(job("a"))
        jobs.pod("a")
        jobs.create(job("b"))
        jobs.until_event("b", "Waiting")
        end(jobs)
        until = time.monotonic() + 5
        while time.monotonic() < until:
            assert (running := jobs.running()) == {"a"}, f"{end.__name__}: {running}"
            time.sleep(0.05)
        jobs.kill_pods("a")
        jobs.pod("b")


def test_a_running_job_keeps_its_permit_while_nobody_takes_care_of_it(world: World) -> None:
    with policies(world), world.operator(), world.namespace() as ns:
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", 1, ttl="1s"))
        jobs = Jobs(world, ns)
        with world.operator("jobs", log_name="jobs.log"):
            jobs.create(job("a"))
            jobs.pod("a")
        world.api.create(ns, "permits", permit("other", "q", ttl="10m"))
        time.sleep(5)  # several TTLs
        assert phase(world.api.get(ns, "permits", "other")) in ("Pending", "Expired")
        world.api.delete(ns, "permits", "other")
        world.api.delete(ns, "jobs", "a")
        jobs.kill_pods("a")
        assert not jobs.free(), "only `konductor jobs` gives it back"
        with world.operator("jobs", log_name="jobs.log"):
            wait_for("the permit is free", jobs.free)


def test_a_permit_is_given_back_after_its_label_and_annotation_were_restored(world: World, operator: Operator, ns: str) -> None:
    with world.operator("jobs", log_name="jobs.log") as program:
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", 1))
        jobs = Jobs(world, ns)
        jobs.create(job("a"))
        jobs.pod("a")
        kept = world.api.list(ns, "permits")[0]["metadata"]
        for field in ("labels", "annotations"):
            world.api.patch(ns, "permits", kept["name"], {"metadata": {field: None}})
            world.api.patch(ns, "permits", kept["name"], {"metadata": {field: kept[field]}})
        jobs.succeed("a")
        wait_for("the permit is free", jobs.free)
        program.says(f"{ns}/{kept['name']}", "annotation sync.konductor.io/job-name")


def manifest(jobs: Jobs, *flags: str) -> str:
    """Applies the Job's manifest, and returns what kubectl says."""
    done = jobs.world.kubectl("-n", jobs.ns, "apply", *flags, "-f", "-", input=json.dumps(job("a")), check=False)
    return done.stdout + done.stderr


def test_a_manifest_that_is_applied_again_does_not_stop_the_running_job(world: World) -> None:
    for flags in (("--force",), ("--server-side",), ("--server-side", "--force-conflicts")):
        with starting_jobs(world) as jobs:
            said = manifest(jobs, *flags)
            assert "created" in said or "serverside-applied" in said, said
            before = jobs.pod("a")["metadata"]["uid"]
            said = manifest(jobs, *flags)
            assert "this Job is running" in said or "conflict" in said, said
            assert jobs.pod("a")["metadata"]["uid"] == before
            jobs.succeed("a")
            wait_for("the permit is free", jobs.free)
            said = manifest(jobs, *flags)
            assert "this Job is running" not in said, "it has finished, so the field means nothing"


REFUSED = {
    "not suspended": ({"suspend": False}, {}, "set spec.suspend: true"),
    "not a number": ({}, {"sync.konductor.io/permits": "two"}, "or a whole number of at least 1"),
    "none": ({}, {"sync.konductor.io/permits": "0"}, "or a whole number of at least 1"),
    "too many digits": ({}, {"sync.konductor.io/permits": "123456789012"}, "or a whole number of at least 1"),
}


def test_the_policy_refuses_jobs_that_would_start_too_early(world: World) -> None:
    with policies(world), world.namespace() as ns:
        jobs = Jobs(world, ns)
        dry = f"{world.api.path(ns, 'jobs')}?dryRun=All"
        early = job("early", suspend=False)
        for what, (spec, notes, words) in REFUSED.items():
            status, body = world.api.request("POST", dry, owned(job("a", annotations=notes, **spec)), expect_ok=False)
            assert status == 403 and words in body["message"], (what, body)
        cron = {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "c"},
                "spec": {"schedule": "0 0 1 1 *", "jobTemplate": {key: early[key] for key in ("metadata", "spec")}}}
        del cron["spec"]["jobTemplate"]["metadata"]["name"]
        status, body = world.api.request("POST", world.api.path(ns, "cronjobs"), cron, expect_ok=False)
        assert status == 403 and "set spec.jobTemplate.spec.suspend: true" in body["message"], body
        jobs.create(job("a"), job("queued", {LABEL: "q", QUEUE: "x"}, {GATED_BY: OUR_GATE}, suspend=False),
                    job("padded", annotations={"sync.konductor.io/permits": " 02"}))
        status, body = world.api.patch(ns, "jobs", "a", {"spec": {"suspend": False}}, expect_ok=False)
        assert status == 403 and "start it too early" in body["message"], body
        world.api.patch(ns, "jobs", "a", {"metadata": {"labels": {LABEL: None}}, "spec": {"suspend": False}})


# If no policy has refused it: what the Event on such a Job says.
EXPLAINED = {
    "two": (job("two", annotations={"sync.konductor.io/permits": "two"}), "InvalidRequest: annotation sync.konductor.io/permits is \"two\""),
    "nine": (job("nine", annotations={"sync.konductor.io/permits": "9"}), "ExceedsLimit: semaphore q: asks for 9 permits, and the limit is 1"),
    "nowhere": (job("nowhere", {LABEL: "unknown"}), "Waiting: semaphore unknown: there is no semaphore"),
    "paused": (job("paused", {LABEL: "paused"}), "Waiting: semaphore paused: paused"),
    "empty": (job("empty", {LABEL: ""}), f"InvalidRequest: label {LABEL} is \"\""),
    "upper": (job("upper", {LABEL: "Api_Quota"}), f"InvalidRequest: label {LABEL} is \"Api_Quota\""),
    "typo": (job("typo", {f"{LABEL}s": "q"}), f"InvalidRequest: label {LABEL}s names no kind"),
    "early": (job("early", suspend=False), "StartedWithoutPermit: "),
    "idle": (job("idle", parallelism=0), "Waiting: it runs no Pods"),
    "far": (job("far", {"sync.konductor.io/wait": "true"}, {"sync.konductor.io/for": "gate/team-a/q"}), "NotAvailable: gate team-a/q "),
}


def test_events_on_the_job_say_what_is_wrong(world: World, operator: Operator) -> None:
    with world.operator("jobs", log_name="jobs.log"), world.namespace() as ns:
        jobs = Jobs(world, ns)
        for name, limit in (("q", 1), ("paused", 0)):
            world.api.create(ns, "semaphores", semaphore(name, limit))
        jobs.create(*(restored(body) for body, _ in EXPLAINED.values()))
        for name, (_, words) in EXPLAINED.items():
            jobs.until_event(name, words)
        # It goes on by itself when the object is there.
        world.api.create(ns, "semaphores", semaphore("unknown", 1))
        world.api.patch(ns, "semaphores", "paused", {"spec": {"permits": 1}})
        for name in ("nowhere", "paused"):
            wait_for(f"{name} is started", lambda name=name: not world.api.get(ns, "jobs", name)["spec"]["suspend"])


def test_jobs_start_together_at_a_barrier_and_after_a_gate(world: World, operator: Operator) -> None:
    with world.operator("jobs", log_name="jobs.log"), world.namespace() as ns:
        pod_exists(world, ns)
        jobs = Jobs(world, ns)
        world.api.create(ns, "barriers", barrier("all", 3))
        world.api.create(ns, "gates", {"apiVersion": "sync.konductor.io/v1", "kind": "Gate", "metadata": {"name": "loaded"},
                                       "spec": {"conditions": [{"job": "a", "state": "Complete"}]}})
        jobs.create(job("after", {"sync.konductor.io/gate": "loaded"}), *(job(name, {"sync.konductor.io/barrier": "all"}) for name in ("a", "b")))
        wait_for("two have arrived", lambda: world.api.get(ns, "barriers", "all").get("status", {}).get("arrived") == 2)
        assert not jobs.running()
        jobs.create(job("c", {"sync.konductor.io/barrier": "all"}))
        wait_for("all three run", lambda: jobs.running() == {"a", "b", "c"})
        jobs.succeed("a")
        jobs.pod("after")
        wait_for("its Arrival has gone with the Job", lambda: len(world.api.list(ns, "arrivals")) == 2)
        jobs.create(job("second-run", {"sync.konductor.io/barrier": "all"}))
        jobs.until_event("second-run", "Surplus: barrier all: all expected participants had arrived")
        jobs.pod("second-run")
        assert not [event for name in "abc" for event in jobs.events(name) if "Surplus" in event]


@pytest.mark.waits
def test_jobs_of_two_namespaces_share_a_limit(world: World) -> None:
    with starting_jobs(world) as jobs, world.namespace() as shared:
        pod_exists(world, shared)
        world.api.create(shared, "semaphores", semaphore("licences", 1, allowedNamespaces={"from": "All"}))
        world.api.create(shared, "semaphores", semaphore("closed", 1))
        labels, path = {"sync.konductor.io/wait": "true"}, f"semaphore/{shared}/"
        jobs.create(job("a", labels, {"sync.konductor.io/for": f"{path}licences, semaphore/q"}))
        jobs.pod("a")
        jobs.create(job("shut-out", labels, {"sync.konductor.io/for": f"{path}closed"}))
        near = Jobs(world, shared)
        near.create(job("b", {LABEL: "licences"}))
        near.until_event("b", "Waiting: semaphore licences: ")
        assert not near.running()
        jobs.succeed("a")
        near.pod("b")
        jobs.until_event("shut-out", "NotAvailable: ", 60)  # the operator answers after 30 s, whether it exists or not


# Who may do what with a claim that lasts until it is deleted; the guards are not installed.
KEPT = {"ci": 403, "wide": 403, "pod-a": 403, "trusted": 201, "developer": 201, "administrator": 201}


def test_only_controllers_make_change_and_delete_kept_claims(world: World, ns: str) -> None:
    cast = Cast(world, ns)
    path = world.api.path(ns, "permits")
    for who, wanted in KEPT.items():
        kept = permit(f"made-by-{who}", "q", lifetime="UntilReleased")
        assert cast.apis[who].request("POST", path, kept, expect_ok=False)[0] == wanted, who
        world.api.create(ns, "permits", permit(f"for-{who}", "q", lifetime="UntilReleased"))
        renewed = {"spec": {"renewTime": "2030-01-01T00:00:00.000000Z"}}
        later = 200 if wanted == 201 else 403
        assert cast.apis[who].patch(ns, "permits", f"for-{who}", renewed, expect_ok=False)[0] == later, who
        assert cast.apis[who].delete(ns, "permits", f"for-{who}", expect_ok=False)[0] == later, who
    world.api.create(ns, "permits", permit("plain", "q"))
    longer = {"spec": {"lifetime": "UntilReleased"}}
    assert cast.apis["ci"].patch(ns, "permits", "plain", longer, expect_ok=False)[0] == 403
    with world.namespace() as other:
        world.api.create(other, "permits", permit("left", "q", lifetime="UntilReleased"))
        world.api.delete("", "namespaces", other)
        gone = lambda: world.api.request("GET", f"/api/v1/namespaces/{other}", expect_ok=False)[0] == 404
        wait_for("Kubernetes can delete the namespace", gone, 90)
