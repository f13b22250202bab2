"""Once: one command at a time, and none after a recorded success."""
from __future__ import annotations

import contextlib
import re
import signal

import pytest
from harness.crashes import KILLS, Lane, side_by_side
from harness.kinds import ONCE, reason
from harness.primitive import (
    UNTIL_CODE,
    Primitive,
    end_with,
    holders_over_time,
    one_at_a_time,
    variables,
)
from harness.world import Operator, World, wait_for

REMEMBERED = 4000


def runs(once: Primitive, *flags: str) -> bool:
    return once.kondctl("run", *flags, "--", "echo", "it runs").stdout == "it runs\n"


def report(once: Primitive, claim: str, outcome: str | None) -> int:
    return once.api.patch(once.ns, ONCE.claim_plural, claim, {"spec": {"outcome": outcome}}, expect_ok=False)[0]


@pytest.mark.main
def test_replicas_try_in_turn_until_one_succeeds_and_the_others_run_nothing(world: World, ns: str, operator: Operator) -> None:
    once = Primitive(world, ns, ONCE)
    once.kondctl("create")
    with contextlib.ExitStack() as stack:
        replicas = []
        for number in range(5):
            replicas.append(stack.enter_context(once.run(f"replica-{number}", "--key", "v1", script=f"trap 'exit 0' TERM; {UNTIL_CODE}")))
            variables(replicas[0])
            once.shows(waiting=number)  # without --wait
        fails, is_stopped, succeeds, *others = replicas
        end_with(fails, 7)
        variables(is_stopped)
        is_stopped.signal(signal.SIGTERM)  # its exit code 0 is no success
        is_stopped.end(0)
        variables(succeeds)
        end_with(succeeds, 0)
        for replica in others:
            replica.end(0)
            assert not replica.text("env")
    assert not once.open_claims()
    wait_for("a failure is a Warning", lambda: any(one["type"] == "Warning" and one["involvedObject"]["kind"] == "Once" for one in world.api.list(ns, "events")))
    assert [runs(once, *flags) for flags in (["--key", "v1"], ["--key", "v2"], [], ["--key", "v2"], [])] == [False, True, True, False, False]
    once.kondctl("reset")
    assert [runs(once, "--key", "v1") for _ in range(2)] == [True, False]
    assert operator.metrics()['konductor_waiting{kind="Once"}'] == 0


def test_a_recorded_success_needs_no_operator_and_no_claim_until_it_is_reset(world: World, ns: str, operator: Operator) -> None:
    once = Primitive(world, ns, ONCE).create()
    assert runs(once, "--key", "v1")
    wait_for("the success is recorded", lambda: not once.open_claims())
    operator.kill()
    skipped = once.kondctl("run", "-v", "--key", "v1", "--", "echo", "it runs")
    assert not skipped.stdout
    assert 'the run for the key "v1" succeeded at ' in skipped.stderr
    assert re.findall(r"\b(?:GET|POST|PATCH|DELETE) /", skipped.stderr) == ["GET /"]
    once.api.patch(ns, ONCE.plural, once.name, {"spec": {"resets": [{"key": "v1", "since": "2027-01-01T00:00:00Z"}]}})
    with once.run("again", "--key", "v1") as again:
        wait_for("it asks with a claim", once.open_claims)
        operator.start()
        variables(again)
        end_with(again, 0)


def test_a_success_that_is_reported_while_no_operator_runs_is_recorded(world: World, ns: str, operator: Operator) -> None:
    once = Primitive(world, ns, ONCE).create()
    once.ask("first", key="v1")
    once.until("first", "Granted")
    once.ask("same", key="v1")
    once.ask("other", key="v2")
    once.shows(waiting=2)  # one at a time, whatever the key
    assert report(once, "same", "Succeeded") == 422, "only a holder reports"
    operator.kill()
    assert report(once, "first", "Succeeded") == 200
    assert [report(once, "first", outcome) for outcome in ("Failed", None)] == [422, 422], "it reports once"
    operator.start()
    once.until("first", "Finished", "Succeeded")
    once.until("same", "Denied", "DoneAlready")
    once.until("other", "Granted")
    once.ask("next", key="v2")
    once.release("other")  # a holder that goes without a report has not succeeded
    once.until("next", "Granted")


def digest_of(key: str) -> str:
    """FNV-1a with 128 bits."""
    digest = 0x6C62272E07BB014262B821756295C58D
    for byte in key.encode():
        digest = (digest ^ byte) * (2**88 + 0x13B) % 2**128
    return f"{digest:032x}"


def test_the_full_state_of_0_7_0_loses_no_key_and_a_warning_tells_of_the_first_loss(world: World, ns: str, operator: Operator) -> None:
    def store(state: dict[str, object]) -> None:
        operator.kill()
        world.api.patch(ns, "onces", once.name, {"status": {"state": state}}, "status")
        operator.start()

    once = Primitive(world, ns, ONCE).create()
    has_warned = lambda: any(one["reason"] == "KeyForgotten" for one in world.api.list(ns, "events"))
    keys = ['"' * 249 + f"{number:04d}" for number in range(1102)]
    store({"older": "".join(digest_of(key)[8:] + "6b49d200" for key in keys[:1000]), "since": "", "token": 0,
           "successes": [{"at": "2027-01-01T00:00:00Z", "digest": digest_of(key), "key": key[:80]} for key in keys[1000:1100]]})
    assert [runs(once, "--key", keys[number]) for number in (1100, 0, 999, 1000, 1099, 1100)] == [True] + [False] * 5
    once.shows(successes=1101)
    assert not has_warned()

    digests = world.api.get(ns, "onces", once.name)["status"]["state"]["older"]["digests"]
    store({"older": {"digests": digests + "A" * 14 * (REMEMBERED - 1101)}})
    assert [runs(once, "--key", keys[number]) for number in (1101, 1, 0)] == [True, False, True]
    wait_for("a Warning says that a key is forgotten", has_warned)
    once.shows(successes=REMEMBERED)
    world.kubectl("patch", "once", once.name, "-n", ns, "--subresource=status", "--type=merge", "-p", '{"status":{"state":{"older":null}}}')
    once.shows(successes=10)  # the changelog's step for a rollback


def once_run(lane: Lane, name: str) -> None:
    """A failure, a success, a claim that waited meanwhile, and one that comes when the others are gone."""
    for claim in "abc":
        lane.ask(name, claim, key="v1")
    lane.api.create(lane.ns, ONCE.plural, ONCE.primitive(name))
    for claim, outcome in (("a", "Failed"), ("b", "Succeeded")):
        lane.until_phase(name, claim, "Granted")
        lane.api.patch(lane.ns, ONCE.claim_plural, f"{name}-{claim}", {"spec": {"outcome": outcome}})
        lane.until_phase(name, claim, "Finished")
        lane.release(name, claim)
    lane.ask(name, "d", key="v1")
    lane.until_phase(name, "cd", "Denied")
    assert {reason(lane.history.of(name, claim)[-1][2]) for claim in "cd"} == {"DoneAlready"}
    lane.release(name, "cd")
    lane.until_shown(name, waiting=0)
    lane.until_gone(name, 4)
    assert holders_over_time(lane.history.of(name), one_at_a_time) == [f"{name}-a", f"{name}-b"]


@pytest.mark.long
@pytest.mark.waits
def test_nothing_runs_after_a_success_wherever_the_operator_is_killed(world: World) -> None:
    side_by_side(world, (ONCE, "once.so", once_run, "once", KILLS))
