"""`current()` and other state in context variables, in the threads, tasks and processes that a function starts."""

import asyncio
import contextvars
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

import kondctl

QUOTA = kondctl.semaphore("q")


@pytest.fixture(autouse=True)
def queue(fake):
    return fake.semaphore("q", permits=5)


async def current_in_task():
    return kondctl.current()


@pytest.mark.skipif(sys.flags.thread_inherit_context, reason="the other tests of this file cover it directly")
def test_this_file_passes_if_threads_inherit_the_context_as_on_free_threaded_python():
    command = [sys.executable, "-X", "thread_inherit_context=1", "-m", "pytest", "-q", "-p", "no:cacheprovider", __file__]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("ask", [kondctl.current, lambda: asyncio.run(current_in_task())], ids=["directly", "in-a-loop"])
def test_thread_of_a_pool_has_no_claim_during_and_after_the_call_that_started_it(ask):
    with ThreadPoolExecutor(1) as pool:
        error = QUOTA(lambda: pool.submit(ask).exception())
        assert [type(error()), type(error()), type(pool.submit(ask).exception())] == [kondctl.UsageError] * 3


def test_decorated_function_in_a_thread_of_a_pool_has_its_own_claim():
    @QUOTA
    def outer():
        with ThreadPoolExecutor(1) as pool:
            return kondctl.current().token, pool.submit(QUOTA(lambda: kondctl.current().token)).result()

    first, second = outer()
    assert first < second


def test_tasks_and_threads_that_are_given_the_context_have_the_claim():
    @QUOTA
    async def work():
        with ThreadPoolExecutor(1) as pool:
            copied = pool.submit(contextvars.copy_context().run, kondctl.current).result()
        return {kondctl.current(), copied, await asyncio.to_thread(kondctl.current), await asyncio.create_task(current_in_task())}

    assert len(asyncio.run(work())) == 1


@pytest.mark.parametrize("hold", [lambda work: QUOTA(work)(), QUOTA.lead_async], ids=["decorator", "lead"])
def test_task_that_outlives_the_function_has_no_claim(hold):
    async def main():
        has_returned = asyncio.Event()

        async def later():
            await has_returned.wait()
            return kondctl.current()

        async def start():
            return [asyncio.create_task(later())]

        (task,) = await hold(start)
        has_returned.set()
        await task

    with pytest.raises(kondctl.UsageError, match="has returned"):
        asyncio.run(main())


def test_context_that_outlives_the_function_has_no_claim():
    with pytest.raises(kondctl.UsageError, match="has returned"):
        QUOTA(contextvars.copy_context)().run(kondctl.current)


@pytest.mark.skipif(not hasattr(os, "fork"), reason="forks")
@pytest.mark.filterwarnings("ignore:.*multi-threaded")
def test_forked_worker_has_no_claim():
    @QUOTA
    def work():
        if worker := os.fork():
            return os.waitstatus_to_exitcode(os.waitpid(worker, 0)[1])
        try:
            kondctl.current()
        finally:
            os._exit(7 if isinstance(sys.exception(), kondctl.UsageError) else 0)

    assert work() == 7


def test_thread_does_not_release_a_block_of_the_thread_that_started_it(queue):
    for _ in range(2):
        QUOTA.__enter__()
    with ThreadPoolExecutor(1) as pool:
        assert isinstance(pool.submit(QUOTA.__exit__, None, None, None).exception(), kondctl.UsageError)
    assert queue.holders == 2
    for _ in range(2):
        QUOTA.__exit__(None, None, None)
