"""A thread that exists only while it has work, and that the program does not notice.

`threading` does not list it, so a program that joins all its threads does not wait for it. It gets none of the
program's signals. It can be paused for a fork, because Python warns if a process with several threads forks.
"""

from __future__ import annotations

import _thread
import contextlib
import inspect
import os
import signal
from collections.abc import Callable

from ._child import log, now

_EXIT_TIMEOUT = 1.0  # seconds; a signal handler that forks may have interrupted code whose lock the thread needs


def has_real_threads() -> bool:
    """False after gevent or eventlet has patched. A greenlet would run only while the watched code does not."""
    return inspect.isbuiltin(_thread.start_new_thread)


class _Run:
    """One thread. Each of its locks is held from the start, and is released once."""

    def __init__(self) -> None:
        self.must_exit, self.has_exited = _thread.allocate_lock(), _thread.allocate_lock()
        self.has_started = _thread.allocate_lock()
        self.has_started.acquire()
        self.must_exit.acquire()
        self.has_exited.acquire()
        self.native_id = 0
        self.is_starting = True  # it has not looked for work yet


class Watcher:
    """Calls `step` until it returns None. Any other result is the number of seconds before the next call."""

    def __init__(self, step: Callable[[], float | None], has_work: Callable[[], bool], first_pause: float) -> None:
        self._step, self._has_work, self._first_pause = step, has_work, first_pause
        self._is_running = _thread.allocate_lock()  # only the thread takes it, so no KeyboardInterrupt leaves it taken
        self._runs: set[_Run] = set()  # those that have not been told to exit

    def resume(self) -> None:
        """Call it after adding work."""
        if (self._runs and self._is_running.locked()) or self._is_starting() or not self._has_work() or not has_real_threads():
            return
        run = _Run()
        try:
            _thread.start_new_thread(self._run, (run,))
        except RuntimeError as error:  # too many threads, or Python is exiting
            log.warning("cannot start a thread, so the loss of a claim will not interrupt its block: %s", error)
            return
        self._runs -= {one for one in self._runs.copy() if not one.has_exited.locked()}
        self._runs.add(run)
        # If C code forks while the thread waits for the GIL, the child hangs. So return only when the thread sleeps.
        run.has_started.acquire(timeout=_EXIT_TIMEOUT)

    def pause(self) -> None:
        """Returns when the kernel no longer counts the thread."""
        limit, runs = now() + _EXIT_TIMEOUT, []
        with contextlib.suppress(KeyError):  # `pop` is atomic, and another thread may fork too
            while run := self._runs.pop():
                run.must_exit.release()
                runs.append(run)
        for run in runs:
            run.has_exited.acquire(timeout=max(limit - now(), 0))
            while os.path.exists(f"/proc/self/task/{run.native_id}") and now() < limit:
                os.sched_yield()

    def _is_starting(self) -> bool:
        return any(run.is_starting for run in self._runs.copy())

    def _run(self, run: _Run) -> None:
        try:
            run.native_id = _thread.get_native_id()
            signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
            run.has_started.release()
            if run.must_exit.acquire(timeout=self._first_pause):
                return
            run.is_starting = False
            # Work that came just before the release of the lock has started no thread, so this one looks again.
            while self._has_work():
                with self._is_running:
                    while (seconds := self._step()) is not None:
                        if run.must_exit.acquire(timeout=seconds):
                            return
        finally:
            run.has_exited.release()
