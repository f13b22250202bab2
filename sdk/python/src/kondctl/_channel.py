"""A command that a shared kondctl serves, and which kondctl that is."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable

from ._child import Child, Event
from ._command import Command
from ._pipes import flag_to_kill_parent
from ._process import Process
from ._program import find_program
from ._remarks import Remarks
from ._server import Inbox, Server

_OF_CLUSTER = ("kubeconfig", "context")

# By the command line. The first member is what that kondctl has read at its start.
_servers: dict[tuple[str, ...], tuple[object, Server]] = {}
_lock = threading.RLock()


def start(command: Command) -> Child:
    """Starts a kondctl if this cluster has none, or if the environment or the kubeconfig has changed since its start."""
    if command.verb == "status":
        return Process(command)
    words = (*find_program(), *command.flag_words(_OF_CLUSTER))
    surroundings = _surroundings(command.flags.get("kubeconfig"))
    request = _request(command)
    while True:
        with _lock:
            known, server = _servers.get(words, (None, None))
            if server is None or known != surroundings:
                old, server = server, Server(list(words))
                _servers[words] = surroundings, server
                if old:
                    old.retire()
            if inbox := server.begin(str(command), request):
                return Channel(command, server, inbox)
            if server.is_too_old:
                break
            del _servers[words]
    return Process(command)


class Channel:
    """The `Child` that is one call of a Server."""

    def __init__(self, command: Command, server: Server, inbox: Inbox) -> None:
        self._server, self._inbox = server, inbox
        self._remarks = Remarks(str(command), holds=command.verb == "hold")

    @property
    def heard_at(self) -> float:
        return self._server.heard_at

    def read(self) -> list[Event]:
        self._server.read()
        events = []
        while self._inbox.events:
            event = self._inbox.events.popleft()
            if event["event"] == "note":
                events += [one for line in event["message"].splitlines() for one in self._remarks.hear(line)]
            elif event["event"] == "ended" and "message" in event:
                events.append({**event, "message": self._remarks.with_advice(event["message"])})
            else:
                events.append(event)
        return events

    def wait(self, seconds: float | None) -> None:
        self._server.wait(self._inbox, seconds)

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        return self._server.watch(self._inbox, callback)

    def finish(self, succeeded: bool) -> None:
        self._server.finish(self._inbox, succeeded)

    def kill(self) -> None:
        self._server.give_up(self._inbox)

    def close(self) -> None:
        self._server.forget(self._inbox)


def _request(command: Command) -> dict[str, object]:
    def words(one: Command) -> list[str]:
        flags = {flag: value for flag, value in one.flags.items() if flag not in _OF_CLUSTER}
        return one.words(flags)

    args = [*words(command), *([flag_to_kill_parent()] if command.kills_on_loss else [])]
    return {"args": args, "with": [words(one) for one in command.others], "callers": command.callers}


def _surroundings(kubeconfig: str | os.PathLike[str] | None) -> object:
    files = [kubeconfig] if kubeconfig else (os.environ.get("KUBECONFIG") or os.path.expanduser("~/.kube/config")).split(os.pathsep)
    return os.environ.copy(), [_version_of(file) for file in files]


def _version_of(file: str | os.PathLike[str]) -> object:
    try:
        facts = os.stat(file)
    except OSError:
        return None
    return facts.st_ino, facts.st_size, facts.st_mtime_ns


def _after_fork_in_child() -> None:
    global _lock
    _lock = threading.RLock()  # another thread may have held it
    _servers.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork_in_child)
