"""If a run of tests is interrupted, its command gets one signal, and finishes its cleanup before the run ends."""
import os
import signal
import subprocess
import sys

import pytest
from harness.world import ROOT

RUNNER = """
import signal, sys
from stages import Stages
for number in (signal.SIGINT, signal.SIGTERM):
    signal.signal(number, signal.default_int_handler)
Stages().run("interrupted", sys.executable, "-uc", sys.argv[1])
"""
INTERRUPTED_WHILE_IT_PRINTS = """
import signal, sys
from stages import Stages
class Interrupted(Stages):
    def say(self, line):
        if line == "ready":
            signal.raise_signal(signal.SIGINT)
        super().say(line)
signal.signal(signal.SIGINT, signal.default_int_handler)
Interrupted().run("interrupted", sys.executable, "-uc", sys.argv[1])
"""
COMMAND = """
import signal
signals = {signal.SIGINT, signal.SIGTERM}
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
print("ready")
print("first signal:", signal.Signals(signal.sigtimedwait(signals, 60).si_signo).name)
print("second signal:", signal.sigtimedwait(signals, 1))
"""


@pytest.mark.parametrize(("send", "number"), [(os.killpg, signal.SIGINT), (os.kill, signal.SIGTERM)], ids=["ctrl-c", "kill"])
def test_the_command_gets_one_signal_and_can_still_write(send, number):
    with subprocess.Popen([sys.executable, "-c", RUNNER, COMMAND], cwd=ROOT / "tests/run", start_new_session=True, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as runner:
        assert "ready\n" in runner.stdout
        send(runner.pid, number)
        assert runner.stdout.read().splitlines()[-2:] == [f"first signal: {number.name}", "second signal: None"]
    assert runner.returncode != 0


def test_no_line_is_lost_if_the_signal_arrives_between_reading_and_printing_it():
    done = subprocess.run([sys.executable, "-c", INTERRUPTED_WHILE_IT_PRINTS, COMMAND], cwd=ROOT / "tests/run", check=False, capture_output=True, text=True)
    assert done.stdout.splitlines()[-3:] == ["ready", "first signal: SIGTERM", "second signal: None"]
    assert done.returncode == -signal.SIGINT
