"""A plain Pod behind two scheduling gates: that of the real Kueue, and Konductor's."""
import pytest
from frameworks import on_host
from frameworks.runs import BRIEF, UNTIL_TOLD, job
from harness.gated_pods import opening_gates
from harness.kinds import phase
from harness.node import is_finished, pod, script, times

OURS = {"name": "semaphore.sync.konductor.io/q"}


@pytest.fixture
def kueue(world):
    with on_host.kueue(world):
        yield


@pytest.mark.usefixtures("kueue")
def test_a_plain_pod_waits_first_for_its_quota_and_then_for_its_permit(world, runs):
    api, ns = runs.api, runs.ns
    on_host.quota(world, ns, 1)
    has_the_quota = job("other", UNTIL_TOLD)
    has_the_quota["metadata"]["labels"] = {on_host.QUEUE_LABEL: "team"}
    runs.create(has_the_quota)
    runs.at_work("other")
    body = pod("both", [script(BRIEF)], schedulingGates=[OURS])
    body["metadata"]["labels"][on_host.QUEUE_LABEL] = "team"
    with opening_gates(world):
        api.create(ns, "pods", body)
        world.wait_for_pod(ns, "both", "names Kueue's gate",
                           lambda one: "kueue.x-k8s.io/admission" in one["metadata"].get("annotations", {}).get("sync.konductor.io/waiting", ""))
        assert not runs.permits()
        runs.create(job("holder", UNTIL_TOLD))
        runs.at_work("holder")

        runs.end("other")
        runs.until("the Pod waits for its permit", lambda: any(phase(one) == "Pending" for one in runs.permits().values()))
        assert api.get(ns, "pods", "both")["spec"]["schedulingGates"] == [OURS]
        runs.end("holder")
        assert phase(world.wait_for_pod(ns, "both", "has ended", is_finished)) == "Succeeded"
        assert runs.span("holder")[1] < times(world.logs(ns, "both"))[0]
        runs.until_no_permit_is_left()
