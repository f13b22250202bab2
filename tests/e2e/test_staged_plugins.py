"""The chart's value `plugins` and the example for kustomize, with images that have no program."""
from __future__ import annotations

import json
import os
import re
import shutil
from collections.abc import Iterator

import pytest
from harness.examples import complete
from harness.helm import SYSTEM, Helm
from harness.images import image_with
from harness.lanterns import (
    AT_THE_DESK,
    LANTERN,
    create_desk,
    lantern_manifests,
    until_it_waits,
    with_lantern,
)
from harness.manifests import MANIFESTS
from harness.node import NodeWorld, pod, script
from harness.world import BUILD, ROOT, wait_for

pytestmark = [pytest.mark.long, pytest.mark.alone]
PLUGINS = "registry.example.com/lantern:1.0.0"
REFUSED = {"/absent.so": "this image has no file /absent.so", "/s390/lantern.so": "is made for another machine",
           "/newer-minor.so": "needs a host of plugin ABI", "/pool.so": "the plugin pool is already loaded"}


@pytest.fixture
def node(world: NodeWorld) -> Iterator[NodeWorld]:
    """A cluster of its own, which has the images but no Konductor."""
    lantern = LANTERN.read_bytes()
    files = {file.name: file.read_bytes() for file in (LANTERN, BUILD / "tests/bad-plugins/newer-minor.so", world.plugins / "pool.so")}
    files["s390/lantern.so"] = lantern[:18] + bytes([22, 0]) + lantern[20:]  # e_machine
    other = NodeWorld(world.dir)
    with world.another_cluster(other.cluster_dir, "--node", timeout=240):
        other.attach().control("image", str(world.first_dir / "konductor.tar"), str(world.first_dir / "work.tar"), image_with(world, PLUGINS, files))
        other.plugins = with_lantern(world)
        other.kubectl("create", "namespace", SYSTEM)
        other.kubectl("label", "namespace", SYSTEM, "pod-security.kubernetes.io/enforce=restricted")
        yield other


def until_rolled_out(node: NodeWorld) -> None:
    for name in ("konductor", "konductor-jobs"):
        done = node.kubectl("-n", SYSTEM, "rollout", "status", "deployment", name, "--timeout=180s", timeout=190, check=False)
        assert done.returncode == 0, node.describe(SYSTEM)


def a_job_waits_and_runs(node: NodeWorld) -> None:
    with node.namespace(users=False) as ns:
        create_desk(node, ns)
        node.kondctl("-n", ns, "lantern", "sit", "desk", "--wait", "--holder=first", check=True)
        node.api.create(ns, "jobs", {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "reads", "labels": AT_THE_DESK},
                                     "spec": {"suspend": True, "template": {"spec": pod("reads", [script("true")])["spec"]}}})
        until_it_waits(node, ns, "reads")
        assert not node.pods(ns)
        node.kondctl("-n", ns, "lantern", "leave", "desk", "--holder=first", check=True)
        complete(node, ns, ["reads"])


def install(node: NodeWorld, entries: list[dict], *flags: str) -> str:
    """Returns the chart's notes."""
    values = node.dir / "values.yaml"
    values.write_text(json.dumps({"jobs": True, "replicas": 1, "plugins": [{"image": PLUGINS, **entry} for entry in entries]}))
    return Helm(node, 4)("upgrade", "--install", "konductor", str(ROOT / "packaging/helm/konductor"), "-n", SYSTEM, f"--values={values}",
                         *flags, kubeconfig=str(node.kubeconfig)).stdout


def test_the_chart_brings_a_plugin_and_a_bad_entry_stops_only_the_rollout(node: NodeWorld) -> None:
    file = node.dir / "lantern.yaml"
    file.write_text(lantern_manifests(node))
    manifests = f"--set-file=plugins[0].manifests={file}"
    install(node, [{"file": "/lantern.so"}], manifests)
    until_rolled_out(node)
    for path, cause in REFUSED.items():
        install(node, [{"file": path}], manifests)
        wait_for(lambda: node.describe(SYSTEM), lambda cause=cause: sum(cause in json.dumps(one["status"]) for one in node.pods(SYSTEM)) == 2, 180, 1)
    a_job_waits_and_runs(node)


def test_the_notes_add_the_manifests_and_an_entry_can_replace_a_plugin(node: NodeWorld) -> None:
    notes = install(node, [{"file": "/lantern.so"}, {"file": "/pool.so", "replaces": True}])
    wait_for("both Pods exist", lambda: len(node.pods(SYSTEM)) == 2)
    for commands in re.findall(r"  pod=.*\n.*\n.*", notes):
        node.run("bash", "-e", "-o", "pipefail", "-c", commands, env={"KUBECONFIG": str(node.kubeconfig)}, timeout=320)
    until_rolled_out(node)
    assert re.search(r"plugin pool \S+ from /mnt/konductor/replacements/", node.logs(SYSTEM, "deployment/konductor", "konductor"))
    a_job_waits_and_runs(node)


def test_the_example_for_kustomize_brings_a_plugin(node: NodeWorld) -> None:
    shutil.copytree(MANIFESTS / "plugin-example", node.dir / "lantern")
    (node.dir / "lantern/manifests.yaml").write_text(lantern_manifests(node))
    base = os.path.relpath(MANIFESTS, node.dir.resolve())
    (node.dir / "kustomization.yaml").write_text(json.dumps({"resources": [base], "components": [f"{base}/jobs", "lantern"]}))
    node.kubectl("apply", "--server-side", "-k", str(node.dir))
    until_rolled_out(node)
    a_job_waits_and_runs(node)
