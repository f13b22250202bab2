"""The operator and `konductor jobs` in a world with a node."""
from __future__ import annotations

import contextlib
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
def jobs_program(world: World) -> Iterator[None]:
    program = Operator(world, "jobs", log_name="jobs.log")
    try:
        program.start()
        yield
    finally:
        program.kill()
