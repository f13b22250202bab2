"""A release adds a kind, here the Window. Its programs meet CRDs and roles that do not have the kind yet."""
import contextlib
from collections.abc import Iterator

import pytest
from harness.credentials import operator_user, until_access
from harness.gated_pods import USER, Pods, pods_account
from harness.jobs import Jobs, job, jobs_user
from harness.kinds import SEMAPHORE
from harness.plugin_dirs import folder
from harness.pods import pod_exists
from harness.releases import crds_as_before
from harness.world import BUILD, Operator, World, wait_for

LABEL = "sync.konductor.io/"


@contextlib.contextmanager
def started(world: World, *flags: str, **options: object) -> Iterator[Operator]:
    """A controller that may never get ready."""
    process = Operator(world, *flags, **options)
    try:
        yield process.start(ready=False)
    finally:
        process.kill()


@contextlib.contextmanager
def manifests_without_window(world: World) -> Iterator[None]:
    """Applies the CRDs, roles and policies of all other kinds, and deletes all that belongs to the Window."""
    plugins = folder(world, "without-window")
    (plugins / "window.so").unlink()

    def printed(*flags: str) -> str:
        return world.run(str(BUILD / "bin/konductor"), "manifests", *flags, "--plugin-dir", str(plugins)).stdout

    for_jobs = printed("--jobs", "role")
    with crds_as_before(world):
        for manifests in (printed(), for_jobs, printed("--pods")):
            world.kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", input=manifests)
        try:
            everything = world.kubectl("get", "crd,clusterrole,validatingadmissionpolicy,validatingadmissionpolicybinding", "-o", "name")
            world.kubectl("delete", *(name for name in everything.stdout.split() if "window" in name))
            yield
        finally:
            world.kubectl("delete", "-f", "-", input=for_jobs)


@pytest.mark.long
def test_without_its_manifests_the_other_kinds_are_served(world: World) -> None:
    with (pods_account(world) as for_pods, manifests_without_window(world), jobs_user(world, "jobs") as for_jobs,
          operator_user(world, "operator") as for_operator, world.namespace() as ns):
        until_access(world, ns, USER, "list", "windowclaims.sync.konductor.io", allowed=False)
        pod_exists(world, ns)
        with (started(world, kubeconfig=for_operator) as operator,
              started(world, "jobs", kubeconfig=for_jobs, log_name="jobs.log") as for_job,
              started(world, "pods", kubeconfig=for_pods, log_name="pods.log") as for_pod):
            jobs, pods = Jobs(world, ns), Pods(world, ns)
            pods.primitive(SEMAPHORE, "q", permits=3)
            world.kondctl("semaphore", "run", "q", "-n", ns, "--wait", "--timeout=30s", "--", "true", check=True)
            assert "semaphore/q" in world.kondctl("status", "-n", ns, check=True).stdout
            jobs.create(job("late", {LABEL + "window": "w"}), job("plain", {LABEL + "semaphore": "q"}))
            pods.create("late", "window/w")
            pods.create("plain", "semaphore/q")
            jobs.pod("plain")
            pods.opens("plain")
            assert not jobs.pods("late")
            assert not pods.is_open("late")
            pods.waits("late", "windowclaims")
            wait_for("the operator's /readyz names the CRD", lambda: "windows.sync.konductor.io" in operator.probe("/readyz")[1])
            for controller in (for_job, for_pod):
                controller.says("cannot serve it", "windowclaims")
                assert not controller.is_ready()
