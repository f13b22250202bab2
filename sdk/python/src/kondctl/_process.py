"""kondctl as a child process. No thread reads its pipes: whoever wants to know something does."""

from __future__ import annotations

import atexit
import contextlib
import functools
import io
import json
import os
import re
import select
import signal
import subprocess
import threading
import weakref
from collections import deque
from collections.abc import Callable
from typing import cast

from ._child import Event, log
from ._command import Command
from ._errors import Error, NotInstalled
from ._program import HOW_TO_INSTALL, WHAT_IT_NEEDS, find_program

_CALLERS = "KONDUCTOR_HELD_CLAIMS"
_VERSION = 1  # of the lines of `hold --stdio`
_OTHER_VERSION = f"which is not version {_VERSION} of `hold --stdio`: use kondctl and this package of the same release"
_EXIT_SIGNAL = 50  # a real-time signal, which ends process 1 with this exit code

# Sentences on stderr that people must see. The others repeat an event or an exception, or report progress.
_LASTING_WARNING = re.compile(r"[Ww]arning: |asked for a ttl ")
_TROUBLE = re.compile(r"; (trying|asking) again|^deadlock|^to (allow|avoid) this")

_all: weakref.WeakSet[Process] = weakref.WeakSet()
_no_fork = threading.RLock()  # held while pipes exist that `_all` does not know


class Process:
    """The `Child` that is a real kondctl."""

    def __init__(self, command: Command) -> None:
        self._holds = command.verb == "hold"
        words = [*find_program(), *command.words(), *(_stdio_flags(command) if self._holds else [])]
        self._program = words[0]
        self._subject = str(command)
        self._ended: Event | None = None  # kept back until the process has exited
        self._has_result = False  # of a verb that holds nothing
        self._said: deque[str] = deque(maxlen=50)  # on stderr
        with _no_fork:
            self._popen = _spawn(words, own_session=self._holds, callers=command.callers)
            self._stdin = cast(io.FileIO, self._popen.stdin)
            self._stdout = _Lines(cast(io.FileIO, self._popen.stdout))
            self._stderr = _Lines(cast(io.FileIO, self._popen.stderr))
            _all.add(self)

    def read(self) -> list[Event]:
        if self._stdout.is_over:
            return []
        events = []
        for line in self._stdout.read():
            if not self._holds:
                self._has_result = True
            elif (event := _parse(line)) is None:
                problem = f"{self._program} printed {line[:200]!r}, {_OTHER_VERSION}"
                self._ended = _ended(NotInstalled.exit_code, problem)
                self.kill()
                self._stdout.is_over = True
                break
            elif event["event"] == "ended":
                self._ended = event
            else:
                events.append(event)
        exit_code = self._popen.wait() if self._stdout.is_over else None  # only its exit closes the pipe
        for line in self._stderr.read():
            events += self._hear(line)
        if exit_code is not None:
            events.append(self._ended or self._end_without_event(exit_code))
        return events

    def wait(self, seconds: float | None) -> None:
        poll = select.poll()
        for lines in (self._stdout, self._stderr):
            if not lines.is_over:
                poll.register(lines.pipe, select.POLLIN)
        if not self._stdout.is_over:
            poll.poll(None if seconds is None else max(seconds, 0) * 1000)

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        import asyncio  # only programs that use it pay for the import

        loop = asyncio.get_running_loop()
        files = [self._stdout.pipe.fileno(), self._stderr.pipe.fileno()]
        for file in files:
            loop.add_reader(file, callback)

        def unwatch() -> None:
            for file in files:
                loop.remove_reader(file)

        return unwatch

    def finish(self, succeeded: bool) -> None:
        if not self._holds:
            self._popen.terminate()
        elif not self._stdin.closed and self._popen.poll() is None:
            # A line, because C code may have forked a process that keeps the pipe open.
            with contextlib.suppress(BrokenPipeError):
                self._stdin.write(b"succeeded\n" if succeeded else b"release\n")
        self._stdin.close()
        self._popen.send_signal(signal.SIGCONT)  # a stopped kondctl would release nothing

    def kill(self) -> None:
        self._popen.kill()

    def close(self) -> None:
        for pipe in (self._stdin, self._stdout.pipe, self._stderr.pipe):
            pipe.close()

    def disown(self) -> None:
        """In a forked process, which is not the parent of this kondctl."""
        self.close()
        self._popen.returncode = 0  # otherwise Popen warns that it still runs

    def _hear(self, line: str) -> list[Event]:
        sentence = line.removeprefix("kondctl: ")
        if sentence.startswith("waiting for "):
            return [] if self._holds else [{"event": "waiting", "message": sentence}]  # `hold` has an event for it
        self._said.append(sentence)
        if _TROUBLE.search(sentence):
            log.warning("%s: %s", self._subject, sentence)
        elif _LASTING_WARNING.match(sentence):
            _warn_once(self._subject, sentence)
        elif sentence == line:
            log.warning("%s", line)  # of a login plugin that asks for something
        else:
            log.info("%s", sentence)
        return []

    def _end_without_event(self, exit_code: int) -> Event:
        said = "\n".join(self._said)
        if re.search(r"no flag .--stdio|(once|ratelimit) has no command .hold", said):
            return _ended(NotInstalled.exit_code, f"{self._program} is too old for --stdio: {HOW_TO_INSTALL}")
        if re.search(r"ratelimit has no command .pause", said):
            return _ended(NotInstalled.exit_code, f"{self._program} is too old for a pause: {HOW_TO_INSTALL}")
        if re.search(r"error while loading shared libraries|not found \(required by", said):
            return _ended(NotInstalled.exit_code, f"{said}; {WHAT_IT_NEEDS}")
        if exit_code < 0:
            return _ended(128 - exit_code, f"kondctl was ended by signal {-exit_code}")
        if exit_code == 0 and not self._has_result:
            # Popen also reports 0 if the program ignores SIGCHLD, or has collected the exit code itself.
            return _ended(Error.exit_code, said or "kondctl ended without a result")
        return _ended(exit_code, said or f"kondctl exited with {exit_code}")


class _Lines:
    """The lines of a pipe, as far as they have come."""

    def __init__(self, pipe: io.FileIO) -> None:
        os.set_blocking(pipe.fileno(), False)
        self.pipe = pipe
        self.is_over = False
        self._rest = b""

    def read(self) -> list[str]:
        with contextlib.suppress(BlockingIOError):
            while chunk := os.read(self.pipe.fileno(), 65536):  # under gevent, `pipe.read` would wait
                self._rest += chunk
            self.is_over = True
            self._rest += b"\n"
        *lines, self._rest = self._rest.split(b"\n")
        return [line.decode(errors="replace") for line in lines if line]


@functools.lru_cache(maxsize=256)
def _warn_once(subject: str, sentence: str) -> None:
    """Each block and each batch of a rate starts a kondctl, which would say it again."""
    log.warning("%s: %s", subject, sentence)


def _parse(line: str) -> Event | None:
    try:
        event = json.loads(line)
    except ValueError:
        return None
    return event if isinstance(event, dict) and event.get("version") == _VERSION else None


def _ended(exit_code: int, message: str) -> Event:
    return {"event": "ended", "exitCode": exit_code, "message": message}


def _spawn(words: list[str], own_session: bool, callers: tuple[str, ...]) -> subprocess.Popen[bytes]:
    """In its own session kondctl does not get the Ctrl-C that the program may still be handling."""
    pipe = subprocess.PIPE
    held = ",".join((os.environ.get(_CALLERS, ""), *callers))
    env = {**os.environ, _CALLERS: held} if callers else None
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


def _stdio_flags(command: Command) -> list[str]:
    flags = ["--stdio", f"--parent-pid={os.getpid()}"]
    if command.kills_on_loss:
        flags.append(f"--signal-parent={_exit_signal() if os.getpid() == 1 else 'KILL'}")
    return flags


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
    if running := [process for process in _all if not process._stdin.closed]:
        with contextlib.suppress(ImportError, AttributeError):  # not CPython, or one without ctypes
            import ctypes

            ctypes.pythonapi.Py_IncRef(ctypes.py_object(running))


def _after_fork_in_child() -> None:
    for process in _all:
        process.disown()
    _all.clear()
    _no_fork.release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_no_fork.acquire, after_in_parent=_no_fork.release, after_in_child=_after_fork_in_child)
