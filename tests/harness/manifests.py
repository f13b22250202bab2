"""What `make manifests` and kustomize print."""
import json
import os

import yaml

from harness.samples import by_name
from harness.world import ROOT, World

MANIFESTS = ROOT / "manifests"
EVERYTHING = [MANIFESTS / file for file in ("konductor.yaml", "guards/refuse/guards.yaml", "deploy/operator.yaml")]


def install_yaml(world: World, registry: str = "", guards: str = "", component: str = "", workloads: str = "", hints: str = "") -> str:
    world.run(str(ROOT / "packaging/release/manifests"), str(world.dir / "written"), registry, guards, component, workloads, hints)
    return (world.dir / "written/install.yaml").read_text()


def kustomized(world: World, *components: str) -> str:
    """What a user's own kustomization gives."""
    overlay = world.dir / "overlay"
    overlay.mkdir(exist_ok=True)
    base = os.path.relpath(MANIFESTS, overlay.resolve())
    (overlay / "kustomization.yaml").write_text(json.dumps({"resources": [base], "components": [f"{base}/{one}" for one in components]}))
    return world.kubectl("kustomize", str(overlay)).stdout


def loaded(text: str) -> dict[tuple[str, str], dict]:
    """As PyYAML reads them, and so Ansible and checkov."""
    return {(one["kind"], one["metadata"]["name"]): one for one in yaml.load_all(text, yaml.CSafeLoader) if one}


def objects(world: World, text: str) -> dict[tuple[str, str], dict]:
    file = world.dir / "objects.yaml"
    file.write_text(text)
    return by_name(world, file)
