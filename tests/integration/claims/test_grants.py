"""The limit holds, all are served in order, nothing is lost: on the real API server."""
import signal
import time

import pytest
from harness.kinds import BOOKSHELF, HOLDING, held, permit, phase, semaphore
from harness.slowness import in_time
from harness.world import POOL, Operator, create_all, wait_for

pytestmark = pytest.mark.main


def drive(world, ns, name, limit, total, during=lambda freed: None, timeout=180):
    """Frees what is granted until all had their turn; gives the order in which they were. The limit is checked on each look."""
    order, freed, until = [], set(), time.monotonic() + timeout
    while len(freed) < total:
        in_time(time.monotonic() < until, f"{len(freed)} of {total} were served in {timeout} s")
        claims = world.api.list(ns, "permits")
        assert held(claims) <= limit, f"{held(claims)} units held, the limit is {limit}"
        granted = [c for c in claims if phase(c) == "Granted" and c["metadata"]["name"] not in freed]
        granted.sort(key=lambda c: c["status"]["token"])
        order += [(c["status"]["token"], c["metadata"]["name"]) for c in granted]
        freed |= {c["metadata"]["name"] for c in granted}
        list(POOL.map(lambda c: world.api.delete(ns, "permits", c["metadata"]["name"], expect_ok=False), granted))
        during(len(freed))
        time.sleep(0.02)  # paces the looks; nothing depends on it
    return order


def test_one_holds_and_the_next_gets_it_for_each_kind(world, operator, ns):
    for kind in HOLDING:
        world.api.create(ns, kind.plural, kind.primitive("one"))
        first = kind.claim("first", "one")
        world.api.create(ns, kind.claim_plural, first)
        wait_for("the first is granted", lambda: phase(world.api.get(ns, kind.claim_plural, "first")) == "Granted")
        world.api.create(ns, kind.claim_plural, kind.claim("second", "one"))
        waiting = wait_for("the second is told that it waits", lambda: phase(c := world.api.get(ns, kind.claim_plural, "second")) and c)
        assert phase(waiting) == "Pending" and waiting["status"]["conditions"][0]["status"] == "False", waiting
        world.api.delete(ns, kind.claim_plural, "first")
        second = wait_for("the second is granted", lambda: phase(c := world.api.get(ns, kind.claim_plural, "second")) == "Granted" and c)
        assert second["status"]["token"] > 0 and second["status"]["conditions"][0]["status"] == "True"


def test_readers_share_and_a_writer_is_alone(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("s"))
    for name in ("r1", "r2", "r3"):
        world.api.create(ns, "loans", BOOKSHELF.claim(name, "s", mode="read"))
    wait_for("three read", lambda: sum(phase(c) == "Granted" for c in world.api.list(ns, "loans")) == 3)
    world.api.create(ns, "loans", BOOKSHELF.claim("t-writer", "s", mode="write"))
    wait_for("the writer waits", lambda: phase(world.api.get(ns, "loans", "t-writer")) == "Pending")
    world.api.create(ns, "loans", BOOKSHELF.claim("u-late", "s", mode="read"))
    wait_for("a later reader waits too", lambda: phase(world.api.get(ns, "loans", "u-late")))
    assert phase(world.api.get(ns, "loans", "u-late")) == "Pending"
    for name in ("r1", "r2", "r3"):
        world.api.delete(ns, "loans", name)
    wait_for("the writer has it", lambda: phase(world.api.get(ns, "loans", "t-writer")) == "Granted")
    assert phase(world.api.get(ns, "loans", "u-late")) == "Pending"


def test_sips_are_used_up_and_come_back(world, operator, ns):
    world.api.create(ns, "faucets", {"apiVersion": "sync.konductor.io/v1", "kind": "Faucet", "metadata": {"name": "f"},
                                     "spec": {"capacity": 3, "refillPerMinute": 120}})
    began = time.monotonic()
    names = [f"s{i}" for i in range(7)]
    for name in names:
        world.api.create(ns, "sips", {"apiVersion": "sync.konductor.io/v1", "kind": "Sip", "metadata": {"name": name},
                                      "spec": {"faucet": "f", "holder": name}})
    wait_for("all had a sip", lambda: all(phase(c) == "Granted" for c in world.api.list(ns, "sips")))
    assert time.monotonic() - began > 1.0, "four sips over the capacity take two seconds at two a second"
    assert all(c["status"]["units"] == 0 for c in world.api.list(ns, "sips")), "a used sip holds nothing"


def test_three_hundred_waiters_on_a_hundred_permits_in_order(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 0))
    create_all(world, ns, "permits", [permit(f"p{i:03d}", "q") for i in range(300)])
    claims = {c["metadata"]["name"]: c for c in world.api.list(ns, "permits")}
    wait_for("all wait", lambda: world.api.get(ns, "semaphores", "q").get("status", {}).get("waiting") == 300)
    granted = lambda: operator.metrics()['konductor_grants_total{kind="Semaphore"}']
    before = granted()  # in the namespace of an earlier test, while that goes
    world.api.patch(ns, "semaphores", "q", {"spec": {"permits": 100}})
    order = drive(world, ns, "q", 100, 300)
    served = [name for _, name in sorted(order)]
    # Without requestedAt age is the whole second of the creation, then the name decides.
    expected = sorted(claims, key=lambda n: (claims[n]["metadata"]["creationTimestamp"], n))
    assert served == expected, f"served out of order from {next(i for i, (a, b) in enumerate(zip(served, expected)) if a != b)} on"
    assert len({token for token, _ in order}) == 300, "each grant has a token of its own"
    wait_for("the counts are true at the end",
             lambda: (s := world.api.get(ns, "semaphores", "q")["status"])["inUse"] == 0 and s["available"] == 100 and s["waiting"] == 0)
    assert granted() - before == 300


@pytest.mark.long
def test_a_thousand_permits_held_by_a_thousand_claims(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("big", 1000))
    create_all(world, ns, "permits", [permit(f"p{i:04d}", "big") for i in range(1001)])
    wait_for("a thousand hold", lambda: held(world.api.list(ns, "permits")) == 1000, 120, 0.5)
    status = wait_for("the counts are true", lambda: (s := world.api.get(ns, "semaphores", "big")["status"])["inUse"] == 1000
                      and s["available"] == 0 and s["waiting"] == 1 and s)
    assert len(status["holders"]) == 10 and len(status["ledger"]["pending"]) <= 128
    operator.kill()
    operator.start()
    assert held(world.api.list(ns, "permits")) == 1000
    world.api.delete(ns, "permits", next(c["metadata"]["name"] for c in world.api.list(ns, "permits") if phase(c) == "Granted"))
    wait_for("the last one has it", lambda: all(phase(c) == "Granted" for c in world.api.list(ns, "permits")))


@pytest.mark.long
def test_nobody_is_lost_when_the_operator_is_killed_twenty_times(world, ns):
    operator = Operator(world).start()
    try:
        world.api.create(ns, "semaphores", semaphore("q", 10))
        create_all(world, ns, "permits", [permit(f"p{i:03d}", "q") for i in range(200)])
        kills = [0]

        def kill_again(freed):
            if kills[0] < 20 and freed >= kills[0] * 9:
                operator.kill(signal.SIGKILL)
                operator.start(ready=False)
                kills[0] += 1

        order = drive(world, ns, "q", 10, 200, kill_again, 240)
        assert kills[0] == 20 and len(order) == 200
        tokens = [token for token, _ in order]
        assert len(set(tokens)) == 200
    finally:
        operator.kill()


def test_a_large_request_is_not_overtaken_and_one_over_the_limit_steps_aside(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 3))
    for name, units in (("a", 2), ("b-huge", 9), ("c-big", 3), ("d-small", 1)):
        world.api.create(ns, "permits", permit(name, "q", permits=units))
        wait_for(f"{name} is seen", lambda: phase(world.api.get(ns, "permits", name)))
    get = lambda name: world.api.get(ns, "permits", name)
    wait_for("a holds", lambda: phase(get("a")) == "Granted")  # it may have been seen when it was marked
    assert [phase(get(n)) for n in ("a", "c-big", "d-small", "b-huge")] == ["Granted", "Pending", "Pending", "Pending"]
    wait_for("huge is told why", lambda: get("b-huge")["status"]["conditions"][0]["reason"] == "ExceedsLimit")
    world.api.delete(ns, "permits", "a")
    wait_for("big has its turn", lambda: phase(get("c-big")) == "Granted")
    assert phase(get("d-small")) == "Pending"
    world.api.patch(ns, "semaphores", "q", {"spec": {"permits": 12}})
    wait_for("huge rejoins, and is served first: it is older", lambda: phase(get("b-huge")) == "Granted")


def test_priority_goes_before_age(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    world.api.create(ns, "permits", permit("holder", "q"))
    wait_for("held", lambda: phase(world.api.get(ns, "permits", "holder")) == "Granted")
    for name, priority in (("low", 0), ("high", 5), ("mid", 3)):
        world.api.create(ns, "permits", permit(name, "q", priority=priority))
    wait_for("all three wait", lambda: world.api.get(ns, "semaphores", "q")["status"]["waiting"] == 3)
    order = [name for _, name in drive(world, ns, "q", 1, 4)]
    assert order == ["holder", "high", "mid", "low"], order


def test_a_primitive_gives_its_priority_to_claims_that_name_none(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1, priority=2))
    world.api.create(ns, "permits", permit("holder", "q"))
    wait_for("held", lambda: phase(world.api.get(ns, "permits", "holder")) == "Granted")
    for name, spec in (("zero", {"priority": 0}), ("one", {"priority": 1}), ("default", {}), ("three", {"priority": 3})):
        world.api.create(ns, "permits", permit(name, "q", **spec))
    wait_for("all wait", lambda: world.api.get(ns, "semaphores", "q")["status"]["waiting"] == 4)
    assert "priority" not in world.api.get(ns, "permits", "default")["spec"], "it follows the Semaphore's"
    line = lambda: [row.split()[2] for row in world.kondctl("semaphore", "status", "q", "-n", ns).stdout.splitlines()[-4:]]
    assert line() == ["three", "default", "one", "zero"], line()
    world.api.patch(ns, "semaphores", "q", {"spec": {"priority": -5}})
    assert line() == ["three", "one", "zero", "default"], line()
    world.api.patch(ns, "permits", "holder", {"spec": {"renewTime": "2026-01-01T00:00:01.000000Z"}})  # although it names no priority
    order = [name for _, name in drive(world, ns, "q", 1, 5)]
    assert order == ["holder", "three", "one", "zero", "default"], order


def test_a_successor_can_be_named_only_by_a_holder(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    only_while_it_holds = "spec.successor can be set only while the claim is held"
    code, said = world.api.request("POST", world.api.path(ns, "permits"), permit("a", "q", successor="b"), expect_ok=False)
    assert code == 422 and only_while_it_holds in str(said), said
    for name in ("a", "b"):
        world.api.create(ns, "permits", permit(name, "q"))
        wait_for(f"{name} is seen", lambda name=name: phase(world.api.get(ns, "permits", name)))
    wait_for("a holds", lambda: phase(world.api.get(ns, "permits", "a")) == "Granted")
    code, said = world.api.patch(ns, "permits", "b", {"spec": {"successor": "*"}}, expect_ok=False)
    assert code == 422 and only_while_it_holds in str(said), said
    for successor in ("b", "*", "train-3.x", None):
        world.api.patch(ns, "permits", "a", {"spec": {"successor": successor}})
    code, said = world.api.patch(ns, "permits", "a", {"spec": {"successor": "b/c"}}, expect_ok=False)
    assert code == 422 and "spec.successor" in str(said), said


def test_grants_go_on_where_the_status_of_the_plugin_does_not_fit_its_schema(world):
    crd = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/semaphores.sync.konductor.io"
    most = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/inUse/maximum"
    edit = lambda **what: world.api.request("PATCH", crd, [{"path": most, **what}], "application/json-patch+json")
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("other", 1))
        edit(op="add", value=0)
        try:
            wait_for("the API server applies it", lambda: world.api.patch(ns, "semaphores", "other", {"status": {"inUse": 1}}, "status", False)[0] == 422)
            world.api.create(ns, "semaphores", semaphore("q", 3))
            create_all(world, ns, "permits", [permit(f"p{i}", "q") for i in range(3)])
            wait_for("all three hold", lambda: [phase(c) for c in world.api.list(ns, "permits")] == ["Granted"] * 3)
            conditions = {c["type"]: c for c in world.api.get(ns, "semaphores", "q")["status"]["conditions"]}
            assert conditions["StatusStored"]["status"] == "False", conditions
            assert "status.inUse: Invalid value" in conditions["StatusStored"]["message"], conditions
            assert "StatusRefused" in world.kubectl("get", "semaphore", "q", "-n", ns).stdout
        finally:
            edit(op="remove")


def test_a_lowered_limit_drains_and_zero_pauses(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 3))
    create_all(world, ns, "permits", [permit(f"p{i}", "q") for i in range(3)])
    wait_for("three hold", lambda: held(world.api.list(ns, "permits")) == 3)
    world.api.patch(ns, "semaphores", "q", {"spec": {"permits": 1}})
    status = lambda: world.api.get(ns, "semaphores", "q")["status"]
    wait_for("it drains", lambda: status()["phase"] == "Draining" and status()["available"] == 0)
    assert held(world.api.list(ns, "permits")) == 3, "nobody is evicted"
    world.api.patch(ns, "semaphores", "q", {"spec": {"permits": 0}})
    wait_for("it is paused", lambda: status()["phase"] == "Paused")
    for i in range(3):
        world.api.delete(ns, "permits", f"p{i}")
    world.api.create(ns, "permits", permit("late", "q", permits=2))
    wait_for("late waits", lambda: phase(world.api.get(ns, "permits", "late")))
    assert phase(world.api.get(ns, "permits", "late")) == "Pending"
    world.api.patch(ns, "semaphores", "q", {"spec": {"permits": 2}})
    wait_for("late has it", lambda: phase(world.api.get(ns, "permits", "late")) == "Granted")


def test_claims_that_wait_for_a_primitive_are_served_when_it_comes_and_again_when_it_is_recreated(world, operator, ns):
    for kind in HOLDING:
        world.api.create(ns, kind.claim_plural, kind.claim("early", "later"))
        world.api.create(ns, kind.plural, kind.primitive("later"))
        early = wait_for("early has it", lambda: phase(c := world.api.get(ns, kind.claim_plural, "early")) == "Granted" and c)
        world.api.create(ns, kind.claim_plural, kind.claim("next", "later"))
        world.api.delete(ns, kind.plural, "later")
        world.api.create(ns, kind.plural, kind.primitive("later"))
        wait_for("next is marked for the new life", lambda: world.api.get(ns, kind.claim_plural, "next").get("status", {}).get("primitiveUID")
                 == world.api.get(ns, kind.plural, "later")["metadata"]["uid"])
        assert phase(world.api.get(ns, kind.claim_plural, "next")) == "Pending", "early still holds"
        world.api.delete(ns, kind.claim_plural, "early")
        late = wait_for("next has it", lambda: phase(c := world.api.get(ns, kind.claim_plural, "next")) == "Granted" and c)
        assert late["status"]["token"] > early["status"]["token"]


def test_two_operators_that_both_believe_to_lead_do_not_over_grant(world):
    with world.operator(), world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 4))
        create_all(world, ns, "permits", [permit(f"p{i:03d}", "q") for i in range(80)])
        drive(world, ns, "q", 4, 80)
