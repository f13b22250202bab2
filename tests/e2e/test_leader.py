"""docs/examples/leader-election.yaml as it stands: one of three replicas leads at any time, whatever becomes of the leader."""
import itertools
import signal
import time

from harness.node import Log, processes, send, state
from harness.samples import EXAMPLES
from harness.slowness import in_time
from harness.world import wait_for

NAME = "leader-election"
DELETED = 10
PATIENCE = 180


class Replicas:
    """The pods of the Deployment, with what each of their main containers writes while it leads."""

    def __init__(self, world, ns):
        self.world, self.ns, self.logs = world, ns, {}

    def follow(self):
        for one in self.world.pods(self.ns, app=NAME):
            if one["metadata"]["name"] not in self.logs and state(one) == "running":
                self.logs[one["metadata"]["name"]] = Log(self.world, self.ns, one["metadata"]["name"])
        return self.logs

    def terms(self):
        """Who led, in order: a name for each time that another one begins. Two that lead at once take turns here."""
        lines = sorted((time, name) for name, log in self.follow().items() for time in log.times())
        return [name for name, _ in itertools.groupby(name for _, name in lines)]

    def close(self):
        for log in self.logs.values():
            log.close()


def test_one_replica_leads_at_a_time_however_often_the_leader_is_deleted(world, ns):
    world.kubectl("apply", "-n", ns, "-f", str(EXAMPLES / f"{NAME}.yaml"))
    replicas = Replicas(world, ns)
    try:
        for number in range(1, DELETED + 1):
            wait_for(f"leader {number}", lambda number=number: len(replicas.terms()) == number and len(replicas.logs) >= number + 2, PATIENCE, 0.2)
            world.api.delete(ns, "pods", replicas.terms()[-1])
        terms = wait_for("the last one leads", lambda: len(found := replicas.terms()) > DELETED and found, PATIENCE, 0.2)
        assert len(terms) == len(set(terms)) == DELETED + 1, f"two led at once: {terms}"
        world.kondctl("lease", "step-down", NAME, "-n", ns, check=True)
        terms = wait_for("another one leads after a step-down", lambda: len(found := replicas.terms()) > DELETED + 1 and found, PATIENCE, 0.2)
        assert len(terms) == DELETED + 2, f"two led at once: {terms}"
        transitions = world.api.get(ns, "leases", NAME)["status"]["transitions"]
        print(f"      {len(terms)} leaders, one after the other; the Lease counts {transitions} changes")
        assert transitions == DELETED + 1
    except AssertionError as failure:
        raise AssertionError(f"{failure}\n{world.describe(ns)}") from None
    finally:
        replicas.close()


def test_the_next_leader_follows_within_the_ttl_when_the_leader_is_cut_off(world, ns):
    """A frozen sidecar looks to the operator like one on a node that is cut off: its Pod stays, and it renews nothing."""
    world.kubectl("apply", "-n", ns, "-f", str(EXAMPLES / f"{NAME}.yaml"))
    replicas = Replicas(world, ns)
    try:
        wait_for("one leads, and the others wait", lambda: replicas.terms() and len(world.api.list(ns, "leaserequests")) == 3, PATIENCE, 0.2)
        ttl = int(world.api.get(ns, "leases", NAME)["spec"]["ttl"].removesuffix("s"))
        sidecar = processes(world.api.get(ns, "pods", replicas.terms()[0]), "elect", "kondctl")
        send(signal.SIGSTOP, sidecar)
        cut = time.monotonic()
        try:
            terms = wait_for("the next one leads", lambda: len(found := replicas.terms()) > 1 and found, PATIENCE, 0.2)
            took = time.monotonic() - cut
        finally:
            send(signal.SIGCONT, sidecar)
        print(f"      the next leader followed after {took:.1f} s, with a TTL of {ttl} s")
        assert len(terms) == 2, f"two led at once: {terms}"
        in_time(took < ttl + 2, f"the next leader followed after {took:.1f} s")
    finally:
        replicas.close()
