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
import threading
from collections import deque
from collections.abc import Callable, Mapping
from typing import cast

from ._errors import Error, NotInstalled
from ._program import HOW_TO_INSTALL, WHAT_IT_NEEDS

_EXIT_SIGNAL = 50  # a real-time signal, which ends process 1 with this exit code

_open: set[Pipes] = set()  # out of the garbage collector's reach, which would close them
_ending: list[subprocess.Popen[bytes]] = []  # their pipes are closed, and nobody has collected them
no_fork = threading.RLock()  # held while pipes exist that `_open` does not know


class Pipes:
    """`own_session` keeps the Ctrl-C from kondctl that the program may still be handling."""

    def __init__(
        self, words: list[str], *, own_session: bool, env: Mapping[str, str] | None = None, can_wake: bool = False
    ) -> None:
        with no_fork:
            _ending[:] = [popen for popen in _ending if popen.poll() is None]
            self._wake = [io.FileIO(*end) for end in zip(os.pipe(), "rw", strict=True)] if can_wake else []
            try:
                self.popen = _spawn(words, own_session, env)
            except BaseException:
                for end in self._wake:
                    end.close()
                raise
            self.stdin = cast(io.FileIO, self.popen.stdin)
            self.stdout = Lines(cast(io.FileIO, self.popen.stdout))
            self.stderr = Lines(cast(io.FileIO, self.popen.stderr))
            _open.add(self)
        for pipe in (self.stdin, self.stdout.pipe, self.stderr.pipe, *self._wake):
            os.set_blocking(pipe.fileno(), False)

    def outputs(self) -> list[int]:
        return [self.stdout.pipe.fileno(), self.stderr.pipe.fileno()]

    def poll(self, seconds: float | None, for_room: bool = False) -> None:
        """Returns when there is something to read, room to write if `for_room`, or after `wake` or `seconds`."""
        if self.stdout.is_over or self.stdout.pipe.closed:
            return
        poll = select.poll()
        for pipe in (self.stdout.pipe, *([] if self.stderr.is_over else [self.stderr.pipe]), *self._wake[:1]):
            poll.register(pipe, select.POLLIN)
        if for_room:
            poll.register(self.stdin, select.POLLOUT)
        poll.poll(None if seconds is None else max(seconds, 0) * 1000)
        if self._wake:
            with contextlib.suppress(BlockingIOError):
                os.read(self._wake[0].fileno(), 4096)

    def wake(self) -> None:
        with contextlib.suppress(BlockingIOError):
            os.write(self._wake[1].fileno(), b".")

    def write(self, data: bytes) -> int:
        """Returns how many bytes need not be written again. All do if kondctl has ended."""
        try:
            # The program may have restored the default for SIGPIPE.
            return len(data) if self.stdin.closed or self.popen.poll() is not None else os.write(self.stdin.fileno(), data)
        except BlockingIOError:
            return 0
        except BrokenPipeError:
            return len(data)

    def resume(self) -> None:
        """A stopped kondctl would release nothing."""
        self.popen.send_signal(signal.SIGCONT)

    def close(self) -> None:
        with no_fork:
            for pipe in (self.stdin, self.stdout.pipe, self.stderr.pipe, *self._wake):
                pipe.close()
            if self in _open and self.popen.poll() is None:
                _ending.append(self.popen)
            _open.discard(self)


class Lines:
    """The lines of a pipe, as far as they have come."""

    def __init__(self, pipe: io.FileIO) -> None:
        self.pipe = pipe
        self.is_over = False
        self._chunks: deque[bytes] = deque()
        self._rest = b""

    def read(self, take: Callable[[str], object]) -> None:
        """A line may be for another thread, so a KeyboardInterrupt loses none. Some come again after one."""
        with contextlib.suppress(BlockingIOError):
            while not self.is_over and not self.pipe.closed:
                if not self._chunks:
                    # No signal handler runs inside of this one call. Under gevent, `pipe.read` would wait.
                    self._chunks.extend(map(os.read, [self.pipe.fileno()], [65536]))
                chunk = self._chunks[0]
                *lines, rest = (self._rest + (chunk or b"\n")).split(b"\n")
                for line in filter(None, lines):
                    take(line.decode(errors="replace"))
                if self._chunks and self._chunks[0] is chunk:  # a signal handler may have read on
                    self._rest, self.is_over = rest, not chunk
                    self._chunks.popleft()


def _spawn(words: list[str], own_session: bool, env: Mapping[str, str] | None) -> subprocess.Popen[bytes]:
    pipe = subprocess.PIPE
    try:
        return subprocess.Popen(
            words, bufsize=0, stdin=pipe, stdout=pipe, stderr=pipe, start_new_session=own_session, env=env
        )
    except OSError as error:
        problem = f"cannot start {words[0]}: {error.strerror}"
        if error.filename != words[0]:
            raise Error(problem) from error  # too many files or processes
        lacks_loader = isinstance(error, FileNotFoundError) and os.path.exists(words[0])
        raise NotInstalled(f"{problem}; {WHAT_IT_NEEDS if lacks_loader else HOW_TO_INSTALL}") from error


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


def _after_fork_in_child() -> None:
    """This process is not the parent of any kondctl."""
    no_fork.release()
    for popen in (*_ending, *(pipes.popen for pipes in _open)):
        popen.returncode = 0  # otherwise Popen warns that it still runs
    for pipes in _open.copy():
        pipes.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=no_fork.acquire, after_in_parent=no_fork.release, after_in_child=_after_fork_in_child)
