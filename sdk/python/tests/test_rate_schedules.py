"""Schedules: their policy by tables and in virtual time, and the claims that a Line makes for them, on a Fake."""

import asyncio
import math
from collections import deque
from dataclasses import dataclass, field, replace

import pytest

import kondctl
from kondctl import _rate_batches as batches
from kondctl._rate_batches import Grant, Request, Stock
from kondctl.testing import Fake
from kondctl.testing._player import Player
from kondctl.testing._queues import FakeRate

PATIENCE = 60
AT_THE_BURST = Stock(calls=1, units=1, granted=0, run=1000, grants=100, ceiling=1, ceiling_expires=60, fits=1, knows_schedules=True)


def scheduled(up_to: int = 100, size: int = 1) -> Stock:
    """Returns a stock with a schedule of 50 units a second, which begins at 0."""
    return batches.after_grant(replace(AT_THE_BURST, units=26), Grant(size, 0, 0, up_to=up_to, scheduled=min(up_to - size, 25), interval=0.02))


def take_all(stock: Stock, now: float) -> tuple[Stock, int]:
    count = 0
    while taken := batches.take(stock, 1, now, now):
        stock, count = taken[0], count + 1
    return stock, count


@pytest.mark.parametrize(("up_to", "units"), [(100, 26), (3, 3)])
def test_one_unit_is_due_after_each_interval_for_half_a_second(up_to: int, units: int) -> None:
    stock, now, times = scheduled(up_to), 0.0, []
    while now < math.inf:
        stock, count = take_all(stock, now)
        times += [now] * count
        now = batches.next_due(stock, 1, now, now)
    assert times == pytest.approx([0.02 * unit for unit in range(units)], abs=0.002)


def test_unused_units_add_up_to_no_burst_and_expire_after_a_second() -> None:
    stock, _ = take_all(scheduled(), 0)
    assert 1 <= take_all(stock, 0.9)[1] <= 2
    assert batches.take(stock, 1, called=0, now=1) is None


@pytest.mark.parametrize(("count", "is_served"), [(3, True), (4, False)])
def test_a_schedule_serves_only_calls_that_are_known_to_fit_the_burst(count: int, is_served: bool) -> None:
    assert (batches.take(scheduled(size=3), count, 0, 0.4) is not None) == is_served


REFUSED = batches.after_denied_schedule(AT_THE_BURST, 0, 0, is_busy=False)
REQUESTS = {
    "the burst is too small": (AT_THE_BURST, [1] * 70, Request(1, True, 70)),
    "one caller": (AT_THE_BURST, [1], Request(1, True, 2)),
    "the burst is large enough": (replace(AT_THE_BURST, ceiling=2, fits=2), [1], Request(2, True)),
    "a slow rate": (replace(AT_THE_BURST, throttled=1), [1] * 70, Request(1, True)),
    "a size that may be above the burst": (AT_THE_BURST, [2, 2], Request(2, True)),
    "the first one does not wait": (replace(AT_THE_BURST, knows_schedules=False), [1], Request(1, False, 2)),
    "an older operator": (REFUSED, [1], Request(1, True)),
    "a lowered burst": (batches.after_refusal(REFUSED, 2, 0), [1], Request(1, False, 2)),
    "callers keep up with a schedule": (scheduled(), [1], Request(1, True, 79)),
    "the rest of a crowd": (replace(scheduled(), grants=2), [1] * 30, Request(1, True, 4)),
}


@pytest.mark.parametrize(("stock", "waiting", "wanted"), REQUESTS.values(), ids=REQUESTS)
def test_request(stock: Stock, waiting: list[int], wanted: Request) -> None:
    assert batches.next_request(stock, waiting, 0) == wanted


@dataclass
class Process:
    """Each of its callers takes one unit after the other."""

    callers: int
    stock: Stock = field(default_factory=Stock)
    request: Request | None = None
    asked: float = 0
    answer: tuple[float, Stock | Grant] | None = None  # and when it arrives
    taken: list[float] = field(default_factory=list)


@dataclass
class World:
    """A RateLimit with schedules, and processes that draw as a Line does. Time advances in ticks."""

    TICK = 0.004

    rate: float
    burst: int
    trip: float  # of a claim that does not wait
    processes: list[Process]
    full_at: float = 0  # of the bucket
    scheduled_until: float = 0
    claims: int = 0
    queue: deque[Process] = field(default_factory=deque)

    def run(self, seconds: float) -> list[float]:
        """Returns the part of the rate that each process gets in the second half of the time."""
        for tick in range(round(seconds / self.TICK)):
            for process in self.processes:
                self.advance(process, tick * self.TICK)
            self.decide(tick * self.TICK)
        return [sum(at > seconds / 2 for at in one.taken) / (self.rate * seconds / 2) for one in self.processes]

    def advance(self, process: Process, now: float) -> None:
        if process.answer and now >= process.answer[0]:
            answer, process.answer, process.request = process.answer[1], None, None
            if isinstance(answer, Grant):
                process.stock = batches.after_grant(process.stock, answer)
            else:
                process.stock = replace(answer, batches=process.stock.batches)
        process.stock, count = take_all(process.stock, now)
        process.taken += [now] * count
        if not process.request:
            process.request, process.asked = batches.next_request(process.stock, [1] * process.callers, now), now
            self.queue.append(process)
            self.claims += 1

    def decide(self, now: float) -> None:
        is_blocked, arrived = False, [one for one in self.queue if now >= one.asked + self.trip / 2]
        for process in arrived:
            assert process.request
            size, may_wait, up_to = process.request
            used = (self.full_at - max(now, self.scheduled_until)) * self.rate
            answer: Stock | Grant
            if size > self.burst:
                answer = batches.after_refusal(process.stock, size, now)
            elif not is_blocked and used + size <= self.burst + 1e-9:
                answer = self.grant(process, len(arrived), now)
            elif not may_wait and up_to:
                answer = batches.after_denied_schedule(process.stock, process.asked, now + self.trip / 2, is_busy=True)
            elif not may_wait or ((size > 1 or up_to) and now > process.asked + self.trip + batches.PATIENCE):
                answer = batches.without_demand(process.stock)
            else:
                is_blocked = True
                continue
            process.answer = (now + self.trip / 2, answer)
            self.queue.remove(process)

    def grant(self, process: Process, shares: int, now: float) -> Grant:
        assert process.request
        size, _, up_to = process.request
        begins = max(now, self.scheduled_until)
        interval = math.ceil(1e9 * max(shares / self.rate, begins - now + 1 / self.rate))
        units = max(min(up_to - size, 500_000_000 // interval), 0)
        self.full_at = max(self.full_at, begins) + (size + units) / self.rate
        self.scheduled_until = begins + units / self.rate
        throttled = now - process.asked - self.trip / 2
        return Grant(size, process.asked, now + self.trip / 2, throttled, up_to, units, interval / 1e9)


@pytest.mark.parametrize("callers", [1, 100])
@pytest.mark.parametrize(("rate", "burst", "trip"), [(50, 1, 0.2), (50, 1, 0.04), (50, 7, 0.3), (7, 1, 0.3), (6, 4, 0.2), (500, 2, 0.1)])
def test_a_process_gets_the_rate_with_a_small_burst(rate: int, burst: int, trip: float, callers: int) -> None:
    world = World(rate, burst, trip, [Process(callers)])
    assert 0.9 <= sum(world.run(20)) <= 1.02
    assert world.claims <= 5 * 20


@pytest.mark.parametrize("processes", [2, 4, 12])
def test_competing_processes_get_the_rate_and_similar_shares(processes: int) -> None:
    shares = World(50, 1, 0.1, [Process(100), *(Process(1) for _ in range(processes - 1))]).run(20)
    assert sum(shares) >= 0.9
    assert min(shares) >= 0.7 / processes


@pytest.fixture
def requests(fake: Fake, monkeypatch: pytest.MonkeyPatch) -> list[dict[str, object]]:
    """The flags of the claims for a RateLimit "llm", whose grants have a schedule if they request one."""

    def say(player: Player, event: str, **members: object) -> None:
        if event == "granted":
            requests.append(dict(player.command.flags))
            if up_to := player.command.flags["up-to"]:
                members["schedule"] = {"units": min(up_to - player.command.flags["count"], 500), "intervalNanoseconds": 1_000_000}
        plain_say(player, event, **members)

    requests: list[dict[str, object]] = []
    plain_say = Player.say
    monkeypatch.setattr(Player, "say", say)
    fake.rate_limit("llm", limit=10**9)
    return requests


def take_in_tasks(counts: list[int]) -> list[int | type[BaseException]]:
    """Returns the number of each task that is served, or the class of its error, in the order in which they finish."""
    outcomes: list[int | type[BaseException]] = []

    async def take(number: int, count: int) -> None:
        try:
            await kondctl.rate_limit("llm").take_async(count, timeout=PATIENCE)
            outcomes.append(number)
        except kondctl.Error as error:
            outcomes.append(type(error))

    async def main() -> None:
        await asyncio.gather(*(take(number, count) for number, count in enumerate(counts)))

    asyncio.run(main())
    return outcomes


def test_tasks_are_served_in_order_and_one_above_the_burst_fails_alone(requests: list[dict[str, object]]) -> None:
    outcomes = take_in_tasks([1] * 50 + [2] + [1] * 49)
    assert [one for one in outcomes if one is not kondctl.Refused] == [*range(50), *range(51, 100)]
    assert any(flags["up-to"] for flags in requests)


def test_a_caller_that_does_not_block_requests_no_schedule(requests: list[dict[str, object]]) -> None:
    for _ in range(50):
        kondctl.rate_limit("llm").take(blocking=False)
    assert not any(flags["up-to"] for flags in requests)


@pytest.mark.parametrize("error", [kondctl.Refused, kondctl.UsageError], ids=["older operator or CRD", "older kondctl"])
def test_older_programs_fail_no_caller_and_get_one_request(fake: Fake, monkeypatch: pytest.MonkeyPatch, error: type[kondctl.Error]) -> None:
    def ask(rate: FakeRate, player: Player) -> None:
        if not player.command.flags["up-to"]:
            return plain_ask(rate, player)
        waits.append(player.command.flags["wait"])
        return player.fail(error, "unknown field")

    waits: list[object] = []
    plain_ask = FakeRate._ask
    monkeypatch.setattr(FakeRate, "_ask", ask)
    fake.rate_limit("llm", limit=10**9)
    assert take_in_tasks([1] * 50) == list(range(50))
    assert waits == [None]
