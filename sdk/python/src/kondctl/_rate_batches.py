"""How many units of a RateLimit a process asks for, and until when it may use them.

Pure functions over a Stock. Times are seconds of any one clock.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

# The bound in docs/sdk/python.md rests on these two: no unit is used more than their sum after its grant.
LIFETIME = 1.0  # of a batch, from the time at which kondctl has seen its grant
USE_WITHIN = 5.0  # kondctl accepts no grant that is older

CYCLE = 0.4  # waiting for a batch and using it up should take this long
PATIENCE = 1.0  # a batch that is not just what the first caller needs waits this long for the rate
CEILING_LIFETIME = 60.0  # the burst may have been raised after this time
CALLS_PER_SPARE = 4  # units never come back, so a run must have so many calls for each call that a batch foresees
GRANTS_BEFORE_SPARE = 4  # a crowd that comes only once needs fewer grants, and must leave no units unused
LARGEST_BURST = 1_000_000_000


class Batch(NamedTuple):
    left: int
    expires: float  # a call that begins later gets none of its units
    void: float  # a call that has begun in time can use them until then


class Request(NamedTuple):
    size: int
    may_wait: bool  # for the rate


class Grant(NamedTuple):
    size: int
    asked: float  # a time before the grant
    seen: float  # by kondctl
    throttled: float = 0.0


@dataclass(frozen=True)
class Stock:
    batches: tuple[Batch, ...] = ()  # the oldest first

    # The demand since the last grant:
    calls: int = 0
    units: int = 0
    granted: float = -math.inf
    throttled: float = 0.0  # how long that grant waited for the rate; without the time of logins and requests

    run: int = 0  # calls since the last pause
    grants: int = 0  # in this run
    tries_sum: bool = True  # no request of this run has failed

    # A workload may not be allowed to read the burst, so refusals tell it.
    ceiling: int = 0
    ceiling_expires: float = -math.inf


def take(stock: Stock, count: int, called: float, now: float) -> tuple[Stock, float] | None:
    """Returns the rest of the stock, and the time at which the first of the taken units is void. None: too few."""
    fresh = [batch for batch in stock.batches if called < batch.expires and now < batch.void]
    rest, missing = [], count
    for batch in fresh:
        if batch.left > missing:
            rest.append(batch._replace(left=batch.left - missing))
        missing = max(missing - batch.left, 0)
    if missing:
        return None
    stock = replace(stock, batches=tuple(rest), calls=stock.calls + 1, units=stock.units + count, run=stock.run + 1)
    return stock, min(batch.void for batch in fresh)


def at_first_caller(stock: Stock, now: float) -> Stock:
    """A caller comes while no other waits. If the last batch has expired, a new run begins."""
    return replace(stock, run=0, grants=0, tries_sum=True) if now >= stock.granted + LIFETIME else stock


def next_request(stock: Stock, waiting: Sequence[int], now: float) -> Request:
    """Returns what to ask for, if the stock is too small for the first of the waiting callers, who need these counts.

    The size is never less than the first count, because the rest of the stock may expire before the grant.
    A full bucket serves all callers at once. Their sum must not wait for the rate, because it would delay the first
    caller and all other processes. If the sum is denied, the batches follow the pace of the callers.
    """
    need = waiting[0]
    most = stock.ceiling if now < stock.ceiling_expires else LARGEST_BURST
    size = need
    if calls := _calls_in_a_cycle(stock, now):
        spare = min(calls - 1, stock.run // CALLS_PER_SPARE) if stock.grants >= GRANTS_BEFORE_SPARE else 0
        foreseen = need + min(spare * stock.units // stock.calls, spare * need)
        size = max(min(foreseen, most), _sum_up_to(waiting, min(calls * stock.units // stock.calls, most)), need)
    everybody = _sum_up_to(waiting, most) if stock.tries_sum else 0
    return Request(max(size, everybody), may_wait=everybody <= size)


def after_grant(stock: Stock, grant: Grant) -> Stock:
    """A caller can wake up late, because its event loop is busy. A grant that came soon leaves it more time for that."""
    expires = grant.seen + LIFETIME
    fresh = (batch for batch in stock.batches if grant.seen < batch.void)
    batches = (*fresh, Batch(grant.size, expires, void=max(expires, grant.asked + USE_WITHIN)))
    stock = replace(stock, batches=batches, grants=stock.grants + 1)
    return replace(stock, calls=0, units=0, granted=grant.seen, throttled=grant.throttled)


def after_refusal(stock: Stock, size: int, now: float) -> Stock:
    """A batch of this size is more than the burst."""
    return replace(stock, ceiling=size // 2, ceiling_expires=now + CEILING_LIFETIME, tries_sum=False)


def without_demand(stock: Stock) -> Stock:
    """The last batch size was wrong: the rate was too slow for it, or its callers were. Start small again."""
    return replace(stock, calls=0, units=0, tries_sum=False)


def _calls_in_a_cycle(stock: Stock, now: float) -> int:
    """Returns for how many calls the next batch should last, or 0 if no recent call tells that."""
    if not stock.calls or now >= stock.granted + LIFETIME:
        return 0
    cycle = max(stock.throttled + now - stock.granted, 0.001)
    # The root favours small batches, so that processes which compete for the rate arrive at equal shares.
    return min(round(stock.calls * CYCLE / cycle + math.sqrt(stock.calls)), 2 * stock.calls)


def _sum_up_to(counts: Iterable[int], most: int) -> int:
    """Returns the sum of as many of the first counts as fit into `most`."""
    total = 0
    for count in counts:
        if total + count > most:
            break
        total += count
    return total
