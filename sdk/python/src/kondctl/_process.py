"""A kondctl for one command: for `status`, and for all commands if it is too old to serve many."""

from __future__ import annotations

import math
import os
import signal
from collections import deque
from collections.abc import Callable, Iterable

from ._child import Event, drain, now
from ._command import Command
from ._errors import NotInstalled
from ._pipes import Pipes, flag_to_kill_parent
from ._program import HOW_TO_INSTALL, find_program
from ._remarks import Remarks, ended, parse


class Process:
    """The `Child` that is a process of its own."""

    shared_lock = None

    def __init__(self, command: Command) -> None:
        self.heard_at = -math.inf
        self._command, self._holds = command, command.verb == "hold"
        self._program, *self._flags = find_program()
        self._events: deque[Event] = deque()
        self._ended: Event | None = None  # kept back until the process has exited
        self._result: list[str] = []  # of a verb that holds nothing
        self._remarks = Remarks(str(command), self._holds)
        self._pipes = Pipes()

    def begin(self) -> None:
        command, env = self._command, dict(os.environ)
        if command.others:
            raise NotInstalled(f"{self._program} is too old for all_of: {HOW_TO_INSTALL}")
        for variable, held in (("KONDUCTOR_HELD_CLAIMS", command.callers), ("KONDUCTOR_HELD", command.inside)):
            if held:
                env[variable] = ",".join(filter(None, (env.get(variable), *held)))
        words = [self._program, *self._flags, *command.words(), *(_stdio_flags(command) if self._holds else [])]
        self._pipes.start(words, holds=self._holds, env=env)

    def read(self) -> Iterable[Event]:
        stdout = self._pipes.stdout
        try:
            stdout.read(self._take if self._holds else self._result.append)
        except NotInstalled as error:
            self._ended, stdout.is_over = ended(error.exit_code, str(error)), True
            self.give_up(kills=True)
        exit_code = self._pipes.exit_code()
        self._pipes.stderr.read(lambda line: self._events.extend(self._remarks.hear(line)))
        if exit_code is not None:
            last = self._ended or self._remarks.end_without_event(self._program, exit_code, bool(self._result))
            self._events.append({**last, "result": "\n".join(self._result)})
        return drain(self._events)

    def wait(self, seconds: float) -> None:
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
            self._pipes.send_signal(signal.SIGTERM)
        self._pipes.stdin.close()
        self._pipes.send_signal(signal.SIGCONT)  # a stopped kondctl would release nothing

    def give_up(self, kills: bool) -> None:
        if kills:
            self._pipes.send_signal(signal.SIGKILL)

    def close(self) -> None:
        if self._pipes.popen and not self._pipes.stdin.closed:
            self.finish(succeeded=False)
        self._pipes.close()

    def _take(self, line: str) -> None:
        self.heard_at = now()
        if (event := parse(self._program, line))["event"] == "ended":
            self._ended = event
        else:
            self._events.append(event)


def _stdio_flags(command: Command) -> list[str]:
    flags = ["--stdio", f"--parent-pid={os.getpid()}"]
    if command.flags.get("holder") is not None:
        # All who use one holder's name would otherwise share one claim. Older kondctls have --as, and no --slot.
        flags.append(f"--as={os.urandom(8).hex()}")
    return [*flags, flag_to_kill_parent()] if command.kills_on_loss else flags
