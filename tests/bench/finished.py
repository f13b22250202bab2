"""Memory beside workloads that have finished, and that have nothing to do with Konductor."""
from __future__ import annotations

import time

from figures import Figure
from harness.controllers import Workflow
from harness.finished_workflows import create_finished, install_workflows
from harness.gates import gate, shown
from harness.usage import memory_mb
from harness.world import Operator, World, wait_for
from rig import Rig, scenario

PATIENCE = 900  # seconds; enough for the development build
MOST_MB = 100


def peak_and_present_mb(pid: int) -> tuple[float, float]:
    """Resident memory of the process without its children, which parse no list."""
    return memory_mb([pid], "status", "VmHWM"), memory_mb([pid], "status", "VmRSS")


def kondctl_peak_mb(world: World, *arguments: str) -> float:
    """Looks while it runs: the peak that wait4() reports includes this Python, from before the exec."""
    peak = 0.0
    with world.start_kondctl(*arguments, piped=False) as process:
        while process.poll() is None:
            peak = max(peak, peak_and_present_mb(process.pid)[0])
            time.sleep(0.005)
    assert process.returncode == 0, f"kondctl {' '.join(arguments)}: exit code {process.returncode}"
    return peak


def start_jobs(world: World, beside: str) -> Figure:
    program, began = Operator(world, "jobs", "--workloads", "workflow", log_name="jobs.log"), time.monotonic()
    try:
        wait_for("konductor jobs is ready", program.start(ready=False).is_ready, PATIENCE, every=0.2)
        # It is also ready if it has given up the list of a type.
        assert not [line for line in program.lines if "workflows.argoproj.io" in line], program.lines
        peak, present = peak_and_present_mb(program.process.pid)
    finally:
        program.kill()
    return Figure("finished", f"konductor jobs: peak memory at its start, {beside}", peak, "MB", limit=MOST_MB,
                  note=f"ready after {time.monotonic() - began:.0f} s, then {present:.0f} MB")


@scenario(cluster="own")
def finished(rig: Rig, number: int = 2000, size: int = 100_000) -> None:
    """The peak resident memory of each program that lists Workflows."""
    world, ns = rig.world, rig.namespace()
    install_workflows(world)
    create_finished(world, ns, number, size)
    rig.add(start_jobs(world, f"beside {number:,} finished Workflows of {size // 1000} kB"))
    with rig.operator() as operator:
        # More names than get a watch each, so the operator lists all Workflows of the namespace.
        awaited = [{"object": {"apiVersion": Workflow.api_version, "kind": Workflow.kind(), "name": f"done-{one}"}} for one in range(10)]
        world.api.create(ns, "gates", gate("g", *awaited))
        shown(world, ns, timeout=PATIENCE, phase="Open")
        peak, present = peak_and_present_mb(operator.process.pid)
        rig.add(Figure("finished", "operator: peak memory with a Gate on ten of them", peak, "MB", limit=MOST_MB, note=f"then {present:.0f} MB"))
    rig.add(Figure("finished", "kondctl why: peak memory beside them", kondctl_peak_mb(world, "-n", ns, "why", "workflow/done-0"), "MB", limit=MOST_MB))
