"""A kondctl for one command: for `status`, and for all commands if it is too old to serve many."""

from __future__ import annotations

import math
import os
from collections.abc import Callable

from ._child import Event, now
from ._command import Command
from ._errors import NotInstalled
from ._pipes import Pipes, flag_to_kill_parent
from ._program import HOW_TO_INSTALL, find_program
from ._remarks import Remarks, ended, parse

_CALLERS = "KONDUCTOR_HELD_CLAIMS"


class Process:
    """The `Child` that is a process of its own."""

    def __init__(self, command: Command) -> None:
        self._holds = command.verb == "hold"
        words = [*find_program(), *command.words(), *(_stdio_flags(command) if self._holds else [])]
        if command.others:
            raise NotInstalled(f"{words[0]} is too old for all_of: {HOW_TO_INSTALL}")
        self.heard_at = -math.inf
        self._program = words[0]
        self._ended: Event | None = None  # kept back until the process has exited
        self._result: list[str] = []  # of a verb that holds nothing
        self._remarks = Remarks(str(command), self._holds)
        held = ",".join((os.environ.get(_CALLERS, ""), *command.callers))
        self._pipes = Pipes(words, own_session=self._holds, env={**os.environ, _CALLERS: held} if command.callers else None)

    def read(self) -> list[Event]:
        stdout = self._pipes.stdout
        if stdout.is_over:
            return []
        events: list[Event] = []
        try:
            stdout.read((lambda line: self._take(line, events)) if self._holds else self._result.append)
        except NotInstalled as error:
            self._ended, stdout.is_over = ended(error.exit_code, str(error)), True
            self.kill()
        exit_code = self._pipes.popen.wait() if stdout.is_over else None  # only its exit closes the pipe
        self._pipes.stderr.read(lambda line: events.extend(self._remarks.hear(line)))
        if exit_code is not None:
            last = self._ended or self._remarks.end_without_event(self._program, exit_code, bool(self._result))
            events.append({**last, "result": "\n".join(self._result)})
        return events

    def wait(self, seconds: float | None) -> None:
        self._pipes.poll(seconds)

    def watch(self, callback: Callable[[], object]) -> Callable[[], None]:
        import asyncio  # only programs that use it pay for the import

        loop, files = asyncio.get_running_loop(), self._pipes.outputs()
        for file in files:
            loop.add_reader(file, callback)

        def unwatch() -> None:
            for file in files:
                loop.remove_reader(file)

        return unwatch

    def finish(self, succeeded: bool) -> None:
        if self._holds:
            # A line, because C code may have forked a process that keeps the pipe open.
            self._pipes.write(b"succeeded\n" if succeeded else b"release\n")
        else:
            self._pipes.popen.terminate()
        self._pipes.stdin.close()
        self._pipes.resume()

    def kill(self) -> None:
        self._pipes.popen.kill()

    def close(self) -> None:
        self._pipes.close()

    def _take(self, line: str, events: list[Event]) -> None:
        self.heard_at = now()
        if (event := parse(self._program, line))["event"] == "ended":
            self._ended = event
        else:
            events.append(event)


def _stdio_flags(command: Command) -> list[str]:
    flags = ["--stdio", f"--parent-pid={os.getpid()}"]
    if command.flags.get("holder") is not None:
        # All who use one holder's name would otherwise share one claim. Older kondctls have --as, and no --slot.
        flags.append(f"--as={os.urandom(8).hex()}")
    return [*flags, flag_to_kill_parent()] if command.kills_on_loss else flags
