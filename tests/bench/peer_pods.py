"""Single Pods behind a gate of Konductor: beside Kueue's plain Pods, and beside Argo's semaphore on a template."""
from __future__ import annotations

import concurrent.futures
import dataclasses
import functools
import json
import statistics
from collections.abc import Callable

import peer_jobs
import peer_workflows
from figures import RATIO, Figure
from frameworks import on_host
from gated import GATES, small_pod
from harness.gated_pods import opening_gates
from harness.usage import pss_mb
from peer_jobs import create_semaphore, erase
from peer_line import Contender, Line, Object, Sizes, has_succeeded, line
from peer_workflows import Settings, argo_line, config_map, install_argo, workflows_with
from rig import Rig

# A figure is called "TABLE, COLUMN: ROW". document.py makes the tables of docs/reference/benchmarks.md from these names.
SCENARIO = "gated-peers"
HANDOFF = "from the end of a Pod until the next may start"
TUNED_KUEUE: Object = {**peer_jobs.TUNED, "controller": {"groupKindConcurrency": {"Pod": 16, "Workload.kueue.x-k8s.io": 16}}}


def handoff_figure(rig: Rig, what: str, waiting: Line, count: int) -> Figure:
    samples = rig.keep(what, [waiting.pod_handoffs(count)])[0]
    return Figure(SCENARIO, what, statistics.median(samples), "ms", 0, note=f"n = {len(samples)}, {min(samples):.0f} to {max(samples):.0f}")


def measure_pods(rig: Rig, who: str, contender: Contender, pids: list[int], sizes: Sizes) -> None:
    name = f"plain Pods, {who}"
    with line(rig.world, rig.namespace(), contender, 3) as short:
        makespan = short.makespan(sizes.short)
    for waiting, row in ((sizes.handoffs, HANDOFF), (sizes.waiting, f"the same while {sizes.waiting} wait")):
        with line(rig.world, rig.namespace(), contender, 1) as many:
            queued = many.fill(waiting)
            rig.add(handoff_figure(rig, f"{name}: {row}", many, sizes.handoffs))
    rig.add(Figure(SCENARIO, f"{name}: {sizes.short} short Pods through a limit of 3", makespan, "s"),
            Figure(SCENARIO, f"{name}: until {sizes.waiting} new Pods are queued", queued, "s"),
            Figure(SCENARIO, f"{name}: the controllers' memory while these wait", sum(map(pss_mb, pids)), "MB", 0))


def measure_kueue(rig: Rig, sizes: Sizes) -> None:
    def manifest(name: str) -> Object:
        return {**small_pod(name), "metadata": {"name": name, "labels": {on_host.QUEUE_LABEL: "team"}}}

    for who, settings, queue in (("Kueue", {}, {}), ("Kueue, tuned", TUNED_KUEUE, {"queueingStrategy": "StrictFIFO"})):
        contender = Contender("pods", "workloads", None, has_succeeded, manifest, functools.partial(on_host.quota, rig.world, **queue))
        with on_host.kueue(rig.world, **settings) as controller:
            measure_pods(rig, who, contender, [controller.pid], sizes)
        erase(rig)


def parallel_steps(template: Object, limit: Callable[[str, int], None], count: int) -> Contender:
    """A Workflow with so many steps. `template` has the fields that limit them."""
    fan_out = {"name": "all", "steps": [[{"name": "step", "template": "main", "withSequence": {"count": str(count)}}]]}
    step = {"name": "main", "container": {"image": "none", "command": ["true"]}, **template}
    return dataclasses.replace(workflows_with({}, {"entrypoint": "all", "templates": [fan_out, step]}, "workflows", limit), pod_label=None)


def measure_steps(rig: Rig, sizes: Sizes) -> None:
    """With default settings Argo's semaphore mostly waits for timers. So the other lines run beside it, one after the other."""
    own = functools.partial(parallel_steps, peer_workflows.OWN_SEMAPHORE, lambda ns, limit: config_map(rig.world, ns, "limits", {"q": str(limit)}))
    gated = functools.partial(parallel_steps, {"podSpecPatch": json.dumps({"schedulingGates": GATES})}, functools.partial(create_semaphore, rig.world))

    def handoff(who: str, settings: Settings, steps: Callable[[int], Contender]) -> Figure:
        with argo_line(rig, settings, steps(sizes.handoffs + 1), 1) as one:
            one.create(1)
            return handoff_figure(rig, f"parallel steps, {who}: {HANDOFF}", one, sizes.handoffs)

    def makespan(who: str, settings: Settings, steps: Callable[[int], Contender]) -> Figure:
        with argo_line(rig, settings, steps(sizes.short), 3) as one:
            return Figure(SCENARIO, f"parallel steps, {who}: a Workflow with {sizes.short} short steps through a limit of 3", one.makespan(1), "s")

    default, tuned = peer_workflows.DEFAULT, peer_workflows.TUNED
    install_argo(rig.world)
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        slow = [pool.submit(measure, "Argo's semaphore", default, own) for measure in (handoff, makespan)]
        columns = [("Konductor", default, gated), ("Argo tuned, its semaphore", tuned, own), ("Argo tuned, Konductor", tuned, gated)]
        quick = [measure(*column) for column in columns for measure in (handoff, makespan)]
        rig.add(*(one.result() for one in slow), *quick)


def compare(rig: Rig, sizes: Sizes) -> None:
    measure_kueue(rig, sizes)
    gated = Contender("pods", "permits", None, has_succeeded, functools.partial(small_pod, schedulingGates=GATES),
                      functools.partial(create_semaphore, rig.world))
    with rig.operator() as operator, opening_gates(rig.world) as opener:
        measure_pods(rig, "Konductor", gated, [operator.process.pid, opener.process.pid], sizes)
        measure_steps(rig, sizes)
    values = {figure.what: figure.value for figure in rig.figures}
    for table, peer in (("plain Pods", "Kueue"), ("parallel steps", "Argo's semaphore")):
        share = values[f"{table}, Konductor: {HANDOFF}"] / values[f"{table}, {peer}: {HANDOFF}"]
        rig.add(Figure(SCENARIO, f"handoff of {table} / {peer}", share, RATIO, 3, limit=1, note="the peer has its default settings"))
