"""How many grants a second, and how close to the ideal a queue of work comes."""
import math
import statistics
import threading
import time

from figures import RATIO, Figure
from harness.usage import cpu_seconds
from latency import free_semaphore
from rig import scenario
from spawned import kondctl, run


@scenario()
def grants(rig, blocks=3, number=1000):
    """1,000 wait, one patch raises the limit; against as many status patches, as many at a time as the operator sends."""
    raw, ours, cpu = [], [], []
    for _ in range(blocks):
        line = rig.drive("raw-patches", rig.namespace(), number=number)[-1]
        raw.append(line["number"] / line["seconds"])
        rig.clear()
        with rig.operator() as operator:
            used = {}
            line = rig.drive("grants", rig.namespace(), number=number,
                             on_line=lambda line: used.update({line["at"]: cpu_seconds(operator.process.pid)}))[-1]
        ours.append(line["number"] / line["seconds"])
        cpu.append(used["end"] - used["begin"])
        rig.clear()
    each = [a / b for a, b in zip(ours, raw)]
    rig.add(Figure("grants", "raw status patches", statistics.median(raw), "/s", 0, note=f"{min(raw):.0f} to {max(raw):.0f}"),
            Figure("grants", "grants with 1,000 waiting", statistics.median(ours), "/s", 0, note=f"{min(ours):.0f} to {max(ours):.0f}"),
            Figure("grants", "grants / raw status patches", statistics.median(ours) / statistics.median(raw), RATIO, 2, 0.8, True,
                   note=f"blocks {min(each):.2f} to {max(each):.2f}"),
            Figure("grants", "operator: CPU of a grant", 1000 * statistics.median(cpu) / number, "ms", 2))


@scenario()
def makespan(rig, runs=3, workers=50, limit=3, seconds=1):
    """50 commands of a second through three permits: in `kondctl semaphore run`, and once between `acquire` and `release`."""
    ideal = math.ceil(workers / limit) * seconds
    with rig.operator():
        whole = [spanned(rig, workers, limit, work_in_run, seconds) for _ in range(runs)]
        parts = spanned(rig, workers, limit, work_between, seconds)
    median = statistics.median(whole)
    rig.add(Figure("makespan", f"{workers} × {seconds} s through {limit}, kondctl run", median, "s", 2, note=f"ideal {ideal} s"),
            Figure("makespan", "makespan / ideal", median / ideal, RATIO, 3, 1.05, note=f"{min(whole) / ideal:.3f} to {max(whole) / ideal:.3f}"),
            Figure("makespan", "the same with kondctl acquire and release / ideal", parts / ideal, RATIO, 3, note="a process more for each"))


def spanned(rig, workers, limit, work, seconds):
    """From the start of the first worker to the end of the last; all start at once."""
    ns, failed = free_semaphore(rig, limit), []

    def attempt(number):
        try:
            work(rig.world, ["q", "--holder", f"worker-{number}", "-n", ns, "-q"], seconds)
        except AssertionError as error:
            failed.append(error)

    threads = [threading.Thread(target=attempt, args=(number,)) for number in range(workers)]
    began = time.monotonic()
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failed:
        raise failed[0]
    return time.monotonic() - began


def work_in_run(world, common, seconds):
    run(*kondctl(world, "semaphore", "run", *common, "--wait", "--", "sleep", seconds))


def work_between(world, common, seconds):
    run(*kondctl(world, "semaphore", "acquire", *common, "--wait"))
    time.sleep(seconds)
    run(*kondctl(world, "semaphore", "release", *common))
