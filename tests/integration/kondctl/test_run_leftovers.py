"""The work of `run` is its command with all descendants: ordinary scripts end as they do under flock."""
import os
import signal
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness.command import UNTIL_TOLD, Command, is_gone, permits
from harness.kinds import semaphore
from harness.world import BUILD, wait_for

# Each late part is later than --leftover-grace, unless it is a background job that ends in time.
SCRIPTS = {
    "dump": "seq 100000 | tee >(sleep 1.5; gzip -n > dump.gz) > /dev/null",
    "small dump": "seq 9 > >(cat > half; sleep 1.5; mv half whole)",
    "log through tee": 'exec > >(while read -r line; do sleep 0.5; echo "> $line"; done | tee log) 2>&1; seq 3; exit 3',
    "named pipe": "mkfifo pipe; perl -e 'open F, q(pipe); @all = <F>; sleep 2; print @all' > copy & seq 9 > pipe; rm pipe",
    "background job": "(sleep 0.2; echo late; touch job) & echo early",
    "awaited jobs": "for n in 1 2; do (sleep 0.$n; echo $n) & done; wait; exit 4",
    "job control": "set -m; (sleep 0.2; touch job) & timeout 9 sh -c 'sleep 0.2; touch timed' &",
    "exit trap": "trap 'echo cleaned > >(sleep 1.5; cat > trap)' EXIT; false",
    "pipeline": "set -o pipefail; yes | head -2",
    "input": "read -r first; cat > rest; echo $first >&2",
    "signal": "echo before > >(sleep 1.5; cat > log); kill -TERM $$",
    "daemon": "setsid sh -c 'sleep 1.5; echo daemon' 2> /dev/null &",
}
STAYS = "sh -c 'echo $$ > $D/{0}; exec sleep 60'"
NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups"
CONTAINER = "-all,+chown,+dac_override,+fowner,+setuid,+setgid,+setpcap"  # a runtime's default capabilities, but for CAP_KILL


def outcome(world, wrapper, script):
    """flock exits before the script's descendants, so its files are complete only when the output has ended."""
    folder = Path(tempfile.mkdtemp(dir=world.dir))
    done = subprocess.run([*wrapper, "bash", "-c", script], cwd=folder, input="a\nb\n", capture_output=True, text=True, timeout=60, check=False)
    return done.returncode, done.stdout, done.stderr, {file.name: file.read_bytes() for file in folder.iterdir()}


@pytest.mark.main
def test_ordinary_scripts_give_the_same_output_files_and_code_as_under_flock(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", len(SCRIPTS)))
    run = (BUILD / "bin/kondctl", "--plugin-dir", world.plugins, "--kubeconfig", world.kubeconfig, "-q",
           "semaphore", "run", "q", "-n", ns, "--wait", "--leftover-grace", "1s", "--")
    with ThreadPoolExecutor(2 * len(SCRIPTS)) as pool:
        both = [pool.map(lambda script, wrapper=wrapper: outcome(world, wrapper, script), SCRIPTS.values())
                for wrapper in (("flock", "--shared", world.dir), run)]
        under_flock, under_run = (dict(zip(SCRIPTS, outcomes)) for outcomes in both)
    assert under_flock["small dump"][3] == {"whole": b"1\n2\n3\n4\n5\n6\n7\n8\n9\n"}
    assert under_run == under_flock
    assert permits(world, ns) == []


def test_background_processes_are_stopped_and_named_and_those_of_the_caller_are_not(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    caller = ("sh", "-c", f'{STAYS.format("older")} & exec "$@"', "sh")
    script = (f"exec 3<&0; {STAYS.format('plain')} <&3 & env -i D=$D timeout 60 {STAYS.format('bare')} & "
              f"(trap '' TERM; exec {STAYS.format('deaf')}) & {UNTIL_TOLD}; exit 7")
    with Command(world, ns, "q", "--leftover-grace", "0s", "--stop-grace", "1s", script=script, prefix=caller, stdin=subprocess.PIPE) as command:
        older, *left = (int(command.wait_for(name)) for name in ("older", "plain", "bare", "deaf"))
        try:
            command.touch("go")
            said = command.end(7)
            assert all(is_gone(pid) and f" {pid} (" in said for pid in left), said
            assert f"killing process {left[-1]} (sleep)" in said
            assert not is_gone(older) and f" {older} (" not in said
        finally:
            os.kill(older, signal.SIGKILL)


def test_a_program_below_a_script_gets_one_sigterm_and_keeps_the_claim_until_it_has_ended(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    program = f'trap "echo TERM >> $D/heard" TERM; {UNTIL_TOLD}; touch $D/saved'
    with Command(world, ns, "q", "--ttl", "6s", "--leftover-grace", "0s", "--stop-grace", "0s", script=f"sh -c '{program}'; true") as command:
        command.wait_for("pid")
        command.signal(signal.SIGTERM)
        command.wait_for("heard")
        before = permits(world, ns)[0]["spec"].get("renewTime")
        wait_for("the claim is renewed", lambda: permits(world, ns)[0]["spec"].get("renewTime") != before)
        command.touch("go")
        command.end(143)
        assert command.text("heard") == "TERM\n" and (command.folder / "saved").exists()


def test_with_single_child_only_the_first_process_gets_signals(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    script = f"trap 'echo TERM > $D/heard' TERM; sh -c '{UNTIL_TOLD}; exit 5' & wait; wait $!"
    with Command(world, ns, "q", "--single-child", script=script) as command:
        command.wait_for("pid")
        command.signal(signal.SIGTERM)
        command.wait_for("heard")
        command.touch("go")
        command.end(5)


def test_a_once_records_no_success_if_a_reader_is_stopped(world, operator, ns):
    assert world.kondctl("once", "create", "o", "-n", ns).returncode == 0
    with Command(world, ns, "o", kind="once", words=("bash", "-c", f"echo $$ > $D/first; echo dump > >({STAYS.format('reader')})")) as command:
        first = int(command.wait_for("first"))
        command.wait_for("reader")
        wait_for("kondctl has collected the first process", lambda: not Path(f"/proc/{first}").exists())
        command.signal(signal.SIGTERM)
        assert "output may be incomplete" in command.end(0)
    assert [world.kondctl("once", "run", "o", "-n", ns, "--", "echo", "ran").stdout for _ in range(2)] == ["ran\n", ""]


@pytest.mark.parametrize("wrapper", [("setsid", "-w", "sh"), pytest.param(("su", "-s", "/bin/sh", "nobody"), marks=pytest.mark.root)], ids=["setsid", "su"])
def test_foreground_work_in_a_session_of_its_own_is_no_daemon(world, operator, ns, wrapper):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    ends = {143: lambda command: command.signal(signal.SIGTERM),
            125: lambda _: world.api.delete(ns, "permits", permits(world, ns)[0]["metadata"]["name"])}
    for code, end in ends.items():
        with Command(world, ns, "q", "--wait", "--leftover-grace", "0s", words=(*wrapper, "-c", "sh -c 'echo $$; exec sleep 60'; true")) as command:
            work = int(command.process.stdout.readline())
            end(command)
            assert f" {work} (" in command.end(code) and is_gone(work)


def test_the_guard_stays_until_the_last_process_has_ended(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with Command(world, ns, "q", "--leftover-grace", "1h", script=f"echo $$ > $D/first; timeout 60 {STAYS.format('work')} &") as command:
        first, work = int(command.wait_for("first")), int(command.wait_for("work"))
        wait_for("kondctl has collected the first process", lambda: not Path(f"/proc/{first}").exists())
        command.signal(signal.SIGKILL)
        wait_for("the work has ended", lambda: is_gone(work), 10)


@pytest.mark.root
def test_work_of_another_user_is_awaited_and_guarded_without_cap_sys_ptrace(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 2))
    container = ("setpriv", "--bounding-set", CONTAINER + ",+kill")
    late = ("bash", "-c", f"exec {NOBODY} bash -c 'echo whole > >(sleep 1.5; cat)'")
    with Command(world, ns, "q", "--leftover-grace", "500ms", words=late, prefix=container) as command:
        assert (command.end(0), command.process.stdout.read()) == ("", b"whole\n")
    with Command(world, ns, "q", script=f"{NOBODY} timeout 60 sh -c 'echo $$; exec sleep 60'; true", prefix=container) as command:
        work = int(command.process.stdout.readline())
        command.signal(signal.SIGKILL)
        wait_for("the guard has killed the work", lambda: is_gone(work), 10)


@pytest.mark.root
def test_work_that_kondctl_may_not_signal_keeps_the_claim_and_is_named(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    script = f"{NOBODY} sh -c 'echo $$; exec sleep 60' &"
    with Command(world, ns, "q", "--leftover-grace", "0s", "--stop-grace", "0s", script=script + " read -r line", stdin=subprocess.PIPE,
                 prefix=("setpriv", "--bounding-set", CONTAINER)) as command:
        work = int(command.process.stdout.readline())
        try:
            command.process.stdin.close()
            command.says(f"no permission to signal process {work} (")
            claim, = permits(world, ns)
            world.api.delete(ns, "permits", claim["metadata"]["name"])
            assert f"continues without the claim in process {work} (sleep)" in command.end(125)
        finally:
            os.kill(work, signal.SIGKILL)
