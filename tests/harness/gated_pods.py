"""`konductor pods` as a process, and Pods that wait behind its scheduling gates."""
from __future__ import annotations

import contextlib
import pathlib
from collections.abc import Iterator
from typing import Any

from harness import kinds
from harness.credentials import Kubeconfig
from harness.world import BUILD, Operator, World, wait_for

HOME, NAME = "konductor-system", "konductor-pods"
OURS = "sync.konductor.io/"
USER = f"system:serviceaccount:{HOME}:{NAME}"


def gated_pod(name: str, *gates: str, annotations: dict[str, str] | None = None, **spec: Any) -> dict[str, Any]:
    """Each gate is a full name, such as semaphore.sync.konductor.io/q."""
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "annotations": annotations or {}},
            "spec": {"restartPolicy": "Never", "schedulingGates": [{"name": gate} for gate in gates],
                     "containers": [{"name": "c", "image": "none"}], **spec}}


class Pods:
    """The gated Pods of one namespace. The test plays the kubelet."""

    def __init__(self, world, ns, process=None):
        self.api, self.ns, self.process = world.api, ns, process

    def primitive(self, kind, name, **spec):
        self.api.create(self.ns, kind.plural, kind.primitive(name, **spec))

    def create(self, name, *needs, **notes):
        """A need is KIND/NAME, or the full name of a gate."""
        gates = [need if "." in need else need.replace("/", f".{OURS}") for need in needs]
        annotations = {OURS + key.strip("_").replace("_", "-"): value for key, value in notes.items()}
        self.api.create(self.ns, "pods", gated_pod(name, *gates, annotations=annotations))

    def note(self, name, key):
        return self.api.get(self.ns, "pods", name)["metadata"].get("annotations", {}).get(OURS + key, "")

    def is_open(self, name):
        return "schedulingGates" not in self.api.get(self.ns, "pods", name)["spec"]

    def opens(self, *names):
        wait_for(f"the gates of {names} are open", lambda: all(map(self.is_open, names)))

    def waits(self, name, words):
        wait_for(f"pod {name} says {words!r}", lambda: words in self.note(name, "waiting"))
        assert not self.is_open(name)

    def has_event(self, name, words):
        wait_for(f"an Event on pod {name} says {words!r}", lambda: any(
            one["involvedObject"]["name"] == name and words in f"{one['reason']}: {one['message']}" for one in self.api.list(self.ns, "events")))

    def end(self, name):
        self.api.end_pod(self.ns, name)

    def holders(self, plural="permits"):
        return sorted(one["spec"]["holder"] for one in self.api.list(self.ns, plural) if kinds.phase(one) == "Granted")


def until_confined(world: World, kubeconfig: pathlib.Path) -> None:
    """The API server takes a moment to apply a role and a policy."""
    probe = gated_pod("policy-probe", "example.com/never", serviceAccountName=NAME)
    wait_for("the probe exists", lambda: world.api.request("POST", world.api.path(HOME, "pods"), probe, expect_ok=False)[0] in (201, 409))
    label = ("label", "pod/policy-probe", "a=b", "-n", HOME, "--dry-run=server", f"--kubeconfig={kubeconfig}")
    try:
        wait_for("the policy refuses a label", lambda: "may change only Pods" in world.kubectl(*label, check=False).stderr)
    finally:
        world.api.request("DELETE", world.api.path(HOME, "pods", "policy-probe"))


@contextlib.contextmanager
def pods_account(world: World) -> Iterator[pathlib.Path]:
    """Applies the role and the policy as the program prints them. Gives the kubeconfig of the service account."""
    printed = world.run(str(BUILD / "bin/konductor"), "manifests", "--pods", "--plugin-dir", str(world.plugins)).stdout
    world.api.request("POST", "/api/v1/namespaces", {"metadata": {"name": HOME}}, expect_ok=False)
    world.kubectl("apply", "-f", "-", input=printed)
    try:
        kubeconfig = Kubeconfig(world).with_token(world.kubectl("create", "token", NAME, "-n", HOME, "--duration=6h").stdout.strip())
        until_confined(world, kubeconfig)
        yield kubeconfig
    finally:
        world.kubectl("delete", "--ignore-not-found", "--wait=false", "-f", "-", input=printed)


@contextlib.contextmanager
def opening_gates(world: World, *flags: str) -> Iterator[Operator]:
    """`konductor pods` with the rights of its own account. The caller starts the operator."""
    with pods_account(world) as kubeconfig, world.operator("pods", *flags, kubeconfig=kubeconfig, log_name="pods.log") as process:
        yield process
