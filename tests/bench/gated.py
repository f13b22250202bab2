"""Pods that wait behind a scheduling gate: how soon the next gate opens, and what thousands of them cost."""
from __future__ import annotations

import itertools
import json
import time
from typing import Any

from figures import Figure, latency, ratio
from finished import MOST_MB, peak_and_present_mb
from harness.gated_pods import opening_gates
from harness.transitions import watched
from harness.usage import cpu_seconds, pss_mb
from harness.world import Operator, create_all, wait_for
from latency import free_semaphore
from observing import POD
from rig import Rig, scenario
from starting import heard

Object = dict[str, Any]
GATES = [{"name": "semaphore.sync.konductor.io/q"}]
PATIENCE = 900  # seconds
QUIET = 1.5     # seconds without a write, after which the programs count as at rest
WRITTEN = ("pods", "permits", "semaphores", "events")  # the control plane renews its own Leases all the time


def small_pod(name: str, **spec: Any) -> Object:
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {**POD, **spec}}


def usual_pod(name: str, **spec: Any) -> Object:
    """As large as a Pod of a Helm chart that has a sidecar."""
    probe = {"httpGet": {"path": "/healthz", "port": 8080}}
    container = {"image": f"example.com/shop/checkout@sha256:{'0' * 64}", "readinessProbe": probe, "livenessProbe": probe,
                 "env": [{"name": f"CHECKOUT_SETTING_{number}", "value": f"setting {number} of {name}"} for number in range(10)],
                 "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}, "volumeMounts": [{"name": "config", "mountPath": "/etc/checkout"}]}
    pod = small_pod(name, containers=[{"name": one, **container} for one in ("main", "proxy")],
                    volumes=[{"name": "config", "configMap": {"name": "checkout"}}], **spec)
    pod["metadata"].update(labels={f"app.kubernetes.io/{key}": "checkout" for key in ("name", "instance", "component", "part-of", "version")},
                           annotations={"checksum/config": "0" * 64, "example.com/sidecar-status": "x" * 500})
    return pod


def until_at_rest(rig: Rig, operator: Operator, waiting: int) -> None:
    wait_for(f"{waiting} claims wait", lambda: operator.metrics().get('konductor_waiting{kind="Semaphore"}') == waiting, PATIENCE, 0.5)
    wait_for("the programs have stopped writing", lambda: writes_within(rig, QUIET) == 0, PATIENCE)


def writes_within(rig: Rig, seconds: float) -> float:
    before = rig.writes(*WRITTEN)
    time.sleep(seconds)
    return rig.writes(*WRITTEN) - before


def held_semaphore(rig: Rig) -> str:
    """The namespace of a new Semaphore q. A Pod holds its only permit."""
    ns = free_semaphore(rig, permits=1)
    rig.world.api.create(ns, "pods", small_pod("first", schedulingGates=GATES))
    wait_for("the first gate is open", lambda: not rig.world.api.get(ns, "pods", "first")["spec"].get("schedulingGates"))
    return ns


def floor_rounds(rig: Rig, operator: Operator, opener: Operator, rounds: int) -> list[float]:
    """The milliseconds of the stand-in. Both programs are down meanwhile, and find none of its claims afterwards."""
    operator.kill()
    opener.kill()
    ns = rig.namespace()
    lines = rig.drive("floor-gated", ns, rounds=rounds, opener=opener.kubeconfig)
    rig.drive("clear", ns)
    operator.start()
    opener.start()
    return [line["ms"] for line in lines]


@scenario(cluster="own")
def handoff(rig: Rig, blocks: int = 3, rounds: int = 15) -> None:
    """From a Pod's end until the next one's gate is open. The floor takes turns with Konductor, beside the same waiting Pods."""
    with rig.operator() as operator, opening_gates(rig.world) as opener:
        ns = held_semaphore(rig)
        for waiting in (0, rig.claims or 1000):
            create_all(rig.world, ns, "pods", [small_pod(f"w{number}", schedulingGates=GATES) for number in range(waiting)])
            until_at_rest(rig, operator, waiting)
            floor, ours = [], []
            for _ in range(blocks):
                floor.append(floor_rounds(rig, operator, opener, rounds))
                until_at_rest(rig, operator, waiting)
                ours.append([line["ms"] for line in rig.drive("gated", ns, rounds=rounds)])
            name = f"gated Pods, {waiting:,} wait" if waiting else "gated Pods"
            for what, samples in ((f"{name}: floor", floor), (f"{name}: handoff", ours)):
                rig.add(*latency("gated", what, [*itertools.chain(*rig.keep(what, samples))]))
            rig.add(ratio("gated", f"{name}: handoff / floor", ours, floor, 1.25))


@scenario(cluster="own")
def crowd(rig: Rig, seconds: int = 30) -> None:
    """`konductor pods` first sees each Pod by its watch, and after a restart all of them in a list."""
    world, waiting = rig.world, rig.claims or 5000

    def add(what: str, value: float, unit: str = "", **more: Any) -> None:
        rig.add(Figure("gated-crowd", what, value, unit, **more))

    with rig.operator() as operator, opening_gates(world) as opener:
        ns = held_semaphore(rig)
        other = create_all(world, rig.namespace(), "pods", [usual_pod(f"other-{number}") for number in range(2 * waiting)])[0]
        create_all(world, ns, "pods", [usual_pod(f"w{number}", schedulingGates=GATES) for number in range(waiting)])
        until_at_rest(rig, operator, waiting)
        used = cpu_seconds(opener.process.pid)
        add(f"writes while {waiting:,} gated Pods wait beside {2 * waiting:,} other Pods", writes_within(rig, seconds), digits=0, limit=0,
            note=f"over {seconds} s; a Pod has {len(json.dumps(other, separators=(',', ':'))) / 1000:.1f} kB")
        add("konductor pods: CPU meanwhile", 100 * (cpu_seconds(opener.process.pid) - used) / seconds, "% of a core", digits=2)
        add("operator: memory meanwhile", pss_mb(operator.process.pid), "MB")
        peak, present = peak_and_present_mb(opener.process.pid)
        add("konductor pods: peak memory", peak, "MB", limit=MOST_MB, note=f"then {present:.0f} MB")

        opener.kill()
        written, began = rig.writes(*WRITTEN), time.monotonic()
        wait_for("konductor pods is ready", opener.start(ready=False).is_ready, PATIENCE, 0.2)
        took = time.monotonic() - began
        until_at_rest(rig, operator, waiting)
        add("writes for a restart of konductor pods", rig.writes(*WRITTEN) - written, digits=0, limit=0)
        with watched(world, ns, "pods") as pods:  # the memory counts only if the new process serves the line
            world.api.end_pod(ns, "first")
            heard(pods, lambda _, pod: pod["metadata"]["name"] != "first" and not pod["spec"].get("schedulingGates"))
        peak, present = peak_and_present_mb(opener.process.pid)
        add("konductor pods: peak memory after a restart", peak, "MB", limit=MOST_MB, note=f"ready after {took:.0f} s, then {present:.0f} MB")
