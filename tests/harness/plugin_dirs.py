"""Plugin directories other than that of the world."""
from __future__ import annotations

import shutil
import signal
from pathlib import Path

from harness.world import BUILD, Operator, World


def folder(world, name, *bad):
    """A plugin folder with the good ones and the bad ones that are named."""
    path = world.dir / name
    shutil.copytree(world.plugins, path)
    path.chmod(0o755)
    for one in bad:
        shutil.copy(BUILD / f"tests/bad-plugins/{one}.so", path)
        (path / f"{one}.so").chmod(0o644)
    return path


def with_other_plugins(world: World, operator: Operator, plugins: Path) -> None:
    """As docs/plugins.md deploys them: the CRDs and roles of all plugins together, then a restart."""
    world.apply_manifests(plugins)
    operator.kill(signal.SIGTERM)
    operator.start()


def put(plugin: Path, plugins: Path) -> None:
    shutil.copy(plugin, plugins)
    (plugins / plugin.name).chmod(0o644)
