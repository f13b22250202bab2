"""Barriers and Gates: one waits for them, and holds nothing afterwards."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Unpack

from ._call import report_async, run, run_async
from ._command import Command, Connection, Duration, refuse_unknown, timeout_of
from ._errors import UsageError


@dataclass(frozen=True)
class Barrier:
    """A wait raises Refused if the Barrier has failed. `round` is for a reusable Barrier."""

    _command: Command

    def arrive(
        self,
        participant: str | int | None = None,
        *,
        round: int | None = None,
        wait: bool = True,
        timeout: Duration | None = None,
    ) -> None:
        """Arrives, and waits until the Barrier opens. The arrival counts also after a timeout.

        A participant counts once, however often it arrives. In a Pod, the operator finds the participant if it is None.
        """
        run(self._arrival(participant, round, wait, timeout))

    async def arrive_async(
        self,
        participant: str | int | None = None,
        *,
        round: int | None = None,
        wait: bool = True,
        timeout: Duration | None = None,
    ) -> None:
        """As `arrive`. With `wait=False`, a cancellation is raised only after the arrival."""
        await (run_async if wait else report_async)(self._arrival(participant, round, wait, timeout))

    def wait(self, *, round: int | None = None, timeout: Duration | None = None) -> None:
        """Waits until the Barrier opens, without arriving."""
        run(_with(self._command, timeout, round=round))

    async def wait_async(self, *, round: int | None = None, timeout: Duration | None = None) -> None:
        await run_async(_with(self._command, timeout, round=round))

    def _arrival(self, participant: object, round: int | None, wait: bool, timeout: Duration | None) -> Command:
        command = replace(self._command, verb="arrive")
        return _with(command, timeout, participant=participant, round=round, wait=True if wait else None)


@dataclass(frozen=True)
class Gate:
    _command: Command

    def wait(self, *, timeout: Duration | None = None) -> None:
        """Waits until the Gate opens. Raises GateFailed if it cannot open any more."""
        run(_with(self._command, timeout))

    async def wait_async(self, *, timeout: Duration | None = None) -> None:
        await run_async(_with(self._command, timeout))


def barrier(name: str, **connection: Unpack[Connection]) -> Barrier:
    """A Barrier, at which participants wait for each other."""
    refuse_unknown(connection, Connection)
    return Barrier(Command("barrier", "wait", name, connection))


def gate(
    name: str | None = None,
    *,
    conditions: str | Sequence[str] = (),
    selector: str | None = None,
    count: int | None = None,
    at_least: int | None = None,
    **connection: Unpack[Connection],
) -> Gate:
    """The stored Gate of this name, or conditions such as "job/migrate". All must be met, or `at_least` so many."""
    refuse_unknown(connection, Connection)
    if (name is None) == (not conditions):
        raise UsageError('gate() takes either a name, or conditions such as conditions=["job/migrate"]')
    flags = {
        **connection,
        "for": [conditions] if isinstance(conditions, str) else list(conditions),
        "selector": selector,
        "count": count,
        "policy": None if at_least is None else "AtLeast",
        "at-least": at_least,
    }
    return Gate(Command("gate", "wait", name, flags))


def _with(command: Command, timeout: Duration | None, **flags: object) -> Command:
    return replace(command, flags={**command.flags, "timeout": timeout_of(timeout), **flags})
