"""A plugin of pytest: a line for each test, and a second try for a few that were too slow."""
import pytest

from harness.fixtures import ON_CLUSTERS, RUN_DIR, is_worker
from harness.selection import name_of
from harness.slowness import is_slowness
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
def pytest_runtest_makereport(item, call):
    if getattr(item, "execution_count", 1) > 1:
        item.user_properties[:] = [("unsteady", "true")]  # for tests/run/junit.py
    report = (yield).get_result()
    if report.failed:
        if not (call.excinfo and is_slowness(call.excinfo.value)):
            item.add_marker(pytest.mark.flaky(reruns=1, condition=False), append=False)  # the plugin reads it after the teardown
        (failures_dir(item.config) / name_of(item.nodeid).replace("/", "_")).touch()
        world = (item.funcargs or {}).get("world")
        if world and (tail := tail_of_the_log(world)):
            report.sections.append(("the operator's last lines", tail))


class Results:
    """The hooks of the first process."""

    def __init__(self, config):
        self.config = config

    def say(self, text):
        self.config.pluginmanager.getplugin("terminalreporter").write_line(text.rstrip("\n"))

    @pytest.hookimpl(hookwrapper=True)
    def pytest_report_teststatus(self):
        """No dots between the lines."""
        outcome = yield
        category, _, word = outcome.get_result()
        outcome.force_result((category, "", word))

    def pytest_runtest_logreport(self, report):
        name = name_of(report.nodeid)
        title = f"{name} ({report.duration:.1f} s)"
        if report.outcome == "rerun":  # pytest's own summary has only the last try
            self.say("\n".join([f"AGAIN {title}", report.longreprtext, *(f"{heading}:\n{text}" for heading, text in report.sections)]))
        elif report.failed:
            crash = getattr(report.longrepr, "reprcrash", None)
            reason = (crash.message if crash else report.longreprtext).partition("\n")[0]
            self.say(f"FAIL  {title}\n{reason}")
            if report.nodeid.startswith(ON_CLUSTERS):
                self.say(f"      again: {'/'.join(report.nodeid.split('/')[:2])}/run --only '{name.partition('[')[0]}$'")
        elif report.passed and report.when == "call":
            self.say(f"{report.capstdout}ok    {title}")

    def pytest_sessionfinish(self, session):
        if session.exitstatus == pytest.ExitCode.OK and len(list(failures_dir(self.config).iterdir())) > MOST_AGAIN:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED
            self.config.add_cleanup(lambda: print(f"More than {MOST_AGAIN} tests failed at first, so the run has failed."))


def pytest_configure(config):
    if not is_worker(config):
        config.pluginmanager.register(Results(config))
