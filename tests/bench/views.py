"""`kondctl why`, `top` and `dashboard` beside many objects: how soon they answer, and what they cost while nothing changes."""
from __future__ import annotations

import contextlib
import http.client
import json
import os
import statistics
import subprocess
import termios
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator

from figures import Figure, ratio
from harness.credentials import until_access, user
from harness.usage import cpu_seconds, pss_mb
from harness.world import Client, World, wait_for
from rig import Rig, scenario
from spawned import kondctl, run

CLAIMS, CLAIMS_EACH, PERMITS = 10_000, 5, 2
VIEWER = "viewer"   # a user, and the FlowSchema by which the API server counts the requests of this user
POLL_SECONDS = 0.4  # as the dashboard's page


@scenario(cluster="own")
def views(rig: Rig, blocks: int = 5, settle: int = 5, seconds: int = 30) -> None:
    """The operator holds an election, as in a real cluster: the views watch its Lease, which changes each second."""
    primitives, system = (rig.claims or CLAIMS) // CLAIMS_EACH, rig.namespace()
    with rig.operator("--leader-elect", "--leader-elect-namespace", system) as operator:
        ns = rig.fill(operator, primitives, CLAIMS_EACH, PERMITS)
        wait_for("each claim has its status", lambda: all(one.get("status") for one in rig.world.api.list(ns, "permits")), 300, every=5)
        viewer = Viewer(rig, ns, system)
        rig.add(*first_answers(rig, viewer, f"{primitives:,} Semaphores and {primitives * CLAIMS_EACH:,} claims", blocks))
        rig.add(*at_rest(viewer, primitives, settle, seconds))


class Viewer:
    """Reads one namespace as a user of its own."""

    def __init__(self, rig: Rig, ns: str, system: str) -> None:
        self.rig, self.ns, self.kubeconfig = rig, ns, user(rig.world, VIEWER)
        self.environment = {"KONDUCTOR_OPERATOR_NAMESPACE": system, "TERM": "xterm-256color"}
        count_requests(rig.world)
        rig.world.kubectl("create", "clusterrolebinding", VIEWER, "--clusterrole=cluster-admin", f"--user={VIEWER}")
        until_access(rig.world, ns, VIEWER, "list", "pods")

    def kondctl(self, *arguments: str) -> tuple:
        return kondctl(self.rig.world, "-n", self.ns, *arguments, kubeconfig=self.kubeconfig)

    def kubectl(self, *arguments: str) -> tuple:
        return "kubectl", "--kubeconfig", self.kubeconfig, "--cache-dir", self.rig.world.dir / "kubectl", "-n", self.ns, *arguments

    def requests(self) -> float:
        """So far, watches included."""
        series = self.rig.series("apiserver_flowcontrol_dispatched_requests_total")
        return sum(float(value) for labels, value in series if f'flow_schema="{VIEWER}"' in labels)

    @contextlib.contextmanager
    def started(self, command: str, **streams: object) -> Iterator[Client]:
        with Client(self.kondctl(command), env={**os.environ, **self.environment}, start_new_session=True, **streams) as process:
            yield process
            assert process.poll() is None, f"kondctl {command} has ended with {process.returncode}"
            process.terminate()


def count_requests(world: World) -> None:
    anything = {"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"], "namespaces": ["*"], "clusterScope": True}
    rule = {"subjects": [{"kind": "User", "user": {"name": VIEWER}}], "resourceRules": [anything],
            "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["*"]}]}
    world.api.request("POST", "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas", {
        "metadata": {"name": VIEWER}, "spec": {"matchingPrecedence": 100, "priorityLevelConfiguration": {"name": "workload-low"}, "rules": [rule]}})


def first_answers(rig: Rig, viewer: Viewer, objects: str, blocks: int) -> Iterator[Figure]:
    """The commands take turns. The first turn does not count: it fills kubectl's cache of API types."""
    commands = {"kubectl get": viewer.kubectl("get", "semaphores,permits"),
                "why": viewer.kondctl("why", f"permit/p0-{CLAIMS_EACH - 1}"),
                "top --once": viewer.kondctl("top", "--once")}
    turns = [{name: milliseconds(command, viewer.environment) for name, command in commands.items()} for _ in range(1 + blocks)][1:]
    times = {name: rig.keep(f"views: {name}", [[turn[name]] for turn in turns]) for name in commands}
    for name in commands:
        yield Figure("views", f"views: {name}, p50", statistics.median(turn[name] for turn in turns), "ms", 0, note=f"n = {blocks}; {objects}")
    floor = times.pop("kubectl get")
    yield from (ratio("views", f"views: {name} / kubectl get", ours, floor, 2) for name, ours in times.items())


def milliseconds(command: tuple, environment: dict[str, str]) -> float:
    began = time.monotonic()
    run(*command, env=environment)
    return 1000 * (time.monotonic() - began)


def at_rest(viewer: Viewer, primitives: int, settle: int, seconds: int) -> list[Figure]:
    before_start = viewer.requests()
    with top(viewer) as terminal, dashboard(viewer, primitives) as (server, poll):
        pids = {"top": terminal.pid, "dashboard": server.pid}
        repeat(poll, settle)
        requests = viewer.requests()
        assert requests > before_start, "the API server has not counted the requests with which the views began"
        began, before = time.monotonic(), {name: cpu_seconds(pid) for name, pid in pids.items()}
        repeat(poll, seconds)
        used = {name: 100 * (cpu_seconds(pid) - before[name]) / (time.monotonic() - began) for name, pid in pids.items()}
        return [*(Figure("views", f"views, idle: CPU of {name}", used[name], "% of a core", 2, 1, note=f"memory {pss_mb(pid):.0f} MB")
                  for name, pid in pids.items()),
                Figure("views", "views, idle: requests of both", viewer.requests() - requests, digits=0, limit=0, note=f"over {seconds} s")]


def repeat(poll: Callable[[], object], seconds: int) -> None:
    for _ in range(round(seconds / POLL_SECONDS)):
        time.sleep(POLL_SECONDS)
        poll()


@contextlib.contextmanager
def top(viewer: Viewer) -> Iterator[Client]:
    """Its process, once it has drawn a Semaphore."""
    screen, terminal = os.openpty()
    termios.tcsetwinsize(terminal, (50, 160))
    drawn = bytearray()

    def read() -> None:
        with contextlib.suppress(OSError), open(screen, "rb", buffering=0) as file:  # EIO: top has ended
            while data := file.read(65536):
                drawn.extend(data)

    threading.Thread(target=read, daemon=True).start()
    with viewer.started("top", stdin=terminal, stdout=terminal) as process:
        os.close(terminal)
        wait_for("top shows a Semaphore", lambda: b"in use" in drawn, 120)
        yield process


@contextlib.contextmanager
def dashboard(viewer: Viewer, primitives: int) -> Iterator[tuple[Client, Callable[[], object]]]:
    """Its process, once it has served all Semaphores; and a function that asks it for changes."""
    with viewer.started("dashboard", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as process:
        url, version = urllib.parse.urlparse(process.stdout.readline().strip()), 0
        assert url.netloc, "kondctl dashboard has printed no URL"

        def poll() -> dict:
            nonlocal version
            with contextlib.closing(http.client.HTTPConnection(url.netloc, timeout=60)) as connection:
                connection.request("GET", f"{url.path}state?since={version}")
                state = json.load(connection.getresponse())
            version = state["version"]
            return state

        assert sum(node["role"] == "primitive" for node in poll()["nodes"]) == primitives, "the dashboard lacks Semaphores"
        yield process, poll
