"""What was stored, built and written against a former release works today."""
from __future__ import annotations

import contextlib
import json
import re
import shutil
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness.client import kondctl
from harness.jobs import LABEL, Jobs, job
from harness.kinds import arrival, phase
from harness.plugin_dirs import folder
from harness.releases import (
    PREVIOUS,
    V0_1_0,
    V0_2_0,
    V0_3_0,
    V0_4_0,
    V0_5_0,
    V0_6_0,
    V0_7_0,
    Release,
    crds_as_before,
    needs_release,
)
from harness.world import BUILD, OTHER_GROUPS, ROOT, Operator, World, wait_for

pytestmark = pytest.mark.main

# COMMIT.jsonl has the objects that this release stored, without managedFields: one JSON text a line. Owners come first, because the
# garbage collector looks at once.
# 0.1.0: a Semaphore with three holders and two waiting claims; Barriers that wait, are open, have failed, and serve in rounds.
# 0.2.0: a Semaphore that two namespaces share; a Lease with a standby; a Barrier in round 7; Gates that remember a deleted Job, are
#        open, and have failed; a running and a waiting Job of `konductor jobs`. The Job controller creates the running Job's Pod.
# 0.3.0: a Semaphore with keys; a Once that is done; a Pool with both items in use; a RateLimit whose burst is used; an RWLock with a
#        reader and a waiting writer; a running Job with an item, and a Job and a Gate that wait for it.
# 0.4.0: a Semaphore whose key has an override; a Once with 110 keys that are done; a Pool that rotates; a RateLimit whose key has used
#        its burst; a Semaphore with a started and a gated Pod.
# 0.5.0: a RateLimit in debt; a Semaphore that remembers the newest work of a key; an expired permit whose Pod runs; a Lease with a
#        running and a waiting Job.
# 0.6.0: two rules, each with a started and a gated Pod: one imposes a Semaphore of another namespace, and one holds until the Pod is
#        ready; a running Job, and a Job with its Gate that waits for the running Job and names a failure.
# 0.7.0: a Window that is closed until 2100, and a waiting Job with a pending timeout; a Window that is closed by hand, with a waiting
#        claim and a gated Pod; a Lease whose holder has confirmed a late grant and whose waiter promises to, both with notes; a Pod
#        that holds a permit with a TTL, and has arrived at a Barrier by its UID.
STORED = ROOT / "tests/integration/stored"
NS, OTHER_NS = "team-a", "team-b"  # of the stored objects; kondctl finds a holder's claim by the namespace's name
# By kind of primitive: the flags of `kondctl KIND create`, and the phase that the operator gives the new object.
PROBES = {"Semaphore": (("--permits", "1"), "Ready"), "Barrier": (("--expected", "1"), "Waiting"),
          "Lease": ((), "Available"), "Gate": (("--for", "job/absent"), "Waiting"),
          "Once": ((), "Idle"), "Pool": (("--item", "x"), "Ready"), "RateLimit": (("--limit", "1"), "Ready"), "RWLock": ((), "Free"),
          "Window": ((), "Open")}
Object = dict[str, Any]
Installation = tuple[Callable[[], Any], dict[str, Any]]  # what applies its manifests, and the options of its operator


def place(one: Object) -> tuple[str, str, str]:
    """Namespace, plural and name."""
    return one["metadata"]["namespace"], one["kind"].lower() + "s", one["metadata"]["name"]


@contextlib.contextmanager
def restored(world: World, commit: str) -> Iterator[list[Object]]:
    """The objects are written into etcd, past the API server: their UIDs, times and ledgers are what that release knew."""
    objects = [json.loads(line) for line in (STORED / f"{commit}.jsonl").read_text().splitlines()]
    namespaces = sorted({one["metadata"]["namespace"] for one in objects})
    world.kubectl("delete", "namespace", *namespaces, "--ignore-not-found")  # waits for those of an earlier test
    try:
        for ns in namespaces:
            world.kubectl("create", "namespace", ns)
        etcd = world.etcd_environment()
        for one in objects:
            ns, plural, name = place(one)
            group = "" if plural in OTHER_GROUPS else "sync.konductor.io/"
            world.run("etcdctl", "put", f"/registry/{group}{plural}/{ns}/{name}", input=json.dumps(one), env=etcd)
        for one in objects:
            if one["kind"] == "Job" and not one["spec"]["suspend"]:
                Jobs(world, NS).pod(one["metadata"]["name"])
        yield objects
    finally:
        world.kubectl("delete", "namespace", *namespaces, "--ignore-not-found", "--wait=false")


@contextlib.contextmanager
def serving(world: World, stored: list[Object], **options: Any) -> Iterator[Operator]:
    """The operator, and beside it `konductor jobs` and `pods` if their workloads are stored."""
    with contextlib.ExitStack() as running:
        operator = running.enter_context(world.operator(**options))
        if any(one["kind"] == "Job" for one in stored):
            running.enter_context(world.operator("jobs", log_name="jobs.log", **options))
        if any(one["kind"] == "Pod" for one in stored):
            running.enter_context(world.operator("pods", "--allow-unconfined", log_name="pods.log", **options))
        yield operator


def lost(before: Any, after: Any) -> Any:
    """What of `before` is not in `after`, or None; a later release may add members, and none that was there may change."""
    if isinstance(before, dict) and isinstance(after, dict):
        return {key: missing for key, value in before.items() if (missing := lost(value, after.get(key))) is not None} or None
    return before if before != after else None


def meaning(one: Object) -> Object:
    """Without the sentences for people, and what each decision writes about itself. A Job's status belongs to Kubernetes.

    A Window's `timeZoneDatabase` describes the machine of the operator.
    """
    ours = {} if one["kind"] == "Job" else one.get("status", {})
    status = {key: value for key, value in ours.items() if key not in ("conditions", "ledger", "message", "stateTime", "timeZoneDatabase")}
    if "results" in status:
        status["results"] = [{key: value for key, value in result.items() if key != "message"} for result in status["results"]]
    metadata = {key: one["metadata"].get(key) for key in ("uid", "annotations", "labels", "ownerReferences")}
    return {"spec": one["spec"], "status": status, **metadata}


def is_whole(world: World, before: list[Object], sign: str) -> None:
    """Once the running operator has decided on a new primitive of each stored kind. These have the name `sign`."""
    for kind in sorted(PROBES.keys() & {one["kind"] for one in before}):
        flags, first_phase = PROBES[kind]
        kondctl(world, NS, kind.lower(), "create", sign, *flags)
        wait_for(f"the operator decides on a {kind}",
                 lambda kind=kind, wanted=first_phase: phase(world.api.get(NS, kind.lower() + "s", sign)) == wanted)
    if any(one["kind"] == "Job" for one in before):
        world.api.create(NS, "jobs", job(sign, {LABEL: sign}))
        Jobs(world, NS).succeed(sign)
    changed = {place(one): missing for one in before if (missing := lost(meaning(one), meaning(world.api.get(*place(one)))))}
    assert not changed, changed


def goes_on_from_0_1_0(world: World) -> None:
    """The running operator serves the stored line, and counts the stored arrivals."""
    permits = lambda: {one["spec"]["holder"]: one for one in world.api.list(NS, "permits")}
    newest = max(one["status"].get("token", 0) for one in permits().values())
    kondctl(world, NS, "semaphore", "release", "api-quota", "--holder", "h1")
    wait_for("the first in line is next", lambda: phase(permits()["w5"]) == "Granted")
    assert permits()["w5"]["status"]["token"] > newest and phase(permits()["w4"]) == "Pending"

    world.api.create(NS, "arrivals", arrival("c", "later", "c"))
    world.api.create(NS, "arrivals", arrival("again", "rounds", "a", round=3))
    opened = lambda name: world.api.get(NS, "barriers", name)["status"]["openedRound"]
    wait_for("the third opens it", lambda: opened("later") == 1)
    wait_for("rounds go on", lambda: opened("rounds") == 3)
    assert "Failed" in kondctl(world, NS, "barrier", "wait", "late", expect=5).stderr


def claims(world: World, plural: str) -> dict[str, Object]:
    """Of both namespaces, by holder."""
    return {one["spec"]["holder"]: one for ns in (NS, OTHER_NS) for one in world.api.list(ns, plural)}


def add_waiting_claim(world: World, ns: str, kind: str, holder: str, **spec: Any) -> None:
    plural = kind.lower() + "s"
    world.api.create(ns, plural, {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": holder},
                                  "spec": {"holder": holder, **spec}})
    wait_for(f"{holder} waits", lambda: phase(world.api.get(ns, plural, holder)) == "Pending")


def is_next(world: World, plural: str, holder: str, after_token: int, before: str) -> None:
    wait_for(f"{holder} is next", lambda: phase(claims(world, plural)[holder]) == "Granted")
    now = claims(world, plural)
    assert now[holder]["status"]["token"] > after_token and phase(now[before]) == "Pending", now


def adopted_token(world: World, ns: str, *words: str) -> int:
    """kondctl finds the stored claim of a holder that acquires again."""
    found = json.loads(kondctl(world, ns, *words, "-o", "json").stdout)
    assert found["adopted"], found
    return found["token"]


def shared_semaphore_goes_on(world: World) -> None:
    assert adopted_token(world, NS, "semaphore", "acquire", "shared", "--holder", "a1") == 315001
    assert adopted_token(world, OTHER_NS, "semaphore", "acquire", f"{NS}/shared", "--holder", "b1") == 338001
    add_waiting_claim(world, OTHER_NS, "Permit", "b3", semaphore="shared", namespace=NS)
    kondctl(world, OTHER_NS, "semaphore", "release", f"{NS}/shared", "--holder", "b1")
    is_next(world, "permits", "b2", after_token=338001, before="b3")
    assert phase(claims(world, "permits")["a1"]) == "Granted"


def lease_goes_on(world: World) -> None:
    assert adopted_token(world, NS, "lease", "acquire", "lead", "--holder", "leader", "--priority", "5") == 322001
    add_waiting_claim(world, NS, "LeaseRequest", "newcomer", lease="lead")
    kondctl(world, NS, "lease", "renew", "lead", "--holder", "leader")
    kondctl(world, NS, "lease", "release", "lead", "--holder", "leader")
    is_next(world, "leaserequests", "standby", after_token=322001, before="newcomer")
    status = lambda: world.api.get(NS, "leases", "lead")["status"]
    wait_for("the Lease names its new holder", lambda: status().get("holder") == "standby")
    assert status()["transitions"] == 1, status()


def round_goes_on(world: World) -> None:
    arrive = "barrier", "arrive", "revisions", "--round", "7", "--participant"
    kondctl(world, NS, *arrive, "x")
    assert len(world.api.list(NS, "arrivals")) == 1, "the stored participant has arrived twice"
    kondctl(world, NS, *arrive, "y", "--wait", "--timeout", "30s")
    assert world.api.get(NS, "barriers", "revisions")["status"]["openedRound"] == 7


def gates_go_on(world: World) -> None:
    """The Job load is deleted: only the Gates know that it was complete."""
    jobs = Jobs(world, NS)
    kondctl(world, NS, "gate", "wait", "open", "--timeout", "30s")
    jobs.create(job("never", {}, suspend=False), job("second-load", {}, suspend=False))
    jobs.succeed("never")
    wait_for("the Job never is complete", lambda: "completionTime" in world.api.get(NS, "jobs", "never")["status"])
    assert phase(world.api.get(NS, "gates", "half")) == "Waiting"
    jobs.succeed("second-load")
    kondctl(world, NS, "gate", "wait", "half", "--timeout", "30s")
    assert "Failed" in kondctl(world, NS, "gate", "wait", "late", expect=7).stderr


def jobs_go_on(world: World) -> None:
    jobs = Jobs(world, NS)
    jobs.create(job("third", {LABEL: "nightly"}))
    wait_for("the third Job waits", lambda: phase(claims(world, "permits").get("job/third", {})) == "Pending")
    ours = lambda: jobs.running() & {"first", "second", "third"}
    held = claims(world, "permits")["job/first"]["status"]
    assert ours() == {"first"} and (held["phase"], held["token"]) == ("Granted", 323001), held
    jobs.succeed("first")
    is_next(world, "permits", "job/second", after_token=323001, before="job/third")
    token = jobs.pod("second")["metadata"]["annotations"]["sync.konductor.io/token"]
    permits = claims(world, "permits")
    assert ours() == {"second"} and int(token) == permits["job/second"]["status"]["token"] and "job/first" not in permits, permits


def goes_on_from_0_2_0(world: World) -> None:
    shared_semaphore_goes_on(world)
    lease_goes_on(world)
    round_goes_on(world)
    gates_go_on(world)
    jobs_go_on(world)


def keys_go_on(world: World) -> None:
    of_a1 = "sync", "--holder", "a1", "--key", "customer-42"
    assert adopted_token(world, NS, "semaphore", "acquire", *of_a1) == 342001
    add_waiting_claim(world, NS, "Permit", "a3", semaphore="sync", key="customer-42")
    kondctl(world, NS, "semaphore", "release", *of_a1)
    is_next(world, "permits", "a2", after_token=342001, before="a3")
    for key, output in (("release-7", ""), ("release-8", "ran\n")):
        assert world.kondctl("-n", NS, "once", "run", "schema", "--key", key, "--", "echo", "ran", check=True).stdout == output


def rwlock_goes_on(world: World) -> None:
    assert adopted_token(world, NS, "rwlock", "acquire", "data", "--read", "--holder", "r1") == 351001
    add_waiting_claim(world, NS, "RWLockClaim", "r2", rwLock="data", mode="Read")
    kondctl(world, NS, "rwlock", "release", "data", "--holder", "r1")
    is_next(world, "rwlockclaims", "w", after_token=351001, before="r2")


def slow_down(world: World, rate: str) -> None:
    """From one unit a day to one a month. Then 1,000 used units take 84 years to come back, so today's date does not matter."""
    world.api.patch(NS, "ratelimits", rate, {"spec": {"per": "744h"}})
    wait_for("the operator has the new period", lambda: world.api.get(NS, "ratelimits", rate)["status"]["observedGeneration"] == 2)


def rate_goes_on(world: World) -> None:
    slow_down(world, "yearly")
    kondctl(world, NS, "ratelimit", "take", "yearly", "--count", "1000", expect=3)


def pool_and_pipeline_go_on(world: World) -> None:
    jobs = Jobs(world, NS)
    assert adopted_token(world, NS, "pool", "acquire", "accounts", "--holder", "p1") == 348001
    assert "second" not in jobs.running()
    jobs.succeed("first")
    kondctl(world, NS, "gate", "wait", "api", "--timeout", "30s")
    assert jobs.pod("second")["metadata"]["annotations"]["sync.konductor.io/item"] == "t2"


def goes_on_from_0_3_0(world: World) -> None:
    keys_go_on(world)
    rwlock_goes_on(world)
    rate_goes_on(world)
    pool_and_pipeline_go_on(world)


def goes_on_from_0_4_0(world: World) -> None:
    of_a2 = "sync", "--holder", "a2", "--key", "big"
    assert adopted_token(world, NS, "semaphore", "acquire", *of_a2) == 525001
    for holder in ("a3", "a4"):
        add_waiting_claim(world, NS, "Permit", holder, semaphore="sync", key="big")
    kondctl(world, NS, "semaphore", "release", *of_a2)
    is_next(world, "permits", "a3", after_token=525001, before="a4")

    for key, output in (("t1", ""), ("t110", ""), ("t111", "ran\n")):
        assert world.kondctl("-n", NS, "once", "run", "tenants", "--key", key, "--", "echo", "ran", check=True).stdout == output
    assert world.kondctl("-n", NS, "pool", "run", "boards", "--", "printenv", "KONDUCTOR_ITEM", check=True).stdout == "b2\n"

    slow_down(world, "hosts")
    for key, code in (("a.example", 3), ("b.example", 0)):
        kondctl(world, NS, "ratelimit", "take", "hosts", "--key", key, "--count", "1000", expect=code)

    second = lambda: world.api.get(NS, "pods", "second")
    assert second()["spec"]["schedulingGates"]
    world.api.end_pod(NS, "first")
    wait_for("the gated Pod starts", lambda: not second()["spec"].get("schedulingGates"))
    assert int(second()["metadata"]["annotations"]["sync.konductor.io/token"]) > 517001


def goes_on_from_0_5_0(world: World) -> None:
    slow_down(world, "tokens")
    kondctl(world, NS, "ratelimit", "take", "tokens", expect=3)

    deploy = lambda created: world.kondctl("-n", NS, "semaphore", "run", "deploy", "--key", "main", "--work-created", created, "--", "true")
    older, newer = deploy("2027-01-02T11:59:00Z"), deploy("2027-01-02T12:01:00Z")
    assert (older.returncode, newer.returncode) == (5, 0) and "newer work" in older.stderr, (older, newer)

    reports_expired = lambda: any((one["type"], one["status"]) == ("HolderExpired", "True")
                                  for one in world.api.get(NS, "semaphores", "api")["status"]["conditions"])
    assert reports_expired()
    world.api.end_pod(NS, "slow")
    wait_for("the condition ends with the Pod", lambda: not reports_expired())

    jobs = Jobs(world, NS)
    assert not jobs.pods("second")
    jobs.succeed("first")
    assert int(jobs.pod("second")["metadata"]["annotations"]["sync.konductor.io/token"]) > 507001


def imposed_limit_continues(world: World, holder: str, waiter: str, status: Object, after_token: int) -> None:
    """The Pod `holder` gets this status, and so frees its permit for the Pod `waiter`."""
    waiting = lambda: world.api.get(NS, "pods", waiter)
    assert waiting()["spec"]["schedulingGates"]
    world.api.patch(NS, "pods", holder, {"status": status}, "status")
    wait_for(f"the gated Pod {waiter} starts", lambda: not waiting()["spec"].get("schedulingGates"))
    assert int(waiting()["metadata"]["annotations"]["sync.konductor.io/token"]) > after_token


def named_failure_applies(world: World) -> None:
    """The Job load may retry a failed Pod, so only the stored `+failOn` can fail the Job report."""
    jobs = Jobs(world, NS)
    failure = lambda name: [one for one in world.api.get(NS, "jobs", name)["status"].get("conditions", [])
                            if (one["type"], one["status"]) == ("Failed", "True")]
    assert not failure("report")
    world.api.end_pod(NS, jobs.pod("load")["metadata"]["name"], "Failed")
    failed, = wait_for("the Job report fails", lambda: failure("report"))
    assert failed["reason"] == "DependencyFailed" and not failure("load") and not jobs.pods("report"), failed


def goes_on_from_0_6_0(world: World) -> None:
    ready = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
    imposed_limit_continues(world, "first", "second", {"phase": "Succeeded"}, after_token=501001)
    imposed_limit_continues(world, "web-1", "web-2", ready, after_token=573001)
    named_failure_applies(world)


def closed_windows_open(world: World) -> None:
    for window in ("freeze", "paused"):
        kondctl(world, NS, "window", "pass", window, expect=3)
    backup = lambda: world.api.get(NS, "pods", "backup")
    assert backup()["spec"]["schedulingGates"] and phase(claims(world, "windowclaims")["deploy"]) == "Pending"
    kondctl(world, NS, "window", "resume", "paused")
    wait_for("the stored claim is granted", lambda: claims(world, "windowclaims")["deploy"]["status"].get("token"))
    wait_for("the gated Pod starts", lambda: not backup()["spec"].get("schedulingGates"))


def pending_timeout_applies(world: World) -> None:
    """The timeout counts from the Job's start, which is now. No kubelet starts its container."""
    night = lambda: world.api.get(NS, "jobs", "night")
    assert night()["spec"]["suspend"] and not Jobs(world, NS).pods("night")
    kondctl(world, NS, "window", "open", "freeze")
    failure, = wait_for("the Job night fails", lambda: [one for one in night()["status"]["conditions"] if one["type"] == "FailureTarget"])
    assert failure["reason"] == "PendingTimedOut", failure
    Jobs(world, NS).kill_pods("night")


def notes_and_promises_apply(world: World) -> None:
    shown = kondctl(world, NS, "lease", "status", "staging").stdout
    assert "demo until 15:00" in shown and "release 7" in shown, shown
    assert adopted_token(world, NS, "lease", "acquire", "staging", "--holder", "ann") == 505001
    add_waiting_claim(world, NS, "LeaseRequest", "newcomer", lease="staging")
    kondctl(world, NS, "lease", "release", "staging", "--holder", "ann")
    is_next(world, "leaserequests", "pipeline", after_token=505001, before="newcomer")
    assert "renewTime" not in claims(world, "leaserequests")["pipeline"]["spec"]
    assert adopted_token(world, NS, "lease", "acquire", "staging", "--holder", "pipeline") > 505001
    assert "renewTime" in claims(world, "leaserequests")["pipeline"]["spec"], "the late grant is not confirmed"


def pod_finds_its_claims(world: World) -> None:
    """The Pod repeats its commands, and its permit keeps the TTL."""
    pod = {"POD_NAME": "worker", "POD_NAMESPACE": NS, "POD_UID": world.api.get(NS, "pods", "worker")["metadata"]["uid"]}
    found = json.loads(kondctl(world, NS, "semaphore", "acquire", "api", "--ttl", "8760h", "-o", "json", env=pod).stdout)
    assert (found["adopted"], found["token"], claims(world, "permits")["worker"]["status"]["ttl"]) == (True, 516001, "8760h"), found
    kondctl(world, NS, "barrier", "arrive", "loaded", env=pod)
    assert len(world.api.list(NS, "arrivals")) == 1, "the stored participant has arrived twice"
    kondctl(world, NS, "barrier", "arrive", "loaded", "--participant", "other", "--wait", "--timeout", "30s")


def goes_on_from_0_7_0(world: World) -> None:
    closed_windows_open(world)
    pending_timeout_applies(world)
    notes_and_promises_apply(world)
    pod_finds_its_claims(world)


GOES_ON = {V0_1_0: goes_on_from_0_1_0, V0_2_0: goes_on_from_0_2_0, V0_3_0: goes_on_from_0_3_0, V0_4_0: goes_on_from_0_4_0,
           V0_5_0: goes_on_from_0_5_0, V0_6_0: goes_on_from_0_6_0, V0_7_0: goes_on_from_0_7_0}


def opens_whole(world: World, commit: str) -> None:
    with restored(world, commit) as before, serving(world, before):
        is_whole(world, before, "new")
        GOES_ON[commit](world)


def test_what_0_1_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_1_0)


def test_what_0_2_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_2_0)


def test_what_0_3_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_3_0)


def test_what_0_4_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_4_0)


def test_what_0_5_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_5_0)


def test_what_0_6_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_6_0)


def test_what_0_7_0_stored_opens_whole(world: World) -> None:
    opens_whole(world, V0_7_0)


def former_and_todays(world: World, release: Release) -> tuple[Installation, Installation]:
    return (release.apply_manifests, {"program": release.konductor, "plugin_dir": release.plugins}), (world.apply_manifests, {})


@needs_release
def test_what_it_stored_is_whole_before_an_upgrade_and_after_the_way_back(world: World) -> None:
    release = Release(world)
    former, todays = former_and_todays(world, release)
    with restored(world, PREVIOUS) as before, crds_as_before(world):
        for sign, (apply, files) in {"at-first": former, "upgraded": todays, "at-last": former}.items():
            apply()
            with serving(world, before, **files):
                is_whole(world, before, sign)


@needs_release
def test_its_plugins_serve_in_todays_operator(world: World) -> None:
    release = Release(world)
    with restored(world, PREVIOUS) as before, crds_as_before(world):
        world.apply_manifests(release.plugins)
        world.wait_until_served()
        with serving(world, before, plugin_dir=release.plugins):
            is_whole(world, before, "new")
            GOES_ON[PREVIOUS](world)


def series(operator: Operator) -> set[tuple[str, ...]]:
    """Each metric's name, followed by the names of its labels."""
    return {(key.partition("{")[0], *sorted(re.findall(r'(\w+)="', key))) for key in operator.metrics()}


@needs_release
def test_its_metrics_have_the_same_names_and_labels(world: World) -> None:
    release = Release(world)
    seen = []
    with crds_as_before(world):
        for apply, files in former_and_todays(world, release):
            apply()
            with restored(world, PREVIOUS) as stored, serving(world, stored, **files) as operator:
                GOES_ON[PREVIOUS](world)
                seen.append(series(operator))
    former, todays = seen
    assert len(former) > 15 and former <= todays, former - todays


def test_a_plugin_that_was_built_with_it_serves(world: World) -> None:
    plugins = folder(world, "released")
    shutil.copy(BUILD / "tests/plugins/released/1.3/minimal.so", plugins)
    (plugins / "minimal.so").chmod(0o644)
    definitions = "hooks.sync.konductor.io", "coats.sync.konductor.io"
    try:
        world.apply_manifests(plugins)
        world.wait_until_served()
        with world.operator(plugin_dir=plugins), world.namespace() as ns:
            def make(kind: str, plural: str, name: str, **spec: Any) -> None:
                world.api.create(ns, plural, {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})

            coat = lambda name: phase(world.api.get(ns, "coats", name))
            make("Hook", "hooks", "h", pegs=1)
            make("Coat", "coats", "first", hook="h", holder="first")
            wait_for("the first is granted", lambda: coat("first") == "Granted")
            make("Coat", "coats", "second", hook="h", holder="second")
            wait_for("the second waits", lambda: coat("second") == "Pending")
            world.api.delete(ns, "coats", "first")
            wait_for("the second is granted", lambda: coat("second") == "Granted")
    finally:
        world.kubectl("delete", "crd", *definitions, "--ignore-not-found", check=False)
        world.apply_manifests()
