"""Plugins are upgraded, added and removed one at a time, while claims of other kinds are handed on."""
from __future__ import annotations

from typing import Any

import pytest
from harness.handoffs import handoffs
from harness.kinds import phase, reason
from harness.plugin_dirs import folder, put, with_other_plugins
from harness.releases import (
    Release,
    crds_as_before,
    needs_release,
)
from harness.world import BUILD, World, wait_for

NUMBER = 5  # of claims that hold, and of claims that wait


@needs_release
def test_one_plugin_is_upgraded_alone(world: World) -> None:
    release = Release(world)
    plugins = folder(world, "one-upgraded")
    put(release.plugins / "semaphore.so", plugins)
    with crds_as_before(world), world.namespace() as ns:
        world.apply_manifests(plugins)
        world.wait_until_served()
        with world.operator(plugin_dir=plugins) as operator, handoffs(world, ns, NUMBER) as going:
            put(BUILD / "lib/konductor/1/semaphore.so", plugins)
            with_other_plugins(world, operator, plugins)
            before = len(going.waits)
            wait_for("claims are handed on", lambda: len(going.waits) > before + NUMBER, 60)


@needs_release
@pytest.mark.parametrize(("plugin", "code", "said"), [("barrier", 0, ""), ("semaphore", 2, "needs a host of plugin ABI 1.7")])
def test_the_previous_operator_loads_todays_plugin_unless_it_needs_a_newer_abi(world: World, plugin: str, code: int, said: str) -> None:
    release = Release(world)
    plugins = world.dir / f"newer-{plugin}"
    plugins.mkdir(mode=0o755)
    put(BUILD / f"lib/konductor/1/{plugin}.so", plugins)
    done = world.run(str(release.konductor), "manifests", "--plugin-dir", str(plugins), check=False)
    assert done.returncode == code and said in done.stderr, done.stderr


@pytest.mark.long
def test_objects_of_a_removed_plugin_are_kept_until_it_returns(world: World) -> None:
    plugins, third_party = folder(world, "removed"), BUILD / "tests/plugins/minimal/minimal.so"
    with world.namespace() as ns, world.operator(plugin_dir=plugins) as operator, handoffs(world, ns, NUMBER):
        def make(kind: str, plural: str, name: str, **spec: Any) -> None:
            world.api.create(ns, plural, {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})

        def coats() -> dict[str, dict[str, Any]]:
            return {one["metadata"]["name"]: one for one in world.api.list(ns, "coats")}

        try:
            put(third_party, plugins)
            with_other_plugins(world, operator, plugins)
            make("Hook", "hooks", "h", pegs=1)
            make("Coat", "coats", "first", hook="h", holder="first")
            wait_for("the first hangs", lambda: phase(coats()["first"]) == "Granted")
            make("Coat", "coats", "second", hook="h", holder="second")
            wait_for("the second waits", lambda: phase(coats()["second"]) == "Pending")
            before = coats()

            (plugins / "minimal.so").unlink()
            with_other_plugins(world, operator, plugins)
            make("Coat", "coats", "third", hook="h", holder="third")
            kept = coats()
            assert reason(kept.pop("third")) == "NotAnswered"
            assert kept == before, "somebody changed them"

            put(third_party, plugins)
            with_other_plugins(world, operator, plugins)
            wait_for("the third waits", lambda: phase(coats()["third"]) == "Pending")
            assert {name: phase(one) for name, one in coats().items()} == {"first": "Granted", "second": "Pending", "third": "Pending"}
            world.api.delete(ns, "coats", "first")
            wait_for("the second hangs", lambda: phase(coats()["second"]) == "Granted")
            assert phase(coats()["third"]) == "Pending"
        finally:
            world.kubectl("delete", "crd", "hooks.sync.konductor.io", "coats.sync.konductor.io", "--ignore-not-found")
            world.apply_manifests()
