"""The operator decides in a child process for each plugin. A plugin that crashes, exits or hangs stops only its own kind."""
from __future__ import annotations

import contextlib
import os
import signal
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.checks import ready
from harness.credentials import operator_user, until_access
from harness.kinds import permit, phase, semaphore
from harness.plugin_dirs import children_of, folder, lamp, lamps, put
from harness.slowness import in_time
from harness.world import BUILD, Operator, World, wait_for


def children(operator: Operator) -> dict[str, int]:
    return children_of(operator.process.pid)


def has_ended(pid: int) -> bool:
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z"
    return True


def is_granted(world: World, ns: str, name: str) -> None:
    world.api.create(ns, "permits", permit(name, "q"))
    wait_for(f"{name} is granted", lambda: phase(world.api.get(ns, "permits", name)) == "Granted", 30)


@contextlib.contextmanager
def busy_semaphore(world: World, ns: str) -> Iterator[list[float]]:
    """Hands a Semaphore on all the time. Afterwards the list has the seconds that each grant took."""
    world.api.create(ns, "semaphores", semaphore("q", 1))
    took: list[float] = []
    done = threading.Event()

    def hand_on() -> None:
        while True:
            is_last, name, began = done.is_set(), f"p{len(took)}", time.monotonic()
            took.append(float("inf"))
            is_granted(world, ns, name)
            took[-1] = time.monotonic() - began
            world.api.delete(ns, "permits", name)
            if is_last:
                return

    thread = threading.Thread(target=hand_on)
    thread.start()
    try:
        wait_for("the semaphore is busy", lambda: len(took) > 1, 30)
        yield took
    finally:
        done.set()
        thread.join()


def quarantine_of(world: World, ns: str, name: str) -> str:
    return wait_for(f"{name} is quarantined",
                    lambda: (said := ready(world.api.get(ns, "lamps", name)))["reason"] == "PluginQuarantined" and said["message"], 60)


@pytest.mark.parametrize(("bad", "words"), [("null-pointer", "crashed (Segmentation fault)"),
                                            pytest.param("quits", "ended its process with exit code 0", marks=pytest.mark.long),
                                            pytest.param("greedy", "ran out of memory", marks=pytest.mark.long),
                                            ("starved", "ran out of memory")],
                         ids=["null-pointer", "quits", "greedy", "starved"])
def test_a_plugin_that_dies_stops_only_those_primitives(world: World, bad: str, words: str) -> None:
    """There are more of them than the operator starts processes at once."""
    plugins = folder(world, f"with-{bad}", bad)
    names = [f"l{i}" for i in range(7)]
    with lamps(world, plugins), world.operator(plugin_dir=plugins) as operator, world.namespace() as ns:
        with busy_semaphore(world, ns) as took:
            for name in (*names, "good"):
                world.api.create(ns, "lamps", lamp(name))
            for name in names:
                assert f"plugin {bad}: kind Lamp: a decision on {ns}/{name} {words}" in quarantine_of(world, ns, name)
            wait_for("another lamp is served", lambda: "ledger" in (good := world.api.get(ns, "lamps", "good"))["status"]
                     and ready(good)["reason"] not in ("PluginUnavailable", "PluginQuarantined", "NamespaceThrottled"), 30)
        assert operator.probe("/readyz")[0] == 200
        in_time(max(took) < 30, sorted(took)[-3:])
        assert operator.kill(signal.SIGTERM) == 0


@pytest.mark.alone
@pytest.mark.parametrize(("bad", "words"), [("spins", "hangs: it used more than 1 s of processor time"),
                                            pytest.param("endless", "hangs: it slept for 4 s", marks=pytest.mark.long)],
                         ids=["spins", "endless"])
def test_a_plugin_that_hangs_twice_in_a_namespace_pauses_only_that_one(world: World, bad: str, words: str) -> None:
    plugins = folder(world, f"with-{bad}", bad)
    with lamps(world, plugins), world.operator(plugin_dir=plugins) as operator, world.namespace() as ns, world.namespace() as other:
        with busy_semaphore(world, ns) as took:
            for name in ("l0", "l1"):
                world.api.create(ns, "lamps", lamp(name))
                assert f"a decision on {ns}/{name} {words}" in quarantine_of(world, ns, name)
            world.api.create(ns, "lamps", lamp("l2"))
            paused = wait_for("the namespace pauses", lambda: (said := ready(world.api.get(ns, "lamps", "l2")))["reason"] == "NamespaceThrottled" and said)
            assert f"{ns}/" not in paused["message"]
            world.api.create(other, "lamps", lamp("l3"))
            assert f"a decision on {other}/l3 {words}" in quarantine_of(world, other, "l3"), "another namespace gets its own attempt"
        in_time(max(took) < 13, sorted(took)[-3:])
        assert f"{bad}.so" not in children(operator)
        assert operator.kill(signal.SIGTERM) == 0


@pytest.mark.main
def test_what_happens_to_a_child_from_outside_is_no_fault_of_the_plugin(world: World) -> None:
    plugins = folder(world, "upgraded")
    with world.operator(plugin_dir=plugins) as operator, world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 100))
        is_granted(world, ns, "first")
        child = children(operator)["semaphore.so"]
        files = {int(file.name): os.readlink(file) for file in Path(f"/proc/{child}/fd").iterdir()}
        assert sorted(files) == [1, 2, 3, 4] and files[1] == files[2], files

        for how in (signal.SIGTERM, signal.SIGINT):
            os.kill(child, how)
        is_granted(world, ns, "after-sigterm")
        assert children(operator)["semaphore.so"] == child

        (plugins / "semaphore.new").write_text("a later version\n")
        (plugins / "semaphore.new").rename(plugins / "semaphore.so")
        os.kill(child, signal.SIGKILL)
        is_granted(world, ns, "after-sigkill")

        os.kill(children(operator)["semaphore.so"], signal.SIGSTOP)
        is_granted(world, ns, "after-sigstop")
        operator.says("was given up, because its process was suspended")
        wait_for("it is ready again", lambda: ready(world.api.get(ns, "semaphores", "q"))["status"] == "True")
        assert operator.metrics()['konductor_quarantined{kind="Semaphore"}'] == 0

        child = children(operator)["semaphore.so"]
        os.kill(child, signal.SIGSTOP)
        operator.kill()
        wait_for("the child ends with the operator", lambda: has_ended(child))


@pytest.mark.long
def test_objects_of_another_group_say_that_their_plugin_was_removed(world: World) -> None:
    group, name = "lamps.example.com", "lamp-operator"
    plugins = folder(world, "foreign-removed")
    put(BUILD / "tests/bad-plugins/foreign-lamp.so", plugins)
    with world.namespace() as ns, contextlib.ExitStack() as undo:
        undo.callback(world.kubectl, "delete", "crd", f"lamps.{group}", f"switches.{group}", "--ignore-not-found")
        undo.callback(world.kubectl, "delete", "clusterrole", f"konductor-kind-lamp.{group}", "--ignore-not-found")
        world.apply_manifests(plugins)
        world.apply_manifests()
        path = f"/apis/{group}/v1/namespaces/{ns}/lamps"
        world.api.request("POST", path, lamp("l") | {"apiVersion": f"{group}/v1"})
        world.kubectl("create", "clusterrolebinding", f"{name}-observer", "--clusterrole=konductor-observer", f"--user={name}")
        undo.callback(world.kubectl, "delete", "clusterrolebinding", f"{name}-observer")
        until_access(world, ns, name, "list", f"lamps.{group}")
        with operator_user(world, name) as kubeconfig, world.operator(kubeconfig=kubeconfig):
            wait_for("it says so", lambda: ready(world.api.request("GET", f"{path}/l"))["reason"] == "NoPlugin", 60)
