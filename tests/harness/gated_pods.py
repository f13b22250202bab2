"""`konductor pods` as a process, and Pods that wait behind its scheduling gates."""
from __future__ import annotations

import contextlib
import pathlib
from collections.abc import Iterator
from typing import Any

from harness.credentials import Kubeconfig
from harness.world import BUILD, Operator, World, wait_for

HOME, NAME = "konductor-system", "konductor-pods"
USER = f"system:serviceaccount:{HOME}:{NAME}"


def gated_pod(name: str, *gates: str, annotations: dict[str, str] | None = None, **spec: Any) -> dict[str, Any]:
    """Each gate is a full name, such as semaphore.sync.konductor.io/q."""
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "annotations": annotations or {}},
            "spec": {"restartPolicy": "Never", "schedulingGates": [{"name": gate} for gate in gates],
                     "containers": [{"name": "c", "image": "none"}], **spec}}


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
