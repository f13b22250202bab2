"""Lets the program of tests/crash crash in each way, and checks its report and its exit.

The program exits with 99 if anything allocates memory after the crash.
"""
import contextlib
import os
import re
import resource
import signal
import subprocess

import pytest
from harness.cases import each
from harness.world import BUILD

resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
PROGRAM = BUILD / "bin/crashing"
TIMEOUT = 30  # in seconds; without the handler's timer, the process would wait for ever

# way, signal, a function that the stack must name, words that the report must have
WAYS = [
    ("null", signal.SIGSEGV, "ways::write_through_null()", ""),
    ("null-call", signal.SIGSEGV, "ways::call_through_null()", "frame 0: 0x0 - unknown\n"),
    ("bus", signal.SIGBUS, "ways::read_past_end_of_file()", ""),
    ("ill", signal.SIGILL, "ways::raise_signal(int)", ""),
    ("fpe", signal.SIGFPE, "ways::raise_signal(int)", ""),
    ("trap", signal.SIGTRAP, "ways::hit_breakpoint()", ""),
    ("sys", signal.SIGSYS, "ways::raise_signal(int)", ""),
    ("overflow", signal.SIGSEGV, "ways::overflow_stack(int)", "frame 47: "),
    ("damaged-stack", signal.SIGSEGV, "ways::damage_stack()", ""),
    ("exception", signal.SIGABRT, "ways::throw_exception()", "FailureE: two?lines and ?[31m a colour\n"),
    ("terminate", signal.SIGABRT, "ways::terminate()", "std::terminate was called without an exception."),
    ("assertion", signal.SIGABRT, "ways::fail_assertion()", "The assertion '__n < this->size()' failed in "),
    ("thread", signal.SIGSEGV, "ways::write_through_null()", ""),
    ("threads", signal.SIGSEGV, "ways::write_through_null()", ""),
]


def crash(way, *wrapper, stderr=subprocess.PIPE, **options):
    return subprocess.run([*wrapper, PROGRAM, way], check=False, stderr=stderr, text=True, timeout=TIMEOUT, **options)


def build_id():
    return re.search(r"Build ID: (\w+)", subprocess.check_output(["readelf", "--notes", PROGRAM], text=True, env={**os.environ, "LC_ALL": "C"}))[1]


def functions_in(report):
    addresses = re.findall(rf"(?m)^frame \d+: (0x\w+) {build_id()} crashing$", report)
    return subprocess.check_output(["addr2line", "-fC", "-e", PROGRAM, *addresses], stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                   text=True).splitlines()[::2]


@contextlib.contextmanager
def full_pipe():
    """Yields the write end of a pipe that nobody reads from."""
    read_end, write_end = os.pipe()
    os.set_blocking(write_end, False)
    with contextlib.suppress(BlockingIOError):
        while True:
            os.write(write_end, bytes(4096))
    os.set_blocking(write_end, True)
    yield write_end
    os.close(read_end)
    os.close(write_end)


@each("way, number, function, words", WAYS)
def test_each_crash_is_reported_once_and_kills_the_process_by_its_signal(way, number, function, words):
    done = crash(way)
    assert done.returncode == -number, done.stderr
    heading = rf"(?m)^crashing \d+\.\d+\.\d+ crashed with {number.name}\. The program's build ID is {build_id()}\.$"
    assert len(re.findall(heading, done.stderr)) == 1, done.stderr
    assert words in done.stderr
    assert function in functions_in(done.stderr)


def test_the_stack_begins_at_the_fault_and_reaches_main():
    functions = functions_in(crash("null").stderr)
    assert functions[0] == "ways::write_through_null()"
    assert functions.count("ways::write_through_null()") == 1
    assert "main" in functions


def test_the_process_exits_although_stderr_is_blocked():
    for way, number in (("null", signal.SIGSEGV), ("threads", signal.SIGSEGV), ("exception", signal.SIGABRT), ("assertion", signal.SIGABRT)):
        with full_pipe() as stderr:
            assert crash(way, stderr=stderr).returncode == -number, way


def test_a_closed_stderr_does_not_change_the_signal():
    read_end, write_end = os.pipe()
    os.close(read_end)
    assert crash("bus", stderr=write_end).returncode == -signal.SIGBUS
    os.close(write_end)


def crash_as_pid_1(way, **options):
    """If a signal kills PID 1, unshare kills itself with the same signal."""
    as_pid_1 = ("unshare", "--map-root-user", "--pid", "--fork")
    if subprocess.run([*as_pid_1, "true"], check=False, capture_output=True).returncode != 0:
        pytest.skip("this user may not create a PID namespace")
    return crash(way, *as_pid_1, **options)


def test_a_real_fault_kills_pid_1_by_its_signal_so_that_the_kernel_can_dump_core():
    for way, number in (("null", signal.SIGSEGV), ("null-call", signal.SIGSEGV), ("overflow", signal.SIGSEGV),
                        ("threads", signal.SIGSEGV), ("bus", signal.SIGBUS)):
        done = crash_as_pid_1(way)
        assert (done.returncode, done.stderr.count(" crashed with ")) == (-number, 1), way


def test_otherwise_pid_1_exits_with_128_plus_the_signal():
    assert crash_as_pid_1("exception").returncode == 128 + signal.SIGABRT
    assert crash_as_pid_1("fpe").returncode == 128 + signal.SIGFPE
    assert crash_as_pid_1("trap").returncode == 128 + signal.SIGTRAP, "a return from the handler would continue after the breakpoint"
    for way, number in (("null", signal.SIGSEGV), ("exception", signal.SIGABRT)):
        with full_pipe() as blocked:
            assert crash_as_pid_1(way, stderr=blocked).returncode == 128 + number, way


def test_an_ignored_signal_and_an_earlier_handler_stay():
    ignored = crash("fpe", preexec_fn=lambda: signal.signal(signal.SIGFPE, signal.SIG_IGN))
    for done in (ignored, crash("own-handler")):
        assert (done.returncode, done.stderr) == (0, "")


def test_a_crash_after_a_failed_allocation_gives_the_chosen_exit_code():
    done = crash("no-memory")
    assert (done.returncode, done.stderr) == (98, "")
