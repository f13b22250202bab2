"""One `kondctl serve` for all claims, rates and waits of a Python process."""
import os
import re
import signal
import subprocess
import sys

import pytest
from harness.pages import BLOCK
from harness.python_sdk import Program, Stage, kondctls_of, until_gone
from harness.requests_seen import requests_seen
from harness.world import ROOT, Client, wait_for


@pytest.fixture
def stage(world, ns, operator, monkeypatch):
    return Stage(world, ns, monkeypatch)


@pytest.mark.main
def test_tasks_and_threads_share_one_child(stage):
    quota = stage.semaphore("q", permits=3)
    with requests_seen(stage.world) as (kubeconfig, seen), Program(f"""
        import concurrent.futures, resource
        resource.setrlimit(resource.RLIMIT_NOFILE, (32, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
        quota, inside, most = kondctl.semaphore("q", kubeconfig="{kubeconfig}", namespace="{stage.ns}"), [], set()

        def enter(held):
            inside.append(held.token)
            most.add(len(inside))

        @quota
        async def in_task():
            enter(kondctl.current())
            await asyncio.sleep(0.01)
            inside.pop()

        @quota
        def in_thread(_):
            enter(kondctl.current())
            time.sleep(0.01)
            inside.pop()

        async def tasks():
            await asyncio.gather(*(in_task() for _ in range(20)))

        with concurrent.futures.ThreadPoolExecutor(22) as threads:
            loops = [threads.submit(asyncio.run, tasks()) for _ in range(2)]
            print(len([*threads.map(in_thread, range(20)), *(loop.result() for loop in loops)]), max(most) <= 3)
        input()
    """) as program:
        program.says("22 True")
        kondctl = program.kondctl()
        program.go_on()
        assert program.end() == ""
    until_gone(kondctl)
    assert quota.claims() == []
    assert sum(method == "POST" and "/permits" in path for method, path in seen) == 60


def watches_of_permits(world):
    metrics = world.api.request("GET", "/metrics")["message"]
    return sum(map(float, re.findall(r'^apiserver_longrunning_requests{.*resource="permits".*verb="WATCH".*} (\S+)$', metrics, re.MULTILINE)))


def test_waits_share_one_watch_and_none_outlives_a_killed_program(stage):
    before = watches_of_permits(stage.world)
    paused, rate = stage.semaphore("q", permits=0), stage.rate_limit("r", limit=0)
    stage.barrier("b", expected=2)
    with Program("""
        async def main():
            await asyncio.gather(
                *(kondctl.semaphore("q").acquire_async() for _ in range(20)), kondctl.rate_limit("r").take_async(),
                kondctl.barrier("b").wait_async(), kondctl.gate(conditions="job/never").wait_async())
        asyncio.run(main())
    """) as program:
        wait_for("all wait", lambda: (paused.waiting, rate.waiting) == (20, 1))
        assert 0 < watches_of_permits(stage.world) <= before + 3  # that of the operator may have begun meanwhile
        kondctl = program.kondctl()
        program.process.kill()
        until_gone(kondctl)
    assert paused.claims() == rate.claims() == []


def test_one_lost_claim_spares_the_others_and_a_dead_child_is_replaced(stage):
    quota = stage.semaphore("q", permits=3)
    with Program("""
        def until_lost(held):
            try:
                held.sleep(600)
            except kondctl.Lost as error:
                print(error)

        first, second = (kondctl.semaphore("q").acquire() for _ in range(2))
        print(first.claim)
        until_lost(first)
        second.check()
        print("second is held")
        until_lost(second)
        with kondctl.semaphore("q"):
            print("third is held")
    """) as program:
        quota.release(program.line())
        assert "somebody deleted" in program.line()
        program.says("second is held")
        os.kill(program.kondctl(), signal.SIGKILL)
        program.says("semaphore q: kondctl was ended by signal 9")
        program.says("third is held")
        program.end()


def test_release_after_a_fork_is_refused_and_a_changed_environment_gets_a_new_child(stage):
    stage.lease("l")
    stage.lease("m")
    with Program("""
        held = kondctl.lease("l").acquire()
        if os.fork() == 0:
            try:
                held.release()
            except kondctl.UsageError as error:
                print(error)
            sys.exit()
        os.wait()
        good, os.environ["KUBECONFIG"] = os.environ["KUBECONFIG"], "/no/kubeconfig"
        try:
            kondctl.lease("m").acquire()
        except kondctl.UsageError as error:
            print(error)
        os.environ["KUBECONFIG"] = good
        kondctl.lease("m").acquire().release()
        held.release()
        print("released")
        input()
    """) as program:
        program.says("lease l is held by the process that forked this one: call release() there")
        assert "/no/kubeconfig" in program.line()
        program.says("released")
        alive = lambda: [pid for pid in kondctls_of(program.pid) if os.path.exists(f"/proc/{pid}/exe")]
        wait_for("the first child has ended", lambda: len(alive()) == 1)
        program.go_on()
        assert program.end() == ""


def test_on_lost_kill_outlasts_the_release_of_another_such_claim(stage):
    stage.semaphore("q", permits=2)
    with Program("""
        first, second = (kondctl.semaphore("q", on_lost="kill").acquire() for _ in range(2))
        first.release()
        print("held")
        input()
    """) as program:
        program.says("held")
        os.kill(program.kondctl(), signal.SIGKILL)
        program.end(-signal.SIGKILL)


RECIPES = {
    "FastAPI": ("main.py", "uvicorn main:app --workers 2 --port 0", "async def run_due_jobs(held): print('leads', os.getpid(), flush=True)"),
    "gunicorn": ("gunicorn.conf.py", "gunicorn wsgiref.simple_server:demo_app --workers 2 --bind 127.0.0.1:0",
                 "def run_due_jobs(held): print('leads', os.getpid(), flush=True)"),
}


@pytest.mark.long
@pytest.mark.parametrize("server", RECIPES)
def test_one_worker_of_a_web_server_leads_and_the_other_takes_over(stage, server):
    lease, (file, command, work) = stage.lease("scheduler"), RECIPES[server]
    page = (ROOT / "docs/sdk/python.md").read_text()
    (stage.world.dir / file).write_text(f"import os\n{work}\n" + BLOCK.search(page, page.index(f"## {server}"))[2])
    python = stage.world.run(str(ROOT / "packaging/setup"), "--path", "python-servers", timeout=600).stdout.strip()
    with Client([python, "-m", *command.split()], cwd=stage.world.dir, stdout=subprocess.PIPE, text=True) as master:
        def next_leader():
            return next(int(found[1]) for line in master.stdout if (found := re.match(r"leads (\d+)", line)))

        def until_one_leads_and_one_waits():
            wait_for("one worker leads, and one waits", lambda: (lease.holders, lease.waiting) == (1, 1), 60)

        first = next_leader()
        until_one_leads_and_one_waits()
        lease.kondctl("step-down")
        second = next_leader()
        until_one_leads_and_one_waits()
        os.kill(second, signal.SIGKILL)
        assert first == next_leader() != second
        until_one_leads_and_one_waits()
        master.terminate()
        master.wait(60)
    wait_for("no claim is left", lambda: not lease.claims())


def test_examples_of_a_rate_and_of_a_leader_run(stage):
    stage.rate_limit("llm", limit=100, burst=10)
    stage.lease("scheduler")
    page = (ROOT / "docs/sdk/python.md").read_text()
    for heading, words in (("## Rate limits", "three"), ("## Leader election", "leading")):
        example = BLOCK.search(page, page.index(heading))[2]
        assert words in stage.world.run(sys.executable, "-c", example).stdout
