"""docs/pipelines.md on a real node, judged by the Pods' own logs."""
from __future__ import annotations

import json

import pytest
from harness.examples import complete
from harness.node import script, span
from harness.node_programs import BRIEF, jobs_program
from harness.samples import EXAMPLES, objects_of
from harness.world import World, wait_for
from stage import most_at_once

EXAMPLE = EXAMPLES / "pipeline.yaml"
TRANSFORMS = ["transform-eu", "transform-us", "transform-asia"]
FOLLOWERS = [*TRANSFORMS, "report"]


def night(world: World, ns: str, load: str) -> None:
    """The Pods print nanoseconds. The last Jobs are applied first, which is the worst order."""
    objects = objects_of(world, EXAMPLE)
    for one in objects[1:]:
        one["spec"]["template"]["spec"]["containers"] = [script(load if one["metadata"]["name"] == "load" else BRIEF)]
    world.kubectl("-n", ns, "delete", "--ignore-not-found", "--cascade=foreground", "-f", str(EXAMPLE))
    world.kubectl("-n", ns, "apply", "-f", "-", input=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects[::-1]}))


def check_order(world: World, ns: str) -> None:
    complete(world, ns, ["load", *FOLLOWERS])
    spans = {one["metadata"]["labels"]["job-name"]: span([int(line) for line in world.logs(ns, one["metadata"]["name"]).split()])
             for one in world.api.list(ns, "pods")}
    transforms = [spans[name] for name in TRANSFORMS]
    assert all(spans["load"][1] < begin and end < spans["report"][0] for begin, end in transforms), spans
    assert most_at_once(transforms) <= 2, spans


@pytest.mark.long
@pytest.mark.alone
def test_three_nights_have_their_own_order_and_a_failed_load_fails_the_rest(world: World) -> None:
    with jobs_program(world), world.namespace(users=False) as ns:
        night(world, ns, BRIEF)
        check_order(world, ns)
        night(world, ns, "exit 1")
        world.kubectl("-n", ns, "wait", "--for=condition=Failed", "--timeout=50s", *(f"job/{name}" for name in FOLLOWERS))
        assert [one["metadata"]["labels"]["job-name"] for one in world.api.list(ns, "pods")] == ["load"]
        night(world, ns, BRIEF)
        check_order(world, ns)
        wait_for("only the Gates of this night are left", lambda: len(world.api.list(ns, "gates")) == len(FOLLOWERS), 60)
