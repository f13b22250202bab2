"""Jobs in a Kustomization with the settings of docs/gitops.md. Flux's own libraries apply them and judge their health."""
import json

import pytest
from frameworks.programs import folder_of
from frameworks.runs import BRIEF, UNTIL_TOLD, job
from harness.gated_pods import opening_gates


@pytest.fixture
def flux(runs):
    """Reconciles one Job. Returns why the Kustomization is not ready, or an empty string."""
    def reconcile(body, timeout="2s"):
        body["metadata"]["namespace"] = runs.ns
        runs.know(body)
        done = runs.world.run(str(folder_of("flux") / "flux-reconcile"), timeout, input=json.dumps(body), check=False,
                              env={"KUBECONFIG": str(runs.world.kubeconfig)})
        assert (done.returncode, bool(done.stderr)) in ((0, False), (1, True)), done.stderr
        return done.stderr
    return reconcile


def uid_of(runs, name):
    return runs.get(name)["metadata"]["uid"]


def gated_job(text):
    body = job("migrate", text)
    del body["metadata"]["labels"], body["spec"]["suspend"]
    body["spec"]["template"]["spec"]["schedulingGates"] = [{"name": "semaphore.sync.konductor.io/q"}]
    return body


def test_a_running_job_survives_ten_reconciliations_and_is_ready_after_its_end(runs, flux):
    migration = job("migrate", UNTIL_TOLD)
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    assert flux(migration, "30s") == "", "Flux takes a suspended Job for healthy"
    runs.until_waiting("migrate")
    uid = uid_of(runs, "migrate")

    runs.end("holder")
    pod = runs.at_work("migrate")
    for _ in range(10):
        said = flux(migration)
        assert "dry-run failed (Forbidden)" in said and "this Job is running" in said, said
    assert runs.at_work("migrate") == pod

    runs.end("migrate")
    runs.succeed("migrate")
    assert [flux(migration, "30s") for _ in range(2)] == ["", ""]
    runs.until_no_permit_is_left()
    assert (uid_of(runs, "migrate"), [one["metadata"]["name"] for one in runs.pods("migrate")]) == (uid, [pod])


def test_a_changed_job_is_replaced_and_waits(runs, flux):
    flux(job("migrate", UNTIL_TOLD))
    runs.at_work("migrate")
    first = uid_of(runs, "migrate")
    runs.until_waiting(*runs.create(job("rival", UNTIL_TOLD)))

    flux(job("migrate", BRIEF))
    assert uid_of(runs, "migrate") != first
    runs.at_work("rival")
    runs.until_waiting("migrate")
    assert not runs.pods("migrate")
    runs.end("rival")
    runs.succeed("migrate")


def test_a_job_with_a_scheduling_gate_is_ready_only_when_it_is_complete(world, runs, flux):
    migration = gated_job(UNTIL_TOLD)
    with opening_gates(world):
        runs.create(job("holder", UNTIL_TOLD))
        runs.at_work("holder")
        assert "status: 'InProgress'" in flux(migration)
        runs.end("holder")
        pod = runs.at_work("migrate")
        assert "status: 'InProgress'" in flux(migration)
        assert runs.at_work("migrate") == pod
        runs.end("migrate")
        assert flux(migration, "30s") == ""
        assert "status: 'Failed'" in flux(gated_job("exit 1"), "50s"), "the next release replaces the Job"


def test_a_job_with_if_not_present_is_not_replaced(runs, flux):
    def once(text):
        body = job("migrate", text)
        body["metadata"]["annotations"] = {"kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent"}
        return body
    flux(once(UNTIL_TOLD))
    pod = runs.at_work("migrate")
    assert [flux(once(text)) for text in (UNTIL_TOLD, BRIEF)] == ["", ""]
    assert runs.at_work("migrate") == pod
    runs.end("migrate")
