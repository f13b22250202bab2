"""A plugin of pytest: a line for each test, a second try for a few that fail, and the last lines, which tests/run/stages.py reads."""
import pytest

from harness.fixtures import RUN_DIR, is_worker
from harness.selection import name_of
from harness.world import THOROUGH

MOST_AGAIN = 3  # if more tests fail, that is no accident
LOG_TAIL = 4000  # characters


def failures_dir(config):
    """Has a file for each test that has failed, in whichever worker."""
    folder = config.stash[RUN_DIR] / "failures"
    folder.mkdir(exist_ok=True)
    return folder


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    if not THOROUGH and item.config.option.times == 1 and len(list(failures_dir(item.config).iterdir())) < MOST_AGAIN:
        item.add_marker(pytest.mark.flaky(reruns=1))
    yield


def tail_of_the_log(world):
    """An operator that runs as long as its world writes in the first directory."""
    logs = [log for folder in (world.dir, world.first_dir) if (log := folder / "operator.log").exists()]
    return logs[0].read_text(errors="replace")[-LOG_TAIL:] if logs else ""


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if report.failed:
        (failures_dir(item.config) / name_of(item.nodeid)).touch()
        world = (item.funcargs or {}).get("world")
        if world and (tail := tail_of_the_log(world)):
            report.sections.append(("the operator's last lines", tail))


class Results:
    """The hooks of the first process."""

    def __init__(self, config):
        self.config = config
        self.passed, self.failed, self.tried_again = set(), set(), set()
        self.skipped = {}  # the reason, by the name of the test
        self.last_lines = []

    def say(self, text):
        self.config.pluginmanager.getplugin("terminalreporter").write_line(text.rstrip("\n"))

    @pytest.hookimpl(hookwrapper=True)
    def pytest_report_teststatus(self):
        """No dots between the lines."""
        outcome = yield
        outcome.force_result((outcome.get_result()[0], "", ""))

    def pytest_collectreport(self, report):
        if report.failed:
            self.failed.add(report.nodeid)

    def pytest_runtest_logreport(self, report):
        name = name_of(report.nodeid)
        title = f"{name} ({report.duration:.1f} s)"
        if report.outcome == "rerun":  # pytest's own summary has only the last try
            self.passed.discard(name)
            self.tried_again.add(name)
            self.say("\n".join([f"AGAIN {title}", report.longreprtext, *(f"{heading}:\n{text}" for heading, text in report.sections)]))
        elif report.failed:
            self.passed.discard(name)
            self.failed.add(name)
            crash = getattr(report.longrepr, "reprcrash", None)
            reason = (crash.message if crash else report.longreprtext).partition("\n")[0]
            self.say(f"FAIL  {title}\n{reason}\n      again: tests/{report.nodeid.partition('/')[0]}/run --only '{name.partition('[')[0]}$'")
        elif report.skipped:
            self.skipped[name] = report.longrepr[2].removeprefix("Skipped: ")
        elif report.when == "call":
            self.passed.add(name)
            self.say(f"{report.capstdout}ok    {title}")

    def pytest_sessionfinish(self, session):
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            self.last_lines = [f"no test matches {self.config.option.only!r}" if self.config.option.only else "no test matches"]
            return
        unsteady = self.tried_again & self.passed
        self.last_lines = [*(f"SKIPPED {name}: {reason}" for name, reason in sorted(self.skipped.items())),
                           *(f"UNSTEADY {name}: failed at first (above), and passed when it ran alone. Find out why." for name in sorted(unsteady))]
        if unsteady and len(self.tried_again | self.failed) > MOST_AGAIN:
            self.last_lines.append(f"More than {MOST_AGAIN} tests failed at first, so each of them counts as failed.")
            self.passed -= unsteady
            self.failed |= unsteady
            session.exitstatus = session.exitstatus or pytest.ExitCode.TESTS_FAILED
        if session.exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED) and (self.passed or self.failed or self.skipped):
            self.last_lines.append(f"{len(self.passed)} passed, {len(self.failed)} failed")

    @pytest.hookimpl(trylast=True)
    def pytest_unconfigure(self):
        for line in self.last_lines:
            self.say(line)


def pytest_configure(config):
    if not is_worker(config):
        config.pluginmanager.register(Results(config))
