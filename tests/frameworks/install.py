"""Installs controllers on a node, as Pods, from their own manifests. Only the images are ours."""
from __future__ import annotations

import platform
import runpy
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from frameworks.programs import folder_of, source_of
from harness.node import WORK, NodeWorld
from harness.world import ROOT, wait_for
from tree import Tree

Object = dict[str, Any]
PATIENCE = 180  # seconds


def import_image(world: NodeWorld, tool: str, programs: Sequence[str], folder: str = "usr/bin") -> str:
    """Gives the node an image with these programs of tools/TOOL, and returns its name."""
    packaging = runpy.run_path(str(ROOT / "packaging/release/image"))
    name, tree, file = f"example.com/{tool}:1", Tree(), world.first_dir / f"{tool}.tar"
    for program in programs:
        tree.add(f"{folder}/{program}", folder_of(tool) / program, 0o755)
    tree.folder("tmp", 0o1777)
    file.write_bytes(packaging["archive"]([packaging["Image"]([name], platform.machine(), [tree], {"User": "65532:65532"})]))
    world.run(world.cluster, "image", str(file), "--dir", str(world.cluster_dir), timeout=PATIENCE)
    file.unlink()
    return name


def apply(world: NodeWorld, objects: Sequence[Object]) -> None:
    world.kubectl("apply", "--server-side", "-f", "-", input=yaml.safe_dump_all(objects), timeout=PATIENCE)


def apply_files(world: NodeWorld, files: Sequence[Path]) -> None:
    world.kubectl("apply", "--server-side", *(f"--filename={file}" for file in files), timeout=PATIENCE)
    world.kubectl("wait", "--for=condition=Established", "crd", "--all")


def container_of(objects: Sequence[Object], deployment: str) -> Object:
    found = next(one for one in objects if one["kind"] == "Deployment" and one["metadata"]["name"] == deployment)
    return found["spec"]["template"]["spec"]["containers"][0]


def until_rolled_out(world: NodeWorld, ns: str, deployment: str) -> None:
    done = world.kubectl("-n", ns, "rollout", "status", "deployment", deployment, f"--timeout={PATIENCE}s", timeout=PATIENCE + 30, check=False)
    assert done.returncode == 0, f"{done.stderr}\n{world.describe(ns)}"


def install_tekton(world: NodeWorld) -> None:
    """Its controller and its webhook. Steps can have no sidecar and no workingDir, which need further programs."""
    config = source_of("tekton", "github.com/tektoncd/pipeline") / "config"
    image = import_image(world, "tekton", ["controller", "webhook", "entrypoint"], "ko-app")
    left_out = ("controller.yaml", "webhook.yaml", "webhook-hpa.yaml", "events.yaml")
    apply_files(world, [config / "100-namespace", config / "300-crds", *(file for file in sorted(config.glob("*.yaml")) if file.name not in left_out)])
    objects = [one for name in ("controller", "webhook") for one in yaml.safe_load_all((config / f"{name}.yaml").read_text())]
    flags = [f"-{name}-image={image}" for name in ("entrypoint", "nop", "sidecarlogresults", "workingdirinit")]
    container_of(objects, "tekton-pipelines-controller").update(
        image=image, command=["/ko-app/controller"], args=[*flags, f"-shell-image={WORK}", f"-shell-image-win={WORK}"])
    container_of(objects, "tekton-pipelines-webhook").update(image=image, command=["/ko-app/webhook"], resources={})
    apply(world, objects)
    for name in ("controller", "webhook"):
        until_rolled_out(world, "tekton-pipelines", f"tekton-pipelines-{name}")

    def answer(task: Object) -> int:
        body = {"apiVersion": "tekton.dev/v1", "kind": "TaskRun", "metadata": {"name": "probe"}, "spec": task}
        return world.api.request("POST", "/apis/tekton.dev/v1/namespaces/default/taskruns?dryRun=All", body, expect_ok=False)[0]
    wait_for("Tekton's webhook judges", lambda: (answer({}), answer({"taskRef": {"name": "any"}})) == (400, 201), PATIENCE, 0.5)


def install_argo(world: NodeWorld, env: Mapping[str, str] | None = None, flags: Sequence[str] = (), config: Mapping[str, str] | None = None) -> None:
    """Its controller, in the namespace argo. `config` is the data of its ConfigMap. A further call restarts it with other settings."""
    manifests = source_of("argo", "github.com/argoproj/argo-workflows/v4") / "manifests"
    image = import_image(world, "argo", ["workflow-controller", "argoexec"])
    apply_files(world, sorted((manifests / "base/crds/full").glob("argoproj.io_*.yaml")))
    printed = world.kubectl("kustomize", str(manifests / "cluster-install-no-crds")).stdout
    objects = [one for one in yaml.safe_load_all(printed) if not one["metadata"]["name"].startswith("argo-server")]
    controller = container_of(objects, "workflow-controller")
    controller.update(image=image, args=[f"--executor-image={image}", *flags])
    # Otherwise a restarted controller would wait for the Lease of the former one.
    controller["env"] += [{"name": name, "value": value} for name, value in {"LEADER_ELECTION_DISABLE": "true", **(env or {})}.items()]
    next(one for one in objects if one["kind"] == "ConfigMap")["data"] = dict(config or {})
    # The Pods of all Workflows may report their results.
    executor = {**yaml.safe_load(next(manifests.glob("quick-start/base/executor*/*/executor-role.yaml")).read_text()), "kind": "ClusterRole"}
    binding = {"apiVersion": executor["apiVersion"], "kind": "ClusterRoleBinding", "metadata": {"name": "executor"},
               "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "executor"},
               "subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": "system:serviceaccounts"}]}
    world.kubectl("-n", "argo", "delete", "deployment", "workflow-controller", "--cascade=foreground", "--ignore-not-found")
    apply(world, [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "argo"}}, executor, binding, *objects])
    until_rolled_out(world, "argo", "workflow-controller")
