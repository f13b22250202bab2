"""Jobs and gated Pods that wait for a Window. The tests play the kubelet."""
from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator
from datetime import datetime

import pytest
from harness import kinds
from harness.gated_pods import OURS, gated_pod
from harness.imposed import imposing
from harness.jobs import job
from harness.transitions import watched
from harness.window_scene import Scene, in_seconds, window, window_scene
from harness.world import Operator, World, wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

GRANT_SECONDS = 5


@pytest.fixture
def scene(world: World, ns: str, operator: Operator) -> Iterator[Scene]:
    with window_scene(world, ns, operator) as made:
        yield made


@pytest.mark.main
def test_a_lease_stays_free_while_a_job_and_a_pod_wait_for_a_closed_window(scene: Scene) -> None:
    until = in_seconds(3600)
    scene.create(window("w", "Closed", until))
    scene.pods.primitive(kinds.LEASE, "db")
    with watched(scene.world, scene.ns, "leaserequests") as requests, watched(scene.world, scene.ns, "windowclaims") as claims:
        scene.jobs.create(job("a", {OURS + "window": "w", OURS + "lease": "db"}))
        scene.pods.create("a", "window/w", "lease/db")
        scene.both_wait("a", f"Waiting: window w: it is closed by its override, and stays so until {until[:19]}")
        assert not requests.events and not claims.events
    assert not scene.warnings()
    for program in ("jobs", "pods"):
        assert not [name for name in scene.programs[program].metrics() if "_blocked" in name or "_wait_seconds" in name]

    scene.command("open", "w")
    wait_for("one of them starts", lambda: any(scene.started("a")))
    wait_for("the other waits for the Lease", lambda: len(scene.claims("leaserequests")) == 2)
    before, holders = scene.started("a"), scene.pods.holders("leaserequests")
    scene.command("close", "w")
    wait_for("only the running one has a claim", lambda: scene.claims("leaserequests") == holders)
    assert scene.started("a") == before and len(holders) == 1, "running work is never stopped"
    assert not scene.warnings()


@pytest.mark.waits
@pytest.mark.parametrize("frozen", [("jobs", "pods"), pytest.param(("operator",), marks=pytest.mark.long)], ids="-".join)
def test_nothing_starts_late_after_a_program_was_frozen_across_the_closing(scene: Scene, frozen: tuple[str, ...]) -> None:
    """Both workloads wait for a permit, which comes after the closing. The frozen programs have last seen an open Window."""
    api, ns = scene.world.api, scene.ns
    scene.create(window("w", "Open", closed=["Mon-Sun"]))
    api.create(ns, "semaphores", kinds.semaphore("q", 2, ttl="10m"))
    api.create(ns, "permits", kinds.permit("other", "q", permits=2))
    wait_for("the permits are taken", scene.pods.holders)
    scene.submit("a", "window/w, semaphore/q")
    scene.both_wait("a", "semaphore q")
    scene.command("open", "w", "--until", until := in_seconds(4))
    wait_for("the Window knows its closing", lambda: "until" in api.get(ns, "windows", "w")["status"])
    with scene.frozen(*frozen):
        time.sleep(max(0, datetime.fromisoformat(until).timestamp() + 1 - time.time()))
        api.delete(ns, "permits", "other")
        if "operator" in frozen:
            scene.submit("b", "window/w")
            wait_for("the stale phase lets them ask", lambda: scene.claims("windowclaims") == ["job/b", "pod/b"])
        else:
            wait_for("the permits are granted", lambda: scene.pods.holders() == ["job/a", "pod/a"])
    for name in ("a", "b") if "operator" in frozen else ("a",):
        scene.both_wait(name, "window w: it is closed")
    wait_for("all claims are gone", lambda: not scene.claims("permits", "windowclaims"))
    assert scene.started("a") == (False, False)


@pytest.mark.waits
def test_a_grant_from_before_the_closing_starts_nothing_later(scene: Scene) -> None:
    """The operator does not publish the closing, so only the age of the grants can prevent the starts."""
    api, ns = scene.world.api, scene.ns
    scene.create(window("w", "Open"))
    wait_for("the Window is open", lambda: api.get(ns, "windows", "w").get("status", {}).get("phase") == "Open")
    with contextlib.ExitStack() as thaw:
        with scene.frozen("operator"):
            scene.submit("a", "window/w")
            wait_for("both ask", lambda: len(scene.claims("windowclaims")) == 2)
            thaw.enter_context(scene.frozen("jobs", "pods"))
        wait_for("both are granted", lambda: len(scene.pods.holders("windowclaims")) == 2)
        with scene.frozen("operator"):
            time.sleep(GRANT_SECONDS + 1.5)
            thaw.close()
            time.sleep(2)  # what is tested is that nothing happens
            assert scene.started("a") == (False, False)
    scene.both_start("a")


def test_a_rule_starts_pods_only_in_the_window_and_three_at_a_time(scene: Scene) -> None:
    world, ns, names = scene.world, scene.ns, [f"p{number}" for number in range(5)]
    scene.create(window("nights", "Closed"))
    world.api.create(ns, "semaphores", kinds.semaphore("q", 3))
    with imposing(world, "nights", "--selector", f"backup={ns}", "--for", "window/nights, semaphore/q"):
        for name in names:
            body = gated_pod(name)
            body["metadata"]["labels"] = {"backup": ns}
            world.api.create(ns, "pods", body)
    for name in names:
        scene.pods.waits(name, "rule nights: window nights: it is closed")
    assert not scene.claims("permits", "windowclaims")
    scene.command("open", "nights")
    first, (older, younger) = names[:3], names[3:]
    scene.pods.opens(*first)
    for name in (older, younger):
        scene.pods.waits(name, "semaphore q")
    scene.pods.end(first[0])
    scene.pods.opens(older)
    scene.command("close", "nights")
    scene.pods.waits(younger, "window nights: it is closed")
    wait_for("only the running Pods have claims", lambda: scene.claims("permits") == sorted(f"pod/{name}" for name in (*first[1:], older)))


@pytest.mark.parametrize("opens", ["window/w", "gate/g"])
def test_the_first_permit_after_an_opening_goes_to_the_highest_priority(scene: Scene, opens: str) -> None:
    api, ns = scene.world.api, scene.ns
    scene.create(window("w", "Closed"))
    api.create(ns, "gates", {"apiVersion": "sync.konductor.io/v1", "kind": "Gate", "metadata": {"name": "g"},
                             "spec": {"conditions": [{"for": "window/w=Open"}]}})
    api.create(ns, "semaphores", kinds.semaphore("q", 1))
    needs, names = f"{opens}, semaphore/q", ["a", "b", "c"]
    for name in names:
        scene.submit(name, needs)
    scene.submit_job("urgent", needs, priority="100")
    for name in names:
        scene.both_wait(name, opens.replace("/", " "))
    scene.job_waits("urgent", opens.replace("/", " "))
    scene.command("open", "w")
    assert wait_for("the permit is granted", scene.pods.holders) == ["job/urgent"]


def test_only_the_newest_job_runs_after_a_freeze(scene: Scene) -> None:
    scene.create(window("w", "Closed"))
    scene.pods.primitive(kinds.SEMAPHORE, "deploys", permits=5, perKey={"whenBusy": "KeepNewest"})
    names = [f"commit-{number}" for number in range(4)]
    for name in names:
        scene.submit_job(name, "window/w, semaphore/deploys,key=main")
        scene.job_waits(name, "window w: it is closed")
    scene.command("open", "w")
    for name in names[:-1]:
        scene.jobs.until_event(name, "Superseded")
    scene.jobs.pod(names[-1])
    assert scene.jobs.running() == {names[-1]}


def test_work_waits_for_two_windows_beside_other_kinds(scene: Scene) -> None:
    scene.create(window("one", "Open"))
    scene.create(window("two", "Closed"))
    scene.pods.primitive(kinds.RATE_LIMIT, "rate")
    scene.pods.primitive(kinds.ONCE, "once")
    scene.pods.primitive(kinds.SEMAPHORE, "q", permits=5, perKey={"permits": 2})
    needs = "window/one, window/two, ratelimit/rate, semaphore/q, key=k"
    scene.submit("a", needs)
    scene.submit_job("b", "window/two, once/once")
    scene.both_wait("a", "window two: it is closed")
    scene.job_waits("b", "window two: it is closed")
    assert not scene.claims("windowclaims", "ratelimitclaims", "onceclaims", "permits")
    scene.command("open", "two")
    scene.both_start("a")
    scene.jobs.pod("b")


def test_a_window_of_another_namespace_is_hidden_until_it_allows_the_work(scene: Scene) -> None:
    with scene.world.namespace() as home:
        scene.world.api.create(home, "windows", window("there", "Closed"))
        for name in ("there", "guessed"):
            scene.submit(name, f"window/{home}/{name}")
            scene.both_wait(name, f"NotAvailable: window {home}/{name} does not exist, or its spec.allowedNamespaces")
        scene.world.api.patch(home, "windows", "there", {"spec": {"allowedNamespaces": {"from": "All"}}})
        scene.both_wait("there", f"Waiting: window {home}/there: it is closed")
        assert not scene.claims("windowclaims")
        scene.world.kondctl("-n", home, "window", "open", "there", check=True)
        scene.both_start("there")


def test_faults_of_a_window_give_warnings(scene: Scene) -> None:
    api, ns = scene.world.api, scene.ns
    scene.create(window("over", "Open", in_seconds(-60), open=["2020-01-01/2020-01-02"]))
    scene.create(window("typo", "Open"))
    wait_for("the Window is open", lambda: api.get(ns, "windows", "typo").get("status", {}).get("phase") == "Open")
    api.patch(ns, "windows", "typo", {"spec": {"timeZone": "Europe/Berlim"}})
    for name, words in {"over": "NeverOpens: window over: ", "typo": "InvalidSpec: window typo: "}.items():
        scene.submit(name, f"window/{name}")
        scene.both_wait(name, words)
    assert not scene.claims("windowclaims")
    api.patch(ns, "windows", "typo", {"spec": {"timeZone": "Europe/Berlin"}})
    scene.both_start("typo")


def test_a_window_in_after_must_be_open_at_the_start(scene: Scene) -> None:
    api, ns, after = scene.world.api, scene.ns, "window/w, job/load"
    scene.create(window("w", "Open"))
    scene.jobs.create(job("load", {}, suspend=False), job("a", {OURS + "wait": "true"}, {OURS + "after": after}))
    scene.pods.create("a", OURS + "wait", after=after)
    scene.both_wait("a", "it waits for job/load, by gate")
    api.patch(ns, "windows", "w", {"spec": {"override": {"phase": "Closed"}}})
    scene.both_wait("a", "window w")
    scene.jobs.succeed("load")
    wait_for("the dependency is met", lambda: [one["status"]["phase"] for one in api.list(ns, "gates")] == ["Open"] * 2)
    scene.both_wait("a", "window w")
    api.patch(ns, "windows", "w", {"spec": {"override": {"phase": "Open"}}})
    scene.both_start("a")
    assert not [one for one in scene.jobs.events("a") if "NothingTaken" in one]


@pytest.mark.long
@pytest.mark.waits
def test_a_window_that_is_missing_or_does_not_open_in_time_gives_a_warning(scene: Scene) -> None:
    scene.create(window("w", "Closed", in_seconds(8)))
    scene.submit("late", "window/w")
    scene.submit("missing", "window/none")
    scene.both_wait("late", "window w: it is closed")
    with scene.frozen("operator"):
        scene.both_wait("missing", "NotFound: there is no window none")
        scene.both_wait("late", "NoOperator: no operator has answered for window w")
    scene.both_start("late")
