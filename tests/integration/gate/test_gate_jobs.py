"""Gates and the real Job controller: the verdict is the one of the Job's own conditions, with a Gate and with `kondctl gate wait --for`."""
import pytest
from harness.client import end_of, kondctl, until_said
from harness.gates import a_job, end_pod, end_pods, gate, shown, status
from harness.kinds import semaphore
from harness.participants import index_of, pods_of
from harness.world import Operator, World, wait_for


@pytest.mark.waits
@pytest.mark.long
def test_a_job_that_failed_once_and_then_completes_opens_it(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "gates", gate("g", {"job": "load"}))
    a_job(world, ns, "load", backoffLimit=1)
    first, = pods_of(world, ns, "load", 1)
    end_pod(world, ns, first, "Failed")
    second, = pods_of(world, ns, "load", 1, [first["metadata"]["uid"]])
    wait_for("the Job counts the failure", lambda: world.api.get(ns, "jobs", "load")["status"].get("failed") == 1)
    assert status(world, ns)["phase"] == "Waiting"
    end_pod(world, ns, second, "Succeeded")
    shown(world, ns, phase="Open")


def test_it_waits_for_a_suspended_job_that_then_meets_its_success_policy(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "gates", gate("g", {"job": "train"}))
    a_job(world, ns, "train", suspend=True, completions=3, parallelism=3, completionMode="Indexed",
          successPolicy={"rules": [{"succeededIndexes": "0"}]})
    wait_for("it says that the Job is suspended", lambda: "suspended" in status(world, ns).get("message", ""))
    assert status(world, ns)["phase"] == "Waiting"
    world.api.patch(ns, "jobs", "train", {"spec": {"suspend": False}})
    end_pod(world, ns, min(pods_of(world, ns, "train", 3), key=index_of), "Succeeded")
    shown(world, ns, phase="Open")
    assert world.api.get(ns, "jobs", "train")["status"]["succeeded"] == 1


def test_kondctl_waits_for_jobs_without_a_gate_and_without_an_operator(world: World) -> None:
    def waiting_for(*jobs: str):
        return world.start_kondctl("gate", "wait", *(f"--for=job/{name}=Complete" for name in jobs), "--timeout=10m", "-n", ns)

    with world.namespace() as ns:
        for name in ("first", "second", "broken"):
            a_job(world, ns, name, backoffLimit=0)
        with waiting_for("first", "second") as both, waiting_for("second", "broken") as failing:
            until_said(both, "Job first")
            end_pods(world, ns, "first")
            end_pods(world, ns, "broken", phase="Failed")
            code, _, said = end_of(failing)
            assert code == 7 and "Job broken failed: BackoffLimitExceeded" in said, said
            assert both.poll() is None, "the second Job still runs"
            end_pods(world, ns, "second")
            assert end_of(both)[0] == 0
        assert world.api.list(ns, "gates") == []


def test_kondctl_creates_lists_and_shows_a_gate(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "semaphores", semaphore("q", 2))
    kondctl(world, ns, "gate", "create", "g", "--for", "job/load", "--for", "semaphore/q=2", "--timeout", "1h")
    spec = world.api.get(ns, "gates", "g")["spec"]
    assert (spec["conditions"], spec["timeout"]) == ([{"for": "job/load"}, {"for": "semaphore/q=2"}], "1h"), spec
    shown(world, ns, phase="Waiting", met="1/2")
    assert kondctl(world, ns, "gate", "list").stdout.splitlines()[1].split()[:3] == ["g", "1/2", "Waiting"]
    for command in (("status", "gate", "g"), ("gate", "status", "g")):
        said = kondctl(world, ns, *command).stdout
        assert all(words in said for words in ("Waiting", "there is no Job load", "semaphore/q=2")), said
