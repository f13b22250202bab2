"""What GitOps tools send while Jobs wait and run, with the settings of docs/jobs.md; and CronJobs."""
from datetime import UTC, datetime, timedelta

import pytest
from harness.jobs import job, starting_jobs
from harness.world import wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

TOKEN = "sync.konductor.io/token"


def apply(jobs, manager, body):
    """As these tools do on the server's side: all fields become theirs, whoever had them."""
    path = f"{jobs.api.path(jobs.ns, 'jobs', body['metadata']['name'])}?fieldManager={manager}&force=true"
    return jobs.api.request("PATCH", path, body, "application/apply-patch+yaml", expect_ok=False)


def test_argo_cd_and_flux_leave_running_and_waiting_jobs_alone(world):
    with starting_jobs(world, permits=2) as jobs:
        def argo_syncs(name):
            """With `ignoreDifferences` and `RespectIgnoreDifferences=true` it sends the live value of `suspend`."""
            body = job(name)
            status, live = jobs.api.request("GET", jobs.api.path(jobs.ns, "jobs", name), expect_ok=False)
            if status == 200:
                body["spec"]["suspend"] = live["spec"]["suspend"]
            status, said = apply(jobs, "argocd-controller", body)
            assert status in (200, 201), said

        # With this annotation Flux sends the manifest only while there is no such Job. So it sends nothing later.
        flux = job("flux", annotations={"kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent"})
        argo_syncs("argo")
        assert apply(jobs, "kustomize-controller", flux)[0] == 201
        before = {name: jobs.pod(name)["metadata"] for name in ("argo", "flux")}
        argo_syncs("next")
        jobs.until_event("next", "Waiting")

        for name in ("argo", "next"):
            argo_syncs(name)
        status, said = apply(jobs, "kustomize-controller", flux)  # what Flux would send without the annotation
        assert status == 403 and "this Job is running" in said["message"], said
        assert {name: jobs.pod(name)["metadata"]["uid"] for name in before} == {name: one["uid"] for name, one in before.items()}
        template = jobs.api.get(jobs.ns, "jobs", "argo")["spec"]["template"]["metadata"]
        assert template["annotations"][TOKEN] == before["argo"]["annotations"][TOKEN], template
        assert jobs.running() == {"argo", "flux"}
        jobs.succeed("flux")
        jobs.pod("next")
        argo_syncs("next")
        assert jobs.running() == {"argo", "next"}


def test_a_cronjobs_job_waits_and_starts(world):
    with starting_jobs(world) as jobs:
        jobs.create(job("before"))
        jobs.pod("before")
        template = job("c")
        del template["metadata"]["name"]
        spec = {"schedule": "0 0 1 1 *", "concurrencyPolicy": "Forbid", "jobTemplate": {key: template[key] for key in ("metadata", "spec")}}
        jobs.api.create(jobs.ns, "cronjobs", {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "c"}, "spec": spec})

        def is_due(schedule, days):
            """The CronJob has missed the last time of its schedule, so its controller makes up for it at once."""
            jobs.api.patch(jobs.ns, "cronjobs", "c", {"spec": {"schedule": schedule}})
            last = datetime.now(UTC) - timedelta(days=days)
            jobs.api.patch(jobs.ns, "cronjobs", "c", {"status": {"lastScheduleTime": f"{last:%Y-%m-%dT%H:%M:%SZ}"}}, "status")

        created = lambda: [one["metadata"]["name"] for one in jobs.api.list(jobs.ns, "jobs") if one["metadata"]["name"] != "before"]
        is_due("0 0 1 1 *", 367)
        name, = wait_for("it creates a Job", created)
        jobs.until_event(name, "Waiting: semaphore q: ")
        is_due("0 0 1 2 *", 368)
        skipped = lambda: [one for one in jobs.api.list(jobs.ns, "events") if one["reason"] == "JobAlreadyActive"]
        wait_for("the next run is skipped, because a waiting Job counts as active", skipped)
        assert (created(), jobs.running()) == ([name], {"before"})
        jobs.succeed("before")
        jobs.pod(name)
