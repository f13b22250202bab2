"""How long nobody leads after a leader has gone: a Lease of Konductor against client-go's leader election."""
import signal
import statistics
import subprocess
import time

from figures import RATIO, Figure, latency
from harness.world import POOL
from rig import scenario
from spawned import kondctl

PATIENCE = 60  # seconds


@scenario()
def election(rig, killed=7, ended=10):
    """Two contend, each in a process of its own and in no Pod; the leader is killed, or told to end. Both kinds side by side."""
    with rig.operator():
        ns = rig.namespace()
        rig.world.api.create(ns, "leases", {
            "apiVersion": "sync.konductor.io/v1", "kind": "Lease", "metadata": {"name": "election"}, "spec": {"ttl": "15s"}})
        contests = {"Lease": lambda name: kondctl(rig.world, "lease", "run", "election", "--wait", "-q", "-n", ns, "--holder", name,
                                                  "--", "sh", "-c", "echo leads; exec sleep 1000"),
                    "client-go": lambda name: (rig.driver, "elect", f"--kubeconfig={rig.world.kubeconfig}", f"--namespace={ns}", f"--identity={name}")}
        for how, with_signal, rounds in (("killed", signal.SIGKILL, killed), ("told to end", signal.SIGTERM, ended)):
            running = {who: POOL.submit(gaps, contend, with_signal, rounds) for who, contend in contests.items()}
            samples = {who: future.result() for who, future in running.items()}
            for who, gap in samples.items():
                rig.add(*latency("election", f"election: leader {how}, {who}", gap)[:1])
            ours, theirs = statistics.median(samples["Lease"]), statistics.median(samples["client-go"])
            rig.add(Figure("election", f"election: leader {how}, Lease / client-go", ours / theirs, RATIO, 2, limit=1))


def gaps(contend, with_signal, rounds):
    """The milliseconds from the end of each leader until the next one leads."""
    leader, times = Contender(contend("0")), []
    leader.until_it_leads()
    try:
        for number in range(1, rounds + 1):
            follower = Contender(contend(str(number)))
            time.sleep(2 + number % 5 * 0.7)  # it waits by now; and no two rounds meet the same moment between renewals
            began = time.monotonic()
            leader.end(with_signal)
            leader = follower
            leader.until_it_leads()
            times.append(1000 * (time.monotonic() - began))
    finally:
        leader.end(signal.SIGTERM)
    return times


class Contender:
    """A process that prints a line as soon as it leads."""

    def __init__(self, command):
        self.process = subprocess.Popen([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, start_new_session=True)

    def until_it_leads(self):
        if not POOL.submit(self.process.stdout.readline).result(PATIENCE):
            raise AssertionError(f"{self.process.args[0]} ended, and never led")

    def end(self, with_signal):
        self.process.send_signal(with_signal)
        self.process.wait(PATIENCE)
        self.process.stdout.close()
