"""The cancellation for a lost claim, beside those of others."""

import asyncio
import contextlib
import functools

import pytest
from same_rules import PATIENCE, is_lost

import kondctl


def in_loop(test):
    @functools.wraps(test)
    def run(**fixtures):
        asyncio.run(test(**fixtures))

    return run


async def assert_not_cancelled():
    for _ in range(3):
        await asyncio.sleep(0)
    assert getattr(asyncio.current_task(), "cancelling", int)() == 0


@pytest.fixture
def queue(fake):
    return fake.semaphore("q", permits=5)


@in_loop
async def test_loss_without_an_await_leaves_no_cancellation_behind(queue):
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q") as held:
            queue.lose()
            held.check()
    await assert_not_cancelled()


@in_loop
async def test_loss_in_a_generator_reaches_the_consumer_that_closes_it(queue):
    async def rows():
        async with kondctl.semaphore("q"):
            yield 1

    with pytest.raises(kondctl.Lost):
        async with contextlib.aclosing(rows()) as closed:
            async for _ in closed:
                queue.lose()
                await asyncio.sleep(PATIENCE)
    await assert_not_cancelled()


@in_loop
async def test_work_that_swallows_the_cancellation_still_gets_lost(queue):
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q"):
            queue.lose()
            with pytest.raises(asyncio.CancelledError):
                await asyncio.sleep(PATIENCE)
    await assert_not_cancelled()


@in_loop
async def test_loss_of_the_outer_claim_passes_the_inner_block(queue):
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q") as outer:
            with pytest.raises(asyncio.CancelledError) as raised:
                async with kondctl.semaphore("q"):
                    queue.lose(outer)
                    await asyncio.sleep(PATIENCE)
            raise raised.value
    assert queue.holders == 0
    await assert_not_cancelled()


@in_loop
async def test_loss_of_both_nested_claims_is_lost(queue):
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q"), kondctl.semaphore("q"):
            queue.lose()
            await asyncio.sleep(PATIENCE)
    await assert_not_cancelled()


@in_loop
async def test_loss_cancels_gathered_work(queue):
    work = asyncio.create_task(asyncio.sleep(PATIENCE))
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q"):
            queue.lose()
            await asyncio.gather(work)
    assert work.cancelled()


@in_loop
async def test_wait_for_stays_a_timeout_and_releases(queue):
    with pytest.raises(asyncio.TimeoutError):
        await asyncio.wait_for(kondctl.semaphore("q")(asyncio.sleep)(PATIENCE), 0.01)
    assert queue.holders == 0


@in_loop
async def test_timeout_at_the_moment_of_a_loss_stays_a_timeout(queue):
    with pytest.raises(TimeoutError):
        async with asyncio.timeout(None) as timeout, kondctl.semaphore("q") as held:
            queue.lose()
            assert is_lost(held)
            timeout.reschedule(0)
            await asyncio.sleep(PATIENCE)
    await assert_not_cancelled()


@in_loop
async def test_loss_passes_an_inner_timeout_and_task_group(queue):
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q"), asyncio.timeout(PATIENCE), asyncio.TaskGroup() as group:
            work = group.create_task(asyncio.sleep(PATIENCE))
            queue.lose()
    assert work.cancelled()
    await assert_not_cancelled()


@in_loop
async def test_loss_in_one_task_of_a_group_ends_the_group(queue):
    @kondctl.semaphore("q")
    async def work(loses):
        if loses:
            queue.lose(kondctl.current())
        await asyncio.sleep(PATIENCE)

    with pytest.raises(Exception, match="TaskGroup") as raised:
        async with asyncio.TaskGroup() as group:
            group.create_task(work(loses=False))
            group.create_task(work(loses=True))
    assert [type(error) for error in raised.value.exceptions] == [kondctl.Lost]
    assert queue.holders == 0


@in_loop
async def test_block_in_the_cleanup_of_a_cancelled_task_gets_lost(queue):
    asyncio.current_task().cancel()
    with pytest.raises(asyncio.CancelledError):
        await asyncio.sleep(0)
    with pytest.raises(kondctl.Lost):
        async with kondctl.semaphore("q"):
            queue.lose()
            await asyncio.sleep(PATIENCE)
