"""How long a whole `kondctl … run … -- true` takes, beside what people would use instead, and beside the previous release."""
import functools
import json
import statistics
import tempfile

from figures import latency, ratio
from harness.kinds import permit
from harness.releases import PREVIOUS_VERSION, Release
from latency import free_semaphore
from rig import scenario
from sdks import in_turns, kondctl_run
from spawned import kondctl, rounds_of, run


@scenario()
def command(rig, blocks=4, rounds=20):
    """A free permit taken, `true` run, the permit given back; and others that do that. They take turns, since the machine drifts."""
    floor, ours, lock, by_hand = [], [], [], []
    for _ in range(blocks):
        floor.append(rig.rounds("floor-acquire", rounds=rounds))
        lock.append(with_etcdctl(rig.world, rounds))
        rig.clear()
        with rig.operator():
            ns = free_semaphore(rig)
            ours.append(rounds_of(rounds, lambda: run(*kondctl(rig.world, "semaphore", "run", "q", "--wait", "-q", "-n", ns, "--", "true"))))
            by_hand.append(with_kubectl(rig.world, ns, rounds))
        rig.clear()
    for name, samples in (("command: floor of a grant", floor), ("command: kondctl semaphore run q -- true", ours),
                          ("command: etcdctl lock q true", lock), ("command: kubectl create, wait, delete", by_hand)):
        rig.keep(name, samples)
        rig.add(*latency("command", name, sum(samples, [])))
    allowed = [[2 * statistics.median(locked) + statistics.median(granted)] for locked, granted in zip(lock, floor)]
    rig.add(ratio("command", "kondctl run / (2 × etcdctl lock + floor)", ours, allowed, 1),
            ratio("command", "kondctl run / kubectl create, wait, delete", ours, by_hand, 0.5))
    beside_previous_release(rig, blocks, 3 * rounds)  # a difference of 3 % needs more samples


def beside_previous_release(rig, blocks, rounds):
    """Both programs take turns at each run, against the same operator."""
    previous = Release(rig.world, "--optimized")
    programs = kondctl(rig.world), (previous.program, "--plugin-dir", previous.plugins, "--kubeconfig", rig.world.kubeconfig)
    with rig.operator():
        ns = free_semaphore(rig)
        measured = [in_turns(rounds, *(functools.partial(kondctl_run, program, ns) for program in programs)) for _ in range(blocks)]
    ours, theirs = map(list, zip(*measured))
    for name, samples in (("command, in turns: kondctl run", ours), (f"command, in turns: {PREVIOUS_VERSION}", theirs)):
        rig.add(latency("command", name, sum(rig.keep(name, samples), []))[0])
    rig.add(ratio("command", f"kondctl run / {PREVIOUS_VERSION}", ours, theirs, 1.03))


def with_etcdctl(world, rounds):
    environment = world.etcd_environment()
    return rounds_of(rounds, lambda: run("etcdctl", "lock", "q", "true", env=environment))


def with_kubectl(world, ns, rounds):
    """A claim made and awaited by hand."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(permit("by-hand", "q"), file)
        file.flush()
        kubectl = ("kubectl", "--kubeconfig", world.kubeconfig, "-n", ns)

        def once():
            run(*kubectl, "create", "-f", file.name)
            run(*kubectl, "wait", "--for=jsonpath={.status.phase}=Granted", "permit/by-hand", "--timeout=30s")
            run("true")
            run(*kubectl, "delete", "permit/by-hand")
        return rounds_of(rounds, once)
