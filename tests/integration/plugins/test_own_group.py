"""Kinds in their authors' API groups: the template's Lantern, and a vendor's Semaphore beside ours."""
from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

from harness.credentials import Kubeconfig, operator_user, until_access, user
from harness.gates import gate, shown
from harness.guards import OK, REFUSED, Cast, outcome
from harness.jobs import Jobs, job, owned
from harness.kinds import SEMAPHORE
from harness.lanterns import readers
from harness.plugin_dirs import folder, put
from harness.pods import pod_exists
from harness.world import BUILD, World, wait_for

LIGHTS, VENDOR = "lights.example.com", "vendor.example.com"
DEFINITIONS = f"lanterns.{LIGHTS}", f"readers.{LIGHTS}", f"semaphores.{VENDOR}", f"permits.{VENDOR}"
NOT_AVAILABLE_NOW = 3


@contextlib.contextmanager
def installed(world: World) -> Iterator[Path]:
    """A plugin directory with both plugins. Their CRDs and roles, the guards and the role for Jobs are applied meanwhile."""
    plugins = folder(world, "own-groups")
    for name in ("lantern", "namesake"):
        put(BUILD / f"tests/plugins/elsewhere/{name}.so", plugins)
    with contextlib.ExitStack() as undo:
        undo.callback(world.apply_manifests)
        undo.callback(world.kubectl, "delete", "crd", *DEFINITIONS, "--ignore-not-found")
        world.apply_manifests(plugins)
        world.wait_until_served()
        for flags in (("--guards", "refuse"), ("--jobs", "role")):
            printed = world.run(str(BUILD / "bin/konductor"), "manifests", *flags, "--plugin-dir", str(plugins)).stdout
            world.kubectl("apply", "-f", "-", input=printed)
            undo.callback(world.kubectl, "delete", "-f", "-", input=printed)
        world.kubectl("create", "clusterrolebinding", "own-jobs", "--clusterrole=konductor-jobs", "--user=own-jobs")
        undo.callback(world.kubectl, "delete", "clusterrolebinding", "own-jobs")
        yield plugins


def kondctl(world: World, plugins: Path, *words: str, expect: int = 0, kubeconfig: Path | None = None) -> str:
    done = world.run(str(BUILD / "bin/kondctl"), "--plugin-dir", str(plugins), "--kubeconfig", str(kubeconfig or world.kubeconfig), *words, check=False)
    assert done.returncode == expect, f"{words}: exit {done.returncode}: {done.stderr}"
    return done.stdout


def forged_reader(cast: Cast) -> str:
    """What comes of a claim that somebody makes in the name of a Pod."""
    body = {"apiVersion": f"{LIGHTS}/v1", "kind": "Reader", "metadata": {"name": "forged"},
            "spec": {"lantern": "desk", "pod": {"name": "pod-a", "uid": cast.uids["pod-a"]}}}
    return outcome(cast.apis["ci"].request("POST", f"/apis/{LIGHTS}/v1/namespaces/{cast.ns}/readers?dryRun=All", body, expect_ok=False))


def a_lantern_serves_users_gates_and_jobs(cast: Cast, plugins: Path) -> None:
    world, ns = cast.world, cast.ns
    as_ci = Kubeconfig(world).with_token(cast.tokens["ci"])
    world.api.request("POST", f"/apis/{LIGHTS}/v1/namespaces/{ns}/lanterns",
                      {"apiVersion": f"{LIGHTS}/v1", "kind": "Lantern", "metadata": {"name": "desk"}, "spec": {"seats": 1}})
    world.api.create(ns, "gates", gate("g", {"for": "lantern/desk:{.status.phase}=Full"}))
    shown(world, ns, phase="Waiting")

    claim = kondctl(world, plugins, "-n", ns, "lantern", "sit", "desk", "--wait", "--holder=first", "-o", "name", kubeconfig=as_ci)
    assert claim.startswith(f"reader.{LIGHTS}/desk-"), claim
    kondctl(world, plugins, "-n", ns, f"lantern.{LIGHTS}", "sit", "desk", "--holder=second", expect=NOT_AVAILABLE_NOW, kubeconfig=as_ci)
    assert "first" in kondctl(world, plugins, "-n", ns, "status", f"lantern.{LIGHTS}/desk")
    shown(world, ns, phase="Open")

    jobs = Jobs(world, ns)
    jobs.create(job("reads", {"sync.konductor.io/lantern": "desk"}, {"sync.konductor.io/lux": "501"}))
    waiting = lambda: world.api.get(ns, "jobs", "reads")["metadata"].get("annotations", {}).get("sync.konductor.io/waiting", "")
    wait_for(lambda: f"the Job is told the range: {waiting()}", lambda: 'lux is "501": write a whole number from 1 to 500' in waiting())
    world.api.patch(ns, "jobs", "reads", {"metadata": {"annotations": {"sync.konductor.io/lux": "300"}}})
    wait_for(lambda: f"the Job waits for the lantern: {waiting()}", lambda: "desk" in waiting())
    assert [one["spec"]["lux"] for one in wait_for("its Reader waits", lambda: readers(world, ns, "Pending"))] == [300]
    assert not jobs.pods("reads")
    kondctl(world, plugins, "-n", ns, "lantern", "leave", "desk", "--holder=first", kubeconfig=as_ci)
    jobs.succeed("reads")


def two_semaphores_have_one_name(cast: Cast, plugins: Path) -> None:
    """Ours is paused, and the vendor's grants everything."""
    world, ns = cast.world, cast.ns
    as_ci = Kubeconfig(world).with_token(cast.tokens["ci"])
    assert f"write semaphore.{VENDOR}" in kondctl(world, plugins, "plugin", "list")
    kondctl(world, plugins, "-n", ns, "semaphore", "create", "q", "--permits=0")
    kondctl(world, plugins, "-n", ns, f"semaphore.{VENDOR}", "create", "q")
    assert kondctl(world, plugins, "-n", ns, f"semaphore.{VENDOR}", "run", "q", "--wait", "--", "echo", "ran", kubeconfig=as_ci) == "ran\n"
    kondctl(world, plugins, "-n", ns, "semaphore", "run", "q", "--", "true", expect=NOT_AVAILABLE_NOW, kubeconfig=as_ci)

    jobs = Jobs(world, ns)
    jobs.create(job("ours"), job("theirs", {f"sync.konductor.io/semaphore.{VENDOR}": "q"}))
    jobs.succeed("theirs")
    assert not jobs.pods("ours")
    world.api.delete(ns, "jobs", "ours")


def test_kinds_of_other_groups_work_like_ours(world: World) -> None:
    with world.namespace() as ns:
        cast = Cast(world, ns)
        pod_exists(world, ns)
        for name in cast.uids:  # Jobs reads the labels of every Pod
            world.api.patch(ns, "pods", name, {"metadata": {"labels": {"app": "cast"}}})
        with installed(world) as plugins, operator_user(world, "own-operator") as as_operator:
            for name, verb in ((cast.user("ci"), "create"), ("own-jobs", "list"), ("own-operator", "list")):
                until_access(world, ns, name, verb, f"readers.{LIGHTS}")
            wait_for(lambda: f"the guards refuse a forged claim: {forged_reader(cast)}", lambda: forged_reader(cast) == REFUSED)
            with (world.operator(plugin_dir=plugins, kubeconfig=as_operator),
                  world.operator("jobs", plugin_dir=plugins, kubeconfig=user(world, "own-jobs"), log_name="jobs.log")):
                a_lantern_serves_users_gates_and_jobs(cast, plugins)
                two_semaphores_have_one_name(cast, plugins)
        wait_for("the guards are gone", lambda: cast.create("ci", SEMAPHORE, cast.claim(SEMAPHORE, "pod-a"), "?dryRun=All") == OK)
        early = lambda: world.api.request("POST", f"{world.api.path(ns, 'jobs')}?dryRun=All", owned(job("early", suspend=False)), expect_ok=False)[0]
        wait_for("the policy for Jobs is gone", lambda: early() == 201)
