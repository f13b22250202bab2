"""What `make test` and `make verify` share: commands that run as stages, each with its time, and the sum over their tests."""
import contextlib
import enum
import os
import pathlib
import re
import shlex
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import CancelledError, ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import IO
from xml.etree import ElementTree

import junit

ROOT = pathlib.Path(__file__).resolve().parents[2]
CORES = str(os.cpu_count() or 2)
COMPILERS = os.environ.get("JOBS") or subprocess.check_output([ROOT / "packaging/jobs"], text=True).strip()
IS_ROOT = os.geteuid() == 0
REAP = str(ROOT / "tests/run/reap")
NOTHING_MATCHES = 5  # the exit code of a runner that has no test of that name
# Thousands of passing lines hide the failing one.
NOISE = re.compile(r"^\s+Start\s+\d+:|^\s*\d+/\d+ Test .*Passed|^\[\d+/\d+\]|^ok .* \(0\.\d s\)$")


class When(enum.Enum):
    """How tests/run/test overlaps the rows of a run."""

    IDLE = enum.auto()  # reads no clock, so it can run on the idle time of ON_SERVERS
    TIMED = enum.auto()  # has timeouts, so only what it needs is built on idle time
    ON_SERVERS = enum.auto()  # needs only the programs of the build `dev`, and leaves some idle time


@dataclass(frozen=True)
class Runner:
    junit: str = ""  # the option by which a command writes JUnit; without one, the command counts as one test
    only: str | None = None  # the options that select tests by the expression {}; without them, T= leaves the command out


PYTEST = Runner("--junitxml", "--only {}")
CTEST = Runner("--output-junit", "--no-tests=ignore -R {}")
WHOLE_SUITE = Runner("--junitxml")


@dataclass(frozen=True)
class Row:
    """One command of table.py."""

    name: str
    targets: str  # of the Makefile, separated by spaces
    needs: list[str]  # installations and builds, which rows share
    command: str  # for bash
    runner: Runner = Runner()
    when: When = When.TIMED
    subset: str = ""  # the options that select tests, unless T= does
    lacks: str = ""  # what this machine lacks to run it
    limit: int = 20 * 60  # seconds; make verify reports a command that takes longer


@dataclass(frozen=True)
class Cost:
    stage: str
    wall: float  # seconds
    cpu: float  # seconds, of the stage's command and all its descendants
    good: bool = True

    def __str__(self) -> str:
        return f"{self.wall:5.0f} s {self.cpu:5.0f} CPU s  {self.stage}{'' if self.good else ': FAILED'}"


def wait_for_exit(process: subprocess.Popen[bytes] | subprocess.Popen[str]) -> tuple[int, float]:
    """Returns the exit code, and the CPU seconds of the process and the children that it has waited for."""
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    return process.returncode, usage.ru_utime + usage.ru_stime


def junit_file(stage: str) -> pathlib.Path:
    return ROOT / "build/junit" / f"{'-'.join(re.findall(r'[A-Za-z0-9.]+', stage))}.xml"


def start_on_idle_time(command: Sequence[str], output: IO[str] | int) -> subprocess.Popen[bytes]:
    """The command gets only what others leave of the processors. Ctrl-C does not reach it: call interrupt()."""
    process = subprocess.Popen(["chrt", "--idle", "0", *command], cwd=ROOT, start_new_session=True,
                               stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT)
    with contextlib.suppress(OSError):  # where the kernel shares by session, a priority counts only within one
        pathlib.Path(f"/proc/{process.pid}/autogroup").write_text("19", encoding="ascii")
    return process


def interrupt(process: subprocess.Popen[bytes]) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
    process.wait()


@contextlib.contextmanager
def interruption_passed_to(process: subprocess.Popen[str]) -> Iterator[None]:
    """The first SIGINT or SIGTERM terminates the process, and takes effect here only after the block. A second signal takes effect at once.

    Otherwise KeyboardInterrupt could be raised at any point of the block, such as between reading a line and printing it.
    """
    previous = {number: handler for number in (signal.SIGINT, signal.SIGTERM) if (handler := signal.getsignal(number)) != signal.SIG_IGN}
    received: list[int] = []

    def restore_handlers() -> None:
        for number, handler in previous.items():
            signal.signal(number, handler)

    def pass_on(number: int, _frame: object) -> None:
        received.append(number)
        restore_handlers()
        process.terminate()  # REAP passes this signal on, unless Ctrl-C has already reached the command

    for number in previous:
        signal.signal(number, pass_on)
    try:
        yield
    finally:
        restore_handlers()
    if received:
        signal.raise_signal(received[0])


@contextlib.contextmanager
def in_background(*command: str) -> Iterator[None]:
    """Meanwhile the command runs, on idle time. It must be one that a later stage can go on with."""
    process = start_on_idle_time(command, subprocess.DEVNULL)
    try:
        yield
    finally:
        interrupt(process)


class Stages:
    """With `only`, the runners take only the tests whose name matches, and one that has none is no failure."""

    def __init__(self, only: str = "") -> None:
        self.only = only
        self.cases: list[junit.Case] = []
        self.costs: list[Cost] = []
        self.prepared: dict[tuple[str, ...], bool] = {}

    def say(self, line: str) -> None:
        print(line, flush=True)

    def show(self, output: Iterable[str]) -> str:
        """Returns the last line."""
        last = "it printed nothing"
        for line in output:
            if not NOISE.search(line):
                self.say(line.removesuffix("\n"))
                last = line.strip() or last
        return last[:400]

    def execute(self, command: Sequence[str]) -> tuple[int, float, str]:
        """Returns the exit code, the CPU seconds, and the line that the command printed last."""
        with subprocess.Popen(command, cwd=ROOT, text=True, errors="replace",
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            # Read to the end even after an interruption. With a closed pipe, the command would die before it has stopped its clusters.
            with interruption_passed_to(process):
                last = self.show(process.stdout or ())
            return *wait_for_exit(process), last

    def run(self, name: str, *command: str, writes_junit: bool = False, is_test: bool = True) -> bool:
        """Counts the tests in junit_file(name) if the command writes it. Any other command is one test, or counts only if it fails."""
        began, file = time.monotonic(), junit_file(name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.unlink(missing_ok=True)
        self.say(f"\n=== {name}")
        code, cpu, last = self.execute([REAP, *command])
        cases = [junit.Case(name)] if is_test and not writes_junit and code == 0 else []
        error = f"exit code {code}: {last}" if code != 0 else ""
        if writes_junit and self.only and code == NOTHING_MATCHES:
            error = ""
        elif writes_junit:
            try:
                cases = junit.read(file)
            except (OSError, ElementTree.ParseError) as unreadable:
                error = error or f"its results cannot be read: {unreadable}"
        if error and not any(case.failure for case in cases):
            cases.append(junit.Case(name, failure=error))
        good, took = not any(case.failure for case in cases), time.monotonic() - began
        self.say(f"=== {name}: {'ok' if good else f'FAILED ({code})'} in {took:.0f} s, {cpu:.0f} CPU s")
        self.cases += cases
        self.costs.append(Cost(name, took, cpu, good))
        return good

    def once(self, name: str, *command: str) -> bool:
        """For what several stages need."""
        if command not in self.prepared:
            self.prepared[command] = self.run(name, *command, is_test=False)
        return self.prepared[command]

    def provide(self, need: str) -> bool:
        """A need is `setup TASK...` for packaging/setup, `build PRESET [TARGET...]`, or any other command."""
        match need.split():
            case ["setup", *tasks]:
                return self.once(need, "packaging/setup", *tasks)
            case ["build", preset, *targets]:
                command = ["cmake", "--build", "--preset", preset, "-j", COMPILERS, *(["--target", *targets] if targets else [])]
                return self.once(f"configure {preset}", "cmake", "--preset", preset, "--log-level=WARNING") and self.once(f"build {preset}", *command)
            case command:
                return self.once(need, *command)

    def prepare(self, row: Row) -> bool:
        return all(map(self.provide, row.needs))

    def take(self, row: Row) -> Cost | None:
        """Runs the row's command, unless something that it needs has failed."""
        if not self.prepare(row):
            return None
        chosen = (row.runner.only or "").format(shlex.quote(self.only)) if self.only else row.subset
        report = f"{row.runner.junit} {shlex.quote(str(junit_file(row.name)))}" if row.runner.junit else ""
        self.run(row.name, "bash", "-eo", "pipefail", "-c", f"{row.command} {chosen} {report}", writes_junit=bool(report))
        return self.costs[-1]

    def sum_up(self) -> bool:
        """Prints the last lines. Returns whether nothing has failed."""
        failed = [case for case in self.cases if case.failure]
        passed = [case for case in self.cases if not case.failure and not case.skipped]
        lines = [*(f"SKIPPED {case.name}: {case.skipped}" for case in self.cases if case.skipped),
                 *(f"UNSTEADY {case.name}: was too slow at first, and passed when it ran alone. Find out why." for case in passed if case.is_unsteady),
                 *(f"FAILED {case.name}: {case.failure}" for case in failed)]
        print("", *lines, f"{len(passed)} passed, {len(failed)} failed", sep="\n", flush=True)
        return not failed


class IdleStages(Stages):
    """Stages on idle time, for a thread of their own. They keep their output in `lines`."""

    def __init__(self, foreground: Stages) -> None:
        super().__init__(foreground.only)
        self.prepared = foreground.prepared
        self.lines: list[str] = []
        self.lock = threading.Lock()  # guards the next two
        self.process: subprocess.Popen[bytes] | None = None
        self.is_cancelled = False

    def say(self, line: str) -> None:
        self.lines.append(line)

    def execute(self, command: Sequence[str]) -> tuple[int, float, str]:
        with tempfile.TemporaryFile("w+", errors="replace") as output:
            with self.lock:
                if self.is_cancelled:
                    raise CancelledError
                self.process = process = start_on_idle_time(command, output)
            code, cpu = wait_for_exit(process)
            output.seek(0)
            return code, cpu, self.show(output)

    def cancel(self) -> None:
        with self.lock:
            self.is_cancelled = True
            if self.process and self.process.returncode is None:
                interrupt(self.process)


@contextlib.contextmanager
def beside(stages: Stages, work: Callable[[Stages], None]) -> Iterator[None]:
    """Meanwhile the work runs, on idle time. The end of the block waits for it, prints its output, and adds its results to `stages`.

    The block and the work must not install packages, and only one of them may build in a preset.
    """
    idle = IdleStages(stages)
    with ThreadPoolExecutor(1) as thread:
        running = thread.submit(work, idle)
        try:
            yield
            stages.say("\n=== waiting for the stages that run on idle time")
            running.result()
        finally:
            idle.cancel()
            stages.say("\n".join(idle.lines))
    stages.cases += idle.cases
    stages.costs += [replace(cost, stage=f"{cost.stage}, on idle time") for cost in idle.costs]
