"""Rules that impose a limit on Pods, and the policy for the Pod label, as `konductor manifests` prints them."""
from __future__ import annotations

import contextlib
import json
import uuid
from collections.abc import Iterator

from harness.world import BUILD, World, wait_for

ADMISSION = "admissionregistration.k8s.io"
IMPOSED = "imposed.sync.konductor.io/"
POD_LABEL = "konductor.io/pod-gate"


def served_versions(world: World) -> list[str]:
    """Of MutatingAdmissionPolicy, the best first. Before Kubernetes 1.34 there is none."""
    return [version for version in ("v1", "v1beta1")
            if world.api.request("GET", f"/apis/{ADMISSION}/{version}/mutatingadmissionpolicies", expect_ok=False)[0] == 200]


def admission_version(world: World) -> str:
    versions = served_versions(world)
    assert versions, "this cluster serves no MutatingAdmissionPolicy"
    return versions[0]


def printed_policies(world: World, *flags: str) -> str:
    """What `konductor manifests FLAGS` prints for this cluster."""
    return world.run(str(BUILD / "bin/konductor"), "manifests", *flags, "--admission-version", admission_version(world),
                     "--plugin-dir", str(world.plugins)).stdout


def probe_policies(name: str, version: str) -> str:
    """A mutating policy that annotates the ConfigMap with the label `name`, and a validating one that refuses it with that annotation."""
    match = {"objectSelector": {"matchLabels": {name: ""}},
             "resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}]}
    patch = "[JSONPatch{op: 'add', path: '/metadata/annotations', value: {'probe': 'was mutated'}}]"
    specs = {
        "MutatingAdmissionPolicy": {"matchConstraints": match, "reinvocationPolicy": "Never",
                                    "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}]},
        "MutatingAdmissionPolicyBinding": {"policyName": name},
        "ValidatingAdmissionPolicy": {"matchConstraints": match, "validations": [
            {"expression": "false", "messageExpression": "has(object.metadata.annotations) ? 'was mutated' : 'is unchanged'"}]},
        "ValidatingAdmissionPolicyBinding": {"policyName": name, "validationActions": ["Deny"]}}
    return "".join("\n---\n" + json.dumps({"apiVersion": f"{ADMISSION}/{version if kind.startswith('Mutating') else 'v1'}", "kind": kind,
                                           "metadata": {"name": name}, "spec": spec}) for kind, spec in specs.items())


@contextlib.contextmanager
def enforcing(world: World, manifests: str) -> Iterator[None]:
    """Applies policies, and waits until the API server uses them. Afterwards it deletes them, and waits until the server has forgotten them.

    The API server learns of policies in the order of their writes. So dry runs against a probe that is written last tell of all, whatever they select.
    """
    name = f"probe-{uuid.uuid4().hex[:8]}"
    everything = manifests + probe_policies(name, admission_version(world))

    def probe() -> tuple[int, bool]:
        status, answer = world.api.request("POST", world.api.path("default", "configmaps") + "?dryRun=All",
                                           {"metadata": {"name": name, "labels": {name: ""}}}, expect_ok=False)
        return status, "was mutated" in json.dumps(answer)

    try:
        world.kubectl("apply", "--server-side", "-f", "-", input=everything)
        wait_for(lambda: f"the API server applies the policies: {probe()}", lambda: probe() == (422, True))
        yield
    finally:
        world.kubectl("delete", "--ignore-not-found", "--wait=false", "-f", "-", input=everything)
        wait_for("the API server forgets the policies", lambda: probe() == (201, False))


def imposing(world: World, rule: str, *flags: str) -> contextlib.AbstractContextManager[None]:
    """`konductor manifests --impose RULE FLAGS` is in effect. A rule acts only with the role of gated_pods.pods_account()."""
    return enforcing(world, printed_policies(world, "--impose", rule, *flags))
