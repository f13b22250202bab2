"""The package kondctl for Python, where a holder in Python can go wrong. Each test starts a program."""
import fcntl
import os
import shutil
import signal
import sys

import pytest
from harness.python_sdk import (
    SOURCE,
    Program,
    Stage,
    children_of,
    frozen,
    until_gone,
)
from harness.world import BUILD, wait_for

PROCESS_1 = ("unshare", "--pid", "--fork", "--mount-proc", "--kill-child")


@pytest.fixture
def stage(world, ns, operator, monkeypatch):
    return Stage(world, ns, monkeypatch)


@pytest.fixture
def lease(stage):
    """Its TTL is ten minutes, so only a release frees it in time."""
    return stage.lease("l")


def until_free(lease):
    wait_for("no claim is left", lambda: not lease.claims())


def test_killed_parent_frees_its_claim_also_if_another_process_keeps_the_pipe(lease):
    with Program("""
        with kondctl.lease("l"):
            libc = ctypes.PyDLL(None)
            if libc.fork() == 0:  # Python does not see this fork
                libc.pause()
            print("held")
            input()
    """) as program:
        program.says("held")
        kondctl = program.kondctl()
        program.process.kill()
        until_free(lease)
        until_gone(kondctl)


def test_forked_child_neither_releases_nor_keeps_the_claim(lease):
    with Program("""
        lease = kondctl.lease("l")
        with lease as held:
            if os.fork() == 0:
                try:
                    held.check()
                except kondctl.UsageError:
                    sys.exit(7)  # leaves the block
            print(os.waitstatus_to_exitcode(os.wait()[1]))
            input()
            held.check()
            worker = multiprocessing.get_context("fork").Process(target=lease(lambda: print("worker")))
            worker.start()
            input()
        worker.join()
    """) as program:
        program.says("7")
        assert lease.holders == 1
        program.go_on()
        wait_for("the worker waits with a claim of its own", lambda: lease.waiting == 1)
        program.go_on()
        program.says("worker")
        assert program.end() == ""


def test_threads_of_one_pod_are_not_one_holder_and_a_claim_outlives_its_thread(stage, lease):
    stage.be_a_pod()
    with Program("""
        import contextlib
        lease = kondctl.lease("l")
        with contextlib.ExitStack() as stack:
            first = threading.Thread(target=lambda: globals().update(held=stack.enter_context(lease)))
            first.start()
            first.join()
            threading.Thread(target=lease(lambda: print("second"))).start()
            input()
            held.check()
            print("first")
    """) as program:
        wait_for("one holds, and one waits", lambda: (lease.holders, lease.waiting) == (1, 1))
        assert [claim["spec"]["pod"]["name"] for claim in lease.claims()] == ["worker", "worker"]
        program.go_on()
        program.says("first")
        program.says("second")
        assert program.end() == ""


def test_ctrl_c_withdraws_a_wait_and_keeps_a_claim_until_the_cleanup_has_ended(stage, lease):
    stage.be_a_pod()
    text = """
        with kondctl.lease("l") as held:
            try:
                print("held")
                time.sleep(600)
            finally:
                print("cleaning up")
                input()
                held.check()
                print("clean")
    """
    with Program(text) as holder:
        holder.says("held")
        os.killpg(holder.pid, signal.SIGINT)
        holder.says("cleaning up")
        with Program(text) as waiter:
            wait_for("the second waits", lambda: lease.waiting == 1)
            os.killpg(waiter.pid, signal.SIGINT)
            waiter.end(-signal.SIGINT)
        assert (lease.holders, lease.waiting) == (1, 0)
        holder.go_on()
        holder.says("clean")
        holder.end(-signal.SIGINT)
    assert lease.claims() == []


def test_cancelled_waits_of_a_pod_leave_no_claim(stage):
    stage.be_a_pod()
    paused = stage.semaphore("q", permits=0)
    stage.barrier("b", expected=2)
    with Program("""
        async def main():
            tasks = [asyncio.create_task(wait) for wait in (
                kondctl.semaphore("q")(asyncio.sleep)(0), kondctl.barrier("b").arrive_async("a"),
                kondctl.barrier("b").wait_async(), kondctl.gate(conditions="job/never").wait_async())]
            await asyncio.to_thread(input)
            for task in tasks:
                task.cancel()
            await asyncio.wait(tasks)
            print(all(task.cancelled() for task in tasks))
            input()
        asyncio.run(main())
    """) as program:
        wait_for("all wait", lambda: paused.waiting == 1 and stage.api.list(stage.ns, "arrivals"))
        program.go_on()
        program.says("True")
        assert (paused.claims(), children_of(program.pid)) == ([], [program.kondctl()])


CHECKING = """
    with kondctl.lease("l", ttl=4) as held:
        print("held")
        try:
            while True:
                held.check()
                time.sleep(0.01)
        finally:
            print("stopped")
            input()
"""
SLEEPING = """
    async def main():
        async with kondctl.lease("l", ttl=4):
            print("held")
            try:
                await asyncio.sleep(600)
            finally:
                print("stopped")
                input()
    asyncio.run(main())
"""


@pytest.mark.waits
@pytest.mark.parametrize("text", [CHECKING, SLEEPING], ids=["check", "asyncio"])
def test_frozen_kondctl_stops_the_work_and_is_continued_to_release(lease, text):
    with Program(text) as program:
        program.says("held")
        with frozen(kondctl := program.kondctl()):
            program.says("stopped")
            program.go_on()
            assert "Lost: lease l" in program.end(1)
            until_gone(kondctl)


@pytest.mark.parametrize("text", [pytest.param(CHECKING, marks=pytest.mark.long), SLEEPING], ids=["check", "asyncio"])
def test_killed_kondctl_stops_the_work_at_once(lease, text):
    with Program(text.replace("ttl=4", "ttl=600")) as program:
        program.says("held")
        os.kill(program.kondctl(), signal.SIGKILL)
        program.says("stopped")
        program.go_on()
        assert "Lost: lease l: kondctl was ended by signal 9" in program.end(1)


@pytest.mark.waits
def test_c_call_that_keeps_the_gil_for_longer_than_the_ttl_keeps_the_claim_also_with_a_full_pipe(lease):
    with Program("""
        with kondctl.lease("l", ttl=6, stop_grace=0.1) as held:
            print("held")
            ctypes.PyDLL(None).read(0, ctypes.create_string_buffer(1), 1)
            held.check()
    """) as program:
        program.says("held")
        with open(f"/proc/{program.kondctl()}/fd/1", "wb") as pipe:
            fcntl.fcntl(pipe, fcntl.F_SETPIPE_SZ, 4096)  # one line fills it
        lease.ask("rival")
        renewals = set()  # the first one is in the pipe, and has run out when four more were made

        def is_renewed_often():
            renewals.update(claim["spec"].get("renewTime") for claim in lease.claims())
            return len(renewals - {None}) >= 5

        wait_for("the claim is renewed", is_renewed_often, 60, every=0.2)
        assert lease.names("Pending") == ["rival"]
        program.go_on()
        assert program.end() == ""


@pytest.mark.root
@pytest.mark.parametrize("shell", [(), ("sh", "-c", '"$@"; exit', "sh")], ids=["itself", "its-shell"])
def test_process_1_releases_after_its_last_exit_handler(world, lease, shell):
    if world.run(*PROCESS_1, "true", check=False).returncode:
        pytest.skip("cannot create a PID namespace")
    with Program("""
        import atexit
        held = kondctl.lease("l").acquire()
        threading.Thread(target=kondctl.lease("l")(print), daemon=True).start()
        input()
        atexit._run_exitfuncs()
        held.sleep(0.2)
    """, (*PROCESS_1, *shell)) as program:
        wait_for("one holds, and one waits", lambda: (lease.holders, lease.waiting) == (1, 1))
        program.go_on()
        assert program.end() == ""
    assert lease.claims() == []


@pytest.mark.long
def test_lease_is_free_after_ctrl_c_at_each_line(world, lease):
    world.run(sys.executable, str(SOURCE.parent / "tests/interrupts.py"), "lines", timeout=600)
    until_free(lease)


NEVER_CHECKING = """
    with kondctl.lease("l", ttl=%d):
        try:
            print("held")
            time.sleep(600)
        finally:
            print("stopped")
            input()
"""


@pytest.mark.waits
def test_block_that_never_checks_is_interrupted_before_the_next_grant_if_kondctl_is_frozen(lease):
    with Program(NEVER_CHECKING % 9) as program:
        program.says("held")
        with frozen(program.kondctl()):
            lease.ask("rival")
            program.says("stopped")
            assert lease.names("Pending") == ["rival"]
            program.go_on()
            assert "Lost: lease l" in program.end(1)


@pytest.mark.parametrize("cause", ["deletion", "handover", "killed kondctl"])
def test_block_that_never_checks_is_interrupted(lease, cause):
    with Program(NEVER_CHECKING % 600) as program:
        program.says("held")
        match cause:
            case "deletion":
                lease.lose()
            case "handover":
                lease.ask("next")
                lease.kondctl("step-down")
            case "killed kondctl":
                os.kill(program.kondctl(), signal.SIGKILL)
        program.says("stopped")
        program.go_on()
        assert "Lost: lease l" in program.end(1)


IN_C = """
    with kondctl.lease("l", ttl=%d, on_lost="kill"):
        print("held")
        ctypes.PyDLL(None).sleep(600)
"""


@pytest.mark.parametrize(("prefix", "exit_code"), [((), -signal.SIGKILL), pytest.param(PROCESS_1, 50, marks=pytest.mark.root)],
                         ids=["child", "process-1"])
def test_on_lost_kill_ends_a_c_call(world, lease, prefix, exit_code):
    if prefix and world.run(*prefix, "true", check=False).returncode:
        pytest.skip("cannot create a PID namespace")
    with Program(IN_C % 600, prefix) as program:
        program.says("held")
        lease.lose()
        program.end(exit_code)


@pytest.mark.waits
def test_on_lost_kill_ends_a_c_call_before_the_next_grant_if_kondctl_is_frozen(lease):
    with Program(IN_C % 4) as program:
        program.says("held")
        with frozen(program.kondctl()):
            lease.ask("rival")
            lease.until("rival", "Granted")
            assert program.process.poll() == -signal.SIGKILL


def test_on_lost_kill_spares_a_program_that_leaves_in_time(lease):
    with Program("""
        try:
            with kondctl.lease("l", on_lost="kill") as held:
                print("held")
                while True:
                    held.check()
                    time.sleep(0.01)
        except kondctl.Lost:
            print("left")
            input()
    """) as program:
        program.says("held")
        lease.ask("next")
        lease.kondctl("step-down")
        program.says("left")
        assert children_of(program.kondctl()) == []  # no guard
        program.go_on()
        program.end()


def test_bundled_plugins_are_loaded_from_an_environment_that_a_group_can_write(world, lease, monkeypatch):
    site = world.dir / "site-packages"
    bundle = shutil.copytree(SOURCE / "kondctl", site / "kondctl") / "_bundle"
    for file in ("bin/kondctl", "lib/konductor/1/lease.so"):
        (bundle / file).parent.mkdir(parents=True)
        shutil.copy(BUILD / file, bundle / file)
    if os.getuid() == 0:
        os.chown(site, -1, 1)
    site.chmod(0o775 if os.getuid() == 0 else 0o777)  # a user's private group would be trusted
    monkeypatch.delenv("KONDCTL")
    monkeypatch.delenv("KONDUCTOR_PLUGIN_DIR")
    monkeypatch.setenv("PYTHONPATH", str(site))
    refusal = world.run(str(bundle / "bin/kondctl"), "plugin", "list", check=False)
    assert "not trusted" in refusal.stdout + refusal.stderr
    with Program("""
        with kondctl.lease("l"):
            print("held")
            input()
    """) as program:
        program.says("held")
        assert os.readlink(f"/proc/{program.kondctl()}/exe") == str(bundle / "bin/kondctl")
