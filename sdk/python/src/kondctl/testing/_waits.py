"""The fake Barriers and Gates."""

from __future__ import annotations

import threading
from collections import defaultdict
from collections.abc import Callable, Sequence

from .._child import log
from .._errors import GateFailed, Refused, UsageError
from ._identity import identity
from ._player import Player


class Waiters:
    """The waits of a Fake. Each has a function that ends it if the time for that has come."""

    def __init__(self, lock: threading.Condition) -> None:
        self.lock = lock
        self._looks: dict[Player, Callable[[], None]] = {}

    def add(self, player: Player, look: Callable[[], None]) -> None:
        self._looks[player] = look
        player.on_end = lambda: self._looks.pop(player)
        look()
        if not player.has_ended:
            player.begin_waiting("it is not open")

    def look_again(self) -> None:
        for look in list(self._looks.values()):
            look()


class FakeBarrier:
    def __init__(self, expected: int, reusable: bool, waiters: Waiters) -> None:
        self._expected = expected
        self._reusable = reusable
        self._waiters = waiters
        self._arrived: defaultdict[int, set[object]] = defaultdict(set)  # by round
        self._opened = 0  # the last round that has opened
        self._has_failed = False

    def fail(self) -> None:
        """As if its timeout were over. Rounds that have opened stay open."""
        with self._waiters.lock:
            self._has_failed = True
            self._waiters.look_again()

    def _join(self, player: Player) -> None:
        flags = player.command.flags
        if (flags["round"] is not None) != self._reusable:
            return player.fail(UsageError, "round is required for a reusable Barrier, and only there")
        round = flags["round"] or 1
        if player.command.verb == "arrive" and not self._has_failed:
            named = flags["participant"]
            participant = player if named is None else identity("a participant", named)
            if self._opened and not self._reusable and participant not in self._arrived[round]:
                log.warning("%s: all expected participants had arrived before; use a new Barrier, or rounds", player.command)
            self._arrive(participant, round)
            if not flags["wait"]:
                return player.end()

        def look() -> None:
            if round <= self._opened:
                player.end()
            elif self._has_failed:
                player.fail(Refused, "the test has called fail()")

        return self._waiters.add(player, look)

    def _arrive(self, participant: object, round: int) -> None:
        self._arrived[round].add(participant)
        while len(self._arrived[self._opened + 1]) >= self._expected:
            self._opened += 1
        self._waiters.look_again()


class FakeGate:
    """A stored Gate, or one condition. It waits until the test decides."""

    def __init__(self, waiters: Waiters) -> None:
        self._waiters = waiters
        self._is_open: bool | None = None  # False: it has failed

    def open(self) -> None:
        self._decide(is_open=True)

    def fail(self) -> None:
        self._decide(is_open=False)

    def _decide(self, is_open: bool) -> None:
        with self._waiters.lock:
            self._is_open = is_open
            self._waiters.look_again()


def wait_for_gates(player: Player, gates: Sequence[FakeGate], waiters: Waiters) -> None:
    needed = player.command.flags["at-least"] or len(gates)

    def look() -> None:
        states = [gate._is_open for gate in gates]
        if states.count(True) >= needed:
            player.end()
        elif len(states) - states.count(False) < needed:
            player.fail(GateFailed, "the test has called fail()")

    waiters.add(player, look)
