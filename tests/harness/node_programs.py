"""The operator and `konductor jobs` in a world with a node."""
from __future__ import annotations

import contextlib
import fcntl
from collections.abc import Iterator

from harness.world import ROOT, Operator, World

SYSTEM = "konductor-system"
BRIEF = "/bin/date +%s%N; sleep 1; /bin/date +%s%N"


@contextlib.contextmanager
def in_the_cluster(world):
    """The operator in pods, in place of the one on the host."""
    file = str(ROOT / "manifests/deploy/operator.yaml")
    world.konductor.kill()
    try:
        world.kubectl("apply", "-f", file)
        yield
    finally:
        world.kubectl("delete", "-f", file, "--timeout=60s", timeout=90, check=False)
        world.konductor.start()


@contextlib.contextmanager
def turn_for_konductor_pods(world: World) -> Iterator[None]:
    """The tests on a node share one role of `konductor pods`, and each deletes it at its end."""
    with open(world.cluster_dir / "konductor-pods.lock", "a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


@contextlib.contextmanager
def jobs_program(world: World) -> Iterator[None]:
    program = Operator(world, "jobs", log_name="jobs.log")
    try:
        program.start()
        yield
    finally:
        program.kill()
