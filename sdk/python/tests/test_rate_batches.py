"""The batch policy: by tables, and by seeded worlds of processes around a token bucket, in virtual time."""

import heapq
import itertools
import math
import random
from dataclasses import dataclass, field

import pytest

from kondctl import _rate_batches as batches
from kondctl._rate_batches import Batch, Grant, Request, Stock

TWO = Stock(batches=(Batch(2, expires=10, void=10), Batch(5, expires=11, void=11)))


@pytest.mark.parametrize(
    ("count", "now", "rest", "expires"),
    [
        (1, 9.5, [(1, 10), (5, 11)], 10),
        (2, 9.5, [(5, 11)], 10),
        (3, 9.5, [(4, 11)], 10),
        (7, 9.5, [], 10),
        (1, 10, [(4, 11)], 11),
    ],
)
def test_takes_the_oldest_units_that_have_not_expired(count, now, rest, expires):
    left = tuple(Batch(units, until, until) for units, until in rest)
    assert batches.take(TWO, count, now, now) == (Stock(left, calls=1, units=count, run=1), expires)


def test_a_batch_expires_a_second_after_its_grant() -> None:
    assert batches.after_grant(TWO, Grant(7, asked=2, seen=10.5, throttled=3)).batches == (Batch(5, 11, 11), Batch(7, 11.5, 11.5))


@pytest.mark.parametrize(("called", "now", "is_served"), [(9, 14.9, True), (11.4, 14.9, True), (9, 15, False), (11.5, 11.5, False)])
def test_only_a_call_that_began_in_time_has_five_seconds_from_the_request(called: float, now: float, is_served: bool) -> None:
    stock = batches.after_grant(Stock(), Grant(1, asked=10, seen=10.5))
    assert (batches.take(stock, 1, called, now) is not None) == is_served


@pytest.mark.parametrize(("count", "now"), [(8, 9.5), (6, 10), (1, 11)])
def test_takes_nothing_if_too_few_units_are_fresh(count, now):
    assert batches.take(TWO, count, now, now) is None


def used(calls, units=None, run=10_000, grants=100, **more):
    return Stock(calls=calls, units=units or calls, granted=0, run=run, grants=grants, **more)


SIZES = {
    "the first call": (Stock(), 3, 0, 3),
    "a fast caller doubles": (used(8), 1, 0.001, 16),
    "calls of many units double too": (used(2, 200), 100, 0, 400),
    "a small call after large ones": (used(2, 8000), 1, 0, 4),
    "a short run has no spare units": (used(1, 4000, run=3), 4000, 0, 4000),
    "a young run grows by a quarter": (used(8, run=20), 1, 0, 6),
    "a steady caller stays": (used(400), 1, 0.42, 401),
    "a slower caller shrinks": (used(400), 1, 0.8, 220),
    "a slower rate shrinks": (used(400, throttled=0.8), 1, 0, 220),
    "a slow rate gives single units": (used(1, throttled=1), 1, 0, 1),
    "after a pause": (used(400), 1, 1, 1),
    "after a wrong size": (batches.without_demand(used(400)), 1, 0, 1),
    "after a refusal": (batches.after_refusal(used(512), 1024, 0), 1, 0, 512),
    "a need above the refusal": (batches.after_refusal(used(512), 1024, 0), 900, 0, 900),
    "a minute after a refusal": (batches.after_refusal(used(512), 1024, -60), 1, 0, 1024),
}


@pytest.mark.parametrize(("stock", "need", "now", "size"), SIZES.values(), ids=SIZES)
def test_batch_size(stock, need, now, size):
    assert batches.next_request(stock, [need], now) == Request(size, may_wait=True)


CROWDS = {
    "all callers try at once": (Stock(), [1] * 1000, Request(1000, may_wait=False)),
    "different counts": (Stock(), [3, 500, 1], Request(504, may_wait=False)),
    "the batch covers them anyway": (used(8), [1] * 16, Request(16, may_wait=True)),
    "the last callers of a crowd": (used(900, run=990, grants=3), [1] * 10, Request(10, may_wait=True)),
    "only whole calls below a refusal": (Stock(ceiling=10, ceiling_expires=60), [4, 4, 4, 1], Request(8, may_wait=False)),
    "no more than any burst": (Stock(), [10**9, 1], Request(10**9, may_wait=True)),
    "after a denied sum": (batches.without_demand(Stock()), [1] * 1000, Request(1, may_wait=True)),
    "after a refused sum": (batches.after_refusal(Stock(), 1000, 0), [1] * 1000, Request(1, may_wait=True)),
    "then a young run doubles": (used(8, run=8, tries_sum=False), [1] * 1000, Request(16, may_wait=True)),
    "but only for callers that wait": (used(1, 4000, run=1, tries_sum=False), [4000, 1], Request(4001, may_wait=True)),
    "and not at a slow rate": (used(1, throttled=1, tries_sum=False), [1] * 1000, Request(1, may_wait=True)),
    "a new run tries again": (batches.at_first_caller(batches.without_demand(used(8)), 1), [1, 1], Request(2, may_wait=False)),
}


@pytest.mark.parametrize(("stock", "waiting", "wanted"), CROWDS.values(), ids=CROWDS)
def test_request_for_several_callers(stock: Stock, waiting: list[int], wanted: Request) -> None:
    assert batches.next_request(stock, waiting, 0) == wanted


@pytest.mark.parametrize(("now", "run"), [(0.9, 50), (1, 0)])
def test_a_pause_ends_the_run(now, run):
    stock = batches.at_first_caller(used(8, run=50, grants=50), now)
    assert (stock.run, stock.grants) == (run, run)


@dataclass
class World:
    """A RateLimit without schedules, which serves claims in order. Processes are generators, which yield the time at which they go on."""

    rate: float
    burst: int
    latency: float = 0.05  # before a claim arrives
    wakes_late: bool = False  # a caller that has waited uses its units at the last moment
    full_at: float = 0  # of the bucket
    line_free_at: float = 0
    granted: int = 0
    claims: int = 0
    longest_wait: float = 0
    taken: list = field(default_factory=list)  # (time, count, process)

    def run(self, callers, seconds, lateness=lambda: 0):
        """A caller gives (time of its next call, count) for the time at which its last call has returned."""
        due = [(0, number, self.process(number, caller, lateness)) for number, caller in enumerate(callers)]
        while due[0][0] < seconds:
            _, number, process = due[0]
            heapq.heapreplace(due, (next(process), number, process))
        return self

    def process(self, number, caller, lateness):
        stock, now = Stock(), 0
        while True:
            called, need = caller(now)
            yield (now := called)
            stock = batches.at_first_caller(stock, now)
            while not (taken := batches.take(stock, need, called, now)):
                request = batches.next_request(stock, [need], now)
                yield (now := now + self.latency)
                stock, now = self.draw(stock, request, need, now, lateness())
                yield now
            stock, void = taken
            if self.wakes_late and now > called:
                yield (now := void)
            self.taken.append((now, need, number))
            self.longest_wait = max(self.longest_wait, now - called)

    def serve_crowd(self, callers: int) -> float:
        """All callers of one process wait for one unit. Returns when the last one is served."""
        stock, now = Stock(), 0.0
        for waiting in range(callers, 0, -1):
            while not (taken := batches.take(stock, 1, 0, now)):
                stock, now = self.draw(stock, batches.next_request(stock, [1] * waiting, now), 1, now + self.latency, 0)
            stock = taken[0]
        return now

    def draw(self, stock, request, need, now, late):
        size = request.size
        self.claims += 1
        if request.up_to:
            return batches.after_denied_schedule(stock, now - self.latency, now, is_busy=False), now
        if size > self.burst:
            return batches.after_refusal(stock, size, now), now
        turn = max(now, self.line_free_at, self.full_at - (self.burst - size) / self.rate)
        if turn > now and not request.may_wait:
            return batches.without_demand(stock), now
        if size > need and turn > now + batches.PATIENCE:
            self.line_free_at = max(self.line_free_at, now + batches.PATIENCE)
            return batches.without_demand(stock), now + batches.PATIENCE
        self.line_free_at, self.full_at = turn, max(self.full_at, turn) + size / self.rate
        self.granted += size
        return batches.after_grant(stock, Grant(size, now - self.latency, turn + late, turn - now)), turn + late

    def units(self, process=None, since=0):
        return sum(count for at, count, who in self.taken if at >= since and process in (None, who))

    def most_above_rate(self):
        """The highest `units - rate × T` of all spans T."""
        most, above, before = 0, 0, 0
        for at, count, _ in sorted(self.taken):
            above = max(above - self.rate * (at - before), 0) + count
            most, before = max(most, above), at
        return most


def every(seconds, count=1, begin=0):
    return lambda now: (max(now + seconds, begin), count)


@pytest.mark.parametrize("wakes_late", [False, True])
@pytest.mark.parametrize("seed", range(60))
def test_no_span_has_more_than_the_bound(seed, wakes_late):
    """One caller after the other stops in the middle of a batch. Then all go on at the same moment."""
    chance = random.Random(seed)
    world = World(rate=chance.choice([10, 50]), burst=chance.choice([1, 8, 20]), latency=0.01, wakes_late=wakes_late)
    late, most, apart = chance.choice([0, 0, 5]), chance.choice([1, 1, world.burst]), chance.choice([0.1, 0.3, 2])
    processes = chance.randint(1, 30)

    def hoarder(number):
        times = itertools.chain([number * apart] * chance.choice([2, 4, 8]), itertools.repeat(processes * apart))
        return lambda now: (max(now, next(times)), chance.randint(1, most))

    world.run(map(hoarder, range(processes)), processes * apart + 10, lambda: chance.uniform(0, late))
    assert 0 < world.most_above_rate() <= world.burst + world.rate * (6 if wakes_late else late + 1)


@pytest.mark.parametrize("count", [1, 70])
@pytest.mark.parametrize("seconds", [0.01, 0.1, 0.3, 0.45, 0.6, 0.79, 0.9, 1, 60])
def test_a_steady_caller_wastes_nothing(seconds, count):
    world = World(rate=1e6, burst=10**6).run([every(seconds, count)], 200 * seconds)
    in_its_last_batch = count * math.floor(1 / seconds)
    assert 0 <= world.granted - world.units() <= in_its_last_batch


@pytest.mark.parametrize("calls", [1, 2, 3, 4, 5, 8, 100, 256])
def test_a_run_of_calls_wastes_at_most_a_quarter_of_what_it_takes(calls):
    times = itertools.chain([0] * calls, [math.inf])
    world = World(rate=1, burst=1000).run([lambda now: (max(now, next(times)), 1)], 1000)
    assert world.units() == calls <= world.granted <= calls + (calls - 1) // 4


@pytest.mark.parametrize("counts", [(1, 1), (4000, 1), (1, 4000), (500, 500, 500, 500)])
def test_short_runs_waste_nothing_of_a_daily_quota(counts):
    calls = ((1.5 * run, count) for run in itertools.count() for count in counts)

    def caller(now):
        at, count = next(calls)
        return max(now, at), count

    world = World(rate=1, burst=10**6).run([caller], 100)
    assert world.granted == world.units() > 60 * sum(counts)


@pytest.mark.parametrize(("rate", "burst"), [(1 / 60, 1000), (1, 1000), (1, 1), (3, 50), (10, 10), (100, 1000)])
def test_a_slow_rate_makes_nobody_wait_for_a_large_batch(rate, burst):
    world = World(rate, burst).run([every(0)], 300)
    assert world.units() >= 0.9 * (burst + 300 * rate) - 1
    assert world.longest_wait <= 1 / rate + 1 + 3 * world.latency


@pytest.mark.parametrize("latency", [0.02, 0.1, 0.3])
def test_four_processes_get_a_fast_rate_with_few_claims(latency):
    world = World(rate=5000, burst=1000, latency=latency).run([every(0, count=5)] * 4, 20)
    assert world.units(since=10) >= 0.95 * 5000 * 10
    assert world.claims <= 15 * 20


def test_a_process_that_comes_late_gets_its_share():
    world = World(rate=500, burst=200).run([every(0), every(0), every(0, begin=10)], 40)
    assert world.units(2, since=30) >= 0.25 * world.units(since=30)


def test_a_slow_login_does_not_keep_the_batches_small():
    world = World(rate=500, burst=1000, latency=1.5).run([every(0)], 100)
    assert world.units(since=70) >= 300 * 30


@pytest.mark.parametrize(("burst", "most_claims"), [(1000, 1), (999, 12)])
def test_a_crowd_at_a_full_bucket_needs_few_claims(burst: int, most_claims: int) -> None:
    world = World(rate=10, burst=burst)
    world.serve_crowd(1000)
    assert world.claims <= most_claims


@pytest.mark.parametrize(("rate", "burst"), [(1, 1), (1, 1000), (10, 1), (10, 1000), (50, 100), (500, 200)])
def test_a_crowd_at_an_empty_bucket_gets_the_rate(rate: int, burst: int) -> None:
    world = World(rate, burst, latency=0.01, full_at=burst / rate)
    assert world.serve_crowd(1000) <= 1.15 * 1000 / rate + 1
