"""Gates: what it costs that they look at other objects."""
import contextlib
import json
import statistics
import subprocess
import time

from figures import RATIO, Figure
from harness.awaited_jobs import JOBS_PER_GATE, create_awaited_jobs, start_beside_gates
from harness.releases import PREVIOUS_VERSION, Release
from harness.usage import cpu_seconds
from harness.world import POOL, Operator, create_all, wait_for
from rig import scenario

POD = {"schedulerName": "nobody", "automountServiceAccountToken": False, "restartPolicy": "Never", "containers": [{"name": "main", "image": "none"}]}
OBJECTS = {  # the driver's `watch` follows the same types; nothing runs, and no controller changes them by itself for long
    "configmaps": {"apiVersion": "v1", "kind": "ConfigMap", "data": {"ready": "no"}},
    "serviceaccounts": {"apiVersion": "v1", "kind": "ServiceAccount"},
    "jobs": {"apiVersion": "batch/v1", "kind": "Job", "spec": {"suspend": True, "template": {"spec": POD}}},
    "pods": {"apiVersion": "v1", "kind": "Pod", "spec": POD},
}


def gate(name):
    """One condition for an object of each type."""
    ready = {"object": {"apiVersion": "v1", "kind": "ConfigMap", "name": name}, "field": {"path": "data.ready", "value": "yes"}}
    conditions = [ready, {"for": f"serviceaccount/{name}=Exists"}, {"job": name}, {"for": f"pod/{name}=Running"}]
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Gate", "metadata": {"name": name}, "spec": {"conditions": conditions}}


@scenario(cluster="own")
def gates(rig, number=500, rate=50, seconds=20):
    """500 Gates look at 2,000 objects, which change 50 times a second: first in what no Gate reads, then so that conditions are met."""
    names = [f"g{i:03d}" for i in range(number)]
    with rig.operator() as operator:
        ns = rig.namespace()
        for plural, body in OBJECTS.items():
            create_all(rig.world, ns, plural, [{**body, "metadata": {"name": name}} for name in names])
        api = rig.world.api
        wait_for("the Jobs are suspended", lambda: all(job.get("status") for job in api.list(ns, "jobs")), 120, every=1)
        before = rig.watches(*OBJECTS)
        create_all(rig.world, ns, "gates", [gate(name) for name in names])
        wait_for("all Gates know their objects",
                         lambda: all(one.get("status", {}).get("met") == "1/4" for one in api.list(ns, "gates")), 120, every=1)

        def touch(i):
            api.patch(ns, [*OBJECTS][i % 4], names[i // 4 % number], {"metadata": {"annotations": {"bench": str(i)}}})

        def turn(i):
            api.patch(ns, "configmaps", names[i % number], {"data": {"ready": "no" if i // number % 2 else "yes"}})

        with only_watching(rig, ns) as watcher:
            pids = {"operator": operator.process.pid, "watcher": watcher.pid}
            idle = shares(pids, seconds, rate, touch)
            busy = shares(pids, seconds, rate, turn)
        list(POOL.map(lambda name: api.delete(ns, "gates", name), names))
        with contextlib.suppress(AssertionError):  # the figure says what is left
            wait_for("their watches have ended", lambda: rig.watches(*OBJECTS) <= before, 30, every=0.5)
        left = rig.watches(*OBJECTS) - before
    what = f"{number} Gates on {4 * number:,} objects, {rate} changes a second"
    core = "% of a core"
    rig.add(Figure("gates", f"{what}: operator's CPU", idle["operator"], core, 2, note="no Gate reads what changes"),
            Figure("gates", "the same: a client that only watches these objects", idle["watcher"], core, 2),
            Figure("gates", "gates: CPU / a client that only watches", idle["operator"] / idle["watcher"], RATIO, 2),
            Figure("gates", "the same, operator's CPU where each change meets a condition or ends that", busy["operator"], core, 2,
                   note=f"a write of a Gate for each; the client: {busy['watcher']:.2f} %"),
            Figure("gates", "watches left after the last Gate", left, digits=0, limit=0))


@scenario(cluster="own", needs_driver=False)
def gates_start(rig, number=50, rounds=3):
    """The operator starts beside 50 Gates of one namespace, each of which waits for 64 Jobs. It takes turns with that of the previous release."""
    world, ns = rig.world, rig.namespace()
    previous = Release(world, "--optimized")
    create_awaited_jobs(world, ns, number)
    starts = {"operator": [], PREVIOUS_VERSION: []}
    for _ in range(rounds):
        previous.apply_manifests()
        starts[PREVIOUS_VERSION].append(start_beside_gates(world, ns, number, previous.operator()))
        world.apply_manifests()
        world.wait_until_served()
        starts["operator"].append(start_beside_gates(world, ns, number, Operator(world)))
    what = f"start beside {number} Gates with {JOBS_PER_GATE} Jobs each"
    for name, target in (("operator", 100), (PREVIOUS_VERSION, None)):
        seconds = [start.seconds for start in starts[name]]
        rig.add(Figure("gates-start", f"{what}, until the last Gate has its answer: {name}", statistics.median(seconds), "s",
                       note=f"n = {rounds}, {min(seconds):.1f} to {max(seconds):.1f}"),
                Figure("gates-start", f"{what}, lists of Jobs: {name}, at most", max(start.lists for start in starts[name]), digits=0, limit=target))


@contextlib.contextmanager
def only_watching(rig, ns):
    """The process of the driver that does so."""
    process = subprocess.Popen([str(rig.driver), "watch", f"--kubeconfig={rig.world.kubeconfig}", f"--namespace={ns}"], stdout=subprocess.PIPE, text=True)
    try:
        assert json.loads(process.stdout.readline())["at"] == "ready"
        yield process
        assert process.poll() is None, f"the driver ended with {process.returncode}"
    finally:
        process.terminate()
        process.wait()
        process.stdout.close()


def shares(pids, seconds, rate, change):
    """The percent of a core that each process uses while change(0), change(1) and so on come at that rate."""
    began, before = time.monotonic(), {name: cpu_seconds(pid) for name, pid in pids.items()}
    sent = []
    for i in range(seconds * rate):
        time.sleep(max(0.0, began + i / rate - time.monotonic()))
        sent.append(POOL.submit(change, i))
    for one in sent:
        one.result()
    took = time.monotonic() - began
    return {name: 100 * (cpu_seconds(pid) - before[name]) / took for name, pid in pids.items()}
