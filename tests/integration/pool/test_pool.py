"""Pool: each holder is told its items, and no item has two holders."""
from __future__ import annotations

import json
import re

import pytest
from harness.checks import refused
from harness.crashes import KILLS, Lane, side_by_side
from harness.hold import Hold
from harness.kinds import POOL
from harness.primitive import (
    Primitive,
    end_with,
    holders_over_time,
    no_item_twice,
    variables,
)
from harness.transitions import watched
from harness.world import THOROUGH, Operator, World, wait_for


@pytest.mark.main
def test_run_acquire_and_hold_are_told_items_of_their_own(world: World, ns: str, operator: Operator) -> None:
    pool, items = Primitive(world, ns, POOL), [f"gpu-{number}" for number in range(4)]
    pool.kondctl("create", *(word for item in items for word in ("--item", item)))
    two = json.loads(pool.kondctl("acquire", "--holder", "ann", "--count", "2", "-o", "json").stdout)["given"]
    assert f"item {two}" in pool.kondctl("acquire", "--holder", "ann", "--count", "2").stdout, "a holder that asks again keeps them"
    with pool.run("bob") as bob, Hold(world, ns, "q", "--holder", "cat", kind="pool") as cat:
        told = variables(bob)
        wait_for("hold has an item", cat.is_held)
        held = wait_for("the ready file names it", lambda: cat.ready.read_text().splitlines()[1:])[0]
        assert sorted([*two.split(","), told["KONDUCTOR_ITEM"], held]) == items
        assert told["KONDUCTOR_GIVEN"] == told["KONDUCTOR_ITEM"]
        shown = pool.kondctl("status").stdout
        for holder, given in (("ann", two), ("bob", told["KONDUCTOR_ITEM"]), ("cat", held)):
            assert any(holder in line and given in line for line in shown.splitlines()), shown
        pool.kondctl("acquire", "--holder", "dan", expect=3)
        with pool.run("dan", "--wait") as dan:
            pool.shows(waiting=1)
            end_with(bob, 0)
            assert variables(dan)["KONDUCTOR_ITEM"] == told["KONDUCTOR_ITEM"]
            end_with(dan, 0)


def test_holders_keep_their_items_when_the_pool_is_edited_or_created_again(world: World, ns: str, operator: Operator) -> None:
    with watched(world, ns, POOL.claim_plural) as history:
        pool = Primitive(world, ns, POOL).create(items=["x", "y"])
        for claim in "abcd":
            pool.ask(claim)
        removed, kept = (pool.until(claim, "Granted")["given"] for claim in "ab")
        pool.edit(items=["z", kept])
        assert pool.until("c", "Granted")["given"] == "z"
        assert pool.until("a", "Granted")["given"] == removed, "its holder finishes"
        pool.release("a")
        pool.ask("e")
        pool.shows(waiting=2)
        world.api.delete(ns, POOL.plural, "q")
        pool.create(items=[kept, "z", "w"])
        assert pool.until("d", "Granted")["given"] == "w"
        pool.release("b")
        assert pool.until("e", "Granted")["given"] == kept
        history.catch_up()
        assert holders_over_time(history.events, no_item_twice) == list("abcde")


def test_nothing_is_granted_while_the_item_of_a_holder_is_unknown(world: World, ns: str) -> None:
    pool = Primitive(world, ns, POOL).create(items=["x", "y", "z"])
    pool.ask("unknown")
    without_item = {"phase": "Granted", "token": 1, "units": 1, "ttl": "10m", "primitiveUID": pool.get()["metadata"]["uid"]}
    world.api.patch(ns, POOL.claim_plural, "unknown", {"status": without_item}, "status")
    with world.operator():
        pool.ask("next")
        pool.shows(waiting=1)
        pool.kondctl("acquire", "--priority", "1", expect=3)
        pool.until("next", "Pending")
        pool.release("unknown")
        pool.until("next", "Granted")


def test_bad_items_and_counts_are_refused_with_a_sentence(world: World, ns: str, operator: Operator) -> None:
    pool = Primitive(world, ns, POOL)
    assert "Duplicate" in pool.kondctl("create", "--item", "x", "--item", "x", expect=5).stderr
    refused(pool.try_to_create(items=[f"i{number}" for number in range(100_000 if THOROUGH else 1001)]), "1000")
    for item in ("", "a,b", "a b", "a\nb", "\x1b[31m", "x" * 128):
        refused(pool.try_to_create(items=[item]), "spec.items", repr(item))
    pool.create(items=[f"{number:0127d}" for number in range(1000)])
    assert len(json.loads(pool.kondctl("acquire", "--count", "16", "-o", "json").stdout)["given"].split(",")) == 16
    assert "16" in pool.kondctl("acquire", "--holder", "many", "--count", "17", "--wait", expect=2).stderr
    pool.kondctl("set", "--item", "x", "--item", "y")
    wait_for("the operator has seen the edit", lambda: (one := pool.get())["status"]["observedGeneration"] == one["metadata"]["generation"])
    assert re.search(r"\b2\b", pool.kondctl("acquire", "--holder", "many", "--count", "3", "--wait", expect=5).stderr)
    assert len(pool.open_claims()) == 1


def pool_run(lane: Lane, name: str) -> None:
    """Two grants in one record, an edit that removes a held item, and a claim for two that has to wait."""
    for claim, count in (("a", 1), ("b", 1), ("c", 2), ("d", 1)):
        lane.ask(name, claim, count=count)
    given = lambda claim: lane.history.of(name, claim)[-1][2]["status"]["given"]
    lane.api.create(lane.ns, POOL.plural, POOL.primitive(name, items=["x", "y"]))
    lane.until_phase(name, "ab", "Granted")
    lane.api.patch(lane.ns, POOL.plural, name, {"spec": {"items": [given("b"), "v", "w"]}})
    lane.until_phase(name, "c", "Granted")
    lane.release(name, "ab")
    lane.until_phase(name, "d", "Granted")
    assert given("d") == given("b")
    lane.release(name, "cd")
    lane.until_shown(name, waiting=0)
    lane.until_gone(name, 4)
    assert holders_over_time(lane.history.of(name), no_item_twice) == [f"{name}-{claim}" for claim in "abcd"]


@pytest.mark.long
@pytest.mark.waits
def test_no_item_is_given_twice_wherever_the_operator_is_killed(world: World) -> None:
    side_by_side(world, (POOL, "pool.so", pool_run, "pool", KILLS))
