"""One thread that makes calls for the whole process, so that their number does not change the number of threads."""

from __future__ import annotations

import contextlib
import functools
import heapq
import itertools
import threading
from collections import deque
from collections.abc import Callable

from ._call import Call
from ._child import Event, log, now
from ._forks import per_process

type Step = Callable[[], object]

_LONGEST_SLEEP = 3600.0  # seconds


class Bell:
    """Wakes one thread. A ring is kept until the next `wait`. Unlike an Event, it survives a KeyboardInterrupt."""

    def __init__(self) -> None:
        self._silence = threading.Lock()
        self._silence.acquire()

    def ring(self) -> None:
        with contextlib.suppress(RuntimeError):  # it has rung already
            self._silence.release()

    def wait(self, seconds: float) -> None:
        self._silence.acquire(timeout=max(seconds, 0))


class Background:
    """Runs steps that never wait, one at a time. Its thread exists only while a step is due or a call is open."""

    def __init__(self) -> None:
        self._open: set[Call] = set()  # only steps change it
        self._bell = Bell()
        self._lock = threading.RLock()  # for all below. No step runs under it, and all other locks come first
        self._thread: int | None = None  # the number of the thread that runs the steps
        self._heard: deque[Step] = deque()  # for the calls that have new events
        self._new: deque[Step] = deque()
        self._timers: list[tuple[float, int, Step]] = []  # a heap
        self._numbers = itertools.count()

    def soon(self, step: Step) -> None:
        """Events of open calls come first, so a process that lacks CPU time requests no more than it can use."""
        with self._lock:
            if self._thread is None:
                number = next(self._numbers)
                threading.Thread(target=self._run, args=[number], name="kondctl background", daemon=True).start()
                self._thread = number
            self._new.append(step)
        self._bell.ring()

    def later(self, seconds: float, step: Step) -> None:
        """A timer keeps no thread alive. If the thread has exited, the step runs when the next thread starts."""
        with self._lock:
            heapq.heappush(self._timers, (now() + seconds, next(self._numbers), step))
        self._bell.ring()

    def ask(self, call: Call, on_answer: Callable[[Event | Exception], object]) -> None:
        """Only for a step. Begins a call that has no timeout and holds nothing, and closes it after its answer."""

        def on_event() -> None:
            with self._lock:
                self._heard.append(look)
            self._bell.ring()

        def look(*, is_first: bool = False) -> None:
            if call not in self._open:
                return
            answer: Event | Exception
            try:
                if not call.advance():
                    if is_first:
                        call.listen(on_event)
                    return
                answer = call.outcome()
            except Exception as error:  # noqa: BLE001 (the callers raise it)
                answer = error
            self._open.remove(call)
            call.close()
            on_answer(answer)

        self._open.add(call)
        look(is_first=True)

    def _run(self, number: int) -> None:
        with self._lock:
            if self._thread != number:  # a KeyboardInterrupt has cut `soon` short
                return
        backgrounds, me = _backgrounds(), threading.get_ident()
        backgrounds[me] = Background()
        while step := self._next_step():
            try:
                step()
            except Exception:  # noqa: BLE001 (the other calls must continue)
                log.exception("a step in the background has failed")
        backgrounds.pop(me, None)

    def _next_step(self) -> Step | None:
        with self._lock:
            seconds = self._timers[0][0] - now() if self._timers else _LONGEST_SLEEP
            if self._heard:
                return self._heard.popleft()
            if seconds <= 0:
                return heapq.heappop(self._timers)[2]
            if self._new:
                return self._new.popleft()
            if self._open:
                return functools.partial(self._bell.wait, seconds)
            self._thread = None
            return None


# The key is the ID of a Background's thread, or for all other threads the class of locks.
_backgrounds = per_process(dict[object, Background])


def background() -> Background:
    """Returns the Background that the calling thread may wait for.

    A step can run a log handler of the program, which may take units, so the thread of a Background gets another one.
    After gevent or eventlet has patched `threading`, the locks of an earlier Background would block all greenlets.
    """
    known = _backgrounds()
    return known.get(threading.get_ident()) or known.get(threading.Lock) or known.setdefault(threading.Lock, Background())
