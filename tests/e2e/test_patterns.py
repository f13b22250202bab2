"""The three ways in which a Pod calls kondctl, as docs/commands.md prints them, with work that lasts three TTLs."""
import json

import pytest
from harness.examples import complete
from harness.kinds import semaphore
from harness.node import IMAGE, Log, container, pod, script, span, state, times
from harness.pages import first_block
from harness.samples import objects_of
from harness.slowness import in_time
from harness.world import ROOT, wait_for
from stage import most_at_once

TTL, WORK = 2, 6  # seconds


@pytest.mark.parametrize("heading, queues", [("Acquire in an init container", True), ("Acquire in the Pod's script", False), ("Hold in a sidecar", True)],
                         ids=["init-container", "script", "sidecar"])
def test_the_limit_holds_for_work_that_outlasts_the_ttl(world, heading, queues):
    printed = first_block((ROOT / "docs/commands.md").read_text().partition(f"\n## {heading}\n")[2], "yaml")
    with world.namespace(users=False) as ns:
        file = world.dir / f"{ns}.yaml"
        file.write_text(printed.replace("date; sleep 5; date", f"/bin/date +%s%N; sleep {WORK}; /bin/date +%s%N"))
        limit, binding, job = objects_of(world, file)
        limit["spec"]["ttl"] = f"{TTL}s"  # this also limits --ttl
        for one in (limit, binding, job):
            world.kubectl("-n", ns, "create", "-f", "-", input=json.dumps(one))
        complete(world, ns, [job["metadata"]["name"]])
        spans = sorted(span(seen) for one in world.api.list(ns, "pods") if (seen := times(world.logs(ns, one["metadata"]["name"]))))
        assert len(spans) == job["spec"]["completions"] and most_at_once(spans) <= limit["spec"]["permits"], spans
        handoff = (spans[2][0] - spans[0][1]) / 1e9
        print(f"      at most {most_at_once(spans)} at once; the third Pod began {handoff:.1f} s after the first had finished")
        in_time(not queues or handoff < 20, f"the third Pod began {handoff:.1f} s after the first had finished")


@pytest.mark.parametrize("shares_processes", [False, True])
def test_a_terminated_sidecar_leaves_the_permit_to_the_container_that_still_works(world, ns, shares_processes):
    world.api.create(ns, "semaphores", semaphore("q", 1, ttl=f"{TTL}s"))
    hold = container("hold", "kondctl", "semaphore", "hold", "q", "--wait", image=IMAGE)
    deaf = script("trap '' TERM; while /bin/date +%s%N; do sleep 0.1; done")
    world.api.create(ns, "pods", pod("first", [hold, deaf], grace=WORK, shareProcessNamespace=shares_processes))
    world.wait_for_pod(ns, "first", "holds and works", lambda one: state(one) == "running" and "granted" in world.logs(ns, "first", "hold"))
    waits = container("main", "sh", "-c", "kondctl semaphore acquire q --wait -q >/dev/null && /bin/date +%s%N")
    world.api.create(ns, "pods", pod("next", [waits]))
    wait_for("the next waits", lambda: len(world.api.list(ns, "permits")) == 2, 180)
    with Log(world, ns, "first") as first:
        wait_for("the log is followed", first.times)
        world.api.delete(ns, "pods", "first")
        began = wait_for("the next works", lambda: times(world.logs(ns, "next")), 180)[0]
        assert first.all_times()[-1] < began, f"together for {(first.all_times()[-1] - began) / 1e9:.1f} s"
