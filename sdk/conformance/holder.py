"""A holder program that runs: what it says of its work, and what can happen to its processes."""
from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence

from chaos.judge import Section
from harness.command import name_of
from harness.slowness import exit_expected
from harness.world import wait_for

PATIENCE = 60  # seconds for anything that must happen


def family_of(pid: int) -> Iterator[int]:
    """The process and its descendants. The children of a process are read after the caller has had it."""
    yield pid
    children: list[str] = []
    for thread in pathlib.Path(f"/proc/{pid}/task").glob("*"):
        with contextlib.suppress(OSError):  # it has ended
            children += (thread / "children").read_text().split()
    for child in children:
        yield from family_of(int(child))


def send(pid: int, number: signal.Signals) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)


class Holder:
    def __init__(self, command: Sequence[str], env: Mapping[str, str], folder: pathlib.Path, units: int) -> None:
        self.name, self.folder, self.units, self.started = folder.name, folder, units, time.time()
        folder.mkdir()
        with open(folder / "stdout", "wb") as out, open(folder / "stderr", "wb") as err:
            self.process = subprocess.Popen(command, env=env, stdin=subprocess.PIPE, stdout=out, stderr=err, start_new_session=True)

    def __str__(self) -> str:
        said = self.said()
        return f"{self.name} (stderr: {said[-1500:]})" if said else self.name

    def said(self) -> str:
        return (self.folder / "stderr").read_text(errors="replace").strip()

    def printed(self) -> list[str]:
        return (self.folder / "stdout").read_text(errors="replace").split("\n")[:-1]

    def lines(self) -> list[tuple[float, int]]:
        """The time and the token of each piece of work."""
        found = []
        for line in self.printed():
            try:
                at, token = line.split()[:2]
                found.append((float(at), int(token)))
            except ValueError:
                raise AssertionError(f"{self} printed {line!r}, not a time and a token") from None
        return found

    @property
    def first(self) -> float:
        return self.lines()[0][0]

    @property
    def last(self) -> float:
        return self.lines()[-1][0]

    @property
    def token(self) -> int:
        return self.lines()[0][1]

    @property
    def items(self) -> str:
        return " ".join(self.printed()[0].split()[2:])

    def section(self) -> Section:
        asked, first, last = (int(seconds * 1e9) for seconds in (self.started, self.first, self.last))
        return Section(who=self.name, claim=self.name, token=self.token, units=self.units, asked=asked, start=first, end=last)

    def has_ended(self) -> bool:
        return self.process.poll() is not None

    def works(self, after: float = 0) -> Holder:
        """Waits for work later than this time."""
        def has_worked() -> bool:
            has_ended, lines = self.has_ended(), self.lines()
            if lines and lines[-1][0] > after:
                return True
            assert not has_ended, f"{self} exited with {self.process.returncode}, but should work"
            return False
        wait_for(lambda: f"{self} works", has_worked, PATIENCE + max(0, after - time.time()))
        return self

    def exits(self, *expected: int) -> Holder:
        with exit_expected(*expected):
            wait_for(lambda: f"{self} exits", self.has_ended, PATIENCE)
        code = self.process.returncode
        assert (code if code >= 0 else 128 - code) in expected, f"{self} exited with {code}, not {' or '.join(map(str, expected))}"
        return self

    def is_refused(self, *expected: int) -> None:
        assert not self.exits(*expected).lines(), f"{self} has worked"

    def goes_on_until(self, what: str, condition: Callable[[], object]) -> None:
        def is_met() -> object:
            assert not self.has_ended(), f"{self} exited with {self.process.returncode} before {what}"
            return condition()
        wait_for(lambda: f"{self}: {what}", is_met, PATIENCE)

    def finish(self, *also_expected: int) -> Holder:
        """Tells it that its work is done."""
        assert self.process.stdin
        self.process.stdin.close()
        return self.exits(0, *also_expected)

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        """Freezes all its processes. The first one thaws first, so that no other can tell it what has happened."""
        frozen = []
        try:
            for pid in family_of(self.process.pid):
                if name_of(pid) != "run-guard":  # a command has no check: this guard is all that can stop it
                    send(pid, signal.SIGSTOP)
                    frozen.append(pid)
            yield
            send(self.process.pid, signal.SIGCONT)
            time.sleep(0.3)
        finally:
            for pid in frozen:
                send(pid, signal.SIGCONT)

    def close(self) -> None:
        if not self.has_ended():
            for pid in list(family_of(self.process.pid)):
                send(pid, signal.SIGKILL)
        with self.process:  # closes its stdin, and waits for it
            pass
