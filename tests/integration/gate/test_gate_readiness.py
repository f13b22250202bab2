"""`TYPE/NAME` waits until the object is ready. Compares that with the kstatus library and `kubectl rollout status`, stage by stage."""
import json
import traceback

import pytest
from go_program import go_program
from harness.verdicts import (
    FAILS,
    MET,
    REFUSED,
    WAITS,
    Command,
    StoredGate,
    change_image,
    condition,
    in_parallel,
    new_scene,
)
from harness.world import ROOT, wait_for

HEALTH = ROOT / "tests/integration/health"
KSTATUS = {"Current": MET, "InProgress": WAITS, "Terminating": WAITS, "Failed": FAILS}

# The deliberate differences, as (the verdict of kstatus, ours). Each one must occur, and no other.
DIFFERENCES = {
    "a running Job is not ready": (MET, WAITS),
    "a Pod that has ended fails": (MET, FAILS),
    "a Pod fails only by its phase": (FAILS, WAITS),
    "a Service needs an endpoint": (MET, WAITS),
    "a CronJob is refused": (MET, REFUSED),
    "OnDelete needs ready replicas": (MET, WAITS),
    "a status subresource needs a status": (MET, WAITS),
    "a status needs a positive sign": (MET, WAITS),
    "an old Ready does not count": (MET, WAITS),
    "an old Stalled does not count": (FAILS, WAITS),
}
DIFFERENCES_BEFORE_CONTROLLERS_ACT = {
    "a workload needs an observedGeneration": (MET, WAITS),
    "a StatefulSet replaces its ended Pod": (MET, WAITS),
}


class Comparison:
    def __init__(self, scene, differences):
        self.scene, self.differences, self.health = scene, differences, str(go_program(HEALTH))
        self.wrong, self.stages, self.rollouts, self.occurred = [], [], [], set()
        self.waiting = {}  # by object: the waiters of an earlier stage, which must not end before a later stage lets them

    def kstatus(self, body):
        listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": [body]})
        return KSTATUS[json.loads(self.scene.world.run(self.health, input=listed).stdout)["kstatus"]]

    def rollout_status(self, workload):
        done = self.scene.kubectl("rollout", "status", "--watch=false", str(workload))
        if done.returncode == 0:
            return WAITS if done.stdout.lower().startswith("waiting") else MET
        assert "exceeded its progress deadline" in done.stderr or "only available for RollingUpdate" in done.stderr, done
        return FAILS if "deadline" in done.stderr else REFUSED

    def __call__(self, one, stage, expected):
        """Compares the verdicts on an object as it is now. `expected` is the verdict of all, or names a difference."""
        theirs, ours = self.differences.get(expected, (expected, expected))
        for _ in range(5):
            body = one.get()
            wrong, waiters = self.compare(one, body, theirs, ours)
            if one.get() == body:
                break
            for waiter in waiters:  # a controller wrote meanwhile, so they may have judged different states
                waiter.close()
        else:
            raise AssertionError(f"{one}, {stage}: it keeps changing")
        earlier = self.waiting.pop(str(one), [])
        wrong += [f"since an earlier stage, {text}" for waiter in earlier for text in waiter.disagreements(ours)]
        if ours == WAITS and not wrong:
            self.waiting[str(one)] = earlier or waiters
        for waiter in {*earlier, *waiters} - {*self.waiting.get(str(one), [])}:
            waiter.close()
        self.wrong += [f"{one}, {stage}: {text}" for text in wrong]
        self.stages.append(str(one))
        if not wrong:
            self.occurred.add(expected)

    def compare(self, one, body, theirs, ours):
        wrong, waiters = [], [Command(self.scene, "--for", str(one))]
        if (judged := self.kstatus(body)) != theirs:
            wrong.append(f"kstatus: {judged}, expected: {theirs}; the status is {body.get('status')}")
        if one.kind in ("Deployment", "StatefulSet", "DaemonSet"):
            rollout = self.rollout_status(one)
            self.rollouts.append(rollout)
            if (ours == MET and rollout in (WAITS, FAILS)) or (ours == FAILS and rollout != FAILS):
                wrong.append(f"kubectl rollout status: {rollout}, ours: {ours}")
        wrong += waiters[0].disagreements(ours)
        # The Gate comes last, so that the operator has heard of the object's last change. An open Gate would not close again.
        waiters.append(StoredGate(self.scene, {"object": one.reference(), "state": "Ready"}))
        wrong += waiters[1].disagreements(ours)
        for waiter in waiters:
            verdict, words = waiter.look()
            if verdict == WAITS and (one.name not in words or ("there is no" in words and "already being deleted" not in words)):
                wrong.append(f"{waiter} has not seen the object: {words}")
        return wrong, waiters

    def play(self, scenario):
        try:
            scenario(self.scene, self)
        except AssertionError:
            self.wrong.append(traceback.format_exc())

    def conclude(self):
        print(f"      {len(set(self.stages))} objects in {len(self.stages)} stages; {len(self.rollouts)} answers of kubectl rollout status")
        assert not self.wrong, "\n" + "\n".join(sorted(self.wrong))
        assert self.occurred >= set(self.differences), f"these differences did not occur: {set(self.differences) - self.occurred}"


def unschedulable_pod(scene, check):
    pod = scene.create("Pod", "unschedulable", spec=scene.pod_spec())
    pod.report(conditions=[condition("PodScheduled", "False", reason="Unschedulable")])
    wait_for("kstatus gives up on the Pod, 15 s after its creation", lambda: check.kstatus(pod.get()) == FAILS, 60, 1)
    check(pod, "no node fits", "a Pod fails only by its phase")
    check(scene.run(pod), "ready after all", MET)


def deployment_rollout(scene, check):
    one = scene.workload("Deployment", "rolling", replicas=2)
    check(one.until_status(replicas=2), "no Pod is ready", WAITS)
    check(scene.start_pods(one).until_status(availableReplicas=1), "one of two Pods is ready", WAITS)
    check(scene.start_pods(one).until_status(availableReplicas=2), "rolled out", MET)
    check(change_image(one).until_status(replicas=3, updatedReplicas=1), "only the old Pods are ready", WAITS)
    check(scene.start_pods(one).until_status(replicas=3, updatedReplicas=2, availableReplicas=2), "one old Pod is left", WAITS)
    check(scene.start_pods(one).until_status(replicas=2, updatedReplicas=2, availableReplicas=2), "updated", MET)


def deployment_scaling(scene, check):
    one = scene.rolled_out("Deployment", "scaled", 1)
    check(one.patch(spec={"replicas": 2}).until_status(replicas=2), "scaled up", WAITS)
    check(scene.start_pods(one).until_status(availableReplicas=2), "the new Pod is ready", MET)
    scene.run(scene.pods_of(one, "Running")[0], ready=False)
    check(one.until_status(availableReplicas=1), "a Pod is no longer ready", WAITS)
    check(one.patch(spec={"replicas": 0}).until_status(replicas=0), "scaled to 0", MET)
    check(one.terminate().until_status(), "terminating", WAITS)


def deployment_deadline(scene, check):
    one = scene.workload("Deployment", "late", replicas=1, progressDeadlineSeconds=1)
    check(one.until_condition("Progressing", reason="ProgressDeadlineExceeded"), "the deadline is exceeded", FAILS)
    check(scene.start_pods(one).until_condition("Progressing", reason="NewReplicaSetAvailable"), "ready after the deadline", MET)
    change_image(one).until_condition("Progressing", reason="ProgressDeadlineExceeded").until_condition("Available")
    check(one, "available, but the update exceeded the deadline", FAILS)
    check(one.terminate().until_status(), "terminating after the deadline", WAITS)


def deployment_strategies(scene, check):
    one = scene.workload("Deployment", "tolerant", replicas=2, strategy={"rollingUpdate": {"maxUnavailable": 1}})
    check(scene.start_pods(one).until_condition("Available"), "Available with one of two Pods", WAITS)
    one = scene.rolled_out("Deployment", "recreated", 1, strategy={"type": "Recreate"})
    check(change_image(one).until_status(updatedReplicas=1, availableReplicas=0), "the old Pod is gone", WAITS)
    check(scene.start_pods(one).until_status(availableReplicas=1), "recreated", MET)
    check(scene.rolled_out("Deployment", "unlimited", 1, progressDeadlineSeconds=2**31 - 1), "no condition Progressing", MET)


def deployment_pause(scene, check):
    one = scene.rolled_out("Deployment", "paused", 1).patch(spec={"paused": True})
    check(one.until_status().until_condition("Progressing", reason="DeploymentPaused"), "paused", WAITS)
    check(change_image(one).until_status(updatedReplicas=0), "changed while paused", WAITS)


def statefulset_rollout(scene, check):
    one = scene.workload("StatefulSet", "rolling", replicas=2)
    check(one.until_status(replicas=1), "the first Pod is not ready", WAITS)
    check(scene.start_pods(one).until_status(replicas=2, readyReplicas=1), "the second Pod is not ready", WAITS)
    check(scene.start_pods(one).until_status(readyReplicas=2), "rolled out", MET)
    check(change_image(one).until_status(replicas=2, updatedReplicas=1, readyReplicas=1), "one Pod is replaced", WAITS)
    check(scene.start_pods(one).until_status(replicas=2, updatedReplicas=2, readyReplicas=1), "both Pods are replaced", WAITS)
    check(scene.start_pods(one).until_status(readyReplicas=2, currentReplicas=2), "updated", MET)


def statefulset_without_partition(scene, check):
    """The API server adds `partition: 0` only if the strategy has no type. Without a partition kstatus compares revisions."""
    def updated(body):
        for pod in scene.current_pods(one, "Pending"):
            scene.run(pod)
        return body["status"]["currentRevision"] == body["status"]["updateRevision"] and body["status"].get("readyReplicas") == 2

    one = scene.rolled_out("StatefulSet", "revised", updateStrategy={"type": "RollingUpdate"})
    check(one, "rolled out", MET)
    # Without a partition the controller sometimes creates a Pod of the old revision again, so the number of steps varies.
    check(change_image(one).until_status(replicas=2, readyReplicas=1), "one Pod is replaced", WAITS)
    check(one.until("is updated", updated), "updated", MET)


def statefulset_partition(scene, check):
    one = scene.rolled_out("StatefulSet", "canary", updateStrategy={"rollingUpdate": {"partition": 5}})
    check(change_image(one).until_status(updatedReplicas=0, readyReplicas=2), "the partition excludes all Pods", MET)
    one.patch(spec={"updateStrategy": {"rollingUpdate": {"partition": 1}}})
    check(one.until_status(replicas=2, updatedReplicas=1, readyReplicas=1), "the Pod of the partition is not ready", WAITS)
    check(scene.start_pods(one).until_status(updatedReplicas=1, readyReplicas=2), "the partition is updated", MET)


def statefulset_on_delete(scene, check):
    one = scene.workload("StatefulSet", "manual", replicas=2, podManagementPolicy="Parallel", updateStrategy={"type": "OnDelete"})
    check(scene.start_pods(one).until_status(replicas=2, readyReplicas=1), "one of two Pods is ready", "OnDelete needs ready replicas")
    check(scene.start_pods(one).until_status(readyReplicas=2), "all Pods are ready", MET)
    check(change_image(one).until_status(updatedReplicas=0), "nobody has deleted the old Pods", MET)


def statefulset_with_terminating_pods(scene, check):
    one = scene.rolled_out("StatefulSet", "lingering", 1, pod={"on_node": True})
    check(change_image(one).until_status(updatedReplicas=0, currentReplicas=0), "the old Pod is terminating and still ready", WAITS)
    one = scene.rolled_out("StatefulSet", "shrinking", 1, pod={"on_node": True})
    check(one.patch(spec={"replicas": 0}).until_status(replicas=1, currentReplicas=0), "scaled to 0, a Pod is left", WAITS)
    scene.object("Pod", "shrinking-0").remove()
    check(one.until_status(replicas=0), "scaled to 0", MET)
    check(one.terminate().until_status(), "terminating", WAITS)


def daemonset_rollout(scene, check):
    one = scene.workload("DaemonSet", "rolling")
    check(one.until_status(currentNumberScheduled=2), "no Pod is ready", WAITS)
    check(scene.start_pods(one).until_status(numberAvailable=1), "one of two Pods is ready", WAITS)
    check(scene.start_pods(one).until_status(numberAvailable=2), "rolled out", MET)
    check(change_image(one).until_status(updatedNumberScheduled=1, numberAvailable=1), "one Pod is replaced", WAITS)
    check(scene.start_pods(one).until_status(updatedNumberScheduled=2, numberAvailable=1), "both Pods are replaced", WAITS)
    check(scene.start_pods(one).until_status(numberAvailable=2), "updated", MET)


def daemonset_variants(scene, check):
    one = scene.workload("DaemonSet", "nowhere", pod={"nodeSelector": {"scene": "none"}})
    check(one.until_status(desiredNumberScheduled=0), "no node fits", MET)
    one = scene.rolled_out("DaemonSet", "manual", updateStrategy={"type": "OnDelete"})
    check(one, "rolled out", MET)
    check(change_image(one).until_status(updatedNumberScheduled=0), "nobody has deleted the old Pods", WAITS)
    one = scene.rolled_out("DaemonSet", "surging", updateStrategy={"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 0}})
    scene.pods_of(change_image(one), "Pending", 2)
    check(one.until_status(), "the old Pods are ready beside the new ones", WAITS)


def replicaset_rollout(scene, check):
    one = scene.workload("ReplicaSet", "plain", replicas=2)
    check(one.until_status(replicas=2), "no Pod is ready", WAITS)
    check(scene.start_pods(one).until_status(availableReplicas=1), "one of two Pods is ready", WAITS)
    check(scene.start_pods(one).until_status(availableReplicas=2), "all Pods are ready", MET)
    check(one.patch(spec={"replicas": 0}).until_status(replicas=0), "scaled to 0", MET)
    check(one.terminate().until_status(), "terminating", WAITS)


def workloads_with_min_ready_seconds(scene, check):
    for kind, expected in (("Deployment", WAITS), ("ReplicaSet", WAITS), ("StatefulSet", MET)):
        one = scene.workload(kind, "warming", replicas=1, minReadySeconds=500)
        check(scene.start_pods(one).until_status(readyReplicas=1), "ready, but not yet available", expected)
    one = scene.workload("DaemonSet", "warming", minReadySeconds=500)
    check(scene.start_pods(one, 2).until_status(numberReady=2), "ready, but not yet available", WAITS)


def workloads_whose_pods_are_refused(scene, check):
    for kind in ("Deployment", "ReplicaSet"):
        one = scene.workload(kind, "refused", replicas=1, pod={"serviceAccountName": "none"})
        check(one.until_condition("ReplicaFailure"), "the API server refuses its Pods", WAITS)


def pods(scene, check):
    pod = scene.pod("server")
    check(pod, "pending", WAITS)
    check(scene.run(pod, ready=False), "running", WAITS)
    crashing = {"name": "c", "image": "none:1", "imageID": "", "ready": False, "restartCount": 3, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
    check(pod.report(containerStatuses=[crashing]), "in a crash loop", "a Pod fails only by its phase")
    check(scene.run(pod, containerStatuses=None, observedGeneration=1), "ready", MET)
    check(pod.patch(spec={"containers": [{**pod.get()["spec"]["containers"][0], "image": "none:2"}]}), "the kubelet has not seen the new image", WAITS)
    check(scene.run(scene.pod("leaving")).terminate(), "terminating and still ready", WAITS)


def ended_pods(scene, check):
    for phase in ("Succeeded", "Failed"):
        pod = scene.pod(phase.lower())
        check(pod, "pending", WAITS)
        check(scene.end(pod, phase), phase, "a Pod that has ended fails")
        check(pod.terminate(), f"{phase} and terminating", WAITS)


def jobs(scene, check):
    job = scene.workload("Job", "load", suspend=True, completions=2)
    check(job.until_condition("Suspended"), "suspended", WAITS)
    check(job.patch(spec={"suspend": False}).until_status(active=1), "running", "a running Job is not ready")
    scene.end(scene.pods_of(job, "Pending")[0], "Succeeded")
    check(job.until_status(succeeded=1, active=1), "one of two completions", "a running Job is not ready")
    scene.end(scene.pods_of(job, "Pending")[0], "Succeeded")
    check(job.until_condition("Complete"), "complete", MET)
    check(job.terminate(), "complete, and terminating before the wait", WAITS)


def failed_job_and_cronjob(scene, check):
    check(scene.ended_job("broken", "Failed"), "failed", FAILS)
    template = {"spec": {"template": {"spec": scene.pod_spec(restartPolicy="Never")}}}
    check(scene.create("CronJob", "nightly", spec={"schedule": "@daily", "suspend": True, "jobTemplate": template}), "exists", "a CronJob is refused")


def service_with_pods(scene, check):
    lacking, labels = "a Service needs an endpoint", {"app": "web"}
    service = scene.create("Service", "web", spec={"selector": labels, "ports": [{"port": 80}]})
    check(service, "no Pod", lacking)
    pod = scene.run(scene.pod("web", labels), ready=False)
    check(scene.until_endpoints(service, (False, False)), "its Pod is not ready", lacking)
    scene.run(pod)
    check(scene.until_endpoints(service, (True, True)), "its Pod is ready", MET)
    pod.terminate()
    check(scene.until_endpoints(service, (False, True)), "its Pod is terminating", lacking)
    scene.run(scene.pod("web-2", labels))
    check(scene.until_endpoints(service, (False, True), (True, True)), "one of two Pods is ready", MET)
    check(service.terminate(), "terminating", WAITS)


def service_variants(scene, check):
    lacking, labels, ports = "a Service needs an endpoint", {"app": "peer"}, [{"port": 80}]
    check(scene.create("Service", "alias", spec={"type": "ExternalName", "externalName": "db.example.com"}), "ExternalName", MET)
    service = scene.create("Service", "peers", spec={"selector": labels, "clusterIP": "None", "publishNotReadyAddresses": True})
    pod = scene.run(scene.pod("peer", labels), ready=False)
    check(scene.until_endpoints(service, (True, False)), "it publishes a Pod that is not ready", lacking)
    scene.run(pod)
    check(scene.until_endpoints(service, (True, True)), "headless, its Pod is ready", MET)
    service = scene.create("Service", "manual", spec={"ports": ports})
    check(service, "no selector and no EndpointSlice", lacking)
    scene.create("EndpointSlice", "outside", {"kubernetes.io/service-name": "manual"}, addressType="IPv4", ports=ports,
                 endpoints=[{"addresses": ["192.0.2.1"]}])
    check(service, "an endpoint without conditions, which means ready", MET)


def volume_claims(scene, check):
    size, modes = {"storage": "1Gi"}, ["ReadWriteOnce"]
    claim = lambda name, **spec: scene.create("PersistentVolumeClaim", name, spec={
        "accessModes": modes, "resources": {"requests": size}, "storageClassName": "", **spec})
    volume = scene.create("PersistentVolume", scene.ns, spec={
        "accessModes": modes, "capacity": size, "csi": {"driver": "example.com", "volumeHandle": "none"},
        "claimRef": {"namespace": scene.ns, "name": "data"}}).until_status(phase="Available")
    check(claim("unbound", selector={"matchLabels": {"scene": "none"}}), "pending", WAITS)
    bound = claim("data", volumeName=volume.name).until_status(phase="Bound")
    check(bound, "bound", MET)
    volume.remove()
    check(bound.until_status(phase="Lost"), "its volume is lost", WAITS)


def types_without_a_namespace(scene, check):
    definition = scene.define("gadgets", "Gadget").until_condition("Established")
    check(definition, "established", MET)
    check(scene.define("gizmos", "Widget").until_condition("NamesAccepted", status="False"), "its kind is taken", FAILS)
    check(definition.terminate().until_condition("Terminating", status="False"), "terminating", WAITS)
    check(scene.nodes[0], "ready", MET)
    check(scene.create("Node", f"{scene.ns}-down").report(conditions=[condition("Ready", "False")]), "not ready", WAITS)
    check(scene.object("Namespace", scene.ns), "active", MET)


def other_types_of_kubernetes(scene, check):
    flags = scene.create("ConfigMap", "flags")
    check(flags, "exists", MET)
    check(flags.terminate(), "terminating", WAITS)
    check(scene.object("ServiceAccount", "default"), "exists", MET)
    budget = scene.create("PodDisruptionBudget", "budget", spec={"minAvailable": 1, "selector": {"matchLabels": {"app": "none"}}})
    check(budget.until_status(), "computed", MET)
    check(scene.create("Ingress", "edge", spec={"defaultBackend": {"service": {"name": "none", "port": {"number": 80}}}}), "no address", MET)


def custom_resources(scene, check, kind):
    ready, stalled, reconciling = condition("Ready"), condition("Stalled"), condition("Reconciling")
    no_sign = "a status needs a positive sign"
    cases = {
        "phase-only": ({"phase": "Anything"}, no_sign),
        "completed": ({"phase": "Completed"}, MET),
        "ready": ({"conditions": [ready]}, MET),
        "not-ready": ({"conditions": [condition("Ready", "False")]}, WAITS),
        "unknown": ({"conditions": [condition("Ready", "Unknown")]}, WAITS),
        "other-condition": ({"conditions": [condition("Synced", "False")]}, no_sign),
        "reconciling": ({"conditions": [ready, reconciling]}, WAITS),
        "reconciled": ({"conditions": [condition("Reconciling", "False"), condition("Stalled", "False")]}, no_sign),
        "stalled": ({"conditions": [ready, stalled]}, FAILS),
        "stalled-first": ({"conditions": [stalled, reconciling]}, FAILS),
        "reconciling-first": ({"conditions": [reconciling, stalled]}, WAITS),
    }
    for name, (status, expected) in cases.items():
        check(scene.create(kind, name, spec={"size": 1}).report(**status), name, expected)


def widgets(scene, check):
    custom_resources(scene, check, "Widget")


def notes(scene, check):
    check(scene.create("Note", "new", spec={"size": 1}), "no status, and no subresource for one", MET)
    custom_resources(scene, check, "Note")


def widget_through_changes(scene, check):
    one = scene.create("Widget", "changing", spec={"size": 1})
    check(one, "no status", "a status subresource needs a status")
    check(one.report(observedGeneration=1, conditions=[condition("Ready")]), "ready", MET)
    check(one.patch(spec={"size": 2}), "ready before the change", WAITS)
    check(one.report(observedGeneration=2, conditions=[condition("Stalled")]), "stalled", FAILS)
    check(one.patch(spec={"size": 3}), "stalled before the change", WAITS)
    check(one.report(observedGeneration=3, conditions=[condition("Ready")]), "ready again", MET)
    check(one.terminate().report(observedGeneration=one.get()["metadata"]["generation"]), "terminating", WAITS)


def widgets_with_generations_in_conditions(scene, check):
    for kind, current in (("Ready", MET), ("Stalled", FAILS)):
        one = scene.create("Widget", f"old-{kind.lower()}", spec={"size": 1}).patch(spec={"size": 2})
        old = f"an old {kind} does not count"
        check(one.report(conditions=[condition(kind, observedGeneration=1)]), "the condition is old", old)
        check(one.report(observedGeneration=2), "only the condition is old", old)
        check(one.report(observedGeneration=1, conditions=[condition(kind, observedGeneration=2)]), "only the status is old", WAITS)
        check(one.report(observedGeneration=2), "both are current", current)


SCENARIOS = (
    unschedulable_pod, deployment_deadline, jobs, deployment_rollout, statefulset_rollout, statefulset_without_partition, daemonset_rollout,
    types_without_a_namespace, service_with_pods, widgets, notes, deployment_scaling, deployment_strategies, deployment_pause,
    statefulset_partition, statefulset_on_delete, statefulset_with_terminating_pods, daemonset_variants, replicaset_rollout,
    workloads_with_min_ready_seconds, workloads_whose_pods_are_refused, pods, ended_pods, failed_job_and_cronjob, service_variants,
    volume_claims, other_types_of_kubernetes, widget_through_changes, widgets_with_generations_in_conditions)


@pytest.mark.long
@pytest.mark.waits
def test_readiness_agrees_with_kstatus_in_every_stage(world):
    with new_scene(world) as scene:
        check = Comparison(scene, DIFFERENCES)
        in_parallel(check.play, SCENARIOS)
        check.conclude()
        assert len(set(check.stages)) >= 60
        assert set(check.rollouts) == {MET, WAITS, FAILS, REFUSED}, "kubectl gave each of its answers"


@pytest.mark.alone
def test_nothing_is_ready_before_its_controller_has_seen_the_change(world):
    """Pauses the controller manager. Otherwise these stages last a few milliseconds."""
    control = lambda verb: world.run(world.cluster, verb, "controller-manager", "--dir", str(world.cluster_dir))
    unseen, replaced = DIFFERENCES_BEFORE_CONTROLLERS_ACT
    with new_scene(world) as scene:
        check = Comparison(scene, DIFFERENCES_BEFORE_CONTROLLERS_ACT)
        late = scene.workload("Deployment", "late", replicas=1, progressDeadlineSeconds=1)
        changed = in_parallel(lambda kind: scene.rolled_out(kind, "changed"), ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"))
        scene.rolled_out("StatefulSet", "db", 1)
        late.until_condition("Progressing", reason="ProgressDeadlineExceeded")
        control("pause")
        try:
            stages = [
                *((change_image(one), "changed", WAITS) for one in changed),
                (change_image(late), "changed after it exceeded the deadline", WAITS),
                *((scene.workload(kind, "new", replicas=1), "new", WAITS) for kind in ("Deployment", "StatefulSet", "ReplicaSet")),
                (scene.workload("DaemonSet", "new"), "new", WAITS),
                (scene.workload("Job", "new"), "new", WAITS),
                (scene.workload("Deployment", "empty", replicas=0), "new, without replicas", WAITS),
                *((scene.workload(kind, "empty", replicas=0), "new, without replicas", unseen) for kind in ("StatefulSet", "ReplicaSet")),
                (scene.end(scene.object("Pod", "db-0"), "Failed"), "failed", replaced)]
            in_parallel(lambda stage: check(*stage), stages)
        finally:
            control("resume")
        for kind in ("Deployment", "StatefulSet", "ReplicaSet"):
            check(scene.object(kind, "empty").until_status(), "seen by its controller", MET)
        check(scene.run(scene.pods_of(scene.object("StatefulSet", "db"), "Pending")[0]), "replaced and ready", MET)
        check.conclude()
