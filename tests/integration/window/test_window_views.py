"""A closed Window is no fault in `why`, `check` and the metrics. One that cannot open is."""
import json
import time

import pytest
from harness.command import Command
from harness.kinds import LEASE, reason
from harness.primitive import Primitive
from harness.windows import Window, rfc3339
from harness.world import Operator, World, wait_for


def said(world: World, ns: str, *words: str) -> str:
    done = world.kondctl(*words, "-n", ns)
    print(done.stdout + done.stderr)
    return str(done.stdout + done.stderr)


def objects_check(world: World, ns: str) -> list[str]:
    checks = json.loads(world.kondctl("check", "-n", ns, "-o", "json").stdout)["checks"]
    return [one["message"] for one in checks if f"window {ns}/" in one["message"]]


def metric(operator: Operator, ns: str, name: str) -> dict[str, float]:
    return {key: value for key, value in operator.metrics().items() if key.startswith(f'{name}{{kind="Window",namespace="{ns}"')}


def test_views_say_when_it_opens_and_find_no_fault(world: World, ns: str, operator: Operator) -> None:
    opens = rfc3339(time.time() + 7200)
    window = Window(world, ns).create(override={"phase": "Closed", "until": opens})
    Primitive(world, ns, LEASE).create()
    # `konductor jobs` creates no claim for this Job while the Window is closed.
    world.api.create(ns, "jobs", {
        "apiVersion": "batch/v1", "kind": "Job",
        "metadata": {"name": "backup", "labels": {"sync.konductor.io/wait": "true"},
                     "annotations": {"sync.konductor.io/for": "lease/q, window/w", "sync.konductor.io/waiting": "Waiting: it is closed"}},
        "spec": {"suspend": True, "template": {"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "none"}]}}}})
    with Command(world, ns, "q", "--wait", "--with=window/w", "--holder=script", kind="lease", script="true"):
        wait_for("the command waits", lambda: [reason(one) for one in window.claims()] == ["ClosedByOverride"])
        why = said(world, ns, "why", "job/backup")
        assert opens in why and "lease" not in why.replace("Lease", "").replace("leases", "").split("\n\n")[0], why
        why = said(world, ns, "why", "window/w")
        assert opens in why and "priority" not in why and "deadlock" not in why, why
        assert opens in said(world, ns, "top", "--once")
        said(world, ns, "why")
        waiting = json.loads(world.kondctl("status", "--waiting", "-n", ns, "-o", "json").stdout)["items"]
        assert [(one["waitsFor"]["name"], opens in one["message"], one["deadlocked"]) for one in waiting] == [("w", True, False)] * 2
        assert objects_check(world, ns) == []
        assert list(metric(operator, ns, "konductor_object_waiting").values()) == [1]
        assert list(metric(operator, ns, "konductor_object_oldest_wait_seconds").values()) == [0]
        assert list(metric(operator, ns, "konductor_object_utilization").values()) in ([], [0])
        assert metric(operator, ns, "konductor_object_blocked") == {}


def test_why_says_whether_two_windows_overlap(world: World, ns: str, operator: Operator) -> None:
    def daily(first: int, last: int) -> list[str]:
        return ["-".join(rfc3339(start + hours * 3600)[11:16] for hours in (first, last))]

    start = time.time() // 60 * 60
    for name, hours in (("early", (2, 5)), ("late", (4, 6)), ("later", (5, 7))):
        Window(world, ns, name).create(open=daily(*hours)).shows("Closed")
    for name in ("late", "later"):
        world.api.create(ns, "jobs", {
            "apiVersion": "batch/v1", "kind": "Job",
            "metadata": {"name": name, "labels": {"sync.konductor.io/wait": "true"},
                         "annotations": {"sync.konductor.io/for": f"window/early, window/{name}", "sync.konductor.io/waiting": "Waiting: it is closed"}},
            "spec": {"suspend": True, "template": {"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "none"}]}}}})
    assert f"next the case at {rfc3339(start + 4 * 3600)}" in said(world, ns, "why", "job/late")
    assert "that does not happen before" in said(world, ns, "why", "job/later")
    with Command(world, ns, "early", "--wait", "--with=window/later", "--holder=script", kind="window", script="true"):
        wait_for("the command waits", lambda: [reason(one) for one in Window(world, ns).claims()] == ["Closed"])
        assert "kondctl cannot see whether one of them is closed" in said(world, ns, "why", "holder/script")


@pytest.mark.parametrize(("spec", "why", "words"), [
    ({"open": ["2020-01-01/2020-01-02"]}, "NeverOpens", "will never open again"),
    ({"timeZone": "Europe/Berln"}, "InvalidSpec", "Did you mean Europe/Berlin?"),
])
def test_window_that_cannot_open_is_reported(world: World, ns: str, operator: Operator, spec: dict[str, object], why: str, words: str) -> None:
    window = Window(world, ns).create()
    window.shows("Open")
    world.api.patch(ns, "windows", "w", {"spec": spec})
    wait_for("the alert's metric has the reason", lambda: why in str(metric(operator, ns, "konductor_object_blocked")))
    assert why in world.kubectl("get", "windows", "-n", ns).stdout
    assert words in said(world, ns, "why", "window/w")
    assert words in said(world, ns, "why")
    assert words in "".join(objects_check(world, ns))


def test_operator_publishes_the_phase_at_the_boundary_without_a_claim(world: World, ns: str, operator: Operator) -> None:
    window = Window(world, ns).create(override={"phase": "Closed", "until": rfc3339(time.time() + 3)})
    window.shows("Closed")
    window.shows("Open")
    window.kondctl("close")
    window.shows("Closed")
    for event in ("opened", "closed"):
        operator.says(event, f"{ns}/w")


@pytest.mark.waits
@pytest.mark.long
def test_why_reports_an_overdue_phase(world: World, ns: str) -> None:
    with world.operator():
        window = Window(world, ns).create(override={"phase": "Closed", "until": rfc3339(time.time() + 3)})
        window.shows("Closed")
    wait_for("why says so", lambda: "its phase is still Closed, because no operator" in said(world, ns, "why", "window/w"), every=3)
