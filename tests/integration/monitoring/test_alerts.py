"""The shipped alerts, with shorter times, in a real Prometheus: each cause fires one alert, and its cure resolves it."""
import contextlib
import itertools
import time
from collections.abc import Iterator

import pytest
from harness import kinds
from harness.credentials import until_access, user
from harness.gated_pods import gated_pod
from harness.gates import gate, shown
from harness.jobs import Jobs, job
from harness.pipelines import PREFIX, fail, follower, needing, plain
from harness.pods import permit_of, pod, pod_exists
from harness.primitive import Primitive
from harness.prometheus import SCALED, Prometheus, prometheus
from harness.world import World, wait_for

pytestmark = [pytest.mark.long, pytest.mark.waits]
HOLDING = (kinds.SEMAPHORE, kinds.POOL, kinds.LEASE, kinds.RW_LOCK, kinds.ONCE, kinds.BOOKSHELF)
LONGEST = SCALED["1d"] + 5  # after so many seconds of a wait, each alert about it would have fired


@pytest.fixture
def server(world: World, ns: str) -> Iterator[Prometheus]:
    pod_exists(world, ns)
    with (world.operator() as operator, world.operator("jobs", log_name="jobs.log") as jobs,
          world.operator("pods", "--allow-unconfined", log_name="pods.log") as pods,
          prometheus(world, {"konductor": operator, "konductor-jobs": jobs, "konductor-pods": pods}) as server):
        yield server


def only_these_fire(server: Prometheus, ns: str, *titles: str) -> dict[str, str]:
    """Also when the waits have become long."""
    began = time.time()
    firing = server.until_firing(ns, *titles)
    server.until_true(f"timestamp(up) > {began + LONGEST}")
    assert server.ever_fired(ns) == set(titles)
    return firing


def full(world: World, ns: str, kind: kinds.Kind) -> Primitive:
    subject = Primitive(world, ns, kind).create()
    subject.ask("holder")
    subject.until("holder", "Granted")
    subject.ask("next")
    return subject


def waiting_pod(name: str, after: str) -> dict:
    return gated_pod(name, PREFIX + "wait", annotations={PREFIX + "after": after})


def test_a_full_object_of_each_kind(world: World, ns: str, server: Prometheus) -> None:
    subjects = [full(world, ns, kind) for kind in HOLDING]
    rate = Primitive(world, ns, kinds.RATE_LIMIT).create(limit=1, per="1h")
    rate.ask("first")
    rate.ask("next")
    only_these_fire(server, ns, *(f"Full {one.kind.kind}/q" for one in (*subjects, rate)))
    for subject in subjects:
        subject.release("holder")
    rate.release("next")
    server.until_firing(ns)


def test_the_alert_stays_when_an_object_with_a_waiter_is_deleted(world: World, ns: str, server: Prometheus) -> None:
    pool = full(world, ns, kinds.POOL)
    paused = Primitive(world, ns, kinds.SEMAPHORE).create(permits=0)
    paused.ask("next")
    world.api.create(ns, "gates", gate("g", {"for": "pool/q"}))
    Jobs(world, ns).create(needing("behind", "gate/g"))
    before = server.until_firing(ns, "Full Pool/q", "LongWait Semaphore/q", "LongClosed Gate/g")
    for plural, name in (("gates", "g"), ("pools", "q"), ("semaphores", "q")):
        world.api.delete(ns, plural, name)
    after = only_these_fire(server, ns, *before, "ObjectMissing Pool/q", "ObjectMissing Semaphore/q", "ObjectMissing Gate/g")
    assert before.items() <= after.items() and before.items() <= server.firing(ns).items(), "they have not resolved in between"
    pool.release("holder")
    pool.create()
    paused.create(permits=2)
    world.api.create(ns, "gates", gate("g", {"for": "semaphore/q"}))
    server.until_firing(ns)


def test_a_holder_on_a_lost_node(world: World, ns: str, server: Prometheus) -> None:
    world.api.request("POST", "/api/v1/nodes", {"apiVersion": "v1", "kind": "Node", "metadata": {"name": ns}})
    with contextlib.ExitStack() as stack:
        stack.callback(world.api.request, "DELETE", f"/api/v1/nodes/{ns}")
        lost = {"type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown"}
        world.api.request("PATCH", f"/api/v1/nodes/{ns}/status", {"status": {"conditions": [lost]}}, "application/merge-patch+json")
        worker = permit_of("holder", world.api.create(ns, "pods", pod("worker", nodeName=ns)))["spec"]["pod"]
        other = permit_of("next", world.api.create(ns, "pods", pod("other")))["spec"]["pod"]
        for kind in HOLDING:
            subject = Primitive(world, ns, kind).create(ttl="2s", lifetime="Pod")
            subject.ask("holder", pod=worker)
            subject.until("holder", "Granted")
            subject.ask("next", pod=other)
        only_these_fire(server, ns, *(f"HolderUnreachable {kind.kind}/q" for kind in HOLDING))
        world.kubectl("delete", "pod", "worker", "-n", ns, "--force", "--grace-period=0")
        server.until_firing(ns)


def test_a_leader_that_may_not_write(world: World, ns: str) -> None:
    roles, name = "/apis/rbac.authorization.k8s.io/v1/clusterroles", f"operator-{ns}"
    rules = world.api.request("GET", f"{roles}/konductor-operator")["rules"]
    reading = [{**rule, "verbs": [verb for verb in rule["verbs"] if verb not in ("patch", "update")] or ["get"]} for rule in rules]
    with contextlib.ExitStack() as stack:
        world.api.request("POST", roles, {"metadata": {"name": name}, "rules": reading})
        world.kubectl("create", "clusterrolebinding", name, f"--clusterrole={name}", f"--user={name}")
        stack.callback(world.kubectl, "delete", "clusterrole,clusterrolebinding", name)
        set_rules = lambda rules: world.api.request("PATCH", f"{roles}/{name}", {"rules": rules}, "application/merge-patch+json")
        set_rules(rules)
        until_access(world, ns, name, "patch", "pools/status.sync.konductor.io")
        operator = stack.enter_context(world.operator(kubeconfig=user(world, name)))
        jobs = stack.enter_context(world.operator("jobs", log_name="jobs.log"))
        server = stack.enter_context(prometheus(world, {"konductor": operator, "konductor-jobs": jobs}))
        set_rules(reading)
        until_access(world, ns, name, "patch", "pools/status.sync.konductor.io", allowed=False)
        Primitive(world, ns, kinds.POOL).create().ask("first")
        server.until_true('ALERTS{alertname="KonductorCannotWrite"}')
        for kind in (kinds.LEASE, kinds.SEMAPHORE):
            Primitive(world, ns, kind).create().ask("first")
        Jobs(world, ns).create(job("waits"))
        only_these_fire(server, ns, "CannotWrite Pool/q")
        assert server.values('count(ALERTS{alertstate="firing"})') == [1]
        set_rules(rules)
        Primitive(world, ns, kinds.SEMAPHORE).edit(permits=2)
        server.until_firing(ns)


def test_a_policy_that_refuses_the_leaders_writes(world: World, ns: str, server: Prometheus) -> None:
    meta = {"apiVersion": "admissionregistration.k8s.io/v1", "metadata": {"name": ns}}
    match = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}, "resourceRules": [
        {"apiGroups": ["sync.konductor.io"], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["pools/status"]}]}
    pool = Primitive(world, ns, kinds.POOL).create()
    pool.shows(phase="Ready")
    with contextlib.ExitStack() as stack:
        for kind, spec in (("validatingadmissionpolicies", {"matchConstraints": match, "validations": [{"expression": "false"}]}),
                           ("validatingadmissionpolicybindings", {"policyName": ns, "validationActions": ["Deny"]})):
            world.api.request("POST", f"/apis/{meta['apiVersion']}/{kind}", {**meta, "spec": spec})
            stack.callback(world.api.request, "DELETE", f"/apis/{meta['apiVersion']}/{kind}/{ns}")
        wait_for("the policy applies", lambda: world.api.patch(ns, "pools", "q", {}, "status?dryRun=All", expect_ok=False)[0] == 422)
        pool.ask("first")
        wait_for("the alert fires", lambda: "CannotWrite Pool/q" in server.firing(ns), 120, every=0.5)
    pool.until("first", "Granted")
    server.until_firing(ns)


def test_jobs_and_pods_that_are_after_each_other(world: World, ns: str, server: Prometheus) -> None:
    jobs = Jobs(world, ns)
    jobs.create(follower("hen", "job/egg"), follower("egg", "job/hen"), follower("behind", "job/hen"))
    for name, after in (("left", "pod/right"), ("right", "pod/left"), ("behind", "pod/right")):
        world.api.create(ns, "pods", waiting_pod(name, after))
    only_these_fire(server, ns, "Deadlock Job/egg", "Deadlock Pod/left")
    Primitive(world, ns, kinds.LEASE).create()
    for plural, name in (("jobs", "hen"), ("pods", "right")):
        world.api.patch(ns, plural, name, {"metadata": {"annotations": {PREFIX + "after": "lease/q"}}})
    for name in ("hen", "egg"):
        jobs.succeed(name)
    for name in ("right", "left"):
        wait_for(f"pod {name} may start", lambda name=name: not world.api.get(ns, "pods", name)["spec"].get("schedulingGates"))
        world.api.patch(ns, "pods", name, {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}, "status")
    server.until_firing(ns)


def test_jobs_and_pods_behind_a_failure(world: World, ns: str, server: Prometheus) -> None:
    jobs = Jobs(world, ns)
    world.api.create(ns, "gates", gate("g", {"job": "load", "state": "Complete"}))
    Primitive(world, ns, kinds.SEMAPHORE).create(permits=9)
    jobs.create(plain("load"), needing("one", "gate/g"), needing("two", "gate/g, semaphore/q"), follower("last", "job/one"),
                follower("after-1", "job/load", on_failure="Wait"), follower("after-2", "job/load", on_failure="Wait"))
    world.api.create(ns, "pods", gated_pod("three", f"gate.{PREFIX}g"))
    fail(jobs, "load")
    only_these_fire(server, ns, "DependencyFailed Gate/g", "DependencyFailed Job/after-1")
    world.api.delete(ns, "jobs", "load")
    jobs.create(plain("load"))
    jobs.succeed("load")
    for one in world.api.list(ns, "gates"):
        world.kondctl("gate", "reset", one["metadata"]["name"], "-n", ns, check=True)
    jobs.succeed("one")
    server.until_firing(ns)


def test_misspelled_names_and_requests_that_cannot_be_served(world: World, ns: str, server: Prometheus) -> None:
    jobs = Jobs(world, ns)
    small = Primitive(world, ns, kinds.SEMAPHORE, "small").create()
    jobs.create(needing("one", "semaphore/typo"), needing("two", "semaphore/typo"), needing("gated", "gate/typo"),
                follower("follows", "lease/typo"), needing("large", "semaphore/small=2"))
    world.api.create(ns, "pods", gated_pod("three", f"semaphore.{PREFIX}typo"))
    world.api.create(ns, "pods", gated_pod("four", f"pool.{PREFIX}typo"))
    world.api.create(ns, "gates", gate("blind", {"for": "unknowns.example.com/x:Ready"}))
    only_these_fire(server, ns, "ObjectMissing Semaphore/typo", "ObjectMissing Gate/typo", "ObjectMissing Pool/typo",
                    "WorkloadStuck Job/follows", "WorkloadStuck Semaphore/small", "ObjectNotReady Gate/blind")
    Primitive(world, ns, kinds.SEMAPHORE, "typo").create(permits=3)
    for kind in (kinds.POOL, kinds.LEASE):
        Primitive(world, ns, kind, "typo").create()
    world.api.create(ns, "gates", gate("typo", {"for": "lease/typo"}))
    world.api.delete(ns, "gates", "blind")
    small.edit(permits=2)
    server.until_firing(ns)


def test_a_gate_and_a_pipeline_that_wait_for_a_day(world: World, ns: str, server: Prometheus) -> None:
    jobs = Jobs(world, ns)
    jobs.create(plain("load"), follower("second", "job/load"), follower("third", "job/second"), needing("behind", "gate/g"))
    world.api.create(ns, "gates", gate("g", {"job": "load", "state": "Complete"}))
    world.api.create(ns, "gates", gate("next", {"gate": "g"}))
    only_these_fire(server, ns, "LongClosed Gate/g", "LongClosed Job/second")
    for name in ("load", "second"):
        jobs.succeed(name)
    shown(world, ns, "next", phase="Open")
    server.until_firing(ns)


def test_a_healthy_busy_queue_fires_nothing(world: World, ns: str, server: Prometheus) -> None:
    """Each object is full all the time, and a claim always waits."""
    subjects = [Primitive(world, ns, kind).create() for kind in HOLDING]
    end = time.monotonic() + LONGEST + SCALED["5m"]
    for subject in subjects:
        subject.ask("c0")
        subject.ask("c1")
    for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        for subject in subjects:
            subject.until(f"c{number}", "Granted")
            subject.ask(f"c{number + 2}")
            subject.release(f"c{number}")
        server.until_true(f"timestamp(up) > {time.time()}")
    assert server.values(f'min(max_over_time(konductor_object_utilization{{namespace="{ns}"}}[10m]))') == [1]
    assert server.ever_fired(ns) == set()
    assert not server.query('ALERTS{alertstate="firing"}')
