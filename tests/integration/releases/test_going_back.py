"""CHANGELOG.md, "Before you roll back to 0.1.0": its table has all that the release lacks, and its command finds what uses it."""
import json
import re

from harness.gates import gate
from harness.kinds import LEASE, arrival, barrier, permit, semaphore
from harness.samples import by_name
from harness.world import ROOT, World

# The fields of `spec` in release 0.1.0.
FORMER = {
    "Semaphore": {"permits", "ttl", "priorityAging", "maxPriority"},
    "Permit": {"semaphore", "permits", "holder", "pod", "priority", "ttl", "wait", "renewTime", "requestedAt"},
    "Barrier": {"expected", "quorum", "quorumPolicy", "reusable", "timeout"},
    "Arrival": {"barrier", "holder", "participant", "pod", "requestedAt", "round"},
}
HELD = {"status": {"phase": "Granted"}}
POD = {"name": "any", "uid": "any"}


def ours(kind: str, **spec: object) -> dict:
    return {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": "new"}, "spec": spec}


# An object for each field, or kind, that the release lacks.
NEWER = {
    "spec.lifetime of Semaphore": semaphore("lasting", 1, lifetime="Pod"),
    "spec.lifetime of Permit": permit("lasting", "any", lifetime="Pod", pod=POD),
    "spec.priority of Semaphore": semaphore("urgent", 1, priority=1),
    "spec.successor of Permit": permit("handed-over", "any"),
    "spec.firstRound of Barrier": barrier("later", 1, reusable=True, firstRound=2),
    "spec.fairness of Semaphore": semaphore("fair", 1, fairness="Namespace"),
    "spec.allowedNamespaces of Semaphore": semaphore("shared", 1, allowedNamespaces={"from": "All"}),
    "spec.allowedNamespaces of Barrier": barrier("shared", 1, allowedNamespaces={"from": "All"}),
    "spec.namespace of Permit": permit("away", "any", namespace="other"),
    "spec.namespace of Arrival": arrival("away", "any", namespace="other"),
    "spec.perKey of Semaphore": semaphore("keyed", 1, perKey={"permits": 1}),
    "spec.key of Permit": permit("keyed", "any", key="a"),
    "Once": ours("Once"), "OnceClaim": ours("OnceClaim", once="any"),
    "Pool": ours("Pool", items=["a"]), "PoolClaim": ours("PoolClaim", pool="any"),
    "RateLimit": ours("RateLimit", limit=1), "RateLimitClaim": ours("RateLimitClaim", rateLimit="any"),
    "RWLock": ours("RWLock"), "RWLockClaim": ours("RWLockClaim", rwLock="any"),
    "Window": ours("Window"), "WindowClaim": ours("WindowClaim", window="any"),
    "Lease": LEASE.primitive("lease"),
    "LeaseRequest": LEASE.claim("request", "lease"),
    "Gate": gate("gate", {"job": "any"}),
}
NEWER_VALUES = [permit("kept", "any", lifetime="UntilReleased")]  # of fields that NEWER has with another value
OLDER = [semaphore("plain", 1, lifetime="TTL"), permit("plain", "any", lifetime="TTL", priority=1), barrier("plain", 1),
         permit("held", "any", lifetime="Pod", pod=POD), permit("kept-and-held", "any", lifetime="UntilReleased")]


def what_is_newer(world: World) -> set[str]:
    found = set()
    for (kind, _), one in by_name(world, ROOT / "manifests/konductor.yaml").items():
        if kind == "CustomResourceDefinition":
            name = one["spec"]["names"]["kind"]
            fields = one["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]["properties"]
            found |= {f"spec.{field} of {name}" for field in fields.keys() - FORMER[name]} if name in FORMER else {name}
    return found


def test_the_documented_command_finds_all_that_the_former_release_lacks(world: World) -> None:
    section = (ROOT / "CHANGELOG.md").read_text().partition("\n### Before you roll back to 0.1.0\n")[2].partition("\n### ")[0]
    command, = re.findall(r"^```\n(kubectl get .*?)\n```$", section, re.MULTILINE | re.DOTALL)
    assert what_is_newer(world) == NEWER.keys()
    unnamed = [what for what in NEWER if not re.search(rf"^\|.*\b{what.partition(' ')[0]}\b", section, re.MULTILINE)]
    assert not unnamed, f"the table lacks {unnamed}"
    newer = [*NEWER.values(), *NEWER_VALUES]
    with world.namespace() as ns:
        everything = {"apiVersion": "v1", "kind": "List", "items": [*OLDER, *newer]}
        world.kubectl("create", "-n", ns, "-f", "-", input=json.dumps(everything))
        for name in ("held", "kept-and-held", "handed-over"):
            world.api.patch(ns, "permits", name, HELD, "status")
        world.api.patch(ns, "permits", "handed-over", {"spec": {"successor": "*"}})
        shown = world.run("bash", "-c", command, env={"KUBECONFIG": str(world.kubeconfig)}).stdout.splitlines()
        assert {one for one in shown if f" {ns}/" in one} == {f"{one['kind']} {ns}/{one['metadata']['name']}" for one in newer}
