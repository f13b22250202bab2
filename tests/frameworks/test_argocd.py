"""The recipes of docs/gitops.md under the real Argo CD."""
import contextlib
import itertools

import pytest
from frameworks.argocd_site import Application, running
from frameworks.runs import BRIEF, UNTIL_TOLD, job
from harness.argocd import recipe, settings_for_jobs
from harness.jobs import STOP
from harness.kinds import arrival, barrier, semaphore
from harness.suspension import needs_mutating_policies, suspending

SERVER_SIDE_DIFF = "ServerSideDiff=true"


@pytest.fixture(scope="module")
def argocd(cluster):
    cluster.new_dir()
    with running(cluster):
        yield


@pytest.fixture
def app(argocd, runs):
    application = Application(runs)
    yield application
    application.delete()


def release(number):
    """It stands for the rest of an application. Each release has another name, so Argo CD must prune the previous one."""
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"release-{number}"}}


def releases(runs):
    names = [one["metadata"]["name"] for one in runs.api.request("GET", f"/api/v1/namespaces/{runs.ns}/configmaps")["items"]]
    return [int(name.removeprefix("release-")) for name in names if name.startswith("release-")]


def uid_of(runs, name):
    return runs.get(name)["metadata"]["uid"]


@pytest.mark.parametrize(("options", "compare", "policies"), [
    pytest.param([], "", False, id="client-side-apply"),
    pytest.param(["ServerSideApply=true"], "", False, id="server-side-apply"),
    pytest.param([], SERVER_SIDE_DIFF, False, id="server-side-diff"),
    pytest.param(["ServerSideApply=true"], SERVER_SIDE_DIFF, True, id="all-with-suspension-policies", marks=needs_mutating_policies())])
def test_three_jobs_run_one_at_a_time_while_commits_arrive(world, runs, app, options, compare, policies):
    jobs = {name: job(name, UNTIL_TOLD) for name in ("unset", "terminating", "failed")}
    jobs["terminating"]["spec"]["podReplacementPolicy"] = "TerminatingOrFailed"
    jobs["failed"]["spec"]["podReplacementPolicy"] = "Failed"
    with suspending(world) if policies else contextlib.nullcontext():
        app.commit(*jobs.values(), release(0))
        app.create(settings_for_jobs(), *options, compare=compare)
        app.until_synced("Progressing")
        uids, order = {name: uid_of(runs, name) for name in jobs}, []
        for number in (1, 2, 3):
            name, = runs.until("the next Job has a Pod", lambda: [one for one in jobs if one not in order and runs.pods(one)])
            pod = runs.at_work(name)
            for body in jobs.values():
                body["metadata"]["labels"]["release"] = str(number)
            app.commit(*jobs.values(), release(number))
            app.until_synced("Progressing")
            assert releases(runs) == [number]
            live = runs.get(name)
            assert (live["metadata"]["labels"]["release"], live["spec"]["suspend"], live["spec"]["podReplacementPolicy"]) == (str(number), False, "Failed")
            if number == 1:
                runs.patch(name, {"metadata": {"labels": {"release": "by-hand"}}})
                app.until("self-heal undoes the edit", lambda _, name=name: runs.get(name)["metadata"]["labels"]["release"] == "1")
            assert runs.at_work(name) == pod
            runs.end(name)
            order.append(name)
        runs.succeed(*jobs)
        app.until_synced("Healthy")
    assert {name: (uid_of(runs, name), len(runs.pods(name))) for name in jobs} == {name: (uid, 1) for name, uid in uids.items()}
    assert all(runs.span(first)[1] < runs.span(second)[0] for first, second in itertools.pairwise(order))
    runs.until_no_permit_is_left()


def test_a_pruned_job_keeps_its_permit_until_its_pod_is_gone(runs, app):
    old = job("old", UNTIL_TOLD)
    old["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 5
    app.commit(old)
    app.create(settings_for_jobs())
    log = runs.follow("old")
    runs.until_waiting(*runs.create(job("rival", BRIEF)))
    app.commit(release(1))
    runs.succeed("rival")
    assert not runs.pods("old") and log.times()[-1] < runs.span("rival")[0]
    app.until_synced("Healthy")


def test_self_heal_leaves_a_stopped_job_alone_and_a_deleted_job_waits_again(runs, app):
    body = job("export", UNTIL_TOLD)
    body["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 2
    app.commit(body)
    app.create(settings_for_jobs(), "ServerSideApply=true", compare=SERVER_SIDE_DIFF)
    runs.at_work("export")
    runs.until_waiting(*runs.create(job("rival", UNTIL_TOLD)))
    runs.patch("export", {"metadata": {"annotations": {STOP: ""}}, "spec": {"suspend": True}})
    runs.at_work("rival")
    app.commit(body, release(1))
    app.until_synced("Suspended")
    assert not runs.pods("export")

    runs.delete("export")
    app.until("self-heal creates the Job again", lambda _: len(runs.api.list(runs.ns, "jobs")) == 2)
    runs.until_waiting("export")
    assert not runs.pods("export")
    runs.end("rival")
    runs.end("export")
    app.until_synced("Healthy")


def test_a_migration_runs_before_each_release_and_its_failure_stops_the_release(runs, app):
    lease, migration = recipe("Argo CD: run a migration for each release")
    migration["spec"]["template"] = job("migrate", UNTIL_TOLD)["spec"]["template"]
    app.commit(lease, migration, release(1))
    app.create(settings_for_jobs(), automated=False)
    app.sync()
    runs.at_work("migrate")
    app.until_operation("Running", "hook batch/Job/migrate")
    assert releases(runs) == []
    rival = job("rival", UNTIL_TOLD)
    rival["metadata"]["labels"] = migration["metadata"]["labels"]
    runs.create(rival)
    runs.end("migrate")
    app.until_synced("Healthy")
    runs.at_work("rival")

    first = uid_of(runs, "migrate")
    app.commit(lease, migration, release(1), release(2))
    app.sync()
    runs.until("the next migration waits for the Lease", lambda: any(
        one["metadata"]["uid"] != first and "Waiting: lease schema" in one["metadata"].get("annotations", {}).get("sync.konductor.io/waiting", "")
        for one in runs.api.list(runs.ns, "jobs")))
    assert not runs.pods("migrate")
    runs.end("rival")
    runs.end("migrate", code=1)
    app.until_operation("Failed")
    assert releases(runs) == [1]


def until_wave_waits(app, kind, name):
    app.until_operation("Running", f"waiting for healthy state of sync.konductor.io/{kind}/{name}")

    def is_waiting(_):  # after an earlier wave, Argo CD writes that message before it creates the object
        phases = {one["metadata"]["name"]: one.get("status", {}).get("phase") for one in app.api.list(app.runs.ns, f"{kind.lower()}s")}
        return phases.get(name) == "Waiting"
    app.until(f"the operator has seen {name}", is_waiting)

    def is_shown(status):
        app.refresh()  # Argo CD ignores an update of a status that changes only the message of its health
        return {"status": "Progressing", "message": "waiting for the condition Open"} in [one.get("health") for one in status["resources"]]
    app.until(f"the closed {kind} is Progressing", is_shown)


@pytest.mark.parametrize(("code", "phase", "applied"), [(0, "Succeeded", [1]), (1, "Failed", [])], ids=["opens", "fails"])
def test_a_wave_waits_for_a_gate(runs, app, code, phase, applied):
    runs.create(job("data-loader", UNTIL_TOLD))
    app.commit(*recipe("Argo CD: wait until a Barrier or Gate is open"), release(1))
    app.create({}, automated=False)
    app.sync()
    until_wave_waits(app, "Gate", "data-loaded")
    assert releases(runs) == []
    runs.end("data-loader", code)
    app.until_operation(phase)
    assert releases(runs) == applied


def test_a_wave_waits_only_for_a_barrier_with_the_annotation(runs, app):
    annotations = recipe("Argo CD: wait until a Barrier or Gate is open")[0]["metadata"]["annotations"]
    awaited, other = barrier("awaited", 1), barrier("other", 1)
    awaited["metadata"]["annotations"] = annotations
    other["metadata"]["annotations"] = {"argocd.argoproj.io/sync-wave": "-2"}
    app.commit(awaited, other, release(1))
    app.create({})
    until_wave_waits(app, "Barrier", "awaited")
    assert releases(runs) == []
    runs.api.create(runs.ns, "arrivals", arrival("one", "awaited"))
    app.until_synced("Healthy")
    assert releases(runs) == [1]


def replaced_job():
    body = job("export", UNTIL_TOLD)
    body["metadata"]["annotations"] = {"argocd.argoproj.io/sync-options": "Force=true,Replace=true"}
    body["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 2
    return body


def test_a_replaced_job_joins_the_end_of_the_queue(runs, app):
    app.commit(replaced_job())
    app.create(recipe("Argo CD deletes a Job and cannot create it again")[0]["spec"])
    runs.at_work("export")
    app.until_synced("Progressing")
    first = uid_of(runs, "export")
    runs.until_waiting(*runs.create(job("rival", UNTIL_TOLD)))
    app.commit(replaced_job(), release(1))
    app.until_synced("Progressing")
    runs.at_work("rival")
    runs.until_waiting("export")
    assert uid_of(runs, "export") != first and not runs.pods("export")
    runs.end("rival")
    runs.end("export")
    app.until_synced("Healthy")


def test_a_replaced_job_is_refused_if_argo_cd_respects_ignored_differences(runs, app):
    app.commit(replaced_job())
    app.create(settings_for_jobs(), automated=False)
    app.sync()
    runs.end("export")
    app.until_synced("Healthy")
    app.sync()
    app.until_operation("Failed", "set spec.suspend: true")
    assert not runs.api.list(runs.ns, "jobs")


@pytest.mark.parametrize(("options", "compare"), [([], ""), (["ServerSideApply=true"], SERVER_SIDE_DIFF)], ids=["client-side", "server-side"])
def test_git_does_not_reset_a_limit(world, runs, app, options, compare):
    app.commit(semaphore("scaled", 2))
    app.create(recipe("Git resets a limit")[0]["spec"], *options, compare=compare)
    app.until_synced("Healthy")
    world.kubectl("-n", runs.ns, "scale", "semaphore/scaled", "--replicas=5")
    app.commit(semaphore("scaled", 3, ttl="7m"))
    app.until_synced("Healthy")
    assert runs.api.get(runs.ns, "semaphores", "scaled")["spec"] == {"permits": 5, "ttl": "7m"}
