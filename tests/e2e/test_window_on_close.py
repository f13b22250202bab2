"""An Indexed Job that is stopped when its Window closes, on a real node, judged by the Pods' own clocks."""
from __future__ import annotations

import contextlib
from datetime import datetime

import pytest
from harness.examples import complete
from harness.node import AT_WORK, Log, pod, script, state
from harness.node_programs import jobs_program
from harness.window_scene import in_seconds, window
from harness.world import World, wait_for

GRACE_SECONDS = 3
INDEX = "batch.kubernetes.io/job-completion-index"
# In the first night, only index 0 finishes. The others ignore SIGTERM, and work until they are killed.
WORK = f'[ "$JOB_COMPLETION_INDEX" = 0 ] || [ "$NIGHT" = 2 ] && exit 0; trap "" TERM; {AT_WORK}'


@pytest.mark.long
@pytest.mark.alone
def test_no_pod_works_after_the_closing_and_the_other_indexes_complete_in_the_next_opening(world: World) -> None:
    def running() -> list[str]:
        return [one["metadata"]["name"] for one in world.pods(ns, app="a")
                if state(one) == "running" and one["metadata"]["annotations"][INDEX] != "0"]

    with jobs_program(world), world.namespace(users=False) as ns, contextlib.ExitStack() as stack:
        world.api.create(ns, "windows", window("w", "Open", closed=["Mon-Sun"]))
        world.api.create(ns, "configmaps", {"metadata": {"name": "night"}, "data": {"NIGHT": "1"}})
        spec = pod("a", [script(WORK, envFrom=[{"configMapRef": {"name": "night"}}])], grace=GRACE_SECONDS)["spec"]
        world.api.create(ns, "jobs", {
            "apiVersion": "batch/v1", "kind": "Job",
            "metadata": {"name": "a", "labels": {"sync.konductor.io/window": "w"}, "annotations": {"sync.konductor.io/on-close": "stop"}},
            "spec": {"suspend": True, "backoffLimit": 0, "completionMode": "Indexed", "completions": 4, "parallelism": 2,
                     "template": {"metadata": {"labels": {"app": "a"}}, "spec": spec}}})
        wait_for("indexes 1 and 2 run", lambda: len(running()) == 2, 180)
        logs = [stack.enter_context(Log(world, ns, name)) for name in running()]
        wait_for("both work", lambda: all(log.times() for log in logs))

        world.api.patch(ns, "windows", "w", {"spec": {"override": {"until": (closing := in_seconds(4))}}})
        late = [log.all_times()[-1] / 1e9 - datetime.fromisoformat(closing).timestamp() for log in logs]
        print(f"      the Pods work until {max(late):.2f} s after the closing, with a grace period of {GRACE_SECONDS} s")
        assert all(0 < seconds <= GRACE_SECONDS + 10 for seconds in late), late
        wait_for("only the Pod of index 0 is left", lambda: len(world.pods(ns, app="a")) == 1)
        assert world.api.get(ns, "jobs", "a")["status"]["completedIndexes"] == "0"

        world.api.patch(ns, "configmaps", "night", {"data": {"NIGHT": "2"}})
        world.api.patch(ns, "windows", "w", {"spec": {"override": {"until": None}}})
        complete(world, ns, ["a"])
        assert sorted(one["metadata"]["annotations"][INDEX] for one in world.pods(ns, app="a")) == ["0", "1", "2", "3"]
