"""One operation on each kind through each interface, with a small and a large input. Its measures hold on a noisy machine."""
from __future__ import annotations

import contextlib
import dataclasses
import itertools
import os
import resource
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from base import Failure
from figures import Figure
from harness import go_sdk
from harness.gated_pods import OURS, gated_pod
from harness.jobs import job, node_exists
from harness.requests_seen import requests_seen
from harness.rounds import Counting, through
from harness.transitions import watched
from harness.usage import cpu_seconds
from harness.world import ROOT, World, wait_for
from interface_inputs import INPUTS, NAME, Input, behind_crowd
from peer_line import Object
from rig import Rig, scenario
from sdks import python_environment
from spawned import kondctl

SCENARIO = "interfaces"
CROWD = 1000
REPEATS = 3
QUIET_SECONDS = 0.3
POD_CLAIM_DELAY = 1.0  # seconds after which `konductor pods` deletes the claim of a finished Pod
KEYS = (f"work-{number}" for number in itertools.count())  # a Once runs each key only once


@dataclasses.dataclass(frozen=True)
class Controllers:
    pids: list[int]
    seen: list[tuple[str, str]]  # the method and the path of each of their requests

    def cpu_ms(self) -> float:
        return 1000 * sum(map(cpu_seconds, self.pids))

    def requests(self, ns: str) -> int:
        return sum(f"/namespaces/{ns}/" in path for _, path in list(self.seen))

    def until_quiet(self, ns: str) -> None:
        def is_quiet() -> bool:
            before = self.requests(ns)
            time.sleep(QUIET_SECONDS)
            return self.requests(ns) == before
        wait_for("the controllers have stopped writing", is_quiet, 300)


@contextlib.contextmanager
def controllers(world: World) -> Iterator[Controllers]:
    with (requests_seen(world) as (kubeconfig, seen), world.operator(kubeconfig=kubeconfig) as operator,
          world.operator("jobs", kubeconfig=kubeconfig, log_name="jobs.log") as jobs,
          world.operator("pods", "--allow-unconfined", kubeconfig=kubeconfig, log_name="pods.log") as pods):
        yield Controllers([one.process.pid for one in (operator, jobs, pods)], seen)


def client_command(world: World, interface: str, kind: str, ns: str, kubeconfig: Path) -> list[str | Path]:
    flags = [f"--namespace={ns}", *([f"--key={next(KEYS)}"] if kind == "once" else [])]
    if interface != "kondctl":
        holder = [sys.executable, ROOT / "sdk/conformance/holders/python.py"] if interface == "Python" else [go_sdk.holder()]
        return [*holder, f"--kind={kind}", "--wait", *flags, NAME]
    words = ["wait", NAME, *flags] if INPUTS[kind].is_only_awaited else ["run", NAME, "--wait", *flags, "--", "true"]
    return list(kondctl(world, kind, *words, kubeconfig=kubeconfig))


def run_client(world: World, interface: str, kind: str, ns: str, kubeconfig: Path) -> None:
    environment = {**os.environ, **python_environment(world), "KUBECONFIG": str(kubeconfig)}
    done = subprocess.run(client_command(world, interface, kind, ns, kubeconfig), check=False, env=environment,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
    if done.returncode != 0:
        raise Failure(f"{kind} through {interface}: exit {done.returncode}: {done.stderr}")


def run_workload(world: World, interface: str, kind: str, ns: str) -> None:
    """Returns when the workload's Pod has ended, and the controller has had time to delete its claim."""
    name = next(KEYS)
    needs = {OURS + ("after" if INPUTS[kind].is_only_awaited else "for"): f"{kind}/{NAME}", **({OURS + "key": name} if kind == "once" else {})}
    with watched(world, ns, "pods") as pods, watched(world, ns, "jobs") as jobs:
        def runnable() -> list[Object]:
            return [pod for _, _, pod in list(pods.events) if pod["metadata"]["name"].startswith(name) and "schedulingGates" not in pod["spec"]]
        if interface == "Job":
            world.api.create(ns, "jobs", job(name, {OURS + "wait": "true"}, needs))
        else:
            world.api.create(ns, "pods", gated_pod(name, OURS + "wait", annotations=needs))
        world.api.end_pod(ns, wait_for(f"{interface} {name} starts under {kind}", runnable)[0]["metadata"]["name"])
        if interface == "Job":
            wait_for(f"Job {name} is complete", lambda: any("completionTime" in one["status"] for _, _, one in list(jobs.events)))
    time.sleep(POD_CLAIM_DELAY)


def children_cpu_ms() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (used.ru_utime + used.ru_stime)


def measure(world: World, running: Controllers, ns: str, kind: str, interface: str, in_turn: Callable[[], contextlib.AbstractContextManager[None]]) -> dict[str, float]:
    """Returns the cells of one row. A workload has no client, and so no round trips of its own."""
    is_client = interface not in ("Job", "Pod")
    cells: dict[str, float] = {}
    own_requests = 0
    if is_client:
        with through(Counting, world) as (kubeconfig, proxy), in_turn():
            run_client(world, interface, kind, ns, kubeconfig)
        cells["round trips"], own_requests = proxy.rounds, len(proxy.requests)
        running.until_quiet(ns)
    samples = []
    for _ in range(REPEATS):
        before = running.requests(ns), children_cpu_ms(), running.cpu_ms()
        with in_turn():
            if is_client:
                run_client(world, interface, kind, ns, world.kubeconfig)
            else:
                run_workload(world, interface, kind, ns)
        running.until_quiet(ns)
        samples.append((running.requests(ns) - before[0], children_cpu_ms() - before[1], running.cpu_ms() - before[2]))
    requests, client_cpu, controllers_cpu = map(statistics.median, zip(*samples, strict=True))
    return {**cells, "requests": own_requests + requests, **({"client's CPU": client_cpu} if is_client else {}), "controllers' CPU": controllers_cpu}


def measure_input(rig: Rig, running: Controllers, kind: str, given: Input, crowd: int) -> None:
    world, ns = rig.world, rig.namespace()
    given.create(world, ns, crowd)
    time.sleep(1.1)  # a claim that is not newer than its primitive, in whole seconds, costs a write more
    running.until_quiet(ns)

    def in_turn() -> contextlib.AbstractContextManager[None]:
        return behind_crowd(world, ns, given.blocking) if crowd and given.blocking else contextlib.nullcontext()

    for interface in ("kondctl", "Python", "Go", "Job", "Pod"):
        if (kind, interface) == ("once", "Pod"):  # a scheduling gate cannot skip a Pod
            continue
        for column, value in measure(world, running, ns, kind, interface, in_turn).items():
            rig.add(Figure(SCENARIO, f"{SCENARIO}, {column}: {kind}, {interface}, {'large' if crowd else 'small'}", value,
                           "ms" if column.endswith("CPU") else "", digits=0))


@scenario(cluster="own", needs_driver=False)
def interfaces(rig: Rig) -> None:
    go_sdk.holder()  # builds it now, and not within a measurement
    node_exists(rig.world)
    with controllers(rig.world) as running:
        for crowd in (0, rig.claims or CROWD):
            for kind, given in INPUTS.items():
                measure_input(rig, running, kind, given, crowd)
