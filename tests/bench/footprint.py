"""What it costs to have it: CPU of waiting, pods that go, start of kondctl, sizes."""
import os
import pathlib
import statistics
import subprocess
import tarfile
import tempfile
import time

from harness import kinds
from harness.gates import gate
from harness.usage import cpu_seconds, family, pss_mb
from harness.world import BUILD, ROOT, wait_for
from figures import Figure, ratio
from rig import scenario
from latency import SETTLE_SECONDS


@scenario(cluster="own")
def idle(rig):
    """The memory of the operator and its children: without objects, and when each shipped plugin has decided."""
    objects = {"barriers": kinds.barrier("q", 2), "gates": gate("q", {"job": "load", "missing": "Pass"}),
               "windows": {"apiVersion": "sync.konductor.io/v1", "kind": "Window", "metadata": {"name": "q"}, "spec": {}},
               **{kind.plural: kind.primitive("q") for kind in (kinds.SEMAPHORE, kinds.LEASE, kinds.ONCE, kinds.POOL, kinds.RATE_LIMIT, kinds.RW_LOCK)}}
    with rig.operator() as operator:
        pid, ns, api = operator.process.pid, rig.namespace(), rig.world.api
        time.sleep(SETTLE_SECONDS)
        alone = pss_mb(pid)
        for plural, body in objects.items():
            api.create(ns, plural, body)
        wait_for("each object has a status", lambda: all(api.get(ns, plural, "q").get("status") for plural in objects))
        time.sleep(SETTLE_SECONDS)
        rig.add(Figure("idle", "operator: memory, idle, without objects", alone, "MB"),
                Figure("idle", f"the same, with an object of each of {len(objects)} plugins", pss_mb(pid), "MB", limit=25,
                       note=f"PSS of {len(family(pid))} processes"))


@scenario()
def waiting(rig, number=1000, settle=5, seconds=30):
    """The operator's CPU while 1,000 claims wait and nothing else happens."""
    with rig.operator() as operator:
        rig.drive("wait", rig.namespace(), number=number)
        time.sleep(settle)
        pid, began = operator.process.pid, time.monotonic()
        before = cpu_seconds(pid)
        time.sleep(seconds)
        used = 100 * (cpu_seconds(pid) - before) / (time.monotonic() - began)
    rig.add(Figure("waiting", f"operator: CPU while {number:,} wait", used, "% of a core", 2, 0.5, note=f"over {seconds} s"))


@scenario(cluster="own")
def pods(rig, blocks=3, number=300, others=10_000, rate=200):
    """300 claims' pods are force-deleted at once, while 10,000 other pods change; in turns with a stand-in that ends the claims."""
    ns, floor, ours = rig.namespace(), [], []
    rig.drive("others", ns, others=others)
    for _ in range(blocks):
        floor.append(pods_gone(rig, "floor-pods", ns, number, others, rate, steady=0))
        rig.drive("clear", ns)
        with rig.operator() as operator:
            ours.append(pods_gone(rig, "pods", ns, number, others, rate, steady=5, pid=operator.process.pid))
        rig.drive("clear", ns)
    median = statistics.median
    total, alone, deletes = (median(lines[at]["seconds"] for lines in of) for of, at in ((ours, "free"), (floor, "free"), (ours, "deleted")))
    delays = sum(rig.keep("pods: from the end of a pod", [lines["deleted"]["ms"] for lines in ours]), [])
    rig.add(Figure("pods", f"{number} pods gone at once: from the end of a pod to its claim free, at most", max(delays) / 1000, "s", 2, 3,
                   note=f"n = {len(delays)}, p50 {median(delays) / 1000:.2f} s"),
            Figure("pods", "pods gone: from the first deletion to the last claim", total, "s", 2, note=f"the deletions alone took {deletes:.2f} s"),
            Figure("pods", "floor: the same, without Konductor", alone, "s", 2),
            ratio("pods", "pods gone / floor", *([[lines["free"]["seconds"]] for lines in of] for of in (ours, floor)), 1.25),
            Figure("pods", "operator: CPU meanwhile", median(share(lines, "deleting", "window") for lines in ours), "% of a core"),
            Figure("pods", f"operator: CPU while {others:,} other pods change", median(share(lines, "steady", "deleting") for lines in ours),
                   "% of a core", 1, 10, note=f"{median(lines['end']['changes_per_second'] for lines in ours):.0f} changes a second"))


def pods_gone(rig, command, ns, number, others, rate, steady, pid=None):
    """What the driver said, by the moment, each with the CPU that the process had used by then."""
    said = {}
    rig.drive(command, ns, number=number, others=others, rate=rate, steady=f"{steady}s",
              on_line=lambda line: said.update({line["at"]: {**line, "cpu": pid and cpu_seconds(pid), "when": time.monotonic()}}))
    return said


def share(said, begin, end):
    return 100 * (said[end]["cpu"] - said[begin]["cpu"]) / (said[end]["when"] - said[begin]["when"])


@scenario(cluster="none")
def start(rig, runs=50):
    """From spawning `kondctl version` to its end."""
    program = str(BUILD / "bin/kondctl")
    quiet = [(os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)]
    times = []
    for _ in range(3 + runs):
        began = time.monotonic()
        status = os.waitpid(os.posix_spawn(program, [program, "version"], os.environ, file_actions=quiet), 0)[1]
        times.append(1000 * (time.monotonic() - began))
        if status != 0:
            raise AssertionError(f"kondctl version: {os.waitstatus_to_exitcode(status)}")
        time.sleep(0.01)
    note = f"n = {runs}, least {min(times):.1f} ms, {len(list((BUILD / 'lib/konductor/1').glob('*.so')))} plugins"
    rig.add(Figure("start", "kondctl version, p50", statistics.median(times[3:]), "ms", 1, 12, note=note))


@scenario(cluster="none")
def sizes(rig):
    """Of what is installed."""
    programs = [BUILD / "bin/konductor", BUILD / "bin/kondctl", *sorted((BUILD / "lib/konductor/1").glob("*.so"))]
    for program in programs:
        rig.add(Figure("sizes", f"size of {program.name}", program.stat().st_size / 1e6, "MB", 2))
    with tempfile.TemporaryDirectory(prefix="konductor-bench-") as folder:
        tar = pathlib.Path(folder, "image.tar.gz")
        made = subprocess.run([ROOT / "packaging/image", "--output", tar, "--bin", BUILD / "bin",
                               "--plugins", BUILD / "lib/konductor/1"], capture_output=True, text=True)
        if made.returncode != 0:
            print(f"no size of the image: {made.stderr.strip()}")
            return
        with tarfile.open(tar) as archive:
            layers = [tarfile.open(fileobj=archive.extractfile(name)) for name in archive.getnames() if name.endswith(".tar")]
            unpacked = sum(entry.size for layer in layers for entry in layer)
        rig.add(Figure("sizes", "size of the image, compressed", tar.stat().st_size / 1e6, "MB", 1),
                Figure("sizes", "size of the image, unpacked", unpacked / 1e6, "MB", 1, 55))
