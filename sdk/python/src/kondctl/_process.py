"""A kondctl for one `status` command, which `kondctl serve` does not accept."""

from __future__ import annotations

import math
import signal
from collections.abc import Callable, Iterable

from ._child import End, Event
from ._command import Command
from ._pipes import Pipes
from ._program import find_program
from ._remarks import Remarks


class Process:
    """The `Child` that is a process of its own. Its only event is `ended`, whose `result` is the standard output."""

    heard_at = -math.inf
    shared_lock = None

    def __init__(self, command: Command) -> None:
        self._command = command
        self._program, *self._flags = find_program()
        self._result: list[str] = []
        self._remarks = Remarks(str(command), holds=False)
        self._pipes = Pipes()

    def begin(self) -> None:
        self._pipes.start([self._program, *self._flags, *self._command.words()], holds=False, env=None)

    def read(self) -> Iterable[Event]:
        self._pipes.stdout.read(self._result.append)
        exit_code = self._pipes.exit_code()
        self._pipes.stderr.read(self._remarks.hear_stderr)
        if exit_code is None:
            return []
        last = self._remarks.end_without_event(self._program, exit_code, bool(self._result))
        return [{**last, "result": "\n".join(self._result)}]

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

    def listen(self, callback: Callable[[], object]) -> None:
        raise NotImplementedError("no `status` runs in the background")

    def finish(self, end: End) -> None:
        self._pipes.send_signal(signal.SIGTERM)
        self._pipes.stdin.close()
        self._pipes.send_signal(signal.SIGCONT)  # a stopped kondctl would not exit

    def give_up(self, kills: bool) -> None:
        if kills:
            self._pipes.send_signal(signal.SIGKILL)

    def close(self) -> None:
        if self._pipes.popen and not self._pipes.stdin.closed:
            self.finish("release")
        self._pipes.close()
