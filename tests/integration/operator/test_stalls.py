"""A leader that cannot serve waiting claims does not look healthy. The unit tests have more causes."""
import json
from time import gmtime, strftime

import pytest
from harness.checks import ready
from harness.credentials import until_access, user
from harness.kinds import LEASE, POOL, SEMAPHORE
from harness.primitive import Primitive
from harness.world import wait_for

ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"


@pytest.fixture
def forbid(world, ns):
    """Gives the user `ns` the operator's permissions, except the pairs of verb and resource of the last call, and wildcards."""
    rules = world.api.request("GET", f"{ROLES}/konductor-operator")["rules"]

    def apply(*pairs):
        kept = [{**rule, "resources": [resource], "verbs": [verb]}
                for rule in rules for resource in rule["resources"] for verb in rule["verbs"]
                if (verb, resource) not in pairs and not (pairs and "*" in resource)]
        world.api.request("PUT", f"{ROLES}/{ns}", {"metadata": {"name": ns}, "rules": kept})

    apply()
    world.kubectl("create", "clusterrolebinding", ns, f"--clusterrole={ns}", f"--user={ns}")
    yield apply
    world.kubectl("delete", "clusterrole,clusterrolebinding", ns)


@pytest.mark.waits
def test_condition_why_check_and_metric_name_a_stall(world, ns, forbid):
    def check():
        report = json.loads(world.kondctl("check", "-n", ns, "-o", "json").stdout)
        return [(line["status"], line["message"].split()[0]) for line in report["checks"] if line["name"] == "objects"]

    unlisted, unpublished, unwritable = stalled = [Primitive(world, ns, kind).create() for kind in (SEMAPHORE, LEASE, POOL)]
    with world.operator(kubeconfig=user(world, ns)) as operator:
        for primitive in stalled:
            primitive.kondctl("run", "--wait", "--", "true")
        forbid(("list", "permits"), ("patch", "leaserequests/status"), ("patch", "pools/status"))
        until_access(world, ns, ns, "list", "permits.sync.konductor.io", allowed=False)
        far_ahead = str(int(unlisted.get()["metadata"]["resourceVersion"]) + 50_000_000)
        world.api.patch(ns, "semaphores", "q", {"status": {"ledger": {"seen": far_ahead}}}, "status")
        wait_for("new claims need no binding", lambda: strftime("%FT%TZ", gmtime()) > unwritable.get()["metadata"]["creationTimestamp"])
        for primitive in reversed(stalled):
            primitive.ask("next")
        assert check() == [("Passed", "none")]

        for primitive, reason, cause in ((unlisted, "DecisionStalled", "cannot list"), (unpublished, "GrantNotPublished", "cannot patch")):
            wait_for(reason, lambda primitive=primitive, reason=reason: ready(primitive.get())["reason"] == reason, 70, every=0.5)
            assert cause in " ".join(world.kondctl("why", f"{primitive.kind.word}/q", "-n", ns).stdout.split())
        assert "no operator has answered" in world.kondctl("why", "pool/q", "-n", ns).stdout
        wait_for(check, lambda: check() == [("Failed", primitive.kind.word) for primitive in stalled], every=0.5)
        blocked = [name for name in operator.metrics() if name.startswith("konductor_object_blocked") and f'"{ns}"' in name]
        assert len(blocked) == 3, blocked

        forbid()
        for primitive in stalled:
            primitive.until("next", "Granted")
        wait_for(check, lambda: check() == [("Passed", "none")], every=0.5)
