"""`run` with what real tools leave behind: build servers, proxies of daemons, uploads, and steps in sessions of their own.

These are quick stand-ins. test_real_programs.py runs the tools themselves.
"""
import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness.command import Command, is_gone, permits
from harness.kinds import semaphore
from harness.world import ROOT, wait_for

SHORT_GRACE = ("--leftover-grace", "300ms")
UNTIL_GO = "until [ -e $D/go ]; do sleep 0.02; done"
STAYS = "echo $$ > $D/left; exec sleep 60"
# The upload has read all its input long before it finishes, and it finishes only when the test says so.
UPLOAD = f"cat > $D/half; echo $BASHPID > $D/left; {UNTIL_GO}; mv $D/half $D/whole"


def python(source, script):
    """`source` can start the shell script as SCRIPT."""
    prelude = "import os, subprocess, sys, time\nfrom subprocess import PIPE, Popen\nSCRIPT = ['bash', '-c', sys.argv[1]]\n"
    return (sys.executable, "-c", prelude + source, script)


def on_three_pipes(script):
    """Starts a child as Java and .NET do, and does not wait for it."""
    return python("Popen(SCRIPT, stdin=PIPE, stdout=PIPE, stderr=PIPE)", script)


def in_new_session(script, streams):
    return python(f"subprocess.run(SCRIPT, start_new_session=True, {streams})", script)


@contextlib.contextmanager
def left_process(command):
    pid = int(wait_for("the command has left a process", lambda: command.text("left")))
    try:
        yield pid
    finally:
        command.touch("go")
        if not is_gone(pid):
            os.kill(pid, signal.SIGKILL)


def once(world, ns, *flags, **options):
    assert world.kondctl("once", "create", "o", "-n", ns).returncode == 0
    return Command(world, ns, "o", *flags, kind="once", **options)


def has_succeeded(world, ns):
    done = world.kondctl("once", "run", "o", "-n", ns, "--wait", "--", "echo", "ran")
    assert done.returncode == 0, done.stderr
    return done.stdout == ""


SURVIVORS = {
    "build server": on_three_pipes(STAYS),
    # An ssh master starts its proxy on two pipes, and then becomes a daemon.
    "proxy": python("proxy = Popen(SCRIPT, stdin=PIPE, stdout=PIPE)\n"
                    "if os.fork() == 0: os.setsid(); proxy.stdout.read()", STAYS),
    "tee beside a daemon": ("bash", "-c", f"exec > >(echo $BASHPID > $D/left; exec tee $D/log) 2>&1; setsid -f sh -c '{UNTIL_GO}'"),
}


@pytest.mark.main
@pytest.mark.parametrize("name", SURVIVORS)
def test_a_process_that_may_never_exit_is_named_and_continues_without_the_claim(world, operator, ns, name):
    with once(world, ns, *SHORT_GRACE, words=SURVIVORS[name]) as command, left_process(command) as pid:
        said = command.end(0)
        assert f"has left process {pid} (" in said and "stopping" not in said, said
        assert has_succeeded(world, ns) and not is_gone(pid)


def test_a_daemon_as_git_maintenance_starts_it_delays_nothing(world, operator, ns):
    detaches = python("if os.fork() == 0:\n    os.setsid(); os.closerange(0, 3); os.execvp('bash', SCRIPT)", STAYS)
    with once(world, ns, "--leftover-grace", "1h", words=detaches) as command, left_process(command) as pid:
        assert f"has left process {pid} (" in command.end(0)
        assert has_succeeded(world, ns) and not is_gone(pid)


def test_an_upload_below_a_child_of_java_is_not_stopped(world, operator, ns):
    with once(world, ns, *SHORT_GRACE, words=on_three_pipes(f"seq 3 > >({UPLOAD})")) as command, left_process(command):
        assert "stopping" not in command.end(0)
        command.touch("go")
        assert wait_for("the upload is complete", lambda: command.text("whole")) == "1\n2\n3\n"


READERS = {
    "below head": f"{{ seq 3 > >({UPLOAD}); echo first; }} 2>&1 | head -1",
    "a named pipe behind many files": ("mkfifo $D/pipe; (for n in $(seq 10 200); do eval \"exec $n< /dev/null\"; done; exec 201< $D/pipe; "
                                       f"{UPLOAD.replace('cat', 'cat <&201', 1)}) < /dev/null & seq 3 > $D/pipe"),
}


@pytest.mark.parametrize("name", READERS)
def test_an_upload_finishes_under_the_claim(world, operator, ns, name):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    # The stray shows when --leftover-grace has passed.
    script = f"sleep 60 < /dev/null & {READERS[name]}"
    with Command(world, ns, "q", *SHORT_GRACE, words=("bash", "-c", script)) as command, left_process(command) as pid:
        command.says("which outlived the command")
        assert len(permits(world, ns)) == 1
        command.touch("go")
        assert f" {pid} (" not in command.end(0)
        assert command.text("whole") == "1\n2\n3\n"


def test_after_the_reader_grace_the_reader_is_stopped_and_the_run_has_failed(world, operator, ns):
    with once(world, ns, "--reader-grace", "1s", words=("bash", "-c", f"seq 3 > >({UPLOAD})")) as command, left_process(command) as pid:
        said = command.end(1)
        assert f" {pid} (" in said and "--reader-grace has passed" in said and "output may be incomplete" in said, said
        assert is_gone(pid) and not has_succeeded(world, ns)


@pytest.mark.root
def test_a_leftover_with_hidden_descriptors_is_stopped_with_a_warning_about_its_output(world, operator, ns):
    # A process that is not dumpable hides its descriptors as one with a file capability does.
    hides = "import ctypes, os, time; ctypes.CDLL(None).prctl(4, 0); print(os.getpid(), flush=True); time.sleep(60)"
    script = f"echo dump > >(exec {sys.executable} -c '{hides}' > $D/left); until [ -s $D/left ]; do sleep 0.02; done"
    without_ptrace = ("setpriv", "--bounding-set", "-sys_ptrace")
    with once(world, ns, *SHORT_GRACE, words=("bash", "-c", script), prefix=without_ptrace) as command, left_process(command) as pid:
        said = command.end(0)
        assert is_gone(pid) and f"stopping process {pid} (" in said, said
        assert "could not inspect" in said and "output may be incomplete" in said and "--leftover-grace" in said, said


@pytest.mark.parametrize("streams", ["capture_output=True", "capture_output=True, input=b''"], ids=["two pipes", "three pipes"])
def test_a_step_in_its_own_session_is_stopped_with_the_command(world, operator, ns, streams):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    ends = {143: lambda command: command.signal(signal.SIGTERM),
            125: lambda _: world.api.delete(ns, "permits", permits(world, ns)[0]["metadata"]["name"])}
    for code, end in ends.items():
        with Command(world, ns, "q", "--wait", *SHORT_GRACE, words=in_new_session(STAYS, streams)) as command, left_process(command) as pid:
            end(command)
            assert f" {pid} (" in command.end(code) and is_gone(pid)


def test_a_step_that_starts_after_the_first_signal_is_killed_with_the_command(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    # If the signal arrives during print(), Python may run the handler only after the next sleep. So the sleeps are short.
    retries = python("import signal\nsignal.signal(signal.SIGINT, lambda *_: Popen(SCRIPT, start_new_session=True) and signal.signal(2, signal.SIG_IGN))\n"
                     "print('ready', flush=True)\nfor _ in range(1200): time.sleep(0.05)", STAYS)
    with Command(world, ns, "q", words=retries) as command:
        command.process.stdout.readline()
        command.signal(signal.SIGINT)
        with left_process(command) as pid:
            wait_for("kondctl has killed the command", lambda: command.process.poll() is not None or command.signal(signal.SIGINT), every=0.5)
            assert f" {pid} (" in command.end(137) and is_gone(pid)


def test_a_daemon_whose_parent_has_exited_outlives_a_stopped_command(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with Command(world, ns, "q", script=f"setsid -f sh -c '{STAYS}'; echo > $D/detached; sleep 60") as command, left_process(command) as pid:
        command.wait_for("detached")
        command.signal(signal.SIGTERM)
        assert f"has left process {pid} (" in command.end(143) and not is_gone(pid)


@pytest.mark.root
def test_as_process_1_it_releases_the_claim_and_outlives_an_upload(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    as_process_1 = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc")
    for is_terminated in (False, True):
        with Command(world, ns, "q", *SHORT_GRACE, words=on_three_pipes(f"seq 3 > >({UPLOAD})"), prefix=as_process_1) as command:
            command.says("kondctl is process 1")
            assert permits(world, ns) == []
            if is_terminated:
                os.kill(int(Path(f"/proc/{command.pid}/task/{command.pid}/children").read_text()), signal.SIGTERM)
            else:
                command.touch("go")
            assert ("output may be incomplete" in command.end(0)) == is_terminated
            assert command.text("whole") == ("" if is_terminated else "1\n2\n3\n")


@contextlib.contextmanager
def mounted_file(path):
    """Yields the server of a FUSE mount on `path`. Only processes that enter its mount namespace see that mount."""
    path.touch()
    serve = ("unshare", "--mount", sys.executable, ROOT / "tests/bench/stopped_work.py", "file_system", path)
    with subprocess.Popen(serve, stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout.readline() == b"mounted\n"
            yield server
        finally:
            server.kill()


@pytest.mark.root
@pytest.mark.skipif(not os.access("/dev/fuse", os.W_OK), reason="needs /dev/fuse")
@pytest.mark.parametrize("rest", ["; true", " &"], ids=["of the command", "of a leftover"])
def test_a_file_on_a_mount_that_hangs_delays_no_renewal_and_no_signal(world, operator, ns, rest):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    file = world.dir / "mounted"
    holds_file = ("import os, signal, sys, time; file = open(sys.argv[1]); mark = lambda name: print(1, file=open(os.environ['D'] + name, 'w')); "
                  "signal.signal(signal.SIGTERM, lambda *_: mark('/heard')); mark('/open'); time.sleep(60)")
    words = ("sh", "-c", f'"$@" {rest}', "sh", sys.executable, "-c", holds_file, file)
    with mounted_file(file) as server, Command(world, ns, "q", "--ttl", "3s", "--leftover-grace", "1h", words=words,
                                               prefix=("nsenter", "--mount", "--target", str(server.pid))) as command:
        command.wait_for("open")
        server.send_signal(signal.SIGSTOP)
        for _ in range(2):
            before = permits(world, ns)[0]["spec"].get("renewTime")
            wait_for("the claim is renewed", lambda before=before: permits(world, ns)[0]["spec"].get("renewTime") != before)
        command.signal(signal.SIGTERM)
        command.wait_for("heard")
