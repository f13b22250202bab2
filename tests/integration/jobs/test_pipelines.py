"""Jobs with the annotation `after`, with the real Job and CronJob controllers. The tests say when the Pods end."""
from __future__ import annotations

import contextlib
import pathlib
import time
from datetime import UTC, datetime, timedelta

import pytest
from harness.gates import gate, shown, status
from harness.jobs import Jobs, job, policies, restored, starting_jobs
from harness.pipelines import (
    PREFIX,
    fail,
    failure,
    follower,
    plain,
    reason,
    until_reason,
)
from harness.transitions import watched
from harness.world import World, create_all, wait_for

pytestmark = [pytest.mark.main, pytest.mark.usefixtures("job_policies")]


def test_each_night_has_its_own_order_and_a_failure_travels_down(world: World) -> None:
    def night() -> None:
        world.kubectl("-n", jobs.ns, "delete", "jobs", "--all")
        wait_for("the Pods are gone", lambda: not world.api.list(jobs.ns, "pods"))
        jobs.create(follower("report", "job/transform"), follower("transform", "job/load"), plain("load"))
        until_reason(jobs, "report", "Waiting: it waits for job/transform")

    with starting_jobs(world) as jobs:
        for _ in range(2):
            night()
            for name in ("load", "transform", "report"):
                jobs.pod(name)
                assert jobs.running() == {name} and reason(jobs, name) == ""
                jobs.succeed(name)
        night()
        jobs.create(follower("patient", "job/load", on_failure="Wait"), follower("hasty", "job/absent", timeout="2s"))
        fail(jobs, "load")
        assert failure(jobs, "transform")["reason"] == "DependencyFailed"
        assert "Job load failed: BackoffLimitExceeded" in failure(jobs, "report")["message"]
        assert failure(jobs, "hasty")["reason"] == "WaitTimedOut"
        until_reason(jobs, "patient", "DependencyFailed: Job load failed")
        world.api.patch(jobs.ns, "jobs", "report", {"metadata": {"labels": None}, "spec": {"suspend": False}})

        # The Job that waits on goes on after a retry.
        world.kubectl("-n", jobs.ns, "delete", "job", "load")
        jobs.create(plain("load"))
        its_gate, = (one["metadata"]["name"] for one in world.api.list(jobs.ns, "gates") if one["spec"]["workload"] == "job/patient")
        world.kondctl("gate", "reset", its_gate, "-n", jobs.ns, check=True)
        jobs.succeed("load")
        jobs.pod("patient")
        assert {one["metadata"]["labels"]["job-name"] for one in world.api.list(jobs.ns, "pods")} == {"load", "patient"}


@pytest.mark.long
def test_a_cronjob_runs_after_another_one_with_the_same_schedule(world: World) -> None:
    def is_due(name: str, at: datetime) -> str:
        """The CronJob has missed this time, so its controller makes up for it at once. Returns the Job."""
        world.api.patch(jobs.ns, "cronjobs", name, {"spec": {"schedule": f"{at.minute} {at.hour} * * *"}})
        world.api.patch(jobs.ns, "cronjobs", name, {"status": {"lastScheduleTime": f"{at - timedelta(minutes=1):%Y-%m-%dT%H:%M:%SZ}"}}, "status")
        made = f"{name}-{int(at.timestamp()) // 60}"
        wait_for(f"job {made} exists", lambda: any(one["metadata"]["name"] == made for one in world.api.list(jobs.ns, "jobs")))
        return made

    with starting_jobs(world) as jobs:
        for body in (plain("load"), follower("report", "cronjob/load@30m")):
            name = body["metadata"].pop("name")
            spec = {"schedule": "0 0 1 1 *", "timeZone": "Etc/UTC", "concurrencyPolicy": "Forbid",
                    "jobTemplate": {key: body[key] for key in ("metadata", "spec")}}
            world.api.create(jobs.ns, "cronjobs", {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": name}, "spec": spec})
        first = datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(hours=6)
        for run in range(5):
            at = first + timedelta(hours=run)
            report = is_due("report", at)
            until_reason(jobs, report, "it waits for cronjob/load@30m")
            load = is_due("load", at)
            jobs.pod(load)
            assert jobs.running() == {load}
            if run == 2:
                fail(jobs, load)
                assert f"Job {load} failed" in failure(jobs, report)["message"]
            else:
                jobs.succeed(load)
                jobs.succeed(report)
            wait_for("no Job is active", lambda: not any(one["status"].get("active") for one in world.api.list(jobs.ns, "cronjobs")))


def test_a_stored_gate_judges_the_job_of_the_next_release_unless_it_latches(world: World) -> None:
    with starting_jobs(world) as jobs:
        ns = jobs.ns
        world.api.create(ns, "gates", gate("loaded", {"job": "load"}, {"job": "other"}))
        world.api.create(ns, "gates", gate("latched", {"job": "load"}, latch=True))
        for name in ("load", "other"):
            jobs.create(plain(name))
            jobs.succeed(name)
        for name in ("loaded", "latched"):
            shown(world, ns, name, phase="Open")
        world.kubectl("-n", ns, "delete", "job", "load", "other")
        jobs.create(plain("load"))
        shown(world, ns, "loaded", phase="Waiting", met="1/2")
        wait_for("the latched Gate warns", lambda: "kondctl gate reset latched" in status(world, ns, "latched").get("message", ""))
        jobs.create(job("early", {PREFIX + "gate": "latched"}), job("report", {PREFIX + "gate": "loaded"}))
        jobs.until_event("early", "JobReplaced: gate latched: ")
        world.kondctl("gate", "reset", "latched", "-n", ns, check=True)
        shown(world, ns, "latched", phase="Waiting")

        fail(jobs, "load")
        shown(world, ns, "loaded", phase="Failed")
        assert not jobs.pods("report")
        world.kubectl("-n", ns, "delete", "job", "load")
        jobs.create(plain("load"))
        jobs.succeed("load")
        assert "message" not in shown(world, ns, "loaded", phase="Open")


# The annotation of each Job, and words of the reason that it gets.
WRONG = {
    "unreadable": ("load", "InvalidRequest: ", "KIND/NAME"),
    "empty": (" ,\n", "InvalidRequest: ", "is empty"),
    "many": (",".join(f"job/j{number}" for number in range(65)), "InvalidRequest: ", "at most 64"),
    "long": ("job/a," * 1001, "InvalidRequest: ", "the limit is 1000"),
    "huge": ("job/a," * 40_000, "InvalidRequest: ", "the limit is 32768"),
    "itself": ("job/itself", "Deadlock: ", "itself > itself"),
    "ping": ("job/pong", "Deadlock: ", "ping > pong > ping"),
    "pong": ("job/ping@1h", "Deadlock: ", "pong > ping > pong"),
    "endless": ("cronjob/load", "InvalidCondition: ", "write cronjob/NAME@2h"),
    "week": ("cronjob/load@1w", "InvalidCondition: ", "2h or 1d"),
    "secret": ("secret/tls=Exists", "Forbidden: ", "never reads Secrets"),
}


def test_bad_input_gets_a_warning_and_stops_nothing_else(world: World) -> None:
    with starting_jobs(world) as jobs:
        jobs.create(*(restored(follower(name, after)) for name, (after, *_) in WRONG.items()))
        jobs.create(plain("a"), plain("b"), follower("typed", " job/a ,\r\n\tJob/b\n,"))
        for name, (_, *words) in WRONG.items():
            until_reason(jobs, name, *words)
        warned = lambda: {one["involvedObject"]["name"] for one in world.api.list(jobs.ns, "events") if one["type"] == "Warning"}
        wait_for("each has a Warning", lambda: warned() >= set(WRONG))
        for name in ("a", "b"):
            jobs.succeed(name)
        jobs.pod("typed")
        for name in ("unreadable", "endless"):
            world.api.patch(jobs.ns, "jobs", name, {"metadata": {"annotations": {PREFIX + "after": "job/a"}}})
        wait_for("the corrected Jobs start", lambda: jobs.running() == {"typed", "unreadable", "endless"}, 10)


@pytest.mark.waits
@pytest.mark.long
def test_a_thousand_waiting_jobs_cause_no_write(world: World) -> None:
    with policies(world), world.operator() as operator, world.operator("jobs", log_name="jobs.log") as program, world.namespace() as ns:
        jobs = Jobs(world, ns)
        jobs.create(job("load", {}))
        create_all(world, ns, "jobs", [follower(f"j{number}", "job/load") for number in range(1000)])
        noted = lambda: sum(one["metadata"].get("annotations", {}).get(PREFIX + "waiting", "").startswith("Waiting") for one in world.api.list(ns, "jobs"))
        wait_for("each says why it waits", lambda: noted() == 1000, 300, 2)
        wait_for("the Job controller has seen each", lambda: all(one["status"].get("conditions") for one in world.api.list(ns, "jobs")), 300, 2)
        with contextlib.ExitStack() as ended:
            histories = [ended.enter_context(watched(world, ns, plural)) for plural in ("jobs", "gates")]
            time.sleep(45)  # longer than a Warning takes
            assert [(history.error, history.events) for history in histories] == [(None, [])] * 2
        for name, one in (("the operator", operator), ("konductor jobs", program)):
            status = pathlib.Path(f"/proc/{one.process.pid}/status").read_text(encoding="ascii")
            print(f"      {name}: {int(status.partition('VmRSS:')[2].split()[0]) // 1024} MB")
