"""What each kind grants. The rules know no threads and no clock."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field


@dataclass(eq=False)
class Request:
    units: int = 1
    key: str | None = None
    reads: bool = False
    priority: int = 0
    items: Sequence[str] = ()  # once it is granted


class Rules:
    """Those of a Lease: one holder at a time."""

    def refusal(self, request: Request) -> str | None:
        """Why the request can never be granted."""
        return None

    def is_done(self, request: Request) -> bool:
        return False

    def fits_key(self, request: Request, holders: Sequence[Request]) -> bool:
        return True

    def fits(self, request: Request, holders: Sequence[Request]) -> bool:
        return not holders

    def grant(self, request: Request, holders: Sequence[Request]) -> None:
        pass

    def succeed(self, request: Request) -> None:
        pass


@dataclass
class SemaphoreRules(Rules):
    permits: int
    per_key: int | None

    def refusal(self, request: Request) -> str | None:
        if self.per_key and request.key is None:
            return "the semaphore has perKey, so each claim needs a key"
        if not self.per_key and request.key is not None:
            return "the claim has a key, but the semaphore has no perKey"
        return _exceeds(request, min(self.permits, self.per_key or self.permits))

    def fits_key(self, request: Request, holders: Sequence[Request]) -> bool:
        of_key = [one for one in holders if one.key == request.key]
        return not self.per_key or _units([request, *of_key]) <= self.per_key

    def fits(self, request: Request, holders: Sequence[Request]) -> bool:
        return _units([request, *holders]) <= self.permits


@dataclass
class PoolRules(Rules):
    items: Sequence[str]

    def refusal(self, request: Request) -> str | None:
        return _exceeds(request, min(len(self.items), 16))

    def fits(self, request: Request, holders: Sequence[Request]) -> bool:
        return _units([request, *holders]) <= len(self.items)

    def grant(self, request: Request, holders: Sequence[Request]) -> None:
        taken = {item for holder in holders for item in holder.items}
        request.items = [item for item in self.items if item not in taken][: request.units]


class RWLockRules(Rules):
    def fits(self, request: Request, holders: Sequence[Request]) -> bool:
        return not holders or all(one.reads for one in [request, *holders])


@dataclass
class OnceRules(Rules):
    successes: set[str | None] = field(default_factory=set)

    def is_done(self, request: Request) -> bool:
        return request.key in self.successes

    def succeed(self, request: Request) -> None:
        self.successes.add(request.key)


@dataclass
class RateRules(Rules):
    """A token bucket, which starts full."""

    rate: float  # units a second
    burst: int
    used: float = 0.0
    time: float = 0.0  # at which `used` was right

    def advance(self, now: float) -> None:
        self.used, self.time = max(self.used - (now - self.time) * self.rate, 0), now

    def lacking(self, request: Request) -> float:
        return self.used + request.units - self.burst

    def refusal(self, request: Request) -> str | None:
        return _exceeds(request, self.burst)

    def fits(self, request: Request, holders: Sequence[Request]) -> bool:
        return self.rate > 0 and self.lacking(request) <= 0

    def grant(self, request: Request, holders: Sequence[Request]) -> None:
        self.used += request.units


def next_to_grant(rules: Rules, waiting: Sequence[Request], holders: Sequence[Request]) -> Request | None:
    """By priority, then by place in `waiting`. Only a request whose key is full lets other keys pass."""
    full_keys = set()
    for request in sorted(waiting, key=lambda one: -one.priority):
        if request.key in full_keys or not rules.fits_key(request, holders):
            full_keys.add(request.key)
        else:
            return request if rules.fits(request, holders) else None
    return None


def _units(requests: Sequence[Request]) -> int:
    return sum(request.units for request in requests)


def _exceeds(request: Request, limit: int) -> str | None:
    """A limit of 0 pauses the object, and refuses nothing."""
    return f"the claim asks for {request.units}, and the limit is {limit}" if 0 < limit < request.units else None
