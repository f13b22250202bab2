"""kubectl warns of a label on a template, a schedule or a Pod, if the work would not wait."""
from __future__ import annotations

import json

from harness.jobs import LABEL, Object, job
from harness.suspension import suspending
from harness.workloads import Workload, install, merged, nested, uninstall
from harness.world import World, wait_for

OURS, GATE = {LABEL: "q"}, "semaphore.sync.konductor.io/q"
VERSIONS = {"tekton.dev/v1": ("Task", "Pipeline", "PipelineRun"), "keda.sh/v1alpha1": ("ScaledJob",),
            "argoproj.io/v1alpha1": ("Workflow", "WorkflowTemplate", "ClusterWorkflowTemplate", "CronWorkflow"),
            "sparkoperator.k8s.io/v1beta2": ("ScheduledSparkApplication", "SparkApplication")}
CUSTOM = {kind: type(kind, (Workload,), {"api_version": version}) for version, kinds in VERSIONS.items() for kind in kinds}
POD = {"containers": [{"name": "c", "image": "none"}]}
APP = {"apiVersion": "apps/v1", "spec": {"selector": {"matchLabels": {"a": "a"}}, "template": {"metadata": {"labels": {"a": "a"}}, "spec": POD}}}
BUILT_IN: dict[str, Object] = {
    "Deployment": APP, "StatefulSet": APP, "DaemonSet": APP, "Pod": {"apiVersion": "v1", "spec": POD},
    "CronJob": {"apiVersion": "batch/v1", "spec": {"schedule": "@daily", "jobTemplate": {"spec": job("")["spec"]}}}}
OWN, FOR_RUNS = {"metadata.labels": OURS}, {"spec.workflowMetadata.labels": OURS}
STEPS = [{"name": "a"}, {"metadata": {"labels": OURS}}]
TASKS = [{"name": "a"}, {"taskSpec": {"metadata": {"labels": OURS}}}]
REPLACE, PENDING = {"spec.concurrencyPolicy": "Replace"}, {"spec.status": "PipelineRunPending"}

# A kind, its fields by their paths, and words of the warning. Without words there is none.
CASES: list[tuple[str, Object, str]] = [
    *((kind, {"metadata.labels": {"app": "konductor"}}, "") for kind in (*CUSTOM, *BUILT_IN)),
    ("Task", {"metadata.labels": {GATE: ""}}, f"did you mean the label {LABEL}: q?"),
    ("Pipeline", {"spec.finally": None, "spec.tasks": [{"taskSpec": {"metadata": {"labels": {GATE: ""}, "annotations": None}}}]}, "did you mean"),
    ("Workflow", {"spec.templates": [{"name": "a", "metadata": None}, {"metadata": {"labels": {GATE: ""}}}]}, "did you mean"),
    ("CronWorkflow", {"spec.workflowMetadata.annotations": {"sync.konductor.io/after": "lease/a"}}, "takes nothing"),
    ("ScaledJob", {"metadata.labels": {"sync.konductor.io/semafore": "q"}}, f"did you mean {LABEL}"),
    ("SparkApplication", {"spec.driver.labels": {GATE: ""}}, "did you mean"),
    ("SparkApplication", {"metadata.annotations": {"sync.konductor.io/until": "Ready"}}, "an annotation of Pods"),
    ("PipelineRun", {**OWN, **PENDING, "spec.managedBy": "kueue.x-k8s.io/multikueue"}, "Deleting the PipelineRun frees its claims at once"),
    ("PipelineRun", {**OWN, **PENDING, "spec.managedBy": "tekton.dev/pipeline"}, ""),
    ("Task", OWN, "TaskRunPending on each TaskRun"),
    ("Pipeline", OWN, "PipelineRunPending on each PipelineRun"),
    ("Pipeline", {"spec.finally": TASKS}, "a single task cannot wait"),
    ("PipelineRun", {"spec.pipelineSpec.tasks": TASKS}, "a single task cannot wait"),
    ("PipelineRun", {"spec.taskRunSpecs": STEPS}, "a single task cannot wait"),
    ("PipelineRun", {**OWN, **PENDING}, ""),
    ("WorkflowTemplate", OWN, "argo submit --from"),
    ("WorkflowTemplate", {**FOR_RUNS, "spec.suspend": True}, "argo submit --from"),
    ("ClusterWorkflowTemplate", {"spec.workflowMetadata.labelsFrom": {LABEL: {"expression": "a"}}}, "argo submit --from"),
    ("WorkflowTemplate", {"spec.templates": STEPS}, "on the Pods of a Workflow"),
    ("Workflow", {"spec.podMetadata.labels": OURS}, "on the Pods of a Workflow"),
    ("Workflow", FOR_RUNS, "after its start"),
    ("Workflow", {**FOR_RUNS, "spec.suspend": True}, ""),
    ("CronWorkflow", OWN, "Move it to spec.workflowMetadata.labels"),
    ("CronWorkflow", {**FOR_RUNS, "spec.suspend": True}, "set spec.workflowSpec.suspend: true"),
    ("CronWorkflow", {**OWN, **FOR_RUNS, "spec.workflowSpec.suspend": True}, ""),
    ("CronWorkflow", {**FOR_RUNS, **REPLACE, "spec.workflowSpec.suspend": True}, "Write Forbid"),
    ("CronJob", {"spec.jobTemplate.metadata.labels": OURS, **REPLACE}, "Write Forbid"),
    ("CronJob", REPLACE, ""),
    ("ScheduledSparkApplication", OWN, "set spec.template.suspend: true"),
    ("ScheduledSparkApplication", {**OWN, "spec.template.suspend": True}, ""),
    ("ScheduledSparkApplication", {"spec.template.driver.labels": OURS}, "Move it to metadata.labels"),
    ("ScheduledSparkApplication", {"metadata.annotations": {"sync.konductor.io/permits": "2"}}, "copies no annotations"),
    ("ScaledJob", {"spec.jobTargetRef.template.metadata.labels": OURS}, "metadata.labels of the ScaledJob"),
    ("ScaledJob", OWN, ""),
    ("Deployment", {"spec.template.metadata.labels": OURS}, f"Write spec.template.spec.schedulingGates: [{{name: {GATE}}}]"),
    ("StatefulSet", OWN, GATE),
    ("StatefulSet", {**OWN, "spec.template.spec.schedulingGates": [{"name": GATE}]}, ""),
    ("Pod", OWN, f"Write spec.schedulingGates: [{{name: {GATE}}}]"),
    ("Pod", {**OWN, "metadata.ownerReferences": [{"apiVersion": "batch/v1", "kind": "Job", "name": "a", "uid": "a"}]}, ""),
]


def manifest(kind: str, fields: Object, name: str) -> Object:
    body = {**(BUILT_IN.get(kind) or {"apiVersion": CUSTOM[kind].api_version}), "kind": kind, "metadata": {"name": name}}
    for path, value in fields.items():
        body = merged(body, nested(path, value))
    return body


def test_kubectl_warns_of_a_label_that_would_not_limit_the_work(world: World, ns: str) -> None:
    def warnings(*cases: tuple[str, Object]) -> list[str]:
        bodies = "\n".join(json.dumps(manifest(kind, fields, f"case-{i}")) for i, (kind, fields) in enumerate(cases))
        said = world.kubectl("-n", ns, "create", "--dry-run=server", "--validate=false", "-f", "-", input=bodies).stderr
        return [line for line in said.splitlines() if "-hints" in line and "is not installed" not in line and "is not turned on" not in line]

    try:
        install(world, *CUSTOM.values())
        wait_for("the namespace has its service account", lambda: world.api.list(ns, "serviceaccounts"))
        wait_for("it warns", lambda: warnings(("Task", OWN)))
        assert warnings(*((kind, fields) for kind, fields, words in CASES if not words)) == []
        for kind, fields, words in CASES:
            if words:
                said = warnings((kind, fields))
                assert len(said) == 1 and words in said[0], (kind, fields, said)
        schedules = ("CronWorkflow", FOR_RUNS), ("ScheduledSparkApplication", OWN)
        assert len(warnings(*schedules)) == 2
        with suspending(world):
            wait_for("a policy suspends their runs, so they need no warning", lambda: warnings(*schedules) == [])
    finally:
        uninstall(world, *CUSTOM.values())
