"""What `kondctl why` and `kondctl check` say if the work does not follow its grant. The tests play the kubelet."""
import json
import shlex

import pytest
from harness.credentials import allow, default_token, user
from harness.gated_pods import Pods, gated_pod, pods_account
from harness.imposed import (
    ADMISSION,
    IMPOSED,
    POD_LABEL,
    admission_version,
    enforcing,
    imposing,
    printed_policies,
)
from harness.jobs import job
from harness.kinds import LEASE
from harness.pipelines import PREFIX, follower
from harness.scenes import elected, leading_programs, scene_in
from harness.server_clock import shifted_clock
from harness.world import wait_for

Q = "semaphore.sync.konductor.io/q"


@pytest.fixture(scope="module")
def system(cluster):
    with leading_programs(cluster) as name, cluster.operator("pods", "--allow-unconfined", *elected(name), log_name="pods.log"):
        yield name


@pytest.fixture
def scene(world, system):
    with scene_in(world, system) as one:
        yield one


def later(world, kubeconfig=None):
    """Gives a kubeconfig for which the API server's clock is eleven minutes ahead."""
    return shifted_clock(world, lambda: 11 * 60, kubeconfig)


def checked(scene, name, **options):
    done = scene.world.kondctl("check", "-n", scene.ns, "-o", "json", env=scene.env, **options)
    return [f"{line['status']} {line['message']}" for line in json.loads(done.stdout)["checks"] if line["name"] == name]


def waiting_container(reason):
    return {"phase": "Pending", "containerStatuses": [
        {"name": "c", "image": "none", "imageID": "", "ready": False, "restartCount": 0, "state": {"waiting": {"reason": reason}}}]}


def test_why_offers_a_pending_timeout_that_frees_the_queue(scene):
    scene.create(job("holder"))
    scene.runs("holder", **waiting_container("ErrImageNeverPull"))
    scene.create(job("next"))
    answer = scene.why("job/next", "PodNotRunning").says("ErrImageNeverPull")
    assert "broken" not in answer.text
    scene.type_in_shell(answer, answer.cures[1])
    assert "within its pending-timeout of 10m" in scene.why("job/next", "PodNotRunning").text
    scene.api.patch(scene.ns, "jobs", "holder", {"metadata": {"annotations": {PREFIX + "pending-timeout": "1s"}}})
    wait_for("why says that the Job fails", lambda: "until its Pods are gone: PendingTimedOut" in scene.kondctl("why", "job/holder").stdout, every=0.3)
    wait_for("the next Job starts", lambda: scene.confirm_deletions() or scene.pods("next"), every=0.3)
    scene.why("job/holder", "Failed").says("PendingTimedOut", "ErrImageNeverPull")


def test_why_quotes_the_kubelet_about_a_volume(world, scene):
    scene.create(job("holder"))
    pod = scene.runs("holder", **waiting_container("ContainerCreating"))["metadata"]
    scene.create(job("next"))
    assert "broken" not in scene.why("job/next", "InUse").says("may still wait for its image or a volume").text
    scene.api.create(scene.ns, "events", {
        "metadata": {"name": "mount"}, "type": "Warning", "reason": "FailedMount", "message": 'secret "db" not found', "source": {"component": "kubelet"},
        "involvedObject": {"kind": "Pod", **{key: pod[key] for key in ("namespace", "name", "uid")}}})
    with later(world) as kubeconfig:
        text = scene.kondctl("why", "job/next", kubeconfig=kubeconfig).stdout
    assert 'FailedMount: secret "db" not found' in text and "pending-timeout" in text, text


def test_check_names_the_holders_that_have_started_no_container(world, scene):
    scene.primitive("many", permits=9)
    gated = job("gated", {PREFIX + "semaphore": "many"})
    gated["spec"]["template"]["spec"].update(nodeName=None, schedulingGates=[{"name": "example.com/never"}])
    refused = job("refused", {PREFIX + "semaphore": "many"})
    refused["spec"]["template"]["spec"]["serviceAccountName"] = "gone"
    scene.create(gated, refused, job("foreign", {PREFIX + "semaphore": "many"}, managedBy="example.com/far"),
                 *(job(name, {PREFIX + "semaphore": "many"}) for name in ("stuck", "unready")))
    pods = Pods(world, scene.ns)
    pods.create("bare", "semaphore/many")
    pods.opens("bare")
    scene.pod("gated")
    scene.runs("stuck", **waiting_container("ImagePullBackOff"))
    scene.runs("unready")
    scene.until_event("foreign", "Started")
    wait_for("each Job has its status", lambda: {one["metadata"]["name"] for one in scene.api.list(scene.ns, "jobs")
                                                 if one["status"].get("active")} == {"gated", "stuck", "unready"})
    assert [line.split()[0] for line in checked(scene, "holders")] == ["Passed"]
    with later(world) as kubeconfig:
        lines = sorted(checked(scene, "holders", kubeconfig=kubeconfig))
    assert [line.partition(" holds semaphore many")[0] for line in lines] == [
        f"Warning job {scene.ns}/refused", f"Warning job {scene.ns}/stuck", f"Warning pod {scene.ns}/bare"], lines
    assert "has no Pod" in lines[0] and "ImagePullBackOff" in lines[1], lines

    allow(world, scene.ns, "claims-only", {"verb": "list", "resource": "permits.sync.konductor.io"})
    with later(world, user(world, "claims-only")) as kubeconfig:
        lines = checked(scene, "holders", kubeconfig=kubeconfig)
    assert "NotChecked you may not list pods" in lines and all(line.startswith("NotChecked") for line in lines), lines


def test_why_and_check_name_each_pod_whose_gate_is_gone(world, scene):
    default_token(world, scene.ns)
    rule = "--selector=app=guest", f"--namespace-selector=kubernetes.io/metadata.name={scene.ns}", "--for=semaphore/q"
    pods = Pods(world, scene.ns)
    with pods_account(world), imposing(world, "guests", *rule):
        for name in ("holds", "waits"):
            pod = gated_pod(name)
            pod["metadata"]["labels"] = {"app": "guest"}
            scene.api.create(scene.ns, "pods", pod)
            pods.opens("holds")
        pods.waits("waits", "semaphore")
        scene.api.patch(scene.ns, "pods", "holds", {"metadata": {"annotations": {PREFIX + "opened-at": None, PREFIX + "started": None}}})
        assert not any("did not wait" in line for line in checked(scene, "rules"))
        # This is what remains if a controller removes the gate before `konductor pods` has seen the Pod.
        scene.api.create(scene.ns, "pods", gated_pod("unseen", annotations={IMPOSED + "guests": "semaphore/q"}))
        scene.api.patch(scene.ns, "pods", "unseen", {"metadata": {"labels": {"app": "guest"}}})
        scene.api.patch(scene.ns, "pods", "waits", {"spec": {"schedulingGates": None}})
        lines = checked(scene, "rules")
    assert any(line.startswith(f"Warning guests: pod {scene.ns}/unseen and {scene.ns}/waits did not wait") for line in lines), lines
    text = scene.why("", "RunsWithoutClaim").text
    assert "pod/unseen has not waited" in text and "pod/waits has not waited" in text and "pod/holds" not in text, text


def test_why_explains_a_start_that_a_policy_undoes(world, scene):
    version = admission_version(world)
    put_back = f"[JSONPatch{{op: 'add', path: '/spec/schedulingGates', value: [{{'name': '{Q}'}}]}}]"
    specs = {"MutatingAdmissionPolicyBinding": {"policyName": scene.ns}, "MutatingAdmissionPolicy": {
        "reinvocationPolicy": "Never", "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": put_back}}],
        "matchConstraints": {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": scene.ns}}, "resourceRules": [
            {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["pods"]}]}}}
    pods = Pods(world, scene.ns)
    with enforcing(world, "\n---\n".join(json.dumps({"apiVersion": f"{ADMISSION}/{version}", "kind": kind, "metadata": {"name": scene.ns}, "spec": spec})
                                         for kind, spec in specs.items())):
        pods.create("mover", Q)
        scene.why("pod/mover", "StartRefused").says(f"puts the scheduling gate {Q} back", "only at its creation")


def test_why_prints_the_command_that_stops_a_job_which_is_asked_to_leave(scene):
    lock = scene.primitive("lock", LEASE, preemptionPolicy="PreemptLowerPriority")
    scene.create(job("nightly", {PREFIX + "lease": "lock"}))
    scene.runs("nightly")
    hotfix = scene.waits(lock, "hotfix", priority=10)
    answer = scene.why("holder/hotfix", "RevocationIgnored").says("has asked job/nightly to leave", PREFIX + "stop")
    scene.cure(answer)
    lock.until(hotfix, "Granted")


def test_why_advises_on_the_job_that_the_user_asks_about(scene):
    scene.create(follower("alpha", "job/absent"), follower("omega", "job/absent"))
    for name in ("alpha", "omega"):
        scene.why(f"job/{name}", "NotFound")
    for name in ("alpha", "omega"):
        scene.why(f"job/{name}", "NotFound").says(f"kubectl edit job {name} ")


def test_why_follows_the_active_deadline_of_a_job_whose_pod_is_gated(scene):
    scene.holds(scene.q, "ann")
    body = job("work", {}, suspend=False, activeDeadlineSeconds=3600)
    body["spec"]["template"]["spec"].update(nodeName=None, schedulingGates=[{"name": Q}])
    scene.create(body)
    name = scene.pod("work")["metadata"]["name"]
    Pods(scene.world, scene.ns).has_event(name, "Waiting")
    assert "job/work has 59m left of its activeDeadlineSeconds of 1h" in scene.why("job/work", "InUse").text
    scene.api.patch(scene.ns, "jobs", "work", {"spec": {"activeDeadlineSeconds": 1}})
    scene.why("job/work", "Failed").says(f"The time ran out in the queue: pod/{name}")


def test_why_offers_a_rule_if_the_label_gates_a_pod_that_never_finishes(world, scene):
    template = gated_pod("", Q, restartPolicy="Always")
    template["metadata"] = {"labels": {"app": "assistant", POD_LABEL: "semaphore.q"}}
    world.kubectl("create", "-n", scene.ns, "-f", "-", input=json.dumps({
        "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "assistant"},
        "spec": {"selector": {"matchLabels": {"app": "assistant"}}, "template": {key: template[key] for key in ("metadata", "spec")}}}))
    pods = Pods(world, scene.ns)
    wait_for("the assistant holds the permit", lambda: pods.holders())
    pods.create("task", Q)
    answer = scene.why("pod/task", "HeldByReplicas").says(f"pod/assistant-0 claims semaphore q because of its label {POD_LABEL}=semaphore.q")
    program, verb, *flags = shlex.split(answer.cause["cures"][0]["command"])
    assert (program, verb) == ("konductor", "manifests") and "controller-revision-hash" in printed_policies(world, *flags)
    assert "controller-revision-hash" in scene.api.get(scene.ns, "pods", "assistant-0")["metadata"]["labels"]
