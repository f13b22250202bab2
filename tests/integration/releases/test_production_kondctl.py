"""kondctl of one release with the operator and the CRDs of another: images of workloads are older, or newer, than the cluster."""
from __future__ import annotations

import contextlib
import json
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

from harness.kinds import phase
from harness.releases import (
    Release,
    crds_as_before,
    needs_release,
)
from harness.world import World, wait_for

Kondctl = Callable[..., subprocess.CompletedProcess]


def asking(kondctl: Kondctl, ns: str) -> Callable[..., str]:
    """Runs it in the namespace, checks how it ends, and gives its result."""
    def ask(*words: str, expect: int = 0) -> str:
        kind, verb, name, *flags = words
        done = kondctl(kind, verb, name, "-n", ns, *flags, check=False)
        assert done.returncode == expect, f"{' '.join(words)}: exit {done.returncode}, not {expect}: {done.stdout}{done.stderr}"
        return done.stdout
    return ask


def does_its_job(kondctl: Kondctl, ns: str) -> None:
    """All that workloads do with it."""
    ask = asking(kondctl, ns)
    ask("semaphore", "create", "q", "--permits", "1")
    first = json.loads(ask("semaphore", "acquire", "q", "--wait", "--holder", "first", "-o", "json"))
    again = json.loads(ask("semaphore", "acquire", "q", "--holder", "first", "-o", "json"))
    assert again["adopted"] and again["token"] == first["token"], again
    ask("semaphore", "renew", "q", "--holder", "first")
    ask("semaphore", "acquire", "q", "--holder", "second", expect=3)
    ask("semaphore", "run", "q", "--wait", "--timeout", "1s", "--holder", "second", "--", "true", expect=124)
    ask("semaphore", "release", "q", "--holder", "first")
    token = ask("semaphore", "run", "q", "--wait", "--holder", "second", "--", "sh", "-c", "echo $KONDUCTOR_TOKEN")
    assert int(token) > first["token"], token

    ask("barrier", "create", "b", "--expected", "2")
    ask("barrier", "arrive", "b", "--participant", "0")
    ask("barrier", "wait", "b", "--timeout", "1s", expect=124)
    ask("barrier", "arrive", "b", "--participant", "1", "--wait")
    ask("barrier", "wait", "b")


def uses_leases_and_gates(kondctl: Kondctl, ns: str) -> None:
    ask = asking(kondctl, ns)
    ask("lease", "create", "l")
    first = json.loads(ask("lease", "acquire", "l", "--wait", "--holder", "first", "-o", "json"))
    ask("lease", "renew", "l", "--holder", "first")
    ask("lease", "acquire", "l", "--holder", "second", expect=3)
    ask("gate", "create", "g", "--for", "lease/l=Available")
    ask("gate", "wait", "g", "--timeout", "1s", expect=124)
    ask("lease", "release", "l", "--holder", "first")
    ask("gate", "wait", "g", "--timeout", "30s")
    token = ask("lease", "run", "l", "--wait", "--holder", "second", "--", "sh", "-c", "echo $KONDUCTOR_TOKEN")
    assert int(token) > first["token"], token


@contextlib.contextmanager
def former_cluster(world: World, release: Release) -> Iterator[None]:
    """The CRDs and the operator are of that release."""
    operator = release.operator()
    with crds_as_before(world):
        try:
            release.apply_manifests()
            operator.start()
            yield
        finally:
            operator.kill()


@needs_release
def test_an_older_kondctl_works_with_todays_operator(world: World) -> None:
    release = Release(world)
    with world.operator(), world.namespace() as ns:
        does_its_job(release.kondctl, ns)
        uses_leases_and_gates(release.kondctl, ns)


@needs_release
def test_a_newer_kondctl_works_with_an_older_operator(world: World) -> None:
    release = Release(world)
    with former_cluster(world, release), world.namespace() as ns:
        does_its_job(world.kondctl, ns)
        uses_leases_and_gates(world.kondctl, ns)


@needs_release
def test_two_releases_of_kondctl_find_each_others_claims(world: World) -> None:
    """One Pod may have an init container of the older image and a main container of the newer one."""
    release = Release(world)
    with world.operator(), world.namespace() as ns:
        older, newer = asking(release.kondctl, ns), asking(world.kondctl, ns)
        newer("semaphore", "create", "q", "--permits", "1")
        for takes, gives_back in ((older, newer), (newer, older)):
            taken: dict[str, Any] = json.loads(takes("semaphore", "acquire", "q", "--wait", "--holder", "worker", "-o", "json"))
            gives_back("semaphore", "renew", "q", "--holder", "worker")
            found = json.loads(gives_back("semaphore", "acquire", "q", "--holder", "worker", "-o", "json"))
            assert (found["claim"], found["token"]) == (taken["claim"], taken["token"]), found
            gives_back("semaphore", "release", "q", "--holder", "worker")
            assert not [one for one in world.api.list(ns, "permits") if phase(one) == "Granted"]


@needs_release
def test_json_has_all_members_that_it_had(world: World) -> None:
    release = Release(world)
    with world.operator(), world.namespace() as ns:
        older, newer = asking(release.kondctl, ns), asking(world.kondctl, ns)
        newer("semaphore", "create", "q", "--permits", "2")
        newer("barrier", "create", "b", "--expected", "1")
        for words in (("semaphore", "acquire", "q", "--wait"), ("semaphore", "renew", "q"), ("semaphore", "status", "q"),
                      ("semaphore", "release", "q"), ("barrier", "arrive", "b", "--wait"), ("barrier", "wait", "b")):
            named = () if words[1] in ("status", "wait") else ("--holder",)
            before, now = (json.loads(ask(*words, *named, *([who] if named else []), "-o", "json"))
                           for ask, who in ((older, "older"), (newer, "newer")))
            assert before.keys() <= now.keys(), f"{words}: {before.keys() - now.keys()} is missing"
        wait_for("all is given back", lambda: world.api.get(ns, "semaphores", "q")["status"]["inUse"] == 0)
