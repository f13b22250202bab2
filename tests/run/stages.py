"""What `make test` and `make verify` share: commands that run as stages, each with its time, and the sum over their tests."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping
from xml.etree import ElementTree

import junit

ROOT = pathlib.Path(__file__).resolve().parents[2]
CORES = str(os.cpu_count() or 2)
COMPILERS = os.environ.get("JOBS") or subprocess.check_output([ROOT / "packaging/jobs"], text=True).strip()
IS_ROOT = os.geteuid() == 0
NOTHING_MATCHES = 5  # the exit code of a runner that has no test of that name
# What the tests on real servers run.
PROGRAMS = ["plugin-api/all", "operator/all", "plugins/all", "kondctl/all", "tests/plugins/all", "sim_differential_script"]

# The options by which a runner writes JUnit.
JUNITXML = "--junitxml"
CTEST_JUNIT = "--output-junit"
# Thousands of passing lines hide the failing one.
NOISE = re.compile(r"^\s+Start\s+\d+:|^\s*\d+/\d+ Test .*Passed|^\[\d+/\d+\]")


def junit_file(stage: str) -> pathlib.Path:
    return ROOT / "build/junit" / f"{'-'.join(re.findall(r'[A-Za-z0-9.]+', stage))}.xml"


@contextlib.contextmanager
def in_background(*command: str) -> Iterator[None]:
    """Meanwhile the command runs, on what is left of the processors. It must be one that a later stage can go on with."""
    process = subprocess.Popen(["nice", "-n", "19", *command], cwd=ROOT, start_new_session=True,
                               stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    with contextlib.suppress(OSError):  # where the kernel shares by session, nice counts only within one
        pathlib.Path(f"/proc/{process.pid}/autogroup").write_text("19", encoding="ascii")
    try:
        yield
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGINT)
        process.wait()


class Stages:
    """With `only`, the runners take only the tests whose name matches, and one that has none is no failure."""

    def __init__(self, only: str = "") -> None:
        self.only = only
        self.cases: list[junit.Case] = []
        self.times: list[tuple[str, float, bool]] = []  # of each stage: its name, its seconds, and whether it was good
        self.prepared: dict[tuple[str, ...], bool] = {}
        os.environ.setdefault("CCACHE_NOHASHDIR", "1")
        os.environ.setdefault("CCACHE_BASEDIR", str(ROOT))
        os.environ.setdefault("CCACHE_SLOPPINESS", "pch_defines,time_macros")

    def execute(self, name: str, command: list[str], env: Mapping[str, str] | None) -> tuple[int, str]:
        """Returns the exit code, and the line that the command printed last."""
        print(f"\n=== {name}", flush=True)
        last = "it printed nothing"
        with subprocess.Popen(command, cwd=ROOT, env={**os.environ, **(env or {})}, text=True, errors="replace",
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            for line in process.stdout or ():
                if not NOISE.search(line):
                    print(line, end="", flush=True)
                    last = line.strip() or last
        return process.returncode, last[:400]

    def run(self, name: str, *command: str, writes_junit: bool = False, is_test: bool = True, env: Mapping[str, str] | None = None) -> bool:
        """Counts the tests in junit_file(name) if the command writes it. Any other command is one test, or counts only if it fails."""
        began, file = time.monotonic(), junit_file(name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.unlink(missing_ok=True)
        code, last = self.execute(name, list(command), env)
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
        print(f"=== {name}: {'ok' if good else f'FAILED ({code})'} in {took:.0f} s", flush=True)
        self.cases += cases
        self.times.append((name, took, good))
        return good

    def once(self, name: str, *command: str) -> bool:
        """For what several stages need."""
        if command not in self.prepared:
            self.prepared[command] = self.run(name, *command, is_test=False)
        return self.prepared[command]

    def setup(self, *tasks: str) -> bool:
        return self.once(f"setup {' '.join(tasks)}", "packaging/setup", *tasks)

    def configure(self, preset: str) -> bool:
        return self.once(f"configure {preset}", "cmake", "--preset", preset, "--log-level=WARNING")

    def build(self, preset: str, *targets: str) -> bool:
        command = ["cmake", "--build", "--preset", preset, "-j", COMPILERS, *(["--target", *targets] if targets else [])]
        return self.configure(preset) and self.once(f"build {preset}", *command)

    def ctest(self, preset: str, labels: str, *options: str, env: Mapping[str, str] | None = None) -> bool:
        name = f"tests {preset} ({labels})"
        chosen = ["-R", self.only, "--no-tests=ignore"] if self.only else []
        return self.run(name, "ctest", "--preset", preset, "-j", CORES, "-L", labels, *options, *chosen, CTEST_JUNIT, str(junit_file(name)),
                        writes_junit=True, env=env)

    def runner(self, name: str, *command: str, env: Mapping[str, str] | None = None) -> bool:
        """For a command that knows --junitxml. One that does not know --only must not be run with `only`."""
        chosen = ["--only", self.only] if self.only else []
        return self.run(name, *command, *chosen, JUNITXML, str(junit_file(name)), writes_junit=True, env=env)

    def sum_up(self) -> bool:
        """Prints the last lines. Returns whether nothing has failed."""
        failed = [case for case in self.cases if case.failure]
        passed = [case for case in self.cases if not case.failure and not case.skipped]
        lines = [*(f"SKIPPED {case.name}: {case.skipped}" for case in self.cases if case.skipped),
                 *(f"UNSTEADY {case.name}: failed at first, and passed when it ran alone. Find out why." for case in passed if case.is_unsteady),
                 *(f"FAILED {case.name}: {case.failure}" for case in failed)]
        print("", *lines, f"{len(passed)} passed, {len(failed)} failed", sep="\n", flush=True)
        return not failed
