"""kondctl as a child process. No thread reads its pipes: whoever wants to know something does."""

from __future__ import annotations

import atexit
import contextlib
import functools
import io
import os
import select
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Mapping

from ._errors import Error, NotInstalled
from ._forks import per_process
from ._program import HOW_TO_INSTALL, WHAT_IT_NEEDS

_EXIT_SIGNAL = 50  # a real-time signal, which ends process 1 with this exit code
_EXIT_TIMEOUT = 3.0  # seconds from the end of kondctl's output to its exit

_open: set[Pipes] = set()  # out of the garbage collector's reach, which would close them
_ending: list[subprocess.Popen[bytes]] = []  # their pipes are closed, and nobody has collected them
_no_fork = per_process(lambda: threading.RLock())  # held while pipes exist that `_open` does not know


class Pipes:
    """They are plain files. Under gevent or eventlet those of `subprocess` would wait, as would `os.read`."""

    def __init__(self, *, can_wake: bool = False) -> None:
        self.popen: subprocess.Popen[bytes] | None = None
        self.holds = False
        self._can_wake = can_wake
        self._pid = os.getpid()
        self._files: list[io.FileIO] = []

    @property
    def is_inherited(self) -> bool:
        return os.getpid() != self._pid

    def start(self, words: list[str], *, holds: bool, env: Mapping[str, str] | None) -> None:
        """A kondctl that `holds` claims ends with its input. Its own session spares it the program's Ctrl-C."""
        self.holds = holds
        try:
            with _no_fork(), contextlib.ExitStack() as stack:
                _ending[:] = [popen for popen in _ending if popen.poll() is None]
                (stdin, self.stdin), (out, stdout), (err, stderr) = _pipe(), _pipe(), _pipe()
                for end in (stdin, stdout, stderr):
                    stack.enter_context(end)
                self.stdout, self.stderr, self._wake = Lines(out), Lines(err), _pipe() if self._can_wake else []
                self._files = [self.stdin, out, err, *self._wake]
                for end in self._files:
                    os.set_blocking(end.fileno(), False)
                self.popen = subprocess.Popen(words, stdin=stdin, stdout=stdout, stderr=stderr, start_new_session=holds, env=env)
                _open.add(self)
        except BaseException as error:
            self.close()
            if isinstance(error, OSError) and error.errno:  # a signal handler's TimeoutError has none
                raise _cannot_start(words[0], error) from error
            raise

    def outputs(self) -> list[int]:
        return [self.stdout.pipe.fileno(), self.stderr.pipe.fileno()]

    def poll(self, seconds: float, for_room: bool = False) -> None:
        """Returns when there is something to read, room to write if `for_room`, or after `wake` or `seconds`."""
        if self.stdout.is_over or self.stdout.pipe.closed:
            return
        readers = [self.stdout.pipe, *([] if self.stderr.is_over else [self.stderr.pipe]), *self._wake[:1]]
        writers = [self.stdin] if for_room else []
        if hasattr(select, "poll"):
            poll = select.poll()
            for pipe in readers + writers:
                poll.register(pipe, select.POLLOUT if pipe.writable() else select.POLLIN)
            poll.poll(max(seconds, 0) * 1000)
        else:  # eventlet removes `poll`. Its `select` also takes files above 1023
            select.select(readers, writers, [], max(seconds, 0))
        if self._wake and not self._wake[0].closed and not self.is_inherited:
            self._wake[0].read(4096)

    def wake(self) -> None:
        if not self._wake[1].closed:
            self._wake[1].write(b".")

    def write(self, data: bytes) -> int:
        """Returns how many bytes need not be written again. All do if kondctl has ended."""
        if not self.popen or self.stdin.closed or self.popen.poll() is not None:
            return len(data)  # the program may have restored the default for SIGPIPE
        try:
            return self.stdin.write(data) or 0
        except BrokenPipeError:
            return len(data)

    def send_signal(self, number: int) -> None:
        if self.popen:
            self.popen.send_signal(number)

    def exit_code(self) -> int | None:
        """None until the output has ended."""
        try:
            return self.popen.wait(_EXIT_TIMEOUT) if self.popen and self.stdout.is_over else None
        except subprocess.TimeoutExpired:
            self.send_signal(signal.SIGKILL)
            return -signal.SIGKILL

    def close(self) -> None:
        with _no_fork():
            for pipe in self._files:
                pipe.close()
            if self in _open and self.popen and self.popen.poll() is None:
                _ending.append(self.popen)
            _open.discard(self)


class Lines:
    """The lines of a pipe, as far as they have come."""

    def __init__(self, pipe: io.FileIO) -> None:
        self.pipe = pipe
        self.is_over = False
        self._chunks: list[bytes | None] = []  # at most one: read, and not taken yet
        self._rest = b""

    def read(self, take: Callable[[str], object]) -> None:
        """A line may be for another thread, so a KeyboardInterrupt loses none. Some come again after one."""
        while not self.is_over and not self.pipe.closed:
            if self._chunks == [None]:  # the pipe was empty
                self._chunks = []
            if not (chunks := self._chunks):
                chunks.extend(map(self.pipe.read, [65536]))  # no signal handler runs inside of this one call
            if (chunk := chunks[0]) is None:
                return
            *lines, rest = (self._rest + (chunk or b"\n")).split(b"\n")
            for line in filter(None, lines):
                take(line.decode(errors="replace"))
            if self._chunks is chunks:  # a signal handler may have read on
                self._rest, self.is_over, self._chunks = rest, not chunk, []


def _pipe() -> list[io.FileIO]:
    return list(map(io.FileIO, os.pipe(), "rw"))


def _cannot_start(program: str, error: OSError) -> Error:
    problem = f"cannot start {program}: {error.strerror}"
    if error.filename != program:
        return Error(problem)  # too many files or processes
    lacks_loader = isinstance(error, FileNotFoundError) and os.path.exists(program)
    return NotInstalled(f"{problem}; {WHAT_IT_NEEDS if lacks_loader else HOW_TO_INSTALL}")


def flag_to_kill_parent() -> str:
    return f"--signal-parent={_exit_signal() if os.getpid() == 1 else 'KILL'}"


@functools.cache
def _exit_signal() -> int:
    """Process 1 gets only signals that it handles. A handler in Python would need the GIL, so it is libc's `_exit`."""
    import ctypes

    libc = ctypes.CDLL(None)
    libc.signal(_EXIT_SIGNAL, libc._exit)
    return _EXIT_SIGNAL


@atexit.register
def _keep_until_the_end() -> None:
    """The interpreter's cleanup would close the pipes of open blocks, with ResourceWarnings, while code still runs."""
    if _open or _ending:
        with contextlib.suppress(ImportError, AttributeError):  # not CPython, or one without ctypes
            import ctypes

            ctypes.pythonapi.Py_IncRef(ctypes.py_object((_open, _ending)))


class _LastRelease:
    """Ends each kondctl when it is deleted, and waits up to 10 s for the releases. No global is left by then."""

    def __init__(self, children: list[Pipes]) -> None:
        self._children = children
        self._pause = functools.partial(signal.sigtimedwait, [], 0.005)  # `time.sleep` may switch to another greenlet

    def __del__(self) -> None:
        for pipes in self._children:
            pipes.stdin.close()
        for _ in range(2000):
            if all(one.stdout.pipe.closed or one.stdout.pipe.read() == b"" for one in self._children):
                return
            self._pause()


@atexit.register
def _release_before_the_container_ends() -> None:
    """The exit of process 1 kills kondctl, and an init or a shell exits with its child."""
    if 1 in (os.getpid(), os.getppid()) and (own := [one for one in _open.copy() if one.holds and not one.is_inherited]):
        # Python clears `sys` last: after all exit handlers and modules, and when daemon threads have stopped.
        vars(sys)["kondctl_last_release"] = _LastRelease(own)


def _after_fork_in_child() -> None:
    """This process is not the parent of any kondctl."""
    for popen in (*_ending, *(pipes.popen for pipes in _open if pipes.popen)):
        popen.returncode = 0  # otherwise Popen warns that it still runs
    for pipes in _open.copy():
        pipes.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=lambda: _no_fork().acquire(), after_in_parent=lambda: _no_fork().release(), after_in_child=_after_fork_in_child
    )
