"""Workloads of other types whose manifests leave the suspending field out: policies set it. Scripts play the controllers."""
from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Iterator

import pytest
from harness.controllers import (
    GATED_BY,
    OUR_GATE,
    QUEUE,
    JobSet,
    MPIJob,
    PipelineRun,
    PyTorchJob,
    SparkApplication,
    TaskRun,
    Workflow,
)
from harness.jobs import LABEL, Jobs, Object, jobs_user, policies
from harness.suspension import needs_mutating_policies, suspending
from harness.workloads import (
    Workload,
    install,
    merged,
    nested,
    own_semaphore,
    team,
    uninstall,
    until_guarded,
)
from harness.world import World, wait_for

pytestmark = needs_mutating_policies()


class Render(Workload):
    """A type of the user's own. Its CRD has a schema, and its field is deep."""

    api_version = "example.com/v1"
    hold_path, hold_value = "spec.run.in", "it's \"paused\""
    ROW = {"kind": "Render", "resource": "example.com/v1/renders", "hold": {"path": hold_path, "value": hold_value},  # noqa: RUF012
           "finished": [{"condition": "Complete"}], "pods": {"uidLabel": "example.com/uid"}}

    @classmethod
    def definition(cls, served: bool = True) -> Object:
        schema: Object = {"type": "string"}
        for name in reversed(cls.hold_path.split(".")):
            schema = {"type": "object", "properties": {name: schema}}
        body = super().definition(served)
        body["spec"]["versions"][0]["schema"]["openAPIV3Schema"] = schema
        return body


SERVED = (JobSet, PipelineRun, TaskRun, Workflow, SparkApplication, PyTorchJob, Render)
NAMES = "pipelinerun,taskrun,workflow,sparkapplication,pytorchjob,trainjob"  # the CRD of TrainJob is not installed


def labels(**more: str | None) -> Object:
    return nested("metadata.labels", more)


def admitted(jobs: Jobs, kind: type[Workload], *patches: Object) -> Object:
    """The spec that a new object without the suspending field would get."""
    return jobs.api.request("POST", f"{kind.collection(jobs.ns)}?dryRun=All", kind.manifest("dry", kind.unhold(), *patches)).get("spec")


@pytest.fixture(scope="module")
def program(cluster: World) -> Iterator[None]:
    """The policies also cover MPIJobs, as those of the component `suspension` do. `konductor jobs` does not serve them."""
    row = cluster.new_dir() / "types.yaml"
    row.write_text(json.dumps([Render.ROW]))
    flags = ("--workloads", NAMES, "--workload-types", str(row))
    with contextlib.ExitStack() as stack:
        stack.enter_context(policies(cluster, *flags))
        stack.callback(uninstall, cluster, *SERVED, MPIJob)
        install(cluster, *SERVED, MPIJob)
        until_guarded(cluster, SERVED)
        stack.enter_context(suspending(cluster, *flags, "--workloads=mpijob"))
        kubeconfig = stack.enter_context(jobs_user(cluster, f"suspension-{os.getpid()}"))
        stack.enter_context(cluster.operator())
        stack.enter_context(cluster.operator("jobs", *flags, kubeconfig=kubeconfig, log_name="jobs.log"))
        for kind in SERVED:  # the API server answers 503 until its policies know the new CRD
            path, body = f"{kind.collection('default')}?dryRun=All", kind.manifest("dry", kind.unhold())
            wait_for(f"a new {kind.kind()} is suspended", lambda path=path, body=body: cluster.api.request("POST", path, body, expect_ok=False)[0] == 201, 60)
        yield


@pytest.fixture
def jobs(program: None, world: World) -> Iterator[Jobs]:
    with team(world) as made:
        yield made


def test_only_objects_that_konductor_will_start_are_suspended(jobs: Jobs) -> None:
    for kind in SERVED:
        assert admitted(jobs, kind) == merged({"spec": kind.spec}, kind.hold())["spec"], kind
    for kind in (JobSet, PipelineRun, Render):
        assert admitted(jobs, kind, {"spec": None}) == kind.hold()["spec"], kind
    assert admitted(jobs, JobSet, nested("spec.suspend", False)) == {"suspend": True}
    assert admitted(jobs, PipelineRun, labels(**{QUEUE: "team"})) == {"status": "PipelineRunPending"}, "Kueue admits only its Pods"
    child = labels(**{"tekton.dev/pipelineRunUID": "1"})
    queued = {"metadata": {"labels": {QUEUE: "team"}, "annotations": {GATED_BY: OUR_GATE}}}
    left_alone: list[tuple[type[Workload], Object]] = [
        (JobSet, labels(**{LABEL: None})), (JobSet, queued), (TaskRun, child), (PipelineRun, child),
        (TaskRun, labels(**{LABEL: None, "sync.konductor.io/run-uid": "1"})),
        (TaskRun, nested("spec.status", "TaskRunCancelled")), (PipelineRun, nested("spec.status", "Cancelled")),
        (PipelineRun, {"spec": {"status": "StoppedRunFinally", "pipelineSpec": {}}})]
    for kind, patch in left_alone:
        assert admitted(jobs, kind, patch) == kind.manifest("dry", kind.unhold(), patch)["spec"], (kind, patch)
    assert "add mpijob to the setting workloads" in MPIJob(jobs).refusal(MPIJob.unhold()), "its type is not turned on"
    assert "wait for its turn" in PipelineRun(jobs).refusal(nested("spec.status", "CancelledRunFinally")), "its finally tasks would run"


def apply(one: Workload, flags: tuple[str, ...], *patches: Object) -> Workload:
    body = json.dumps(one.manifest(one.name, *patches))
    one.uid = one.jobs.world.kubectl("-n", one.ns, "apply", *flags, "-f", "-", "-o", "jsonpath={.metadata.uid}", input=body).stdout
    return one


@pytest.mark.parametrize("flags", [pytest.param((), marks=pytest.mark.long), ("--server-side", "--force-conflicts")], ids=["client-side", "server-side"])
def test_runs_wait_by_their_label_alone_and_can_be_applied_again(jobs: Jobs, flags: tuple[str, ...]) -> None:
    line = [apply(PipelineRun(jobs), flags, PipelineRun.unhold()).run()]
    line += [apply(kind(jobs), flags, kind.unhold()).until_in_line() for kind in (PyTorchJob, Workflow)]
    for turn, one in enumerate(line):
        if turn:
            one.run()
        for other in line[turn:]:
            assert apply(other, flags, other.unhold(), labels(turn=str(turn))).is_held() == (other is not one), other
        # The suspending field only pauses a Workflow, and `argo suspend` must still work.
        assert apply(one, flags).is_held() == isinstance(one, Workflow), one
        one.complete().until_released()


def test_a_run_can_still_be_stopped_and_a_finished_one_is_suspended_again(jobs: Jobs) -> None:
    stopped = JobSet(jobs).create(JobSet.unhold(), own_semaphore(jobs)).until_started().stop()
    assert stopped.is_held()
    spark = SparkApplication(jobs).create(SparkApplication.unhold()).run().complete().until_released()
    assert spark.is_held(), "a change of its spec would start it again without a permit"
