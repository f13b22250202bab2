"""Blocks and decorators: which claim each one releases, and which exception leaves it."""

import contextlib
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


def test_exit_stack_ends_in_another_thread_only_if_its_claim_is_known(queue):
    claim = kondctl.semaphore("q")
    stack = contextlib.ExitStack()
    stack.enter_context(claim)
    in_new_thread(stack.close)
    assert queue.holders == 0
    stack.enter_context(claim)
    with claim, pytest.raises(kondctl.UsageError, match="2 blocks are open"):
        in_new_thread(stack.close)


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
