"""`kondctl KIND run` where a shell has job control, and as process 1 of a container."""
import contextlib
import os
import pathlib
import pty
import re
import shlex
import signal
import subprocess
import termios
import threading

import pytest
from harness.command import UNTIL_TOLD, Command, name_of, state_of
from harness.kinds import semaphore
from harness.world import BUILD, wait_for


class Shell:
    """An interactive shell, or another program, at a terminal of its own; what is typed and what it shows."""

    def __init__(self, folder, words=("bash", "--norc", "--noprofile", "-i")):
        self.folder, self.shown = folder, ""
        self.master, slave = pty.openpty()
        self.process = subprocess.Popen(["setsid", "--ctty", *words], stdin=slave, stdout=slave, stderr=slave,
                                        env={**os.environ, "D": str(folder), "PS1": "$ ", "TERM": "dumb"}, close_fds=True)
        os.close(slave)
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        with contextlib.suppress(OSError):
            while data := os.read(self.master, 4096):
                self.shown += data.decode(errors="replace")

    def types(self, text):
        os.write(self.master, text.encode())

    def shows(self, pattern, timeout=20):
        return wait_for(lambda: f"the terminal shows {pattern!r}, not only {self.shown!r}", lambda: re.search(pattern, self.shown), timeout)

    def file(self, name, timeout=20):
        path = self.folder / name
        return wait_for(lambda: f"{name} is written; the terminal shows {self.shown!r}", lambda: path.exists() and path.read_text(), timeout)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait(10)
        os.close(self.master)


def shell_for(world, ns, name, **words):
    folder = world.dir / f"shell-{ns}-{name}"
    folder.mkdir()
    return Shell(folder, **words)


def run_words(world, ns, script):
    return [str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig),
            "semaphore", "run", "q", "-n", ns, "--", "sh", "-c", script]


def run_line(world, ns, script, behind=""):
    return f"{shlex.join(run_words(world, ns, script))}{behind}\n"


def parent_of(pid):
    return int(pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])


def test_the_command_has_the_terminal(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "keys") as shell:
        script = "trap 'echo INT >> $D/heard' INT; read line; echo \"$line\" > $D/line; " + UNTIL_TOLD
        shell.types(run_line(world, ns, script))
        wait_for("the permit is held", lambda: world.api.list(ns, "permits"))
        shell.types("typed for it\n")
        assert shell.file("line") == "typed for it\n"
        shell.file("pid")
        shell.types("\x03")
        assert shell.file("heard") == "INT\n", "once: kondctl itself is not in the foreground"
        (shell.folder / "go").touch()
        shell.types("echo code=$?; echo again=$((40 + 2))\n")
        shell.shows(r"code=0\r?\n")
        shell.shows(r"again=42")
        assert world.api.list(ns, "permits") == []


def test_a_suspended_command_suspends_kondctl_and_both_go_on(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "jobs") as shell:
        # No loop of commands: a shell that is suspended while it starts one stays between the two, and is not "T".
        shell.types(run_line(world, ns, "mkfifo $D/go; echo $$ > $D/pid; read line < $D/go"))
        pid = int(shell.file("pid"))
        kondctl = parent_of(pid)
        assert name_of(kondctl) == "kondctl"
        for turn in ("fg", "bg"):
            shell.types("\x1a")
            wait_for("both are suspended", lambda: state_of(pid) == "T" and state_of(kondctl) == "T")
            shell.types(f"echo {turn}-shell=$((20 + 3))\n")
            shell.shows(f"{turn}-shell=23")
            shell.types(f"{turn}\n")
            wait_for("both go on", lambda: state_of(pid) != "T" and state_of(kondctl) != "T")
        # A job that ends before the next prompt is forgotten there: on this line the shell knows it.
        shell.types("echo waits=$((20 + 4)); wait %1; echo code=$?\n")
        shell.shows("waits=24")
        (shell.folder / "go").write_text("\n")
        shell.shows(r"code=0\r?\n")
        assert world.api.list(ns, "permits") == []


def test_where_nobody_could_continue_it_the_command_is_not_suspended(world, operator, ns):
    """As the only program of a terminal, which is how `kubectl exec -it` starts it."""
    world.api.create(ns, "semaphores", semaphore("q", 1))
    script = "echo $$ > $D/pid; read line; echo \"$line\" > $D/line; read line; echo \"$line\" > $D/more"
    with shell_for(world, ns, "alone", words=run_words(world, ns, script)) as shell:
        shell.file("pid")
        shell.types("\x1afirst\n")
        assert shell.file("line") == "first\n"
        shell.types("\x1asecond\n")
        assert shell.file("more") == "second\n", "it still has the terminal"
        assert shell.process.wait(20) == 0


def test_a_command_whose_output_is_no_terminal_can_read_from_it(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "redirected") as shell:
        shell.types(run_line(world, ns, "echo $$ > $D/pid; read line; echo \"heard $line\"", behind=" | cat > $D/log; echo over=$((40 + 2))"))
        shell.file("pid")
        shell.types("words\n")
        shell.shows("over=42")
        assert shell.file("log") == "heard words\n"


def test_an_interrupt_ends_the_script_that_runs_it(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "loop") as shell:
        for number, behind in enumerate(("", " > $D/log", " < /dev/null > $D/log 2>&1")):
            loop = shell.folder / f"loop{number}"
            # Without exec, an interrupt that comes while dash starts `sleep` has no effect until `sleep` ends.
            line = run_line(world, ns, f"echo $$ > $D/pid{number}; exec sleep 1000", behind)
            loop.write_text(f"for i in 1 2 3; do echo $i >> $D/rounds{number}; {line}done\n")
            shell.types(f"bash {loop}\n")
            shell.file(f"pid{number}")
            shell.types("\x03")
            shell.types(f"echo code{number}=$?\n")
            shell.shows(rf"code{number}=130\r?\n")
            assert (shell.folder / f"rounds{number}").read_text() == "1\n", "the loop has ended with it"
            assert world.api.list(ns, "permits") == []


@pytest.mark.parametrize("trap", ["", "trap 'exit 1' INT; "], ids=["dies", "handles"])
def test_an_interrupt_ends_make_that_keeps_going(world, operator, ns, trap):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "make") as shell:
        line = run_line(world, ns, trap + UNTIL_TOLD).replace("$", "$$")
        (shell.folder / "Makefile").write_text(f"all: first second\nfirst:\n\t{line}second:\n\ttouch second\n")
        shell.types("MAKEFLAGS= make -k -C $D\n")
        shell.file("pid")
        shell.types("\x03echo code=$?\n")
        shell.shows(r"code=130\r?\n")
        assert not (shell.folder / "second").exists() and world.api.list(ns, "permits") == []


def test_a_program_below_a_script_gets_no_sigterm_after_an_interrupt(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "below") as shell:
        # The program takes longer than --leftover-grace, and the script does not wait for it.
        program = f"trap 'sleep 2.5; echo saved > $D/saved; exit' INT; {UNTIL_TOLD}"
        shell.types(run_line(world, ns, f"env --default-signal=INT sh -c {shlex.quote(program)} & wait"))
        shell.file("pid")
        shell.types("\x03echo code=$?\n")
        shell.shows(r"code=130\r?\n")
        assert (shell.folder / "saved").exists()


def test_a_pager_gets_its_keys_after_the_command_has_prompted(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with shell_for(world, ns, "pager") as shell:
        prompts = "echo $$ > $D/pid; read word < /dev/tty; echo $word; while [ ! -e $D/key ]; do sleep 0.02; done; read word < /dev/tty; echo $word"
        pager = "read first; echo $first > $D/first; read key < /dev/tty; echo $key > $D/key; cat > $D/rest"
        shell.types(run_line(world, ns, prompts, behind=f" | sh -c '{pager}'"))
        shell.file("pid")
        for typed, name in (("secret\n", "first"), ("q\n", "key"), ("again\n", "rest")):
            shell.types(typed)
            assert shell.file(name) == typed
        shell.types("echo code=$?\n")
        shell.shows(r"code=0\r?\n")
        assert "Stopped" not in shell.shown and world.api.list(ns, "permits") == []


def test_a_killed_command_does_not_leave_the_terminal_raw(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    line = run_line(world, ns, "stty raw -echo; kill -9 $$")
    with shell_for(world, ns, "raw", words=("sh", "-c", f"{line}echo $? > $D/code; read line")) as shell:
        assert shell.file("code") == "137\n"
        assert termios.tcgetattr(shell.master)[3] & termios.ECHO


@pytest.mark.root
def test_as_process_1_it_collects_zombies(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    orphan = "(setsid sh -c 'while [ ! -e $D/go ]; do sleep 0.02; done; : > $D/orphan' &) ; : > $D/started; while [ ! -e $D/orphan ]; do sleep 0.02; done; "
    clean = "while grep -q '^State:.Z' /proc/[0-9]*/status 2> /dev/null; do sleep 0.02; done; echo $PPID > $D/clean; exit 9"
    with Command(world, ns, "q", script=orphan + clean, prefix=("unshare", "--pid", "--fork", "--mount-proc")) as command:
        wait_for("it has started", lambda: (command.folder / "started").exists())
        command.touch("go")
        command.end(9)
        assert command.text("clean") == "1\n", "kondctl is process 1"
        assert world.api.list(ns, "permits") == []


AS_PROCESS_1 = {"prefix": ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc")}


@pytest.mark.root
def test_as_process_1_it_returns_the_commands_code_when_orphans_end_with_it(world):
    """The orphans read from a pipe that the command alone has open: they end at the very moment at which it does."""
    orphans = "mkfifo $D/f; exec 3<>$D/f; for i in 1 2 3 4 5 6 7 8; do (setsid sh -c \"exec 3>&-; : > $D/up$i; read x < $D/f\" &); done; "
    all_up = "for i in 1 2 3 4 5 6 7 8; do while [ ! -e $D/up$i ]; do sleep 0.01; done; done; "
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 6))
        ends = {"exit 7": 7, "exit 0": 0, "kill -9 $$": 137, "(setsid true &); (setsid true &); exit 9": 9, "exec 3>&-; (true &); exit 3": 3,
                "true & true & exit 4": 4}
        for _ in range(8):
            with contextlib.ExitStack() as stack:
                start = lambda end: stack.enter_context(Command(world, ns, "q", "--wait", script=orphans + all_up + end, **AS_PROCESS_1))
                for command, code in [(start(end), code) for end, code in ends.items()]:
                    command.end(code)
                assert world.api.list(ns, "permits") == [], "given back"


@pytest.mark.root
def test_as_process_1_it_passes_signals_on_and_withdraws_before_it_holds(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))

    def terminate(command):
        children = pathlib.Path(f"/proc/{command.pid}/task/{command.pid}/children").read_text().split()
        first, = (int(pid) for pid in children)
        assert name_of(first) == "kondctl"
        os.kill(first, signal.SIGTERM)

    with Command(world, ns, "q", script="trap 'exit 5' TERM; " + UNTIL_TOLD, **AS_PROCESS_1) as command:
        command.wait_for("pid")
        with Command(world, ns, "q", "--wait", script=": > $D/in", **AS_PROCESS_1) as waiter:
            waiter.says("waiting for")
            terminate(waiter)
            waiter.end(143)
            assert len(world.api.list(ns, "permits")) == 1 and not (waiter.folder / "in").exists()
        terminate(command)
        command.end(5)
        assert world.api.list(ns, "permits") == []
