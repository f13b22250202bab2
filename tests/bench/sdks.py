"""Entering and leaving a block that holds a permit: one after the other beside the floor, and a thousand at once."""
from __future__ import annotations

import contextlib
import itertools
import os
import select
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from base import Failure, last_lines
from figures import Figure, latency, ratio
from go_program import find_go, go_environment
from harness.usage import family, peak_rss_mb
from harness.world import BUILD, ROOT, Client, World
from latency import free_semaphore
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
            with (blocks_of([program, world.kubeconfig, ns, 1], {}) as in_go,
                  blocks_of([sys.executable, HERE / "block.py", ns], python_environment(world)) as in_python):
                measured = in_turns(rounds, in_go, lambda ns=ns: kondctl_run(kondctl(world), ns), in_python)
            for samples, block in zip((go, command, python), measured):
                samples.append(block)
        rig.clear()
    for name, samples in (("block: floor", floor), ("block: Go", go), ("block: kondctl run", command), ("block: Python", python)):
        rig.add(*latency("sdks", name, [*itertools.chain(*rig.keep(name, samples))]))
    rig.add(ratio("sdks", "block: Go / floor", go, floor, 1.25), ratio("sdks", "block: Python / floor", python, floor, 1.25))


@scenario()
def crowd(rig: Rig, tasks: int = 1000, blocks: int = 2) -> None:
    """Both programs start cold, on a Semaphore of their own. They take turns in going first."""
    world, program, peaks = rig.world, go_block(), []

    def in_go(ns: str) -> float:
        with blocks_of([program, world.kubeconfig, ns, tasks], {}) as once:
            return once()

    def in_python(ns: str) -> float:
        took, peak = python_crowd(world, ns, tasks)
        peaks.append(peak)
        return took

    for permits in (tasks, 5):
        times: dict[Callable[[str], float], list[list[float]]] = {in_go: [], in_python: []}
        for block in range(blocks):
            for way in (in_python, in_go) if block % 2 else (in_go, in_python):
                with rig.operator():
                    times[way].append([way(free_semaphore(rig, permits))])
                rig.clear()
        what = f"{tasks:,} blocks at once on {permits:,} permits"
        for name, way in (("Go", in_go), ("Python", in_python)):
            rig.add(Figure("crowd", f"{what}: {name}", statistics.median(itertools.chain(*times[way])) / 1000, "s", 1))
        rig.add(ratio("crowd", f"{what}: Python / Go", times[in_python], times[in_go], 1.25))
    children, memory, files = map(max, zip(*peaks))
    rig.add(Figure("crowd", "Python: child processes", children, "", 0, 1),
            Figure("crowd", "Python: more memory, with its children", memory, "MB", 0, 64),
            Figure("crowd", "Python: more open files", files, "", 0, 31))


def python_crowd(world: World, ns: str, tasks: int) -> tuple[float, tuple[float, ...]]:
    """The milliseconds, and by how much its children, memory and files have grown at most."""
    with Client([sys.executable, HERE / "crowd.py", ns, str(tasks)], env={**os.environ, **python_environment(world)},
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def used() -> tuple[float, ...]:
            return len(family(process.pid)), peak_rss_mb(process.pid), len(os.listdir(f"/proc/{process.pid}/fd"))

        process.stdout.readline()
        samples = [used()]
        print(file=process.stdin, flush=True)
        while not select.select([process.stdout], [], [], 0.25)[0]:
            samples.append(used())
        samples.append(used())
        return float(process.stdout.readline()), tuple(max(values) - values[0] for values in zip(*samples))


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
    with Client([*map(str, command)], env={**os.environ, **env}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def once() -> float:
            print(file=process.stdin, flush=True)
            return float(process.stdout.readline())
        yield once


def kondctl_run(program: tuple[object, ...], ns: str) -> float:
    began = time.monotonic()
    run(*program, "semaphore", "run", "q", "--wait", "-q", "-n", ns, "--", "true")
    return (time.monotonic() - began) * 1000


def in_turns(rounds: int, *ways: Callable[[], float]) -> list[list[float]]:
    """The milliseconds of each way."""
    times: list[list[float]] = [[] for _ in ways]
    for _, (way, samples) in itertools.product(range(WARM + rounds), zip(ways, times)):
        samples.append(way())
        time.sleep(1.5 * APART_SECONDS)  # as the floor does, on average
    return [samples[WARM:] for samples in times]
