"""The socket by which a restarted container sees that this process has ended, and deletes its claims.

This process binds it, and not kondctl: the work may continue after kondctl is killed.
"""

import _socket  # gevent and eventlet replace `socket.socket`
import contextlib
import os

_VARIABLE = "KONDUCTOR_PARENT_SOCKET"

# By process ID: the name, the file descriptor and its status. Nobody closes these, not even a forked child.
_bound: dict[int, tuple[str, int, os.stat_result]] = {}


def marked_environment() -> dict[str, str]:
    """For a kondctl that this process starts. Without a socket its claims have no mark, and end by their TTL."""
    try:
        name = _bound_name()
    except OSError:
        name = ""
    return {**os.environ, _VARIABLE: name}


def _bound_name() -> str:
    pid = os.getpid()
    with contextlib.suppress(KeyError, OSError):  # the program may have closed all its files
        name, file, status = _bound[pid]
        if os.path.samestat(status, os.fstat(file)):
            return name
    name = f"{pid}-{os.urandom(8).hex()}"
    with contextlib.closing(_socket.socket(_socket.AF_UNIX)) as made:
        made.bind(f"\0konductor/process/{name}")
        file = made.detach()  # the interpreter would close an object at its exit, while daemon threads still work
    _bound[pid] = name, file, os.fstat(file)
    return name
