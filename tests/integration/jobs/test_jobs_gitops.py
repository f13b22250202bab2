"""What GitOps tools send while Jobs wait and run, with the settings of docs/gitops.md; and CronJobs."""
import json
from datetime import UTC, datetime, timedelta

import pytest
from harness.argocd import add_health_checks, recipe, settings_for_jobs
from harness.jobs import STARTED, job, starting_jobs
from harness.kinds import semaphore
from harness.suspension import needs_mutating_policies, suspending
from harness.world import wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

TOKEN = "sync.konductor.io/token"
GATED_BY, OUR_NAME = "kueue.x-k8s.io/admission-gated-by", "sync.konductor.io/jobs"
ARGO_CD = "argocd-controller"  # its field manager


def apply(jobs, manager, body, dry_run=False):
    """As these tools do on the server's side: all fields become theirs, whoever had them."""
    path = f"{jobs.api.path(jobs.ns, 'jobs', body['metadata']['name'])}?fieldManager={manager}&force=true"
    return jobs.api.request("PATCH", path + ("&dryRun=All" if dry_run else ""), body, "application/apply-patch+yaml", expect_ok=False)


def as_argo_cd_sends(body, live, settings):
    """With `RespectIgnoreDifferences=true`, each ignored field of the spec has its live value."""
    if "RespectIgnoreDifferences=true" not in settings.get("syncPolicy", {}).get("syncOptions", []):
        return body
    fields = [pointer.removeprefix("/spec/") for rule in settings["ignoreDifferences"] if rule["kind"] == body["kind"] for pointer in rule["jsonPointers"]]
    return {**body, "spec": {**body["spec"], **{field: live["spec"][field] for field in fields}}}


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


@pytest.mark.parametrize("body", [job("export"), job("export", {"sync.konductor.io/semaphore": "q", "kueue.x-k8s.io/queue-name": "team"}, {GATED_BY: OUR_NAME})],
                         ids=["suspend", "annotation-of-kueue"])
def test_only_the_server_side_diff_of_argo_cd_may_send_the_manifest_of_a_started_job(world, body):
    with starting_jobs(world) as jobs:
        assert apply(jobs, ARGO_CD, body)[0] == 201
        wait_for("the Job is started", lambda: STARTED in jobs.api.get(jobs.ns, "jobs", "export")["metadata"].get("annotations", {}))
        status, said = apply(jobs, ARGO_CD, body, dry_run=True)
        assert status == 200, said
        for manager, dry_run in ((ARGO_CD, False), ("kustomize-controller", True), ("kubectl", True)):
            status, said = apply(jobs, manager, body, dry_run)
            assert status == 403 and ("this Job is running" in said["message"] or "has had its turn" in said["message"]), (manager, said)
        status, said = jobs.api.request("PATCH", f"{jobs.api.path(jobs.ns, 'jobs', 'export')}?dryRun=All", body, "application/merge-patch+json", expect_ok=False)
        assert status == 403 and "no such key" not in said["message"], said  # this request names no field manager


def test_the_server_side_diff_of_argo_cd_passes_no_other_check(world):
    each_pod = {"sync.konductor.io/permits": "pods"}
    queued = {"sync.konductor.io/semaphore": "q", "kueue.x-k8s.io/queue-name": "team"}
    with starting_jobs(world) as jobs:
        jobs.create(job("runs", annotations=each_pod))
        jobs.pod("runs")
        jobs.create(job("waits"), job("queued", queued, {GATED_BY: OUR_NAME}))
        for body, words in ((job("new", suspend=False), "set spec.suspend: true"), (job("waits", suspend=False), "would start it too early"),
                            (job("queued", queued, {GATED_BY: "example.com/a"}), "would let Kueue start it too early"),
                            (job("runs", annotations=each_pod, parallelism=2), "cannot be raised")):
            status, said = apply(jobs, ARGO_CD, body, dry_run=True)
            assert status == 403 and words in said["message"], said


@needs_mutating_policies()
def test_the_suspension_policies_show_argo_cd_what_a_real_apply_would_store(world):
    body = job("export", podReplacementPolicy="TerminatingOrFailed")
    with starting_jobs(world) as jobs, suspending(world):
        assert apply(jobs, ARGO_CD, body)[0] == 201
        jobs.pod("export")
        for dry_run in (True, False):
            status, said = apply(jobs, ARGO_CD, body, dry_run)
            assert status == 200 and (said["spec"]["suspend"], said["spec"]["podReplacementPolicy"]) == (False, "Failed"), said


def test_argo_cd_can_replace_a_job_only_with_the_settings_for_that(world):
    with starting_jobs(world) as jobs:
        jobs.create(job("export"))
        jobs.succeed("export")
        live = jobs.api.get(jobs.ns, "jobs", "export")
        jobs.api.request("DELETE", jobs.api.path(jobs.ns, "jobs", "export"), {"propagationPolicy": "Background"})
        create = lambda settings: jobs.api.request("POST", jobs.api.path(jobs.ns, "jobs"), as_argo_cd_sends(job("export"), live, settings), expect_ok=False)
        status, said = create(settings_for_jobs())
        assert status == 403 and "set spec.suspend: true" in said["message"], said
        assert create(recipe("Argo CD deletes a Job and cannot create it again")[0]["spec"])[0] == 201
        jobs.pod("export")


def test_the_migration_starts_before_argo_cd_applies_a_later_wave(world):
    def turn_of(body):
        notes = body["metadata"].get("annotations", {})
        return notes.get("argocd.argoproj.io/hook") != "PreSync", int(notes.get("argocd.argoproj.io/sync-wave", "0"))

    objects = recipe("Argo CD: run a migration for each release")
    migration, = [one for one in objects if one["kind"] == "Job"]
    assert turn_of(migration) < turn_of(job("in-wave-0"))
    with starting_jobs(world) as jobs:
        for body in objects:
            if turn_of(body) <= turn_of(migration):
                world.kubectl("-n", jobs.ns, "create", "-f", "-", input=json.dumps(body))
        jobs.pod("migrate")


def test_argo_cd_keeps_a_limit_that_somebody_has_scaled(world, ns):
    world.api.create(ns, "semaphores", semaphore("q", 2))
    world.kubectl("-n", ns, "scale", "semaphore/q", "--replicas=5")
    sent = as_argo_cd_sends(semaphore("q", 2, ttl="7m"), world.api.get(ns, "semaphores", "q"), recipe("Git resets a limit")[0]["spec"])
    world.kubectl("-n", ns, "apply", "--server-side", "--force-conflicts", f"--field-manager={ARGO_CD}", "-f", "-", input=json.dumps(sent))
    assert world.api.get(ns, "semaphores", "q")["spec"] == {"permits": 5, "ttl": "7m"}


def test_the_health_checks_leave_the_rest_of_argocd_cm_alone(world, ns):
    labels = {"app.kubernetes.io/part-of": "argocd"}  # Argo CD does not find its ConfigMap without this label
    shipped = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "argocd-cm", "labels": labels}, "data": {"resource.exclusions": "[]"}}
    world.kubectl("-n", ns, "apply", "--server-side", "-f", "-", input=json.dumps(shipped))
    add_health_checks(world, ns)
    patched = world.api.request("GET", f"/api/v1/namespaces/{ns}/configmaps/argocd-cm")
    assert (patched["metadata"]["labels"], set(patched["data"])) == (labels, {"resource.exclusions", "resource.customizations"})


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
