"""How soon `kondctl run` kills its command after the claim is lost, if the command's open files are many or do not answer."""
from __future__ import annotations

import contextlib
import functools
import os
import re
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from base import Failure
from figures import Figure
from harness.releases import PREVIOUS_VERSION, Release
from harness.world import Client
from latency import free_semaphore
from rig import Rig, scenario
from spawned import kondctl

WORK = sys.executable, Path(__file__).with_name("stopped_work.py")
TARGET_MS = 100
HANG_SECONDS = 3  # then the mount is aborted, so that a kondctl that waits for it continues
LOST = 125  # the exit code of kondctl

Program = tuple[object, ...]


@scenario()
def stopping(rig: Rig, rounds: int = 10) -> None:
    previous = Release(rig.world, "--optimized")
    programs = {"kondctl run": kondctl(rig.world), PREVIOUS_VERSION: (previous.program, "--plugin-dir", previous.plugins, "--kubeconfig", rig.world.kubeconfig)}
    cases: dict[str, Callable[[Rig, str, Program], float]] = {
        "one open file": functools.partial(with_open_files, processes=1, files=1),
        "300 processes with 1,000 open files each": functools.partial(with_open_files, processes=300, files=1000),
    }
    if os.geteuid() == 0 and os.access("/dev/fuse", os.W_OK):
        cases[f"a mount that hangs for {HANG_SECONDS} s"] = with_hung_mount
    else:
        print("The mount that hangs is left out, because it needs root and /dev/fuse.")
    with rig.operator():
        ns = free_semaphore(rig)
        for case, measure in cases.items():
            turns = [[measure(rig, ns, program) for program in programs.values()] for _ in range(rounds)]
            for name, samples, target in zip(programs, zip(*turns), (TARGET_MS, None)):
                what = f"loss to signal, {case}: {name}"
                rig.keep(what, [list(samples)])
                rig.add(Figure("stopping", f"{what}, at most", max(samples), "ms", 1, target, note=f"n = {rounds}, median {statistics.median(samples):.1f} ms"))


def with_open_files(rig: Rig, ns: str, program: Program, processes: int, files: int) -> float:
    with running(program, ns, processes, files, os.devnull) as watched:
        began = lose_claim(rig, ns)
        return milliseconds_until_signal(watched, began)


def with_hung_mount(rig: Rig, ns: str, program: Program) -> float:
    file = rig.world.dir / "mounted"
    file.touch()
    with Client(["unshare", "--mount", *WORK, "file_system", file], stdout=subprocess.PIPE) as server:
        if not server.stdout.readline():
            raise Failure("the FUSE file system could not be mounted (its message is above)")
        with running(program, ns, 1, 1, f"/proc/{server.pid}/root{file}") as watched:
            server.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, server.pid, os.WSTOPPED)
            began = lose_claim(rig, ns)
            if not are_killed_by(watched, began + HANG_SECONDS):
                server.kill()
            milliseconds = milliseconds_until_signal(watched, began)
            server.kill()  # the process that has the file open cannot exit before this
            return milliseconds


@contextlib.contextmanager
def running(program: Program, ns: str, processes: int, files: int, path: str) -> Iterator[list[int]]:
    """Gives the PIDs of the command's first process and of its last child, which kondctl finds only in the process tree."""
    words = *program, "semaphore", "run", "q", "--wait", "-n", ns, "--", *WORK, "command", processes, files, path
    with Client(list(map(str, words)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as run:
        watched = [int(pid) for pid in run.stdout.readline().split()]
        if watched:
            time.sleep(0.5)  # the last processes are still starting
            yield watched
        said = run.communicate(timeout=60)[1]
        if run.returncode != LOST or not watched:
            raise Failure(f"kondctl exited with {run.returncode}: {said[-800:]}")


def lose_claim(rig: Rig, ns: str) -> float:
    """Returns the time at which the delete was sent."""
    claim, = rig.world.api.list(ns, "permits")
    began = time.monotonic()
    rig.world.api.delete(ns, "permits", claim["metadata"]["name"])
    return began


def has_got_sigkill(pid: int) -> bool:
    """The signal shows as pending from the moment it is sent. The exit itself can wait 100 ms for the exits of the other processes."""
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return True
    pending = int(re.findall(r"^ShdPnd:\s+(\w+)", status, re.MULTILINE)[0], 16)
    return bool(pending & 1 << (signal.SIGKILL - 1))


def are_killed_by(pids: list[int], deadline: float) -> bool:
    while not all(map(has_got_sigkill, pids)):
        if time.monotonic() > deadline:
            return False
        time.sleep(0.001)
    return True


def milliseconds_until_signal(pids: list[int], began: float) -> float:
    if not are_killed_by(pids, began + 60):
        raise Failure("the command still runs a minute after its claim was deleted")
    return (time.monotonic() - began) * 1000
