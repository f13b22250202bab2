"""The TrainJob of the manual, run by the controllers of Kubeflow Trainer and JobSet. A script stands in for Python and PyTorch."""
import pytest
from frameworks import on_host
from frameworks.conftest import WORKLOADS
from frameworks.runs import BRIEF, PODS, UNTIL_TOLD, job, manifest_of
from frameworks.trainer_controller import apply_runtime, running_trainer
from harness.credentials import until_access, user
from harness.node import BOTH, Log, state
from harness.typist import commands_below
from harness.workloads import merged
from harness.world import BUILD

pytestmark = pytest.mark.usefixtures("jobset", "trainer")
WITH_TRAINJOB = (WORKLOADS[0], f"{WORKLOADS[1]},trainjob")
STOP, PERMITS = "sync.konductor.io/stop", "sync.konductor.io/permits"
PODS["TrainJob"] = ("jobset.sigs.k8s.io/jobset-name", "node")


@pytest.fixture(scope="module")
def jobset(cluster):
    cluster.new_dir()
    with on_host.jobset(cluster):
        yield


@pytest.fixture(scope="module")
def trainer(cluster, jobset):
    with running_trainer(cluster):
        yield


@pytest.fixture(scope="module")
def role_with_trainjob(cluster, role):
    printed = cluster.run(str(BUILD / "bin/konductor"), "manifests", "--jobs", "role", *WITH_TRAINJOB, "--plugin-dir", str(cluster.plugins)).stdout
    cluster.kubectl("apply", "--server-side", "-f", "-", input=printed)
    until_access(cluster, "default", role, "list", "trainjobs.trainer.kubeflow.org")
    return role


@pytest.fixture
def konductor_jobs(world, role_with_trainjob):
    with world.operator("jobs", *WITH_TRAINJOB, kubeconfig=user(world, role_with_trainjob), log_name="jobs.log") as program:
        yield program


@pytest.fixture
def train(runs):
    """The TrainJob of the page, which is not created yet. Its Semaphore and its runtime exist."""
    runs.api.create(runs.ns, "semaphores", *manifest_of("others.md", "## Kubeflow"))
    runs.api.create(runs.ns, "configmaps", {"metadata": {"name": "python"}, "data": {"python3": f"#!/bin/sh\n{UNTIL_TOLD}\n"}})
    apply_runtime(runs)
    [manifest] = manifest_of("others.md", "### TrainJob")
    runs.until("Trainer knows the runtime", lambda: runs.api.request("POST", f"{runs.collection(manifest)}?dryRun=All", manifest, expect_ok=False)[0] == 201)
    return manifest


def rival(train, name="rival", text=BRIEF):
    """A Job that needs three of the four permits, and so cannot run beside the TrainJob."""
    body = job(name, text)
    body["metadata"].update(labels=train["metadata"]["labels"], annotations={PERMITS: "3"})
    return body


def until_condition(runs, name):
    runs.until(f"the TrainJob is {name}", lambda: on_host.has_condition(runs.get("train"), name))


def until_nodes_work(runs, without=()):
    """Returns the names of both Pods."""
    def look():
        names = {one["metadata"]["name"] for one in runs.pods("train") if state(one, "node") == "running" and runs.times("train", one)} - set(without)
        return len(names) == 2 and names
    return runs.until("both nodes work", look)


def start_before_a_rival(runs, train, text=BRIEF):
    runs.create(train)
    nodes = until_nodes_work(runs)
    runs.until_waiting(*runs.create(rival(train, text=text)))
    return nodes


def stop(runs):
    runs.patch("train", {"metadata": {"annotations": {STOP: ""}}, "spec": {"suspend": True}})


def assert_rival_starts_after(runs, nodes, action):
    """The nodes ignore SIGTERM, so they work until the kubelet kills them."""
    first, second = (Log(runs.world, runs.ns, name, "node") for name in nodes)
    with first, second:
        runs.until("the logs are followed", lambda: first.times() and second.times())
        action()
        began = runs.until("the rival has begun", lambda: [line for one in runs.pods("rival") for line in runs.times("rival", one)])[0]
        assert max(first.all_times() + second.all_times()) < began


def test_the_trainjob_of_the_page_waits_without_a_pod_and_frees_its_permits_after_success(runs, train):
    runs.at_work(*runs.create(rival(train, "holder", UNTIL_TOLD)))
    for waiting in (train, rival(train)):
        runs.until_waiting(*runs.create(waiting))
    runs.until("its JobSet has a suspended Job", lambda: any(one["suspended"] for one in runs.get("train").get("status", {}).get("jobsStatus", [])))
    assert not runs.pods("train")
    assert len(runs.permits()) == 3, "its JobSet and that Job request no permits"

    runs.end("holder")
    until_nodes_work(runs)
    runs.end("train")
    assert not runs.pods("rival")
    runs.end("train")
    until_condition(runs, "Complete")
    runs.succeed("rival")
    runs.until_no_permit_is_left()


def test_a_failed_trainjob_frees_its_permits_after_its_other_node(runs, train):
    nodes = start_before_a_rival(runs, train)
    assert_rival_starts_after(runs, nodes, lambda: runs.end("train", 1))
    until_condition(runs, "Failed")
    runs.until_no_permit_is_left()


def test_a_deleted_trainjob_frees_its_permits_after_its_pods(runs, train):
    nodes = start_before_a_rival(runs, train)
    runs.until_waiting(*runs.create(merged(train, {"metadata": {"name": "waiting"}})))
    runs.delete("waiting")
    assert_rival_starts_after(runs, nodes, lambda: runs.delete("train"))
    runs.until_no_permit_is_left()


def test_a_trainjob_keeps_its_permits_while_its_jobset_restarts(runs, train):
    apply_runtime(runs, failurePolicy={"maxRestarts": 1})
    first = start_before_a_rival(runs, train)
    held = set(runs.permits())
    runs.end("train", 1)
    second = until_nodes_work(runs, without=first)
    assert held == set(runs.permits()) and not runs.pods("rival")
    assert_rival_starts_after(runs, second, lambda: runs.end("train", 1))
    until_condition(runs, "Failed")
    runs.until_no_permit_is_left()


def test_a_stopped_trainjob_frees_its_permits_after_its_pods_and_waits_again(runs, train):
    nodes = start_before_a_rival(runs, train, UNTIL_TOLD)
    assert_rival_starts_after(runs, nodes, lambda: stop(runs))

    runs.patch("train", {"metadata": {"annotations": {STOP: None}}})
    runs.until_waiting("train")
    assert not runs.pods("train")
    runs.end("rival")
    until_nodes_work(runs, without=nodes)
    runs.end("train")
    runs.end("train")
    until_condition(runs, "Complete")
    runs.until_no_permit_is_left()


def job_set(runs):
    return runs.api.request("GET", f"/apis/jobset.x-k8s.io/v1alpha2/namespaces/{runs.ns}/jobsets/train", expect_ok=False)[1]


def delete_job_set(runs):
    [command] = commands_below("frameworks/others.md", "Kubeflow")
    runs.world.kubectl("-n", runs.ns, *command.split()[1:])


def until_job_set_is_refused(runs):
    def look():
        return any(one["reason"] == "TrainJobResourcesCreationFailed" and "spec.replicatedJobs" in one["message"] for one in runs.api.list(runs.ns, "events"))
    runs.until("Trainer cannot change the JobSet", look)


def until_job_set_is_replaced(runs, uid):
    """Returns the new JobSet."""
    return runs.until("Trainer has created another JobSet", lambda: (found := job_set(runs))["metadata"].get("uid", uid) != uid and found)


def test_a_complete_trainjob_does_not_run_again_when_its_jobset_expires(runs, train):
    apply_runtime(runs, ttlSecondsAfterFinished=10)
    start_before_a_rival(runs, train, UNTIL_TOLD)
    uid = job_set(runs)["metadata"]["uid"]
    runs.end("train")
    runs.end("train")
    runs.at_work("rival")
    assert until_job_set_is_replaced(runs, uid)["spec"]["suspend"], "its Pods would run without permits"
    assert "Complete" in runs.world.kubectl("-n", runs.ns, "get", "trainjobs.trainer.kubeflow.org").stdout
    assert len(runs.permits()) == 1


def test_a_failed_trainjob_waits_again_when_its_jobset_is_deleted(runs, train):
    nodes = start_before_a_rival(runs, train, UNTIL_TOLD)
    uid = job_set(runs)["metadata"]["uid"]
    runs.end("train", 1)
    runs.at_work("rival")
    delete_job_set(runs)
    assert until_job_set_is_replaced(runs, uid)["spec"]["suspend"], "its Pods would run without permits"
    runs.until_waiting("train")
    runs.end("rival")
    until_nodes_work(runs, without=nodes)
    assert [one["status"]["phase"] for one in runs.permits().values()] == ["Granted"]


def test_a_trainjob_whose_runtime_has_changed_starts_when_its_jobset_is_deleted(runs, train):
    runs.at_work(*runs.create(rival(train, "holder", UNTIL_TOLD)))
    runs.until_waiting(*runs.create(train))
    runs.until("it has a JobSet", lambda: job_set(runs)["metadata"].get("uid"))
    apply_runtime(runs, image=BOTH)
    runs.end("holder")
    runs.until("Konductor has started it", lambda: not runs.get("train")["spec"]["suspend"])
    until_job_set_is_refused(runs)
    held = set(runs.permits())
    assert held and job_set(runs)["spec"]["suspend"]

    delete_job_set(runs)
    until_nodes_work(runs)
    assert held == set(runs.permits())


def test_a_trainjob_whose_runtime_has_changed_stops_when_its_jobset_is_deleted(runs, train):
    nodes = start_before_a_rival(runs, train)
    apply_runtime(runs, image=BOTH)
    stop(runs)
    until_job_set_is_refused(runs)
    assert until_nodes_work(runs) == nodes
    assert_rival_starts_after(runs, nodes, lambda: delete_job_set(runs))
    runs.until_no_permit_is_left()
