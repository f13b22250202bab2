"""Ways to be stuck while the operator and `konductor jobs` run, and what `kondctl why` says of each."""
import re

import pytest
from harness.controllers import JobSet
from harness.credentials import allow, until_access, user
from harness.gates import gate, shown
from harness.jobs import LABEL, NODE, job
from harness.kinds import BOOKSHELF, LEASE, barrier
from harness.pipelines import PREFIX, fail, follower, plain, until_reason
from harness.pods import pod
from harness.primitive import Primitive
from harness.requests_seen import requests_seen
from harness.scenes import (
    ASCII_ESCAPES,
    CONTROLS,
    ESCAPES,
    MARKUP,
    ageless,
    leading_programs,
    scene_in,
)
from harness.teams import ALL
from harness.toys import attendee, meeting
from harness.workloads import install, uninstall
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
    scene.create(body)
    until_reason(scene, body["metadata"]["name"], "Waiting")


@pytest.mark.main
def test_follows_the_chain_of_the_manual_to_its_end(scene):
    db = scene.primitive("db", permits=2)
    scene.create(job("backup", {LABEL: "db"}), plain("extract"))
    scene.pod("backup")
    scene.succeed("extract")
    scene.holds(db, scene.running_pod("fix-7"))
    scene.waits(db, "first")
    scene.waits(db, "second")
    in_line(scene, job("load", {LABEL: "db"}))
    scene.waits(db, "last")
    scene.api.create(scene.ns, "gates", gate("loaded", {"job": "extract"}, {"job": "load"}))
    scene.create(job("report", {PREFIX + "gate": "loaded"}))
    until_reason(scene, "report", "Waiting")
    shown(scene.world, scene.ns, "loaded", met="1/2")

    answer = scene.why("job/report", "InUse").says("nothing is broken", "semaphore db")
    assert ageless(answer.text).splitlines()[:4] == [
        "job/report waits for AGE",
        "└─ gate loaded: 1 of 2 met",
        "   └─ job/load waits for AGE: place 3 of 4",
        "      └─ semaphore db: 2 of 2 in use, held by job/backup (AGE) and pod/fix-7 (AGE)"]
    assert answer.json["object"] == {"id": f"job/{scene.ns}/report", "type": "job", "namespace": scene.ns, "name": "report"}
    assert answer.json["waits"] and answer.json["hidden"] == [] and answer.reasons == ["InUse"]
    for words in (("job", "report"), ("report",), ("jobs.batch/report",)):
        assert ageless(scene.kondctl("why", *words).stdout) == ageless(answer.text)
    assert not scene.why("job/backup", None).json["waits"]


def test_answers_for_a_claim_and_a_primitive(scene):
    db = scene.primitive("db")
    scene.holds(db, "ann")
    claim = scene.waits(db, "bob")
    for target in (f"permit/{claim}", f"semaphore/{scene.ns}/db"):
        answer = scene.why(target, "InUse")
        assert "semaphore db: 1 of 1 in use, held by holder/ann" in answer.text
    scene.world.kondctl(*answer.command()[1:], check=True)
    db.until(claim, "Granted")


def test_names_a_failed_dependency(scene):
    scene.create(plain("load"), follower("patient", "job/load", on_failure="Wait"), follower("report", "job/load"))
    until_reason(scene, "report", "Waiting")
    scene.why("job/patient", "InProgress").says("job/load")
    fail(scene, "load")
    assert "job/load" in scene.why("job/patient", "Failed").says("backoff limit").culprits
    scene.why("job/report", "Failed").says("load")


def test_names_what_does_not_exist(scene):
    scene.create(job("typo", {LABEL: "qq"}), follower("report", "job/laod"))
    scene.why("job/typo", "NotFound").says("semaphore qq")
    scene.why("job/report", "NotFound").says("job/laod")
    scene.claim(Primitive(scene.world, scene.ns, LEASE, "none"), scene.running_pod("web"), "")
    scene.why("pod/web", "NotFound").says("lease none")


def test_names_labels_that_no_job_has(scene):
    scene.api.create(scene.ns, "gates", gate("shards", {"object": {"group": "batch", "kind": "Job", "selector": "app=shrad"}, "condition": {"type": "Complete"}}))
    scene.why("gate/shards", "NotFound").says("app=shrad")


@pytest.mark.long  # a Pod counts as stuck 10 s after its grace period
def test_names_the_pod_that_keeps_the_claim_of_a_deleted_job(scene):
    scene.create(job("backup"))
    left = scene.pod("backup")["metadata"]["name"]
    in_line(scene, job("load"))
    scene.world.kubectl("delete", "job", "backup", "-n", scene.ns, "--cascade=orphan")
    answer = scene.why("job/load", "Orphaned").says(left)
    scene.world.kubectl(*answer.command()[1:], "--wait=false", "--grace-period=1")  # no kubelet confirms the end
    scene.why("job/load", "PodTerminating").says(left, NODE)


def test_release_says_that_it_does_not_stop_a_job(scene):
    scene.create(job("backup"))
    scene.pod("backup")
    (claim,) = scene.api.list(scene.ns, "permits")
    assert "does not stop job/backup" in scene.kondctl("semaphore", "release", "q", "--claim", claim["metadata"]["name"]).stderr
    scene.why("job/backup", "RunsWithoutClaim")


def test_names_a_right_that_the_operator_lacks(scene):
    scene.create(follower("report", "deployment/api"))
    scene.why("job/report", "Forbidden").says("deployment/api", "resources: [deployments]", "ClusterRole")


def test_names_the_type_that_was_asked_for_if_the_viewer_may_read_nothing(scene):
    scene.create(job("parked", {}))
    said = scene.kondctl("why", "job/parked", kubeconfig=user(scene.world, "nobody"), expect=5).stderr
    assert "jobs" in said and f"kubectl create rolebinding -n {scene.ns} view-nobody --clusterrole=view --user=nobody" in said


def test_names_a_right_that_the_viewer_lacks(scene):
    name = f"viewer-{scene.ns}"
    viewer = user(scene.world, name)
    scene.holds(scene.primitive("db"), "ann")
    in_line(scene, job("load", {LABEL: "db"}))
    allow(scene.world, scene.ns, name, {"verb": "get,list", "resource": "jobs.batch,permits.sync.konductor.io"})
    answer = scene.why("job/load", "Hidden", kubeconfig=viewer).says("semaphores")
    assert "semaphores" in " ".join(answer.json["hidden"]) and "NotFound" not in answer.reasons

    scene.world.kubectl("create", "rolebinding", "views", "-n", scene.ns, "--clusterrole=view", f"--user={name}")
    until_access(scene.world, scene.ns, name, "list", "permits.sync.konductor.io")
    assert scene.why("job/load", "InUse", kubeconfig=viewer).json["hidden"] == [], "the role view is enough"


@pytest.mark.main
def test_names_all_in_a_deadlock_of_two_pods(scene):
    a, b = scene.primitive("a", LEASE), scene.primitive("b")
    one, two = scene.running_pod("one"), scene.running_pod("two")
    scene.holds(a, one)
    scene.holds(b, two)
    scene.waits(b, one)
    scene.why("pod/one", "InUse")
    scene.waits(a, two)
    scene.waits(b, scene.running_pod("behind"))
    for target in ("leases.sync.konductor.io/a", "pods./behind"):
        answer = scene.why(target, "Deadlock").says("pod/one", "pod/two")
        assert {"pod/one", "pod/two"} <= answer.culprits and "pod/behind" not in answer.culprits
    assert {"pod/one", "pod/two"} <= {name for name, item in scene.waiting().items() if item["deadlocked"]}
    assert answer.command()[:3] == ["kubectl", "delete", "pod"]
    scene.world.kubectl(*answer.command()[1:], "--force")  # no kubelet confirms the end
    scene.why("pod/behind", "InUse")


@pytest.mark.parametrize(("wanted", "is_deadlock"), [(1, False), (2, True)])
def test_a_circle_is_a_deadlock_only_if_the_holder_outside_cannot_free_enough(scene, wanted, is_deadlock):
    lock, db = scene.primitive("lock", LEASE), scene.primitive("db", permits=2)
    one, two = scene.running_pod("one"), scene.running_pod("two")
    scene.holds(lock, one)
    scene.holds(db, two)
    outside = scene.holds(db, scene.running_pod("outside"))
    asked = scene.waits(db, one, permits=wanted)
    scene.waits(lock, two)
    answer = scene.why("pod/two", "Deadlock" if is_deadlock else "Circle")
    assert ("Deadlock" in answer.reasons) == is_deadlock
    db.release(outside)
    if is_deadlock:
        assert "pod/outside" not in answer.culprits
        scene.why("pod/two", "Deadlock")
    else:
        assert "kubectl delete pod outside" in answer.text
        db.until(asked, "Granted")


def test_blames_only_the_holder_of_the_same_key(scene):
    db, lock = scene.primitive("db", permits=5, perKey={"permits": 1}), scene.primitive("lock", LEASE)
    scene.holds(db, "oldest", key="us")
    scene.holds(db, "ann", key="eu")
    scene.holds(lock, "bob")
    scene.waits(db, "bob", key="eu")
    before = scene.why("holder/bob", "InUse")
    scene.waits(lock, "ann")
    assert "holder/oldest" not in scene.why("holder/bob", "Deadlock").culprits
    assert "key" in before.says("holder/ann").text


def test_names_jobs_that_are_after_each_other(scene):
    scene.create(follower("a", "job/b"), follower("b", "job/c"), follower("c", "job/a"))
    assert {"job/a", "job/b", "job/c"} <= scene.why("job/a", "Deadlock").says("job/a", "job/b", "job/c").culprits


def test_names_a_job_that_holds_what_its_own_pod_waits_for(scene):
    scene.create(job("twice"))
    own = scene.pod("twice")
    scene.waits(scene.q, own)
    assert scene.why("job/twice", "Deadlock").says("job/twice", own["metadata"]["name"]).json["waits"]


def test_names_a_limit_that_is_paused_or_too_low(scene):
    scene.primitive("off", permits=0)
    scene.create(job("paused", {LABEL: "off"}), job("greedy", annotations={PREFIX + "permits": "3"}))
    scene.why("job/paused", "NotGranting").says("semaphore off")
    scene.why("job/greedy", "ExceedsLimit").says("3")


def test_names_a_job_that_asks_wrongly_or_not_at_all(scene):
    scene.create(job("wrong", annotations={PREFIX + "permits": "two"}), job("misspelled", {PREFIX + "semaphor": "q"}), job("parked", {}))
    scene.why("job/wrong", "InvalidRequest").says(PREFIX + "permits")
    scene.why("job/misspelled", "InvalidRequest").says(PREFIX + "semaphor")
    scene.why("job/parked", "Suspended")


def test_follows_the_chain_into_another_namespace(scene):
    with scene_in(scene.world, scene.system) as home:
        home.holds(home.primitive("shared", allowedNamespaces=ALL), home.running_pod("owner"))
        scene.create(*(job(name, {PREFIX + "wait": "true"}, {PREFIX + "for": f"semaphore/{home.ns}/{wanted}"})
                       for name, wanted in (("guest", "shared"), ("stranger", "q"))))
        answer = scene.why("job/guest", "InUse")
        assert f"semaphore {home.ns}/shared: 1 of 1 in use, held by pod/{home.ns}/owner" in answer.text
        scene.why("job/stranger", "NotAvailable").says(home.ns, "allowedNamespaces")


def test_follows_a_pod_whose_init_container_waits_for_a_gate(scene):
    scene.api.create(scene.ns, "gates", gate("migrated", {"job": "migrate"}))
    init = {"name": "wait", "image": "none", "command": ["kondctl", "gate", "wait", "migrated"]}
    scene.api.create(scene.ns, "pods", pod("web", nodeName=NODE, initContainers=[init]))

    def report(**state):
        status = {"name": "wait", "image": "none", "imageID": "", "ready": False, "restartCount": 0, "state": state}
        scene.api.patch(scene.ns, "pods", "web", {"status": {"initContainerStatuses": [status]}}, "status")

    report(waiting={"reason": "ImagePullBackOff", "message": "no such image"})
    scene.why("pod/web", "PodNotRunning").says("ImagePullBackOff")
    report(waiting=None, running={"startedAt": scene.api.get(scene.ns, "pods", "web")["metadata"]["creationTimestamp"]})
    assert "gate migrated: 0 of 1 met" in scene.why("pod/web", "NotFound").says("job/migrate").text
    assert "pod/web" in scene.waiting()


def test_says_who_is_missing_at_a_barrier(scene):
    scene.api.create(scene.ns, "barriers", barrier("start", 3))
    scene.create(job("early", {PREFIX + "barrier": "start"}))
    until_reason(scene, "early", "Waiting")
    assert "1 of 3" in scene.why("job/early", "InProgress").text


def test_knows_the_kinds_of_a_third_party(scene):
    shelf, db = scene.primitive("atlas", BOOKSHELF), scene.primitive("db")
    scene.holds(shelf, "ann")
    scene.holds(db, "bob")
    loan = scene.waits(shelf, "bob")
    assert re.search(r"bookshelf atlas: .*held by holder/ann", scene.why(f"loan/{loan}", "InUse").text)
    scene.waits(db, "ann")
    scene.why("bookshelf/atlas", "Deadlock").says("holder/ann", "holder/bob")

    scene.api.create(scene.ns, "meetings", meeting("weekly", 2))
    scene.api.create(scene.ns, "attendees", attendee("cy", "weekly"))
    assert "└─ meeting weekly: " in scene.why("holder/cy", "InProgress").text


def test_answers_for_the_owner_of_a_pod(scene):
    db = scene.primitive("db")
    scene.holds(db, "ann")
    labels = {"app": "api"}
    template = {"metadata": {"labels": labels}, "spec": pod("", nodeName=NODE)["spec"]}
    scene.api.create(scene.ns, "deployments", {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "api"},
                                               "spec": {"selector": {"matchLabels": labels}, "template": template}})
    replica = wait_for("it has a Pod", scene.pods)[0]
    scene.waits(db, replica)
    answer = scene.why("deployment/api", "InUse")
    assert answer.json["waits"] and f"pod/{replica['metadata']['name']} waits" in answer.text
    assert "api" in scene.kondctl("why", "deployment/apo", expect=4).stderr.partition("apo")[2]
    scene.api.delete(scene.ns, "deployments", "api")


@pytest.mark.long  # `konductor jobs` takes up to 30 s to find a new type
def test_answers_for_another_type_of_workloads(scene):
    scene.holds(scene.q, "ann")
    install(scene.world, JobSet)
    try:
        JobSet(scene, "train").create().until_in_line()
        assert ageless(scene.why("jobset/train", "InUse").text).startswith("jobset/train waits for AGE: place 1 of 1\n")
        assert "jobset/train" in scene.waiting()
    finally:
        uninstall(scene.world, JobSet)


def test_refuses_what_it_cannot_find_or_tell_apart(scene):
    scene.create(job("q", {}))
    for words, code, said in ((("job/none",), 4, "none"), (("semaphore/none",), 4, "none"), (("permit/none",), 4, "none"),
                              (("none",), 4, "none"), (("q",), 2, "semaphore/q"), (("jbo/q",), 2, "jbo"), ((), 2, "")):
        done = scene.kondctl("why", *words, expect=code)
        print(done.stderr)
        assert done.stdout == "" and done.stderr.startswith("kondctl: ") and said in done.stderr, done


@pytest.mark.long  # the proxy is slow; the role view is enough in a test above
def test_only_reads(scene):
    scene.holds(scene.primitive("db"), "ann")
    in_line(scene, job("load", {LABEL: "db"}))
    with requests_seen(scene.world) as (kubeconfig, seen):
        for words in (("why", "job/load"), ("status", "--waiting"), ("top", "--once")):
            assert "job/load" in scene.kondctl(*words, kubeconfig=kubeconfig).stdout
    assert {method for method, _ in seen} == {"GET"}, seen


def test_holders_keys_and_messages_stay_text(scene):
    db = scene.primitive("db", permits=2, perKey={"permits": 1})
    for number, name in enumerate((MARKUP, ESCAPES, MARKUP + "2", ESCAPES + "2")):
        scene.claim(db, f"h{number}", "Granted" if number < 2 else "Pending", holder=name, key=f"{ASCII_ESCAPES}{number % 2}")
    scene.create(job("odd", annotations={PREFIX + "permits": ASCII_ESCAPES}))
    until_reason(scene, "odd", "InvalidRequest")
    assert not CONTROLS.search(scene.kondctl("why", "job/odd").stdout)
    for words in (("why", "semaphore/db"), ("status", "--waiting"), ("top", "--once")):
        text = scene.kondctl(*words).stdout
        print(text)
        assert MARKUP in text and "2;title" in text and not CONTROLS.search(text), repr(text)
    text = scene.kondctl("why", "permit/db-h3").stdout
    assert "2;title" in text and not CONTROLS.search(text), repr(text)
    for words in (("why", "semaphore/db"), ("status", "--waiting")):
        assert not CONTROLS.search(scene.kondctl(*words, "-o", "json").stdout)
    assert f"holder/{ESCAPES}2" in scene.waiting()
