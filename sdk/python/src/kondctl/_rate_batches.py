"""How many units of a RateLimit a process asks for, and until when it may use them.

Pure functions over a Stock. Times are seconds of any one clock.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import NamedTuple

LIFETIME = 1.0  # of a batch, from its grant. The bound in docs/sdk/python.md rests on it
CYCLE = 0.4  # waiting for a batch and using it up should take this long
PATIENCE = 1.0  # a batch that is not just what the first caller needs waits this long for the rate
CEILING_LIFETIME = 60.0  # the burst may have been raised after this time
CALLS_PER_SPARE = 4  # units never come back, so a run must have so many calls for each call that a batch foresees


class Batch(NamedTuple):
    left: int
    expires: float


@dataclass(frozen=True)
class Stock:
    batches: tuple[Batch, ...] = ()  # the oldest first

    # The demand since the last grant:
    calls: int = 0
    units: int = 0
    granted: float = -math.inf
    throttled: float = 0.0  # how long that grant waited for the rate; without the time of logins and requests

    run: int = 0  # calls since the last pause

    # A workload may not be allowed to read the burst, so refusals tell it.
    ceiling: int = 0
    ceiling_expires: float = -math.inf


def take(stock: Stock, count: int, now: float) -> tuple[Stock, float] | None:
    """Returns the rest of the stock, and the time at which the first of the taken units expires. None: too few."""
    fresh = [batch for batch in stock.batches if now < batch.expires]
    rest, missing = [], count
    for left, expires in fresh:
        if left > missing:
            rest.append(Batch(left - missing, expires))
        missing = max(missing - left, 0)
    if missing:
        return None
    stock = replace(stock, batches=tuple(rest), calls=stock.calls + 1, units=stock.units + count, run=stock.run + 1)
    return stock, fresh[0].expires


def at_first_caller(stock: Stock, now: float) -> Stock:
    """A caller comes while no other waits. If the last batch has expired, a new run begins."""
    return replace(stock, run=0) if now >= stock.granted + LIFETIME else stock


def batch_size(stock: Stock, need: int, now: float) -> int:
    """Returns how many units to ask for, if the stock is too small for a call that needs `need`.

    That is never less than `need`, because the rest of the stock may expire before the grant.
    """
    if not stock.calls or now >= stock.granted + LIFETIME:
        return need
    cycle = max(stock.throttled + now - stock.granted, 0.001)
    # The root favours small batches, so that processes which compete for the rate arrive at equal shares.
    calls = min(round(stock.calls * CYCLE / cycle + math.sqrt(stock.calls)), 2 * stock.calls)
    spare = min(calls - 1, stock.run // CALLS_PER_SPARE)
    size = need + min(spare * stock.units // stock.calls, spare * need)
    return max(need, min(size, stock.ceiling)) if now < stock.ceiling_expires else size


def after_grant(stock: Stock, size: int, granted: float, throttled: float) -> Stock:
    fresh = (batch for batch in stock.batches if granted < batch.expires)
    batches = (*fresh, Batch(size, granted + LIFETIME))
    return replace(stock, batches=batches, calls=0, units=0, granted=granted, throttled=throttled)


def after_refusal(stock: Stock, size: int, now: float) -> Stock:
    """A batch of this size is more than the burst."""
    return replace(stock, ceiling=size // 2, ceiling_expires=now + CEILING_LIFETIME)


def without_demand(stock: Stock) -> Stock:
    """The last batch size was wrong: the rate was too slow for it, or its callers were. Start small again."""
    return replace(stock, calls=0, units=0)
