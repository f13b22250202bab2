"""A container is killed, and restarts in its Pod. No TTL ends within these tests."""
import os
import signal
import sys
import time

import pytest
from conformance.holder import family_of, send
from conformance.kinds import FAILED
from conformance.outcomes import counts, fails
from conformance.play import play_with_all
from conformance.scenarios import BUSY, KILLED
from harness.guards import guarded
from harness.kinds import LEASE, ONCE
from harness.pods import pod
from harness.python_sdk import Program, Stage, until_gone

# Does what docs/stdio.md asks of the parent of `hold --stdio`, and then becomes that parent.
WITH_SOCKET = [sys.executable, "-c", r"""
import os, socket, sys
name = os.environ["KONDUCTOR_PARENT_SOCKET"] = f"{os.getpid()}-{os.urandom(8).hex()}"
bound = socket.socket(socket.AF_UNIX)
bound.bind(f"\0konductor/process/{name}")
bound.set_inheritable(True)
os.execv(sys.argv[1], sys.argv[1:])
"""]


@pytest.fixture
def sdks(clients):
    return {name: clients[name] for name in ("python", "go")}


def kill_container(*holders):
    """All processes stop first, so that no kondctl can release a claim."""
    pids = [pid for holder in holders for pid in family_of(holder.process.pid)]
    for number in (signal.SIGSTOP, signal.SIGKILL):
        for pid in reversed(pids):
            send(pid, number)
    for holder in holders:
        holder.exits(KILLED)
    for pid in pids:
        until_gone(pid)


def test_only_the_claims_of_ended_processes_are_deleted(clients, sdks, world, operator):
    def scenario(stage):
        stage.semaphore(2)
        live = stage.holds(pod="pod-a")
        kill_container(stage.holds(pod="pod-a"), *(stage.waits(pod="pod-a") for _ in range(3)))
        stage.has_claims(5)
        kill_container(stage.holds(pod="pod-a"))
        without_wait = stage.start(pod="pod-a").works()
        stage.start(pod="pod-a").is_refused(BUSY)
        for holder in (live, without_wait):
            holder.works(after=time.time()).finish()
        stage.has_claims(0)

    with guarded(world):
        play_with_all({**sdks, "stdio": [*WITH_SOCKET, *clients["perl"]]}, world, scenario)


def test_the_deleted_claim_of_an_ended_process_is_no_success(sdks, world, operator):
    def scenario(stage):
        stage.semaphore(1)
        fails(stage)
        kill_container(stage.holds(pod="pod-a"))
        stage.holds("--fail", pod="pod-a").finish(FAILED)
        counts(stage, 2)

    play_with_all(sdks, world, scenario)


@pytest.mark.long
@pytest.mark.parametrize("kind", [LEASE, ONCE], ids=lambda kind: kind.word)
def test_the_same_work_continues(clients, sdks, world, operator, kind):
    def scenario(stage):
        stage.for_one_holder()
        flags = ["--key=work"] if kind == ONCE else []
        kill_container(stage.holds(*flags, pod="pod-a"))
        stage.holds(*flags, pod="pod-a").finish()
        stage.has_claims(0)
        if "run" in stage.clients:
            stage.holders.pop()  # it has adopted the claim, and the judge would object to the same token

    play_with_all({**sdks, "run": clients["run"]}, world, scenario, kind)


def test_a_role_without_list_gets_a_warning_and_the_usual_answer(sdks, world, operator):
    def scenario(stage):
        stage.semaphore(1)
        stage.cast.uids["web"] = world.api.create(stage.ns, "pods", pod("web", serviceAccountName="wide"))["metadata"]["uid"]
        stage.cast.tokens["web"] = stage.cast.token("wide", "web")
        first = stage.start(pod="web").works()
        assert "cannot list" not in first.said()  # a free permit needs no list
        kill_container(first)
        said = stage.start(pod="web").exits(BUSY).said()
        assert "previous claims stay" in said and "cannot list" in said

    play_with_all(sdks, world, scenario)


def test_python_keeps_its_claim_without_kondctl_until_its_last_fork_has_ended(world, ns, operator, monkeypatch):
    def another_process_finds(answer):
        with Program("""
            try:
                with kondctl.lease("l", blocking=False):
                    print("free")
            except kondctl.Busy:
                print("busy")
        """) as other:
            other.says(answer)

    stage = Stage(world, ns, monkeypatch)
    stage.be_a_pod()
    stage.lease("l")
    with Program("""
        with kondctl.lease("l"):
            if child := os.fork():
                print(child)
            input()
    """) as program:
        fork = int(program.line())
        for pid, answer in ((program.kondctl(), "busy"), (program.pid, "busy"), (fork, "free")):
            os.kill(pid, signal.SIGKILL)
            until_gone(pid)
            another_process_finds(answer)
