"""Holders that fail, pauseAfterFailures, and the commands pause and resume."""
import contextlib
import json

import pytest
from harness.gated_pods import Pods, opening_gates
from harness.jobs import Jobs, job
from harness.kinds import LEASE, ONCE, SEMAPHORE, phase
from harness.pods import pod_exists
from harness.primitive import Primitive, end_with, variables
from harness.teams import ALL
from harness.world import wait_for


def condition(primitive, name):
    return next((one for one in primitive.get()["status"]["conditions"] if one["type"] == name), {})


def failures(primitive):
    return primitive.get().get("status", {}).get("failures", {}).get("count", 0)


def is_paused_and_idle(primitive):
    return condition(primitive, "Paused").get("status") == "True" and not primitive.get()["status"].get("holders")


@pytest.mark.main
@pytest.mark.parametrize("kind", [SEMAPHORE, LEASE], ids=lambda kind: kind.word)
def test_commands_that_fail_in_a_row_pause_the_queue(world, ns, operator, kind):
    queue = Primitive(world, ns, kind).create(pauseAfterFailures=3)
    # Without --wait, so each command finds the units of the previous one free.
    for code in (1, 1, 0, 1, 7):
        queue.kondctl("run", "--holder", f"exit-{code}", "--", "sh", "-c", f"exit {code}", expect=code)
    assert failures(queue) == 2
    with queue.run("cancelled") as cancelled:
        variables(cancelled)
        cancelled.process.terminate()
        cancelled.process.wait(30)
    queue.kondctl("run", "--holder", "missing", "--", "/no/such/program", expect=127)
    assert "because 3 holders in a row have failed" in queue.kondctl("run", "--", "true", expect=3).stderr
    assert condition(queue, "HoldersFailing")["message"] == "3 holders have failed: exit-1, exit-7, missing"
    queue.shows(notReady="Paused")
    queue.kondctl("resume")
    queue.kondctl("run", "--", "true")
    wait_for("the failures are forgotten", lambda: not {"failures", "notReady"} & queue.get()["status"].keys())


def test_a_failure_during_an_outage_of_the_operator_is_counted_before_the_retry(world, ns):
    queue = Primitive(world, ns, SEMAPHORE).create(pauseAfterFailures=2)
    with world.operator() as operator, queue.run("worker") as first:
        variables(first)
        operator.kill()
        assert "not recorded yet" in end_with(first, 1)
        with queue.run("worker", "--wait", script="exit 1") as retry:
            operator.start()
            retry.end(1)
        wait_for("it is paused", lambda: is_paused_and_idle(queue))
        assert failures(queue) == 2


def test_a_once_shows_that_its_newest_key_fails(world, ns, operator):
    once = Primitive(world, ns, ONCE).create()
    once.kondctl("run", "--key", "v1", "--", "true")
    once.kondctl("run", "--key", "v2", "--holder", "migration", "--", "false", expect=1)
    once.shows(phase="Done", notReady="HoldersFailing")
    assert condition(once, "HoldersFailing")["message"] == 'the last holder has failed: migration (key "v2")'
    once.kondctl("run", "--key", "v2", "--", "true")
    wait_for("the failure is forgotten", lambda: not failures(once))


def test_pause_waits_for_the_holders_and_survives_an_apply(world, ns, operator):
    manifest = json.dumps(SEMAPHORE.primitive("q", permits=2, allowedNamespaces=ALL))
    world.kubectl("apply", "-n", ns, "-f", "-", input=manifest)
    queue = Primitive(world, ns, SEMAPHORE)
    queue.ask("holder", holder="job/backup")
    queue.until("holder", "Granted")
    late = queue.kondctl("pause", "--note", "upgrade of PostgreSQL", "--wait", "--timeout", "1s", expect=124)
    assert "still held by job/backup. The pause stays in place" in late.stderr
    world.kubectl("apply", "-n", ns, "-f", "-", input=manifest)
    with world.namespace() as far:
        queue.ask("near")
        queue.ask("far", ns=far)
        assert "upgrade of PostgreSQL" in json.dumps(queue.until("near", "Pending", "PausedByUser"))
        assert "PostgreSQL" not in json.dumps(queue.until("far", "Pending", "PausedByUser", ns=far))
        free = world.kondctl("gate", "wait", "-n", ns, "--for", "semaphore/q=1", "--timeout", "1s")
        assert free.returncode == 124 and "it is paused" in free.stderr, free
        with world.start_kondctl("semaphore", "pause", "q", "-n", ns, "--wait") as drain:
            assert "still held by job/backup" in drain.stderr.readline()
            queue.release("holder")
            assert drain.wait(30) == 0
        assert queue.get()["spec"]["pause"]["note"] == "upgrade of PostgreSQL"
        assert [phase(one) for one in queue.claims()] == ["Pending"]
        queue.kondctl("resume")
        queue.until("near", "Granted")
        queue.until("far", "Granted", ns=far)


def test_the_results_of_pods_count_without_a_pause_too(world, ns, operator):
    with opening_gates(world):
        pod_exists(world, ns)
        pods, queue = Pods(world, ns), Primitive(world, ns, SEMAPHORE).create(permits=1)
        ends = [({"phase": "Failed"}, 1), ({"phase": "Failed", "reason": "Evicted"}, 1), ({"phase": "Failed"}, 2), ({"phase": "Succeeded"}, 0)]
        for number, (status, count) in enumerate(ends):
            pods.create(f"p{number}", "semaphore/q")
            pods.opens(f"p{number}")
            world.api.patch(ns, "pods", f"p{number}", {"status": status}, "status")
            wait_for(f"{count} failures", lambda count=count: not queue.claims() and failures(queue) == count)
        outcomes = [json.loads(line).get("outcome") for line in operator.lines if '"ended"' in line and f'"{ns}/q"' in line]
        assert outcomes == ["Failed", None, "Failed", "Succeeded"]


@contextlib.contextmanager
def failing_jobs(world, ns, names):
    with world.operator("jobs", log_name="jobs.log"):
        jobs = Jobs(world, ns)
        jobs.create(*map(job, names))
        yield jobs.running, lambda name: world.api.end_pod(ns, jobs.pod(name)["metadata"]["name"], "Failed")


@contextlib.contextmanager
def failing_pods(world, ns, names):
    def running():
        return {one["metadata"]["name"] for one in world.api.list(ns, "pods") if "schedulingGates" not in one["spec"]
                and one["status"]["phase"] != "Failed"} & set(names)

    with opening_gates(world):
        for name in names:
            Pods(world, ns).create(name, "semaphore/q")
        yield running, lambda name: world.api.end_pod(ns, name, "Failed")


@contextlib.contextmanager
def failing_commands(world, ns, names):
    queue, commands = Primitive(world, ns, SEMAPHORE), {}
    with contextlib.ExitStack() as stack:
        for name in names:
            commands[name] = stack.enter_context(queue.run(name, "--wait"))
            wait_for(f"{name} has a claim", lambda: len(queue.claims()) == len(commands), every=0.01)
        yield (lambda: {name for name, one in commands.items() if (one.folder / "env").exists() and not (one.folder / "code").exists()},
               lambda name: (commands[name].folder / "code").write_text("1"))


@pytest.mark.parametrize("count", [14, pytest.param(200, marks=pytest.mark.long)])
@pytest.mark.parametrize("failing", [failing_jobs, failing_pods, failing_commands])
def test_at_most_four_run_before_each_resume(world, ns, failing, count):
    pod_exists(world, ns)
    names, ran = [f"w{number:03}" for number in range(count)], []
    queue = Primitive(world, ns, SEMAPHORE).create(permits=0, pauseAfterFailures=3)
    with world.operator() as operator, failing(world, ns, names) as (running, fail):
        queue.shows(waiting=count)
        queue.edit(permits=2)
        for _ in range(3):
            before = len(ran)
            while started := wait_for("work starts, or the queue is paused", lambda: [running()] if running() or is_paused_and_idle(queue) else None)[0]:
                restarts = len(ran) == 2 or len(ran) == 5
                if restarts:
                    operator.kill()
                fail(min(started))
                ran.append(min(started))
                if restarts:
                    operator.start()
            assert len(ran) - before in (3, 4) and failures(queue) == len(ran) - before, ran
            assert sorted(ran) == names[:len(ran)]
            queue.kondctl("resume")
            wait_for("the pause is over", lambda: condition(queue, "Paused")["status"] == "False")
