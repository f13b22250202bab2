"""`konductor jobs` with JobSets, and with Jobs whose number of permits follows their Pods."""
from __future__ import annotations

import json
from typing import Any

import pytest
from harness.jobs import LABEL, job, starting_jobs
from harness.world import World, wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

GROUP = "jobset.x-k8s.io"
# Only what `konductor jobs` reads. The tests play JobSet's controller.
DEFINITION: dict[str, Any] = {
    "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"jobsets.{GROUP}"},
    "spec": {"group": GROUP, "scope": "Namespaced", "names": {"kind": "JobSet", "plural": "jobsets", "singular": "jobset"},
             "versions": [{"name": "v1alpha2", "served": True, "storage": True,
                           "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}


def jobset(name: str) -> str:
    return json.dumps({"apiVersion": f"{GROUP}/v1alpha2", "kind": "JobSet", "metadata": {"name": name, "labels": {LABEL: "q"}},
                       "spec": {"suspend": True, "replicatedJobs": []}})


@pytest.mark.long
def test_jobsets_run_one_after_the_other(world: World) -> None:
    # The type is installed while `konductor jobs` runs.
    with starting_jobs(world) as jobs:
        suspended = lambda name: world.kubectl("-n", jobs.ns, "get", "jobset", name, "-o", "jsonpath={.spec.suspend}").stdout
        try:
            world.kubectl("apply", "-f", "-", input=json.dumps(DEFINITION))
            world.kubectl("wait", "--for=condition=Established", f"crd/jobsets.{GROUP}", "--timeout=30s")
            world.kubectl("-n", jobs.ns, "apply", "-f", "-", input=jobset("a"))
            wait_for("the first one is started", lambda: suspended("a") == "false", 60)
            world.kubectl("-n", jobs.ns, "apply", "-f", "-", input=jobset("b"))
            jobs.until_event("b", "Waiting: semaphore q: ")
            assert suspended("b") == "true"
            done = {"status": {"conditions": [{"type": "Completed", "status": "True"}]}}
            world.kubectl("-n", jobs.ns, "patch", "jobset", "a", "--type=merge", "-p", json.dumps(done))
            wait_for("the second one is started", lambda: suspended("b") == "false")
            world.kubectl("-n", jobs.ns, "delete", "jobset", "b")
            wait_for("the permit is free", jobs.free)
        finally:
            world.kubectl("delete", f"crd/jobsets.{GROUP}", check=False)


def test_a_job_holds_a_permit_for_each_of_its_pods(world: World) -> None:
    with starting_jobs(world, permits=3) as jobs:
        jobs.create(job("a", annotations={"sync.konductor.io/permits": "pods"}, parallelism=2, completions=2))
        wait_for("both pods exist", lambda: len(jobs.pods("a")) == 2)
        assert world.api.get(jobs.ns, "semaphores", "q")["status"]["inUse"] == 2
        status, body = world.api.patch(jobs.ns, "jobs", "a", {"spec": {"parallelism": 3}}, expect_ok=False)
        assert status == 403 and "cannot be raised" in body["message"], body
        world.api.patch(jobs.ns, "jobs", "a", {"spec": {"parallelism": 1}})
