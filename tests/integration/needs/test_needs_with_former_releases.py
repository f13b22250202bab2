"""Several needs beside the operator or the plugins of 0.3.0."""
from harness.kinds import RATE_LIMIT, SEMAPHORE
from harness.primitive import Primitive, end_with, variables
from harness.releases import V0_3_0, Release, crds_as_before, needs_release
from harness.transitions import watched
from harness.world import wait_for


def two_rates(world, ns):
    return [Primitive(world, ns, RATE_LIMIT, name).create(limit=1, per="744h") for name in "ab"]


@needs_release
def test_the_host_reserves_for_a_plugin_that_knows_nothing_of_it(world, ns):
    with world.operator(plugin_dir=Release(world, V0_3_0).plugins):
        first, second = two_rates(world, ns)
        second.kondctl("take")
        first.kondctl("run", "--with=ratelimit/b", "--", "true", expect=3)
        first.kondctl("take")


@needs_release
def test_kondctl_keeps_the_order_of_grants_if_the_operator_knows_no_intent(world, ns):
    release = Release(world, V0_3_0)
    with crds_as_before(world):
        release.apply_manifests()
        with world.operator(program=release.konductor, plugin_dir=release.plugins), watched(world, ns, "permits") as permits:
            first, _ = two_rates(world, ns)
            assert "upgrade the operator" in first.kondctl("run", "--with=ratelimit/b", "--", "true").stderr
            cap = Primitive(world, ns, SEMAPHORE, "cap").create(permits=0)
            with Primitive(world, ns, SEMAPHORE, "keyed").create(perKey={}).run("me", "--key=a", "--with=semaphore/cap", "--wait") as command:
                wait_for("the early grant is given back", lambda: any(what == "DELETED" for _, what, _ in permits.events))
                cap.edit(permits=1)
                variables(command)
                end_with(command, 0)
