"""`rate_limit` with threads and tasks, on a Fake. A rate of one unit a day gives its burst and no more."""

import asyncio
import email.utils
import logging
import pickle
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest

import kondctl
from kondctl.testing import Fake
from kondctl.testing._queues import FakeRate

PATIENCE = 60


@pytest.fixture
def fake():
    with Fake() as fake:
        yield fake


def scarce(fake, burst):
    return fake.rate_limit("llm", limit=1, per="24h", burst=burst)


def until(condition):
    limit = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < limit
        time.sleep(0.005)


def assert_used_up():
    with pytest.raises(kondctl.Busy):
        kondctl.rate_limit("llm").take(blocking=False)


def by_with(rate):
    with rate:
        pass


async def by_async_with(rate):
    async with rate:
        pass


async def nothing():
    pass


WAYS = {
    "take": lambda rate: rate.take(),
    "take_async": lambda rate: asyncio.run(rate.take_async()),
    "with": by_with,
    "async with": lambda rate: asyncio.run(by_async_with(rate)),
    "decorator": lambda rate: rate(print)(),
    "async decorator": lambda rate: asyncio.run(rate(nothing)()),
    "pickled": lambda rate: pickle.loads(pickle.dumps(rate)).take(),
}


@pytest.mark.parametrize("use", WAYS.values(), ids=WAYS)
def test_each_way_takes_units_and_has_the_defaults(fake, use):
    scarce(fake, burst=3)
    use(kondctl.rate_limit("llm", count=3))
    with pytest.raises(kondctl.Busy):
        use(kondctl.rate_limit("llm", blocking=False))
    with pytest.raises(kondctl.Timeout, match=r"ratelimit llm: no units within 0\.01s"):
        use(kondctl.rate_limit("llm", timeout=0.01))


@pytest.mark.parametrize("count", [-1, 1.5, 0.0, "2", True, False])
def test_refuses_a_count_that_is_negative_or_no_whole_number(count):
    with pytest.raises(kondctl.UsageError, match="count must be"):
        kondctl.rate_limit("llm").take(count)
    with pytest.raises(kondctl.UsageError, match="count must be"):
        kondctl.rate_limit("llm", count=count)


def test_refuses_to_decorate_what_works_later(fake):
    scarce(fake, burst=1)
    with pytest.raises(TypeError, match="inside of it"):
        kondctl.rate_limit("llm")(lambda: (yield))
    with pytest.raises(TypeError, match="inside of it"):
        kondctl.rate_limit("llm")(lambda: nothing())()


def test_threads_get_no_more_than_the_burst_without_blocking(fake):
    scarce(fake, burst=50)

    def gets_one(_):
        try:
            kondctl.rate_limit("llm").take(blocking=False)
        except kondctl.Busy:
            return False
        return True

    with ThreadPoolExecutor(8) as pool:
        assert 25 < sum(pool.map(gets_one, range(200))) <= 50


def test_tasks_are_served_in_order_and_one_above_the_burst_fails_alone(fake):
    fake.rate_limit("llm", limit=10**6, burst=9)
    served = []

    async def take(number):
        await kondctl.rate_limit("llm").take_async(10 if number == 20 else 1 + number % 9)
        served.append(number)

    async def main():
        return await asyncio.gather(*map(take, range(60)), return_exceptions=True)

    assert [type(error) for error in asyncio.run(main()) if error] == [kondctl.Refused]
    assert served == [*range(20), *range(21, 60)]


def test_an_error_reaches_every_caller(fake):
    async def main():
        return await asyncio.gather(*(kondctl.rate_limit("none").take_async() for _ in range(5)), return_exceptions=True)

    assert [type(error) for error in asyncio.run(main())] == [kondctl.NotFound] * 5


def test_nobody_overtakes_a_large_caller_until_it_is_cancelled(fake):
    queue, rate = scarce(fake, burst=10), kondctl.rate_limit("llm")
    rate.take(5)

    async def main():
        large, small = (asyncio.ensure_future(rate.take_async(count)) for count in (10, 5))
        await asyncio.to_thread(until, lambda: queue.waiting)
        assert_used_up()
        assert not small.done()
        large.cancel()
        await asyncio.wait_for(small, PATIENCE)

    asyncio.run(main())


def test_a_caller_that_gives_up_leaves_no_claim_and_no_thread(fake):
    queue, before = fake.rate_limit("llm", limit=0), set(threading.enumerate())

    async def main():
        task = asyncio.ensure_future(kondctl.rate_limit("llm").take_async())
        await asyncio.to_thread(until, lambda: queue.waiting)
        task.cancel()

    asyncio.run(main())
    until(lambda: not queue.waiting and set(threading.enumerate()) <= before)


def test_a_blocked_loop_delays_nobody_and_uses_no_expired_unit(fake, monkeypatch):
    monkeypatch.setattr("kondctl._rate_batches.USE_WITHIN", 0)  # so that the test sleeps for only a second
    scarce(fake, burst=2)
    rate = kondctl.rate_limit("llm")

    def block():
        rate.take(timeout=PATIENCE)
        time.sleep(1)  # the lifetime of a batch

    async def main():
        first = asyncio.ensure_future(rate.take_async(blocking=False))
        await asyncio.sleep(0)
        block()
        with pytest.raises(kondctl.Busy):
            await first

    asyncio.run(main())


def test_no_unit_gets_from_one_fake_to_the_next(fake):
    scarce(fake, burst=6)
    for _ in range(5):  # one unit is left
        kondctl.rate_limit("llm").take()
    with Fake() as other:
        other.rate_limit("llm", limit=0)
        assert_used_up()


def test_a_key_whose_rate_is_used_up_blocks_no_other(fake):
    fake.rate_limit("llm", limit=9, per="24h", burst=2, per_key=1)
    kondctl.rate_limit("llm", key="a").take()
    with pytest.raises(kondctl.Busy):
        kondctl.rate_limit("llm", key="a").take(blocking=False)
    kondctl.rate_limit("llm", key="b").take()
    with pytest.raises(kondctl.Busy):
        kondctl.rate_limit("llm", key="c").take(blocking=False)
    with pytest.raises(kondctl.Refused, match="needs a key"):
        kondctl.rate_limit("llm").take()


def test_a_pause_also_stops_the_units_that_the_process_has_drawn(fake):
    fake.rate_limit("llm", limit=1000, burst=1000, max_pause="1h")
    rate = kondctl.rate_limit("llm")
    for _ in range(20):
        rate.take()
    rate.pause("3600")
    assert_used_up()
    with pytest.raises(kondctl.Refused, match="at most"):
        asyncio.run(rate.pause_async("2h"))
    for wrong in (None, "", "soon", False, float("nan")):
        with pytest.raises(kondctl.UsageError, match="a pause"):
            rate.pause(wrong)


@pytest.mark.parametrize("max_debt", [9, None])
def test_a_cancelled_charge_raises_only_after_its_answer(fake, monkeypatch, caplog, max_debt):
    queue = fake.rate_limit("llm", limit=1, per="24h", burst=1, max_debt=max_debt)
    ask, players = FakeRate._ask, []
    monkeypatch.setattr(FakeRate, "_ask", lambda _, player: players.append(player))

    async def main():
        task = asyncio.ensure_future(kondctl.rate_limit("llm").charge_async(5))
        for _ in range(5):
            await asyncio.sleep(0)
            assert task.cancel()
        monkeypatch.undo()
        with queue._lock:
            ask(queue, *players)
        with pytest.raises(asyncio.CancelledError):
            await task

    asyncio.run(main())
    if max_debt:
        assert_used_up()
    assert ("no claim may charge" in caplog.text) == (max_debt is None)


def test_the_manuals_pause_passes_a_missing_and_a_long_header(fake):
    page = Path(__file__).parents[3] / "docs/sdk/python.md"
    example = page.read_text().partition("## Back off after a 429")[2].split("```")[1].removeprefix("python")
    fake.rate_limit("llm", limit=1000, burst=9, per_key=1000, max_pause="1h")
    for key, headers in enumerate(({}, {"Retry-After": "7200"})):
        rate, response = kondctl.rate_limit("llm", key=key), SimpleNamespace(status_code=429, headers=headers)
        exec(example, {"kondctl": kondctl, "logging": logging, "rate": rate, "response": response})  # noqa: S102
        with pytest.raises(kondctl.Busy):
            rate.take(blocking=False)


def test_a_charge_leaves_the_units_that_the_process_has_drawn(fake, monkeypatch):
    stopped = kondctl._child.now()
    for module in ("_rate", "_rate_line"):  # so that no batch expires
        monkeypatch.setattr(f"kondctl.{module}.now", lambda: stopped)
    fake.rate_limit("llm", limit=1, per="24h", burst=1000, max_debt=1)
    rate = kondctl.rate_limit("llm")
    for _ in range(20):
        rate.take()
    drawn = rate.charge(1001)
    assert drawn > 20
    rate.take(drawn - 20, blocking=False)
    assert_used_up()


def test_a_pause_takes_the_header_as_it_comes(fake):
    fake.rate_limit("llm", limit=1000, burst=9, per_key=1000, max_pause="2h")
    for key, header in enumerate(("3600.0", b"3600", int(time.time()) + 3600, email.utils.formatdate(time.time() + 3600, usegmt=True))):
        rate = kondctl.rate_limit("llm", key=key)
        rate.pause(header)
        with pytest.raises(kondctl.Busy) as busy:
            rate.take(blocking=False)
        assert busy.value.retry_after == pytest.approx(3600, abs=PATIENCE)


@pytest.mark.parametrize("over", [0, -0.5, timedelta(), "0", "Sun, 06 Nov 1994 08:49:37 GMT"])
def test_a_pause_that_is_over_does_nothing(fake, over):
    scarce(fake, burst=1)  # it refuses each pause
    kondctl.rate_limit("llm").pause(over)
    asyncio.run(kondctl.rate_limit("llm").pause_async(over))


def test_a_try_waits_behind_no_caller_of_which_the_operator_says_nothing(fake, monkeypatch):
    monkeypatch.setattr("kondctl.testing._player.Player.begin_waiting", lambda *_: None)
    queue, rate = fake.rate_limit("llm", limit=0), kondctl.rate_limit("llm", timeout=PATIENCE)

    async def main():
        first = asyncio.ensure_future(rate.take_async())
        await asyncio.to_thread(until, lambda: queue.waiting)
        with pytest.raises(kondctl.Busy):
            await rate.take_async(blocking=False)
        assert first.cancel()

    asyncio.run(main())


def test_a_pause_of_one_key_ends_by_itself(fake):
    fake.rate_limit("llm", limit=1000, burst=9, per_key=1000, max_pause="1h")
    kondctl.rate_limit("llm", key="a").pause(3600)
    kondctl.rate_limit("llm", key="b").pause(0.05)
    kondctl.rate_limit("llm", key="b").take(timeout=PATIENCE)
    with pytest.raises(kondctl.Busy):
        kondctl.rate_limit("llm", key="a").take(blocking=False)
