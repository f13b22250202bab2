"""Jobs whose manifests leave `suspend` out: policies set it."""
from __future__ import annotations

import functools
import json
from typing import Any

import pytest
from harness.controllers import GATED_BY, OUR_GATE, QUEUE
from harness.jobs import LABEL, Jobs, Object, job, starting_jobs
from harness.suspension import needs_mutating_policies, suspending
from harness.world import World, wait_for

pytestmark = [needs_mutating_policies(), pytest.mark.usefixtures("job_policies")]


def manifest(name: str, labels: dict[str, str] | None = None, **spec: Any) -> Object:
    """Without `suspend`, unless `spec` has it."""
    body = job(name, labels)
    del body["metadata"]["annotations"], body["spec"]["suspend"]
    body["spec"].update(spec)
    return body


# The labels of new Jobs, and whether the policy suspends them.
SUSPENDED = {"first": ({LABEL: "q"}, True), "next": ({LABEL: "q"}, True), "plain": ({}, False), "queued": ({LABEL: "q", QUEUE: "x"}, False)}


def test_jobs_with_our_label_wait_without_suspend_in_their_manifest(world: World) -> None:
    with starting_jobs(world) as jobs, suspending(world):
        for name, (labels, suspended) in SUSPENDED.items():
            body = manifest(name, labels)
            if QUEUE in labels:
                body["metadata"]["annotations"] = {GATED_BY: OUR_GATE}
            made = world.api.create(jobs.ns, "jobs", body)
            assert made["spec"]["suspend"] is suspended, f"{name}: {made['spec']}"
            if name != "next":
                jobs.pod(name)
        jobs.until_event("next", "Waiting: semaphore q: ")
        assert jobs.running() == {"first", "plain", "queued"}
        jobs.succeed("first")
        jobs.pod("next")


def test_a_cronjob_needs_no_suspend_and_its_jobs_wait_while_it_has_the_label(world: World) -> None:
    def cron_job(labels: dict[str, str]) -> str:
        template = {"metadata": {"labels": labels}, "spec": manifest("any")["spec"]}
        return json.dumps({"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "c"}, "spec": {"schedule": "0 0 1 1 *", "jobTemplate": template}})

    with starting_jobs(world) as jobs, suspending(world):
        kubectl = functools.partial(world.kubectl, "-n", jobs.ns)
        jobs.create(manifest("first"))
        jobs.pod("first")
        wait_for("the CronJob is accepted", lambda: kubectl("apply", "-f", "-", input=cron_job({LABEL: "q"}), check=False).returncode == 0)
        assert "-hints" not in kubectl("apply", "--server-side", "-f", "-", input=cron_job({LABEL: "q"})).stderr
        on_the_pods = json.loads(cron_job({}))
        on_the_pods["spec"]["jobTemplate"]["spec"]["template"]["metadata"] = {"labels": {LABEL: "q"}}  # a Job without labels inherits it
        kubectl("apply", "--dry-run=server", "-f", "-", input=json.dumps(on_the_pods))
        kubectl("create", "job", "waits", "--from=cronjob/c")
        jobs.until_event("waits", "Waiting: semaphore q: ")
        kubectl("apply", "-f", "-", input=cron_job({"app": "a"}))
        kubectl("create", "job", "unlimited", "--from=cronjob/c")
        jobs.pod("unlimited")
        assert jobs.running() == {"first", "unlimited"}
        jobs.succeed("first")
        jobs.pod("waits")


def apply(jobs: Jobs, body: Object, *flags: str) -> None:
    jobs.world.kubectl("-n", jobs.ns, "apply", *flags, "-f", "-", input=json.dumps(body))


def is_suspended(jobs: Jobs, name: str) -> bool:
    return jobs.api.get(jobs.ns, "jobs", name)["spec"]["suspend"]


def ends_with(jobs: Jobs, name: str, pod: Object) -> None:
    """The Pod ends, and the Job has finished: it needed no other one."""
    jobs.end(pod)
    wait_for(f"job {name} has finished", lambda: jobs.api.get(jobs.ns, "jobs", name)["status"].get("succeeded"), 60)


def test_a_manifest_without_suspend_can_be_applied_again(world: World) -> None:
    with starting_jobs(world) as jobs, suspending(world):
        for way, flags in enumerate(((), ("--server-side",), ("--server-side", "--force-conflicts"))):
            runs, waits = f"runs-{way}", f"waits-{way}"
            apply(jobs, manifest(runs), *flags)
            pod = jobs.pod(runs)
            apply(jobs, manifest(waits), *flags)
            jobs.until_event(waits, "Waiting: semaphore q: ")
            for name in (runs, waits):
                apply(jobs, manifest(name), *flags)
            assert (is_suspended(jobs, runs), is_suspended(jobs, waits)) == (False, True), flags
            ends_with(jobs, runs, pod)
            ends_with(jobs, waits, jobs.pod(waits))


def test_a_manifest_with_suspend_that_is_applied_again_does_not_stop_the_running_job(world: World) -> None:
    with starting_jobs(world) as jobs, suspending(world):
        apply(jobs, manifest("a", suspend=True))
        pod = jobs.pod("a")
        dry = f"{jobs.api.path(jobs.ns, 'jobs', 'a')}?dryRun=All"
        suspend = lambda: jobs.api.request("PATCH", dry, {"spec": {"suspend": True}}, "application/merge-patch+json", expect_ok=False)[0]
        wait_for("the policy for running Jobs is applied too", lambda: suspend() == 200, 60)
        for flags in ((), ("--server-side", "--force-conflicts")):
            apply(jobs, manifest("a", suspend=True), *flags)
            assert not is_suspended(jobs, "a"), flags
        ends_with(jobs, "a", pod)
