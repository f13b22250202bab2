"""A command that a shared kondctl serves, and which kondctl that is."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Iterator

from ._child import Child, End, Event, Lock, drain
from ._command import Command
from ._forks import per_process
from ._pipes import flag_to_kill_parent
from ._process import Process
from ._program import find_program, takes_outcomes
from ._remarks import Remarks, with_too_old_error
from ._server import Inbox, Server

_OF_CLUSTER = ("kubeconfig", "context")

# By the command line. The first member is what that kondctl has read at its start.
_servers = per_process(dict[tuple[str, ...], tuple[object, Server]])
_lock = per_process(lambda: threading.RLock())


def start(command: Command) -> Child:
    return Process(command) if command.verb == "status" else Channel(command)


class Channel:
    """The `Child` that is one call of a Server."""

    _server: Server

    def __init__(self, command: Command) -> None:
        self._command, self._inbox = command, Inbox()
        self._remarks = Remarks(str(command), holds=command.verb == "hold")

    @property
    def heard_at(self) -> float:
        return self._server.heard_at

    @property
    def shared_lock(self) -> Lock:
        return self._server._lock

    def begin(self) -> None:
        """Starts a kondctl if this cluster has none, or if the environment or the kubeconfig has changed since its start."""
        command, servers = self._command, _servers()
        words = (*find_program(), *command.flag_words(_OF_CLUSTER))
        surroundings = _surroundings(command.flags.get("kubeconfig"))
        with _lock():  # so that only one thread asks for the version, too
            request = _request(command, command.reports_outcome and takes_outcomes(words[0]))
            while True:
                known, server = servers.get(words, (None, None))
                if server is None or known != surroundings:
                    if server:
                        server.retire()
                    servers[words] = surroundings, (server := Server(list(words)))
                self._server = server
                if server.begin(self._inbox, str(command), request):
                    return
                del servers[words]

    def read(self) -> Iterator[Event]:
        self._server.read()
        for event in drain(self._inbox.events):
            if event["event"] == "note":
                yield from self._remarks.hear(event)
            elif event["event"] == "ended" and "message" in event:
                yield with_too_old_error(self._server.program, {**event, "message": self._remarks.with_advice(event["message"])})
            else:
                yield event

    def wait(self, seconds: float) -> None:
        self._server.wait(self._inbox, seconds)

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        return self._server.watch(self._inbox, callback)

    def listen(self, callback: Callable[[], object]) -> None:
        self._server.listen(self._inbox, callback)

    def finish(self, end: End) -> None:
        if end == "failed" and not takes_outcomes(self._server.program):
            end = "release"
        self._server.finish(self._inbox, end)

    def give_up(self, kills: bool) -> None:
        self._server.give_up(self._inbox, kills)

    def close(self) -> None:
        if self._inbox.id:
            self._server.forget(self._inbox)


def _request(command: Command, reports_outcome: bool) -> dict[str, object]:
    def words(one: Command) -> list[str]:
        flags = {flag: value for flag, value in one.flags.items() if flag not in _OF_CLUSTER}
        return one.words({"reports-outcome": reports_outcome or None, **flags})

    args = [*words(command), *([flag_to_kill_parent()] if command.kills_on_loss else [])]
    return {"args": args, "with": [words(one) for one in command.others], "callers": command.callers, "inside": command.inside}


def _surroundings(kubeconfig: str | os.PathLike[str] | None) -> object:
    files = [kubeconfig] if kubeconfig else (os.environ.get("KUBECONFIG") or os.path.expanduser("~/.kube/config")).split(os.pathsep)
    return os.environ.copy(), [_version_of(file) for file in files]


def _version_of(file: str | os.PathLike[str]) -> object:
    try:
        facts = os.stat(file)
    except OSError:
        return None
    return facts.st_ino, facts.st_size, facts.st_mtime_ns
