"""`-- COMMAND` after a wait or an arrival: kondctl becomes the command."""
import json
import subprocess
import sys

import pytest
from harness.barriers import a_barrier, arrive
from harness.client import end_of, until_said
from harness.world import BUILD

# Gives its command a file, a blocked signal and two ignored ones, all of which kondctl changes for itself.
PARENT = """
import os, signal, sys
os.dup2(os.open(os.devnull, os.O_RDONLY), 9)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
for number in signal.SIGHUP, signal.SIGCHLD: signal.signal(number, signal.SIG_IGN)
os.execvp(sys.argv[1], sys.argv[1:])
"""
SHOW_PROCESS = """
import os
print([line for line in open("/proc/self/status") if line.startswith(("SigBlk", "SigIgn"))], os.listdir("/proc/self/fd"))
try: print("a child:", os.waitpid(-1, os.WNOHANG))
except ChildProcessError: pass
"""


def test_the_command_gets_the_process_as_kondctl_got_it(world, ns):
    world.kubectl("-n", ns, "create", "configmap", "ready")
    wait = [BUILD / "bin/kondctl", "--plugin-dir", world.plugins, "--kubeconfig", world.kubeconfig, "-n", ns, "gate", "wait",
            "--for", "configmap/ready", "--"]
    direct, after_wait = (world.run(sys.executable, "-c", PARENT, *before, sys.executable, "-c", SHOW_PROCESS).stdout for before in ([], wait))
    assert after_wait == direct and "'9'" in direct
    assert subprocess.check_output([*wait, "cat"], input=b"unread", timeout=60) == b"unread"


def test_the_command_starts_only_when_the_wait_has_ended_well(world):
    with a_barrier(world, 2) as ns:
        late = world.kondctl("-n", ns, "barrier", "wait", "b", "--timeout=200ms", "--", "echo", "started")
        assert (late.returncode, late.stdout) == (124, "")
        waits = world.start_kondctl("-n", ns, "barrier", "arrive", "b", "--participant=ann", "--wait", "--", "sh", "-c", "echo $$ $0; exit 42", "--help")
        until_said(waits, "waiting for")
        arrive(world, ns, "bob")
        assert end_of(waits)[:2] == (42, f"{waits.pid} --help\n")
        both = world.kondctl("-n", ns, "barrier", "wait", "b", "-o", "json", "--", "printf", "started", check=True).stdout
        assert both.endswith("started") and json.loads(both.removesuffix("started"))["served"]
        assert "is Open" in world.kondctl("-n", ns, "barrier", "wait", "--", "b", check=True).stdout, "one word can be the name"
        assert "no command follows" in world.kondctl("-n", ns, "barrier", "wait", "b", "--", check=True).stderr


@pytest.mark.parametrize(("word", "code", "why"), [("no-such-program", 127, "No such file"), ("", 127, "No such file"),
                                                   ("echo a", 127, "a word of its own"), ("/", 126, "Permission denied")])
def test_a_command_that_cannot_run_fails_before_any_request(world, word, code, why):
    for verb in (("barrier", "arrive", "b", "--wait"), ("gate", "wait", "g"), ("gate", "wait", "--for", "job/a")):
        done = world.kondctl(*verb, "--", word, kubeconfig="/no/kubeconfig")
        assert done.returncode == code and why in done.stderr, done
