"""The same Workflows behind Argo's own semaphore, and behind a Semaphore with `konductor jobs`. Argo's controller runs both."""
from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import functools
import itertools
import time
from collections.abc import Callable, Iterator

from figures import Figure
from frameworks import on_host
from frameworks.programs import folder_of, source_of
from harness.jobs import LABEL
from harness.usage import cpu_seconds
from harness.world import OTHER_GROUPS, World
from peer_jobs import create_semaphore, erase, handoff_figure, konductor
from peer_line import Contender, Line, Object, Sizes, line
from rig import Rig

OTHER_GROUPS["workflows"] = "/apis/argoproj.io/v1alpha1"
OWN_SEMAPHORE = {"synchronization": {"semaphores": [{"configMapKeyRef": {"name": "limits", "key": "q"}}]}}
SPEC = {"entrypoint": "main", "templates": [{"name": "main", "container": {"image": "none", "command": ["true"]}}]}


@dataclasses.dataclass(frozen=True)
class Settings:
    name: str
    flags: tuple[str, ...] = ()
    env: dict[str, str] = dataclasses.field(default_factory=dict)
    config: dict[str, str] = dataclasses.field(default_factory=dict)


DEFAULT = Settings("Workflows")
# The settings of Argo's docs/scaling.md and docs/environment-variables.md that shorten a handoff.
TUNED = Settings("Workflows, Argo tuned", ("--qps=500", "--burst=750"),
                 {"DEFAULT_REQUEUE_TIME": "100ms", "SEMAPHORE_NOTIFY_DELAY": "10ms", "INFORMER_WRITE_BACK": "true"},
                 {"synchronization": "semaphoreLimitCacheSeconds: 60\n"})


def install_argo(world: World) -> None:
    """Only its CRDs: each line starts a controller of its own."""
    crds = source_of("argo", "github.com/argoproj/argo-workflows/v4") / "manifests/base/crds/minimal"
    world.kubectl("apply", "--server-side", *(f"--filename={file}" for file in crds.glob("argoproj.io_*.yaml")), timeout=on_host.PATIENCE)
    on_host.until_established(world)


def config_map(world: World, ns: str, name: str, data: dict[str, str]) -> None:
    world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data})


def workflows_with(labels: dict[str, str], spec: Object, record: str, limit: Callable[[str, int], None]) -> Contender:
    def manifest(name: str) -> Object:
        return {"apiVersion": "argoproj.io/v1alpha1", "kind": "Workflow", "metadata": {"name": name, "labels": labels}, "spec": {**SPEC, **spec}}
    return Contender("workflows", record, "workflows.argoproj.io/workflow", lambda one: one.get("status", {}).get("phase") == "Succeeded", manifest, limit)


def contenders(world: World) -> dict[str, Contender]:
    return {"Argo's semaphore": workflows_with({}, OWN_SEMAPHORE, "workflows", lambda ns, limit: config_map(world, ns, "limits", {"q": str(limit)})),
            "Konductor": workflows_with({LABEL: "q"}, {"suspend": True}, "permits", lambda ns, limit: create_semaphore(world, ns, limit))}


@contextlib.contextmanager
def argo_line(rig: Rig, settings: Settings, contender: Contender, limit: int) -> Iterator[Line]:
    """A line with a controller for its namespace alone. So lines share no rate limit."""
    world, ns = rig.world, rig.namespace()
    config_map(world, ns, "workflow-controller-configmap", {"metricsConfig": "enabled: false\n", **settings.config})
    command = [folder_of("argo") / "workflow-controller", f"--kubeconfig={world.kubeconfig}", f"--namespace={ns}", "--namespaced",
               "--executor-image=none", *settings.flags]
    log = world.dir / f"argo-{ns}.log"
    with on_host.process(command, log, {"LEADER_ELECTION_DISABLE": "true", **settings.env}) as controller:
        on_host.until(controller, log, "Argo's controller has started", lambda: "Persistence" in log.read_text())
        until_idle(controller.pid)
        with line(world, ns, contender, limit) as waiting:
            yield waiting


def until_idle(pid: int) -> None:
    """The controller's CPU shows when it has filled its caches."""
    for _ in range(100):
        used = cpu_seconds(pid)
        time.sleep(1)
        if cpu_seconds(pid) - used < 0.015:
            return
    raise AssertionError("Argo's controller does not come to rest")


def makespan(rig: Rig, settings: Settings, who: str, contender: Contender, count: int) -> Figure:
    with argo_line(rig, settings, contender, 3) as short:
        return Figure("peers", f"{settings.name}, {who}: {count} through 3", short.makespan(count), "s")


def handoff(rig: Rig, settings: Settings, who: str, contender: Contender, count: int, waiting: int = 0) -> Figure:
    with argo_line(rig, settings, contender, 1) as many:
        many.fill_restless(waiting or count)
        return handoff_figure(rig, f"{settings.name}, {who}: handoff" + (f", {waiting} wait" if waiting else ""), many.handoffs(count))


def tasks(rig: Rig, settings: Settings, sizes: Sizes) -> tuple[list[Callable[[], Figure]], list[Callable[[], Figure]]]:
    """The makespans, and the handoffs."""
    both = contenders(rig.world).items()
    return ([functools.partial(makespan, rig, settings, *one, sizes.short) for one in both],
            [functools.partial(handoff, rig, settings, *one, sizes.handoffs, waiting) for waiting in (0, sizes.waiting) for one in both])


def compare(rig: Rig, sizes: Sizes, meanwhile: Callable[[], None]) -> None:
    """With default settings Argo mostly waits for its timers, so those lines run side by side. Their makespans take minutes.

    Beside these two, the tuned lines run one after the other, and then `meanwhile`.
    """
    install_argo(rig.world)
    with konductor(rig.world, "--workloads", "workflow"), concurrent.futures.ThreadPoolExecutor(6) as pool:
        makespans, handoffs = ([pool.submit(task) for task in group] for group in tasks(rig, DEFAULT, dataclasses.replace(sizes, handoffs=3)))
        rig.add(*(one.result() for one in handoffs))
        for task in itertools.chain(*tasks(rig, TUNED, sizes)):
            rig.add(task())
        meanwhile()
        rig.add(*(one.result() for one in makespans))
    erase(rig)
