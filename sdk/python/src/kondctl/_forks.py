"""State that a forked process does not inherit."""

import os
from collections.abc import Callable


def per_process[T](make: Callable[[], T]) -> Callable[[], T]:
    """Returns a function that gives this process's value. It checks the process ID: a fork in C runs no hook.

    The value is made at its first use. So a lock is that of gevent, also if gevent has patched after our import.
    """
    values: dict[int, T] = {}

    def own() -> T:
        pid = os.getpid()
        return values[pid] if pid in values else values.setdefault(pid, make())

    if hasattr(os, "register_at_fork"):
        os.register_at_fork(after_in_child=values.clear)  # a descendant may get the ID of a process that has ended
    return own
