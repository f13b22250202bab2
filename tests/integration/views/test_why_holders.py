"""What `kondctl why` advises about the claims that are in the way, and about holders that do not work."""
import json

import pytest
from harness.jobs import job
from harness.kinds import BOOKSHELF, LEASE, ONCE, POOL, RW_LOCK
from harness.pipelines import (
    PREFIX,
    fail,
    failure,
    follower,
    needing,
    plain,
    until_reason,
)
from harness.scenes import leading_programs, scene_in
from harness.teams import ALL
from harness.world import wait_for


@pytest.fixture(scope="module")
def system(cluster):
    with leading_programs(cluster) as name:
        yield name


@pytest.fixture
def scene(system, world):
    with scene_in(world, system) as made:
        yield made


def in_line(scene, body):
    name = body["metadata"]["name"]
    scene.create(body)
    wait_for(f"job {name} has a place", lambda: scene.waiting().get(f"job/{name}", {}).get("place"), every=0.2)


def container(name, **state):
    return {"name": name, "image": "none", "imageID": "", "ready": False, "restartCount": 0, "state": state}


def test_names_the_waiting_writer_and_offers_to_end_no_reader(scene):
    def locking(name, mode):
        return job(name, {PREFIX + "rwlock": "catalog"}, {PREFIX + "mode": mode})

    scene.primitive("catalog", RW_LOCK)
    for name in ("read-1", "read-2"):
        scene.create(locking(name, "Read"))
        scene.runs(name)
    in_line(scene, locking("import", "Write"))
    in_line(scene, locking("read-3", "Read"))
    answer = scene.why("job/read-3", "InUse").says("job/import is ahead")
    assert "place 2 of 2, behind job/import" in answer.text and "job/import" in answer.culprits
    assert answer.effects == ["Changes", "EndsWork"] and "delete job import" in answer.cures[1]["command"]
    assert scene.why("job/import", "InUse").says("not enough to end one holder").cures == []
    scene.cure(answer)
    scene.pod("read-3")


@pytest.mark.parametrize(("kind", "spec", "asked"), [
    pytest.param(LEASE, {}, {}, marks=pytest.mark.long), pytest.param(POOL, {"items": ["a"]}, {}, marks=pytest.mark.long),
    pytest.param(ONCE, {}, {"key": "v1"}, marks=pytest.mark.long), (BOOKSHELF, {}, {})], ids=["lease", "pool", "once", "third-party"])
def test_a_priority_is_the_first_cure_for_every_kind(scene, kind, spec, asked):
    primitive = scene.primitive("it", kind, **spec)
    scene.holds(primitive, "ann", **asked)
    scene.waits(primitive, "bob", priority=7, **asked)
    scene.waits(primitive, "cy", **asked)
    scene.cure(scene.why("holder/cy", "InUse").says('"priority":8'))


def test_offers_no_priority_that_changes_nothing(scene):
    capped, keyed = scene.primitive("capped", maxPriority=0), scene.primitive("keyed", permits=9, perKey={})
    scene.holds(capped, "ann")
    scene.waits(capped, "bob")
    scene.waits(capped, "cy")
    assert scene.why("holder/cy", "InUse").effects == ["OwnersDecision", "EndsWork"]
    for key in ("eu", "us"):
        scene.holds(keyed, f"holds-{key}", key=key)
        scene.waits(keyed, f"waits-{key}", key=key)
    answer = scene.why("holder/waits-us", "InUse")
    assert answer.effects == ["EndsWork"]
    scene.cure(answer)


def test_offers_to_end_no_holder_while_another_need_is_full(scene):
    lock = scene.primitive("lock", LEASE)
    scene.holds(lock, "ann")
    other = scene.holds(scene.q, "bob")
    in_line(scene, needing("both", "semaphore/q, lease/lock"))
    assert scene.why("job/both", "InUse").says("also needs semaphore q, which is full").cures == []
    scene.q.release(other)
    scene.cure(scene.why("job/both", "InUse"))


@pytest.mark.long
def test_finds_the_trouble_of_a_shared_queue_in_other_namespaces(scene, world, system):
    scene.primitive("db", allowedNamespaces=ALL)
    shared = f"semaphore/{scene.ns}/db"
    with scene_in(world, system) as holding, scene_in(world, system) as waiting:
        holding.create(needing("stuck", shared))
        holding.runs("stuck", phase="Pending", containerStatuses=[container("c", waiting={"reason": "ImagePullBackOff"})])
        in_line(waiting, needing("next", shared))
        for asker, target in ((scene, "semaphore/db"), (scene, ""), (waiting, ""), (waiting, "job/next")):
            answer = asker.why(target, "PodNotRunning").says("ImagePullBackOff")
        waiting.cure(answer, meanwhile=holding.confirm_deletions)
        waiting.create(needing("huge", f"{shared}=5"))
        scene.why("", "ExceedsLimit").says(f"job/{waiting.ns}/huge")


def test_a_paused_key_goes_on_after_its_owner_has_changed_the_spec(scene):
    tenants = scene.primitive("tenants", perKey={"overrides": [{"key": "eu", "permits": 0}]})
    scene.waits(tenants, "ann", key="eu")
    answer = scene.why("holder/ann", "KeyPaused").says("No holder is in its way")
    assert answer.effects == ["OwnersDecision"]
    scene.cure(answer, edit="s/permits: 0/permits: 1/")


@pytest.mark.long
def test_a_failed_run_of_a_cronjob_is_repeated_from_its_template(scene):
    template = {"spec": plain("")["spec"]}
    scene.world.api.request("POST", f"/apis/batch/v1/namespaces/{scene.ns}/cronjobs",
                            {"metadata": {"name": "load"}, "spec": {"schedule": "0 0 1 1 *", "suspend": True, "jobTemplate": template}})
    scene.world.kubectl("create", "job", "load-1", "--from=cronjob/load", "-n", scene.ns)
    scene.create(follower("report", "cronjob/load@1h", on_failure="Wait"))
    fail(scene, "load-1")
    until_reason(scene, "report", "DependencyFailed")
    answer = scene.why("job/report", "Failed").says("--from=cronjob/load")
    scene.cure(answer, then=lambda: (scene.succeed("load-1-again"), scene.type_in_shell(answer, answer.cures[1])))


def test_a_priority_that_preempts_is_marked(scene):
    lock = scene.primitive("lock", LEASE, preemptionPolicy="PreemptLowerPriority")
    held = scene.holds(lock, "ann")
    scene.waits(lock, "bob")
    scene.waits(lock, "cy")
    answer = scene.why("holder/cy", "InUse").says("preempts holder/ann")
    assert set(answer.effects) == {"EndsWork"}
    scene.cure(answer, then=lambda: (lock.until(held, "Revoking"), lock.release(held)))


def test_never_offers_to_end_work_that_must_report_its_outcome(scene):
    once = scene.primitive("schema", ONCE)
    scene.create(needing("migrate", "once/schema,key=v1, semaphore/q"))
    own = scene.runs("migrate")
    lock = scene.primitive("lock", LEASE)
    scene.holds(lock, own)
    scene.waits(once, "same-key", key="v1")
    scene.waits(scene.q, "beside")
    scene.waits(lock, "behind-its-pod")
    for waiter in ("same-key", "beside", "behind-its-pod"):
        answer = scene.why(f"holder/{waiter}", "InUse").says("Do not end", "once schema")
        assert "EndsWork" not in answer.effects and "delete" not in answer.text


def test_names_the_failed_job_whose_result_is_awaited(scene):
    scene.primitive("schema", ONCE)
    scene.create(needing("migrate", "once/schema,key=v1"), follower("report", "once/schema=v1"))
    fail(scene, "migrate")
    failure(scene, "migrate")
    answer = scene.why("job/report", "HoldersFailing").says("once schema", "job/migrate", "v1", "kubectl logs job/migrate")
    assert "job/migrate has asked for it, and has failed" in answer.text


@pytest.mark.long
def test_names_a_holder_whose_image_is_missing(scene):
    scene.create(job("holder"))
    scene.pod("holder")
    in_line(scene, job("next"))
    scene.why("job/next", "InUse").says("job/holder may not be working", "is pending")
    scene.runs("holder", phase="Pending", containerStatuses=[container("c", waiting={"reason": "ImagePullBackOff"})])
    scene.cure(scene.why("job/next", "PodNotRunning").says("ImagePullBackOff"))


def test_names_a_holder_whose_service_account_is_missing(scene):
    holder = job("holder")
    holder["spec"]["template"]["spec"]["serviceAccountName"] = "gone"
    scene.create(holder)
    scene.until_event("holder", "Started")
    in_line(scene, job("next"))
    answer = scene.why("job/next", "NoPod").says('serviceaccount "gone" not found')
    assert answer.effects == ["Changes", "EndsWork", "EndsWork"]
    assert scene.why("", "NoPod").cures == answer.cures
    scene.cure(answer, meanwhile=lambda: [scene.end(one) for one in scene.pods("holder")], timeout=90)


@pytest.mark.long
def test_names_a_holder_whose_work_has_ended_beside_a_proxy(scene):
    holder = job("holder")
    holder["spec"]["template"]["spec"]["containers"].append({"name": "istio-proxy", "image": "none"})
    scene.create(holder)
    scene.runs("holder", containerStatuses=[container("c", running={}), container("istio-proxy", running={})])
    scene.create(job("next"))
    until_reason(scene, "next", "Waiting")
    scene.why("job/next", "InUse").says("job/holder has held it for")
    scene.runs("holder", containerStatuses=[container("c", terminated={"exitCode": 0}), container("istio-proxy", running={})])
    scene.cure(scene.why("job/next", "SidecarRunning").says("istio-proxy"))


def test_names_the_foreign_controller_whose_job_still_has_pods(scene):
    scene.create(job("holder", managedBy="example.com/far"))
    scene.until_event("holder", "Started")
    report = lambda **status: scene.api.patch(scene.ns, "jobs", "holder", {"status": status}, "status")
    report(active=1)
    in_line(scene, job("next"))
    scene.api.patch(scene.ns, "jobs", "holder", {"metadata": {"annotations": {PREFIX + "stop": ""}}, "spec": {"suspend": True}})
    wait_for("why names it", lambda: "example.com/far (spec.managedBy) reports that" in scene.kondctl("why", "job/next").stdout, every=0.3)
    scene.create(job("late", annotations={PREFIX + "timeout": "1s"}, managedBy="example.com/far"))
    scene.kondctl("gate", "wait", "--for", "job/late", "--timeout=20s", expect=7)
    report(active=0)
    scene.pod("next")


@pytest.mark.parametrize("kind", ["Job", "Deployment", "StatefulSet"])
def test_names_a_gated_template_with_a_node_name(scene, kind):
    body = job("pinned", {}, suspend=False)
    template = body["spec"]["template"]
    template["spec"]["schedulingGates"] = [{"name": f"semaphore.{PREFIX}q"}]
    if kind != "Job":
        template["metadata"] = {"labels": {"app": "pinned"}}
        del template["spec"]["restartPolicy"]
        body.update(apiVersion="apps/v1", kind=kind, spec={"selector": {"matchLabels": {"app": "pinned"}}, "template": template})
    scene.world.kubectl("create", "-n", scene.ns, "-f", "-", input=json.dumps(body))
    why = lambda: scene.world.kondctl("why", f"{kind}/pinned", "-n", scene.ns, env=scene.env).stdout
    wait_for(why, lambda: "replace nodeName by a nodeSelector" in why(), every=0.3)
