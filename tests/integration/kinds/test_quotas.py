"""Rates for keys, pauses, overrides, turns, rotation and parallel runs, by their objects."""
from __future__ import annotations

import itertools
import re
from collections import Counter, defaultdict
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from harness.checks import ready, refused
from harness.credentials import until_access, user
from harness.jobs import Jobs, job
from harness.kinds import ONCE, POOL, RATE_LIMIT, SEMAPHORE, phase
from harness.pages import commands_of, first_block
from harness.primitive import Primitive, holders_over_time, one_at_a_time
from harness.transitions import History, watched
from harness.world import ROOT, Operator, World, create_all, wait_for

Object = dict[str, Any]
ACTIVE_KEYS = 1400
OVERRIDES = 1000
SLOW = {"per": "744h"}  # no unit comes back during a test


def granted_at(status: Object) -> datetime:
    return datetime.fromisoformat(status["grantedAt"])


def grants(history: History) -> list[Object]:
    """In the order of their tokens. The operator deletes used claims, so only a watch sees them all."""
    by_name = {one["metadata"]["name"]: one for _, _, one in list(history.events) if phase(one) == "Granted"}
    return sorted(by_name.values(), key=lambda one: one["status"]["token"])


def until_grants(history: History, number: int) -> None:
    states = lambda: Counter(phase(one) for one in {one["metadata"]["name"]: one for _, _, one in list(history.events)}.values())
    wait_for(lambda: f"{number} grants: {states()}", lambda: history.error or len(grants(history)) >= number, 180, 0.2)
    assert not history.error, f"the watch of the claims: {history.error}"


def answer(primitive: Primitive, claim: str, wanted: str, why: str = "", **spec: Any) -> Object:
    primitive.ask(claim, **spec)
    return primitive.until(claim, wanted, why)


def message(status: Object) -> str:
    return status["conditions"][0]["message"]


def until_warning(primitive: Primitive, why: str) -> None:
    events = lambda: [(one["type"], one["reason"]) for one in primitive.api.list(primitive.ns, "events")]
    wait_for(lambda: f"the Warning {why}: {events()}", lambda: ("Warning", why) in events())


def succeed(once: Primitive, *claims: str) -> None:
    for claim in claims:
        once.until(claim, "Granted")
        once.api.patch(once.ns, ONCE.claim_plural, claim, {"spec": {"outcome": "Succeeded"}})
    for claim in claims:
        once.until(claim, "Finished", "Succeeded")


def overrides(**permits: int) -> list[Object]:
    return [{"key": key, "permits": number} for key, number in permits.items()]


@pytest.mark.main
def test_the_quota_of_the_manual_works_as_typed_by_a_workload(world: World, ns: str, operator: Operator) -> None:
    page = (ROOT / "docs/kinds/ratelimit.md").read_text()
    world.kubectl("apply", "-n", ns, "-f", "-", input=first_block(page, "yaml"))
    world.kubectl("create", "rolebinding", "user", "-n", ns, "--clusterrole=konductor-user", f"--user={ns}")
    until_access(world, ns, ns, "create", "ratelimitclaims.sync.konductor.io")
    kubeconfig = user(world, ns)
    world.run("kubectl", "--kubeconfig", str(kubeconfig), "config", "set-context", "--current", f"--namespace={ns}")
    (world.dir / "ask").write_text("#!/bin/sh\necho asked\n")
    (world.dir / "ask").chmod(0o755)

    def types(command: str, config: Path = kubeconfig) -> str:
        environment = {"KUBECONFIG": str(config), "KONDUCTOR_PLUGIN_DIR": str(world.plugins)}
        return world.run("bash", "-c", f"cd {world.dir} && {command}", env=environment).stdout

    call, charge, pause, *others = commands_of(page)
    assert types(call) == "asked\n"
    requests, tokens, daily = (Primitive(world, ns, RATE_LIMIT, name) for name in ("llm", "llm-tokens", "llm-daily"))
    assert [one.get()["status"]["state"]["used"] for one in (requests, tokens, daily)] == [1, 2000, 1]
    assert types(charge) == f"accepted by ratelimit {ns}/llm-tokens: charge 700\n"
    types(pause)
    requests.shows(phase="Paused")
    requests.kondctl("take", expect=3)
    end, = (command for command in others if re.search(r"maxPause.:null", command))
    types(f"{end} -n {ns}", world.kubeconfig)
    assert types(f"timeout 20 {call}") == "asked\n"


@pytest.mark.main
def test_a_used_up_key_blocks_no_other_and_the_total_holds_also_for_a_new_operator(world: World, ns: str, operator: Operator) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=4, burst=4, perKey={"limit": 2, "burst": 2}, **SLOW)
    answer(rate, "a1", "Granted", key="a", count=2)
    answer(rate, "a2", "Pending", "KeyThrottled", key="a")
    answer(rate, "large", "Pending", "ExceedsLimit", key="b", count=3)
    answer(rate, "b1", "Granted", key="b")
    operator.kill()
    operator.start()
    answer(rate, "a3", "Denied", key="a", wait=False)
    answer(rate, "c1", "Granted", key="c")
    answer(rate, "d1", "Pending", "Throttled", key="d")
    rate.until("a2", "Pending", "KeyThrottled")


def test_the_key_of_a_job_counts_for_a_rate_with_keys_and_is_left_out_for_one_without(world: World, ns: str, operator: Operator) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=9, burst=9, perKey={"limit": 1}, **SLOW)
    Primitive(world, ns, RATE_LIMIT, "plain").create(limit=9, burst=9)
    Primitive(world, ns, SEMAPHORE, "keyed").create(perKey={})
    jobs = Jobs(world, ns)
    by_rate, key = {"sync.konductor.io/ratelimit": "q"}, "sync.konductor.io/key"
    with world.operator("jobs", log_name="jobs.log"):
        jobs.create(job("first", by_rate, {key: "a"}))
        jobs.pod("first")
        jobs.create(job("again", by_rate, {key: "a"}))
        rate.shows(waiting=1)
        jobs.create(job("other", by_rate, {key: "b"}),
                    job("mixed", {"sync.konductor.io/ratelimit": "plain", "sync.konductor.io/semaphore": "keyed"}, {key: "a"}))
        jobs.pod("other")
        jobs.pod("mixed")
        assert "again" not in jobs.running()


@pytest.mark.waits
def test_a_pause_is_never_shortened_and_ends_by_itself_without_a_burst(world: World, ns: str, operator: Operator) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=5, burst=10, maxPause="1m")
    with watched(world, ns, RATE_LIMIT.claim_plural) as history:
        end = granted_at(answer(rate, "long", "Granted", pause="6s")) + timedelta(seconds=6)
        answer(rate, "short", "Granted", pause="1ms")
        rate.shows(phase="Paused")
        for claim in "abc":
            rate.ask(claim)
        operator.kill()
        operator.start()
        until_grants(history, 5)
    for number, one in enumerate(grants(history)[2:]):
        assert (granted_at(one["status"]) - end).total_seconds() >= number / 5 - 0.001, (end, one["status"])
    rate.shows(phase="Ready")
    assert "pausedUntil" not in rate.get()["status"]


def test_the_pause_of_a_key_stops_no_other_and_ends_when_max_pause_is_removed(world: World, ns: str, operator: Operator) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=100, burst=10, perKey={"limit": 100}, maxPause="1h")
    answer(rate, "pause", "Granted", key="a", pause="1h")
    answer(rate, "a", "Pending", "KeyPaused", key="a")
    answer(rate, "b", "Granted", key="b")
    rate.edit(maxPause=None)
    rate.until("a", "Granted")
    rate.edit(maxPause="1h")
    answer(rate, "later", "Granted", key="a")


@pytest.mark.main
def test_an_override_gives_a_key_more_or_pauses_it(world: World, ns: str, operator: Operator) -> None:
    sync = Primitive(world, ns, SEMAPHORE).create(permits=9, perKey={"overrides": overrides(large=2, off=0)})
    answer(sync, "off", "Pending", "KeyPaused", key="off")
    for claim, key in (("large-1", "large"), ("large-2", "large"), ("plain-1", "plain")):
        answer(sync, claim, "Granted", key=key)
    answer(sync, "large-3", "Pending", "KeyBusy", key="large")
    answer(sync, "plain-2", "Pending", "KeyBusy", key="plain")
    sync.edit(perKey={"overrides": overrides(large=3, plain=0)})
    sync.until("off", "Granted")
    sync.until("large-3", "Granted")
    sync.until("plain-2", "Pending", "KeyPaused")
    sync.until("plain-1", "Granted")


@pytest.mark.parametrize(("order", "expected"), [("Age", "urgent a1 a2 a3 b1 b2 c1"), ("Turns", "urgent b1 c1 a1 b2 a2 a3")], ids=["Age", "Turns"])
def test_keys_take_turns_within_a_priority_also_for_a_new_operator(world: World, ns: str, operator: Operator, order: str, expected: str) -> None:
    sync = Primitive(world, ns, SEMAPHORE).create(permits=0, perKey={"order": order})
    with watched(world, ns, SEMAPHORE.claim_plural) as history:
        for claim in ("a1", "a2", "a3", "b1", "b2", "c1"):
            sync.ask(claim, key=claim[0])
        sync.ask("urgent", key="a", priority=1)
        sync.shows(waiting=7)
        sync.edit(permits=1)
        for claim in expected.split():
            sync.until(claim, "Granted")
            if claim == "c1":
                operator.kill()
                operator.start()
            sync.release(claim)
        until_grants(history, 7)
    assert holders_over_time(history.events, one_at_a_time) == expected.split()


def test_the_key_with_the_fewest_permits_is_next_and_a_large_claim_stays_first(world: World, ns: str, operator: Operator) -> None:
    sync = Primitive(world, ns, SEMAPHORE).create(permits=4, perKey={"permits": 8, "order": "Turns"})
    for claim in ("long-1", "long-2", "short-1", "short-2"):
        answer(sync, claim, "Granted", key=claim.split("-")[0])
    answer(sync, "long-large", "Pending", "Waiting", key="long", permits=3)
    for claim in ("short-3", "short-4"):
        answer(sync, claim, "Pending", "Waiting", key="short")
    sync.release("short-1")
    sync.until("short-3", "Granted")  # although its key was served last
    shown = sync.kondctl("status").stdout
    assert shown.index("long-large") < shown.index("short-4"), "both keys hold two permits, so the turns decide"

    sync.release("long-1")
    sync.shows(available=1)
    operator.kill()
    operator.start()
    sync.release("short-2", "short-3")
    sync.until("long-large", "Granted")  # although the other key holds nothing now
    sync.until("short-4", "Pending")


def test_a_rotating_pool_gives_the_next_free_item_also_after_a_crash(world: World, ns: str, operator: Operator) -> None:
    pool = Primitive(world, ns, POOL).create(items=["a", "b", "c"])
    names = (f"try-{number}" for number in itertools.count())

    def borrow() -> str:
        claim = next(names)
        item = answer(pool, claim, "Granted")["given"]
        pool.release(claim)
        return item

    assert borrow() + borrow() == "aa"
    pool.kondctl("set", "--order", "rotate")
    wait_for("the operator has the order", lambda: pool.get()["status"]["observedGeneration"] == 2)
    assert borrow() == "a"
    assert answer(pool, "kept", "Granted")["given"] == "b"
    operator.kill()
    operator.start()
    assert borrow() + borrow() + borrow() == "cac"


@pytest.mark.main
def test_keys_of_a_once_run_side_by_side_report_in_any_order_and_are_reset_alone(world: World, ns: str, operator: Operator) -> None:
    once = Primitive(world, ns, ONCE).create(parallel=2)
    answer(once, "a", "Granted", key="a")
    answer(once, "a-twice", "Pending", "KeyBusy", key="a")
    answer(once, "b", "Granted", key="b")
    answer(once, "c", "Pending", "Waiting", key="c")
    succeed(once, "b", "c")
    operator.kill()
    operator.start()
    succeed(once, "a")  # with the lowest token
    once.until("a-twice", "Denied", "DoneAlready")

    once.edit(resets=[{"key": key, "since": "2026-01-01T00:00:00Z"} for key in ("a", "never")])
    once.shows(successes=2)
    until_warning(once, "NothingToReset")
    answer(once, "b-again", "Denied", "DoneAlready", key="b")
    once.ask("a-again", key="a")
    succeed(once, "a-again")
    answer(once, "a-at-last", "Denied", "DoneAlready", key="a")


def migrate(once: Primitive, tenants: range, replica: str) -> None:
    for tenant in tenants:
        once.ask(f"{replica}-{tenant}", key=f"tenant-{tenant}@v42")
    succeed(once, *(f"{replica}-{tenant}" for tenant in tenants))


@pytest.mark.long
def test_the_next_replica_migrates_none_of_105_tenants(world: World, ns: str, operator: Operator) -> None:
    once = Primitive(world, ns, ONCE).create()
    migrate(once, range(105), "first")
    once.shows(successes=105)
    assert [one["key"] for one in once.get()["status"]["state"]["successes"]] == [f"tenant-{tenant}@v42" for tenant in range(5, 105)]
    assert not once.kondctl("run", "--key", "tenant-0@v42", "--", "echo", "it runs").stdout
    for tenant in range(20):
        answer(once, f"second-{tenant}", "Denied", "DoneAlready", key=f"tenant-{tenant}@v42")


def test_the_api_server_refuses_bad_specs_with_their_cause(world: World, ns: str) -> None:
    many = overrides(**{f"k{number}": 1 for number in range(OVERRIDES + 1)})
    for kind, spec, cause in (
            (SEMAPHORE, {"perKey": {"overrides": overrides(a=1) + overrides(a=0)}}, 'overrides[1]: Duplicate value'),
            (SEMAPHORE, {"perKey": {"overrides": many}}, f"at most {OVERRIDES} items"),
            (SEMAPHORE, {"permits": 2, "perKey": {"overrides": overrides(a=3)}}, "an override in perKey.overrides is above permits"),
            (SEMAPHORE, {"perKey": {"overrides": overrides(a=-1)}}, "greater than or equal to 0"),
            (SEMAPHORE, {"perKey": {"order": "Random"}}, '"Age", "Turns"'),
            (POOL, {"order": "Random"}, '"First", "Rotate"'),
            (RATE_LIMIT, {"limit": 2, "perKey": {"limit": 3}}, "perKey.limit is above limit"),
            (RATE_LIMIT, {"perKey": {"limit": 3, "burst": 2}}, "perKey.burst is above burst"),
            (RATE_LIMIT, {"perKey": {}}, "perKey.limit: Required"),
            (RATE_LIMIT, {"maxPause": "0s"}, "maxPause is a duration from 1s"),
            (ONCE, {"parallel": 0}, "spec.parallel in body should be greater than or equal to 1"),
            (ONCE, {"parallel": 101}, "spec.parallel in body should be less than or equal to 100"),
            (ONCE, {"resets": [{"key": "a", "since": "2026-01-01T00:00:00Z"}] * 101}, "at most 100 items")):
        refused(Primitive(world, ns, kind).try_to_create(**spec), cause, cause)
    assert Primitive(world, ns, SEMAPHORE).try_to_create(perKey={"overrides": many[:OVERRIDES]})[0] == 201
    for pause in ("0s", "-1s", "30"):
        claim = RATE_LIMIT.claim("pause", "q", pause=pause)
        refused(world.api.request("POST", world.api.path(ns, RATE_LIMIT.claim_plural), claim, expect_ok=False), "pause is a duration from 1ms", pause)


def test_the_operator_denies_claims_that_do_not_fit_the_rate_with_their_cause(world: World, ns: str, operator: Operator) -> None:
    plain = Primitive(world, ns, RATE_LIMIT, "plain").create()
    keyed = Primitive(world, ns, RATE_LIMIT, "keyed").create(perKey={"limit": 1}, maxPause="1m")
    assert "no perKey" in message(answer(plain, "with-key", "Denied", "KeyUnexpected", key="a"))
    assert "needs a key" in message(answer(keyed, "without-key", "Denied", "KeyMissing"))
    assert "spec.maxPause" in message(answer(plain, "pause", "Denied", "PauseNotAllowed", pause="1s"))
    assert "at most 1m" in message(answer(keyed, "long-pause", "Denied", "PauseTooLong", pause="61s"))
    answer(plain, "right", "Granted", wait=False)
    answer(keyed, "right-key", "Granted", key="a", wait=False)


def test_the_total_may_be_lowered_below_the_limit_of_a_key_and_holds(world: World, ns: str, operator: Operator) -> None:
    sync = Primitive(world, ns, SEMAPHORE).create(permits=5, perKey={"overrides": overrides(a=5)})
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=5, burst=5, perKey={"limit": 5, "burst": 5}, **SLOW)
    sync.edit(permits=3)
    rate.edit(limit=3, burst=1)
    for one, raised, waits in ((sync, {"overrides": overrides(a=6)}, "Waiting"), (rate, {"limit": 6}, "Throttled")):
        world.kubectl("scale", "-n", ns, f"{one.kind.word}/q", "--replicas=1")
        wait_for("a condition says so", lambda one=one: "is above" in ready(one.get()).get("message", "") and one.get()["status"]["observedGeneration"] == 3)
        refused(world.api.patch(ns, one.kind.plural, "q", {"spec": {"perKey": raised}}, expect_ok=False), "is above")
        answer(one, "first", "Granted", key="a")
        answer(one, "second", "Pending", waits, key="a")
    sync.edit(perKey={"overrides": overrides(a=5, b=0)})


@pytest.mark.long
def test_new_keys_wait_while_the_most_keys_are_active(world: World, ns: str, operator: Operator) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=10**6, burst=10**6, perKey={"limit": 2, "burst": 2}, **SLOW)
    create_all(world, ns, RATE_LIMIT.claim_plural, [RATE_LIMIT.claim(f"c{key}", "q", key=f"k{key}") for key in range(ACTIVE_KEYS)])
    wait_for("each key has a grant", lambda: len(rate.get()["status"].get("state", {}).get("keys", "").split()) == ACTIVE_KEYS, 180, 0.5)
    answer(rate, "new", "Pending", "TooManyKeys", key="new")
    wait_for("a condition says so", lambda: ready(rate.get())["reason"] == "TooManyKeys")
    until_warning(rate, "TooManyKeys")
    answer(rate, "known", "Granted", key=f"k{ACTIVE_KEYS - 1}")
    rate.edit(per="1s")
    rate.until("new", "Granted")
    wait_for("the condition ends", lambda: ready(rate.get())["reason"] == "Serving")


def excess(times: list[datetime], burst: int, per_second: float) -> float:
    """Returns by how many units the worst span of these ordered grants exceeds its bound."""
    ahead = [number - per_second * (time - times[0]).total_seconds() for number, time in enumerate(times)]
    return max(now - least for now, least in zip(ahead, itertools.accumulate(ahead, min))) + 1 - burst


@pytest.mark.long
@pytest.mark.waits
def test_no_key_and_no_total_exceeds_its_bound_while_the_operator_is_killed_five_times(world: World, ns: str, operator: Operator) -> None:
    keys, limit, burst = 1000, 2400, 20
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=0, per="1m", burst=burst, perKey={"limit": 1})
    claims = [RATE_LIMIT.claim(f"c{number:04d}", "q", key=f"k{number // 2}") for number in range(2 * keys)]
    create_all(world, ns, RATE_LIMIT.claim_plural, claims)  # before the watch: the API server ends one that falls behind
    with watched(world, ns, RATE_LIMIT.claim_plural) as history:
        rate.edit(limit=limit)
        for number in (200, 500, 800, 1000, 1500):
            until_grants(history, number)
            operator.kill()
            operator.start()
        until_grants(history, len(claims))
    by_key = defaultdict(list)
    for one in grants(history):
        by_key[one["spec"]["key"]].append(granted_at(one["status"]))
    assert len(by_key) == keys
    assert max(excess(sorted(times), 1, 1 / 60) for times in by_key.values()) <= 1e-6
    assert excess(sorted(itertools.chain(*by_key.values())), burst, limit / 60) <= 1e-3
