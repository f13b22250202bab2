"""Barriers and their Arrivals: how tests make them, and wait for their status."""
import contextlib
import json

from harness.kinds import arrival, barrier
from harness.world import wait_for


def status(world, ns, name="b"):
    return world.api.get(ns, "barriers", name).get("status", {})


def conditions(thing):
    return {c["type"]: c for c in thing.get("conditions", [])}


def shown(world, ns, name="b", timeout=30.0, **wanted):
    """The status once it shows this."""
    look = lambda: all((s := status(world, ns, name)).get(key) == value for key, value in wanted.items()) and s
    try:
        return wait_for(f"{name} shows {wanted}", look, timeout)
    except AssertionError as error:
        raise AssertionError(f"{error}; it shows {status(world, ns, name)}") from None


def arrive(world, ns, *participants, at="b", **spec):
    for who in participants:
        name = f"{at}-{who}" + (f"-{spec['round']}" if "round" in spec else "")
        world.api.create(ns, "arrivals", arrival(name, at, who, **spec))


@contextlib.contextmanager
def a_barrier(world, expected, **spec):
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "barriers", barrier("b", expected, **spec))
        shown(world, ns, phase="Waiting", progress=f"0/{expected}")
        yield ns


def events_since(world, ns, version, plural="barriers"):
    """Every state that the primitive had since, for longer than a coalesced write would wait."""
    path = f"{world.api.path(ns, plural)}?watch=1&resourceVersion={version}&timeoutSeconds=3"
    done = world.kubectl("get", "--raw", path)
    return [json.loads(line)["object"] for line in done.stdout.splitlines()]
