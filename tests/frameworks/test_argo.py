"""Workflows under Argo's real controller, judged by the clocks of their Pods."""
import json
import time

import pytest
from frameworks.programs import folder_of
from frameworks.runs import (
    BRIEF,
    LABELS,
    UNTIL_TOLD,
    job,
    labelled,
    manifest_of,
    steps,
    workflow,
)
from harness.gated_pods import opening_gates
from harness.kinds import semaphore
from harness.node import most_granted, span
from harness.transitions import watched
from harness.world import ApiError
from stage import most_at_once

pytestmark = pytest.mark.usefixtures("argo")
VERSION = "argoproj.io/v1alpha1"
REACTS = 5  # seconds in which Argo would have made a Pod


def argo_verb(runs, verb, name, check=True):
    """As `argo VERB NAME`. It prints the name of the Workflow."""
    return runs.world.run(str(folder_of("argo") / "argo-verbs"), verb, runs.ns, name, env={"KUBECONFIG": str(runs.world.kubeconfig)}, check=check)


def hold_the_permit(runs):
    runs.create(job("holder", UNTIL_TOLD))
    runs.at_work("holder")


def has_no_pod_before_its_turn(runs, name):
    runs.until_waiting(name)
    runs.until(f"Argo has seen {name}", lambda: runs.get(name).get("status", {}).get("phase") == "Running")
    time.sleep(REACTS)
    assert not runs.pods(name)
    runs.end("holder")


def test_the_manifest_of_the_manual_runs(runs):
    *_, name = runs.create(*manifest_of("argo.md"))
    runs.succeed(name)
    assert runs.get(name)["metadata"]["annotations"]["sync.konductor.io/started"]
    runs.until_no_permit_is_left()


def test_the_claim_lasts_between_steps_and_while_suspended(runs):
    runs.create(workflow("first", UNTIL_TOLD, BRIEF, BRIEF))
    runs.at_work("first")
    held = set(runs.permits())
    runs.create(workflow("next", BRIEF))
    runs.until_waiting("next")
    argo_verb(runs, "suspend", "first")
    runs.end("first")
    time.sleep(12)  # longer than any claim stays after a start
    assert len(runs.pods("first")) == 1 and held < set(runs.permits())
    argo_verb(runs, "resume", "first")
    runs.succeed("first", "next")
    assert len(runs.pods("first")) == 3
    assert runs.span("first")[1] < runs.span("next")[0]
    runs.until_no_permit_is_left()


def test_a_suspend_step_keeps_the_claim(runs):
    body = workflow("first", BRIEF, BRIEF, BRIEF)
    body["spec"]["templates"][2] = {"name": "t1", "suspend": {}}
    runs.create(body)
    runs.until("it waits for a person", lambda: any(one["type"] == "Suspend" for one in runs.get("first").get("status", {}).get("nodes", {}).values()))
    runs.create(job("next", BRIEF))
    runs.until_waiting("next")
    argo_verb(runs, "resume", "first")
    runs.succeed("first", "next")
    assert runs.span("first")[1] < runs.span("next")[0]


def test_nobody_else_starts_a_waiting_workflow(runs):
    hold_the_permit(runs)
    runs.create(workflow("waits", BRIEF))
    runs.until_waiting("waits")
    refused = argo_verb(runs, "resume", "waits", check=False)
    assert refused.returncode == 1 and "would start it too early" in refused.stderr, refused.stderr
    with pytest.raises(ApiError, match="wait for its turn"):
        runs.create(labelled(VERSION, "Workflow", "not-suspended", steps(BRIEF)))
    has_no_pod_before_its_turn(runs, "waits")
    runs.succeed("waits")


@pytest.mark.parametrize("verb", ["retry", "resubmit"])
def test_a_second_run_waits_for_a_new_claim(runs, verb):
    runs.create(workflow("failed", UNTIL_TOLD))
    runs.end("failed", 1)
    assert runs.finished("failed") == "Failed"
    hold_the_permit(runs)
    name = argo_verb(runs, verb, "failed").stdout.strip()
    assert (name == "failed") == (verb == "retry")
    runs.know(workflow(name))
    has_no_pod_before_its_turn(runs, name)
    runs.end(name)
    runs.succeed(name)
    assert runs.span("holder")[1] < runs.span(name)[0]
    runs.until_no_permit_is_left()


def test_a_retry_while_konductor_jobs_is_down_runs_under_the_old_claim(runs, konductor_jobs):
    runs.create(workflow("failed", UNTIL_TOLD))
    runs.at_work("failed")
    runs.create(job("next", BRIEF))
    runs.until_waiting("next")
    konductor_jobs.kill()
    runs.end("failed", 1)
    assert runs.finished("failed") == "Failed"
    refused = argo_verb(runs, "resubmit", "failed", check=False)
    assert refused.returncode == 1 and "wait for its turn" in refused.stderr, refused.stderr
    argo_verb(runs, "retry", "failed")
    konductor_jobs.start()
    runs.end("failed")
    runs.succeed("failed", "next")
    assert runs.span("failed")[1] < runs.span("next")[0]
    runs.until_no_permit_is_left()


def test_the_annotation_stop_frees_the_place_after_the_running_step(runs):
    runs.create(workflow("first", UNTIL_TOLD, BRIEF))
    step = runs.at_work("first")
    runs.create(job("next", UNTIL_TOLD))
    runs.until_waiting("next")
    runs.patch("first", {"metadata": {"annotations": {"sync.konductor.io/stop": ""}}, "spec": {"suspend": True}})
    time.sleep(12)  # longer than any claim stays after a start
    runs.end("first")
    runs.at_work("next")
    runs.patch("first", {"metadata": {"annotations": {"sync.konductor.io/stop": None}}})
    runs.until_waiting("first")
    runs.end("next")
    runs.succeed("first", "next")
    before, after = (runs.times("first", one) for one in sorted(runs.pods("first"), key=lambda one: one["metadata"]["name"] != step))
    assert before[-1] < runs.span("next")[0] < runs.span("next")[1] < after[0]


@pytest.mark.parametrize("verb", ["stop", "terminate"])
def test_a_waiting_workflow_that_is_shut_down_ends_at_its_turn_without_a_pod(runs, verb):
    hold_the_permit(runs)
    runs.create(workflow("waits", BRIEF))
    runs.until_waiting("waits")
    argo_verb(runs, verb, "waits")
    has_no_pod_before_its_turn(runs, "waits")
    assert runs.finished("waits") == "Failed"
    assert not runs.pods("waits")
    runs.until_no_permit_is_left()


def test_a_workflow_of_a_template_waits(runs):
    hold_the_permit(runs)
    runs.create({"apiVersion": VERSION, "kind": "WorkflowTemplate", "metadata": {"name": "template"}, "spec": steps(BRIEF)},
                labelled(VERSION, "Workflow", "waits", {"suspend": True, "workflowTemplateRef": {"name": "template"}}))
    has_no_pod_before_its_turn(runs, "waits")
    runs.succeed("waits")
    runs.until_no_permit_is_left()


@pytest.mark.parametrize("kind", ["WorkflowTemplate", "ClusterWorkflowTemplate"])
def test_a_label_in_a_template_gets_a_warning_whose_advice_works(runs, kind):
    spec = {"suspend": True, "workflowMetadata": {"labels": LABELS}, **steps(BRIEF)}
    template = {"apiVersion": VERSION, "kind": kind, "metadata": {"name": runs.ns}, "spec": spec}
    said = runs.world.kubectl("-n", runs.ns, "apply", "-f", "-", input=json.dumps(template)).stderr
    assert "`argo submit --from` and the UI run this template without Konductor's limit" in said, said
    hold_the_permit(runs)
    reference = {"workflowTemplateRef": {"name": runs.ns, "clusterScope": kind.startswith("Cluster")}}
    # The first is what `argo submit --from` creates.
    runs.create({"apiVersion": VERSION, "kind": "Workflow", "metadata": {"name": "submitted"}, "spec": reference},
                labelled(VERSION, "Workflow", "advised", {"suspend": True, **reference}))
    runs.succeed("submitted")
    assert any((one["involvedObject"]["name"], one["reason"]) == ("submitted", "StartedWithoutPermit") for one in runs.api.list(runs.ns, "events"))
    has_no_pod_before_its_turn(runs, "advised")
    runs.succeed("advised")


def test_the_workflow_of_a_cronworkflow_waits(runs):
    hold_the_permit(runs)
    spec = {"schedules": ["@every 5s"], "concurrencyPolicy": "Forbid", "workflowMetadata": {"labels": LABELS}, "workflowSpec": {"suspend": True, **steps(BRIEF)}}
    runs.create({"apiVersion": VERSION, "kind": "CronWorkflow", "metadata": {"name": "cron"}, "spec": spec})
    made = lambda: runs.api.request("GET", runs.collection(workflow("any")))["items"]
    name = runs.know(runs.until("it has made a Workflow", made)[0])
    runs.patch("cron", {"spec": {"suspend": True}})
    has_no_pod_before_its_turn(runs, name)
    runs.succeed(name)
    runs.until_no_permit_is_left()


def test_the_gated_steps_of_the_manual_run_two_at_a_time(runs):
    with opening_gates(runs.world), watched(runs.world, runs.ns, "permits") as permits:
        *_, name = runs.create(*manifest_of("argo.md", "## Limit single steps"))
        runs.succeed(name)
        spans = [span(runs.times(name, one)) for one in runs.pods(name)]
        assert len(spans) == 5 and most_at_once(spans) <= 2 == most_granted(permits), spans
        runs.until_no_permit_is_left()


def test_a_gated_step_of_a_template_has_its_key_and_leaves_the_line_when_terminated(runs):
    spec = {**steps(BRIEF), "arguments": {"parameters": [{"name": "customer", "value": "acme"}]}}
    spec["templates"][1].update(podSpecPatch="schedulingGates: [{name: semaphore.sync.konductor.io/closed}]",
                                metadata={"annotations": {"sync.konductor.io/key": "{{workflow.parameters.customer}}"}})
    with opening_gates(runs.world):
        runs.create(semaphore("closed", 0, perKey={"permits": 1}),
                    {"apiVersion": VERSION, "kind": "WorkflowTemplate", "metadata": {"name": "template"}, "spec": spec},
                    {"apiVersion": VERSION, "kind": "Workflow", "metadata": {"name": "waits"}, "spec": {"workflowTemplateRef": {"name": "template"}}})
        claim, = runs.until("the step asks", runs.permits).values()
        assert claim["spec"]["key"] == "acme"
        argo_verb(runs, "terminate", "waits")
        assert runs.finished("waits") == "Failed"
        runs.until_no_permit_is_left()
