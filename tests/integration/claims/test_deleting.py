"""Deleting a primitive that others wait for, or a claim that a Pod holds: kondctl and kubectl warn, and what they say comes true."""
import shlex

import pytest
from harness import kinds
from harness.credentials import Kubeconfig, allow, user
from harness.gates import gate
from harness.pods import permit_of, pod, pod_exists
from harness.primitive import Primitive
from harness.teams import ALL
from harness.world import Operator, World, wait_for

GRANTING = (kinds.SEMAPHORE, kinds.LEASE, kinds.ONCE, kinds.POOL, kinds.RATE_LIMIT, kinds.RW_LOCK, kinds.BOOKSHELF)


def warning_of_kubectl(world: World, ns: str, plural: str, name: str = "q") -> str:
    return world.kubectl("delete", f"{plural}.sync.konductor.io", name, "-n", ns, "--dry-run=server").stderr


def with_waiter(world: World, ns: str, kind: kinds.Kind, **spec: object) -> Primitive:
    subject = Primitive(world, ns, kind)
    if kind is kinds.RATE_LIMIT:
        subject.create(limit=0)
    else:
        subject.create(**spec).ask("holder")
        subject.until("holder", "Granted")
    assert warning_of_kubectl(world, ns, kind.plural) == "", "holders lose nothing"
    subject.ask("waiter")
    subject.shows(waiting=1)
    return subject


def test_both_clients_warn_of_the_waiting_claims_of_each_kind(world: World, operator: Operator, ns: str) -> None:
    for kind in GRANTING:
        subject = with_waiter(world, ns, kind)
        said = warning_of_kubectl(world, ns, kind.plural)
        assert f"{kind.word} {ns}/q has 1 waiting claim. Waiting claims keep their places" in said, said
        assert said.endswith(f"kondctl status --waiting -n {ns}\n"), said
        if kind is not kinds.BOOKSHELF:  # its plugin declares no verb for it
            said, = subject.kondctl("delete").stderr.splitlines()
            assert said.startswith(f"Warning: {kind.word} {ns}/q has 1 waiting claim (waiter). "), said


def test_the_advice_of_the_warning_works(world: World, operator: Operator, ns: str) -> None:
    subject = with_waiter(world, ns, kinds.POOL)
    command = shlex.split(subject.kondctl("delete").stderr.rpartition(": kondctl ")[2])
    assert "waiter" in world.kondctl(*command).stdout
    subject.until("waiter", "Pending", "PoolNotFound")
    subject.create().release("holder")
    subject.until("waiter", "Granted")
    assert subject.kondctl("delete").stderr == "", "nobody waits any more"


def test_kondctl_counts_other_namespaces_also_if_it_may_not_list_claims(world: World, operator: Operator, ns: str) -> None:
    subject = with_waiter(world, ns, kinds.SEMAPHORE, allowedNamespaces=ALL)
    with world.namespace() as far:
        subject.ask("guest", ns=far)
        subject.shows(waiting=2)
        assert f"has 2 waiting claims (waiter, {far}/guest). " in subject.kondctl("delete").stderr
        subject.create(allowedNamespaces=ALL).shows(waiting=2)
        allow(world, ns, "janitor", {"verb": "get,delete", "resource": "semaphores.sync.konductor.io"})
        done = world.kondctl("semaphore", "delete", "q", "-n", ns, kubeconfig=user(world, "janitor"), check=True)
        assert "has 2 waiting claims. " in done.stderr, done.stderr


@pytest.mark.parametrize("word", ["barrier", "gate"])
def test_both_clients_warn_until_a_kind_that_opens_is_open(world: World, operator: Operator, ns: str, word: str) -> None:
    plural = f"{word}s"
    for name in ("q", "open"):
        world.api.create(ns, plural, kinds.barrier(name, 1) if word == "barrier" else gate(name, {"for": f"lease/{name}=Exists"}))
    world.api.create(ns, "arrivals", kinds.arrival("only", "open"))
    Primitive(world, ns, kinds.LEASE, "open").create()
    wait_for("one is open", lambda: world.api.get(ns, plural, "open")["status"].get("phase") == "Open")
    assert warning_of_kubectl(world, ns, plural, "open") == world.kondctl(word, "delete", "open", "-n", ns, check=True).stderr == ""

    with world.start_kondctl(word, "wait", "q", "-n", ns) as waiter:
        assert "waiting" in waiter.stderr.readline()
        assert f"{word} {ns}/q is not Open yet. " in warning_of_kubectl(world, ns, plural)
        said, = world.kondctl(word, "delete", "q", "-n", ns, check=True).stderr.splitlines()
        assert f"{word} {ns}/q was not Open yet. " in said and f"exits with {waiter.wait(timeout=30)}." in said, said


def test_kubectl_warns_of_the_held_claim_of_a_pod_or_workload(world: World, operator: Operator, ns: str) -> None:
    pod_exists(world, ns)
    worker = permit_of("held", world.api.create(ns, "pods", pod("worker")))["spec"]["pod"]
    for kind in GRANTING:
        subject = Primitive(world, ns, kind).create()
        subject.ask("held", pod=worker)
        subject.until("held", "Granted")
        said = warning_of_kubectl(world, ns, kind.claim_plural, "held")
        assert said == "" if kind is kinds.RATE_LIMIT else f"{ns}/held does not stop pod/worker. " in said, said
    subject = Primitive(world, ns, kinds.SEMAPHORE, "other").create(permits=2)
    for name, spec, wanted in (("kept", {"lifetime": "UntilReleased", "holder": "job/load"}, "Granted"), ("plain", {}, "Granted"),
                               ("waits", {"pod": worker}, "Pending")):
        subject.ask(name, **spec)
        subject.until(name, wanted)
        said = warning_of_kubectl(world, ns, "permits", name)
        assert "does not stop job/load. " in said if name == "kept" else said == "", said


def test_only_others_than_the_pod_are_warned(world: World, operator: Operator, ns: str) -> None:
    pod_exists(world, ns)
    worker = permit_of("held", world.api.create(ns, "pods", pod("worker")))["spec"]["pod"]
    subject = Primitive(world, ns, kinds.SEMAPHORE).create(permits=3)
    for name in "abc":
        subject.ask(name, pod=worker)
        subject.until(name, "Granted")
    said, = subject.kondctl("release", "--claim", "a").stderr.splitlines()
    assert said.startswith("Warning: kondctl does not stop pod/worker. "), said
    env = {"POD_NAME": "worker", "POD_NAMESPACE": ns, "POD_UID": worker["uid"]}
    assert world.kondctl("semaphore", "release", "q", "--claim", "b", "-n", ns, env=env, check=True).stderr == ""
    allow(world, ns, f"system:serviceaccount:{ns}:default", {"verb": "delete", "resource": "permits.sync.konductor.io"})
    token = world.kubectl("create", "token", "default", "-n", ns, "--bound-object-kind=Pod", "--bound-object-name=worker").stdout.strip()
    assert world.kubectl("delete", "permit", "c", "-n", ns, "--wait=false", f"--kubeconfig={Kubeconfig(world).with_token(token)}").stderr == ""
