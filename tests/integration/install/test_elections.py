"""The Role konductor-elections: all users may see who leads, and no more."""
import yaml
from harness.credentials import user
from harness.manifests import MANIFESTS
from harness.world import Api, World, wait_for

OURS, OTHER = ("konductor", "konductor-jobs", "konductor-pods"), "another-controller"


def test_a_user_without_roles_reads_our_elections_and_no_other_lease(world: World, ns: str) -> None:
    leases = f"/apis/coordination.k8s.io/v1/namespaces/{ns}/leases"
    for name in (*OURS, OTHER):
        world.api.request("POST", leases, {"metadata": {"name": name}})
    stranger = Api(user(world, "stranger"))

    def answer(method: str, path: str, body: dict | None = None) -> int:
        return stranger.request(method, path, body, expect_ok=False)[0]

    def reads(name: str) -> list[int]:
        selected = f"{leases}?fieldSelector=metadata.name%3D{name}"
        return [answer("GET", path) for path in (f"{leases}/{name}", selected, f"{selected}&watch=true&timeoutSeconds=1")]

    assert reads(OURS[0]) == [403] * 3
    shipped = {(one["kind"], one["metadata"]["name"]): one for one in yaml.safe_load_all((MANIFESTS / "deploy/operator.yaml").read_text())}
    for kind in ("Role", "RoleBinding"):
        one = shipped[kind, "konductor-elections"]
        assert one["metadata"].pop("namespace") == shipped["Deployment", "konductor"]["metadata"]["namespace"]
        world.api.request("POST", f"/apis/{one['apiVersion']}/namespaces/{ns}/{kind.lower()}s", one)
    wait_for("the API server knows the binding", lambda: answer("GET", f"{leases}/{OURS[0]}") == 200)

    for name in OURS:
        assert reads(name) == [200] * 3, name
        assert [answer(method, f"{leases}/{name}", {}) for method in ("PUT", "PATCH", "DELETE")] == [403] * 3, name
    assert reads(OTHER) == [403] * 3
    assert answer("GET", leases) == 403
    assert answer("GET", f"/apis/coordination.k8s.io/v1/namespaces/default/leases/{OURS[0]}") == 403
