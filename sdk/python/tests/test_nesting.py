"""A block inside a block of the same object."""

import asyncio
import contextlib
import contextvars
import threading

import pytest

import kondctl

LOCK = kondctl.semaphore("s", timeout=5)


def by_statement(inner):
    with LOCK:
        inner()


@LOCK
def by_decorator(inner):
    inner()


@contextlib.contextmanager
def wrapped():
    with LOCK:
        yield


def by_wrapper(inner):
    with wrapped():
        inner()


@pytest.mark.parametrize("hold", [by_statement, by_decorator, by_wrapper])
def test_block_fails_at_once_if_its_callers_leave_no_room(fake, hold):
    queue = fake.semaphore("s", permits=2)
    seen = []
    hold(lambda: hold(lambda: seen.append(queue.holders)))
    with pytest.raises(kondctl.Timeout, match="its own caller holds"):
        hold(lambda: hold(lambda: hold(lambda: seen.append(queue.holders))))
    assert (seen, queue.holders, queue.waiting) == ([2], 0, 0)


def test_task_does_not_wait_for_itself(fake):
    fake.lease("l")

    async def main():
        async with kondctl.lease("l"), kondctl.lease("l"):
            pass

    with pytest.raises(kondctl.UsageError, match="its own caller holds"):
        asyncio.run(asyncio.wait_for(main(), 5))


def test_block_waits_for_one_that_another_thread_will_end(fake):
    queue = fake.semaphore("s", permits=1)
    stack = contextlib.ExitStack()
    stack.enter_context(LOCK)
    threading.Timer(0.05, stack.close).start()
    with LOCK:
        assert queue.holders == 1


def test_requests_of_one_worker_thread_wait_for_each_other(fake):
    queue = fake.semaphore("s", permits=1)
    first, second = wrapped(), wrapped()

    def serve(*calls):
        for call in calls:
            contextvars.Context().run(call)

    serve(first.__enter__, threading.Timer(0.05, first.__exit__, (None, None, None)).start, second.__enter__)
    assert queue.holders == 1
    second.__exit__(None, None, None)
