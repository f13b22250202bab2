"""A permit that is being lost stops its work before anybody else works: kondctl frozen, the API server gone."""
import os
import shutil
import signal
import time

import pytest
from harness.kinds import phase, semaphore
from harness.node import (
    AT_WORK,
    Log,
    container,
    exit_code,
    is_finished,
    pod,
    processes,
    run,
    send,
    span,
    state,
    times,
)
from harness.slowness import in_time
from harness.world import wait_for


def test_a_frozen_kondctl_does_not_leave_its_command_at_work(world, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    world.api.create(ns, "pods", pod("frozen", [run(AT_WORK, "--ttl=15s")]))
    frozen = world.wait_for_pod(ns, "frozen", "works", lambda one: state(one) == "running" and times(world.logs(ns, "frozen")))
    world.api.create(ns, "pods", pod("next", [run(AT_WORK, "--wait")]))
    wait_for("the next waits", lambda: any(phase(one) == "Pending" for one in world.api.list(ns, "permits")), 180)
    kondctl = processes(frozen, name="kondctl")
    assert len(kondctl) == 1 and processes(frozen, name="run-guard"), "kondctl alone is frozen, not its guard"
    send(signal.SIGSTOP, kondctl)
    try:
        wait_for("the next works", lambda: times(world.logs(ns, "next")), 180)
    finally:
        send(signal.SIGCONT, kondctl)
    frozen = world.wait_for_pod(ns, "frozen", "has ended", is_finished)
    assert exit_code(frozen) == 125, world.describe(ns)
    earlier, later = times(world.logs(ns, "frozen")), times(world.logs(ns, "next"))
    assert earlier[-1] < later[0], f"together for {(earlier[-1] - later[0]) / 1e9:.3f} s"
    print(f"      the command of the frozen one stopped {(later[0] - earlier[-1]) / 1e9:.1f} s before the next began")
    assert state(world.api.get(ns, "pods", "next")) == "running", "it is left alone"


def test_work_of_another_user_below_timeout_dies_with_its_claim(world, ns):
    """kondctl is not process 1, whose end would kill the work. Unlike busybox's, GNU's timeout makes a process group."""
    world.api.create(ns, "semaphores", semaphore("q", 1))
    entry_point = f"kondctl semaphore run q -- nsenter -S 65534 -G 65534 sh -c \"/gnu/timeout 300 sh -c '{AT_WORK}'; true\"; sleep 2"
    main = container("main", "sh", "-c", entry_point, securityContext={"runAsUser": 0}, volumeMounts=[{"name": "gnu", "mountPath": "/gnu/timeout"}])
    world.api.create(ns, "pods", pod("user", [main], volumes=[{"name": "gnu", "hostPath": {"path": shutil.which("timeout")}}]))
    working = world.wait_for_pod(ns, "user", "works", lambda one: state(one) == "running" and times(world.logs(ns, "user")))
    timeout, = processes(working, name="timeout")
    assert (os.getpgid(timeout), os.stat(f"/proc/{timeout}").st_uid) == (timeout, 65534)
    claim, = world.api.list(ns, "permits")
    deleted = log_time()
    world.api.delete(ns, "permits", claim["metadata"]["name"])
    world.wait_for_pod(ns, "user", "has ended", is_finished)
    log = world.logs(ns, "user")
    outlasts = (times(log)[-1] - deleted) / 1e9
    assert "the claim is lost" in log and "continues without the claim" not in log, log[-500:]
    in_time(outlasts < 1, f"at work {outlasts:.1f} s after the deletion")
    print(f"      at work {outlasts:.2f} s after the deletion")


OUTAGE = 20  # s


@pytest.mark.alone
def test_an_outage_of_the_api_server_stops_only_whose_ttl_it_outlasts(world, ns):
    world.api.create(ns, "semaphores", semaphore("long", 1, ttl="10m"))
    world.api.create(ns, "semaphores", semaphore("short", 1, ttl="10m"))
    limits = {"long": 60, "short": 12}
    for name, ttl in limits.items():
        world.api.create(ns, "pods", pod(name, [run(AT_WORK, f"--ttl={ttl}s", semaphore=name)]))
    pods = {name: world.wait_for_pod(ns, name, "works", lambda one: state(one) == "running") for name in limits}
    with Log(world, ns, "long") as long, Log(world, ns, "short") as short:
        for log in (long, short):
            wait_for("it works", log.times)
        world.control("pause", "apiserver")
        paused = log_time()
        try:
            wait_for("the short one's command is stopped", lambda: not processes(pods["short"]), limits["short"] + 10)
            wait_for("the outage is over", lambda: log_time() - paused > OUTAGE * 10**9, OUTAGE + 10)
            assert processes(pods["long"], name="kondctl"), "the long one works on"
        finally:
            world.control("resume", "apiserver")
        resumed = log_time()
        ended = world.wait_for_pod(ns, "short", "has ended", is_finished)
        assert exit_code(ended) == 125, world.describe(ns)
        last = times(world.logs(ns, "short"))[-1]
        # It was renewed for the last time before the pause.
        assert last < paused + limits["short"] * 10**9, f"at work {(last - paused) / 1e9:.1f} s after the API server went"
        print(f"      TTL {limits['short']} s: stopped {(last - paused) / 1e9:.1f} s after the API server went")
    seen = wait_for("the long one's log goes on", lambda: (now := times(world.logs(ns, "long"))) and now[-1] > resumed and now)
    gap = max(after - before for before, after in zip(seen, seen[1:]))
    began, until = span(seen)
    assert began < paused and until > resumed, f"the longest pause in it took {gap / 1e9:.1f} s"
    in_time(gap < OUTAGE / 2 * 10**9, f"the longest pause in it took {gap / 1e9:.1f} s")
    one = world.api.get(ns, "pods", "long")
    claim, = [claim for claim in world.api.list(ns, "permits") if claim["spec"]["holder"] == "long"]
    assert state(one) == "running" and phase(claim) == "Granted"


def log_time():
    """Now, by the clock that the pods have, too."""
    return time.time_ns()
