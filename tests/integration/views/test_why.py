"""Ways to be stuck while the operator and `konductor jobs` run, and what `kondctl why` says of each, and whether its first cure works."""
import json
import os
import re

import pytest
from harness.controllers import JobSet
from harness.credentials import allow, until_access, user
from harness.gates import gate, shown
from harness.jobs import LABEL, NODE, job, restored
from harness.kinds import BOOKSHELF, LEASE, barrier
from harness.pipelines import PREFIX, fail, failure, follower, plain, until_reason
from harness.pods import pod
from harness.primitive import Primitive
from harness.requests_seen import requests_seen
from harness.scenes import (
    ASCII_ESCAPES,
    CONTROLS,
    ESCAPES,
    MARKUP,
    ageless,
    label,
    leading_programs,
    scene_in,
)
from harness.teams import ALL
from harness.toys import attendee, meeting
from harness.workloads import install, uninstall
from harness.world import BUILD, wait_for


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
    scene.runs("backup")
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

    answer = scene.why("job/report", "InUse").says("semaphore db is in use (2 of 2)", "kubectl logs job/backup")
    assert ageless(answer.text).splitlines()[:4] == [
        "job/report has waited AGE",
        "└─ gate loaded: 1 of 2 met",
        "   └─ job/load has waited AGE: place 3 of 4",
        "      └─ semaphore db: 2 of 2 in use, held by job/backup (AGE) and pod/fix-7 (AGE)"]
    assert answer.json["object"] == {"id": f"job/{scene.ns}/report", "type": "job", "namespace": scene.ns, "name": "report"}
    assert answer.json["waits"] and answer.json["hidden"] == [] and answer.reasons == ["InUse"]
    for words in (("job", "report"), ("report",), ("jobs.batch/report",)):
        assert ageless(scene.kondctl("why", *words).stdout) == ageless(answer.text)
    assert not scene.why("job/backup", None).json["waits"]
    assert answer.effects == ["Changes", "OwnersDecision", "EndsWork"]
    marks = [line.split()[0] for line in answer.text.splitlines()[-4:]]
    assert marks == ["To", "[owner's", "To", "[ends"], answer.text
    scene.cure(answer, "job/load")
    assert scene.waiting()["job/load"]["place"] == 1
    scene.type_in_shell(answer, answer.cures[1])
    scene.pod("load")


def test_answers_for_a_claim_and_a_primitive(scene):
    db = scene.primitive("db")
    scene.holds(db, "ann")
    claim = scene.waits(db, "bob")
    for target in (f"permit/{claim}", f"semaphore/{scene.ns}/db"):
        answer = scene.why(target, "InUse")
        assert "semaphore db: 1 of 1 in use, held by holder/ann" in answer.text
    answer.says("cannot see whether holder/ann is working")
    assert answer.effects == ["OwnersDecision", "EndsWork"], "it is first, so no priority helps"
    scene.cure(answer, "holder/bob")
    db.until(claim, "Granted")
    last = scene.waits(db, "cy")
    answer = scene.why("holder/cy", "InUse")
    scene.type_in_shell(answer, answer.cures[-1])
    db.until(last, "Granted")


@pytest.mark.long
def test_names_a_failed_job_once_with_the_jobs_that_it_stops(scene):
    again = [plain("load"), follower("transform", "job/load"), follower("report", "job/transform")]
    scene.create(*again, follower("patient", "job/load", on_failure="Wait"))
    until_reason(scene, "report", "Waiting")
    scene.why("job/patient", "InProgress").says("job/load")
    fail(scene, "load")
    failure(scene, "report")
    until_reason(scene, "patient", "DependencyFailed")
    for target in ("job/report", "job/patient", ""):
        answer = scene.why(target, "Failed").says("backoff limit")
        assert answer.reasons == ["Failed"] and answer.culprits == {"job/load"}
        assert {label(one) for one in answer.cause["stops"]} == {"job/transform", "job/report", "job/patient"}
        assert answer.text.count("gate reset") == 1, "only the Gate of the Job that still waits"

    def repeat():
        scene.create(*again)
        (reset,) = answer.cures[1:]
        scene.type_in_shell(answer, reset)
        scene.succeed("load")

    scene.cure(answer, "job/patient", then=repeat)
    scene.pod("transform")


def test_names_what_does_not_exist(scene):
    scene.create(job("typo", {LABEL: "qq"}), follower("report", "job/laod"), plain("load"))
    scene.succeed("load")
    scene.cure(scene.why("job/typo", "NotFound").says("semaphore qq"), edit="s/: qq$/: q/")
    scene.cure(scene.why("job/report", "NotFound").says("job/laod", "Did you mean load?"), edit="s,job/laod,job/load,")
    scene.claim(Primitive(scene.world, scene.ns, LEASE, "none"), scene.running_pod("web"), "")
    scene.cure(scene.why("pod/web", "NotFound").says("lease none"))


def test_names_labels_that_no_job_has(scene):
    scene.api.create(scene.ns, "gates", gate("shards", {"object": {"group": "batch", "kind": "Job", "selector": "app=shrad"}, "condition": {"type": "Complete"}}))
    scene.create(job("shard", {"app": "shard"}, suspend=False), job("report", {PREFIX + "gate": "shards"}))
    scene.succeed("shard")
    scene.cure(scene.why("gate/shards", "NotFound").says("app=shrad"), "job/report", edit="s/app=shrad/app=shard/")


@pytest.mark.long
def test_names_the_pod_that_keeps_the_claim_of_a_deleted_job(scene):
    scene.create(job("backup"))
    left = scene.pod("backup")["metadata"]["name"]
    in_line(scene, job("load"))
    scene.world.kubectl("delete", "job", "backup", "-n", scene.ns, "--cascade=orphan")
    scene.cure(scene.why("job/load", "Orphaned").says(left))


@pytest.mark.long  # a Pod counts as stuck 10 s after its grace period, and Kubernetes looks at such Pods every 20 s
def test_names_the_node_on_which_a_holder_does_not_end(scene):
    node, backup = f"lost-{scene.ns}", job("backup")
    scene.api.request("POST", "/api/v1/nodes", {"apiVersion": "v1", "kind": "Node", "metadata": {"name": node}})
    backup["spec"]["template"]["spec"].update(nodeName=node, terminationGracePeriodSeconds=1)
    try:
        scene.create(backup)
        left = scene.pod("backup")["metadata"]["name"]
        in_line(scene, job("load"))
        scene.api.delete(scene.ns, "jobs", "backup")
        answer = scene.why("job/load", "PodTerminating").says(left, node)
        assert answer.effects == ["EndsWork"]
        scene.cure(answer, timeout=90)
    finally:
        scene.api.request("DELETE", f"/api/v1/nodes/{node}")


def test_explains_all_trouble_in_the_namespace(scene):
    assert "no root cause" in scene.why("", None).text
    scene.primitive("off", permits=0)
    scene.holds(scene.q, scene.running_pod("works"))
    scene.create(job("paused", {LABEL: "off"}), follower("later", "job/paused"), restored(job("wrong", annotations={PREFIX + "permits": "two"})),
                 job("parked", {}), plain("unrelated"))
    in_line(scene, job("fine"))
    fail(scene, "unrelated")
    failure(scene, "unrelated")
    until_reason(scene, "later", "Waiting")
    answer = scene.why("", "NotGranting")
    assert answer.reasons == ["NotGranting", "InvalidRequest"] and answer.json["waiting"] == 4, answer.text
    assert "It delays job/paused and job/later." in answer.text
    assert f"semaphore {scene.ns}/off is paused" in scene.kondctl("why", "-A").stdout.lower()
    scene.cure(answer, "job/paused", edit="s/permits: 0/permits: 1/")


def test_tab_completes_the_objects_that_why_takes(scene):
    def offered(*words):
        return scene.world.run(str(BUILD / "bin/kondctl"), "__complete", "--", "--plugin-dir", str(scene.world.plugins), "--kubeconfig",
                               str(scene.world.kubeconfig), "-n", scene.ns, "why", *words).stdout.split()

    scene.create(job("report", {}))
    scene.holds(scene.q, scene.running_pod("web"))
    expected = {("",): ["job/report", "semaphore/q", "pod/web"], ("se",): ["semaphore/q"], ("jobs/r",): ["jobs/report"], ("po", ""): ["web"],
                ("permit/",): ["permit/q-web"], (f"job/{scene.ns}/",): [f"job/{scene.ns}/report"]}
    seen = lambda: {words: offered(*words) for words in expected}
    wait_for(lambda: f"TAB offers the names: {seen()}", lambda: seen() == expected)  # a TAB gives up after 2 s
    assert offered("job/report", "") == []


def test_release_says_that_it_does_not_stop_a_job(scene):
    scene.create(job("backup"))
    scene.pod("backup")
    (claim,) = scene.api.list(scene.ns, "permits")
    assert "does not stop job/backup" in scene.kondctl("semaphore", "release", "q", "--claim", claim["metadata"]["name"]).stderr
    scene.why("job/backup", "RunsWithoutClaim")


@pytest.mark.long  # the operator tries a forbidden list again only after a pause
def test_names_a_right_that_the_operator_lacks(scene):
    template = {"metadata": {"labels": {"app": "api"}}, "spec": pod("")["spec"]}
    scene.api.create(scene.ns, "deployments", {"metadata": {"name": "api"},
                                               "spec": {"replicas": 0, "selector": {"matchLabels": {"app": "api"}}, "template": template}})
    scene.create(follower("report", "deployment/api"))
    answer = scene.why("job/report", "Forbidden").says("deployment/api", "resources: [deployments]", "ClusterRole")
    # An installation binds this role, which has no rule at first.
    scene.world.kubectl("create", "clusterrolebinding", scene.ns, "--clusterrole=konductor-observer", f"--user=views-{os.getpid()}")
    try:
        scene.cure(answer, timeout=90)
    finally:
        scene.world.kubectl("delete", "clusterrolebinding", scene.ns)
        scene.world.kubectl("delete", "clusterrole", answer.cures[0]["command"].split()[3], "--ignore-not-found")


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
    assert answer.effects == ["EndsWork"]
    scene.cure(answer, "pod/behind" if "pod two" in answer.cures[0]["command"] else "pod/two")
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
    if is_deadlock:
        db.release(outside)
        assert "pod/outside" not in answer.culprits
        answer = scene.why("pod/two", "Deadlock")
        scene.cure(answer, "pod/one" if "pod two" in answer.cures[0]["command"] else "pod/two")
    else:
        assert "kubectl delete pod outside" in answer.text and "broken" not in answer.text
        scene.cure(answer, "pod/one")
        db.until(asked, "Granted")


def test_blames_only_the_holder_of_the_same_key(scene):
    db, lock = scene.primitive("db", permits=5, perKey={"permits": 1}), scene.primitive("lock", LEASE)
    scene.holds(db, "oldest", key="us")
    scene.holds(db, "ann", key="eu")
    scene.holds(lock, "bob")
    scene.waits(db, "bob", key="eu")
    before = scene.why("holder/bob", "InUse")
    scene.waits(lock, "ann")
    answer = scene.why("holder/bob", "Deadlock")
    assert "holder/oldest" not in answer.culprits
    assert "key" in before.says("holder/ann").text and before.effects == ["EndsWork"], "a higher limit does not help its key"
    # A process that has lost its waiting claim gives up, and releases what it holds.
    gives_up, held, other = (db, "db-ann", "holder/bob") if "lock-ann" in answer.cures[0]["command"] else (lock, "lock-bob", "holder/ann")
    scene.cure(answer, other, then=lambda: gives_up.release(held))


def test_names_jobs_that_are_after_each_other(scene):
    scene.create(follower("a", "job/b"), follower("b", "job/c"), follower("c", "job/a"))
    answer = scene.why("job/a", "Deadlock").says("job/a", "job/b", "job/c")
    assert {"job/a", "job/b", "job/c"} <= answer.culprits
    scene.cure(answer, edit="s,/after: job/b,/for: semaphore/q,")


def test_names_a_job_that_holds_what_its_own_pod_waits_for(scene):
    scene.create(job("twice"))
    own = scene.pod("twice")
    scene.waits(scene.q, own)
    in_line(scene, job("next"))
    answer = scene.why("job/twice", "Deadlock").says("job/twice", own["metadata"]["name"])
    assert answer.json["waits"]
    scene.cure(answer, "job/next")


def test_names_a_limit_that_is_paused_or_too_low(scene):
    scene.primitive("off", permits=0)
    scene.create(job("paused", {LABEL: "off"}), job("greedy", annotations={PREFIX + "permits": "3"}))
    paused, greedy = scene.why("job/paused", "NotGranting").says("semaphore off"), scene.why("job/greedy", "ExceedsLimit").says("3")
    assert paused.effects[0] == "OwnersDecision" and greedy.effects == ["Changes", "OwnersDecision"]
    scene.cure(paused, edit="s/permits: 0/permits: 1/")
    scene.cure(greedy, edit='s/permits: "3"/permits: "1"/')


def test_names_a_job_that_asks_wrongly_or_not_at_all(scene):
    scene.create(restored(job("wrong", annotations={PREFIX + "permits": "two"})), job("misspelled", {PREFIX + "semaphor": "q"}), job("parked", {}))
    scene.q.edit(permits=3)
    scene.cure(scene.why("job/wrong", "InvalidRequest").says(PREFIX + "permits"), edit='s/permits: two/permits: "2"/')
    scene.cure(scene.why("job/misspelled", "InvalidRequest").says(PREFIX + "semaphor"), edit="s,/semaphor:,/semaphore:,")
    scene.create(follower("patient", "job/parked"))
    scene.why("job/parked", "Suspended")
    scene.cure(scene.why("job/patient", "Suspended"), edit="s/suspend: true/suspend: false/", then=lambda: scene.succeed("parked"))


def test_follows_the_chain_into_another_namespace(scene):
    with scene_in(scene.world, scene.system) as home:
        home.holds(home.primitive("shared", allowedNamespaces=ALL), home.running_pod("owner"))
        scene.create(*(job(name, {PREFIX + "wait": "true"}, {PREFIX + "for": f"semaphore/{home.ns}/{wanted}"})
                       for name, wanted in (("guest", "shared"), ("stranger", "q"))))
        answer = scene.why("job/guest", "InUse")
        assert f"semaphore {home.ns}/shared: 1 of 1 in use, held by pod/{home.ns}/owner" in answer.text
        scene.cure(answer)
        scene.cure(scene.why("job/stranger", "NotAvailable").says(home.ns, "allowedNamespaces"),
                   edit=f"s/^spec:/spec:\\n  allowedNamespaces: {json.dumps(ALL)}/")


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
    scene.create(plain("migration"))
    scene.succeed("migration")
    answer = scene.why("pod/web", "NotFound").says("job/migrate")
    assert "gate migrated: 0 of 1 met" in answer.text
    scene.cure(answer, edit="s/job: migrate$/job: migration/")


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
    answer = scene.why("bookshelf/atlas", "Deadlock").says("holder/ann", "holder/bob")
    gives_up, held, other = (shelf, "atlas-ann", "holder/bob") if "db-ann" in answer.cures[0]["command"] else (db, "db-bob", "holder/ann")
    scene.cure(answer, other, then=lambda: gives_up.release(held))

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
    assert answer.json["waits"] and f"pod/{replica['metadata']['name']} has waited" in answer.text
    scene.cure(answer, f"pod/{replica['metadata']['name']}")
    assert "api" in scene.kondctl("why", "deployment/apo", expect=4).stderr.partition("apo")[2]
    scene.api.delete(scene.ns, "deployments", "api")


@pytest.mark.long  # `konductor jobs` takes up to 30 s to find a new type
def test_answers_for_another_type_of_workloads(scene):
    scene.holds(scene.q, "ann")
    install(scene.world, JobSet)
    try:
        JobSet(scene, "train").create().until_in_line()
        answer = scene.why("jobset/train", "InUse")
        assert ageless(answer.text).startswith("jobset/train has waited AGE: place 1 of 1\n")
        scene.cure(answer)
    finally:
        uninstall(scene.world, JobSet)


def test_refuses_what_it_cannot_find_or_tell_apart(scene):
    scene.create(job("q", {}))
    for words, code, said in ((("job/none",), 4, "none"), (("semaphore/none",), 4, "none"), (("permit/none",), 4, "none"),
                              (("none",), 4, "none"), (("q",), 2, "semaphore/q"), (("jbo/q",), 2, "jbo"), (("",), 2, "empty"),
                              (("job/q", "-A"), 2, "-A")):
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
    scene.create(restored(job("odd", annotations={PREFIX + "permits": ASCII_ESCAPES})))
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
