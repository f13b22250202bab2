"""Objects whose plugin was removed say so, and only if no other operator serves them."""
from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from harness.checks import ready
from harness.plugin_dirs import folder, put, with_other_plugins
from harness.requests_seen import requests_seen
from harness.world import BUILD, Operator, World, wait_for

THIRD_PARTY = BUILD / "tests/plugins/minimal/minimal.so"


@contextlib.contextmanager
def hooks(world: World, name: str) -> Iterator[Path]:
    """A plugin folder with one more kind, which is installed meanwhile."""
    plugins = folder(world, name)
    put(THIRD_PARTY, plugins)
    world.apply_manifests(plugins)
    world.wait_until_served()
    try:
        yield plugins
    finally:
        world.kubectl("delete", "crd", "hooks.sync.konductor.io", "coats.sync.konductor.io", "--ignore-not-found")
        world.apply_manifests()


def hook_is_served(world: World, ns: str, name: str) -> None:
    hook = {"apiVersion": "sync.konductor.io/v1", "kind": "Hook", "metadata": {"name": name}, "spec": {"pegs": 1}}
    world.api.create(ns, "hooks", hook)
    wait_for("the hook is served", lambda: "used" in status(world, ns, name))


def status(world: World, ns: str, name: str) -> dict[str, Any]:
    return world.api.get(ns, "hooks", name)["status"]


@pytest.mark.long
def test_objects_of_a_removed_plugin_say_so_until_it_returns(world: World) -> None:
    with hooks(world, "removed-and-said") as plugins, world.namespace() as ns, world.operator(plugin_dir=plugins) as operator:
        for name in ("first", "second"):
            hook_is_served(world, ns, name)

        (plugins / "minimal.so").unlink()
        with_other_plugins(world, operator, plugins)
        for name in ("first", "second"):
            said = wait_for(f"{name} says so", lambda name=name: (r := ready(world.api.get(ns, "hooks", name)))["reason"] == "NoPlugin" and r, 60)
            assert said["status"] == "False" and "no plugin for the kind Hook" in said["message"], said
        assert status(world, ns, "first")["notReady"] == "NoPlugin", "kubectl get shows it in PHASE"

        put(THIRD_PARTY, plugins)
        with_other_plugins(world, operator, plugins)
        for name in ("first", "second"):
            wait_for(f"{name} is ready again", lambda name=name: ready(world.api.get(ns, "hooks", name))["status"] == "True")
            assert "notReady" not in status(world, ns, name)


@pytest.mark.long
def test_an_operator_without_the_plugin_says_nothing_if_another_has_it(world: World) -> None:
    with hooks(world, "served-by-another") as plugins, world.namespace() as ns, world.operator(plugin_dir=plugins):
        hook_is_served(world, ns, "h")
        other = Operator(world, log_name="without-hooks.log")
        try:
            other.start()
            wait_for("it knows", lambda: any("another operator serves it" in line for line in other.lines), 60)
            now = status(world, ns, "h")
            assert now["observedGeneration"] == 1 and "notReady" not in now and ready({"status": now})["reason"] != "NoPlugin", now
        finally:
            other.kill()


@pytest.mark.long
def test_scans_slow_down_again_if_the_crd_is_deleted_just_after_the_probe(world: World) -> None:
    """A scan follows 10 s after a probe. Without an open probe, the next scan is due only after ten minutes."""
    with hooks(world, "deleted-after-probe") as plugins, world.namespace() as ns, requests_seen(world) as (kubeconfig, seen):
        with world.operator(plugin_dir=plugins):
            hook_is_served(world, ns, "h")

        def scans() -> int:
            return sum(path.partition("?")[0] == "/apis/sync.konductor.io/v1" for _, path in seen)

        with world.operator(kubeconfig=kubeconfig):
            wait_for("the probe is sent", lambda: status(world, ns, "h")["observedGeneration"] != 1, 60)
            world.kubectl("delete", "crd", "hooks.sync.konductor.io")
            before = scans()
            wait_for("the scan after the probe", lambda: scans() > before, 60)
            time.sleep(15)
            assert scans() == before + 1
