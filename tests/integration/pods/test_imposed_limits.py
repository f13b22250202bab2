"""What `konductor pods` does with the Pods that rules have gated. The tests play the kubelet."""
import json

import pytest
from harness import kinds
from harness.gated_pods import OURS, Pods, gated_pod, opening_gates
from harness.imposed import imposing
from harness.pods import pod_exists
from harness.world import wait_for

READY = {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}


class SelectedPods(Pods):
    """A rule limits the Pods with the label backup to one for each team, by the Semaphore `imposed`."""

    def __init__(self, world, ns):
        super().__init__(world, ns)
        self.world = world

    def apply(self, name, *gates, labels=None, flags=("--server-side",), **notes):
        body = gated_pod(name, *gates, annotations={OURS + key.strip("_"): value for key, value in notes.items()})
        body["metadata"]["labels"] = {"backup": self.ns, "team": "a", **(labels or {})}
        if not gates:
            del body["spec"]["schedulingGates"]
        self.world.kubectl("-n", self.ns, "apply", *flags, "-f", "-", input=json.dumps(body))

    def permits(self, name):
        return {one["spec"]["semaphore"]: one["spec"] for one in self.api.list(self.ns, "permits") if one["spec"]["holder"] == f"pod/{name}"}


@pytest.fixture
def pods(world, ns, operator):
    rule = ("--selector", f"backup={ns}", "--for", f"semaphore/{ns}/imposed", "--key-from", "label:team")
    with opening_gates(world), imposing(world, "backups", *rule):
        pod_exists(world, ns)
        selected = SelectedPods(world, ns)
        selected.primitive(kinds.SEMAPHORE, "imposed", permits=10, perKey={"permits": 1})
        yield selected


@pytest.mark.main
def test_the_authors_annotations_do_not_change_an_imposed_limit(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "own", permits=10, perKey={"permits": 1})
    pods.apply("until", OURS + "wait", for_="semaphore/own", key="mine", until="Ready")
    pods.opens("until")
    assert {name: spec["key"] for name, spec in pods.permits("until").items()} == {"imposed": "a", "own": "mine"}
    world.api.patch(ns, "pods", "until", READY, "status")
    wait_for("only the author's permit is released", lambda: list(pods.permits("until")) == ["imposed"])

    queue = {"plain": ((), {}),
             "priority": ((f"semaphore.{OURS}own",), {"key": "mine", "priority": "100"}),
             "same": ((f"semaphore.{OURS}imposed",), {"key": "b", "priority": "100", "until": "Ready"}),
             "no-gate": ((), {"for_": "semaphore/missing", "key": "b", "timeout": "1s"})}
    for name, (gates, notes) in queue.items():
        pods.apply(name, *gates, **notes)
        pods.waits(name, "rule backups: semaphore imposed")
        for flags in (("--server-side",), ("--server-side", "--force-conflicts")):
            pods.apply(name, *gates, flags=flags, **notes)
    for name in ("same", "no-gate"):
        pods.has_event(name, "AnnotationIgnored")

    running = "until"
    for name in queue:
        assert [one for one in queue if pods.is_open(one)] == list(queue)[:list(queue).index(name)]
        pods.end(running)
        pods.opens(name)
        imposed = pods.permits(name)["imposed"]
        assert (imposed["key"], imposed.get("priority")) == ("a", None)
        world.api.patch(ns, "pods", name, READY, "status")
        running = name


def test_a_pod_that_two_rules_select_obeys_both(world, ns, pods):
    pods.primitive(kinds.LEASE, "disk")
    with imposing(world, "disks", "--selector", f"disk={ns}", "--for", "lease/disk, semaphore/imposed"):
        pods.apply("team-a")
        pods.apply("disk", labels={"team": "b", "disk": ns})
        pods.opens("team-a", "disk")
        pods.apply("both", labels={"disk": ns})
    pods.waits("both", "Waiting: rule")
    pods.end("disk")
    pods.waits("both", "semaphore imposed")
    pods.end("team-a")
    pods.opens("both")
    assert (pods.holders(), pods.holders("leaserequests")) == (["pod/both"], ["pod/both"])
