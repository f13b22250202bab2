"""Waiting Jobs beside the habits of Kubernetes, of other controllers and of people."""
from __future__ import annotations

import contextlib
import json

import pytest
from harness.jobs import (
    LABEL,
    Jobs,
    Object,
    cron_job,
    job,
    policies,
    restored,
    starting_jobs,
)
from harness.kinds import LEASE, RATE_LIMIT, barrier, semaphore
from harness.pipelines import PREFIX, failure, needing, until_reason
from harness.pods import pod_exists
from harness.world import World, wait_for

WAIT = {PREFIX + "wait": "true"}


def test_a_pod_that_holds_is_replaced_only_after_it_has_ended(world: World) -> None:
    with starting_jobs(world, permits=2) as jobs:
        jobs.create(job("held", backoffLimit=3), job("as-usual", annotations={PREFIX + "pod-replacement-policy": "TerminatingOrFailed"}))
        jobs.pod("as-usual")
        world.api.delete(jobs.ns, "pods", jobs.pod("held")["metadata"]["name"])
        policy = lambda name: world.api.get(jobs.ns, "jobs", name)["spec"]["podReplacementPolicy"]
        assert (policy("held"), policy("as-usual")) == ("Failed", "TerminatingOrFailed")
        wait_for("the Job controller waits for the Pod", lambda: world.api.get(jobs.ns, "jobs", "held")["status"].get("terminating") == 1)
        assert len(jobs.pods("held")) == 1


def test_any_label_makes_a_job_take_what_it_lists(world: World) -> None:
    with starting_jobs(world) as jobs:
        world.api.create(jobs.ns, "semaphores", semaphore("other", 1))
        jobs.create(job("a", annotations={PREFIX + "for": "semaphore/other"}))
        jobs.pod("a")
        assert sorted(one["spec"]["semaphore"] for one in world.api.list(jobs.ns, "permits")) == ["other", "q"]


def test_a_job_with_a_timeout_of_zero_starts_now_or_fails(world: World) -> None:
    with starting_jobs(world) as jobs:
        for kind, name, spec in ((LEASE, "l", {"preemptionPolicy": "PreemptLowerPriority"}), (RATE_LIMIT, "r", {"limit": 1, "per": "1h"})):
            world.api.create(jobs.ns, kind.plural, kind.primitive(name, **spec))
        world.api.create(jobs.ns, "barriers", barrier("b", 1))
        world.api.create(jobs.ns, "barriers", barrier("two", 2))
        jobs.create(needing("free", "semaphore/q, lease/l, ratelimit/r, barrier/b", timeout="0s"))
        jobs.pod("free")
        blocked = {"full": "semaphore/q", "held": "lease/l", "used-up": "ratelimit/r", "alone": "barrier/two", "absent": "window/none"}
        jobs.create(*(needing(name, item, timeout="0s", priority="9") for name, item in blocked.items()))
        assert {failure(jobs, name)["reason"] for name in blocked} == {"WaitTimedOut"}
        assert not [one for one in jobs.events("free") if "RevocationIgnored" in one]


def test_parallelism_cannot_be_raised_beyond_the_permits(world: World) -> None:
    with starting_jobs(world, permits=4) as jobs:
        jobs.create(job("label", annotations={PREFIX + "permits": "pods"}), job("list", WAIT, {PREFIX + "for": "semaphore/q=pods"}))
        for name in ("label", "list"):
            jobs.pod(name)
            status, said = world.api.patch(jobs.ns, "jobs", name, {"spec": {"parallelism": 6}}, expect_ok=False)
            assert status == 403 and "cannot be raised" in said["message"], said
        jobs.create(job("elastic", annotations={PREFIX + "permits": "pods"}, completionMode="Indexed", parallelism=9, completions=2))
        jobs.pod("elastic")
        for size in (9, 3):
            status, said = world.api.patch(jobs.ns, "jobs", "elastic", {"spec": {"parallelism": size, "completions": size}}, expect_ok=False)
            assert status == 403 and "spec.completions cannot be raised" in said["message"], said
        world.api.patch(jobs.ns, "jobs", "elastic", {"spec": {"parallelism": 1, "completions": 1}})


@pytest.mark.long
def test_priorities_order_the_jobs_and_can_be_changed(world: World) -> None:
    with starting_jobs(world) as jobs:
        jobs.create(job("first"))
        jobs.pod("first")
        for name, notes in (("usual", {}), ("raised", {}), ("lowered", {PREFIX + "priority": "200"}), ("high", {PREFIX + "priority": "100"})):
            jobs.create(job(name, annotations=notes))
            until_reason(jobs, name, "Waiting: semaphore q")
        for name, priority in (("raised", "150"), ("lowered", None)):
            world.api.patch(jobs.ns, "jobs", name, {"metadata": {"annotations": {PREFIX + "priority": priority}}})
        priorities = lambda: sorted(one["spec"].get("priority", 0) for one in world.api.list(jobs.ns, "permits"))
        wait_for("the claims follow", lambda: priorities() == [0, 0, 0, 100, 150])
        for name in ("first", "raised", "high", "usual", "lowered"):
            jobs.succeed(name)


def test_a_team_at_its_own_limit_does_not_hold_up_another(world: World) -> None:
    with starting_jobs(world, permits=2) as jobs:
        for team in ("team-a", "team-b"):
            world.api.create(jobs.ns, "semaphores", semaphore(team, 1))
        of = lambda team, number: job(f"{team}-{number}", WAIT, {PREFIX + "for": f"semaphore/{team}, semaphore/q"})
        jobs.create(*(of("team-a", number) for number in range(50)))
        for number in range(3):
            jobs.create(of("team-b", number))
            wait_for("the other team starts", lambda number=number: jobs.running() == {f"team-a-{number}", f"team-b-{number}"}, 10)
            for team in ("team-a", "team-b"):
                jobs.succeed(f"{team}-{number}")
        until_reason(jobs, "team-a-49", "it waits behind other Jobs")


@pytest.mark.long
def test_a_job_keeps_no_permit_while_its_window_is_closed(world: World) -> None:
    def window(permits: int) -> None:
        world.api.patch(jobs.ns, "semaphores", "switch", {"spec": {"permits": permits}})

    with starting_jobs(world) as jobs:
        world.api.create(jobs.ns, "semaphores", semaphore("switch", 1))
        world.api.create(jobs.ns, "gates", {"apiVersion": "sync.konductor.io/v1", "kind": "Gate", "metadata": {"name": "window"},
                                            "spec": {"latch": False, "conditions": [{"semaphore": "switch"}]}})
        jobs.create(job("first"))
        jobs.pod("first")
        for body in (job("windowed", {LABEL: "q", PREFIX + "gate": "window"}), job("other")):
            jobs.create(body)
            until_reason(jobs, body["metadata"]["name"], "Waiting: semaphore q")
        window(0)
        until_reason(jobs, "windowed", "gate window")
        for name in ("first", "other"):
            jobs.succeed(name)
        window(1)
        jobs.pod("windowed")


@pytest.mark.long
def test_a_job_starts_soon_after_its_namespace_is_allowed_and_a_typo_is_a_warning(world: World) -> None:
    with starting_jobs(world) as jobs, world.namespace() as shared:
        world.api.create(shared, "semaphores", semaphore("closed", 1))
        jobs.create(job("far", WAIT, {PREFIX + "for": f"semaphore/{shared}/closed"}), job("typo", {LABEL: "qq"}),
                    job("behind-typo", WAIT, {PREFIX + "after": "job/laod"}))
        until_reason(jobs, "typo", "Waiting: ")
        first = wait_for("it asks", lambda: [one for one in world.api.list(jobs.ns, "permits") if "namespace" in one["spec"]])[0]["metadata"]["uid"]
        until_reason(jobs, "typo", "NotFound: ", "there is no semaphore", timeout=45)
        until_reason(jobs, "behind-typo", "NotFound: ", "there is no Job laod")
        until_reason(jobs, "far", "NotAvailable: ")
        wait_for("its first claim was refused", lambda: all(one["metadata"]["uid"] != first for one in world.api.list(jobs.ns, "permits")))
        world.api.patch(shared, "semaphores", "closed", {"spec": {"allowedNamespaces": {"from": "All"}}})
        wait_for("it starts", lambda: jobs.pods("far"), 15)


def on_the_pods(body: Object, **metadata: Object) -> Object:
    body["spec"]["template"]["metadata"] = metadata
    return body


# A manifest, and words of the warning that kubectl prints. Without words it prints none.
HINTS = [
    (job("a"), ""),
    (job("a", {"app": "konductor", "konductor.example.com/team": "a"}), ""),
    (cron_job(on_the_pods(job("a"), labels={LABEL: "q"}), labels={LABEL: "q"}), ""),
    (job("a", WAIT, {PREFIX + key: "0" for key in ("after", "priority", "timeout", "round", "started", "waiting")}), ""),
    (job("a", managedBy="kubernetes.io/job-controller"), ""),
    *((body, "Deleting the Job frees its claims at once") for body in (job("a", managedBy="example.com/a"), cron_job(job("a", managedBy="example.com/a")))),
    (cron_job(job("a", {PREFIX + "lease": "a"}), labels={LABEL: "q"}), f"{LABEL} has no effect where it stands: move it to spec.jobTemplate.metadata.labels"),
    (cron_job(job("a"), annotations={PREFIX + "permits": "2"}), "move it to spec.jobTemplate.metadata.annotations"),
    (cron_job(on_the_pods(job("a", {}), labels={LABEL: "q"})), ""),
    (on_the_pods(job("a", {PREFIX + "lease": "a"}), labels={LABEL: "q"}), "move it to metadata.labels"),
    (job("a", {PREFIX + "lease": "a"}, {LABEL: "q"}), "move it to metadata.labels"),
    (job("a", {LABEL: "q", PREFIX + "priority": "1"}), "move it to metadata.annotations"),
    (job("a", {}, {PREFIX + "priority": "1"}), "has no effect without a label"),
    (job("a", annotations={PREFIX + "permit": "2"}), f"did you mean {PREFIX}permits?"),
    *((job("a", {f"{domain}.io/semaphore": "q"}), f"did you mean {LABEL}?") for domain in ("konductor", "sync.conductor", "sync.konducter")),
    (job("a", {"semiconductor.io/priority": "1", "conductor.io/pool": "a"}), ""),
    (job("a", {PREFIX + "x": "q"}), f"{PREFIX}x. `kondctl explain job` lists all keys"),
    (job("a", {f"semaphore.{PREFIX}db": "true"}, suspend=False), f"did you mean the label {LABEL}: db?"),
    (job("a", {"semaphore.konductor.io": "db"}), f"did you mean the label {LABEL}: NAME?"),
    (cron_job(job("a", {}), labels={f"leases.{PREFIX}db": ""}), f"did you mean the label {PREFIX}lease: db?"),
    (job("a", {LABEL: "q", PREFIX + "x": ""}, {f"semaphore.{PREFIX}permits": "2", PREFIX + "x": ""}), f"did you mean {PREFIX}permits? `kondctl"),
    (job("a", annotations={f"{PREFIX}rea{number}": "" for number in range(200)}), "does not know the key"),
    (job("a", WAIT, {PREFIX + "after": "job/a\nSem/team/db"}), f"sem/team/db in {PREFIX}after takes nothing, so it limits nothing. To take it, move it to {PREFIX}for"),
    (job("a", WAIT, {PREFIX + "after": "semaphore/db=1, lease/a=Available, pool/a:Ready, once/a, gate/a, window/a, lease.coordination.k8s.io/a, job/lease"}), ""),
    (job("a", WAIT, {PREFIX + "for": "lease/a job/x"}), f"move it to {PREFIX}after"),
    (job("a", WAIT, {PREFIX + "for": f"RWLocks/a,read sem.{PREFIX}team/b=2,key=job/x\nklease/c"}), ""),
]


def warnings(world: World, ns: str, body: Object) -> str:
    return world.kubectl("-n", ns, "apply", "--dry-run=server", "-f", "-", input=json.dumps(body)).stderr


def test_kubectl_warns_of_a_job_that_would_not_wait_as_meant(world: World, ns: str) -> None:
    with contextlib.ExitStack() as installed:
        wait_for("it warns", lambda: "konductor jobs is not installed" in warnings(world, ns, job("a")))
        assert warnings(world, ns, job("a", {})) == ""
        installed.enter_context(policies(world))
        wait_for("it no longer warns", lambda: warnings(world, ns, job("a")) == "")
        for body, words in HINTS:
            said = warnings(world, ns, body)
            assert words in said and said.count("Warning") == bool(words), (body["metadata"], said)


def test_a_restored_job_that_kueue_starts_has_a_warning(world: World) -> None:
    with world.operator("jobs", log_name="jobs.log"), world.namespace() as ns:
        pod_exists(world, ns)
        jobs = Jobs(world, ns)
        jobs.create(restored(job("a", {LABEL: "q", "kueue.x-k8s.io/queue-name": "default"})))
        jobs.until_event("a", "ManagedByKueue: ")


def test_events_name_the_spellings_that_limit_nothing(world: World) -> None:
    with starting_jobs(world) as jobs:
        jobs.create(job("after", WAIT, {PREFIX + "after": "semaphore/q"}), job("like-a-gate", {f"semaphore.{PREFIX}q": "true"}))
        jobs.until_event("after", "NothingTaken: ")
        jobs.pod("after")
        until_reason(jobs, "like-a-gate", "InvalidRequest: ", f"write {LABEL}: q")
