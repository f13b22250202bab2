"""SparkApplications, run by the Spark Operator's own controller. spark_submit.py stands in for Spark."""
import json
import shlex
import time

import pytest
import yaml
from frameworks import spark_operator
from frameworks.runs import UNTIL_TOLD, job, manifest_of
from frameworks.spark_operator import APP_NAME, Applications
from harness.credentials import until_access, user
from harness.jobs import owned
from harness.node import is_finished
from harness.transitions import watched
from harness.typist import commands_below
from harness.workloads import merged
from harness.world import BUILD, wait_for

COMMANDS = commands_below("frameworks/others.md", "Spark")
FLAGS = ("--workloads", "sparkapplication")
PI = "spark-pi"


@pytest.fixture(scope="module")
def spark(cluster, role):
    """The SPARK_HOME of the running controller."""
    cluster.new_dir()
    with spark_operator.controller(cluster) as home:
        printed = cluster.run(str(BUILD / "bin/konductor"), "manifests", "--jobs", "workloads", *FLAGS, "--plugin-dir", str(cluster.plugins)).stdout
        binding = cluster.kubectl("create", "clusterrolebinding", "jobs-spark", "--clusterrole=konductor-jobs-sparkapplications.sparkoperator.k8s.io",
                                  f"--user={role}", "--dry-run=client", "-o", "yaml").stdout
        cluster.kubectl("apply", "--server-side", "-f", "-", input=f"{printed}\n---\n{binding}")
        until_access(cluster, "default", role, "patch", "sparkapplications.sparkoperator.k8s.io")
        path = "/apis/sparkoperator.k8s.io/v1beta2/namespaces/default/sparkapplications?dryRun=All"
        wait_for("the policy is applied", lambda: cluster.api.request("POST", path, owned(application(suspend=False)), expect_ok=False)[0] == 403)
        yield home


@pytest.fixture
def apps(world, role, spark):
    """A namespace with the page's Semaphore. Afterwards it checks that no Pod of Spark ever ran beside the Pod of a rival."""
    with world.operator("jobs", *FLAGS, kubeconfig=user(world, role), log_name="jobs.log"), world.namespace(users=False) as ns:
        world.api.create(ns, "semaphores", manifest_of("others.md", "## Spark")[0])
        with watched(world, ns, "pods") as pods:
            yield Applications(world, ns, spark)
            pods.catch_up()
        running = {}
        for _, event, one in pods.events:
            running[one["metadata"]["uid"]] = None if event == "DELETED" or is_finished(one) else APP_NAME in one["metadata"]["labels"]
            assert not {True, False} <= set(running.values()), f"the limit was exceeded with {one['metadata']['name']}"


def application(**spec):
    return merged(manifest_of("others.md", "## Spark")[1], {"spec": spec})


def rival(apps, name="rival"):
    """Creates a Job that needs all permits."""
    semaphore, app = manifest_of("others.md", "## Spark")
    metadata = {"labels": app["metadata"]["labels"], "annotations": {"sync.konductor.io/permits": str(semaphore["spec"]["permits"])}}
    return apps.create(merged(job(name, UNTIL_TOLD), {"metadata": metadata}))[0]


def start_before_a_rival(apps, **spec):
    """Returns the UID of the application's Permit."""
    apps.create(application(**spec))
    apps.until("it is submitted", apps.submissions)
    [permit] = apps.permits()
    apps.until_waiting(rival(apps))
    return permit


def let_the_rival_run(apps):
    apps.end("rival")
    apps.until_no_permit_is_left()


def until_suspended_in_line(apps, name=PI):
    apps.until_waiting(name)
    apps.until_state(name, "SUSPENDED")
    assert all(map(is_finished, apps.pods(name)))


def run_from_page(apps, word):
    """Runs the page's only command that has this word."""
    [command] = [line for line in COMMANDS if word in line]
    program, *arguments = shlex.split(command, comments=True)
    assert program == "kubectl"
    apps.world.kubectl("-n", apps.ns, *arguments)


def test_the_manifest_of_the_page_waits_without_a_pod_and_frees_its_permit_after_success(apps):
    apps.at_work(rival(apps, "holder"))
    (apps.steering / "slow").touch()
    assert apps.world.kubectl("-n", apps.ns, "apply", "-f", "-", input=yaml.dump(application())).stderr == ""
    apps.know(application())
    until_suspended_in_line(apps)
    assert (apps.pods(PI), apps.submissions()) == ([], 0)

    apps.end("holder")
    apps.until("it is submitted", apps.submissions)
    version = apps.get(PI)["metadata"]["resourceVersion"]
    apps.until_waiting(rival(apps))
    assert apps.get(PI)["metadata"]["resourceVersion"] == version, "a write during spark-submit makes the Spark Operator submit again"
    (apps.steering / "slow").unlink()
    apps.until_state(PI, "RUNNING")
    apps.finish(PI)
    apps.until_state(PI, "COMPLETED")
    let_the_rival_run(apps)
    assert (apps.state(PI), apps.submissions()) == ("COMPLETED", 1)
    assert (apps.steering / "warnings").read_text() == "", "the Pods have the application's label, and no policy objects"


def test_a_failed_application_frees_its_permit_after_its_executor(apps):
    permit = start_before_a_rival(apps)
    apps.exit(PI, "driver", 1)
    apps.until_state(PI, "FAILED")
    apps.until("Konductor has seen that", lambda: apps.get(PI)["spec"]["suspend"])
    assert permit in apps.permits()
    apps.exit(PI, "executor", 1)
    let_the_rival_run(apps)
    assert (apps.state(PI), apps.submissions()) == ("FAILED", 1)


def test_a_deleted_application_frees_its_permit_or_leaves_the_queue(apps):
    start_before_a_rival(apps)
    apps.running_pod(PI, "executor")
    apps.delete(PI)
    apps.at_work("rival")

    apps.create(application())
    until_suspended_in_line(apps)
    apps.delete(PI)
    apps.until("only the rival has a Permit", lambda: len(apps.permits()) == 1)
    let_the_rival_run(apps)
    assert apps.submissions() == 1


@pytest.mark.parametrize("how", ["stopped", "deleted"])
def test_an_application_that_is_called_off_during_a_slow_submission_keeps_its_permit(apps, how):
    (apps.steering / "slow").touch()
    permit = start_before_a_rival(apps)
    if how == "stopped":
        run_from_page(apps, '"suspend":true')
    else:
        apps.delete(PI)
    time.sleep(15)  # any other type would lose its permit ten seconds after its start
    assert permit in apps.permits()
    (apps.steering / "slow").unlink()
    let_the_rival_run(apps)


def test_an_application_that_is_created_again_starts_with_the_commands_of_the_page(apps):
    def is_stuck():
        return apps.state(PI) == "SUSPENDED" and not apps.get(PI)["spec"]["suspend"]

    def set_finalizers(pod, finalizers):
        apps.api.request("PATCH", apps.api.path(apps.ns, "pods", pod["metadata"]["name"]), {"metadata": {"finalizers": finalizers}}, "application/merge-patch+json")

    apps.create(application())
    apps.until_state(PI, "RUNNING")
    first = apps.running_pod(PI, "driver")
    run_from_page(apps, "--cascade")
    assert first["metadata"]["uid"] not in [one["metadata"]["uid"] for one in apps.pods(PI)]
    apps.until_no_permit_is_left()  # the Pods of the next application would keep this permit too
    apps.create(application())
    apps.until_state(PI, "RUNNING")

    # Without --cascade the new application starts beside the previous driver.
    second = apps.running_pod(PI, "driver")
    set_finalizers(second, ["example.com/slow"])
    previous = set(apps.permits())
    apps.delete(PI)
    apps.create(application())
    apps.until("it has its permit", is_stuck)
    # The garbage collector deletes the executor only after the driver is gone.
    apps.world.kubectl("-n", apps.ns, "delete", "pods", "-l", "spark-role=executor")
    apps.until("the previous permits are free", lambda: not previous & set(apps.permits()))
    set_finalizers(second, None)
    apps.until("the previous Pods are gone", lambda: not apps.pods(PI))
    assert is_stuck()
    run_from_page(apps, "example.com/retry")
    apps.finish(PI)
    apps.until_no_permit_is_left()


def test_retries_keep_the_permit(apps):
    (apps.steering / "broken").touch()
    permit = start_before_a_rival(apps, restartPolicy={"type": "OnFailure", "onFailureRetries": 1, "onFailureRetryInterval": 1,
                                                       "onSubmissionFailureRetries": 100, "onSubmissionFailureRetryInterval": 1})
    apps.until("the submission is tried again", lambda: apps.submissions() > 1)
    apps.until_state(PI, "SUBMISSION_FAILED")
    (apps.steering / "broken").unlink()
    apps.running_pod(PI, "driver", other_than=apps.finish(PI, 1))
    assert permit in apps.permits()
    apps.finish(PI, 1)
    apps.until_state(PI, "FAILED")
    let_the_rival_run(apps)


def test_a_failed_submission_without_retries_frees_the_permit(apps):
    (apps.steering / "broken").touch()
    apps.create(application())
    apps.until_state(PI, "FAILED")
    apps.until_no_permit_is_left()
    assert (apps.pods(PI), apps.submissions()) == ([], 1)


def test_an_application_that_always_restarts_keeps_its_permit_until_it_is_stopped(apps):
    permit = start_before_a_rival(apps, restartPolicy={"type": "Always"})
    apps.running_pod(PI, "driver", other_than=apps.finish(PI))
    apps.until_state(PI, "RUNNING")
    assert permit in apps.permits()
    run_from_page(apps, '"suspend":true')
    apps.at_work("rival")
    assert (apps.state(PI), apps.pods(PI)) == ("SUSPENDED", [])

    run_from_page(apps, "stop-")
    until_suspended_in_line(apps)
    apps.end("rival")
    apps.running_pod(PI, "driver")


def test_a_changed_spec_keeps_the_permit_of_a_running_application_and_a_finished_one_waits_again(apps):
    permit = start_before_a_rival(apps)
    first = apps.running_pod(PI, "driver")
    apps.until_state(PI, "RUNNING")
    changed = json.dumps(application(arguments=["7"]))
    assert "would kill its Pods" in apps.world.kubectl("-n", apps.ns, "apply", "-f", "-", input=changed, check=False).stderr
    run_from_page(apps, '"instances"')
    apps.running_pod(PI, "driver", other_than=first)
    apps.until("the first executor is gone", lambda: len(apps.pods(PI)) == 2 and all(
        one["metadata"]["labels"]["sparkoperator.k8s.io/submission-id"] != first["metadata"]["labels"]["sparkoperator.k8s.io/submission-id"]
        for one in apps.pods(PI)))
    assert permit in apps.permits()
    apps.finish(PI)
    apps.at_work("rival")

    before = apps.get(PI)["status"]
    apps.world.kubectl("-n", apps.ns, "apply", "-f", "-", input=changed)
    until_suspended_in_line(apps)
    assert apps.submissions() == 2
    apps.end("rival")
    apps.finish(PI)
    apps.until_state(PI, "COMPLETED")
    apps.until_no_permit_is_left()
    after = apps.get(PI)["status"]
    assert (after["executionAttempts"], after["terminationTime"]) == (before["executionAttempts"] + 1, before["terminationTime"]), "as the page warns"


def test_a_changed_application_waits_for_its_dependency_again(apps):
    def change(name, argument):
        apps.patch(name, {"spec": {"arguments": [argument]}})

    def until_reason(words):
        apps.until(f"b waits with {words}", lambda: words in apps.get("b")["metadata"]["annotations"].get("sync.konductor.io/waiting", ""))
        assert apps.get("b")["spec"]["suspend"]

    def finish(name, code=0):
        apps.until_state(name, "RUNNING")
        apps.finish(name, code)
        apps.until(f"{name} is suspended again", lambda: apps.get(name)["spec"]["suspend"])
        apps.until_state(name, "FAILED" if code else "COMPLETED")

    follows = {"name": "b", "annotations": {"sync.konductor.io/after": "sparkapplication/a"}}
    apps.create(merged(application(), {"metadata": {"name": "a"}}), merged(application(), {"metadata": follows}))
    finish("a")
    finish("b")
    for argument, code in (("2", 1), ("3", 0)):
        change("a", argument)
        apps.until("a has left its last state", lambda: apps.state("a") not in ("COMPLETED", "FAILED"))
        change("b", argument)
        until_reason("it waits for sparkapplication/a")
        finish("a", code)
        if code:
            until_reason("DependencyFailed")
    finish("b")
    assert apps.submissions() == 5


def test_the_time_to_live_does_not_count_the_wait_and_frees_the_permit(apps):
    apps.at_work(rival(apps, "holder"))
    apps.create(application(timeToLiveSeconds=1))
    until_suspended_in_line(apps)
    apps.until_waiting(rival(apps))
    apps.end("holder")
    apps.finish(PI)
    apps.until("the application is deleted", lambda: apps.api.request("GET", apps.paths[PI], expect_ok=False)[0] == 404)
    let_the_rival_run(apps)


def test_each_run_of_the_schedule_of_the_page_waits(apps):
    def runs():
        return [apps.know(one) for one in apps.api.request("GET", apps.collection(application()))["items"]]

    apps.at_work(rival(apps, "holder"))
    [schedule] = manifest_of("others.md", "### ScheduledSparkApplication")
    schedule["spec"]["schedule"] = "@every 2s"
    assert apps.world.kubectl("-n", apps.ns, "apply", "-f", "-", input=yaml.dump(schedule)).stderr == ""
    [first] = apps.until("the schedule has a run", runs)
    until_suspended_in_line(apps, first)
    apps.until_waiting(rival(apps))
    apps.end("holder")
    apps.until_state(first, "RUNNING")
    assert runs() == [first]

    apps.finish(first)
    apps.at_work("rival")
    [second] = apps.until("the schedule has another run", lambda: set(runs()) - {first})
    until_suspended_in_line(apps, second)
    apps.delete(apps.know(schedule))
    let_the_rival_run(apps)
    assert apps.submissions() == 1
