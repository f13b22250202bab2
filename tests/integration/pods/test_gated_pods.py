"""Pods behind scheduling gates, with the role and the policy of `konductor pods`. The tests play the kubelet."""
import contextlib
import json
import re
import socket

import pytest
from harness import kinds
from harness.gated_pods import OURS, Pods, gated_pod, opening_gates
from harness.gates import gate
from harness.jobs import NODE, Jobs, job, node_exists, starting_jobs
from harness.pods import pod_exists
from harness.teams import ALL
from harness.world import wait_for

WAIT = OURS + "wait"
LATER = "LastQuotaGate"


@pytest.fixture
def pods(world, ns, operator):
    with opening_gates(world, "--later-gates", LATER) as process:
        pod_exists(world, ns)
        yield Pods(world, ns, process)
        assert not [line for line in process.lines if "forbidden" in line and f"{ns}/" in line]


@pytest.mark.main
def test_pods_take_turns_and_hold_until_they_have_ended(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "q")
    pods.create("first", "semaphore/q")
    pods.opens("first")
    for name, priority in (("plain", "0"), ("urgent", "5")):
        pods.create(name, "semaphore/q", priority=priority)
        pods.waits(name, "Waiting: semaphore q")
    node_exists(world)
    world.api.request("POST", world.api.path(ns, "pods", "first", "binding"), {"metadata": {"name": "first"}, "target": {"name": NODE}})
    world.kubectl("delete", "pod/first", "-n", ns, "--cascade=foreground", "--wait=false")
    wait_for("the collector has done its part", lambda: not world.api.get(ns, "pods", "first")["metadata"].get("finalizers"))
    assert pods.holders() == ["pod/first"]
    pods.end("first")
    pods.opens("urgent")
    assert not pods.is_open("plain") and not pods.note("urgent", "waiting")
    pods.end("urgent")
    pods.opens("plain")
    assert int(pods.note("plain", "token")) > int(pods.note("urgent", "token"))
    pods.end("plain")
    wait_for("no claim is left", lambda: not world.api.list(ns, "permits"))


def test_a_pod_waits_for_all_kinds_at_once_and_keeps_nothing_meanwhile(world, ns, pods):
    for kind in (kinds.LEASE, kinds.POOL, kinds.RW_LOCK, kinds.RATE_LIMIT):
        pods.primitive(kind, "x")
    pods.primitive(kinds.RATE_LIMIT, "y")
    world.api.create(ns, "barriers", kinds.barrier("x", 2))
    world.api.create(ns, "gates", gate("x", {"for": "lease/sign=Exists"}))
    with world.namespace() as far:
        world.api.create(far, "semaphores", kinds.semaphore("x", 0, perKey={}, allowedNamespaces=ALL))
        pods.create("all", "barrier/x", "gate/x", "lease/x", "pool/x", "rwlock/x", "ratelimit/x", "ratelimit/y", WAIT,
                    for_=f"semaphore/{far}/x", key="tenant", mode="read")
        pods.waits("all", "barrier x")
        pods.create("peer", "barrier/x")
        pods.waits("all", "gate x")
        pods.primitive(kinds.LEASE, "sign")
        pods.waits("all", f"semaphore {far}/x")
        wait_for("it gives the others back", lambda: not any(map(pods.holders, ("leaserequests", "poolclaims", "rwlockclaims"))))
        world.api.patch(far, "semaphores", "x", {"spec": {"permits": 1}})
        pods.opens("all", "peer")
        assert pods.note("all", "item") == "x"
        pods.create("reader", "rwlock/x", mode="Read")
        pods.opens("reader")


def test_a_pod_holds_until_it_is_ready_or_its_time_is_over(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "q")
    pods.create("quick", "semaphore/q", until="Ready")
    pods.opens("quick")
    for name, timeout in (("broken", "1s"), ("last", "1h")):
        pods.create(name, "semaphore/q", until="Ready", ready_timeout=timeout)
        pods.waits(name, "Waiting")
    world.api.patch(ns, "pods", "quick", {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}, "status")
    pods.opens("broken", "last")
    pods.has_event("broken", "ReadyTimedOut")
    assert pods.holders() == ["pod/last"]


def test_each_bad_input_has_its_cause_on_the_pod_which_goes_on_after_the_cure(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "ttl", lifetime="TTL")
    pods.primitive(kinds.SEMAPHORE, "small")
    pods.primitive(kinds.SEMAPHORE, "newest", perKey={"whenBusy": "Replace"})
    pods.primitive(kinds.SEMAPHORE, "roomy", permits=9)
    pods.create("unknown", "semafore/roomy")
    pods.create("absent", "semaphore/absent")
    pods.create("ttl", "semaphore/ttl")
    pods.create("large", "semaphore/small", permits="2")
    pods.create("second", "semaphore/roomy", "example.com/quota")
    pods.create("newest", "semaphore/newest", key="main")
    pods.create("once", "once/schema")
    pods.create("timeout", "semaphore/roomy", timeout="1h")
    pods.create("lease", "lease/x", until="Ready")
    causes = {"unknown": "names no kind", "absent": "semaphore absent", "ttl": "NeedsRenewal", "large": "ExceedsLimit",
              "second": "example.com/quota", "newest": "CannotBeDisplaced", "once": "kondctl once run", "timeout": "activeDeadlineSeconds",
              "lease": "for as long as it runs"}
    for name, words in causes.items():
        pods.waits(name, words)
        pods.has_event(name, words)
    assert not pods.holders()

    pods.primitive(kinds.SEMAPHORE, "absent")
    for name, spec in (("ttl", {"lifetime": None}), ("small", {"permits": 2}), ("newest", {"perKey": {"whenBusy": "Queue"}})):
        world.api.patch(ns, "semaphores", name, {"spec": spec})
    world.api.patch(ns, "pods", "second", {"spec": {"schedulingGates": [{"name": f"semaphore.{OURS}roomy"}]}})
    world.kubectl("annotate", "pod/timeout", "-n", ns, f"{OURS}timeout-")
    pods.opens("absent", "ttl", "large", "second", "newest", "timeout")


def test_a_pod_waits_for_the_next_attempt_of_a_failed_migration(world, ns, pods):
    jobs = Jobs(world, ns)
    pods.create("web", WAIT, after="job/migrate")
    pods.waits("web", "job/migrate")
    jobs.create(job("migrate", {}, suspend=False))
    world.api.end_pod(ns, jobs.pod("migrate")["metadata"]["name"], "Failed")
    pods.waits("web", "DependencyFailed")
    world.api.delete(ns, "jobs", "migrate")
    jobs.create(job("migrate", {}, suspend=False))
    jobs.succeed("migrate")
    pods.opens("web")


def test_a_lease_does_not_preempt_a_gated_pod(world, ns, pods):
    pods.primitive(kinds.LEASE, "x", preemptionPolicy="PreemptLowerPriority")
    pods.create("holder", "lease/x")
    pods.opens("holder")
    pods.create("urgent", "lease/x", priority="100")
    pods.waits("urgent", "Waiting")
    assert pods.holders("leaserequests") == ["pod/holder"]


def until_why_says(world, ns, target, *words):
    wait_for(f"why {target} says {words}", lambda: all(map(world.kondctl("why", target, "-n", ns).stdout.__contains__, words)))


@contextlib.contextmanager
def refusing(world, ns, target, allowed):
    """A policy refuses each update of TYPE/NAME for which the expression is false."""
    rule = {"apiGroups": ["", "batch"], "apiVersions": ["v1"], "resources": ["pods", "jobs"], "operations": ["UPDATE"],
            "resourceNames": [target.split("/")[1]]}
    policy = {"matchConstraints": {"resourceRules": [rule], "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}},
              "validations": [{"expression": f"({allowed}) && !object.metadata.?labels.?probe.hasValue()", "message": "not in a freeze"}]}
    both = "\n".join(json.dumps({"apiVersion": "admissionregistration.k8s.io/v1", "kind": f"ValidatingAdmissionPolicy{kind}",
                                 "metadata": {"name": ns}, "spec": spec})
                     for kind, spec in (("", policy), ("Binding", {"policyName": ns, "validationActions": ["Deny"]})))
    world.kubectl("create", "-f", "-", input=both)
    try:
        wait_for("the policy applies", lambda: "freeze" in world.kubectl("label", target, "probe=1", "-n", ns, "--dry-run=server", check=False).stderr)
        yield
    finally:
        world.kubectl("delete", "-f", "-", input=both)


def test_a_pod_that_may_not_start_asks_for_nothing(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "q")
    world.api.create(ns, "pods", gated_pod("full", f"semaphore.{OURS}q", annotations={"a": "x" * (256 * 1024 - 10)}))
    pods.create("next", "semaphore/q")
    pods.opens("next")
    until_why_says(world, ns, "pod/full", "pod/full cannot start", "Too long")
    assert [one["spec"]["holder"] for one in world.api.list(ns, "permits")] == ["pod/next"]
    assert re.search("pod/full .*refused: StartRefused", world.kondctl("status", "--waiting", "-n", ns).stdout)
    assert re.search(r'_pods_blocked\{.*name="full".*reason="StartRefused",message=".*Too long.*"\} 1', pods.process.probe("/metrics")[1])
    world.kubectl("annotate", "pod/full", "a-", "-n", ns)
    pods.end("next")
    pods.opens("full")


def test_a_refused_pod_that_cannot_be_marked_holds_until_it_is_gone(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "q")
    pods.create("first", "semaphore/q")
    pods.opens("first")
    for name in ("refused", "next"):
        pods.create(name, "semaphore/q")
        pods.waits(name, "Waiting: semaphore q")
    with refusing(world, ns, "pod/refused", "false"):
        pods.end("first")
        until_why_says(world, ns, "pod/next", "pod/refused cannot start", "not in a freeze", "kubectl delete pod refused")
        assert pods.holders() == ["pod/refused"]
        world.api.delete(ns, "pods", "refused")
        pods.opens("next")


def test_a_job_whose_start_is_refused_gives_its_permit_back(world):
    with starting_jobs(world) as jobs:
        jobs.create(job("first"))
        jobs.pod("first")
        for name in ("refused", "next"):
            jobs.create(job(name))
            jobs.until_event(name, "Waiting")
        with refusing(world, jobs.ns, "job/refused", "object.spec.suspend"):
            jobs.succeed("first")
            jobs.pod("next")
            until_why_says(world, jobs.ns, "job/refused", "job/refused cannot start", "not in a freeze")
        jobs.succeed("next")
        jobs.pod("refused")


def test_jobs_keep_their_order_while_a_webhook_is_unreachable(world):
    with starting_jobs(world) as jobs, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
        jobs.create(job("probe", {"hooked": jobs.ns}))
        world.api.request("POST", path, {"metadata": {"name": jobs.ns}, "webhooks": [{
            "name": "down.example.com", "clientConfig": {"url": f"https://127.0.0.1:{closed.getsockname()[1]}"},
            "objectSelector": {"matchLabels": {"hooked": jobs.ns}}, "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "rules": [{"apiGroups": ["batch"], "apiVersions": ["v1"], "resources": ["jobs"], "operations": ["UPDATE"]}]}]})
        try:
            wait_for("the webhook applies", lambda: world.kubectl("label", "job/probe", "a=b", "-n", jobs.ns, "--dry-run=server", check=False).returncode)
            jobs.create(job("first", {f"{OURS}semaphore": "q", "hooked": jobs.ns}), job("next"))
            jobs.until_event("first", "keeps its position")
            for name in ("first", "next"):
                until_why_says(world, jobs.ns, f"job/{name}", 'failed calling webhook "down.example.com"')
            assert "--workloads" not in world.kondctl("why", "job/first", "-n", jobs.ns).stdout
            assert not jobs.running()
        finally:
            world.api.request("DELETE", f"{path}/{jobs.ns}")
        jobs.pod("first")
        assert jobs.running() == {"first"}


@pytest.mark.long
def test_a_refused_job_that_times_out_says_why(world):
    with starting_jobs(world) as jobs:
        jobs.create(job("first"))
        jobs.pod("first")
        jobs.create(job("refused"))
        with refusing(world, jobs.ns, "job/refused", "object.spec.suspend"):
            jobs.succeed("first")
            jobs.until_event("refused", "StartRefused")
            world.kubectl("annotate", "job/refused", f"{OURS}timeout=1s", "-n", jobs.ns)
            until_why_says(world, jobs.ns, "job/refused", "has failed", "timeout of 1s", "not in a freeze")


def test_a_later_gate_stays_and_does_not_keep_a_pod_from_asking(world, ns, pods):
    pods.primitive(kinds.SEMAPHORE, "q")
    pods.create("first", LATER, "semaphore/q")
    wait_for("only the later gate is left", lambda: world.api.get(ns, "pods", "first")["spec"]["schedulingGates"] == [{"name": LATER}])
    pods.create("next", LATER, "semaphore/q")
    pods.create("other", LATER, "example.com/unlisted", "semaphore/q")
    until_why_says(world, ns, "pod/next", "pod/first has had its turn", LATER)
    until_why_says(world, ns, "pod/other", "--later-gates", "remove the scheduling gate example.com/unlisted")
    assert pods.holders() == ["pod/first"]
