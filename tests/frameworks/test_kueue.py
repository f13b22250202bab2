"""Jobs and JobSets that wait first for a permit, and then for the quota of the real Kueue."""
import json

import pytest
from frameworks import on_host
from frameworks.on_host import QUEUE_LABEL, has_condition
from frameworks.runs import BRIEF, UNTIL_TOLD, job, job_set, manifest_of
from harness.jobs import restored
from harness.world import ApiError

pytestmark = pytest.mark.usefixtures("kueue")
GATED_BY, OUR_NAME = "kueue.x-k8s.io/admission-gated-by", "sync.konductor.io/jobs"
BOTH_TYPES = pytest.mark.parametrize("make", [job, job_set])


@pytest.fixture(scope="module")
def jobset(cluster):
    cluster.new_dir()
    with on_host.jobset(cluster):
        yield


@pytest.fixture(scope="module")
def kueue(cluster, jobset, request):
    """Its parameter says whether the feature AdmissionGatedBy is on. Kueue serves JobSets if it finds their CRD."""
    cluster.new_dir()
    with on_host.kueue(cluster, {"AdmissionGatedBy": getattr(request, "param", True)}):
        yield


@pytest.fixture
def queue(runs):
    """As `runs`, with the LocalQueue `team` for one Pod."""
    on_host.quota(runs.world, runs.ns, 1)
    return runs


def queued(body, names=OUR_NAME):
    """Kueue's webhook sets `suspend`."""
    body["metadata"]["labels"][QUEUE_LABEL] = "team"
    body["metadata"]["annotations"] = {GATED_BY: names} if names else {}
    del body["spec"]["suspend"]
    return body


def workload(runs, name):
    """The object that Kueue makes for a Job or JobSet, or an empty one."""
    return next((one for one in runs.api.list(runs.ns, "workloads") if one["metadata"]["ownerReferences"][0]["name"] == name), {})


def until_gated(runs, name):
    runs.until(f"Kueue leaves {name} alone", lambda: any(
        (one["type"], one["reason"]) == ("QuotaReserved", "AdmissionGated") for one in workload(runs, name).get("status", {}).get("conditions", [])))


def warnings(runs, name):
    return [f"{one['reason']}: {one['message']}" for one in runs.api.list(runs.ns, "events")
            if one["type"] == "Warning" and one["involvedObject"]["name"] == name and one["source"].get("component") == "konductor-jobs"]


def test_the_manifest_of_the_page_waits_for_its_permit_and_runs(runs):
    *setup, manifest = manifest_of("kueue.md")
    runs.world.kubectl("-n", runs.ns, "apply", "-f", "-", input="\n---\n".join(map(json.dumps, setup)))
    holder = job("holder", UNTIL_TOLD)
    holder["metadata"]["labels"] = {"sync.konductor.io/semaphore": "database"}
    runs.create(holder)
    runs.at_work("holder")
    said = runs.world.kubectl("-n", runs.ns, "apply", "-f", "-", input=json.dumps(manifest)).stderr
    assert "Kueue" not in said
    runs.until_waiting(runs.know(manifest))
    until_gated(runs, "export")

    runs.end("holder")
    runs.succeed("export")
    runs.until_no_permit_is_left()
    assert not warnings(runs, "export")


@BOTH_TYPES
def test_it_reserves_no_quota_while_it_waits_for_its_permit(queue, make):
    queue.create(job("holder", UNTIL_TOLD))
    queue.at_work("holder")
    queue.until_waiting(*queue.create(queued(make("gated", BRIEF))))
    until_gated(queue, "gated")

    other = queued(job("other", UNTIL_TOLD), names="")
    other["metadata"]["labels"] = {QUEUE_LABEL: "team"}
    queue.create(other)
    queue.at_work("other")  # with the only quota

    queue.end("holder")
    queue.until("Konductor has removed its name", lambda: GATED_BY not in queue.get("gated")["metadata"]["annotations"])
    queue.until_waiting(*queue.create(job("rival", BRIEF)))
    assert queue.get("gated")["spec"]["suspend"] and not queue.pods("gated")
    queue.end("other")
    queue.succeed("gated", "rival")
    assert queue.span("gated")[1] < queue.span("rival")[0]
    queue.until_no_permit_is_left()
    assert not warnings(queue, "gated")


@BOTH_TYPES
def test_an_eviction_keeps_the_permit_and_it_runs_again(queue, make):
    queue.create(queued(make("gated", UNTIL_TOLD)))
    first = queue.at_work("gated")
    held = set(queue.permits())
    queue.until_waiting(*queue.create(job("rival", BRIEF)))

    queue.api.patch(queue.ns, "localqueues", "team", {"spec": {"stopPolicy": "HoldAndDrain"}})
    queue.until("Kueue has evicted it", lambda: not queue.pods("gated") and not has_condition(workload(queue, "gated"), "QuotaReserved"))
    # A Job that people suspend right after its start loses its permit after ten seconds.
    with pytest.raises(AssertionError, match="not within"):
        queue.until("the rival has a Pod", lambda: queue.pods("rival"), timeout=12)

    queue.api.patch(queue.ns, "localqueues", "team", {"spec": {"stopPolicy": "None"}})
    assert queue.at_work("gated") != first
    assert held <= set(queue.permits()) and not queue.pods("rival")
    queue.end("gated")
    queue.succeed("gated", "rival")
    queue.until_no_permit_is_left()
    assert not warnings(queue, "gated")


def test_only_konductor_removes_its_name_and_it_leaves_other_names(queue):
    queue.create(job("holder", UNTIL_TOLD))
    queue.at_work("holder")
    queue.until_waiting(*queue.create(queued(job("gated", BRIEF), f"example.com/budget, {OUR_NAME}, example.com/review")))
    with pytest.raises(ApiError, match="would let Kueue start it too early"):
        queue.patch("gated", {"metadata": {"annotations": {GATED_BY: None}}})

    queue.end("holder")
    queue.until("Konductor has removed its name", lambda: OUR_NAME not in queue.get("gated")["metadata"]["annotations"][GATED_BY])
    assert queue.get("gated")["metadata"]["annotations"][GATED_BY].replace(" ", "") == "example.com/budget,example.com/review"
    queue.patch("gated", {"metadata": {"annotations": {GATED_BY: None}}})
    queue.succeed("gated")
    queue.until_no_permit_is_left()


def test_without_our_name_a_job_is_refused_and_a_restored_one_gets_a_warning(queue):
    ungated = queued(job("ungated", UNTIL_TOLD), names="")
    with pytest.raises(ApiError, match=f"{GATED_BY}: {OUR_NAME}"):
        queue.create(ungated)
    queue.create(restored(ungated))
    queue.at_work("ungated")
    queue.until("it has the Warning", lambda: any(one.startswith("ManagedByKueue") and GATED_BY in one for one in warnings(queue, "ungated")))
    assert not queue.permits()
    with pytest.raises(ApiError, match="cannot add admission gate after creation"):
        queue.patch("ungated", {"metadata": {"annotations": {GATED_BY: OUR_NAME}}})


@pytest.mark.parametrize("kueue", [False], indirect=True, ids=["off"])
def test_without_the_feature_kueue_starts_it_and_it_gets_a_warning(queue):
    queue.create(job("holder", UNTIL_TOLD))
    queue.at_work("holder")
    queue.create(queued(job("gated", UNTIL_TOLD)))
    queue.at_work("gated")
    queue.until("it has the Warning", lambda: any(one.startswith("ManagedByKueue") and "AdmissionGatedBy" in one for one in warnings(queue, "gated")))
    queue.end("holder")
    queue.end("gated")
    queue.succeed("holder", "gated")
    queue.until_no_permit_is_left()
