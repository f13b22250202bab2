"""What was stored, built and written against the first release works today."""
from __future__ import annotations

import contextlib
import json
import re
import shutil
from collections.abc import Callable, Iterator
from typing import Any

from client import kondctl
from harness import BUILD, ROOT, Operator, World, wait_for
from kinds import arrival, phase
from releases import Release, crds_as_before, needs_release
from test_plugins import folder

# Objects as etcd held them: one JSON text a line, owners first, as the garbage collector looks at once. A Semaphore with three
# holders and two waiting claims; Barriers that wait, are open, have failed, and serve in rounds.
STORED = ROOT / "tests/integration/stored/f63b314.jsonl"
PLURALS = {"Semaphore": "semaphores", "Permit": "permits", "Barrier": "barriers", "Arrival": "arrivals"}
Object = dict[str, Any]
Installation = tuple[Callable[[], Any], dict[str, Any]]  # what applies its manifests, and the options of its operator


@contextlib.contextmanager
def restored(world: World) -> Iterator[tuple[str, list[Object]]]:
    """The objects in their namespace, by whose name kondctl finds a holder's claim. They are written into etcd, past the API
    server: their UIDs, times and ledgers are what that release knew."""
    objects = [json.loads(line) for line in STORED.read_text().splitlines()]
    ns = objects[0]["metadata"]["namespace"]
    world.kubectl("delete", "namespace", ns, "--ignore-not-found")  # waits for that of an earlier test
    world.kubectl("create", "namespace", ns)
    try:
        for one in objects:
            key = f"/registry/sync.konductor.io/{PLURALS[one['kind']]}/{ns}/{one['metadata']['name']}"
            world.run("etcdctl", "put", key, json.dumps(one), env=world.etcd_environment())
        yield ns, objects
    finally:
        world.kubectl("delete", "namespace", ns, "--wait=false")


def lost(before: Any, after: Any) -> Any:
    """What of `before` is not in `after`; a later release may add members, and none that was there may change."""
    if isinstance(before, dict) and isinstance(after, dict):
        return {key: missing for key, value in before.items() if (missing := lost(value, after.get(key)))}
    return before if before != after else None


def meaning(one: Object) -> Object:
    """Without the sentences for people, and what each decision writes about itself."""
    status = {key: value for key, value in one.get("status", {}).items() if key not in ("conditions", "ledger", "stateTime")}
    return {"spec": one["spec"], "status": status, "uid": one["metadata"]["uid"]}


def is_whole(world: World, ns: str, before: list[Object], sign: str) -> None:
    """Once the running operator has decided on a new Barrier of the name `sign`."""
    def look(one: Object) -> Object:
        return world.api.get(ns, PLURALS[one["kind"]], one["metadata"]["name"])

    kondctl(world, ns, "barrier", "create", sign, "--expected", "1")
    wait_for("the operator decides", lambda: world.api.get(ns, "barriers", sign).get("status", {}).get("phase") == "Waiting")
    changed = {one["metadata"]["name"]: missing for one in before if (missing := lost(meaning(one), meaning(look(one))))}
    assert not changed, changed


def goes_on(world: World, ns: str) -> None:
    """The running operator serves the stored line, and counts the stored arrivals."""
    permits = lambda: {one["spec"]["holder"]: one for one in world.api.list(ns, "permits")}
    newest = max(one["status"].get("token", 0) for one in permits().values())
    kondctl(world, ns, "semaphore", "release", "api-quota", "--holder", "h1")
    wait_for("the first in line is next", lambda: phase(permits()["w5"]) == "Granted")
    assert permits()["w5"]["status"]["token"] > newest and phase(permits()["w4"]) == "Pending"

    world.api.create(ns, "arrivals", arrival("c", "later", "c"))
    world.api.create(ns, "arrivals", arrival("again", "rounds", "a", round=3))
    opened = lambda name: world.api.get(ns, "barriers", name)["status"]["openedRound"]
    wait_for("the third opens it", lambda: opened("later") == 1)
    wait_for("rounds go on", lambda: opened("rounds") == 3)
    assert "Failed" in kondctl(world, ns, "barrier", "wait", "late", expect=5).stderr


def former_and_todays(world: World) -> tuple[Installation, Installation]:
    release = Release(world)
    return (release.apply_manifests, {"program": release.konductor, "plugin_dir": release.plugins}), (world.apply_manifests, {})


def test_what_it_stored_opens_whole(world: World) -> None:
    with restored(world) as (ns, before), world.operator():
        is_whole(world, ns, before, "new")
        goes_on(world, ns)


@needs_release
def test_what_it_stored_is_whole_before_an_upgrade_and_after_the_way_back(world: World) -> None:
    former, todays = former_and_todays(world)
    with restored(world) as (ns, before), crds_as_before(world):
        for sign, (apply, files) in {"first": former, "upgraded": todays, "last": former}.items():
            apply()
            with world.operator(**files):
                is_whole(world, ns, before, sign)


@needs_release
def test_its_plugins_serve_in_todays_operator(world: World) -> None:
    plugins = Release(world).plugins
    with restored(world) as (ns, before), crds_as_before(world):
        world.apply_manifests(plugins)
        world.wait_until_served()
        with world.operator(plugin_dir=plugins):
            is_whole(world, ns, before, "new")
            goes_on(world, ns)


def series(operator: Operator) -> set[tuple[str, ...]]:
    """Each metric's name, followed by the names of its labels."""
    return {(key.partition("{")[0], *sorted(re.findall(r'(\w+)="', key))) for key in operator.metrics()}


@needs_release
def test_its_metrics_have_the_same_names_and_labels(world: World) -> None:
    seen = []
    with crds_as_before(world):
        for apply, files in former_and_todays(world):
            apply()
            with restored(world) as (ns, _), world.operator(**files) as operator:
                goes_on(world, ns)
                seen.append(series(operator))
    former, todays = seen
    assert len(former) > 15 and former <= todays, former - todays


def test_a_plugin_that_was_built_with_it_serves(world: World) -> None:
    plugins = folder(world, "released")
    shutil.copy(BUILD / "tests/plugins/released/minimal.so", plugins)
    (plugins / "minimal.so").chmod(0o644)
    definitions = "hooks.sync.konductor.io", "coats.sync.konductor.io"
    try:
        world.apply_manifests(plugins)
        world.wait_until_served()
        with world.operator(plugin_dir=plugins), world.namespace() as ns:
            def make(kind: str, plural: str, name: str, **spec: Any) -> None:
                world.api.create(ns, plural, {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})

            coat = lambda name: phase(world.api.get(ns, "coats", name))
            make("Hook", "hooks", "h", pegs=1)
            make("Coat", "coats", "first", hook="h", holder="first")
            wait_for("the first is granted", lambda: coat("first") == "Granted")
            make("Coat", "coats", "second", hook="h", holder="second")
            wait_for("the second waits", lambda: coat("second") == "Pending")
            world.api.delete(ns, "coats", "first")
            wait_for("the second is granted", lambda: coat("second") == "Granted")
    finally:
        world.kubectl("delete", "crd", *definitions, "--ignore-not-found", check=False)
        world.apply_manifests()
