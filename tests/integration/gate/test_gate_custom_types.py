"""Gates on types of other projects, and what the waiter is told if the Gate has to guess."""
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from harness.client import end_of, kondctl, until_said
from harness.jobs import starting_jobs
from harness.pipelines import failure, follower
from harness.world import World, wait_for

MERGE = "application/merge-patch+json"


@contextmanager
def one_object(world: World, ns: str, group: str, kind: str, has_status: bool = True) -> Iterator[str]:
    """Installs a type, and creates its object `x`. Yields the path of that object's status."""
    plural = f"{kind.lower()}s"
    version = {"name": "v1", "served": True, "storage": True, "subresources": {"status": {}} if has_status else {},
               "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}
    world.api.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.{group}"},
        "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": [version]}})
    try:
        wait_for("the type is served", lambda: world.kubectl("get", f"{plural}.{group}", "-n", ns, check=False).returncode == 0)
        path = f"/apis/{group}/v1/namespaces/{ns}/{plural}"
        world.api.request("POST", path, {"apiVersion": f"{group}/v1", "kind": kind, "metadata": {"name": "x"}})
        yield f"{path}/x/status"
    finally:
        world.kubectl("delete", "crd", f"{plural}.{group}")


def test_a_well_known_type_opens_and_fails_a_gate_by_its_row(world: World, ns: str) -> None:
    name = "--for=rollout.argoproj.io/x"
    with one_object(world, ns, "argoproj.io", "Rollout") as status, world.operator():
        for phase, code in (("Healthy", 0), ("Degraded", 7)):
            world.api.request("PATCH", status, {"status": {"observedGeneration": "1", "phase": "Progressing"}}, MERGE)
            kondctl(world, ns, "gate", "create", phase.lower(), name)
            waiters = [world.start_kondctl("gate", "wait", what, "-n", ns, "--timeout=2m") for what in (name, phase.lower())]
            for process in waiters:
                until_said(process, "status.phase is not Healthy")
            world.api.request("PATCH", status, {"status": {"phase": phase}}, MERGE)
            assert [end_of(process)[0] for process in waiters] == [code, code]


def test_a_named_failure_ends_a_command_and_a_waiting_job(world: World) -> None:
    with starting_jobs(world) as jobs, one_object(world, jobs.ns, f"{jobs.ns}.example.com", "Export") as status:
        ns, kind, fails = jobs.ns, f"export.{jobs.ns}.example.com", "+failOn=Lost+failOn:{.status.state}='Gave up'"
        world.api.request("PATCH", status, {"status": {"state": "InProgress"}}, MERGE)
        jobs.create(follower("load", f"{kind}/x{fails}, {kind}/x=Exists"))
        kondctl(world, ns, "gate", "create", "selected", f"--for={kind}+failOn=Lost", "-l", "app=export")
        waiter = world.start_kondctl("gate", "wait", f"--for={kind}/x{fails}", "-n", ns, "--timeout=2m")
        until_said(waiter, "status.state says that it is not ready")
        world.api.request("PATCH", status, {"status": {"state": "Gave up"}}, MERGE)
        assert end_of(waiter)[0] == 7
        assert "has failed: {.status.state} = Gave up holds" in failure(jobs, "load")["message"]


def test_an_unknown_type_needs_a_positive_sign(world: World, ns: str) -> None:
    name = f"--for=export.{ns}.example.com/x"
    with one_object(world, ns, f"{ns}.example.com", "Export") as status:
        for unfinished in ({"observedGeneration": 1}, {"phase": "Running"}, {"phase": "Uploading"}):
            world.api.request("PATCH", status, {"status": unfinished}, MERGE)
            with world.start_kondctl("gate", "wait", name, "-n", ns, "--timeout=2m") as waiter:
                until_said(waiter, "append =PHASE")
                world.api.request("PATCH", status, {"status": {"phase": "Completed"}}, MERGE)
                code, _, said = end_of(waiter)
                assert code == 0 and "warning" not in said, said
            world.api.request("PATCH", status, {"status": {"phase": None}}, MERGE)


@pytest.mark.long
def test_each_waiter_is_told_of_a_guess(world: World) -> None:
    with starting_jobs(world) as jobs, one_object(world, jobs.ns, f"{jobs.ns}.example.com", "Gizmo", has_status=False):
        ns, name = jobs.ns, f"gizmo.{jobs.ns}.example.com/x"
        jobs.create(follower("deploy", name))
        kondctl(world, ns, "gate", "create", "g", f"--for={name}")
        for what in (f"--for={name}", "g"):
            said = kondctl(world, ns, "gate", "wait", what, "--timeout=1m").stderr
            assert "warning: " in said and "counts as ready only because" in said, said
        jobs.until_event("deploy", "NoReadyCondition: ")
        assert "warning" not in kondctl(world, ns, "gate", "wait", f"--for={name}=Exists").stderr
