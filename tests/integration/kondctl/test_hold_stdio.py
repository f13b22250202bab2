"""`kondctl KIND hold --stdio`, as docs/stdio.md promises it to other programs."""
import contextlib
import fcntl
import json
import os
import signal
import subprocess
import sys
import time

import pytest
from harness.client import kondctl
from harness.credentials import Kubeconfig
from harness.kinds import BOOKSHELF, LEASE, ONCE, POOL, RATE_LIMIT, phase, semaphore
from harness.pods import pod
from harness.tcp_proxy import proxy_to
from harness.world import BUILD, Client, wait_for

pytestmark = pytest.mark.timeout(120)  # reading a line has no deadline of its own

# Starts kondctl, prints its process number, and sleeps. kondctl inherits the standard files, which the test keeps open.
PARENT = "import os, subprocess, sys, time; print(subprocess.Popen([*sys.argv[1:], f'--parent-pid={os.getpid()}']).pid); time.sleep(600)"


@contextlib.contextmanager
def holding(world, ns, kind, *flags, parent=(), kubeconfig=None, env=None):
    command = [BUILD / "bin/kondctl", "--plugin-dir", world.plugins, "--kubeconfig", kubeconfig or world.kubeconfig,
               kind, "hold", "q", "-n", ns, "--stdio", *flags]
    with Client([*parent, *command], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env={**os.environ, **(env or {})}) as process:
        yield process


def event(process, name):
    """The next line that is neither `waiting` nor `renewed`, unless one of these is wanted."""
    line = {}
    while line.get("event", "renewed") in {"waiting", "renewed"} - {name} or not line:
        line = json.loads(process.stdout.readline())
    assert line["event"] == name and line["version"] == 1, line
    return line


def end(process, code, word=""):
    process.stdin.write(word)
    process.stdin.close()
    last = event(process, "ended")
    assert last["exitCode"] == process.wait(30) == code and not process.stdout.read(), last
    return last


def clock():
    return time.clock_gettime(time.CLOCK_BOOTTIME)


@pytest.mark.main
def test_two_processes_of_a_pod_take_turns_and_a_cancelled_wait_leaves_nothing(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    env = {"POD_NAME": "p", "POD_NAMESPACE": ns, "POD_UID": world.api.create(ns, "pods", pod("p"))["metadata"]["uid"]}
    with holding(world, ns, "semaphore", env=env) as first:
        grant = event(first, "granted")
        claim = world.api.get(grant["claimNamespace"], "permits", grant["claim"])
        assert grant["token"] == claim["status"]["token"] and claim["spec"]["pod"]["name"] == "p"
        assert grant["now"] <= clock() < grant["stopAt"] < grant["deadline"] < grant["now"] + 600
        with holding(world, ns, "semaphore", env=env) as busy:
            assert event(busy, "ended")["exitCode"] == 3
        with holding(world, ns, "semaphore", "--wait", env=env) as cancelled:
            assert "held by" in event(cancelled, "waiting")["message"]
            assert end(cancelled, 143)["message"].startswith("standard input has ended")
        assert len(world.api.list(ns, "permits")) == 1
        with holding(world, ns, "semaphore", "--wait", env=env) as second:
            event(second, "waiting")
            end(first, 0)
            assert event(second, "granted")["token"] > grant["token"]
            end(second, 0, "release")
    assert world.api.list(ns, "permits") == []


@pytest.mark.waits
def test_neither_a_signal_nor_a_full_pipe_nor_a_strange_line_ends_the_claim(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with holding(world, ns, "semaphore", "--ttl=9s", "--stop-grace=0s") as hold:
        grant = event(hold, "granted")
        with open(f"/proc/{hold.pid}/fd/1", "wb", buffering=0) as output:
            os.set_blocking(output.fileno(), False)
            output.write(b" " * fcntl.fcntl(output, fcntl.F_GETPIPE_SZ))  # blanks before a line are still JSON
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            hold.send_signal(number)
        print("hello", "x" * 5000, sep="\n", file=hold.stdin, flush=True)
        wait_for("its first deadline is over", lambda: clock() > grant["deadline"] + 1)
        assert [phase(claim) for claim in world.api.list(ns, "permits")] == ["Granted"]
        wait_for("it tells the newest deadline", lambda: event(hold, "renewed")["deadline"] > clock() + 1)
        end(hold, 0)


def test_a_killed_parent_frees_the_claim_although_the_pipe_stays_open(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with holding(world, ns, "semaphore", parent=(sys.executable, "-uc", PARENT)) as parent:
        parent.stdout.readline()
        event(parent, "granted")
        parent.kill()
        assert event(parent, "ended")["exitCode"] == 0
        assert world.api.list(ns, "permits") == []


@pytest.mark.parametrize("fault", ["deleted", "cut_off", "frozen", "killed"])
def test_the_parent_gets_its_signal_before_another_holder_starts(world, operator, ns, fault):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with proxy_to(world.api.host.port) as proxy, holding(
            world, ns, "semaphore", "--ttl=6s", "--signal-parent=sigusr1",
            parent=(sys.executable, "-uc", PARENT), kubeconfig=Kubeconfig(world).to(proxy.url)) as parent:
        pid = int(parent.stdout.readline())
        grant = event(parent, "granted")
        if fault == "deleted":
            world.api.delete(ns, "permits", grant["claim"])
        elif fault == "cut_off":
            proxy.refuses = True
            proxy.cut()
        else:
            os.kill(pid, signal.SIGSTOP if fault == "frozen" else signal.SIGKILL)
        if fault != "deleted":
            kondctl(world, ns, "semaphore", "acquire", "q", "--wait")
        assert parent.wait(30 if fault == "deleted" else 0) == -signal.SIGUSR1
        if fault == "frozen":
            os.kill(pid, signal.SIGCONT)
        if fault != "killed":
            event(parent, "lost")


def test_a_holder_that_is_asked_to_leave_keeps_its_place_until_it_has_stopped(world, operator, ns):
    world.api.create(ns, "leases", LEASE.primitive("q"))
    with holding(world, ns, "lease", "--stop-grace=1s") as hold:
        event(hold, "granted")
        world.api.create(ns, "leaserequests", LEASE.claim("rival", "q"))
        kondctl(world, ns, "lease", "step-down", "q")
        asked = event(hold, "revoking")
        assert event(hold, "lost")["now"] >= asked["deadline"] > asked["now"]
        assert phase(world.api.get(ns, "leaserequests", "rival")) in ("", "Pending")
        assert "asks this holder to leave" in end(hold, 125)["message"]
    wait_for("the rival holds", lambda: phase(world.api.get(ns, "leaserequests", "rival")) == "Granted")


def test_every_kind_with_grants_can_be_held(world, operator, ns):
    for kind in (ONCE, POOL, RATE_LIMIT, BOOKSHELF):
        world.api.create(ns, kind.plural, kind.primitive("q"))
    for word in ("", "Succeeded\r\n"):
        with holding(world, ns, "once", "--key=v1") as hold:
            event(hold, "granted")
            end(hold, 0, word)
    with holding(world, ns, "once", "--key=v1") as hold:
        event(hold, "done")
        end(hold, 0)
    with holding(world, ns, "ratelimit", "--wait") as hold:
        assert event(hold, "granted")["usedUp"] and event(hold, "ended")["exitCode"] == 0
    for kind, given in ((POOL, "x"), (BOOKSHELF, None)):
        with holding(world, ns, kind.word, *kind.claim_flags) as hold:
            assert event(hold, "granted").get("given") == given
            end(hold, 0)
    kondctl(world, ns, "once", "hold", "q", expect=2)


def test_a_call_with_two_rates_gets_the_time_of_the_one_that_refuses(world, operator, ns):
    world.api.create(ns, "ratelimits", RATE_LIMIT.primitive("q"))
    world.api.create(ns, "ratelimits", RATE_LIMIT.primitive("used", limit=1, per="1h", burst=1))
    kondctl(world, ns, "ratelimit", "take", "used")
    with holding(world, ns, "ratelimit", "--with=ratelimit/used") as hold:
        assert 3400 < event(hold, "ended")["retryAfter"] <= 3600


def test_flags_that_cannot_work_are_refused(world, ns):
    for flags, words in ((["--parent-pid=7"], "need --stdio"),
                         (["--stdio", "--keep"], "for sidecars"),
                         (["--stdio", "--signal-parent=KILL"], "needs --parent-pid"),
                         (["--stdio", f"--parent-pid={os.getpid()}", "--signal-parent=0"], "a number from 1 to 64"),
                         (["--stdio", f"--parent-pid={os.getpid() + 1}"], f"the parent of kondctl is process {os.getpid()}")):
        assert words in kondctl(world, ns, "semaphore", "hold", "q", *flags, expect=2).stderr


def test_with_gets_all_claims_or_none_and_reports_to_a_once(world, operator, ns):
    for kind in (LEASE, ONCE):
        world.api.create(ns, kind.plural, kind.primitive("q"))
    with holding(world, ns, "lease", "--with=once/q") as hold:
        assert [part["kind"] for part in event(hold, "granted")["parts"]] == ["Lease", "Once"]
        with holding(world, ns, "lease", "--with=once/q") as busy:
            assert event(busy, "ended")["exitCode"] == 3
        end(hold, 0, "succeeded")
    with holding(world, ns, "lease", "--with=once/q") as hold:
        event(hold, "done")
        end(hold, 0)
    assert world.api.list(ns, "leaserequests") == []
