"""The manual's ResourceQuota, under Kubernetes' own quota controller."""
import pytest
from harness.client import kondctl
from harness.gates import gate
from harness.jobs import job, starting_jobs
from harness.kinds import (
    LEASE,
    ONCE,
    POOL,
    RATE_LIMIT,
    RW_LOCK,
    SEMAPHORE,
    arrival,
    barrier,
    permit,
    phase,
)
from harness.manifests import loaded
from harness.pipelines import follower, until_reason
from harness.pods import pod, pod_exists
from harness.quota import QUOTA, apply_quota, quota_path
from harness.world import BUILD, World, wait_for

pytestmark = pytest.mark.main

PERMITS, GATES = "count/permits.sync.konductor.io", "count/gates.sync.konductor.io"


def test_counts_every_crd_and_jobs_and_pods(world: World) -> None:
    printed = world.run(str(BUILD / "bin/konductor"), "manifests", "--plugin-dir", str(BUILD / "lib/konductor/1")).stdout
    crds = [name for kind, name in loaded(printed) if kind == "CustomResourceDefinition" and not name.startswith("historychunks.")]
    assert set(QUOTA["spec"]["hard"]) == {f"count/{name}" for name in (*crds, "jobs.batch", "pods")}


@pytest.mark.waits
def test_refuses_one_object_too_many_of_each_type(world: World, ns: str) -> None:
    objects = {"jobs": job("a", {}), "pods": pod("a"), "gates": gate("a", {"job": "a"}), "barriers": barrier("a", 2), "arrivals": arrival("a", "a")}
    for kind in (SEMAPHORE, LEASE, ONCE, POOL, RATE_LIMIT, RW_LOCK):
        objects |= {kind.plural: kind.primitive("a"), kind.claim_plural: kind.claim("a", "a")}
    for name, spec in (("Window", {}), ("WindowClaim", {"window": "a"})):
        objects[name.lower() + "s"] = {"apiVersion": "sync.konductor.io/v1", "kind": name, "metadata": {"name": "a"}, "spec": spec}
    pod_exists(world, ns)
    for counted in apply_quota(world, ns, each=1):
        plural = counted.removeprefix("count/").partition(".")[0]
        world.api.create(ns, plural, objects[plural])
        status, body = world.api.request("POST", world.api.path(ns, plural), {**objects[plural], "metadata": {"name": "b"}}, expect_ok=False)
        assert status == 403 and f"limited: {counted}=1" in body["message"], body


@pytest.mark.waits
def test_users_see_that_the_quota_is_the_cause(world: World) -> None:
    with starting_jobs(world) as jobs:
        ns = jobs.ns
        world.api.create(ns, "permits", permit("expires", "q", ttl="1s"))
        world.api.create(ns, "permits", permit("expires-too", "q", ttl="1s"))
        wait_for("both claims have ended", lambda: all(phase(one) in ("Denied", "Expired") for one in world.api.list(ns, "permits")))
        for name in "ab":
            world.api.create(ns, "gates", gate(name, {"job": "absent"}))
        apply_quota(world, ns, each=2)

        assert f"limited: {GATES}=2" in kondctl(world, ns, "gate", "create", "c", "--for=job/absent", expect=5).stderr
        said = kondctl(world, ns, "semaphore", "acquire", "q", expect=5).stderr
        assert f"limited: {PERMITS}=2; claims that have ended count against the quota" in said, said

        jobs.create(job("claims"), follower("follows", "semaphore/q=Exists"))
        for name, counted in (("claims", PERMITS), ("follows", GATES)):
            until_reason(jobs, name, "RequestFailed", f"limited: {counted}=2")
            assert f"limited: {counted}=2" in kondctl(world, ns, "why", f"job/{name}").stdout

        world.api.request("PATCH", quota_path(ns), {"spec": QUOTA["spec"]}, "application/merge-patch+json")
        wait_for("both Jobs start under the manual's numbers", lambda: jobs.running() == {"claims", "follows"}, 90)
