"""JobSets, run by JobSet's own controller."""
import pytest
from frameworks import on_host
from frameworks.runs import BRIEF, UNTIL_TOLD, job, job_set, manifest_of

pytestmark = pytest.mark.usefixtures("jobset")
STOP = "sync.konductor.io/stop"


@pytest.fixture(scope="module")
def jobset(cluster):
    cluster.new_dir()
    with on_host.jobset(cluster):
        yield


def test_the_manifest_of_the_page_waits_and_keeps_one_permit_for_all_its_jobs(runs):
    semaphore, manifest = manifest_of("others.md", "## JobSet")
    runs.api.create(runs.ns, "semaphores", semaphore)
    holder, rival = job("holder", UNTIL_TOLD), job("rival", BRIEF)
    holder["metadata"]["labels"] = rival["metadata"]["labels"] = manifest["metadata"]["labels"]
    runs.create(holder)
    runs.at_work("holder")
    for waiting in (manifest, rival):
        runs.until_waiting(*runs.create(waiting))
    runs.until("JobSet's controller has seen it", lambda: on_host.has_condition(runs.get("import"), "Suspended"))
    assert not runs.pods("import")

    runs.end("holder")
    runs.until("the rival has a Pod", lambda: runs.pods("rival"))
    assert on_host.has_condition(runs.get("import"), "Completed")
    assert [one["status"]["phase"] for one in runs.pods("import")] == ["Succeeded"] * 3
    runs.succeed("rival")
    runs.until_no_permit_is_left()


def test_a_jobset_keeps_its_permit_while_it_restarts_and_frees_it_when_it_has_failed(runs):
    runs.create(job_set("set", UNTIL_TOLD, failurePolicy={"maxRestarts": 1}))
    first = runs.at_work("set")
    held = set(runs.permits())
    runs.until_waiting(*runs.create(job("rival", BRIEF)))

    runs.end("set", 1)
    runs.until("it has restarted", lambda: runs.at_work("set") != first)
    assert held <= set(runs.permits()) and not runs.pods("rival")
    runs.end("set", 1)
    assert runs.finished("set") == "Failed"
    runs.succeed("rival")
    runs.until_no_permit_is_left()


def test_a_stopped_jobset_frees_its_permit_after_its_pod_and_waits_again(runs):
    runs.create(job_set("set", UNTIL_TOLD))
    with runs.follow("set") as log:
        runs.until_waiting(*runs.create(job("rival", UNTIL_TOLD)))
        runs.patch("set", {"metadata": {"annotations": {STOP: ""}}, "spec": {"suspend": True}})
        runs.at_work("rival")
        assert log.all_times()[-1] < runs.times("rival", runs.pods("rival")[0])[0]

    runs.patch("set", {"metadata": {"annotations": {STOP: None}}})
    runs.until_waiting("set")
    runs.end("rival")
    runs.end("set")
    runs.succeed("set")
    runs.until_no_permit_is_left()
