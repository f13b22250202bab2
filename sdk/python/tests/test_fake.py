"""kondctl.testing. tests/integration/sdk/test_python.py runs the same cases on a real API server."""

import subprocess
import sys
from pathlib import Path

import pytest
from same_rules import CASES, enter

import kondctl
from kondctl.testing import Fake


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.__name__)
def test_fake_has_the_rules_of_a_cluster(fake, caplog, case):
    fake.moment, fake.caplog = 0.01, caplog
    case(fake)


def test_objects_are_in_namespaces():
    with Fake(namespace="team-a") as fake:
        fake.lease("mine")
        fake.lease("team-b/theirs")
        enter(kondctl.lease("team-a/mine"))
        enter(kondctl.lease("theirs", namespace="team-b"))
        with pytest.raises(kondctl.NotFound, match="team-a/theirs"):
            enter(kondctl.lease("theirs"))


def test_outer_fake_is_back_after_an_inner_one(fake):
    fake.lease("l")
    with Fake(), pytest.raises(kondctl.NotFound):
        enter(kondctl.lease("l"))
    enter(kondctl.lease("l"))


def test_mistakes_of_a_test_are_refused(fake):
    lease = fake.lease("l")
    for words, mistake in [
        ("exists already", lambda: fake.lease("l")),
        ("not held", lease.lose),
        ("list", lambda: fake.pool("p", items="ab")),
        ("expected", lambda: fake.barrier("b", expected=0)),
    ]:
        with pytest.raises(kondctl.UsageError, match=words):
            mistake()


def test_fake_needs_nothing_that_only_linux_has():
    program = """
import asyncio, os, select, shutil, signal, subprocess, sys, time
loop = asyncio.new_event_loop()
loop.add_reader = None
sys.platform = "win32"
sys.modules["fcntl"] = None
for module, names in [(os, "fork register_at_fork set_blocking"), (select, "poll"), (signal, "SIGKILL SIGCONT"),
                      (time, "CLOCK_BOOTTIME clock_gettime")]:
    for name in names.split():
        vars(module).pop(name, None)

import kondctl.testing
with kondctl.testing.Fake() as fake:
    fake.lease("l")
    print(loop.run_until_complete(kondctl.lease("l")(asyncio.sleep)(0, "async")), kondctl.lease("l")(lambda: "sync")())
kondctl.gate("g").wait()
"""
    source = Path(kondctl.__file__).parents[1]
    done = subprocess.run([sys.executable, "-c", program], cwd=source, capture_output=True, text=True, check=False)
    assert done.stdout == "async sync\n", done.stderr
    assert "NotInstalled: kondctl runs only on Linux, and this is win32" in done.stderr
