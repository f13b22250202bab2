"""The fake objects whose claims wait in line and are granted."""

from __future__ import annotations

import itertools
import json
import math
import threading
from datetime import UTC, datetime

from .._child import End, now
from .._errors import Busy, Lost, Refused, Timeout, UsageError
from .._held import Held
from .._status import NOTE_ANNOTATION
from ._identity import identity
from ._player import Player, later
from ._rules import RateRules, Request, Rules, next_to_grant

_tokens = itertools.count(1)
_claims = itertools.count(1)


def _timestamp() -> str:
    return datetime.now(UTC).isoformat()


class FakeQueue:
    """A Semaphore, Lease, Pool, RWLock, Once or RateLimit of a Fake."""

    def __init__(self, rules: Rules, lock: threading.Condition) -> None:
        self._rules = rules
        self._lock = lock
        self._waiting: dict[Request, Player] = {}  # the oldest first
        self._holders: dict[Request, Player] = {}
        self._tokens: dict[Request, int] = {}

    @property
    def holders(self) -> int:
        """How many claims are held."""
        with self._lock:
            return len(self._holders)

    @property
    def waiting(self) -> int:
        """How many claims wait."""
        with self._lock:
            return len(self._waiting)

    def lose(self, held: Held | None = None) -> None:
        """Makes this claim lost, or all that are held. As after `kubectl delete`, the next holder starts at once.

        As on a cluster, a block of the main thread that never checks gets Lost about 0.1 s later, unless it has ended.
        """
        with self._lock:
            lost = [one for one in self._holders if held is None or self._tokens[one] == held.token]
            if not lost:
                raise UsageError(f"lose(): {held or 'a claim'} is not held on this object")
            for request in lost:
                self._lose(self._holders.pop(request))
            self._decide()

    @staticmethod
    def _lose(player: Player) -> None:
        why = "the claim is lost: the test has called lose()"
        player.on_finish = lambda _: player.end(Lost.exit_code, why)
        player.say("lost", message=why)

    def _ask(self, player: Player) -> None:
        flags = player.command.flags
        units = next((flags[flag] for flag in ("permits", "count") if flags.get(flag) is not None), 1)
        if type(units) is not int or units < 1:
            return player.fail(UsageError, f"a claim must ask for a whole number of at least 1, not {units!r}")
        key = None if flags.get("key") is None else identity("a key", flags["key"])
        request = Request(units, key, reads="read" in flags, priority=flags.get("priority") or 0)
        request.name, request.since = f"{str(player.command.name).rpartition('/')[2]}-{next(_claims)}", _timestamp()
        if refusal := self._rules.refusal(request):
            return player.fail(Refused, refusal)
        player.on_end = lambda: self._forget(request)
        self._waiting[request] = player
        self._decide()
        if request not in self._waiting:
            return None
        if not flags.get("wait"):
            return self._deny(request, player)
        own = [one for one in self._holders if one.name in player.command.callers]
        if own and not next_to_grant(self._rules, [request], own):
            error = UsageError if flags.get("timeout") is None else Timeout
            return player.fail(error, "this can never be granted, because its own caller holds it")
        return player.begin_waiting("its turn has not come")

    def _deny(self, request: Request, player: Player) -> None:
        player.fail(Busy, "nothing is free now")

    def _show(self, player: Player, namespace: str) -> None:
        """As `kondctl status KIND NAME -o json`, with the members that the package reads."""

        def shown(request: Request, of: Player) -> object:
            flags = of.command.flags
            mode = {"mode": "read" if request.reads else "write"} if of.command.kind == "rwlock" else {}
            spec = {"holder": flags.get("holder") or "fake", "key": request.key, "priority": flags.get("priority"), **mode}
            status = {"units": request.units, "token": self._tokens.get(request), "given": ",".join(request.items)}
            waits = [] if request in self._holders else [{"type": "Granted", "message": "its turn has not come"}]
            notes = {NOTE_ANNOTATION: flags["note"]} if flags.get("note") else {}
            metadata = {"name": request.name, "namespace": namespace, "creationTimestamp": request.since, "annotations": notes}
            return {"metadata": metadata, "spec": spec, "status": {**status, "conditions": waits}}

        waiting = sorted(self._waiting.items(), key=lambda one: -one[0].priority)
        lists = {"holding": [shown(*one) for one in self._holders.items()], "waiting": [shown(*one) for one in waiting]}
        player.end(result=json.dumps(lists))

    def _forget(self, request: Request) -> None:
        self._tokens.pop(request, None)
        if self._waiting.pop(request, None) or self._holders.pop(request, None):
            self._decide()

    def _decide(self) -> None:
        for done in [one for one in self._waiting if self._rules.is_done(one)]:
            player = self._waiting.pop(done)
            player.say("done", message=f"{player.command} has succeeded already")
            player.end()
        while request := next_to_grant(self._rules, list(self._waiting), list(self._holders)):
            player = self._waiting.pop(request)
            player.stop_waiting()
            self._rules.grant(request, list(self._holders))
            request.since = _timestamp()
            self._grant(request, player, next(_tokens), claim=request.name, units=request.units, given=",".join(request.items))

    def _grant(self, request: Request, player: Player, token: int, **members: object) -> None:
        def release(end: End) -> None:
            if end == "succeeded":
                self._rules.succeed(request)
            player.end()

        self._holders[request], self._tokens[request] = player, token
        player.on_finish = release
        player.say("granted", token=token, **members)


class FakeRate(FakeQueue):
    """Its grants are used up at once, and time makes room for more."""

    _rules: RateRules
    _timer: threading.Timer | None = None

    def _decide(self) -> None:
        self._rules.advance(now())
        super()._decide()
        if self._timer:
            self._timer.cancel()
        if self._waiting and self._rules.total.rate:
            waits = [seconds for one in self._waiting if (seconds := self._rules.seconds_until(one)) > 0]
            self._timer = later(min(waits, default=0), self._lock, self._decide)

    def _deny(self, request: Request, player: Player) -> None:
        seconds = math.ceil(self._rules.seconds_until(request)) if self._rules.total.rate else 0
        if seconds > 0:
            player.fail(Busy, f"the rate is used up for {seconds}s", seconds)
        else:
            player.fail(Busy, "other claims come first")

    def _ask(self, player: Player) -> None:
        if player.command.verb not in ("pause", "charge"):
            return super()._ask(player)
        flags = player.command.flags
        key = None if flags["key"] is None else identity("a key", flags["key"])
        self._rules.advance(now())
        if player.command.verb == "charge":
            if isinstance(answer := self._rules.charge(key, flags["count"]), str):
                return player.fail(Refused, answer)
            player.say("granted", usedUp=True, remainder=answer)
        elif refusal := self._rules.pause(key, (flags.get("retry-after") or flags["for"][0]).total_seconds(), "retry-after" in flags):
            return player.fail(Refused, refusal)
        return player.end()

    def _grant(self, request: Request, player: Player, token: int, **members: object) -> None:
        player.say("granted", token=token, usedUp=True, **members)
        player.end()
