"""manifests/guards on a real API server, and the users and Pods whose requests they judge."""
import contextlib
import ssl
import threading

from harness.credentials import Kubeconfig, until_access
from harness.kinds import (
    BARRIER,
    BOOKSHELF,
    LEASE,
    SEMAPHORE,
    Kind,
)
from harness.pods import pod
from harness.releases import Release
from harness.world import ROOT, Api, World, wait_for

GUARDS = ROOT / "manifests/guards"
KINDS = (SEMAPHORE, LEASE, BARRIER, BOOKSHELF)  # the last one comes from a third party's plugin
USER = "sync.konductor.io/user"
WAITING_SINCE = "sync.konductor.io/waiting-since"
# Service accounts, and what each may do in its namespace. The Pods run as `worker`.
ACCOUNTS = {
    "worker": ["konductor-user"],
    "ci": ["konductor-user"],
    "trusted": ["konductor-user", "konductor-act-for-others"],
    "developer": ["edit"],
    "wide": [],  # has a Role for "*", as one finds them
}
OK, REFUSED = "ok", "refused"
PATCHES = {
    "renew": {"metadata": {"annotations": {"example.com/renewed": "yes"}}, "spec": {"renewTime": "2030-01-01T00:00:00.000000Z"}},
    "add a finalizer": {"metadata": {"finalizers": ["example.com/stays"]}},
    "name another user": {"metadata": {"annotations": {USER: "somebody"}}},
    "name no user": {"metadata": {"annotations": {USER: None}}},
    "wait since earlier": {"metadata": {"annotations": {WAITING_SINCE: "2001-01-01T00:00:00Z"}}},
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
        end = words.index("--") if "--" in words else len(words)
        return (release or self.world).kondctl(*words[:end], "-n", self.ns, *words[end:], kubeconfig=kubeconfig, env=env, **options)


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
