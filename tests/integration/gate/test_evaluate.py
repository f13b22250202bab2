"""Waiting for a kind without claims: for an object of it, and for what its plugin says of the flags alone, by a toy kind: a Beacon."""
import json
import signal
from collections.abc import Iterator
from contextlib import contextmanager

from harness.client import Timeouts, end_of, kondctl, until_said
from harness.credentials import allow, user
from harness.toys import beacon
from harness.world import Operator, World, wait_for


def switch(world: World, ns: str, lit: str) -> None:
    """The ConfigMap that both ways look at."""
    found = world.api.patch(ns, "configmaps", "switch", {"data": {"lit": lit}}, expect_ok=False)
    if found[0] == 404:
        world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "switch"}, "data": {"lit": lit}})


@contextmanager
def both_wait(world: World, ns: str) -> Iterator[list]:
    """One for a Beacon that the operator looks after, one without any."""
    waiters = [world.start_kondctl("beacon", "await", *what, "-n", ns) for what in (("b",), ("--source", "switch"))]
    try:
        for process in waiters:
            until_said(process, "waiting")
        yield waiters
    finally:
        for process in waiters:
            if process.poll() is None:
                process.kill()


def test_both_end_when_it_is_lit_or_burnt(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "beacons", beacon("b", "switch"))
    for lit, code, words in (("yes", 0, "Lit: its source says so"), ("never", 7, "Burnt: its source says never")):
        switch(world, ns, "no")
        wait_for("it is dark", lambda: world.api.get(ns, "beacons", "b").get("status", {}).get("phase") == "Dark")
        with both_wait(world, ns) as waiters:
            switch(world, ns, lit)
            for process in waiters:
                ended, out, err = end_of(process)
                assert ended == code and words in out + err, f"{ended}: {out}{err}"


def test_without_an_object_no_operator_is_needed(world: World, ns: str) -> None:
    switch(world, ns, "yes")
    shown = json.loads(kondctl(world, ns, "beacon", "await", "--source", "switch", "-o", "json").stdout)
    assert shown["served"] and shown["phase"] == "Lit" and shown["status"]["why"] == "its source says so", shown
    timeouts = Timeouts(world)
    said = timeouts.measure("no such ConfigMap", 0.7, "beacon", "await", "--source", "none", "-n", ns).stderr
    assert "timed out after 700ms while waiting: there is no such source" in said, said
    process = world.start_kondctl("beacon", "await", "--source", "none", "-n", ns)
    until_said(process, "there is no such source")
    process.send_signal(signal.SIGINT)
    assert end_of(process)[0] == 130


def test_it_has_the_rights_of_who_asks(world: World, ns: str) -> None:
    switch(world, ns, "yes")
    name = f"watcher-{ns}"
    file = user(world, name)
    refused = world.kondctl("beacon", "await", "--source", "switch", "-n", ns, kubeconfig=file)
    assert refused.returncode == 5 and "configmaps" in refused.stderr, refused
    allow(world, ns, name, {"verb": "list,watch", "resource": "configmaps"})
    wait_for("the role is in effect", lambda: world.kondctl("beacon", "await", "--source", "switch", "-n", ns, kubeconfig=file).returncode == 0)


def test_wrong_command_lines_are_refused(world: World) -> None:
    for words, says in (((), "give the name of a beacon, or say with flags what to wait for: --source"), (("b", "--source", "s"), "cannot be used with a name")):
        done = world.kondctl("beacon", "await", *words)
        assert done.returncode == 2 and says in done.stderr, done
