"""PipelineRuns and TaskRuns under Tekton's real controller and webhook, judged by the clocks of their Pods."""
import json
import time

import pytest
from frameworks.runs import (
    BRIEF,
    LABELS,
    UNTIL_TOLD,
    job,
    manifest_of,
    pipeline_run,
    task,
    task_run,
)
from harness.gated_pods import opening_gates
from harness.imposed import imposing
from harness.node import most_granted, span
from harness.suspension import suspending
from harness.transitions import watched
from harness.world import ApiError
from stage import most_at_once

pytestmark = pytest.mark.usefixtures("tekton")
RUNS = [pytest.param(pipeline_run, "Cancelled", id="pipelinerun"), pytest.param(task_run, "TaskRunCancelled", id="taskrun")]


def test_the_manifest_of_the_manual_runs(runs):
    *_, name = runs.create(*manifest_of("tekton.md"))
    runs.succeed(name)
    assert runs.get(name)["metadata"]["annotations"]["sync.konductor.io/started"]
    runs.until_no_permit_is_left()


def test_one_permit_covers_all_tasks_of_a_pipelinerun(runs):
    runs.create(pipeline_run("first", BRIEF, UNTIL_TOLD))
    runs.at_work("first")
    held = set(runs.permits())
    runs.create(task_run("alone", BRIEF))
    runs.until_waiting("alone")
    runs.until("the second task has a Pod", lambda: len(runs.pods("first")) == 2)
    children = runs.api.request("GET", f"/apis/tekton.dev/v1/namespaces/{runs.ns}/taskruns?labelSelector=tekton.dev/pipelineRun")["items"]
    assert [one["metadata"]["labels"]["sync.konductor.io/semaphore"] for one in children] == ["q", "q"]
    assert len(held) == 1 and held < set(runs.permits()) and len(runs.permits()) == 2
    runs.end("first")
    runs.succeed("first", "alone")
    assert runs.span("first")[1] < runs.span("alone")[0]
    runs.until_no_permit_is_left()


def test_a_pipelinerun_waits_by_its_label_alone(runs):
    """This is what `tkn pipeline start --labels` creates. The TaskRuns inherit the label, and must not be suspended."""
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    body = pipeline_run("waits", BRIEF, BRIEF)
    del body["spec"]["status"]
    with suspending(runs.world, "--workloads=pipelinerun,taskrun"):
        runs.until("it is accepted", lambda: runs.api.request("POST", f"{runs.collection(body)}?dryRun=All", body, expect_ok=False)[0] == 201)
        runs.until_waiting(*runs.create(body))
        runs.end("holder")
        runs.succeed("waits")
    assert runs.span("holder")[1] < runs.span("waits")[0]
    runs.until_no_permit_is_left()


def test_the_pods_of_tasks_obey_an_imposed_limit(runs):
    body = pipeline_run("unchanged", *3 * ["/bin/date +%s%N; sleep 3; /bin/date +%s%N"])
    del body["metadata"]["labels"], body["spec"]["status"]
    for one in body["spec"]["pipelineSpec"]["tasks"]:
        del one["runAfter"]
    rule = "tasks", "--selector", "app.kubernetes.io/managed-by=tekton-pipelines", "--for", f"semaphore/{runs.ns}/q"
    with opening_gates(runs.world), imposing(runs.world, *rule), watched(runs.world, runs.ns, "permits") as permits:
        runs.succeed(*runs.create(body))
        runs.until_no_permit_is_left()
    spans = [span(runs.times("unchanged", one)) for one in runs.pods("unchanged")]
    assert len(spans) == 3 and most_at_once(spans) == 1 == most_granted(permits), spans


@pytest.mark.parametrize(("run", "cancel"), RUNS)
def test_a_waiting_run_can_be_cancelled(runs, run, cancel):
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    runs.create(run("waits", BRIEF))
    runs.until_waiting("waits")
    runs.patch("waits", {"spec": {"status": cancel}})
    assert runs.finished("waits") == cancel
    runs.until("its Permit is gone", lambda: len(runs.permits()) == 1)
    runs.end("holder")
    runs.until_no_permit_is_left()
    assert not runs.pods("waits")


def test_nobody_else_starts_a_waiting_run(runs):
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    body = pipeline_run("waits", BRIEF)
    body["spec"]["pipelineSpec"]["finally"] = [{"name": "last", "taskSpec": task(BRIEF)}]
    runs.create(body)
    runs.until_waiting("waits")
    for status in ("CancelledRunFinally", "StoppedRunFinally", None):
        with pytest.raises(ApiError, match="would start it too early"):
            runs.patch("waits", {"spec": {"status": status}})
    body["metadata"]["name"] = "not-pending"
    del body["spec"]["status"]
    with pytest.raises(ApiError, match="wait for its turn"):
        runs.create(body)
    runs.end("holder")
    runs.succeed("waits")
    assert runs.span("holder")[1] < runs.span("waits")[0]


@pytest.mark.parametrize("how", ["cancel", "delete"])
@pytest.mark.parametrize(("run", "cancel"), RUNS)
def test_an_ended_run_keeps_its_place_until_its_pods_have_ended(runs, run, cancel, how):
    runs.create(run("first", UNTIL_TOLD))
    with runs.follow("first") as log:
        runs.create(job("next", BRIEF))
        runs.until_waiting("next")
        if how == "cancel":
            runs.patch("first", {"spec": {"status": cancel}})
            assert runs.finished("first") == cancel
        else:
            runs.delete("first")
        runs.until("its Pod terminates", lambda: "deletionTimestamp" in runs.pods("first")[0]["metadata"])
        time.sleep(12)  # longer than any claim stays after a start
        runs.end("first")
        last = log.all_times()[-1]
    runs.succeed("next")
    assert last < runs.span("next")[0]
    runs.until_no_permit_is_left()


@pytest.mark.parametrize("status", ["CancelledRunFinally", "StoppedRunFinally"])
def test_a_graceful_cancel_ends_a_waiting_run_without_finally_tasks(runs, status):
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    plain, with_finally = pipeline_run("plain", BRIEF), pipeline_run("with-finally", BRIEF)
    with_finally["spec"]["pipelineSpec"]["finally"] = [{"name": "last", "taskSpec": task(BRIEF)}]
    for name in runs.create(plain, with_finally):
        runs.until_waiting(name)
    with pytest.raises(ApiError, match=r"set spec\.status: Cancelled"):
        runs.patch("with-finally", {"spec": {"status": status}})
    runs.patch("with-finally", {"spec": {"status": "Cancelled"}})
    runs.patch("plain", {"spec": {"status": status}})
    assert runs.finished("plain") == runs.finished("with-finally") == "Cancelled"
    runs.until("their Permits are gone", lambda: len(runs.permits()) == 1)
    assert not runs.pods("plain") and not runs.pods("with-finally")
    runs.end("holder")


@pytest.fixture
def nested_pipelines(world):
    """They are an alpha feature."""
    def switch(level):
        world.api.patch("tekton-pipelines", "configmaps", "feature-flags", {"data": {"enable-api-fields": level}})
    switch("alpha")
    yield
    switch("beta")


@pytest.mark.usefixtures("nested_pipelines")
@pytest.mark.parametrize("how", ["cancel", "delete"])
def test_the_pods_of_a_nested_pipeline_keep_the_place(runs, how):
    """Tekton 1.16 does not pass a cancel on to a nested run, so the test cancels that one."""
    outer = pipeline_run("outer", UNTIL_TOLD)
    outer["spec"]["pipelineSpec"] = {"tasks": [{"name": "inner", "pipelineSpec": outer["spec"]["pipelineSpec"]}]}
    runs.until("Tekton allows it", lambda: runs.api.request("POST", f"{runs.collection(outer)}?dryRun=All", outer, expect_ok=False)[0] == 201)
    runs.create(outer)
    inner = runs.know(pipeline_run("outer-inner"))
    with runs.follow(inner) as log:
        runs.create(job("next", BRIEF))
        runs.until_waiting("next")
        if how == "cancel":
            runs.patch(inner, {"spec": {"status": "Cancelled"}})
            runs.finished("outer")
        else:
            runs.delete("outer")
        runs.until("its Pod terminates", lambda: "deletionTimestamp" in runs.pods(inner)[0]["metadata"])
        time.sleep(12)  # longer than any claim stays after a start
        assert not runs.pods("next")
        runs.end(inner)
        last = log.all_times()[-1]
    runs.succeed("next")
    assert last < runs.span("next")[0]
    runs.until_no_permit_is_left()


@pytest.mark.parametrize(("kind", "run"), [("Task", task_run), ("Pipeline", pipeline_run)])
def test_a_label_on_a_task_or_pipeline_gets_a_warning_whose_advice_works(runs, kind, run):
    body, word = run("waits", BRIEF), kind.lower()
    template = {"apiVersion": "tekton.dev/v1", "kind": kind, "metadata": {"name": "template", "labels": LABELS}, "spec": body["spec"].pop(f"{word}Spec")}
    said = runs.world.kubectl("-n", runs.ns, "apply", "-f", "-", input=json.dumps(template)).stderr
    assert f"Put the label and spec.status: {kind}RunPending on each {kind}Run" in said, said
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    body["spec"][f"{word}Ref"] = {"name": "template"}
    runs.until_waiting(*runs.create(body))
    runs.end("holder")
    runs.succeed("waits")
    assert runs.span("holder")[1] < runs.span("waits")[0]


def test_keep_newest_cancels_the_older_waiting_run(runs):
    runs.api.patch(runs.ns, "semaphores", "q", {"spec": {"permits": 5, "perKey": {"permits": 1, "whenBusy": "KeepNewest"}}})

    def push(name, text):
        body = pipeline_run(name, text)
        body["metadata"]["annotations"] = {"sync.konductor.io/key": "main"}
        runs.create(body)
    push("running", UNTIL_TOLD)
    runs.at_work("running")
    push("older", BRIEF)
    runs.until_waiting("older")
    push("newest", BRIEF)
    assert runs.finished("older") == "Cancelled"
    runs.end("running")
    runs.succeed("running", "newest")
    assert most_at_once([runs.span("running"), runs.span("newest")]) == 1
    assert not runs.pods("older")
    runs.until_no_permit_is_left()


def test_only_konductors_timeout_counts_while_a_run_waits(runs):
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")
    patient, impatient = pipeline_run("patient", BRIEF), pipeline_run("impatient", BRIEF)
    patient["spec"]["timeouts"] = {"pipeline": "1s"}
    impatient["metadata"]["annotations"] = {"sync.konductor.io/timeout": "5s"}
    runs.create(patient, impatient)
    assert runs.finished("impatient") == "Cancelled"
    assert runs.get("patient")["status"]["conditions"][0]["reason"] == "PipelineRunPending"
    assert not runs.pods("impatient")
