"""How many claims and threads the concurrent callers of a RateLimit need, on a Fake."""

import asyncio
import contextlib
import logging
import queue
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

import kondctl
from kondctl import _rate_charges
from kondctl._rate_charges import LARGEST_CHARGE, own_remainder
from kondctl.testing import Fake
from kondctl.testing._player import Player
from kondctl.testing._queues import FakeRate

PATIENCE = 60


class Claims:
    """The claims that reach the fake RateLimits. While `are_held` is true, each waits until the test passes it on."""

    def __init__(self, ask: Callable[[FakeRate, Player], None]) -> None:
        self.counts: list[int] = []
        self.are_held = False
        self._ask = ask
        self._held = queue.SimpleQueue[tuple[FakeRate, Player]]()

    def hear(self, rate: FakeRate, player: Player) -> None:
        self.counts.append(player.command.flags.get("count", 0))
        if self.are_held:
            self._held.put((rate, player))
        else:
            self._ask(rate, player)

    def next_held(self) -> Callable[[], None]:
        """Waits for a claim, and returns what passes it on."""
        rate, player = self._held.get(timeout=PATIENCE)

        def pass_on() -> None:
            with rate._lock:
                self._ask(rate, player)

        return pass_on


@pytest.fixture
def claims(fake: Fake, monkeypatch: pytest.MonkeyPatch) -> Claims:
    claims = Claims(FakeRate._ask)
    monkeypatch.setattr(FakeRate, "_ask", lambda rate, player: claims.hear(rate, player))
    monkeypatch.setattr(_rate_charges, "_LONGEST_DELAY", PATIENCE)
    monkeypatch.setattr(_rate_charges, "_DEFAULT_TIMEOUT", 10 * PATIENCE)
    return claims


@pytest.fixture
def rate(fake: Fake) -> kondctl.RateLimit:
    """It counts 10 units."""
    fake.rate_limit("llm", limit=1, per="24h", burst=5, max_debt=5, max_pause="1h")
    return kondctl.rate_limit("llm")


@pytest.fixture
def joined(monkeypatch: pytest.MonkeyPatch) -> threading.Semaphore:
    """It is released each time that a charge has been added to a claim."""
    joined, in_claim = threading.Semaphore(0), _rate_charges._in_claim

    @contextlib.contextmanager
    def counting(*args: object, **kwargs: object) -> Iterator[object]:
        with in_claim(*args, **kwargs) as claim:
            joined.release()
            yield claim

    monkeypatch.setattr(_rate_charges, "_in_claim", counting)
    return joined


def test_tasks_at_a_full_bucket_share_one_claim(fake: Fake, claims: Claims) -> None:
    fake.rate_limit("llm", limit=1, per="24h", burst=1000)

    async def main() -> None:
        await asyncio.gather(*(kondctl.rate_limit("llm").take_async() for _ in range(1000)))

    asyncio.run(main())
    assert claims.counts == [1000]


@pytest.mark.parametrize("used", [0, 3], ids=["above the burst", "above the rest"])
def test_a_sum_that_is_denied_fails_no_caller_and_wastes_no_unit(fake: Fake, used: int) -> None:
    fake.rate_limit("llm", limit=1, per="24h", burst=3 + used)
    kondctl.rate_limit("llm", priority=1).take(used)

    async def main() -> None:
        tasks = [asyncio.ensure_future(kondctl.rate_limit("llm").take_async()) for _ in range(5)]
        await asyncio.wait_for(asyncio.gather(*tasks[:3]), PATIENCE)
        assert all(task.cancel() for task in tasks[3:])

    asyncio.run(main())


def test_waiting_keys_share_one_thread(fake: Fake, claims: Claims) -> None:
    fake.rate_limit("llm", limit=1000, burst=1000, per_key=1)
    before, claims.are_held = set(threading.enumerate()), True

    async def main() -> None:
        tasks = asyncio.gather(*(kondctl.rate_limit("llm", key=key).take_async() for key in range(100)))
        for _ in range(2):  # the tasks join their lines, and then the lines draw
            await asyncio.sleep(0)
        held = [claims.next_held() for _ in range(100)]
        assert len(set(threading.enumerate()) - before) <= 1
        for pass_on in held:
            pass_on()
        await tasks

    asyncio.run(main())


def test_a_task_that_wakes_up_after_the_lifetime_needs_no_second_claim(
    rate: kondctl.RateLimit, claims: Claims, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("kondctl._rate_batches.LIFETIME", 0)
    monkeypatch.setattr("kondctl._rate_batches.USE_WITHIN", PATIENCE)
    asyncio.run(rate.take_async(timeout=PATIENCE))
    assert claims.counts == [1]


def test_a_pause_also_stops_the_callers_that_have_not_woken_up(rate: kondctl.RateLimit) -> None:
    async def main() -> None:
        first = asyncio.ensure_future(rate.take_async(blocking=False))
        await asyncio.sleep(0)
        rate.take()  # the task is ahead in the line, so it has its unit too
        rate.pause(3600)
        with pytest.raises(kondctl.Busy):
            await first

    asyncio.run(main())


def test_a_log_handler_can_take_units(fake: Fake, rate: kondctl.RateLimit, caplog: pytest.LogCaptureFixture) -> None:
    fake.rate_limit("paused", limit=0)
    caplog.set_level(logging.INFO, "kondctl")

    async def main() -> None:
        def take(_record: logging.LogRecord) -> bool:
            rate.take(timeout=PATIENCE)
            loop.call_soon_threadsafe(taken.set)
            return True

        loop, taken = asyncio.get_running_loop(), asyncio.Event()
        with contextlib.ExitStack() as stack:
            caplog.handler.addFilter(take)
            stack.callback(caplog.handler.removeFilter, take)
            waiting = asyncio.ensure_future(kondctl.rate_limit("paused").take_async())
            await asyncio.wait_for(taken.wait(), PATIENCE)
            waiting.cancel()

    asyncio.run(main())


def test_a_task_gets_the_error_if_no_thread_can_start(rate: kondctl.RateLimit, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_self: object, _step: object) -> None:
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr("kondctl._background.Background.soon", fail)
    with pytest.raises(RuntimeError, match="new thread"):
        asyncio.run(rate.take_async(timeout=PATIENCE))
    assert rate.charge(11) == 1


@pytest.mark.parametrize(("remainder", "parts"), [(0, [0, 0, 0]), (3, [0, 0, 3]), (6, [0, 2, 4]), (9, [2, 3, 4])])
def test_the_last_units_of_a_claim_are_its_remainder(remainder: int, parts: list[int]) -> None:
    assert [own_remainder(count, behind, remainder) for count, behind in ((2, 7), (3, 4), (4, 0))] == parts


async def begin_charges(rate: kondctl.RateLimit, *counts: int) -> list[asyncio.Task[int]]:
    tasks = [asyncio.create_task(rate.charge_async(count)) for count in counts]
    await asyncio.sleep(0)
    return tasks


def test_tasks_share_the_next_claim_and_return_when_it_is_counted(rate: kondctl.RateLimit, claims: Claims) -> None:
    async def main() -> None:
        claims.are_held = True
        first, *others = await begin_charges(rate, 7, 2, 3, 4)
        claims.next_held()()
        assert await first == 0
        pass_on = await asyncio.to_thread(claims.next_held)
        assert not any(task.done() for task in others)
        pass_on()
        assert await asyncio.gather(*others) == [0, 2, 4]

    asyncio.run(main())
    assert claims.counts == [7, 9]


def test_threads_share_the_next_claim(rate: kondctl.RateLimit, claims: Claims, joined: threading.Semaphore) -> None:
    claims.are_held = True
    with ThreadPoolExecutor(4) as pool:
        calls = [pool.submit(rate.charge, 7)]
        pass_on = claims.next_held()
        assert joined.acquire(timeout=PATIENCE)
        for count in (2, 3, 4):
            calls.append(pool.submit(rate.charge, count))
            assert joined.acquire(timeout=PATIENCE)
        claims.are_held = False
        pass_on()
        assert [call.result(PATIENCE) for call in calls] == [0, 0, 2, 4]
    assert claims.counts == [7, 9]


def test_only_one_key_shares_a_claim_and_none_exceeds_the_largest_charge(fake: Fake, claims: Claims) -> None:
    fake.rate_limit("llm", limit=1, per="24h", per_key=1, max_debt=0)

    async def main() -> None:
        claims.are_held = True
        tasks = await begin_charges(kondctl.rate_limit("llm", key="a"), 1, LARGEST_CHARGE - 1, 1, 3)
        tasks += await begin_charges(kondctl.rate_limit("llm", key="b"), 2)
        claims.are_held = False
        claims.next_held()()
        claims.next_held()()
        await asyncio.gather(*tasks)

    asyncio.run(main())
    assert claims.counts == [1, 2, LARGEST_CHARGE, 3]


def test_the_error_of_a_claim_reaches_each_of_its_charges(fake: Fake, claims: Claims) -> None:
    fake.rate_limit("llm", limit=1)

    async def main() -> None:
        claims.are_held = True
        tasks = await begin_charges(kondctl.rate_limit("llm"), 1, 2, 3)
        claims.are_held = False
        claims.next_held()()
        assert [type(error) for error in await asyncio.gather(*tasks, return_exceptions=True)] == [kondctl.Refused] * 3

    asyncio.run(main())
    assert claims.counts == [1, 5]


def test_cancelled_tasks_are_counted_with_the_others(rate: kondctl.RateLimit, claims: Claims) -> None:
    async def main() -> None:
        claims.are_held = True
        _, sender, follower, last = await begin_charges(rate, 1, 2, 3, 5)
        claims.are_held = False
        claims.next_held()()
        while sender.cancel() | follower.cancel():  # at each await, as anyio does
            await asyncio.sleep(0)
        assert (sender.cancelled(), follower.cancelled(), await last) == (True, True, 1)

    asyncio.run(main())
    assert claims.counts == [1, 10]


def test_the_next_caller_takes_over_from_a_sender_that_is_interrupted(rate: kondctl.RateLimit, claims: Claims) -> None:
    async def main() -> None:
        claims.are_held = True
        [first] = await begin_charges(rate, 1)
        sender = rate.charge_async(2)
        sender.send(None)
        [last] = await begin_charges(rate, 9)
        claims.next_held()()
        await first
        sender.throw(asyncio.CancelledError())  # it continues, and sends the claim
        pass_on = claims.next_held()
        sender.close()
        pass_on()
        assert await asyncio.wait_for(last, PATIENCE) == 2

    asyncio.run(main())
    assert claims.counts == [1, 11]


def test_a_claim_without_an_answer_does_not_stop_the_next(rate: kondctl.RateLimit, claims: Claims) -> None:
    async def main() -> None:
        claims.are_held = True
        first = asyncio.create_task(rate.charge_async(1, timeout=0.1))
        await asyncio.sleep(0)
        claims.are_held = False
        assert await rate.charge_async(11, timeout=0.1) == 1
        claims.next_held()()
        assert await first == 1

    asyncio.run(main())


def test_a_closed_loop_delays_no_other_charge(rate: kondctl.RateLimit, claims: Claims) -> None:
    loop, claims.are_held = asyncio.new_event_loop(), True
    loop.set_exception_handler(lambda *_: None)  # it would report the tasks that are left
    tasks = loop.run_until_complete(begin_charges(rate, 1, 2))
    loop.close()
    claims.are_held = False
    assert (rate.charge(7), asyncio.run(rate.charge_async(7))) == (0, 4)
    for task in tasks:
        task.get_coro().close()
    assert claims.counts == [1, 7, 7]


def test_a_signal_handler_can_charge_inside_of_a_charge(rate: kondctl.RateLimit, claims: Claims, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupt(_claim: object, _charge: object) -> None:
        monkeypatch.setattr(_rate_charges._Claim, "advance", advance)
        assert rate.charge(7) == 0

    advance = _rate_charges._Claim.advance
    monkeypatch.setattr(_rate_charges._Claim, "advance", interrupt)
    assert rate.charge(4) == 1
    assert claims.counts == [7, 4]
