"""Arrivals that count, but not as their owners mean them."""
import time

from harness.barriers import a_barrier, arrive, shown
from harness.client import kondctl
from harness.pods import pod, pod_exists
from harness.slowness import in_time

PATIENCE = 2  # seconds that kondctl waits for a warning


def warns(words, world, ns, *arguments, **options):
    began = time.monotonic()
    said = kondctl(world, ns, "barrier", "arrive", *arguments, **options).stderr
    in_time(words in said or time.monotonic() - began < PATIENCE, f"the operator's warning: {said}")
    return "warning: barrier" in said and said.count(words) == 1


def test_a_second_run_is_warned_but_no_latecomer_and_no_repetition(world):
    with a_barrier(world, 2, quorum=1, allowedNamespaces={"from": "All"}) as ns, world.namespace() as other:
        arrive(world, ns, "ann")
        shown(world, ns, phase="Open")
        assert kondctl(world, ns, "barrier", "arrive", "b", "--participant=bob").stderr == ""
        world.api.delete(ns, "arrivals", "b-ann")
        assert warns("use a new Barrier", world, ns, "b", "--participant=cid")
        assert warns("use a new Barrier", world, ns, "b", "--participant=dan", "--wait")
        assert warns("use a new Barrier", world, other, f"{ns}/b", "--participant=eve", "--wait")
        for again in ("ann", "bob"):
            assert kondctl(world, ns, "barrier", "arrive", "b", "--participant", again, "--wait").stderr == ""


def test_a_pod_whose_retry_would_count_again_is_warned(world):
    with a_barrier(world, 2) as ns:
        pod_exists(world, ns)
        for name, flags in (("first", []), ("second", ["--wait"])):
            one = world.api.create(ns, "pods", pod(name))
            env = {"POD_NAME": one["metadata"]["name"], "POD_UID": one["metadata"]["uid"], "POD_NAMESPACE": ns}
            assert warns("would count again", world, ns, "b", *flags, env=env)
