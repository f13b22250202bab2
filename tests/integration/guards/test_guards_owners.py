"""Nobody takes a Pod's second name or another user's claim: manifests/guards on a real API server, for the claims of every kind."""
import json
import uuid

from harness.guards import KINDS, OK, REFUSED, USER, WAITING_SINCE, Cast, guarded
from harness.kinds import LEASE, SEMAPHORE, semaphore
from harness.releases import Release, needs_release
from harness.world import World

# Who creates a claim under a name that kondctl makes for this Pod alone; "" is a name that ends with another UUID.
NAMES = {
    ("pod-b", "pod-b"): OK,
    ("pod-a", "pod-b"): REFUSED,
    ("worker", "pod-b"): REFUSED,
    ("ci", "pod-b"): REFUSED,
    ("wide", "pod-b"): REFUSED,
    ("trusted", "pod-b"): OK,
    ("developer", "pod-b"): OK,
    ("administrator", "pod-b"): OK,
    ("ci", ""): OK,
}

# Who does what with a claim that names no Pod, but this service account; "" names none, as claims of an earlier kondctl.
USERS = {
    ("ci", "create", "ci"): OK,
    ("ci", "create", "worker"): REFUSED,
    ("pod-a", "create", "worker"): OK,  # the Pod's account
    ("wide", "create", "ci"): REFUSED,
    ("trusted", "create", "ci"): OK,
    ("ci", "renew", "ci"): OK,
    ("worker", "renew", "ci"): REFUSED,
    ("trusted", "renew", "ci"): OK,
    ("ci", "renew", ""): OK,
    ("ci", "name another user", "ci"): REFUSED,
    ("ci", "name no user", "ci"): REFUSED,
    ("ci", "name another user", ""): REFUSED,
    ("trusted", "name another user", "ci"): OK,
    ("ci", "delete", "ci"): OK,
    ("worker", "delete", "ci"): REFUSED,
    ("wide", "delete", "ci"): REFUSED,
    ("worker", "delete the ended", "ci"): OK,
    ("worker", "delete", ""): OK,
    ("developer", "delete", "ci"): OK,
    ("administrator", "delete", "ci"): OK,
}

# Who does what with a claim, and whether the claim has the annotation waiting-since.
SENIORITY = {
    ("ci", "create", True): REFUSED,
    ("wide", "create", True): REFUSED,
    ("trusted", "create", True): OK,
    ("ci", "create", False): OK,
    ("ci", "wait since earlier", False): REFUSED,
    ("ci", "wait since earlier", True): REFUSED,
    ("trusted", "wait since earlier", True): OK,
    ("ci", "renew", True): OK,
    ("ci", "delete", True): OK,
}


def test_only_controllers_set_seniority_even_without_the_guards(world: World, ns: str) -> None:
    cast = Cast(world, ns)
    for kind in (SEMAPHORE, LEASE):
        for (who, what, is_senior), wanted in SENIORITY.items():
            claim = cast.claim(kind)
            claim["metadata"]["annotations"] = {"sync.konductor.io/after-opening": "true"} | ({WAITING_SINCE: "2020-01-01T00:00:00Z"} if is_senior else {})
            seen = cast.create(who, kind, claim) if what == "create" else cast.change(who, what, kind, claim)
            assert seen == wanted, f"{kind.claim_kind}, {who}, {what}, {is_senior}: {seen}"
    for home, wanted in ((ns, OK), ("shared", REFUSED)):
        claim = cast.claim(SEMAPHORE)
        claim["spec"]["namespace"] = home
        claim["metadata"]["annotations"] = {WAITING_SINCE: "2020-01-01T00:00:00Z"}
        assert cast.create("developer", SEMAPHORE, claim) == wanted, home


def test_a_name_with_the_uid_of_a_pod_is_that_pods_alone(world: World) -> None:
    with guarded(world) as cast:
        for kind in KINDS:
            for (who, pod_name), wanted in NAMES.items():
                name = cast.reserved_name(pod_name) if pod_name else f"build.{uuid.uuid4()}"
                seen = cast.create(who, kind, cast.claim(kind, name=name))
                assert seen == wanted, f"{kind.claim_kind}, {who}, {name}: {seen}"


def test_a_claim_that_names_a_user_is_that_users_alone(world: World) -> None:
    with guarded(world) as cast:
        for kind in KINDS:
            for (who, what, user), wanted in USERS.items():
                claim = cast.claim(kind, user=user)
                seen = cast.create(who, kind, claim) if what == "create" else cast.change(who, what, kind, claim)
                assert seen == wanted, f"{kind.claim_kind}, {who}, {what}, {user}: {seen}"


def test_a_refusal_says_whose_the_name_or_claim_is(world: World) -> None:
    with guarded(world) as cast:
        name = cast.reserved_name("pod-a")
        kept = f"the name {name} is reserved for the Pod with this UID, but the request comes from {{}}. Choose another name. Only that Pod may use this name"
        named = f"this Permit names user {cast.user('ci')} in the annotation {USER}, but the request comes from user {cast.user('worker')}. Only the named user may do this"
        for who, claim, said in (("pod-b", cast.claim(SEMAPHORE, name=name), kept.format("another Pod")),
                                 ("ci", cast.claim(SEMAPHORE, name=name), kept.format("a user or token that is bound to no Pod")),
                                 ("worker", cast.claim(SEMAPHORE, user="ci"), named)):
            status, body = cast.apis[who].request("POST", world.api.path(cast.ns, "permits"), claim, expect_ok=False)
            assert status == 403 and body["message"].endswith(f"{said}, or a user with the permission act-for-others on permits"), body


def test_another_workload_cannot_take_both_names_of_a_pods_claim(world: World) -> None:
    with guarded(world) as cast, world.operator():
        world.api.create(cast.ns, "semaphores", semaphore("own", 2))
        acquire = lambda: json.loads(cast.kondctl("pod-a", "semaphore", "acquire", "own", "-o", "json", check=True).stdout)["claim"]
        usual = acquire()
        cast.kondctl("pod-a", "semaphore", "release", "own", check=True)
        reserved = f"{usual}.{cast.uids['pod-a']}"
        taken = [cast.create("pod-b", SEMAPHORE, cast.claim(SEMAPHORE, name=name)) for name in (usual, reserved)]
        assert taken == [OK, REFUSED], taken
        assert acquire() == reserved


def test_kondctl_releases_the_claim_of_its_own_user_alone(world: World) -> None:
    with guarded(world) as cast, world.operator():
        world.api.create(cast.ns, "semaphores", semaphore("own", 1))
        claim = json.loads(cast.kondctl("ci", "semaphore", "acquire", "own", "--holder", "deploy", "-o", "json", check=True).stdout)["claim"]
        other = cast.kondctl("worker", "semaphore", "release", "own", "--claim", claim)
        assert other.returncode == 5 and other.stderr.startswith(f"kondctl: this Permit names user {cast.user('ci')} in the annotation"), other
        cast.kondctl("ci", "semaphore", "renew", "own", "--holder", "deploy", check=True)
        cast.kondctl("ci", "semaphore", "release", "own", "--holder", "deploy", check=True)


@needs_release
def test_an_earlier_kondctl_notices_nothing(world: World) -> None:
    """Also together with today's, in the same Pod or for the same user."""
    earlier = Release(world)
    with guarded(world) as cast, world.operator():
        world.api.create(cast.ns, "semaphores", semaphore("own", 1))
        for who, named in (("pod-a", ()), ("ci", ("--holder", "deploy"))):
            for takes, gives_back in ((earlier, earlier), (earlier, None), (None, earlier)):
                cast.kondctl(who, "semaphore", "acquire", "own", "--wait", *named, release=takes, check=True)
                cast.kondctl(who, "semaphore", "renew", "own", *named, release=gives_back, check=True)
                cast.kondctl(who, "semaphore", "release", "own", *named, release=gives_back, check=True)
