"""Entering and leaving a block that holds a free permit: in Python beside `kondctl run`, in Go beside the floor."""
from __future__ import annotations

import contextlib
import itertools
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from base import Failure, last_lines
from figures import latency, ratio
from harness.world import BUILD, ROOT, Client, World
from latency import free_semaphore
from programs import find_go, go_environment
from rig import Rig, scenario
from spawned import APART_SECONDS, WARM, kondctl, run

HERE = Path(__file__).parent


@scenario()
def sdks(rig: Rig, blocks: int = 4, rounds: int = 20) -> None:
    """Floor and operator take turns by blocks, the others by rounds, since the machine drifts."""
    world, program = rig.world, go_block()
    floor, go, command, python = [], [], [], []
    for _ in range(blocks):
        floor.append(rig.rounds("floor-block", rounds=rounds))
        rig.clear()
        with rig.operator():
            ns = free_semaphore(rig)
            with (blocks_of([program, world.kubeconfig, ns], {}) as in_go,
                  blocks_of([sys.executable, HERE / "block.py", ns], python_environment(world)) as in_python):
                measured = in_turns(rounds, in_go, lambda ns=ns: kondctl_run(world, ns), in_python)
            for samples, block in zip((go, command, python), measured):
                samples.append(block)
        rig.clear()
    for name, samples in (("block: floor", floor), ("block: Go", go), ("block: kondctl run", command), ("block: Python", python)):
        rig.add(*latency("sdks", name, [*itertools.chain(*rig.keep(name, samples))]))
    rig.add(ratio("sdks", "block: Go / floor", go, floor, 1.25), ratio("sdks", "block: Python / kondctl run", python, command, 1.2))


def python_environment(world: World) -> dict[str, str]:
    return {"PYTHONPATH": str(ROOT / "sdk/python/src"), "KONDCTL": str(BUILD / "bin/kondctl"),
            "KONDUCTOR_PLUGIN_DIR": str(world.plugins), "KUBECONFIG": str(world.kubeconfig)}


def go_block() -> Path:
    """Builds block.go in the SDK's module, so it needs no go.mod of its own."""
    module, program = ROOT / "sdk/go", ROOT / "build/bench-block"
    done = subprocess.run([find_go(module), "build", "-trimpath", "-o", program, HERE / "block.go"], check=False, cwd=module,
                          env=go_environment(), capture_output=True, text=True)
    if done.returncode != 0:
        raise Failure(f"block.go can't be built:\n{last_lines(done.stderr)}")
    return program


@contextlib.contextmanager
def blocks_of(command: list[object], env: dict[str, str]) -> Iterator[Callable[[], float]]:
    """For each line that it reads, the program enters and leaves a block, and prints the milliseconds."""
    with Client(command, env={**os.environ, **env}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def once() -> float:
            print(file=process.stdin, flush=True)
            return float(process.stdout.readline())
        yield once


def kondctl_run(world: World, ns: str) -> float:
    began = time.monotonic()
    run(*kondctl(world, "semaphore", "run", "q", "--wait", "-q", "-n", ns, "--", "true"))
    return (time.monotonic() - began) * 1000


def in_turns(rounds: int, *ways: Callable[[], float]) -> list[list[float]]:
    """The milliseconds of each way."""
    times: list[list[float]] = [[] for _ in ways]
    for _, (way, samples) in itertools.product(range(WARM + rounds), zip(ways, times)):
        samples.append(way())
        time.sleep(1.5 * APART_SECONDS)  # as the floor does, on average
    return [samples[WARM:] for samples in times]
