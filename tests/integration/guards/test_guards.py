"""Nobody holds in another's name: manifests/guards on a real API server, for the claims of every kind."""
import json

import pytest
from harness.credentials import Kubeconfig, operator_user
from harness.guards import (
    KINDS,
    OK,
    REFUSED,
    Cast,
    guarded,
    outcome,
)
from harness.kinds import BARRIER, BOOKSHELF, LEASE, SEMAPHORE, permit, phase, semaphore
from harness.world import World, wait_for

pytestmark = pytest.mark.main

LABEL = "sync.konductor.io/guards"


# Who creates a claim; the Pod that the claim names, the Pod whose UID it has, the Pod that owns it.
CREATIONS = {
    ("pod-a", "pod-a", "pod-a", "pod-a"): OK,
    ("pod-b", "pod-b", "pod-b", ""): OK,
    ("pod-a", "pod-b", "pod-b", "pod-b"): REFUSED,
    ("pod-a", "pod-b", "pod-a", ""): REFUSED,
    ("pod-a", "pod-a", "pod-b", ""): REFUSED,
    ("pod-a", "pod-a", "pod-a", "pod-b"): REFUSED,  # it would be deleted with the other Pod
    ("pod-a", "", "", ""): OK,
    ("worker", "pod-a", "pod-a", ""): REFUSED,  # a token of the Pod's account that is bound to no Pod
    ("ci", "pod-a", "pod-a", ""): REFUSED,
    ("ci", "", "", ""): OK,
    ("trusted", "pod-a", "pod-a", ""): OK,
    ("trusted", "pod-a", "pod-a", "pod-b"): REFUSED,
    ("developer", "pod-a", "pod-a", ""): OK,
    ("wide", "pod-a", "pod-a", ""): REFUSED,
}

# Who does what with a claim that names this Pod; "" names none.
CHANGES = {
    ("pod-a", "renew", "pod-a"): OK,
    ("pod-a", "renew", "pod-b"): REFUSED,
    ("pod-a", "add a finalizer", "pod-b"): REFUSED,
    ("pod-a", "delete", "pod-a"): OK,
    ("pod-a", "delete", "pod-b"): REFUSED,
    ("pod-a", "delete the ended", "pod-b"): OK,  # a StatefulSet's next Pod does so
    ("pod-a", "delete", ""): OK,
    ("ci", "delete", "pod-b"): REFUSED,
    ("wide", "delete", "pod-b"): REFUSED,
    ("wide", "grant", "pod-b"): REFUSED,
    ("wide", "grant", ""): REFUSED,
    ("trusted", "renew", "pod-b"): OK,
    ("trusted", "delete", "pod-b"): OK,
    ("developer", "delete", "pod-b"): OK,
    ("administrator", "grant", "pod-b"): OK,
}


def test_a_claim_that_names_a_pod_is_that_pods_alone(world: World) -> None:
    with guarded(world) as cast:
        for kind in KINDS:
            wrong = [f"{row}: {seen}" for row, wanted in CREATIONS.items() if (seen := cast.create(row[0], kind, cast.claim(kind, *row[1:]))) != wanted]
            wrong += [f"{row}: {seen}" for row, wanted in CHANGES.items() if (seen := cast.change(row[0], row[1], kind, cast.claim(kind, row[2]))) != wanted]
            assert not wrong, f"{kind.claim_kind}: " + "\n".join(wrong)


def test_a_refusal_says_who_asked_and_which_right_is_missing(world: World) -> None:
    with guarded(world) as cast:
        for who, asked in (("pod-b", "Pod pod-b"), ("ci", "a user or token that is bound to no Pod")):
            status, body = cast.apis[who].request("POST", world.api.path(cast.ns, "permits"), cast.claim(SEMAPHORE, "pod-a"), expect_ok=False)
            said = (f"this Permit names Pod pod-a, but the request comes from {asked}. "
                    "Only the named Pod may do this, or a user with the permission act-for-others on permits")
            assert status == 403 and body["message"].endswith(said), body


def test_a_primitives_status_is_the_operators_alone(world: World) -> None:
    with guarded(world) as cast:
        for kind, plural in ((SEMAPHORE, "semaphores"), (BARRIER, "barriers")):
            body = kind.primitive("q") if kind is SEMAPHORE else {"apiVersion": "sync.konductor.io/v1", "kind": kind.kind, "metadata": {"name": "q"}, "spec": {"expected": 2}}
            world.api.create(cast.ns, plural, body)
            for who, wanted in (("wide", REFUSED), ("administrator", OK)):
                assert outcome(cast.apis[who].patch(cast.ns, plural, "q", {"status": {"phase": "Open"}}, "status", expect_ok=False)) == wanted, (who, plural)


def test_the_operator_and_kondctl_in_pods_notice_nothing(world: World) -> None:
    with operator_user(world, "guarded-operator") as kubeconfig, guarded(world) as cast, world.operator(kubeconfig=kubeconfig):
        for kind in (SEMAPHORE, LEASE, BOOKSHELF):
            world.api.create(cast.ns, kind.plural, kind.primitive("one"))
            for who in ("pod-a", "pod-b"):
                cast.kondctl(who, kind.word, kind.acquire, "one", *kind.claim_flags, check=True)
                cast.kondctl(who, kind.word, kind.release, "one", check=True)
        world.api.create(cast.ns, "semaphores", semaphore("runs", 1))
        cast.kondctl("pod-b", "semaphore", "run", "runs", "--", "true", check=True)
        world.api.create(cast.ns, "barriers", {"apiVersion": "sync.konductor.io/v1", "kind": "Barrier", "metadata": {"name": "b"}, "spec": {"expected": 2}})
        for who in ("pod-a", "pod-b", "pod-a"):
            cast.kondctl(who, "barrier", "arrive", "b", check=True)
        wait_for("it opens", lambda: phase(world.api.get(cast.ns, "barriers", "b")) == "Open")


def test_kondctl_begins_with_the_sentence_of_the_guard_that_refuses(world: World) -> None:
    with guarded(world) as cast:
        world.api.create(cast.ns, "semaphores", semaphore("q", 1))
        unbound = cast.kondctl("pod-a", "semaphore", "acquire", "q", token="worker")
        assert unbound.returncode == 5, unbound
        assert unbound.stderr.startswith("kondctl: this Permit names Pod pod-a, but the request comes from a user or token that is bound to no Pod."), unbound
        assert "refused by ValidatingAdmissionPolicy 'konductor-claims'" in unbound.stderr, unbound


def test_the_next_pod_of_a_statefulset_acquires_under_the_same_name(world: World) -> None:
    with guarded(world) as cast, world.operator():
        world.api.create(cast.ns, "semaphores", semaphore("one", 1))
        for _ in range(3):
            cast.kondctl("pod-a", "semaphore", "acquire", "one", "--wait", check=True)
            world.api.request("DELETE", world.api.path(cast.ns, "pods", "pod-a"), {"gracePeriodSeconds": 0})
            cast.start_pod("pod-a")


def test_kubernetes_still_cleans_up(world: World) -> None:
    with guarded(world) as cast:
        claims = {names: cast.claim(SEMAPHORE, names, names, names) for names in ("pod-a", "pod-b")}
        claims["ci"] = cast.claim(SEMAPHORE, owner="pod-a", user="ci")
        for who, claim in claims.items():
            assert cast.create(who, SEMAPHORE, claim) == OK, who
        world.api.request("DELETE", world.api.path(cast.ns, "pods", "pod-a"), {"gracePeriodSeconds": 0})
        owners = {claim["metadata"]["name"]: who for who, claim in claims.items()}
        left = lambda: [owners[name] for claim in world.api.list(cast.ns, "permits") if (name := claim["metadata"]["name"]) in owners]
        wait_for("the claims go with their Pod", lambda: left() == ["pod-b"], 90)
        with world.namespace() as other:
            world.api.create(other, "permits", permit("left", "q", pod={"name": "gone", "uid": "gone"}))
            world.api.create(other, "permits", cast.claim(SEMAPHORE, user="ci"))
            world.api.delete("", "namespaces", other)
            wait_for("the namespace is gone", lambda: world.api.request("GET", f"/api/v1/namespaces/{other}", expect_ok=False)[0] == 404, 90)


def shown_level(cast: Cast) -> str:
    """What kubectl shows a CI that names a Pod."""
    kubeconfig = Kubeconfig(cast.world).with_token(cast.tokens["ci"])
    done = cast.world.run("kubectl", "--kubeconfig", str(kubeconfig), "create", "-n", cast.ns, "--dry-run=server", "-f", "-",
                          input=json.dumps(cast.claim(SEMAPHORE, "pod-a")), check=False)
    guard = "ValidatingAdmissionPolicy 'konductor-claims'" in done.stderr
    return {(1, True): "refuse", (0, True): "warn", (0, False): "off"}.get((done.returncode, guard), done.stderr)


def test_a_namespace_can_choose_another_level_than_the_installation(world: World) -> None:
    for installed in ("refuse", "warn"):
        with guarded(world, installed) as cast:
            for chosen in (None, "refuse", "warn", "off"):
                world.api.patch("", "namespaces", cast.ns, {"metadata": {"labels": {LABEL: chosen}}})
                wait_for(f"installed: {installed}, chosen: {chosen}", lambda wanted=chosen or installed: shown_level(cast) == wanted)


def test_kondctl_shows_a_warning_once_and_keeps_it_out_of_the_result(world: World) -> None:
    with guarded(world, "warn") as cast, world.operator():
        wait_for("the guards warn", lambda: shown_level(cast) == "warn")
        world.api.create(cast.ns, "semaphores", semaphore("q", 1))
        # The token is bound to no Pod, so the guards object to each request that creates, changes or deletes the claim.
        said = ("Warning: Validation failed for ValidatingAdmissionPolicy 'konductor-claims' with binding 'konductor-claims-warn': "
                "this Permit names Pod pod-a, but the request comes from a user or token that is bound to no Pod.")
        done = cast.kondctl("pod-a", "semaphore", "run", "q", "--", "true", token="worker", check=True)
        assert done.stderr.count("Warning: ") == 1 and done.stderr.startswith(said), done
        done = cast.kondctl("pod-a", "semaphore", "acquire", "q", "-o", "json", token="worker", check=True)
        assert said in done.stderr and json.loads(done.stdout)["holder"] == "pod-a", done
        assert "Warning" not in cast.kondctl("pod-a", "semaphore", "release", "q", "-q", token="worker", check=True).stderr
