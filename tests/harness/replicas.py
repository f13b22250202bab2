"""Several operators that elect a leader."""
import contextlib

from harness.world import Operator, wait_for

LOCK = "/apis/coordination.k8s.io/v1/namespaces/{}/leases/konductor"


def holder(world, ns):
    status, lock = world.api.request("GET", LOCK.format(ns), expect_ok=False)
    return lock["spec"].get("holderIdentity", "") if status == 200 else ""


@contextlib.contextmanager
def replicas(world, ns, count):
    """By identity, as the lock names them."""
    made = {f"op-{number}": Operator(world, "--leader-elect", "--leader-elect-namespace", ns, "--identity", f"op-{number}")
            for number in range(count)}
    try:
        for replica in made.values():
            replica.start()
        wait_for("one of them leads", lambda: holder(world, ns) in made)
        yield made
    finally:
        for replica in made.values():
            replica.kill()
