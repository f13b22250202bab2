"""A signal that the program does not use, by which another thread interrupts the main thread."""

from __future__ import annotations

import contextlib
import signal
import threading
from collections.abc import Callable
from types import FrameType


class MainThreadSignal:
    """The handler is never removed, because a real-time signal that arrives without a handler kills the process."""

    def __init__(self, handler: Callable[[int, FrameType | None], None]) -> None:
        self._handler = handler
        self._number: int | None = None
        self._thread = 0

    def install(self) -> bool:
        """Returns whether `send` can interrupt the calling thread."""
        if threading.get_ident() != threading.main_thread().ident or not hasattr(signal, "pthread_kill"):
            return False
        self._thread = threading.get_ident()
        if self._number is None or not self._is_ours(self._number):
            self._number = None
            with contextlib.suppress(ValueError):  # a subinterpreter handles no signals
                self._number = self._take_unused()
        return self._number is not None

    def send(self) -> bool:
        """Returns False if the program has blocked the signal or replaced the handler."""
        number = self._number
        if number is None or not self._is_ours(number) or _is_in("SigBlk", number) or _is_in("SigCgt", number) is False:
            self._number = None  # the next block chooses again
            return False
        with contextlib.suppress(BlockingIOError):  # the queue of signals is full, and the caller sends again
            signal.pthread_kill(self._thread, number)
        return True

    def _is_ours(self, number: int) -> bool:
        return signal.getsignal(number) is self._handler

    def _take_unused(self) -> int | None:
        """Python does not know the handlers that C code has installed, so this also asks the kernel."""
        for number in _candidates():
            if self._is_ours(number) and _is_in("SigCgt", number) and not _is_in("SigBlk", number):  # inherited by a fork
                return number
            if signal.getsignal(number) in (signal.SIG_DFL, self._handler) and not any(_is_in(mask, number) for mask in ("SigCgt", "SigIgn", "SigBlk")):
                signal.signal(number, self._handler)
                return number if self._is_ours(number) else None  # mod_wsgi ignores the call
        return None


def _candidates() -> range:
    """Libraries take the first and the last real-time signals, and `on_lost="kill"` takes 50. The fake also runs on macOS."""
    if hasattr(signal, "SIGRTMIN"):
        return range(49, 39, -1)
    return range(signal.SIGURG, signal.SIGURG + 1)


def _is_in(mask: str, number: int) -> bool | None:
    """Whether the main thread catches (SigCgt), ignores (SigIgn) or blocks (SigBlk) the signal. None without /proc."""
    with contextlib.suppress(OSError), open("/proc/self/status", "rb") as status:
        for line in status:
            if line.startswith(f"{mask}:".encode()):
                return bool(int(line.split()[1], 16) >> (number - 1) & 1)
    return None
