"""A plugin of pytest: the clusters of a run, and the fixtures that give them to tests.

The first process of pytest starts the clusters and takes them down, because xdist kills a worker that is slow to end.
Each worker of tests/integration has a cluster of its own. All workers of tests/e2e share the one that has a node.
"""
import concurrent.futures
import contextlib
import fcntl
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import threading
import time

import pytest

from harness.jobs import policies
from harness.node import NodeWorld
from harness.world import World, wait_for

RUN_DIR = pytest.StashKey[pathlib.Path]()  # what the processes of one run share: clusters, locks, PIDs
ON_CLUSTERS = ("tests/integration/", "tests/e2e/", "tests/frameworks/")  # other tests get none
FIRST_WORKER = "gw0"
CLEANUP_SECONDS = 30  # for interrupted tests, before their clusters go


def is_worker(config):
    return hasattr(config, "workerinput")


def world_class(nodeids):
    on_node = {nodeid.startswith(("tests/e2e/", "tests/frameworks/")) for nodeid in nodeids}
    if len(on_node) > 1:
        raise pytest.UsageError("tests/integration and tests/e2e need different clusters: run them one after the other")
    return NodeWorld if True in on_node else World


def ignore_interrupts():
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_IGN)


def interrupt_once(*_):
    """A second signal must not end the cleanup: Ctrl-C reaches a worker from the terminal, and again from the first process."""
    ignore_interrupts()
    raise KeyboardInterrupt


def is_unlocked(path):
    with open(path, "a") as file, contextlib.suppress(BlockingIOError):
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        return True
    return False


class Clusters:
    """The hooks of the first process."""

    def __init__(self, config):
        self.config, self.dir, self.worlds = config, config.stash[RUN_DIR], []

    def start(self, nodeids, workers):
        if self.worlds or not any(nodeid.startswith(ON_CLUSTERS) for nodeid in nodeids):
            return
        make = world_class(nodeids)
        count = 1 if make is NodeWorld or len(nodeids) == 1 else workers
        self.worlds = [make(self.dir / f"gw{number}") for number in range(count)]
        began = time.monotonic()
        try:
            self.worlds[0].find_programs()  # may build them for minutes, and only this thread can be interrupted
            os.environ.setdefault("GOGC", "300")  # the servers trade memory for processor time; their build has its own setting
            with concurrent.futures.ThreadPoolExecutor(count) as pool:
                list(pool.map(make.up, self.worlds))
        except (subprocess.SubprocessError, AssertionError, OSError) as error:
            pytest.exit(f"the test cluster did not start: {error}", pytest.ExitCode.TESTS_FAILED)
        self.config.pluginmanager.getplugin("terminalreporter").write_line(f"cluster up in {time.monotonic() - began:.1f} s")

    def pytest_configure_node(self, node):
        node.workerinput["run_dir"] = str(self.dir)

    def pytest_xdist_node_collection_finished(self, ids):
        self.start(ids, len(self.config.option.tx))

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session):
        """Without workers. With them, this process collects no tests."""
        if session.testscollected and not session.testsfailed and not self.config.option.collectonly:
            self.start([item.nodeid for item in session.items], 1)

    def pytest_keyboard_interrupt(self):
        workers = [int(file.suffix[1:]) for file in self.dir.glob("worker.*")]  # xdist reaps them only after this hook
        for pid in workers:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGINT)
        if workers:
            with contextlib.suppress(AssertionError):
                wait_for("no test runs", lambda: is_unlocked(self.dir / "running"), CLEANUP_SECONDS)

    def pytest_unconfigure(self):
        ignore_interrupts()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda world: world.down(), self.worlds))
        shutil.rmtree(self.dir, ignore_errors=True)


def pytest_configure(config):
    if threading.current_thread() is threading.main_thread():  # xdist before 3.6 does not promise that
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, interrupt_once)
    if is_worker(config):
        config.stash[RUN_DIR] = pathlib.Path(config.workerinput["run_dir"])
        (config.stash[RUN_DIR] / f"worker.{os.getpid()}").touch()
    else:
        config.stash[RUN_DIR] = pathlib.Path(tempfile.mkdtemp(prefix="konductor-tests-"))
        config.pluginmanager.register(Clusters(config))


@contextlib.contextmanager
def turn_of(item):
    """Waits until the test may run. A test that is marked `alone`, or has its second try, waits until no other test runs."""
    run_dir = item.config.stash[RUN_DIR]
    is_second_try = getattr(item, "execution_count", 1) > 1
    with open(run_dir / "running", "a") as running:
        if is_second_try or not item.get_closest_marker("alone"):
            # A second try holds this lock while it waits, so that no further test begins before it.
            with open(run_dir / "next", "a") as next_one:
                fcntl.flock(next_one, fcntl.LOCK_EX)
                fcntl.flock(running, fcntl.LOCK_EX if is_second_try else fcntl.LOCK_SH)
        else:
            fcntl.flock(running, fcntl.LOCK_EX)
        try:
            yield
        finally:
            fcntl.flock(running, fcntl.LOCK_UN)  # a forked child of the test may still have the file open


@pytest.fixture(scope="session")
def cluster(request):
    """The running cluster of this process, with the CRDs. Tests take `world`, which also waits for their turn."""
    run_dir = request.config.stash[RUN_DIR]
    own = run_dir / (request.config.workerinput["workerid"] if is_worker(request.config) else FIRST_WORKER)
    make = world_class(item.nodeid for item in request.session.items)
    return make(own if own.exists() else run_dir / FIRST_WORKER).attach()


@pytest.fixture(scope="module")
def job_policies(cluster):
    """The role and the policy of `konductor jobs`, for a file in which most tests would install them."""
    with policies(cluster):
        yield


@pytest.fixture
def world(cluster, request):
    """The cluster, with an empty `dir` for the files of this test."""
    with turn_of(request.node):
        outer, folder = cluster.dir, cluster.new_dir()
        yield cluster
        cluster.dir = outer  # for fixtures with a wider scope
        shutil.rmtree(folder, ignore_errors=True)


@pytest.fixture
def ns(world):
    """The name of a new namespace."""
    with world.namespace() as name:
        yield name


@pytest.fixture
def operator(world):
    """An operator that is ready, with default flags. For other flags a test calls `world.operator`."""
    with world.operator() as running:
        yield running
