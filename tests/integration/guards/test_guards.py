"""Nobody holds in another's name: manifests/guards on a real API server, for the claims of every kind."""
import contextlib
import json
import re
import ssl
import threading

from credentials import Kubeconfig, operator_user, until_access
from harness import ROOT, Api, World, wait_for
from kinds import BARRIER, BOOKSHELF, LEASE, SEMAPHORE, Kind, permit, phase, semaphore
from releases import Release
from runner import slow
from test_pods import pod

GUARDS = ROOT / "manifests/guards"
KINDS = (SEMAPHORE, LEASE, BARRIER, BOOKSHELF)  # the last one comes from a third party's plugin
LABEL = "sync.konductor.io/guards"
USER = "sync.konductor.io/user"

# Service accounts, and what each may do in its namespace. The Pods run as `worker`.
ACCOUNTS = {
    "worker": ["konductor-user"],
    "ci": ["konductor-user"],
    "trusted": ["konductor-user", "konductor-act-for-others"],
    "developer": ["edit"],
    "wide": [],  # has a Role for "*", as one finds them
}

OK, REFUSED = "ok", "refused"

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

PATCHES = {
    "renew": {"metadata": {"annotations": {"example.com/renewed": "yes"}}, "spec": {"renewTime": "2030-01-01T00:00:00.000000Z"}},
    "add a finalizer": {"metadata": {"finalizers": ["example.com/stays"]}},
    "name another user": {"metadata": {"annotations": {USER: "somebody"}}},
    "name no user": {"metadata": {"annotations": {USER: None}}},
    "grant": {"status": {"phase": "Denied"}},  # the one phase that the claims of every kind have
}


class TokenApi(Api):
    """The API server as the bearer of a token sees it."""

    def __init__(self, world: World, token: str) -> None:
        self.host, self.local = world.api.host, threading.local()
        self.context = ssl.create_default_context(cafile=str(world.cluster_dir / "ca.crt"))
        self.headers = {"Authorization": f"Bearer {token}"}


class Cast:
    """Two Pods in a namespace and everybody else who asks there, each with a token such as a workload has."""

    def __init__(self, world: World, ns: str) -> None:
        self.world, self.ns, self.count = world, ns, 0
        for account, roles in ACCOUNTS.items():
            world.api.create(ns, "serviceaccounts", {"metadata": {"name": account}})
            for role in roles:
                self.bind(account, "ClusterRole", role)
        everything = {"apiGroups": ["sync.konductor.io"], "resources": ["*"], "verbs": ["get", "create", "update", "patch", "delete"]}
        self.create_rbac("roles", {"metadata": {"name": "wide"}, "rules": [everything]})
        self.bind("wide", "Role", "wide")
        self.uids = {}
        self.tokens = {account: self.token(account) for account in ACCOUNTS}
        for name in ("pod-a", "pod-b"):
            self.start_pod(name)
        self.apis = {who: TokenApi(world, token) for who, token in self.tokens.items()} | {"administrator": world.api}
        for account, verb in (("worker", "create"), ("ci", "create"), ("trusted", "act-for-others"), ("developer", "act-for-others"), ("wide", "patch")):
            until_access(world, ns, f"system:serviceaccount:{ns}:{account}", verb, "permits.sync.konductor.io")

    def create_rbac(self, plural: str, body: dict) -> None:
        self.world.api.request("POST", f"/apis/rbac.authorization.k8s.io/v1/namespaces/{self.ns}/{plural}", body)

    def bind(self, account: str, kind: str, role: str) -> None:
        self.create_rbac("rolebindings", {
            "metadata": {"name": f"{account}-{role}"}, "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": kind, "name": role},
            "subjects": [{"kind": "ServiceAccount", "name": account, "namespace": self.ns}]})

    def start_pod(self, name: str) -> None:
        self.uids[name] = self.world.api.create(self.ns, "pods", pod(name, serviceAccountName="worker"))["metadata"]["uid"]
        self.tokens[name] = self.token("worker", name)

    def token(self, account: str, pod_name: str = "") -> str:
        bound = {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": pod_name, "uid": self.uids[pod_name]}} if pod_name else {}
        path = self.world.api.path(self.ns, "serviceaccounts", account, "token")
        return self.world.api.request("POST", path, {"spec": {"audiences": [], **bound}})["status"]["token"]

    def user(self, account: str) -> str:
        return f"system:serviceaccount:{self.ns}:{account}"

    def reserved_name(self, pod_name: str) -> str:
        """A new one, as kondctl would make it for a claim of this Pod."""
        self.count += 1
        return f"q-{self.count:020x}.{self.uids[pod_name]}"

    def claim(self, kind: Kind, names: str = "", has_uid_of: str = "", owner: str = "", user: str = "", name: str = "") -> dict:
        self.count += 1
        body = kind.claim(name or f"claim-{self.count}", "q", **({"pod": {"name": names, "uid": self.uids[has_uid_of or names]}} if names else {}))
        if owner:
            body["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Pod", "name": owner, "uid": self.uids[owner]}]
        if user:
            body["metadata"]["annotations"] = {USER: self.user(user)}
        return body

    def create(self, who: str, kind: Kind, claim: dict, query: str = "") -> str:
        return outcome(self.apis[who].request("POST", self.world.api.path(self.ns, kind.claim_plural) + query, claim, expect_ok=False))

    def change(self, who: str, what: str, kind: Kind, claim: dict, query: str = "") -> str:
        """What comes of it once the administrator has created this claim."""
        name = self.world.api.create(self.ns, kind.claim_plural, claim)["metadata"]["name"]
        if what == "delete the ended":
            self.world.api.patch(self.ns, kind.claim_plural, name, {"status": {"phase": "Denied"}}, "status")
        path = self.world.api.path(self.ns, kind.claim_plural, name, "status" if what == "grant" else "")
        if what.startswith("delete"):
            return outcome(self.apis[who].request("DELETE", path + query, expect_ok=False))
        return outcome(self.apis[who].request("PATCH", path + query, PATCHES[what], "application/merge-patch+json", expect_ok=False))

    def kondctl(self, who: str, *words: str, token: str = "", release: Release | None = None, **options):
        """As in the Pod, or outside of Pods if `who` is a service account."""
        kubeconfig = Kubeconfig(self.world).with_token(self.tokens[token or who])
        env = {"POD_NAME": who, "POD_NAMESPACE": self.ns, "POD_UID": self.uids[who]} if who in self.uids else {}
        return (release or self.world).kondctl(*words, "-n", self.ns, kubeconfig=kubeconfig, env=env, **options)


def outcome(answer: tuple[int, dict]) -> str:
    """Any other refusal than the guards' is told in full."""
    status, body = answer
    if status < 300:
        return OK
    return REFUSED if status == 403 and "ValidatingAdmissionPolicy 'konductor-" in body["message"] else f"{status}: {body['message']}"


@contextlib.contextmanager
def guarded(world: World, level: str = "refuse"):
    """A Cast where the guards are applied as they ship. The API server takes a moment to apply and to forget them."""
    file = str(GUARDS / level / "guards.yaml")
    with world.namespace() as ns:
        cast = Cast(world, ns)
        wrong = lambda: (cast.claim(SEMAPHORE, "pod-a"), cast.claim(SEMAPHORE, name=cast.reserved_name("pod-a")), cast.claim(SEMAPHORE, user="worker"))
        seen = lambda: {*(cast.create("ci", SEMAPHORE, claim, "?dryRun=All") for claim in wrong()),
                        cast.change("wide", "grant", SEMAPHORE, cast.claim(SEMAPHORE), "?dryRun=All")}
        try:
            world.kubectl("apply", "-f", file)
            if level == "refuse":
                wait_for("the guards are applied", lambda: seen() == {REFUSED})
            yield cast
        finally:
            world.kubectl("delete", "-f", file)
            wait_for("the guards are gone", lambda: seen() == {OK})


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
                    "Only the named Pod may do this, or a user with the right act-for-others on permits")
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


@slow
def test_the_documented_quota_counts_ended_claims_too(world: World) -> None:
    text = (ROOT / "docs/guards.md").read_text()
    quota, = (block for block in re.findall(r"```yaml\n(.*?)```", text, re.DOTALL) if "kind: ResourceQuota" in block)
    limit = "count/permits.sync.konductor.io"
    with world.namespace() as ns:
        def is_counted() -> bool:
            """Kubernetes looks for new kinds every 30 s, and counts those that it knows when a quota changes."""
            world.kubectl("delete", "quota", "-n", ns, "--all")
            world.kubectl("create", "-n", ns, "-f", "-", input=quota.replace(f'{limit}: "200"', f'{limit}: "1"'))
            shown = lambda: world.api.request("GET", f"/api/v1/namespaces/{ns}/resourcequotas")["items"][0].get("status", {}).get("hard")
            wait_for("the quota is looked at", shown)
            return world.api.request("POST", world.api.path(ns, "permits"), permit("first", "q"), expect_ok=False)[0] == 201
        wait_for("the first is accepted", is_counted, 90, every=2)
        world.api.patch(ns, "permits", "first", {"status": {"phase": "Denied"}}, "status")
        status, body = world.api.request("POST", world.api.path(ns, "permits"), permit("second", "q"), expect_ok=False)
        assert status == 403 and f"used: {limit}=1, limited: {limit}=1" in body["message"], body
        with world.operator():
            world.api.create(ns, "semaphores", semaphore("q", 1))
            said = world.kondctl("semaphore", "acquire", "q", "-n", ns)
            assert said.returncode == 5 and "claims that have ended count against the quota for ten minutes" in said.stderr, said
