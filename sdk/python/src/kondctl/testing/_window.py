"""The fake Window."""

from __future__ import annotations

import math
import threading
from datetime import UTC, datetime

from .._child import now
from .._command import Duration, duration
from .._errors import Busy
from ._player import Player, later
from ._queues import FakeQueue
from ._rules import Request, WindowRules


class FakeWindow(FakeQueue):
    """It has no ranges: the test opens and closes it."""

    _rules: WindowRules

    def __init__(self, lock: threading.Condition) -> None:
        super().__init__(WindowRules(), lock)
        self._opens_at: float | None = None
        self._closes_at: datetime | None = None
        self._timer: threading.Timer | None = None
        self._granted: dict[Request, Player] = {}  # until their calls end; `all_of` may still wait for another part

    def open(self, seconds: Duration | None = None) -> None:
        """Opens it until `close`, or for so long on the real clock. Each grant then has the time of the closing."""
        length = duration("seconds", seconds)
        with self._lock:
            had_end = self._closes_at is not None
            self._set(is_open=True)
            if length:
                self._closes_at = closes_at = datetime.now(UTC) + length
                self._timer = later(length.total_seconds(), self._lock, lambda: self._close_if_due(closes_at))
            if had_end or length:
                self._cancel_grants()
            self._decide()

    def close(self, seconds: Duration | None = None) -> None:
        """Closes it until `open`, or for so long on the real clock. `Busy.retry_after` has the time that is left."""
        length = duration("seconds", seconds)
        with self._lock:
            self._set(is_open=False)
            if length:
                self._opens_at = opens_at = now() + length.total_seconds()
                self._timer = later(length.total_seconds(), self._lock, lambda: self._open_if_due(opens_at))
            self._cancel_grants()

    def _cancel_grants(self) -> None:
        for player in list(self._granted.values()):
            player.say("closed")  # only for Joint; kondctl has no such event

    def _set(self, is_open: bool) -> None:
        if self._timer:
            self._timer.cancel()
        self._rules.is_open, self._opens_at, self._closes_at, self._timer = is_open, None, None, None

    def _open_if_due(self, opens_at: float) -> None:
        if self._opens_at == opens_at:  # `cancel` does not stop a timer that already waits for the lock
            self.open()

    def _close_if_due(self, closes_at: datetime) -> None:
        if self._closes_at == closes_at:
            self.close()

    def _deny(self, request: Request, player: Player) -> None:
        seconds = None if self._opens_at is None else max(math.ceil(self._opens_at - now()), 1)
        player.fail(Busy, "it is closed by its override", seconds)

    def _grant(self, request: Request, player: Player, token: int, **members: object) -> None:
        self._granted[request] = player
        player.on_finish = lambda _: player.end()
        if self._closes_at:
            members["closesAt"] = self._closes_at.strftime("%Y-%m-%dT%H:%M:%SZ")
        player.say("granted", token=token, usedUp=True, **members)

    def _forget(self, request: Request) -> None:
        self._granted.pop(request, None)
        super()._forget(request)
