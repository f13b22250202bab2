"""The API server serves three requests at a time, and answers all others with 429."""
import time
from datetime import datetime

import pytest
from harness.credentials import until_access, user
from harness.gated_pods import gated_pod
from harness.jobs import job
from harness.kinds import permit, phase, semaphore
from harness.pods import pod_exists
from harness.python_sdk import Program, Stage
from harness.seats import three_seats, throttled
from harness.world import create_all, wait_for

pytestmark = [pytest.mark.long, pytest.mark.alone]
NAMES = [f"one-{number}" for number in range(40)]


@pytest.fixture
def limited(world, ns):
    """The kubeconfig of a user who may do everything, but is not exempt from priority and fairness."""
    world.kubectl("create", "clusterrolebinding", ns, "--clusterrole=cluster-admin", f"--user={ns}")
    until_access(world, ns, ns, "list", "pods")
    yield user(world, ns)
    world.kubectl("delete", "clusterrolebinding", ns)


@pytest.mark.parametrize(("words", "plural", "make", "is_served"), [
    ((), "permits", lambda name: permit(name, "q"), lambda one: phase(one) == "Granted"),
    (("jobs",), "jobs", job, lambda one: not one["spec"]["suspend"]),
    (("pods", "--allow-unconfined"), "pods", lambda name: gated_pod(name, "semaphore.sync.konductor.io/q"),
     lambda one: "schedulingGates" not in one["spec"]),
], ids=["operator", "jobs", "pods"])
def test_a_controller_serves_all_and_keeps_its_lease(world, ns, limited, request, words, plural, make, is_served):
    if words:
        request.getfixturevalue("operator")
    pod_exists(world, ns)
    world.api.create(ns, "semaphores", semaphore("q", len(NAMES)))
    create_all(world, ns, plural, map(make, NAMES))
    elected = "--leader-elect", "--leader-elect-namespace", ns
    with three_seats(world) as rejected, world.operator(*words, *elected, kubeconfig=limited) as program:
        began = time.monotonic()

        def served():
            return sum(map(is_served, world.api.list(ns, plural)))
        wait_for(lambda: f"all are served, not only {served()}", lambda: served() == len(NAMES), 60 if words else 30, every=0.5)
        print(f"all were served after {time.monotonic() - began:.1f} s")
        leases = world.api.request("GET", f"/apis/coordination.k8s.io/v1/namespaces/{ns}/leases")["items"]
        acquired, created = map(datetime.fromisoformat, (leases[0]["spec"]["acquireTime"], leases[0]["metadata"]["creationTimestamp"]))
        assert (acquired - created).total_seconds() < 4, "it lost its Lease, and acquired it again"
        at_least = rejected()
        wait_for(lambda: f"it counts {at_least} 429s, not only {throttled(program)}", lambda: throttled(program) >= at_least)


def test_holders_of_one_kondctl_serve_get_keep_and_release_their_permits(world, ns, operator, limited, monkeypatch):
    quota = Stage(world, ns, monkeypatch).semaphore("q", permits=len(NAMES))
    quota.edit(ttl="30s")
    with three_seats(world), Program(f"""
        everybody = asyncio.Barrier({len(NAMES)})

        @kondctl.semaphore("q", kubeconfig="{limited}", namespace="{ns}")
        async def hold():
            await everybody.wait()
            await asyncio.sleep(21)  # work stops sooner without a renewal

        async def main():
            await asyncio.gather(*(hold() for _ in range(everybody.parties)))

        asyncio.run(main())
    """) as program:
        program.end()
    assert quota.claims() == []
