"""Windows, and the three programs that serve the Jobs and Pods which wait for them. The tests play the kubelet."""
from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from harness.gated_pods import OURS, Pods, opening_gates
from harness.jobs import Jobs, Object, job, jobs_user
from harness.pods import pod_exists
from harness.world import Operator, World, wait_for


def in_seconds(seconds: int) -> str:
    return datetime.fromtimestamp(int(time.time()) + seconds, UTC).isoformat()


def window(name: str, phase: str, until: str | None = None, **spec: Any) -> Object:
    override = {"phase": phase, **({"until": until} if until else {})}
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Window", "metadata": {"name": name}, "spec": {"override": override, **spec}}


@dataclass
class Scene:
    """All three programs, each with the permissions of its own role."""
    world: World
    ns: str
    jobs: Jobs
    pods: Pods
    programs: dict[str, Operator]

    def create(self, body: Object) -> None:
        self.world.api.create(self.ns, "windows", body)

    def command(self, *words: str) -> None:
        self.world.kondctl("-n", self.ns, "window", *words, check=True)

    def submit(self, name: str, needs: str, **notes: str) -> None:
        """A Job and a gated Pod with this name."""
        self.submit_job(name, needs, **notes)
        self.pods.create(name, OURS + "wait", for_=needs, **notes)

    def submit_job(self, name: str, needs: str, **notes: str) -> None:
        self.jobs.create(job(name, {OURS + "wait": "true"}, {OURS + key: value for key, value in {"for": needs, **notes}.items()}))

    def job_waits(self, name: str, words: str) -> None:
        def note() -> str:
            return str(self.world.api.get(self.ns, "jobs", name)["metadata"].get("annotations", {}).get(OURS + "waiting"))
        wait_for(lambda: f"job {name} says {words!r}, and not {note()!r}", lambda: words in note(), 45)

    def both_wait(self, name: str, words: str) -> None:
        self.job_waits(name, words)
        self.pods.waits(name, words)
        assert self.started(name) == (False, False)

    def started(self, name: str) -> tuple[bool, bool]:
        return not self.world.api.get(self.ns, "jobs", name)["spec"]["suspend"], self.pods.is_open(name)

    def both_start(self, name: str) -> None:
        wait_for(f"job and pod {name} start", lambda: all(self.started(name)))

    def claims(self, *plurals: str) -> list[str]:
        return sorted(one["spec"]["holder"] for plural in plurals for one in self.world.api.list(self.ns, plural))

    def warnings(self) -> list[str]:
        return [one["message"] for one in self.world.api.list(self.ns, "events") if one["type"] == "Warning"]

    @contextlib.contextmanager
    def frozen(self, *names: str) -> Iterator[None]:
        try:
            for name in names:
                self.programs[name].process.send_signal(signal.SIGSTOP)
            yield
        finally:
            for name in names:
                self.programs[name].process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def window_scene(world: World, ns: str, operator: Operator) -> Iterator[Scene]:
    with (jobs_user(world, f"jobs-{ns}") as kubeconfig, world.operator("jobs", kubeconfig=kubeconfig, log_name="jobs.log") as jobs,
          opening_gates(world) as pods):
        pod_exists(world, ns)
        yield Scene(world, ns, Jobs(world, ns), Pods(world, ns), {"operator": operator, "jobs": jobs, "pods": pods})
