"""Only a test that was too slow gets a second try."""
import subprocess
import sys
import textwrap

import pytest
from harness.world import ROOT

CONFTEST = """
from harness.fixtures import RUN_DIR
pytest_plugins = ["harness.selection", "harness.results"]
def pytest_configure(config):
    config.stash[RUN_DIR] = config.rootpath
"""
FAILS_ONCE = """
from harness.slowness import *
from harness.world import wait_for
tries = []
def late(): wait_for("nothing", bool, 0)
def test_it():
    tries.append(1)
    if len(tries) == 1:
"""
SLOW = {
    "timeout": "late()",
    "described": "try: in_time(False, 'slow')\nexcept AssertionError as error: raise AssertionError(f'{error}; more') from None",
}
BROKEN = {
    "limit": "assert 3 <= 2, 'TooSlow: not within 1 s'",
    "then_a_slow_cleanup": "try: assert 3 <= 2\nfinally: late()",
    "after_a_timeout": "try: late()\nfinally: assert 3 <= 2",
    "one_of_two_clients": "raise AssertionError('both') from ExceptionGroup('clients', [TooSlow(), AssertionError()])",
    "holder_never_ends": "with exit_expected(LOST): late()",
}


@pytest.mark.parametrize("name", [*SLOW, *BROKEN])
def test_a_failure_that_passes_the_second_time_fails_the_run_unless_it_is_slowness(tmp_path, name):
    (tmp_path / "conftest.py").write_text(CONFTEST)
    (tmp_path / "test_it.py").write_text(FAILS_ONCE + textwrap.indent({**SLOW, **BROKEN}[name], " " * 8))
    done = subprocess.run([sys.executable, "-m", "pytest", "-p", "no:cacheprovider"], cwd=tmp_path, check=False, capture_output=True, text=True,
                          env={"PYTHONPATH": ":".join([str(ROOT / "tests"), *sys.path])}, timeout=120)
    assert (done.returncode, "AGAIN" in done.stdout) == ((0, True) if name in SLOW else (1, False)), done.stdout + done.stderr
    assert "NameError" not in done.stdout and "test_it.test_it" in done.stdout, done.stdout
