"""Stands in for kondctl, the API server and the operator."""

from __future__ import annotations

import threading
from collections.abc import Sequence
from typing import Any, Self

from .. import _call
from .._command import WINDOW, Command, Duration, duration
from .._errors import NotFound, UsageError
from ._joint import Joint
from ._player import Player
from ._queues import FakeQueue, FakeRate
from ._rules import (
    Bucket,
    OnceRules,
    PoolRules,
    RateRules,
    Rules,
    RWLockRules,
    SemaphoreRules,
)
from ._waits import FakeBarrier, FakeGate, Waiters, wait_for_gates
from ._window import FakeWindow


class Fake:
    """Inside of its `with` block the package uses this Fake, in all threads. Its methods create objects.

    A name may be NAMESPACE/NAME. `namespace` is the default, also for the code under test.
    """

    def __init__(self, namespace: str = "default") -> None:
        self._namespace = namespace
        self._lock = threading.Condition()
        self._waiters = Waiters(self._lock)
        self._objects: dict[tuple[str, str], Any] = {}  # by kind and NAMESPACE/NAME

    def __enter__(self) -> Self:
        self._replaced, _call.start = _call.start, self._start
        return self

    def __exit__(self, *_: object) -> None:
        _call.start = self._replaced

    def semaphore(self, name: str, *, permits: int, per_key: int | None = None) -> FakeQueue:
        return self._queue("semaphore", name, SemaphoreRules(permits, per_key))

    def lease(self, name: str) -> FakeQueue:
        return self._queue("lease", name, Rules())

    def pool(self, name: str, *, items: Sequence[str]) -> FakeQueue:
        if isinstance(items, str) or len(set(items)) != len(items) or any("," in item for item in items):
            raise UsageError(f"items must be a list of different texts without commas, not {items!r}")
        return self._queue("pool", name, PoolRules(list(items)))

    def rwlock(self, name: str) -> FakeQueue:
        return self._queue("rwlock", name, RWLockRules())

    def once(self, name: str) -> FakeQueue:
        return self._queue("once", name, OnceRules())

    def rate_limit(
        self,
        name: str,
        *,
        limit: int,
        per: Duration = 1,
        burst: int = 1,
        per_key: int | None = None,
        per_key_burst: int = 1,
        max_pause: Duration | None = None,
        max_debt: int | None = None,
    ) -> FakeQueue:
        period, longest = duration("per", per), duration("max_pause", max_pause)
        assert period
        rules = RateRules(
            Bucket(limit / period.total_seconds(), burst),
            Bucket(per_key / period.total_seconds(), per_key_burst) if per_key else None,
            longest.total_seconds() if longest else 0,
            max_debt,
        )
        return self._create("ratelimit", name, FakeRate(rules, self._lock))

    def window(self, name: str) -> FakeWindow:
        """It is open until the test closes it."""
        return self._create(WINDOW, name, FakeWindow(self._lock))

    def barrier(self, name: str, *, expected: int, reusable: bool = False) -> FakeBarrier:
        if expected < 1:
            raise UsageError(f"expected must be at least 1, not {expected}")
        return self._create("barrier", name, FakeBarrier(expected, reusable, self._waiters))

    def gate(self, name: str) -> FakeGate:
        return self._create("gate", name, FakeGate(self._waiters))

    def condition(self, text: str) -> FakeGate:
        """A condition such as "job/migrate", in all namespaces. Only the same text means the same condition."""
        with self._lock:
            condition: FakeGate = self._objects.setdefault(("condition", text), FakeGate(self._waiters))
            return condition

    def _queue(self, kind: str, name: str, rules: Rules) -> FakeQueue:
        return self._create(kind, name, FakeQueue(rules, self._lock))

    def _create[T](self, kind: str, name: str, created: T) -> T:
        with self._lock:
            if self._objects.setdefault((kind, self._full_name(name)), created) is not created:
                raise UsageError(f"{kind} {name} exists already")
        return created

    def _full_name(self, name: str, namespace: str | None = None) -> str:
        return name if "/" in name else f"{namespace or self._namespace}/{name}"

    def _start(self, command: Command) -> Player:
        player = Player(command, self._lock)
        player.on_begin = Joint(player, self._serve, self._lock).ask_for_next if command.others else lambda: self._serve(player)
        return player

    def _serve(self, player: Player) -> None:
        command = player.command
        if command.name is None:
            return wait_for_gates(player, [self.condition(text) for text in command.flags["for"]], self._waiters)
        name = self._full_name(command.name, command.flags.get("namespace"))
        match self._objects.get((command.kind, name)):
            case FakeQueue() as queue if command.verb == "status":
                return queue._show(player, name.partition("/")[0])
            case FakeQueue() as queue:
                return queue._ask(player)
            case FakeBarrier() as barrier:
                return barrier._join(player)
            case FakeGate() as gate:
                return wait_for_gates(player, [gate], self._waiters)
        return player.fail(NotFound, f"the Fake has no {command.short_kind} {name}: create it first")
