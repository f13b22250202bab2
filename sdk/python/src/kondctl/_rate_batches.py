"""How many units of a RateLimit a process asks for, and until when it may use them.

Pure functions over a Stock. Times are seconds of any one clock.

If the burst is too small for the batch that the callers need, the claim also requests a schedule: further units, which
become due one interval apart. The next claim is sent while callers wait for these units.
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

CATCH_UP = 0.02  # a schedule that is later than this slips, so that its unused units do not add up to a burst
SHORTEST_SLEEP = 0.001


class Batch(NamedTuple):
    left: int
    expires: float  # a call that begins later gets none of its units
    void: float  # a call that has begun in time can use them until then
    interval: float = 0.0  # 0: the batch is no schedule
    ends: float = -math.inf  # when the last unit of a schedule is due

    def due(self, now: float) -> int:
        return max(self.left - math.ceil((self.ends - now) / self.interval), 0) if now < self.ends else self.left


class Request(NamedTuple):
    size: int
    may_wait: bool  # for the rate
    up_to: int = 0  # the size together with a schedule; 0: it requests none


class Grant(NamedTuple):
    size: int
    asked: float  # a time before the grant
    seen: float  # by kondctl
    throttled: float = 0.0
    up_to: int = 0  # of its request
    scheduled: int = 0  # the units of its schedule
    interval: float = 0.0  # of its schedule


@dataclass(frozen=True)
class Stock:
    batches: tuple[Batch, ...] = ()  # the oldest first

    # The demand since the last grant:
    calls: int = 0
    units: int = 0
    granted: float = -math.inf
    throttled: float = 0.0  # how long that grant waited for the rate; without the time of logins and requests

    units_before: int = 0  # the demand between the last two grants
    run: int = 0  # calls since the last pause
    grants: int = 0  # in this run
    tries_sum: bool = True  # no request of this run has failed

    # A workload may not be allowed to read the burst, so refusals tell it.
    ceiling: int = 0
    ceiling_expires: float = -math.inf
    fits: int = 0  # the largest size that was granted in this run

    # An older operator would let a claim with a schedule wait for ever, so the first such claim does not wait.
    knows_schedules: bool = False
    no_schedule_until: float = -math.inf


def take(stock: Stock, count: int, called: float, now: float) -> tuple[Stock, float] | None:
    """Returns the rest of the stock, and the time at which the first of the taken units is void. None: too few."""
    fresh = _usable(stock, count, called, now)
    rest, missing = [], count
    for batch in fresh:
        taken = min(batch.due(now), missing)
        if batch.left > taken:
            rest.append(batch._replace(left=batch.left - taken))
        missing -= taken
    if missing:
        return None
    stock = replace(stock, batches=tuple(rest), calls=stock.calls + 1, units=stock.units + count, run=stock.run + 1)
    return stock, min(batch.void for batch in fresh)


def next_due(stock: Stock, count: int, called: float, now: float) -> float:
    """Returns when to repeat a `take` that has failed, or infinity if only a grant can help."""
    fresh = _usable(stock, count, called, now)
    missing = count - sum(batch.due(now) for batch in fresh)
    times = (one.ends - max(one.left - one.due(now) - missing, 0) * one.interval for one in fresh if now < one.ends)
    return max(min(times, default=math.inf), now + SHORTEST_SLEEP)


def at_first_caller(stock: Stock, now: float) -> Stock:
    """A caller comes while no other waits. If the last batch has expired, a new run begins."""
    return replace(stock, run=0, grants=0, fits=0, tries_sum=True) if now >= stock.granted + LIFETIME else stock


def next_request(stock: Stock, waiting: Sequence[int], now: float) -> Request:
    """Returns what to ask for, if the stock is too small for the first of the waiting callers, who need these counts.

    The size is never less than the first count, because the rest of the stock may expire before the grant.
    A full bucket serves all callers at once. Their sum must not wait for the rate, because it would delay the first
    caller and all other processes. If the sum is denied, the batches follow the pace of the callers.
    """
    need = waiting[0]
    most = stock.ceiling if now < stock.ceiling_expires else LARGEST_BURST
    most_spare = stock.run // CALLS_PER_SPARE if stock.grants >= GRANTS_BEFORE_SPARE else 0
    usable = _usable(stock, need, now, now)
    if any(now < batch.ends for batch in usable):  # the callers keep up with a schedule
        left = sum(batch.left for batch in usable)
        wanted = max(need + min(left + 2 * stock.units_before, most_spare * need), sum(waiting) - left)
        return _with_schedule(stock, max(min(wanted, most, stock.fits), need), wanted, now)
    size = wanted = need
    if calls := _calls_in_a_cycle(stock, now):
        spare, in_a_cycle = min(calls - 1, most_spare), calls * stock.units // stock.calls
        foreseen = need + min(spare * stock.units // stock.calls, spare * need)
        size = max(min(foreseen, most), _sum_up_to(waiting, min(in_a_cycle, most)), need)
        wanted = max(foreseen, _sum_up_to(waiting, in_a_cycle))
    if stock.tries_sum and (everybody := _sum_up_to(waiting, most)) > size:
        return Request(everybody, may_wait=False)
    return _with_schedule(stock, size, max(wanted, sum(waiting)) if wanted > size else size, now)


def after_grant(stock: Stock, grant: Grant) -> Stock:
    """A caller can wake up late, because its event loop is busy. A grant that came soon leaves it more time for that."""
    expires = grant.seen + LIFETIME
    fresh = (batch for batch in stock.batches if grant.seen < batch.void)
    void = max(expires, grant.asked + USE_WITHIN)
    batches = (*fresh, Batch(grant.size, expires, void))
    if grant.up_to:
        stock = replace(stock, knows_schedules=True)
    if grant.scheduled:
        ends = grant.seen + grant.scheduled * grant.interval
        batches = (*batches, Batch(grant.scheduled, expires, void, grant.interval, ends))
        stock = replace(stock, ceiling_expires=grant.seen + CEILING_LIFETIME)  # a higher burst would not be faster
    stock = replace(stock, batches=batches, grants=stock.grants + 1, fits=max(stock.fits, grant.size))
    return replace(stock, calls=0, units=0, units_before=stock.units, granted=grant.seen, throttled=grant.throttled)


def after_refusal(stock: Stock, size: int, now: float) -> Stock:
    """A batch of this size is more than the burst. That also explains a refused schedule just before."""
    stock = replace(stock, fits=min(stock.fits, size // 2), no_schedule_until=-math.inf)
    return replace(stock, ceiling=size // 2, ceiling_expires=now + CEILING_LIFETIME, tries_sum=False)


def after_denied_schedule(stock: Stock, asked: float, now: float, *, is_busy: bool) -> Stock:
    """Only an operator that knows schedules says that it is busy. An older operator, CRD or kondctl refuses the claim."""
    stock = replace(stock, granted=stock.granted + now - asked)  # the time of this claim says nothing about the demand
    return replace(stock, knows_schedules=is_busy, no_schedule_until=-math.inf if is_busy else now + CEILING_LIFETIME)


def without_demand(stock: Stock) -> Stock:
    """The last batch size was wrong: the rate was too slow for it, or its callers were. Start small again."""
    return replace(stock, calls=0, units=0, units_before=0, tries_sum=False, knows_schedules=False)


def _usable(stock: Stock, count: int, called: float, now: float) -> list[Batch]:
    """Returns the batches that may serve a call. Schedules must not serve a call that the burst may be too small for."""
    usable = []
    for batch in stock.batches:
        if not batch.interval and called < batch.expires and now < batch.void:
            usable.append(batch)
        elif batch.interval and now < batch.expires:
            if count > stock.fits:
                return []
            usable.append(batch._replace(ends=max(batch.ends, now - CATCH_UP + (batch.left - stock.fits) * batch.interval)))
    return usable


def _with_schedule(stock: Stock, size: int, wanted: int, now: float) -> Request:
    """Only a size that is known to fit gets a schedule, so that a refusal of the claim has one meaning."""
    up_to = min(wanted, LARGEST_BURST)
    if size < up_to and size <= stock.fits and now >= stock.no_schedule_until:
        return Request(size, may_wait=stock.knows_schedules, up_to=up_to)
    return Request(size, may_wait=True)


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
