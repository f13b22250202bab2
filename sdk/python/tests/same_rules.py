"""Cases that the Fake and a real cluster must both pass. `stage` is a Fake, or creates the same objects on a cluster."""

import asyncio
import contextlib
import functools
import itertools
import logging
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from typing import Any

import pytest

import kondctl

CASES = []
PATIENCE = 60  # seconds


def case(function):
    CASES.append(function)
    return function


def until(condition):
    limit = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < limit, "it did not happen"
        time.sleep(0.002)


async def until_async(condition):
    await asyncio.to_thread(until, condition)


def is_lost(held):
    try:
        held.check()
    except kondctl.Lost:
        return True
    return False


def enter(claim):
    with claim as held:
        return held


def is_busy(kind, name, **options):
    try:
        enter(kind(name, blocking=False, **options))
    except kondctl.Busy:
        return True
    return False


@contextlib.contextmanager
def line_behind(holder, queue, claims):
    """Lets the claims wait in this order while `holder` is held. Gives the future of each one's Held."""
    with ThreadPoolExecutor(len(claims)) as threads, holder:
        futures = []
        for claim in claims:
            futures.append(threads.submit(enter, claim))
            until(lambda: queue.waiting == len(futures))
        yield futures


@case
def semaphore_keeps_its_limit_and_tokens_grow(stage):
    queue = stage.semaphore("q", permits=3)
    with kondctl.semaphore("q", permits=2) as first, kondctl.semaphore("q") as second:
        assert (first.units, second.units, queue.holders) == (2, 1, 2)
        assert first.claim != second.claim
        assert is_busy(kondctl.semaphore, "q")
    assert queue.holders == 0
    assert first.token < second.token < enter(kondctl.semaphore("q", permits=3)).token
    assert is_lost(first), "a thread that outlives the block learns of it"


@case
def wrong_requests_raise_the_error_of_their_exit_code(stage):
    stage.semaphore("q", permits=1)
    stage.semaphore("keyed", permits=2, per_key=1)
    for error, words, claim in [
        (kondctl.NotFound, "missing", kondctl.semaphore("missing", blocking=False)),
        (kondctl.UsageError, "0", kondctl.semaphore("q", permits=0)),
        (kondctl.UsageError, "253", kondctl.semaphore("keyed", key="k" * 254)),
        (kondctl.UsageError, "verbatim:", kondctl.semaphore("keyed", key="app-$RELEASE")),
        (kondctl.UsageError, "<no value>", kondctl.semaphore("keyed", key="app-<no value>")),
        (kondctl.Refused, "has no perKey", kondctl.semaphore("q", key="verbatim:Outer$INNER")),
        (kondctl.Refused, "has no perKey", kondctl.semaphore("q", key="price-$5")),
        (kondctl.Refused, "asks for 2", kondctl.semaphore("q", permits=2)),
        (kondctl.Refused, "asks for 2", kondctl.semaphore("keyed", key="k", permits=2)),
        (kondctl.Refused, "has no perKey", kondctl.semaphore("q", key="k")),
        (kondctl.Refused, "has perKey", kondctl.semaphore("keyed")),
    ]:
        with pytest.raises(error, match=words):
            enter(claim)


@case
def paused_semaphore_lets_a_claim_wait_until_its_timeout(stage):
    stage.semaphore("q", permits=0)
    with pytest.raises(kondctl.Timeout):
        enter(kondctl.semaphore("q", timeout=stage.moment))


@case
def claims_are_granted_by_priority_then_age(stage):
    queue = stage.lease("l")
    claims = [kondctl.lease("l"), kondctl.lease("l"), kondctl.lease("l", priority=5)]
    with line_behind(kondctl.lease("l"), queue, claims) as futures:
        pass
    older, newer, urgent = (future.result().token for future in futures)
    assert urgent < older < newer


@case
def small_claim_does_not_pass_a_large_one(stage):
    queue = stage.semaphore("q", permits=2)
    with line_behind(kondctl.semaphore("q"), queue, [kondctl.semaphore("q", permits=2)]):
        assert is_busy(kondctl.semaphore, "q")


@case
def full_key_blocks_no_other_key(stage):
    queue = stage.semaphore("q", permits=2, per_key=1)
    key = "--wait \"a\" 'b'\nzwölf=[1,2]"
    with line_behind(kondctl.semaphore("q", key=key), queue, [kondctl.semaphore("q", key=f" {key}\n")]):
        assert is_busy(kondctl.semaphore, "q", key=key)
        with kondctl.semaphore("q", key="other", blocking=False):
            assert is_busy(kondctl.semaphore, "q", key="third")


@case
def pool_gives_the_first_free_items(stage):
    stage.pool("p", items=["a", "b", "c"])
    with kondctl.pool("p") as one, kondctl.pool("p", count=2) as two:
        assert (one.item, two.items) == ("a", ["b", "c"])
        assert is_busy(kondctl.pool, "p")
        with pytest.raises(kondctl.UsageError, match="2 items"):
            _ = two.item
    assert enter(kondctl.pool("p")).item == "a"


@case
def readers_share_until_a_writer_waits(stage):
    queue = stage.rwlock("d")
    with kondctl.rwlock("d", mode="read"):
        assert not is_busy(kondctl.rwlock, "d", mode="read")
        assert is_busy(kondctl.rwlock, "d")
    with line_behind(kondctl.rwlock("d", mode="read"), queue, [kondctl.rwlock("d", mode="write")]):
        assert is_busy(kondctl.rwlock, "d", mode="read")


@case
def once_runs_until_it_succeeds_and_never_again(stage):
    stage.once("o")
    once = kondctl.once("o", key="v1")
    for failure in (ZeroDivisionError, KeyboardInterrupt, SystemExit):
        with pytest.raises(failure), once:
            raise failure
    assert once(lambda: "ran")() == "ran"
    assert once(lambda: "ran")() is None
    with pytest.raises(kondctl.AlreadyDone), once:
        pytest.fail("the work is done")
    assert kondctl.once("o", key="v2")(lambda: "ran")() == "ran"


@case
def once_lets_waiting_claims_skip_the_work(stage):
    queue = stage.once("o")
    with line_behind(kondctl.once("o"), queue, [kondctl.once("o")]) as (second,):
        assert is_busy(kondctl.once, "o", key="other work")
        assert queue.waiting == 1
    assert isinstance(second.exception(), kondctl.AlreadyDone)
    assert not is_busy(kondctl.once, "o", key="other work")
    with pytest.raises(kondctl.AlreadyDone):
        enter(kondctl.once("o", blocking=False))


@case
def once_records_no_success_of_lost_or_cancelled_work(stage):
    queue = stage.once("o")
    with pytest.raises(kondctl.Lost), kondctl.once("o") as held:
        queue.lose(held)
        until(lambda: is_lost(held))

    @kondctl.once("o")
    async def work(is_cancelled):
        if is_cancelled:
            asyncio.current_task().cancel()
            await asyncio.sleep(0)
        return "ran"

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(work(True))
    assert [asyncio.run(work(False)), asyncio.run(work(False))] == ["ran", None]


@case
def loss_is_raised_by_check_and_again_on_leaving(stage):
    queue = stage.semaphore("q", permits=2)
    with kondctl.semaphore("q") as other:
        with pytest.raises(kondctl.Lost, match="semaphore q: the claim is lost"), kondctl.semaphore("q") as held:
            queue.lose(held)
            until(lambda: is_lost(held))
        other.check()


@case
def loss_cancels_the_task_and_becomes_lost(stage):
    queue = stage.lease("l")

    async def lead():
        with pytest.raises(kondctl.Lost) as raised:
            async with kondctl.lease("l"):
                queue.lose()
                await asyncio.sleep(PATIENCE)
        assert isinstance(raised.value.__cause__, asyncio.CancelledError)
        async with kondctl.lease("l") as held:  # the task goes on
            await asyncio.sleep(0)
            held.check()

    asyncio.run(lead())


@case
def one_object_serves_many_threads_and_tasks(stage):
    queue = stage.pool("p", items=["a", "b"])
    pool, in_use = kondctl.pool("p", holder="one-name"), set()

    @contextlib.contextmanager
    def using(held):
        assert held.item not in in_use
        in_use.add(held.item)
        yield
        held.check()  # no other block has released this claim
        in_use.remove(held.item)

    def in_thread():
        with pool as held, using(held):
            time.sleep(0.005)
        return held.token

    async def in_task():
        async with pool as held:
            with using(held):
                await asyncio.sleep(0.005)
        return held.token

    async def all_at_once():
        return await asyncio.gather(*(work for _ in range(4) for work in (in_task(), asyncio.to_thread(in_thread))))

    assert len(set(asyncio.run(all_at_once()))) == 8
    assert queue.holders == 0


@case
def cancelled_wait_withdraws_its_claim_and_its_reason_is_logged(stage):
    queue = stage.semaphore("q", permits=0)
    stage.caplog.set_level(logging.INFO, "kondctl")

    async def cancel_a_wait():
        task = asyncio.create_task(kondctl.semaphore("q")(asyncio.sleep)(0))
        await until_async(lambda: queue.waiting == 1 and "waiting for semaphore" in stage.caplog.text)
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task
        assert queue.waiting == 0

    asyncio.run(cancel_a_wait())


@case
def barrier_counts_each_participant_once(stage):
    stage.barrier("b", expected=2)
    barrier = kondctl.barrier("b")
    barrier.arrive(0, wait=False)
    with pytest.raises(kondctl.Timeout):
        barrier.arrive("0", timeout=stage.moment)

    async def wait_and_arrive():
        await asyncio.gather(barrier.wait_async(), barrier.arrive_async(1))

    asyncio.run(wait_and_arrive())
    barrier.wait()


@case
def second_run_at_a_barrier_is_warned(stage):
    stage.barrier("used", expected=1)

    def is_warned(participant):
        kondctl.barrier("used").arrive(participant)
        return any(one.levelname == "WARNING" and "use a new Barrier" in one.message for one in stage.caplog.records)

    assert not any(map(is_warned, ["ann", "ann"]))
    others = itertools.count()  # a busy operator may be too late for one
    until(lambda: is_warned(next(others)))


@case
def age_of_work_does_not_matter_in_a_queue(stage):
    stage.semaphore("q", permits=1, per_key=1)
    new, old = (enter(kondctl.semaphore("q", key="k", work_created=f"{year}-01-15T10:30:00Z")) for year in (2024, 2023))
    assert new.token < old.token


@case
def barrier_opens_its_rounds_in_order(stage):
    stage.barrier("b", expected=1, reusable=True)
    barrier = kondctl.barrier("b")
    with pytest.raises(kondctl.UsageError, match="round"):
        barrier.arrive("a")
    barrier.arrive("a", round=2, wait=False)
    with pytest.raises(kondctl.Timeout):
        barrier.wait(round=2, timeout=stage.moment)
    barrier.arrive("a", round=1)
    barrier.wait(round=2)


@case
def failed_barrier_refuses(stage):
    failing = stage.barrier("b", expected=2)
    kondctl.barrier("b").arrive("a", wait=False)
    failing.fail()
    with pytest.raises(kondctl.Refused):
        kondctl.barrier("b").wait()


@case
def gate_opens_or_fails(stage):
    good, bad = stage.gate("good"), stage.gate("bad")
    with pytest.raises(kondctl.Timeout):
        kondctl.gate("good").wait(timeout=stage.moment)
    good.open()
    bad.fail()
    asyncio.run(kondctl.gate("good").wait_async())
    with pytest.raises(kondctl.GateFailed):
        kondctl.gate("bad").wait()


@case
def gate_needs_all_conditions_or_at_least_so_many(stage):
    good, bad, later = (f"pod/{name}=Succeeded" for name in ("good", "bad", "later"))
    stage.condition(good).open()
    stage.condition(bad).fail()
    kondctl.gate(conditions=good).wait()
    kondctl.gate(conditions=[good, bad, later], at_least=1).wait()
    with pytest.raises(kondctl.GateFailed):
        kondctl.gate(conditions=[good, bad]).wait()
    with pytest.raises(kondctl.Timeout):
        kondctl.gate(conditions=[good, later]).wait(timeout=stage.moment)


@case
def rate_limit_grants_its_burst_and_then_is_busy(stage):
    stage.rate_limit("r", limit=1, per="1h", burst=2)
    with pytest.raises(kondctl.Refused):
        kondctl.rate_limit("r").take(3)
    kondctl.rate_limit("r").take(2)
    with pytest.raises(kondctl.Busy):
        kondctl.rate_limit("r").take(blocking=False)
    with pytest.raises(kondctl.Busy) as busy:
        kondctl.rate_limit("r").take(2, blocking=False)
    assert 7100 < busy.value.retry_after <= 7200


@case
def charge_fills_the_debt_of_its_key_and_of_the_total(stage):
    stage.rate_limit("r", limit=1, per="1h", burst=20, per_key=1, max_pause="5h", max_debt=10)
    a, b, c = (kondctl.rate_limit("r", key=key) for key in "abc")
    with pytest.raises(kondctl.Refused, match="needs a key"):
        kondctl.rate_limit("r").charge(1)
    a.pause("5h")
    assert (a.charge(7), asyncio.run(a.charge_async(7, timeout=PATIENCE))) == (0, 3)
    b.take(blocking=False)
    assert c.charge(8) == 0
    for rate, hours in ((a, 11), (b, 4)):
        with pytest.raises(kondctl.Busy) as busy:
            rate.take(blocking=False)
        assert round(busy.value.retry_after / 3600) == hours


@case
def only_a_header_above_max_pause_pauses_for_max_pause(stage):
    stage.rate_limit("r", limit=1000, burst=9, per_key=1000, max_pause="1h")
    for key, length in enumerate((7200, "2h", "7200", b"2h", "Fri, 31 Dec 9999 23:59:59 GMT")):
        rate = kondctl.rate_limit("r", key=key)
        with pytest.raises(kondctl.Refused, match="at most"):
            asyncio.run(rate.pause_async(length)) if key % 2 else rate.pause(length)
        if length in (7200, "2h"):
            rate.take(blocking=False)
            continue
        with pytest.raises(kondctl.Busy) as busy:
            rate.take(blocking=False)
        assert busy.value.retry_after == pytest.approx(3600, abs=PATIENCE)


def cancel_at_each_await(work):
    """As a cancel scope of anyio does."""

    async def main():
        task = asyncio.ensure_future(work)
        await asyncio.sleep(0)
        while task.cancel():
            await asyncio.sleep(0.001)

    asyncio.run(main())


@case
def reports_outlast_a_repeated_cancellation(stage):
    stage.rate_limit("r", limit=1, per="1h", burst=20, per_key=1, max_pause="5h", max_debt=10)
    stage.barrier("b", expected=1)
    stage.once("o")
    charged, paused = (kondctl.rate_limit("r", key=key) for key in "ab")
    cancel_at_each_await(charged.charge_async(3))
    cancel_at_each_await(paused.pause_async("7200"))
    cancel_at_each_await(kondctl.barrier("b").arrive_async("a", wait=False))
    cancel_at_each_await(kondctl.once("o").acquire().release_async(succeeded=True))
    for rate, hours in ((charged, 3), (paused, 2)):
        with pytest.raises(kondctl.Busy) as busy:
            rate.take(blocking=False)
        assert round(busy.value.retry_after / 3600) == hours
    kondctl.barrier("b").wait(timeout=PATIENCE)
    with pytest.raises(kondctl.AlreadyDone):
        enter(kondctl.once("o"))


@case
def charge_needs_max_debt_and_is_no_refund(stage):
    stage.rate_limit("r", limit=1, per="1h")
    rate = kondctl.rate_limit("r")
    with pytest.raises(kondctl.Refused, match="no claim may charge"):
        rate.charge(1)
    for wrong in (-1, 1.5, None, "1", 2**63):
        with pytest.raises(kondctl.UsageError, match="count must be"):
            rate.charge(wrong)
    assert rate.charge(0) == asyncio.run(rate.charge_async(0)) == 0
    rate.take(blocking=False)


@case
def rate_limit_refuses_more_than_its_burst_while_others_wait(stage):
    stage.rate_limit("r", limit=1, per="1h", burst=3)
    rate = kondctl.rate_limit("r", timeout=60)
    rate.take(3)

    async def main():
        tasks = [asyncio.ensure_future(rate.take_async(count)) for count in (1, 3, 4, 5)]
        assert [type(error) for error in await asyncio.gather(*tasks[2:], return_exceptions=True)] == [kondctl.Refused] * 2
        assert all(task.cancel() for task in tasks[:2])

    asyncio.run(main())


@case
def acquire_holds_until_release(stage):
    queue, lock = stage.lease("l"), kondctl.lease("l")
    held = lock.acquire()
    with pytest.raises(kondctl.Busy) as busy:
        lock.acquire(blocking=False)
    assert busy.value.retry_after is None and "--" not in str(busy.value)
    held.release()
    with pytest.raises(kondctl.UsageError, match="released already"):
        held.release()
    with lock.acquire(timeout=PATIENCE):
        assert queue.holders == 1

    async def lose_one():
        lost = await lock.acquire_async()
        queue.lose()
        with pytest.raises(kondctl.Lost):
            await asyncio.to_thread(lost.sleep, PATIENCE)
        with pytest.raises(kondctl.Lost):
            await lost.release_async()

    asyncio.run(lose_one())
    assert queue.holders == 0


@case
def release_records_a_success_only_if_it_is_told(stage):
    stage.once("o")
    kondctl.once("o").acquire().release()
    assert "without `succeeded`" in stage.caplog.text
    kondctl.once("o").acquire().release(succeeded=True)
    with pytest.raises(kondctl.AlreadyDone):
        kondctl.once("o").acquire()


@case
def lead_stops_the_work_at_a_loss_and_asks_again(stage):
    queue, tokens = stage.lease("l"), []

    def is_first_term(held):
        tokens.append(held.token)
        if len(tokens) % 2:
            queue.lose()
        return len(tokens) % 2

    def work(held):
        held.sleep(PATIENCE if is_first_term(held) else 0)
        return "done"

    async def work_async():
        await asyncio.sleep(PATIENCE if is_first_term(kondctl.current()) else 0)
        return "done"

    assert kondctl.lease("l").lead(work) == asyncio.run(kondctl.lease("l").lead(work_async)) == "done"
    assert (len(tokens), queue.holders) == (4, 0) and tokens == sorted(set(tokens))


@case
def status_has_the_holders_and_the_line(stage):
    queue, pool = stage.pool("p", items=["a"]), kondctl.pool("p", holder="ann")
    with line_behind(pool, queue, [kondctl.pool("p", holder="bob"), kondctl.pool("p", holder="cyd", priority=5)]):
        status = pool.status()
    assert [(one.holder, one.items, one.units, one.reason) for one in status.holders] == [("ann", ["a"], 1, "")]
    assert [(one.holder, one.priority or 0, one.token) for one in status.waiting] == [("cyd", 5, None), ("bob", 0, None)]
    assert status.is_complete and all(one.reason and one.since.tzinfo for one in status.waiting)
    assert asyncio.run(pool.status_async()) == kondctl.Status([], [], is_complete=True)
    with pytest.raises(kondctl.NotFound):
        kondctl.pool("missing").status()


@case
def all_of_holds_all_or_none_in_any_order(stage):
    lease, pool = stage.lease("l"), stage.pool("p", items=["a"])
    stage.rate_limit("r", limit=1, per="1h", burst=2)
    a, b = kondctl.lease("l"), kondctl.pool("p")
    with kondctl.all_of(kondctl.rate_limit("r", count=2), b, a) as held:
        assert ([one.units for one in held.parts], held.item, lease.holders, pool.holders) == ([2, 1, 1], "a", 1, 1)
        with pytest.raises(kondctl.UsageError, match="own caller"):
            enter(b)
    with pytest.raises(kondctl.Busy):
        enter(kondctl.all_of(a, b, kondctl.rate_limit("r"), blocking=False))
    assert (lease.holders, pool.holders) == (0, 0)
    with ThreadPoolExecutor(4) as threads:
        assert len(list(threads.map(enter, [kondctl.all_of(a, b), kondctl.all_of(b, a)] * 2))) == 4
    with pytest.raises(kondctl.Lost), kondctl.all_of(a, b) as held:
        pool.lose()
        held.sleep(PATIENCE)
    assert lease.holders == 0


@case
def all_of_with_a_once_skips_work_that_is_done(stage):
    stage.once("o")
    stage.semaphore("q", permits=2, per_key=1)

    @kondctl.all_of(kondctl.semaphore("q", key=lambda tenant: tenant), kondctl.once("o", key=lambda tenant: tenant))
    def migrate(tenant):
        return [one.key for one in kondctl.semaphore("q").status().holders]

    assert [migrate("a"), migrate("a"), migrate("b")] == [["a"], None, ["b"]]


def times_out(*calls: Callable[[], object]) -> None:
    """Nothing that these calls need ever becomes free, so one that waits does not return."""
    for call in calls:
        with pytest.raises(kondctl.Timeout):
            result = call()
            if asyncio.iscoroutine(result):
                asyncio.run(result)


async def enter_async(claim: Any) -> None:
    async with claim:
        pass


def ways_to_try(make: Callable[..., Any]) -> list[Callable[[], object]]:
    """Each way to ask for a claim with a timeout of 0. The argument of `acquire` replaces a longer timeout."""
    return [
        lambda: enter(make(timeout=0)),
        lambda: enter_async(make(timeout="0s")),
        lambda: make(timeout=0.0)(lambda: None)(),
        lambda: make(timeout=timedelta())(asyncio.sleep)(0),
        lambda: make(timeout="1h").acquire(timeout=0),
        lambda: make(timeout="1h").acquire_async(timeout=0),
        lambda: make(timeout=0).acquire(),
    ]


@case
def timeout_of_0_never_waits_for_a_claim(stage: Any) -> None:
    queues = [stage.semaphore("x", permits=1), stage.lease("x"), stage.pool("x", items=["a"]), stage.rwlock("x"), stage.once("x")]
    for queue, kind in zip(queues, (kondctl.semaphore, kondctl.lease, kondctl.pool, kondctl.rwlock, kondctl.once), strict=True):
        held = kind("x", timeout=0).acquire()
        times_out(*ways_to_try(functools.partial(kind, "x")))
        assert is_busy(kind, "x", timeout=0)
        assert (queue.holders, queue.waiting) == (1, 0)
        held.release(succeeded=False)
        assert (queue.holders, queue.waiting) == (0, 0)
    leader = kondctl.lease("x", timeout=0)
    with leader:
        times_out(lambda: enter(leader), lambda: leader.lead(print), lambda: leader.lead_async(asyncio.sleep))


@case
def timeout_of_0_gets_all_or_none_without_waiting(stage: Any) -> None:
    lease, queue = stage.lease("l"), stage.semaphore("q", permits=1)
    enter(kondctl.all_of(kondctl.lease("l"), kondctl.semaphore("q"), timeout=0))
    for busy in (kondctl.lease("l"), kondctl.semaphore("q")):
        with busy.acquire():
            times_out(*ways_to_try(functools.partial(kondctl.all_of, kondctl.lease("l"), kondctl.semaphore("q"))))
            times_out(lambda: enter(kondctl.all_of(kondctl.lease("l", timeout="1h"), kondctl.semaphore("q", timeout=0))))
            assert (lease.holders + queue.holders, lease.waiting + queue.waiting) == (1, 0)


@case
def timeout_of_0_does_not_wait_behind_callers_that_do(stage: Any) -> None:
    queue = stage.lease("l")
    with line_behind(kondctl.lease("l"), queue, [kondctl.lease("l")] * 2):
        times_out(*ways_to_try(functools.partial(kondctl.lease, "l")))
        assert queue.waiting == 2


@case
def timeout_of_0_never_waits_for_a_rate(stage: Any) -> None:
    queue = stage.rate_limit("r", limit=1, per="1h", burst=1, max_debt=5)
    stage.lease("l")
    rate, hasty = kondctl.rate_limit("r", timeout="1h"), kondctl.rate_limit("r", timeout=0)
    calls = [lambda: rate.take(timeout=0), lambda: rate.take_async(timeout=0), hasty.take, hasty.take_async, lambda: enter(hasty),
             lambda: enter_async(hasty), hasty(print), lambda: enter(kondctl.all_of(kondctl.lease("l"), hasty))]
    hasty.take()
    times_out(*calls)
    assert queue.waiting == 0
    with pytest.raises(kondctl.Busy):
        hasty.take(blocking=False)
    assert rate.charge(1, timeout=0) == asyncio.run(rate.charge_async(1, timeout=0)) == 0

    async def try_while_another_waits() -> None:
        waiting = asyncio.create_task(rate.take_async())
        await until_async(lambda: queue.waiting == 1)
        await asyncio.to_thread(times_out, *calls)
        waiting.cancel()

    asyncio.run(try_while_another_waits())


@case
def timeout_of_0_never_waits_for_a_barrier(stage: Any) -> None:
    stage.barrier("b", expected=4)
    barrier = kondctl.barrier("b")
    barrier.arrive("a", wait=False, timeout=0)
    times_out(lambda: barrier.wait(timeout=0), lambda: barrier.wait_async(timeout=0), lambda: barrier.arrive("b", timeout=0),
              lambda: barrier.arrive("b", timeout=0), lambda: barrier.arrive_async("c", timeout=0))
    barrier.arrive("d", timeout=0)  # the earlier arrivals count, and the last one need not wait
    barrier.wait(timeout=0)


@case
def timeout_of_0_never_waits_for_a_gate(stage: Any) -> None:
    stored, later = stage.gate("g"), "pod/later=Succeeded"
    gates = [kondctl.gate("g"), kondctl.gate(conditions=later)]
    times_out(*(functools.partial(wait, timeout=0) for gate in gates for wait in (gate.wait, gate.wait_async)))
    stored.open()
    stage.condition(later).open()
    for gate in gates:
        gate.wait()
        gate.wait(timeout=0)


@case
def taking_no_units_passes_at_once(stage: Any) -> None:
    queue = stage.rate_limit("r", limit=1, per="1h", burst=1)
    rate = kondctl.rate_limit("r")
    rate.take()

    async def take_none_while_another_waits() -> None:
        waiting = asyncio.create_task(rate.take_async())
        await until_async(lambda: queue.waiting == 1)
        rate.take(0)
        rate.take(0, blocking=False)
        await rate.take_async(0)
        enter(kondctl.rate_limit("r", count=0))
        waiting.cancel()

    asyncio.run(take_none_while_another_waits())


@case
def note_is_stored_with_the_claim(stage: Any) -> None:
    stage.lease("l")
    stage.semaphore("q", permits=1)
    stage.rate_limit("r", limit=1)
    note = "--demo 'until' \"15:00\"\n<b>ü</b>"

    def notes() -> list[str]:
        return [one.note for claim in (kondctl.lease("l"), kondctl.semaphore("q")) for one in claim.status().holders]

    with kondctl.lease("l", note=note), kondctl.semaphore("q"):
        assert notes() == [note, ""]
    with kondctl.all_of(kondctl.lease("l"), kondctl.semaphore("q", note=note), kondctl.rate_limit("r")):
        assert notes() == [note, note]


@case
def closed_window_says_when_it_opens(stage: Any) -> None:
    nights = kondctl.window("w", timeout="1h")
    with pytest.raises(kondctl.NotFound, match="window .*w"):
        nights.is_open()
    window = stage.window("w")
    nights.wait()
    assert (nights.is_open(), asyncio.run(nights.is_open_async())) == (True, True)
    window.close(3600)
    assert (nights.is_open(), asyncio.run(nights.is_open_async())) == (False, False)
    with pytest.raises(kondctl.Busy, match="it is closed") as refusal:
        nights.wait(blocking=False)
    assert 3600 - PATIENCE < refusal.value.retry_after <= 3602
    window.close()
    with pytest.raises(kondctl.Busy, match="it is closed") as refusal:
        asyncio.run(kondctl.window("w", blocking=False).wait_async())
    assert refusal.value.retry_after is None
    times_out(lambda: nights.wait(timeout=0), lambda: nights.wait_async(timeout=0), kondctl.window("w", timeout=stage.moment).wait)
    assert window.waiting == 0


@case
def window_lets_waiters_pass_when_it_opens(stage: Any) -> None:
    window, nights = stage.window("w"), kondctl.window("w", timeout=PATIENCE)
    nights.wait()
    window.close()
    with ThreadPoolExecutor() as threads:
        waiters = [threads.submit(nights.wait), threads.submit(asyncio.run, nights.wait_async())]
        until(lambda: window.waiting == 2)
        for status in (nights.status(), asyncio.run(nights.status_async())):
            assert (status.holders, len(status.waiting)) == ([], 2)
        assert not any(one.done() for one in waiters)
        window.open()
        assert [one.result() for one in waiters] == [None, None]
    window.close(4 * stage.moment)
    nights.wait()


@case
def grant_says_when_the_window_closes(stage: Any) -> None:
    def hours_until(closes_at: Any) -> int:
        return round(float(closes_at.timestamp() - time.time()) / 3600)

    first, second, nights = stage.window("a"), stage.window("b"), kondctl.window("a", timeout=PATIENCE)
    stage.lease("l")
    assert nights.wait() is None
    first.open(3600)
    assert hours_until(nights.wait()) == 1
    first.open(3 * 3600)
    assert hours_until(asyncio.run(nights.wait_async())) == 3
    second.open(2 * 3600)
    with kondctl.all_of(kondctl.lease("l"), nights, kondctl.window("b")) as held:
        assert hours_until(held.closes_at) == 2
        assert [one.closes_at and hours_until(one.closes_at) for one in held.parts] == [None, 3, 2]


@case
def all_of_starts_only_in_its_window_and_outlasts_it(stage: Any) -> None:
    window, lease = stage.window("w"), stage.lease("l")
    both = kondctl.all_of(kondctl.window("w", timeout=PATIENCE), kondctl.lease("l"))
    window.close(3600)
    with pytest.raises(kondctl.Busy) as refusal:
        both.acquire(blocking=False)
    assert 3600 - PATIENCE < refusal.value.retry_after <= 3602
    with ThreadPoolExecutor() as threads:
        waiter = threads.submit(asyncio.run, enter_async(both))
        until(lambda: window.waiting == 1)
        assert not waiter.done()
        window.open()
        waiter.result()
    enter(kondctl.all_of(kondctl.window("w")))
    with pytest.raises(kondctl.Lost), both as held:
        window.close()
        assert (len(held.parts), lease.holders, is_lost(held)) == (2, 1, False)
        lease.lose()
        until(lambda: is_lost(held))
