"""The nightly pipeline of docs/pipelines.md. The test plays the kubelet, and each Pod that may run counts as one connection.

The schedules and the night stay as printed. The test chooses the time of day by the time zone, and moves the dates of the freeze.
"""
from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import pytest
import yaml
from harness import kinds
from harness.gated_pods import OURS, opening_gates
from harness.jobs import FOR_JOB, Object, jobs_user
from harness.pages import first_block
from harness.pods import pod_exists
from harness.transitions import History, watched
from harness.windows import Window
from harness.world import ROOT, Operator, World, wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

RECIPE = first_block((ROOT / "docs/pipelines.md").read_text().partition("## A complete nightly pipeline")[2], "yaml")
CONNECTIONS = 3
PODS = {"export": 2, "load": 6, "report": 1}
NOON, NIGHT = 12, 1


def zone_at(hour: int) -> str:
    """A time zone whose clocks show this hour now. In these names, a minus means ahead of UTC."""
    ahead = (hour - datetime.now(UTC).hour + 12) % 24 - 12
    return f"Etc/GMT{-ahead:+d}"


def moved(freeze: str, days: int) -> str:
    """The same number of days, beginning this many days from today."""
    first, last = map(datetime.fromisoformat, freeze.split("/"))
    start = datetime.now(UTC) + timedelta(days)
    return f"{start:%F}/{start + (last - first):%F}"


def has_finished(pod: Object) -> bool:
    return pod["status"]["phase"] in ("Succeeded", "Failed")


def may_run(pod: Object) -> bool:
    return "schedulingGates" not in pod["spec"] and not has_finished(pod)


def running_over_time(pods: History) -> list[dict[str, str]]:
    """After each change of a Pod: the Pods that may run, and the Job of each."""
    pods.catch_up()
    moments: list[dict[str, str]] = [{}]
    for _, change, pod in list(pods.events):
        name = pod["metadata"]["name"]
        running = {other: job for other, job in moments[-1].items() if other != name}
        if change != "DELETED" and may_run(pod):
            running[name] = pod["metadata"]["labels"][FOR_JOB]
        moments.append(running)
    return moments


def started(pods: History) -> dict[str, str]:
    """In the order of their starts."""
    return {name: job for moment in running_over_time(pods) for name, job in moment.items()}


class Pipeline:
    def __init__(self, world: World, ns: str) -> None:
        self.api, self.ns, self.window = world.api, ns, Window(world, ns, "nights")

    def pods(self) -> list[Object]:
        return [one for one in self.api.list(self.ns, "pods") if not has_finished(one)]

    def running(self) -> list[str]:
        return [one["metadata"]["name"] for one in self.pods() if may_run(one)]

    def unfinished(self) -> list[Object]:
        return [one for one in self.api.list(self.ns, "jobs") if "completionTime" not in one["status"]]

    def reasons(self) -> dict[str, str]:
        waiting = [*(one for one in self.unfinished() if one["spec"]["suspend"]), *(one for one in self.pods() if not may_run(one))]
        return {one["metadata"]["name"]: one["metadata"].get("annotations", {}).get(OURS + "waiting", "") for one in waiting}

    def set_window(self, phase: str, **spec: object) -> None:
        self.api.patch(self.ns, "windows", self.window.name, {"spec": spec})
        self.window.shows(phase)

    def until_all_wait_for_the_window(self) -> None:
        """The time of the next opening shows that the controllers have seen the present Window. `report` may name its dependency."""
        opening = self.window.get()["status"]["until"][:19]

        def all_wait() -> bool:
            reasons = self.reasons()
            return any(name.startswith("load-") for name in reasons) and all(opening in why for name, why in reasons.items() if name != "report")
        wait_for(lambda: f"all work waits until {opening}: {self.reasons()}", all_wait)

    def until_no_more_can_start(self) -> None:
        """Ending a Pod any sooner could hide an excess: each grant has its Pods, and the largest waiting claim does not fit."""
        def is_full() -> bool:
            permits = self.api.list(self.ns, "permits")
            granted = sum(one["spec"].get("permits", 1) for one in permits if kinds.phase(one) == "Granted")
            waiting = [one["spec"].get("permits", 1) for one in permits if kinds.phase(one) != "Granted"]
            running = len(self.running())
            assert running <= CONNECTIONS
            return running == granted > 0 and (not waiting or granted + max(waiting) > CONNECTIONS)
        wait_for(lambda: f"no more work can start beside {self.running()}: {self.reasons()}", is_full)

    def end_one_holder(self) -> None:
        """The Pods of `export` finish together, because their Job keeps both permits until then."""
        running = self.running()
        for name in [one for one in running if one.startswith("export-")] or running[:1]:
            self.api.end_pod(self.ns, name)


@pytest.fixture
def pipeline(world: World, ns: str, operator: Operator) -> Iterator[Pipeline]:
    with jobs_user(world, f"jobs-{ns}") as kubeconfig, world.operator("jobs", kubeconfig=kubeconfig, log_name="jobs.log"), opening_gates(world):
        pod_exists(world, ns)
        yield Pipeline(world, ns)


def test_the_recipe_keeps_to_three_connections_the_night_and_the_freeze(world: World, ns: str, pipeline: Pipeline) -> None:
    freeze, = next(one for one in yaml.safe_load_all(RECIPE) if one["kind"] == "Window")["spec"]["closed"]
    past_freeze = moved(freeze, -100)
    # For the CronJobs it stays noon, so only the test creates Jobs.
    at_noon = RECIPE.replace("Europe/Berlin", zone_at(NOON)).replace(freeze, past_freeze)
    assert world.kubectl("-n", ns, "apply", "-f", "-", input=at_noon).stderr == ""
    pipeline.window.shows("Closed")

    with watched(world, ns, "pods") as pods:
        for name in PODS:
            world.kubectl("-n", ns, "create", "job", name, f"--from=cronjob/{name}")
        pipeline.until_all_wait_for_the_window()
        assert not started(pods), "nothing starts during the day"

        pipeline.set_window("Closed", timeZone=zone_at(NIGHT), closed=[moved(freeze, -2)])
        pipeline.until_all_wait_for_the_window()
        assert not started(pods), "nothing starts in a night of the freeze"

        pipeline.set_window("Open", closed=[past_freeze])
        wait_for("export and four shards have requested permits", lambda: len(world.api.list(ns, "permits")) == 5)
        pipeline.until_no_more_can_start()
        first_night = pipeline.running()
        pipeline.set_window("Closed", timeZone=zone_at(NOON))
        pipeline.until_all_wait_for_the_window()
        for name in first_night:
            world.api.end_pod(ns, name)
        wait_for("all permits are free", lambda: not world.api.list(ns, "permits"))
        pipeline.until_all_wait_for_the_window()
        assert set(started(pods)) == set(first_night), "the other shards wait for the next night"

        pipeline.set_window("Open", timeZone=zone_at(NIGHT))
        while pipeline.pods() or len(started(pods)) < sum(PODS.values()):
            pipeline.until_no_more_can_start()
            pipeline.end_one_holder()
        wait_for("all Jobs are complete", lambda: not pipeline.unfinished())

        jobs, moments = list(started(pods).values()), running_over_time(pods)
    assert {name: jobs.count(name) for name in PODS} == PODS
    assert max(map(len, moments)) == CONNECTIONS
    assert "load" not in jobs[jobs.index("report"):] and not any({"load", "report"} <= set(one.values()) for one in moments)
