"""What `make test` and `make verify` share: commands that run as stages, each with its time, and the sum over their tests."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping

ROOT = pathlib.Path(__file__).resolve().parents[2]
CORES = str(os.cpu_count() or 2)
COMPILERS = os.environ.get("JOBS") or subprocess.check_output([ROOT / "packaging/jobs"], text=True).strip()
IS_ROOT = os.geteuid() == 0
NOTHING_MATCHES = 5  # the exit code of a runner that has no test of that name
# What the tests on real servers run.
PROGRAMS = ["plugin-api/all", "operator/all", "plugins/all", "kondctl/all", "tests/plugins/all", "sim_differential_script"]

CTEST = re.compile(r"\d+% tests passed, (\d+) tests failed out of (\d+)")
PLAIN = re.compile(r"^(\d+) passed, (\d+) failed$", re.MULTILINE)
PYTEST = re.compile(r"^(?:(\d+) failed, )?(\d+) passed.* in [\d.]+s", re.MULTILINE)
CTEST_FAILED = re.compile(r"^\s*\d+ - (\S+) \(([^)]+)\)", re.MULTILINE)
PLAIN_FAILED = re.compile(r"^FAIL\s+(\S+).*\n((?:(?!FAIL |AGAIN |ok |=+ ).*\n)*)", re.MULTILINE)
REASON = re.compile(r"^(?:[\w.]+(?:Error|Exception|Expired)\b|assert |Failed: ).*", re.MULTILINE)
# Thousands of passing lines hide the failing one.
NOISE = re.compile(r"^\s+Start\s+\d+:|^\s*\d+/\d+ Test .*Passed|^\[\d+/\d+\]")


def failures(text: str) -> Iterator[str]:
    """A line for each test that failed, with what it said at last."""
    yield from (f"{name}: {how}" for name, how in CTEST_FAILED.findall(text))
    for name, said in PLAIN_FAILED.findall(text):
        yield f"{name}: {(REASON.findall(said) or ['said no reason'])[-1][:400]}"


def counts_in(text: str) -> list[tuple[int, int]]:
    """How many tests passed and failed, by each closing line of a runner."""
    # The runners that are made of pytest print its closing line before their own.
    own = PLAIN.findall(text) or [(passed, failed or "0") for failed, passed in PYTEST.findall(text)]
    return [*((int(total) - int(failed), int(failed)) for failed, total in CTEST.findall(text)),
            *((int(passed), int(failed)) for passed, failed in own)]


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
        self.passed = self.failed = 0
        self.broken: list[str] = []
        self.remarks: list[str] = []  # the lines that name skipped and unsteady tests
        self.prepared: dict[tuple[str, ...], bool] = {}
        os.environ.setdefault("CCACHE_NOHASHDIR", "1")
        os.environ.setdefault("CCACHE_BASEDIR", str(ROOT))
        os.environ.setdefault("CCACHE_SLOPPINESS", "pch_defines,time_macros")

    def run(self, name: str, *command: str, env: Mapping[str, str] | None = None) -> bool:
        """Counts the tests of a runner's closing line. A command that fails without one is one failure."""
        print(f"\n=== {name}", flush=True)
        began = time.monotonic()
        lines = []
        with subprocess.Popen(command, cwd=ROOT, env={**os.environ, **(env or {})}, text=True, errors="replace",
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            for line in process.stdout or ():
                lines.append(line)
                if not NOISE.search(line):
                    print(line, end="", flush=True)
        good = process.returncode == 0 or (bool(self.only) and process.returncode == NOTHING_MATCHES)
        print(f"=== {name}: {'ok' if good else f'FAILED ({process.returncode})'} in {time.monotonic() - began:.0f} s", flush=True)
        text = "".join(lines)
        counts = counts_in(text)
        self.passed += sum(passed for passed, _ in counts)
        self.failed += max(sum(failed for _, failed in counts), not good)
        self.remarks += [line.rstrip() for line in lines if line.startswith(("SKIPPED ", "UNSTEADY "))]
        if not good:
            self.broken += [name, *(f"  {failure}" for failure in failures(text))]
        return good

    def once(self, name: str, *command: str) -> bool:
        """For what several stages need."""
        if command not in self.prepared:
            self.prepared[command] = self.run(name, *command)
        return self.prepared[command]

    def setup(self, *tasks: str) -> bool:
        return self.once(f"setup {' '.join(tasks)}", "packaging/setup", *tasks)

    def configure(self, preset: str) -> bool:
        return self.once(f"configure {preset}", "cmake", "--preset", preset, "--log-level=WARNING")

    def build(self, preset: str, *targets: str) -> bool:
        command = ["cmake", "--build", "--preset", preset, "-j", COMPILERS, *(["--target", *targets] if targets else [])]
        return self.configure(preset) and self.once(f"build {preset}", *command)

    def ctest(self, preset: str, labels: str) -> bool:
        chosen = ["-R", self.only, "--no-tests=ignore"] if self.only else []
        return self.run(f"tests {preset} ({labels})", "ctest", "--preset", preset, "-j", CORES, "-L", labels, *chosen)

    def runner(self, name: str, *command: str) -> bool:
        """For a command that knows --only."""
        return self.run(name, *command, *(["--only", self.only] if self.only else []))

    def sum_up(self) -> None:
        if self.remarks:
            print("\n" + "\n".join(self.remarks))
        if self.broken:
            print("\nfailed:\n" + "\n".join(self.broken))
        print(f"\n{self.passed} passed, {self.failed} failed")
