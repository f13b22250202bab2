"""What kondctl and the Events say about pauses, failures and timeouts."""
import pytest
from harness.jobs import job
from harness.kinds import ONCE, RATE_LIMIT
from harness.pipelines import PREFIX, fail, failure, plain, until_reason
from harness.pods import pod
from harness.scenes import leading_programs, scene_in
from harness.toys import events
from harness.world import wait_for


@pytest.fixture(scope="module")
def system(cluster):
    with leading_programs(cluster) as name:
        yield name


@pytest.fixture
def scene(system, world):
    with scene_in(world, system) as made:
        yield made


def test_each_view_shows_a_pause_and_its_command_ends_it(scene):
    scene.kondctl("semaphore", "pause", "q", "--note", "upgrade")
    scene.create(job("next"))
    until_reason(scene, "next", "Waiting")
    answer = scene.why("job/next", "PausedByUser").says("paused by a user since", "upgrade")
    assert answer.reasons == ["PausedByUser"]
    for words in (("status", "--waiting"), ("semaphore", "status", "q")):
        done = scene.kondctl(*words)
        assert "upgrade" in done.stdout and f"kondctl semaphore resume q -n {scene.ns}" in done.stdout + done.stderr
    scene.cure(answer)


def test_a_pause_after_failures_names_the_failed_job(scene):
    scene.api.patch(scene.ns, "semaphores", "q", {"spec": {"pauseAfterFailures": 1}})
    scene.create(job("first", backoffLimit=0))
    scene.pod("first")
    scene.create(job("next"))
    fail(scene, "first")
    answer = scene.why("job/next", "PausedAfterFailures").says("job/first", "kubectl logs job/first")
    assert scene.why("", "PausedAfterFailures").reasons == ["PausedAfterFailures"]
    scene.cure(answer)


def test_a_deployment_shows_the_failed_key_of_its_migration(scene):
    scene.primitive("schema", ONCE)
    body = pod("web-1-a")
    body["metadata"].update(labels={"pod-template-hash": "1"}, ownerReferences=[
        {"apiVersion": "example.com/v1", "kind": "ReplicaSet", "name": "web-1", "uid": "u", "controller": True}])
    uid = scene.api.create(scene.ns, "pods", body)["metadata"]["uid"]
    inside = {**scene.env, "POD_NAME": "web-1-a", "POD_UID": uid, "POD_NAMESPACE": scene.ns}
    done = scene.world.kondctl("once", "run", "schema", "--key", "v2", "-n", scene.ns, "--", "false", env=inside)
    assert done.returncode == 1, done.stderr
    for target in ("deployment/web", "once/schema", ""):
        scene.why(target, "HoldersFailing").says("web-1-a", "v2", "kubectl logs pod/web-1-a")


def test_the_timeout_of_a_cronjobs_run_is_one_event_that_names_the_primitive(scene):
    scene.holds(scene.q, "ann")
    metadata = {"labels": job("")["metadata"]["labels"], "annotations": {PREFIX + "timeout": "1s"}}
    template = {"metadata": metadata, "spec": {**plain("")["spec"], "suspend": True}}
    scene.world.api.request("POST", f"/apis/batch/v1/namespaces/{scene.ns}/cronjobs",
                            {"metadata": {"name": "load"}, "spec": {"schedule": "0 0 29 2 *", "jobTemplate": template}})
    assert "and no Job" in scene.why("cronjob/load", None).text
    scene.world.kubectl("create", "job", "load-1", "--from=cronjob/load", "-n", scene.ns)
    failure(scene, "load-1")
    scene.why("cronjob/load", "Failed").says("while it waited for semaphore q")
    scene.until_event("load-1", "WaitTimedOut")
    assert [one for one in scene.events("load-1") if one.startswith("WaitTimedOut")] == [
        "WaitTimedOut: the Job did not start within its timeout of 1s, while it waited for semaphore q"]
    scene.create(job("late", annotations={PREFIX + "timeout": "1s"}))
    scene.why("", "RefusedRepeatedly").says("job/load-1", "job/late")


def test_a_pause_of_a_rate_leaves_an_event(scene):
    scene.primitive("api", RATE_LIMIT, limit=1, maxPause="1m")
    scene.kondctl("ratelimit", "pause", "api", "--retry-after", "30")
    wait_for("the Event", lambda: "paused it until" in events(scene.world, scene.ns, "api").get(("Normal", "Paused"), ""))
