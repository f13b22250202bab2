"""The manual's recipes for Argo CD, as the pages have them."""
from __future__ import annotations

import shlex
from typing import Any

import yaml

from harness.pages import commands_of, first_block
from harness.world import ROOT, World

Object = dict[str, Any]


def section(page: str, heading: str) -> str:
    return (ROOT / "docs" / page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def recipe(heading: str) -> list[Object]:
    """The objects of the first YAML block below this heading."""
    return list(yaml.safe_load_all(first_block(section("gitops.md", heading), "yaml")))


def settings_for_jobs() -> Object:
    """A part of an Application's spec."""
    return recipe("Argo CD: ignore the fields that Konductor sets")[0]["spec"]


def add_health_checks(world: World, ns: str) -> None:
    """Runs the page's command for an Argo CD in this namespace."""
    command, = commands_of(section("gitops.md", "Argo CD health check"))
    program, *words = shlex.split(command.replace("-n argocd ", f"-n {ns} "))
    world.run("env", "--chdir", str(ROOT), program, "--kubeconfig", str(world.kubeconfig), *words)
