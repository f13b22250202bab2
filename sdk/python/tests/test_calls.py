"""Key functions, `all_of` and `lead` with wrong input, and the words of errors."""

import asyncio
import contextlib
import enum

import pytest
from same_rules import enter

import kondctl
from kondctl._errors import error_for


class Tenant(enum.Enum):
    ACME = "acme"


@pytest.mark.parametrize(
    ("key", "expected"),
    [
        (lambda tenant: tenant, "a"),
        (lambda rows, tenant: f"{tenant}{rows}", "a3"),
        (lambda tenant, *_, **__: tenant, "a"),
        (lambda _self, first, *_, **__: first, "a"),
        (lambda region: region, "eu"),
        (lambda tenant, other="x": other, "x"),
        (lambda *_, **__: Tenant.ACME, "acme"),
        (lambda rows: rows, "3"),
    ],
)
def test_key_function_gets_the_arguments_however_they_are_passed(fake, key, expected):
    fake.semaphore("q", permits=1, per_key=1)

    class Client:
        @kondctl.semaphore("q", key=key)
        def sync(self, tenant, rows=3, **more):
            return kondctl.semaphore("q").status().holders[0].key

    assert Client().sync("a", region="eu") == Client().sync(region="eu", rows=3, tenant="a") == expected


@pytest.mark.parametrize(
    ("key", "words"),
    [
        (lambda tenant: None, "returned None"),
        (lambda tenant: {}[tenant], "raised KeyError: 'a'"),
        (lambda tenant: "", "returned '': key is empty"),
        (lambda tenant: True, "not bool"),
        (lambda tenant: (1, 2), "not tuple"),
        (lambda one, two: one, "raised TypeError"),
    ],
)
@pytest.mark.parametrize("kind", [kondctl.semaphore, kondctl.once, kondctl.rate_limit])
def test_key_function_that_gives_no_key_names_the_cause(fake, kind, key, words):
    @kind("q", key=key)
    async def sync(tenant):
        pytest.fail("nothing is held")

    with pytest.raises(kondctl.UsageError, match=f"q: the key function of .*sync.*{words}"):
        asyncio.run(sync("a"))


@pytest.mark.parametrize("kind", [kondctl.semaphore, kondctl.once, kondctl.rate_limit])
def test_block_refuses_a_key_function(fake, kind):
    with pytest.raises(kondctl.UsageError, match="only a decorator"):
        enter(kind("q", key=lambda tenant: tenant))


def test_rate_has_a_bucket_for_each_key_of_its_function(fake):
    fake.rate_limit("r", limit=100, burst=100, per="1h", per_key=1)
    call = kondctl.rate_limit("r", key=lambda tenant: tenant, blocking=False)(lambda tenant: tenant)
    assert (call("a"), call("b")) == ("a", "b")
    with pytest.raises(kondctl.Busy):
        call("a")


@pytest.mark.parametrize(
    ("parts", "words"),
    [
        ([], "at least one"),
        ([kondctl.semaphore("q", key="a"), kondctl.semaphore("q", key="b")], "semaphore q is named twice"),
        ([kondctl.all_of(kondctl.lease("a"), kondctl.lease("b")), kondctl.lease("b")], "lease b is named twice"),
        ([kondctl.once("a"), kondctl.once("b")], "only one Once"),
        ([kondctl.lease("a", namespace="x"), kondctl.lease("b")], "NAMESPACE/NAME"),
        ([kondctl.lease("a", context="x"), kondctl.lease("b", context="y")], "same `context`"),
        ([kondctl.lease("a", holder="x"), kondctl.lease("b", holder="y")], "different holders"),
    ],
)
def test_all_of_refuses_parts_that_cannot_be_held_together(parts, words):
    with pytest.raises(kondctl.UsageError, match=words):
        kondctl.all_of(*parts)


def test_all_of_has_the_shortest_timeout_of_its_parts_and_gives_back_what_it_has(fake):
    first = fake.lease("a")
    fake.semaphore("q", permits=0)
    with pytest.raises(kondctl.Timeout):
        enter(kondctl.all_of(kondctl.lease("a", timeout="1h"), kondctl.semaphore("q", timeout=0.01)))
    assert first.holders == 0


def test_lead_ends_with_an_error_of_the_work_also_if_that_is_the_loss_of_another_claim(fake):
    leader, other = fake.lease("leader"), fake.lease("other")

    def work():
        with kondctl.lease("other"):
            other.lose()

    with pytest.raises(kondctl.Lost, match="lease other"):
        kondctl.lease("leader").lead(work)
    assert leader.holders == 0


def test_lead_refuses_work_that_it_cannot_call_before_it_waits(fake):
    with pytest.raises(TypeError, match="missing"):
        kondctl.lease("absent").lead(lambda held, more: None)
    with pytest.raises(kondctl.NotFound):
        kondctl.lease("absent").lead(lambda: None)


def test_lead_async_names_work_that_is_not_async_and_takes_a_function_that_returns_a_coroutine(fake):
    leader, lease = fake.lease("leader"), kondctl.lease("leader")
    with pytest.raises(TypeError, match=r"is not async.*lead\(\), in a thread"):
        asyncio.run(lease.lead_async(lambda: None))
    assert leader.holders == 0
    assert asyncio.run(lease.lead_async(lambda: asyncio.sleep(0, "done"))) == "done"


@pytest.mark.parametrize(
    ("said", "expected"),
    [
        ("lease l is not available now (--wait waits for it)", "lease l is not available now (`blocking=True` waits for it)"),
        ("--stop-grace must be at most 1h (see --help)", "`stop_grace` must be at most 1h"),
        ('--key "a --ttl \\" --ttl" is wrong', '`key` "a --ttl \\" --ttl" is wrong'),
        ("`kondctl lease release l --holder x` releases it", "`kondctl lease release l --holder x` releases it"),
        ("--permits-max, --colour, a--ttl", "--permits-max, --colour, a--ttl"),
    ],
)
def test_errors_name_arguments_in_place_of_flags(said, expected):
    assert str(error_for(2, said)) == expected


def test_lead_stops_work_that_swallows_every_exception(fake):
    leader, runs = fake.lease("leader"), []

    def work(held):
        while len(set(runs)) < 2 and len(runs) < 10:
            with contextlib.suppress(Exception):
                runs.append(held.token)
                if len(runs) == 1:
                    leader.lose()
                held.sleep(0)

    kondctl.lease("leader").lead(work)
    assert runs[0] == runs[1] < runs[2]


def test_loss_after_a_handled_failure_of_a_task_group_is_still_a_loss(fake):
    leader = fake.lease("leader")

    async def fail():
        raise KeyError

    async def work():
        async with kondctl.lease("leader"):
            with contextlib.suppress(Exception):
                async with asyncio.TaskGroup() as group:
                    group.create_task(fail())
            leader.lose()
            await asyncio.sleep(60)

    with pytest.raises(kondctl.Lost):
        asyncio.run(work())


def test_task_that_cleans_up_after_a_cancellation_stays_cancelled_if_it_then_loses_the_claim(fake):
    leader = fake.lease("leader")

    async def work():
        async with kondctl.lease("leader"):
            try:
                asyncio.current_task().cancel()
                await asyncio.sleep(60)
            finally:
                leader.lose()
                await asyncio.sleep(60)

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(work())


def test_task_that_waits_for_the_lock_of_its_creator_gets_a_warning(fake, caplog):
    fake.lease("l")

    async def nest():
        async with kondctl.lease("l"):
            await asyncio.gather(kondctl.lease("l").acquire_async(timeout=0.01))

    with pytest.raises(kondctl.Timeout):
        asyncio.run(nest())
    assert "the task that has started it" in caplog.text
