"""Blocks and decorators: which claim each one releases, and which exception leaves it."""

import asyncio
import contextlib
import contextvars
import gc
import inspect
from concurrent.futures import ThreadPoolExecutor

import pytest
from same_rules import is_lost

import kondctl


def in_new_thread(function, *args):
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(function, *args).result()


@pytest.fixture
def queue(fake):
    return fake.semaphore("q", permits=5)


def test_nested_blocks_of_one_object_release_their_own_claims(queue):
    claim = kondctl.semaphore("q")
    with claim as outer:
        with claim as inner:
            pass
        assert (is_lost(outer), is_lost(inner)) == (False, True)


def test_generators_release_their_own_claims_in_any_order_and_thread(queue):
    claim = kondctl.semaphore("q")

    def dependency():
        with claim as held:
            yield held

    generators = [dependency() for _ in range(3)]
    helds = [next(generator) for generator in generators]
    next(generators[0], None)
    assert [is_lost(held) for held in helds] == [True, False, False]
    in_new_thread(next, generators[1], None)
    assert [is_lost(held) for held in helds] == [True, True, False]


class Wrapper:
    def __init__(self, claim):
        self.claim = claim

    def __enter__(self):
        return self.claim.__enter__()

    def __exit__(self, *error):
        return self.claim.__exit__(*error)


class WrapperWithMethods(Wrapper):
    def acquire(self):
        return super().__enter__()

    def release(self):
        super().__exit__(None, None, None)

    def __enter__(self):
        return self.acquire()

    def __exit__(self, *_):
        self.release()


@contextlib.contextmanager
def by_generator(claim):
    with claim as held:
        yield held


def test_function_that_makes_a_context_manager_of_a_generator_cannot_be_decorated(queue):
    def work():
        yield

    async def async_work():
        yield

    for function in (contextlib.contextmanager(work), contextlib.asynccontextmanager(async_work)):
        with pytest.raises(TypeError, match="after the claim is released"):
            kondctl.semaphore("q")(function)()
    assert kondctl.semaphore("q")(contextlib.nullcontext)(7).enter_result == 7


WRAPPERS = [lambda claim: claim, Wrapper, WrapperWithMethods, by_generator]


@pytest.mark.parametrize("wrap", WRAPPERS)
def test_exit_stack_releases_its_own_claims_in_a_thread_that_has_served_another(queue, wrap):
    claim = kondctl.semaphore("q")
    first, second = contextlib.ExitStack(), contextlib.ExitStack()
    with ThreadPoolExecutor(1) as thread, claim as outer:
        helds = [first.enter_context(wrap(claim)), first.enter_context(wrap(claim))]
        helds += [thread.submit(second.enter_context, wrap(claim)).result(), outer]
        thread.submit(first.pop_all().close).result()
        assert [is_lost(held) for held in helds] == [True, True, False, False]
        second.close()
        assert [is_lost(held) for held in helds] == [True, True, True, False]


def test_async_exit_stack_releases_its_own_claim_in_another_task(queue):
    async def main():
        claim = kondctl.semaphore("q")
        first, second = contextlib.AsyncExitStack(), contextlib.AsyncExitStack()
        helds = [await asyncio.create_task(first.enter_async_context(claim)), await second.enter_async_context(claim)]
        await first.aclose()
        assert [is_lost(held) for held in helds] == [True, False]
        await second.aclose()

    asyncio.run(main())


def test_wrapper_in_a_generator_releases_its_own_claim(queue):
    claim = kondctl.semaphore("q")
    requests = [by_generator(Wrapper(claim)) for _ in range(2)]
    helds = [request.__enter__() for request in requests]
    requests[0].__exit__(None, None, None)
    assert [is_lost(held) for held in helds] == [True, False]


def test_block_that_is_entered_by_hand_belongs_to_its_context(queue):
    """This function plays a worker thread of anyio, which runs each call in a new context."""
    claim = kondctl.semaphore("q")
    contexts = [contextvars.Context(), contextvars.Context()]
    helds = [contexts[0].run(claim.__enter__), contexts[1].run(claim.__enter__)]
    with pytest.raises(kondctl.UsageError, match="2 blocks are open"):
        contextvars.Context().run(claim.__exit__, None, None, None)
    contexts[0].run(WrapperWithMethods(claim).release)
    assert [is_lost(held) for held in helds] == [True, False]
    in_new_thread(claim.__exit__, None, None, None)
    assert queue.holders == 0


def test_pushed_block_is_released_only_where_it_was_entered(queue):
    claim = kondctl.semaphore("q")
    other = WrapperWithMethods(claim).acquire()
    with contextlib.ExitStack() as stack:
        held = claim.__enter__()
        stack.push(claim)
    assert (is_lost(other), is_lost(held)) == (False, True)
    in_new_thread(claim.__enter__)
    stack.push(claim)
    with pytest.raises(kondctl.UsageError, match="2 blocks are open"):
        stack.close()


def test_generator_that_is_dropped_leaves_its_block(queue):
    def parts():
        with kondctl.semaphore("q"):
            yield

    next(parts())
    assert queue.holders == 0


def test_generator_in_a_collected_cycle_holds_its_claim_during_its_cleanup(queue):
    holders = []

    def parts(_cycle):
        with kondctl.semaphore("q"):
            try:
                yield
            finally:
                holders.append(queue.holders)

    cycle = []
    cycle.append(parts(cycle))
    next(cycle[0])
    del cycle
    gc.collect()
    assert holders == [1]


def test_exit_that_was_only_looked_at_releases_nothing(queue):
    claim = kondctl.semaphore("q")
    leave = claim.__exit__
    claim.__enter__()
    del leave
    assert queue.holders == 1


@pytest.mark.parametrize("wrap", [*WRAPPERS, lambda claim: by_generator(by_generator(claim))])
def test_block_that_nothing_refers_to_stays_held(queue, wrap):
    contextlib.ExitStack().enter_context(wrap(kondctl.semaphore("q")))
    gc.collect()
    assert queue.holders == 1


def test_async_block_that_nothing_refers_to_stays_held(queue):
    @contextlib.asynccontextmanager
    async def lead():
        async with kondctl.semaphore("q"):
            yield

    async def main():
        await contextlib.AsyncExitStack().enter_async_context(lead())
        gc.collect()
        for _ in range(5):  # asyncio closes a generator in a task
            await asyncio.sleep(0)
        assert queue.holders == 1

    asyncio.run(main())


@pytest.mark.parametrize(
    ("outer", "inner", "warns"),
    [
        (kondctl.lease("l"), kondctl.lease("l", timeout=0.001), True),
        (kondctl.rwlock("l", mode="read"), kondctl.rwlock("l", timeout=0.001), True),
        (kondctl.once("l", key="a"), kondctl.once("l", key="a", timeout=0.001), True),
        (kondctl.lease("l"), kondctl.lease("l", blocking=False), False),
        (kondctl.lease("l"), kondctl.rwlock("l"), False),
        (kondctl.rwlock("l", mode="read"), kondctl.rwlock("l", mode="read"), False),
    ],
)
def test_block_that_waits_for_the_block_around_it_gets_a_warning(fake, caplog, outer, inner, warns):
    for create in (fake.lease, fake.rwlock, fake.once):
        create("l")

    def try_inner():
        with contextlib.suppress(kondctl.Timeout, kondctl.Busy), inner:
            pass

    with contextlib.suppress(KeyError), outer:
        in_new_thread(try_inner)
        assert not caplog.messages
        try_inner()
        raise KeyError  # so the Once is not done
    try_inner()
    assert caplog.text.count("waits for ever") == warns


def test_once_with_the_key_none_gets_a_warning(caplog):
    without = kondctl.once("o")
    assert not caplog.messages
    assert kondctl.once("o", key=None)._command == without._command
    assert "key is None" in caplog.text


def test_loss_is_raised_on_leaving_without_a_check(queue):
    with pytest.raises(kondctl.Lost), kondctl.semaphore("q"):
        queue.lose()


def test_exception_of_the_work_wins_over_a_loss_which_is_logged(queue, caplog):
    with pytest.raises(KeyError), kondctl.semaphore("q"):
        queue.lose()
        raise KeyError
    assert [(record.levelname, "the claim is lost" in record.message) for record in caplog.records] == [("WARNING", True)]


def test_decorated_function_keeps_its_signature_and_finds_its_claim(queue):
    @kondctl.semaphore("q", permits=2)
    def work(part, *, times=1):
        return part * times, kondctl.current().units, queue.holders

    assert (work.__name__, str(inspect.signature(work)), queue.holders) == ("work", "(part, *, times=1)", 0)
    assert work("a", times=2) == ("aa", 2, 1)
    with pytest.raises(kondctl.UsageError, match="decorated"):
        kondctl.current()


def test_functions_that_work_after_their_return_are_refused(fake):
    fake.once("o")
    once = kondctl.once("o")

    def generator():
        yield

    async def async_generator():
        yield

    async def coroutine():
        pass

    for function in (generator, async_generator):
        with pytest.raises(TypeError, match="after the claim is released"):
            once(function)
    for function in (generator, async_generator, coroutine):
        with pytest.raises(TypeError, match="after the claim is released"):
            once(lambda hidden: hidden())(function)
    assert once(lambda: "ran")() == "ran"


def test_already_done_of_inner_work_is_no_success_of_the_outer(fake):
    fake.once("inner")
    fake.once("outer")
    kondctl.once("inner")(lambda: None)()

    @kondctl.once("outer")
    def outer():
        with kondctl.once("inner"):
            pass

    for _ in range(2):
        with pytest.raises(kondctl.AlreadyDone, match="inner"):
            outer()
