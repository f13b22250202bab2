"""Keys, KeepNewest and Replace beside other needs."""
import time

import pytest
from harness.jobs import Jobs, restored, starting_jobs
from harness.kinds import RW_LOCK, SEMAPHORE
from harness.pipelines import failure, needing, plain, until_reason
from harness.pods import pod_exists
from harness.primitive import Primitive, end_with, variables
from harness.world import wait_for

pytestmark = pytest.mark.usefixtures("job_policies")


def keyed(world, ns, name, when_busy):
    return Primitive(world, ns, SEMAPHORE, name).create(permits=10, perKey={"whenBusy": when_busy})


@pytest.mark.parametrize("cap", ["agents", "runners"])
def test_a_new_run_replaces_the_old_one_whatever_the_shared_cap_is_called(world, ns, operator, cap):
    pulls = keyed(world, ns, "pulls", "Replace")
    Primitive(world, ns, SEMAPHORE, cap).create()
    flags = ("--key=7", f"--with=semaphore/{cap}", "--wait")
    with pulls.run("old", *flags) as old:
        variables(old)
        pulls.kondctl("run", *flags, "--timeout=20s", "--", "true")
        assert "--work-created" in old.end(125)
    assert pulls.claims() == []


def test_a_retry_that_says_its_age_neither_stops_nor_undoes_newer_work(world, ns, operator):
    deploy = keyed(world, ns, "deploy", "Replace")
    Primitive(world, ns, SEMAPHORE, "agents").create(permits=5)
    old_work, new_work = (("--key=main", "--wait", "--work-created", at) for at in ("2024-01-15 12:30:00 +0200", "1705314601"))
    assert "was granted" in world.kondctl("check", "-n", ns, "--try=semaphore/deploy,key=main").stdout, "and is no newer work"
    with deploy.run("old", *old_work) as old:
        variables(old)
        with deploy.run("new", *new_work) as new:
            old.end(125)
            variables(new)
            deploy.kondctl("run", *old_work, "--with=semaphore/agents", "--", "true", expect=5)
            end_with(new, 0)
    assert "newer work" in deploy.kondctl("run", *old_work, "--", "true", expect=5).stderr
    data = Primitive(world, ns, RW_LOCK, "data").create()
    data.kondctl("run", *old_work[1:], "--with=semaphore/deploy,key=main", "--", "true", expect=5)
    assert "has no effect" in data.kondctl("run", *old_work[1:], "--", "true", expect=2).stderr
    deploy.kondctl("acquire", *new_work, "--holder=ci")
    assert "work-created" in deploy.kondctl("acquire", *old_work, "--holder=ci", expect=1).stderr, "it takes over no claim of other work"
    for at, why in (("2999-01-01T00:00:00Z", "in the future"), ("yesterday", "is no time"), ("", "is empty"), ("1705314601", "give the key")):
        assert why in deploy.kondctl("acquire", "--work-created", at, expect=2).stderr


@pytest.mark.main
def test_no_older_job_starts_after_the_hotfix(world):
    with starting_jobs(world) as jobs:
        keyed(world, jobs.ns, "deploy", "KeepNewest")
        Primitive(world, jobs.ns, RW_LOCK, "data").create()
        release = lambda name, **more: needing(name, "rwlock/data,mode=read, semaphore/deploy,key=main", **more)
        jobs.create(release("v1"), plain("tests"))
        jobs.pod("v1")
        jobs.create(release("v2", after="job/tests"), release("v3"), release("v4"), release("v5", priority="100"))
        assert [failure(jobs, name)["reason"] for name in ("v3", "v4")] == ["Superseded"] * 2
        jobs.succeed("v1")
        jobs.pod("v5")
        assert failure(jobs, "v2")["reason"] == "Superseded", "also while it waits for its tests"
        said = world.kondctl("why", "job/v3", "-n", jobs.ns).stdout
        assert "Do not create it again" in said, said


def test_a_job_behind_its_tests_does_not_undo_a_hotfix_by_hand(world):
    with starting_jobs(world) as jobs:
        deploy = keyed(world, jobs.ns, "deploy", "KeepNewest")
        jobs.create(plain("tests"), needing("v1", "semaphore/deploy", key="main", after="job/tests"))
        time.sleep(1)  # a Job's creation has whole seconds
        deploy.kondctl("run", "--key=main", "--", "true")
        jobs.succeed("tests")
        assert failure(jobs, "v1")["reason"] == "Superseded"
        jobs.create(needing("v2", "semaphore/deploy", key="main"))
        jobs.pod("v2")


def test_an_old_command_does_not_undo_a_job_that_has_ended(world):
    with starting_jobs(world) as jobs:
        deploy = keyed(world, jobs.ns, "deploy", "KeepNewest")
        jobs.create(needing("new", "semaphore/deploy", key="main"))
        jobs.succeed("new")
        wait_for("its permit is released", jobs.free)
        deploy.kondctl("run", "--key=main", "--work-created=1705314600", "--", "true", expect=5)
        deploy.kondctl("run", "--key=main", "--", "true")


def test_jobs_of_one_second_that_nobody_saw_both_run_with_a_warning(world, ns, operator):
    pod_exists(world, ns)
    jobs = Jobs(world, ns)
    keyed(world, ns, "deploy", "Replace")

    def create_in_one_second():
        world.kubectl("delete", "jobs", "--all", "-n", ns)
        jobs.create(*(needing(name, "semaphore/deploy", key="main", on_replace="Cancel") for name in "za"))
        return len({one["metadata"]["creationTimestamp"] for one in world.api.list(ns, "jobs")}) == 1

    wait_for("both are of one second", create_in_one_second)
    with world.operator("jobs", log_name="jobs.log"):
        for name in "za":
            jobs.until_event(name, "OrderUnknown")
        [first] = wait_for("one runs", jobs.running)
        jobs.succeed(first)
        jobs.pod("za".replace(first, ""))


def test_replace_cancels_a_running_job_only_if_it_allows_that(world):
    with starting_jobs(world) as jobs:
        pulls = keyed(world, jobs.ns, "z-pulls", "Replace")
        build = lambda name, **more: needing(name, "semaphore/q, semaphore/z-pulls", key="7", **more)
        jobs.create(build("first", on_replace=" cancel"))
        jobs.pod("first")
        jobs.create(build("second"))
        wait_for("its Pod is being deleted", lambda: "deletionTimestamp" in jobs.pod("first")["metadata"])
        assert jobs.running() == {"first"}
        jobs.kill_pods("first")
        assert failure(jobs, "first")["reason"] == "Superseded"
        jobs.pod("second")
        jobs.create(build("third"))
        wait_for("it is asked to leave", lambda: any(one.get("status", {}).get("phase") == "Revoking" for one in pulls.claims()))
        jobs.succeed("second")
        jobs.pod("third")
        assert not any("Superseded" in one for one in jobs.events("second"))


def test_a_key_that_no_need_takes_and_wrong_items_are_refused(world):
    with starting_jobs(world) as jobs:
        Primitive(world, jobs.ns, SEMAPHORE, "plain").create()
        wrong = {"semaphore/q, semaphore/plain": "KeyUnexpected", "key=a, semaphore/q": "must follow", "semaphore/q,colour=red": "only key",
                 "semaphore/q,key=a,key=b": "has one already", "rwlock/x,mode=peek": "Read or Write", "semaphore/q,key=$BRANCH": "BRANCH"}
        for number, (items, words) in enumerate(wrong.items()):
            jobs.create(restored(needing(f"j{number}", items, key="main")))
            until_reason(jobs, f"j{number}", words)
        assert not jobs.running()
