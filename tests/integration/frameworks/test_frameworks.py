"""`konductor jobs` with all built-in types, under its role and its policies. Scripts play the controllers."""
import contextlib
import json
import os
import shlex

import pytest
import yaml
from harness import velero
from harness.controllers import (
    GATED_BY,
    OUR_GATE,
    QUEUE,
    Job,
    JobSet,
    MPIJob,
    PipelineRun,
    PyTorchJob,
    QueuedJob,
    SparkApplication,
    TaskRun,
    TrainJob,
    Workflow,
)
from harness.jobs import LABEL, RESTORED, STARTED, STOP, job, jobs_user, policies
from harness.kinds import ONCE, POOL
from harness.pages import BLOCK
from harness.primitive import Primitive, holders_over_time, one_at_a_time
from harness.transitions import watched
from harness.typist import commands_below
from harness.workloads import (
    PREFIX,
    annotated,
    install,
    let_another_pass,
    nested,
    own_semaphore,
    team,
    uninstall,
    until_guarded,
)
from harness.world import BUILD, ROOT, wait_for

OPTIONAL = (PipelineRun, TaskRun, Workflow, SparkApplication, TrainJob, PyTorchJob, MPIJob)
CUSTOM = (JobSet, *OPTIONAL)
FLAGS = ("--workloads", ",".join(kind.kind().lower() for kind in OPTIONAL))
RUNNING = PREFIX + "running"
NO_LABEL = nested("metadata.labels", {LABEL: None})


def each(*kinds):
    return pytest.mark.parametrize("kind", kinds, ids=lambda kind: kind.__name__)


@pytest.fixture(scope="module")
def program(cluster):
    """`konductor jobs`. The tests of this file share it, because CRDs and policies take seconds to come and to go.

    No other test sees them: a cluster runs one test at a time, and pytest ends this fixture before a test of another file.
    """
    cluster.new_dir()
    with contextlib.ExitStack() as stack:
        stack.callback(uninstall, cluster, *CUSTOM)
        install(cluster, *CUSTOM)
        stack.enter_context(policies(cluster, *FLAGS))
        kubeconfig = stack.enter_context(jobs_user(cluster, f"frameworks-{os.getpid()}"))
        stack.enter_context(cluster.operator())
        running = stack.enter_context(cluster.operator("jobs", *FLAGS, kubeconfig=kubeconfig, log_name="jobs.log"))
        until_guarded(cluster, CUSTOM)
        yield running


@pytest.fixture
def jobs(program, world):
    with team(world) as made:
        yield made


@pytest.mark.main
def test_all_types_share_one_semaphore_in_their_order(world, jobs):
    with watched(world, jobs.ns, "permits") as permits:
        line = [Job(jobs).create().run()]
        line += [kind(jobs).create().report(kind.while_held).until_in_line() for kind in (*CUSTOM, QueuedJob)]
        for number, one in enumerate(line):
            if number > 0:
                one.run()
            assert one.granted() and all(later.is_held() for later in line[number + 1:]), one
            one.complete()
        wait_for("no Permit is left", jobs.free)
        wait_for("the watch has shown each grant", lambda: len(holders_over_time(list(permits.events), one_at_a_time)) == len(line))


def test_the_manifests_of_the_manual_wait_and_start(world, jobs):
    for heading, kinds in (("Spark", [SparkApplication]), ("Kubeflow", [TrainJob, PyTorchJob, MPIJob])):
        section = (ROOT / "docs/frameworks/others.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
        text = "---\n".join(block for language, block in BLOCK.findall(section)
                            if language == "yaml" and "kind: ScheduledSparkApplication" not in block)
        assert world.kubectl("-n", jobs.ns, "apply", "-f", "-", input=text).stderr == ""
        limit, *bodies = yaml.safe_load_all(text)
        line = [kind(jobs, body["metadata"]["name"]) for kind, body in zip(kinds, bodies, strict=True)]
        for one in line:
            one.uid = one.get()["metadata"]["uid"]
            one.until("has asked", one.claims)
        while line:
            one = wait_for(f"one of {limit['metadata']['name']} starts", lambda line=line: next((one for one in line if not one.is_held()), None))
            assert one.granted()
            line.remove(one.run().complete())
    wait_for("no Permit is left", jobs.free)


def test_a_failed_workload_keeps_its_permit_until_its_pods_have_ended(jobs):
    failed = [kind(jobs).create(own_semaphore(jobs)).run().finish(succeeded=False) for kind in CUSTOM]
    others = [kind(jobs).create(own_semaphore(jobs)).run().complete() for kind in CUSTOM]
    for one in others:
        one.until_released()
    let_another_pass(jobs, TrainJob)  # its release takes longest
    assert [one for one in failed if not one.granted()] == []
    for one in failed:
        one.end_pods()
    for one in failed:
        one.until_released()


def test_pods_of_a_namesake_of_another_type_keep_no_permit(jobs):
    for name, ends, stays in (("a", PyTorchJob, MPIJob), ("b", MPIJob, PyTorchJob)):
        namesake = stays(jobs, name).create(own_semaphore(jobs)).run()
        ends(jobs, name).create().run().complete().until_released()
        assert namesake.granted()


def test_a_place_stays_taken_between_two_pods(jobs):
    between = [kind(jobs).create(own_semaphore(jobs)).run().end_pods() for kind in (PipelineRun, Workflow, MPIJob, SparkApplication)]
    between[-2].report(MPIJob.worker_evicted)
    assert "would kill its Pods" in between[-2].refusal(MPIJob.hold())
    between[-1].report(SparkApplication.submission_failed)
    for one in between:
        let_another_pass(jobs, type(one))
        assert one.granted() and not one.is_held(), one


@pytest.mark.long
def test_a_pause_and_an_eviction_keep_the_permit_and_a_stop_frees_it(jobs):
    """One test, because a place is free ten seconds after a start at the earliest."""
    paused = Workflow(jobs).create(own_semaphore(jobs)).run().end_pods().patch(Workflow.hold()).until_event("Paused: ")
    evicted = QueuedJob(jobs).create(own_semaphore(jobs)).run().evict()
    draining = Workflow(jobs).create(own_semaphore(jobs)).run().stop()
    before = {one: one.granted() for one in (paused, evicted, draining)}
    assert all(before.values())

    # These start and end later. So a wrong release of the three above would come before theirs.
    stopped = [kind(jobs).create(own_semaphore(jobs)).run().stop().end_pods() for kind in (Workflow, SparkApplication, TrainJob, PyTorchJob, MPIJob)]
    deleted = [kind(jobs).create(own_semaphore(jobs)).run().end_pods() for kind in (PipelineRun, TaskRun, Workflow)]
    for one in deleted:
        jobs.api.request("DELETE", one.path)
    for one in stopped + deleted:
        one.until_released()
    assert {one: one.granted() for one in before} == before

    paused.patch(Workflow.unhold())  # as `argo resume`
    evicted.run()
    assert draining.refusal(Workflow.unhold())
    draining.end_pods().until_released()
    for one in stopped:
        assert one.is_held() and one.refusal(one.unhold()), one
        one.patch(nested("metadata.annotations", {STOP: None})).until_started()
        assert one.granted(), one
    assert (paused.granted(), evicted.granted()) == (before[paused], before[evicted])


@each(Workflow, SparkApplication, TrainJob)
def test_a_finished_workload_that_runs_again_waits_for_a_new_permit(jobs, kind):
    again = kind(jobs).create().run()
    first = again.granted()
    rival = Job(jobs).create().until_in_line()
    again.end_pods().finish(succeeded=False).until_released()
    assert again.is_held() and not again.annotation(RUNNING)
    assert again.refusal(kind.unhold()), "nor may it start while it is finished"
    rival.run()
    again.restart().until_in_line()
    assert again.refusal(kind.unhold())
    rival.complete()
    assert again.run().granted() not in ([], first)
    again.complete().until_released()


def following(first):
    return {"metadata": {"labels": {LABEL: None, PREFIX + "wait": "true"}, "annotations": {PREFIX + "after": f"{first.kind().lower()}/{first.name}"}}}


def test_a_changed_spark_application_waits_for_its_dependencies_again(program, jobs):
    first = SparkApplication(jobs).create().run().complete().until_released()
    second, retried = (kind(jobs).create(following(first)).run().complete() for kind in (SparkApplication, Workflow))
    for one in (second, retried):
        one.until("is suspended again", one.is_held)
    first.restart().run()
    program.kill()
    try:
        second.restart()
    finally:
        program.start()
    second.until_reason("it waits for sparkapplication/")
    retried.restart().until_started()

    first.end_pods().finish(succeeded=False).until_released()
    second.until_reason("DependencyFailed")
    first.restart().run()
    second.restart().until_reason("it waits for sparkapplication/")
    first.complete()
    second.until_started()


def test_velero_restores_no_child_that_could_run_and_keeps_finished_work_finished(program, world, jobs):
    finished = [kind(jobs).create(own_semaphore(jobs)).run().complete().until_released() for kind in (JobSet, TrainJob, SparkApplication)]
    train, pipeline = (kind(jobs).create(own_semaphore(jobs)).until_started() for kind in (TrainJob, PipelineRun))
    pipeline.create_child()
    child, foreign = JobSet(jobs, train.name), JobSet(jobs).create(NO_LABEL, JobSet.unhold())
    jobs.api.request("PATCH", f"{child.path}?fieldManager=trainer", JobSet.manifest(child.name, NO_LABEL, nested("spec.suspend", False)),
                     "application/apply-patch+yaml")
    of_job_set = {"jobset.sigs.k8s.io/jobset-name": train.name}
    jobs.create(job("member", {**of_job_set, "jobset.sigs.k8s.io/job-key": "1"}, suspend=False))
    jobs.api.create(jobs.ns, "configmaps", {"metadata": {"name": "like-its-volumes", "labels": of_job_set}})
    backup = {kind.plural(): jobs.api.request("GET", kind.collection(jobs.ns))["items"] for kind in CUSTOM}
    backup |= {plural: velero.back_up(world, jobs.ns, [plural])[plural] for plural in ("jobs", "configmaps")}
    rules = world.run(str(BUILD / "bin/konductor"), "manifests", "--jobs", "velero", *FLAGS, "--plugin-dir", str(world.plugins)).stdout
    command = next(one for one in commands_below("backup.md", "Restore with Velero") if "--resource-modifier-configmap" in one)
    program.kill()
    try:
        world.kubectl("-n", jobs.ns, "delete", ",".join(backup), "--all", "--wait=false")
        velero.restore(world, shlex.split(command), backup, rules)
        assert all(one.is_held() for one in (train, child, pipeline, *finished)) and not foreign.is_held()
        assert [one.get().get("status", {}).items() >= one.succeeded.items() for one in finished] == [True] * 3
        assert not jobs.api.list(jobs.ns, "jobs") and not jobs.api.request("GET", TaskRun.collection(jobs.ns))["items"]
        jobs.api.get(jobs.ns, "configmaps", "like-its-volumes")
    finally:
        program.start()


def test_a_restart_that_konductor_jobs_has_missed_goes_on_under_the_old_permit(program, jobs):
    restarted = {one: one.granted() for one in (kind(jobs).create(own_semaphore(jobs)).run() for kind in (Workflow, SparkApplication))}
    program.kill()
    try:
        for one in restarted:
            one.complete().restart()
    finally:
        program.start()
    for one, permit in restarted.items():
        let_another_pass(jobs, type(one))
        assert one.granted() == permit and not one.is_held(), one
        one.complete().until_released()


def test_a_spark_application_is_not_written_while_it_is_submitted(jobs):
    """After a conflict the Spark Operator submits again, finds the first driver, and fails the application."""
    holder = Job(jobs).create().run()
    app = SparkApplication(jobs).create().report(SparkApplication.while_held).until_in_line()
    holder.complete()
    before = app.until_started().report(SparkApplication.submitting).get()
    Job(jobs).create().until_in_line()
    let_another_pass(jobs, SparkApplication)
    assert app.granted() and app.get() == before


def test_a_copy_of_a_workflow_waits(jobs):
    original = Workflow(jobs).create().run()
    assert original.annotation(RUNNING) == original.uid
    assert Workflow(jobs).refusal(original.as_copy()), "the copy of a running one is not suspended"
    of_paused = Workflow(jobs).create(original.patch(Workflow.hold()).as_copy()).until_in_line()
    assert of_paused.refusal(Workflow.unhold()), "it has the annotations of the original, but never had a permit"
    original.patch(Workflow.unhold()).complete().until_released()
    of_paused.run()
    resubmitted = Workflow(jobs).create(original.as_copy()).until_in_line()
    of_paused.complete()
    assert resubmitted.run().granted()


def test_children_of_a_pipelinerun_take_no_permit_and_keep_that_of_their_parent(jobs):
    parent = PipelineRun(jobs).create().run()
    parent.create_child(PipelineRun)
    assert all(child.get()["metadata"]["labels"][LABEL] == "q" for child in parent.children)
    jobs.end(*parent.pods())
    parent.finish(succeeded=False)  # as at its timeout: a TaskRun is left, which can still create a Pod
    for kind in (TaskRun, PipelineRun):
        let_another_pass(jobs, kind)
    assert parent.granted() and len(jobs.api.list(jobs.ns, "permits")) == 1
    assert [event for child in parent.children for event in jobs.events(child.name)] == []
    parent.end_pods().until_released()


def test_a_graceful_cancel_ends_a_waiting_run_only_if_it_has_no_finally_tasks(jobs):
    Job(jobs).create().run()
    plain, with_finally, unknown = (PipelineRun(jobs).create({"spec": spec}).until_in_line() for spec in (
        {"pipelineSpec": {"tasks": [{"name": "a"}]}}, {"pipelineSpec": {"finally": [{"name": "a"}]}}, {"pipelineRef": {"name": "a"}}))
    for value in ("CancelledRunFinally", "StoppedRunFinally"):
        assert not plain.refusal(nested("spec.status", value))
        for run in (with_finally, unknown):
            assert run.refusal(nested("spec.status", value)).endswith("set spec.status: Cancelled")
    plain.patch(nested("spec.status", "CancelledRunFinally"))
    assert plain.refusal(nested("spec.pipelineSpec.finally", [{"name": "a"}])) and plain.refusal(plain.unhold())
    plain.finish(succeeded=False).until_released()


@each(PipelineRun, TaskRun)
def test_a_waiting_run_can_be_cancelled_and_that_is_no_start(jobs, kind):
    cancel = nested("spec.status", kind.cancel_value)
    holder = kind(jobs).create().run()
    cancelled, last = (kind(jobs).create().until_in_line() for _ in range(2))
    for creates_pods in ("CancelledRunFinally", "StoppedRunFinally"):
        assert cancelled.refusal(nested("spec.status", creates_pods))
    cancelled.patch(cancel)
    assert cancelled.refusal(kind.unhold()) and not cancelled.refusal(kind.hold())
    assert not kind(jobs).refusal(cancel)
    cancelled.finish(succeeded=False).until_released()

    holder.patch(cancel)
    let_another_pass(jobs, kind)
    assert holder.granted() and last.is_held(), "the Pod of a cancelled run still works"
    holder.end_pods().finish(succeeded=False)
    last.run()
    assert cancelled.hold_field() == kind.cancel_value and not any("Started" in one for one in jobs.events(cancelled.name))


def test_a_replaced_run_is_cancelled_if_it_allows_that_and_its_type_can_be(jobs):
    replacing = own_semaphore(jobs, perKey={"whenBusy": "Replace"}), annotated(key="x", **{"on-replace": "Cancel"})
    old = PipelineRun(jobs).create(*replacing).run()
    assert "cannot cancel a workload of this type" in Workflow(jobs).refusal(*replacing)
    new = PipelineRun(jobs).create(*replacing)
    old.until_event("Superseded").until("is cancelled", lambda: old.hold_field() == old.cancel_value)
    assert new.is_held()
    old.end_pods().finish(succeeded=False)
    new.run()


def test_a_run_that_waits_in_vain_is_cancelled_and_other_types_get_a_warning(jobs):
    Job(jobs).create().run()
    newest = own_semaphore(jobs, perKey={"whenBusy": "KeepNewest"}), annotated(key="x")
    Job(jobs).create(*newest).run()
    superseded = PipelineRun(jobs).create(*newest).until_in_line()
    PipelineRun(jobs).create(*newest)
    load = Job(jobs).create(own_semaphore(jobs)).run()
    behind = PipelineRun(jobs).create(annotated(after=f"job/{load.name}")).until_reason("Waiting: ")
    jobs.api.end_pod(jobs.ns, load.pods()[0]["metadata"]["name"], "Failed")
    late = [kind(jobs).create(annotated(timeout="1s")) for kind in (PipelineRun, TaskRun, Workflow)]

    for one, reason in ((superseded, "Superseded"), (behind, "DependencyFailed"), (late[0], "WaitTimedOut"), (late[1], "WaitTimedOut")):
        one.until_event(reason).until("is cancelled", lambda one=one: one.hold_field() == one.cancel_value)
        one.finish(succeeded=False).until_released()
    late[2].until_reason("WaitTimedOut: ").until("stays in line", late[2].claims)


@each(*CUSTOM)
def test_the_policy_lets_only_konductor_jobs_start_a_workload(jobs, kind):
    not_held = [kind.unhold(), nested(kind.hold_path, False if kind.hold_value is True else "")]
    running = kind(jobs).create().run()
    waiting = kind(jobs).create().until_in_line()
    for start in not_held:
        assert kind.hold_path in kind(jobs).refusal(start)
        assert "would start it too early" in waiting.refusal(start)
        assert not kind(jobs).refusal(start, NO_LABEL)
        kueue_admits_only_its_pods = kind in (PipelineRun, TaskRun, Workflow)
        assert bool(kind(jobs).refusal(start, {"metadata": {"labels": {QUEUE: "team"}, "annotations": {GATED_BY: OUR_GATE}}})) is kueue_admits_only_its_pods
        assert not waiting.refusal(start, NO_LABEL)
    assert ("would kill its Pods" in running.refusal(kind.hold())) is (kind is not Workflow), "only Argo's Pods survive that"
    assert not running.refusal(kind.hold(), annotated(stop=""))
    for one in (running, waiting):
        one.update({"metadata": {"labels": {"controller": "was-here"}}, "spec": {"defaulted": 1}})
    assert not running.complete().refusal(kind.hold()), "a finished one's manifest may be applied again"


@each(PyTorchJob, MPIJob)
def test_workers_must_not_outlive_their_job(jobs, kind):
    clean = lambda policy: nested("spec.runPolicy.cleanPodPolicy", policy)
    for policy in (None, "None"):
        assert "spec.runPolicy.cleanPodPolicy" in kind(jobs).refusal(clean(policy))
    older = kind(jobs).create(clean(None), NO_LABEL).patch(nested("metadata.labels", {LABEL: "q"}))
    older.until_reason("InvalidRequest: ").until_event("spec.runPolicy.cleanPodPolicy")
    assert not older.claims()
    older.patch(clean("All")).until_started()


def test_what_only_a_job_can_have_is_refused_with_a_reason(world, jobs):
    Primitive(world, jobs.ns, POOL).create()
    pool = nested("metadata.labels", {LABEL: None, PREFIX + "pool": "q"})
    assert "cannot count the Pods" in Workflow(jobs).refusal(annotated(permits="pods"))
    changed = Workflow(jobs).create(nested("metadata.labels", {LABEL: "missing"})).patch(annotated(permits="pods"))
    for one in (changed, TrainJob(jobs).create(pool), QueuedJob(jobs).create(pool)):
        one.until_reason("InvalidRequest: ")
    changed.until_released()
    assert not jobs.api.list(jobs.ns, "poolclaims")


def test_a_workflow_runs_after_a_job_and_a_job_after_a_workflow(jobs):
    load = Job(jobs).create().run()
    middle = Workflow(jobs).create(annotated(after=f"job/{load.name}")).until_reason(f"job/{load.name}")
    after_middle = annotated(after=f"workflow.argoproj.io/{middle.name}:{{.status.phase}}=Succeeded")
    report = Job(jobs).create(own_semaphore(jobs), after_middle).until_reason(middle.name)
    assert not middle.claims()
    owners = {gate["metadata"]["ownerReferences"][0]["uid"]: gate["metadata"]["ownerReferences"][0] for gate in jobs.api.list(jobs.ns, "gates")}
    assert (owners[middle.uid]["apiVersion"], owners[middle.uid]["kind"]) == (Workflow.api_version, "Workflow")
    load.complete()
    assert middle.run().granted() and report.is_held()
    middle.complete()
    report.run()


@each(Workflow, SparkApplication, PipelineRun, MPIJob)
def test_a_once_learns_how_a_workload_has_ended(world, jobs, kind):
    once = Primitive(world, jobs.ns, ONCE).create()
    asks = nested("metadata.labels", {LABEL: None, PREFIX + "once": "q"})
    fails = kind(jobs).create(asks).run()
    succeeds = kind(jobs).create(asks).until_reason("Waiting: once q")
    fails.end_pods().finish(succeeded=False)
    succeeds.run()
    needless = kind(jobs).create(asks).until_reason("Waiting: once q")
    succeeds.complete()
    needless.until_event("DoneAlready: ")
    assert needless.hold_field() and not once.kondctl("run", "--", "echo", "it runs").stdout


def test_kueue_gets_a_job_only_when_it_has_its_permit(jobs):
    gated_by = lambda names: nested("metadata.annotations", {GATED_BY: names})
    first = QueuedJob(jobs).create()
    started = first.until_started().get()
    assert GATED_BY not in started["metadata"]["annotations"] and first.annotation(RUNNING) == first.uid
    assert started["spec"]["suspend"] and PREFIX not in json.dumps(started["spec"]["template"])
    assert "docs/gitops.md" in first.refusal(gated_by(OUR_GATE))

    second = QueuedJob(jobs).create(gated_by(f"example.com/a,{OUR_GATE},example.com/b")).until_in_line()
    assert second.refusal(gated_by(None)) and second.refusal(gated_by("example.com/a"))
    assert not second.refusal({"metadata": {"annotations": {GATED_BY: None}, "labels": {LABEL: None}}})
    second.patch(gated_by(f"example.com/a,{OUR_GATE}"))
    first.run().complete()
    assert second.until_started().annotation(GATED_BY) == "example.com/a" and second.granted()


def test_kueues_gate_holds_other_types_too(jobs):
    holder = Job(jobs).create().run()
    gated = PyTorchJob(jobs).create({"metadata": {"labels": {QUEUE: "team"}, "annotations": {GATED_BY: OUR_GATE}}}).until_in_line()
    assert gated.refusal(nested("metadata.annotations", {GATED_BY: None}))
    holder.complete()
    gated.until("has lost the gate", lambda: not gated.annotation(GATED_BY))
    assert gated.is_held() and gated.granted() and gated.annotation(STARTED)
    gated.update(gated.unhold())
    gated.run().complete().until_released()


def test_a_type_that_kueue_does_not_start_waits_as_without_its_label(world, jobs):
    def warnings(**metadata):
        body = PipelineRun.manifest("a", {"metadata": {"labels": {QUEUE: "team"}, **metadata}})
        return world.kubectl("-n", jobs.ns, "create", "--dry-run=server", "-f", "-", input=json.dumps(body)).stderr
    wait_for("it gets no advice that is for Jobs", lambda: not warnings())
    assert "Kueue does not start a PipelineRun" in warnings(annotations={GATED_BY: OUR_GATE})
    PipelineRun(jobs).create(nested("metadata.labels", {QUEUE: "team"})).run().complete().until_released()


def test_a_job_that_kueue_starts_without_a_permit_has_a_warning(jobs):
    Job(jobs).create().run()
    without_our_name = nested("metadata.annotations", {GATED_BY: None})
    assert f"{GATED_BY}: {OUR_GATE}" in QueuedJob(jobs).refusal(without_our_name)
    ungated = QueuedJob(jobs).create(without_our_name, nested("metadata.labels", RESTORED)).until_event("ManagedByKueue: ")
    assert not ungated.claims()
    too_early = QueuedJob(jobs).create().until_in_line()
    assert not any("ManagedByKueue" in one for one in jobs.events(too_early.name))
    too_early.update(nested("spec.suspend", False))  # as Kueue does if its feature is off
    too_early.until_event("ManagedByKueue: the Job runs without Konductor's limit")
