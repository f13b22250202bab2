"""What the status of an object tells: people by the columns of `kubectl get`, GitOps tools by its conditions."""
import contextlib
import json
import pathlib
import re
import tempfile
from collections.abc import Iterator
from typing import Any

import pytest
from go_program import go_program
from harness import kinds
from harness.argocd import recipe
from harness.checks import condition
from harness.jobs import STOP, job, starting_jobs
from harness.kinds import SEMAPHORE, arrival, barrier, permit, semaphore
from harness.pipelines import fail, follower, plain, reason
from harness.pods import pod, pod_exists
from harness.primitive import Primitive
from harness.world import ROOT, Operator, World, wait_for

HEALTH = ROOT / "tests/integration/health"


def rows(world: World, ns: str, what: str) -> dict[str, dict[str, str]]:
    """The cells of `kubectl get`, by the object's name and the column's title."""
    lines = world.kubectl("get", what, "-n", ns).stdout.splitlines()
    starts = [found.start() for found in re.finditer(r"\S+", lines[0])]
    cut = lambda line: [line[begin:end].strip() for begin, end in zip(starts, [*starts[1:], None])]
    return {cut(line)[0]: dict(zip(cut(lines[0]), cut(line))) for line in lines[1:]}


def patch_status(world: World, ns: str, name: str, status: dict[str, Any]) -> None:
    world.api.patch(ns, "semaphores", name, {"status": status}, "status")


def test_phase_is_not_ready_where_nothing_is_granted(world: World) -> None:
    phase = lambda: rows(world, ns, "semaphores")["q"]["PHASE"]
    with world.namespace() as ns:
        with world.operator():
            world.api.create(ns, "semaphores", semaphore("q", 1))
            wait_for("it serves", lambda: phase() == "Ready")
            patch_status(world, ns, "q", {"ledger": {"lastToken": -5}})
            wait_for("kubectl tells it", lambda: phase() == "LedgerUnreadable")
            assert world.api.get(ns, "semaphores", "q")["status"]["phase"] == "Ready", "programs read it"
            said = world.kondctl("semaphore", "list", "-n", ns, check=True).stdout
            assert "LedgerUnreadable" in said, said
            patch_status(world, ns, "q", {"ledger": None})
            wait_for("it serves again", lambda: phase() == "Ready")
        with world.operator("--withhold-grants=1h"):
            wait_for("kubectl tells it", lambda: phase() == "GrantsWithheld")
            world.api.create(ns, "permits", permit("a", "q"))
            wait_for("who waits is told, too", lambda: rows(world, ns, "permits")["a"]["REASON"] == "GrantsWithheld")
            ready = next(c for c in world.api.get(ns, "semaphores", "q")["status"]["conditions"] if c["type"] == "Ready")
            assert re.match(r"nothing is granted before \d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ, ", ready["message"]), ready


@contextlib.contextmanager
def pod_on_lost_node(world: World, ns: str) -> Iterator[dict[str, str]]:
    """Gives the Pod as a claim names it."""
    world.api.request("POST", "/api/v1/nodes", {"metadata": {"name": ns}, "status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}})
    try:
        pod_exists(world, ns)
        made = world.api.create(ns, "pods", pod("worker", nodeName=ns))
        yield {"name": "worker", "uid": made["metadata"]["uid"]}
    finally:
        world.api.request("DELETE", f"/api/v1/nodes/{ns}")


def phase_column(one: Primitive) -> str:
    return rows(one.world, one.ns, f"{one.kind.plural}.sync.konductor.io")[one.name]["PHASE"]


def test_phase_of_each_kind_names_a_holder_on_a_lost_node(world: World, operator: Operator, ns: str) -> None:
    usual = {"semaphore": "Ready", "pool": "Ready", "lease": "Held", "once": "Running", "rwlock": "Writing", "bookshelf": "Writing"}
    subjects = [Primitive(world, ns, kind).create(ttl="1s") for kind in (SEMAPHORE, kinds.POOL, kinds.LEASE, kinds.ONCE, kinds.RW_LOCK, kinds.BOOKSHELF)]
    with pod_on_lost_node(world, ns) as worker:
        for one in subjects:
            one.ask("mine", pod=worker, lifetime="Pod")
        for one in subjects:
            wait_for(f"the {one.kind.word} has the condition", lambda one=one: condition(world, ns, one.kind.plural, "q", "HolderUnreachable"))
            assert (phase_column(one), one.get()["status"]["phase"]) == ("HolderUnreachable", usual[one.kind.word])
        assert world.kondctl("status", "-n", ns, check=True).stdout.count("HolderUnreachable") >= len(subjects)
        world.api.request("PATCH", f"/api/v1/nodes/{ns}/status", {"status": {"conditions": [{"type": "Ready", "status": "True"}]}},
                          "application/merge-patch+json")
        for one in subjects:
            wait_for("the node is back", lambda one=one: phase_column(one) == usual[one.kind.word])


def test_a_column_shows_why_a_claim_ended(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "semaphores", semaphore("q", 2))
    world.api.create(ns, "permits", permit("holds", "q"))
    world.api.create(ns, "permits", permit("silent", "q", ttl="1s"))
    wait_for("one has ended", lambda: rows(world, ns, "permits")["silent"]["PHASE"] == "Expired")
    shown = rows(world, ns, "permits")
    assert shown["silent"]["REASON"] == "TTLExpired" and shown["holds"]["REASON"] == "", shown
    said = world.kondctl("semaphore", "status", "q", "-n", ns, check=True).stdout
    assert re.search(r"\nENDED +CLAIM +PHASE +REASON +SINCE\nsilent +silent +Expired +TTLExpired ", said), said


def object_of(kind: str, name: str, **spec: Any) -> dict[str, Any]:
    return {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def verdicts(world: World, ns: str, kinds: str) -> dict[str, dict[str, str]]:
    """What kstatus, Argo CD's scripts and Flux' expressions make of each object, by kind and name."""
    objects = world.kubectl("get", kinds, "-n", ns, "-o", "json").stdout
    blocks = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/gitops.md").read_text(), re.DOTALL)
    examples = [(ROOT / "manifests/argocd/health-patch.yaml").read_text(), *(text for text in blocks if "healthCheckExprs" in text)]
    with tempfile.TemporaryDirectory() as folder:
        files = [pathlib.Path(folder, f"{number}.yaml") for number in range(len(examples))]
        for file, text in zip(files, examples):
            file.write_text(text)
        said = world.run(go_program(HEALTH), *map(str, files), input=objects).stdout.splitlines()
    names = [f"{one['kind']}/{one['metadata']['name']}" for one in json.loads(objects)["items"]]
    return {name: json.loads(line) for name, line in zip(names, said, strict=True)}


def judged(world: World, ns: str) -> dict[str, tuple[str, ...]]:
    found = verdicts(world, ns, "semaphores,permits,barriers,arrivals,leases.sync.konductor.io,leaserequests,gates")
    return {name: tuple(one[tool] for tool in ("kstatus", "argo", "flux") if tool in one) for name, one in found.items()}


def wait_until_judged(world: World, ns: str, expected: dict[str, tuple[str, ...]]) -> None:
    wrong: dict[str, Any] = {}

    def as_expected() -> bool:
        seen = judged(world, ns)
        wrong.clear()
        wrong.update({name: (seen.get(name), wanted) for name, wanted in expected.items() if seen.get(name) != wanted})
        return not wrong

    try:
        wait_for("each object is judged as it should be", as_expected, every=0.5)
    except AssertionError as error:
        raise AssertionError(f"{error}; seen and expected: {wrong}") from None


GOOD, BUSY, BAD = ("Current", "Healthy"), ("InProgress", "Progressing"), ("Failed", "Degraded")


def test_gitops_tools_judge_each_state_of_each_kind(world: World) -> None:
    preempting = {"preemptionPolicy": "PreemptLowerPriority", "ttl": "1h"}
    absent = {"job": "none", "state": "Complete"}
    objects = {
        "semaphores": [semaphore("free", 5), semaphore("full", 1), semaphore("paused", 0), semaphore("broken", 1)],
        "permits": [permit("holds", "full"), permit("waits", "full", priority=-1),
                    permit("denied", "paused", wait=False), permit("expired", "free", ttl="1s")],
        "barriers": [barrier("waits", 2), barrier("open", 1), barrier("failed", 2, timeout="1s")],
        "arrivals": [arrival("waits", "waits"), arrival("opens", "open"), arrival("alone", "failed"), arrival("denied", "waits", round=7)],
        "leases": [object_of("Lease", "free"), object_of("Lease", "held", **preempting)],
        "leaserequests": [object_of("LeaseRequest", "holds", lease="held", holder="a", priority=1)],
        "gates": [object_of("Gate", "waits", conditions=[absent]), object_of("Gate", "open", conditions=[{"lease": "free", "state": "Available"}]),
                  object_of("Gate", "failed", conditions=[{**absent, "missing": "Fail"}]),
                  object_of("Gate", "invalid", conditions=[{"for": "deployment/none:Available=Nonsense"}])],
    }
    with world.namespace() as ns:
        new = {}
        for plural, those in objects.items():
            for one in those:
                made = world.api.create(ns, plural, one)
                seen = GOOD if plural == "arrivals" else BUSY
                new[f"{made['kind']}/{made['metadata']['name']}"] = (*seen, "InProgress") if plural in ("barriers", "gates") else seen
        wait_until_judged(world, ns, new)
        with world.operator():
            wait_for("it serves", lambda: world.api.get(ns, "semaphores", "broken")["status"].get("phase") == "Ready")
            patch_status(world, ns, "broken", {"ledger": {"lastToken": -5}})
            wait_for("it holds", lambda: world.api.get(ns, "leaserequests", "holds")["status"].get("phase") == "Granted")
            world.api.create(ns, "leaserequests", object_of("LeaseRequest", "waits", lease="held", holder="b", priority=2))
            wait_until_judged(world, ns, {
                "Semaphore/free": GOOD, "Semaphore/full": GOOD, "Semaphore/paused": GOOD, "Semaphore/broken": BAD,
                "Permit/holds": GOOD, "Permit/waits": BUSY, "Permit/denied": BAD, "Permit/expired": BAD,
                "Barrier/waits": (*GOOD, "InProgress"), "Barrier/open": (*GOOD, "Current"), "Barrier/failed": (*BAD, "Failed"),
                "Arrival/waits": GOOD, "Arrival/denied": BAD,
                "Lease/free": GOOD, "Lease/held": GOOD, "LeaseRequest/holds": GOOD, "LeaseRequest/waits": BUSY,
                "Gate/waits": (*GOOD, "InProgress"), "Gate/open": (*GOOD, "Current"), "Gate/failed": (*BAD, "Failed"),
                "Gate/invalid": (*BAD, "Failed")})
            phases = {name: cells["PHASE"] for name, cells in rows(world, ns, "gates").items()}
            assert phases == {"waits": "Waiting", "open": "Open", "failed": "Failed", "invalid": "InvalidCondition"}, phases
            assert world.api.get(ns, "leaserequests", "holds")["status"]["phase"] == "Revoking"
        with world.operator("--withhold-grants=1h"):
            wait_until_judged(world, ns, {"Semaphore/free": BUSY, "Lease/free": BUSY, "Barrier/open": (*GOOD, "Current")})


def test_a_wave_of_argo_cd_waits_until_an_annotated_gate_is_open(world: World) -> None:
    gate, = recipe("Argo CD: wait until a Barrier or Gate is open")
    with starting_jobs(world) as jobs:
        assert not world.kubectl("-n", jobs.ns, "create", "-f", "-", input=json.dumps(gate)).stderr
        wait_until_judged(world, jobs.ns, {"Gate/data-loaded": ("Current", "Progressing", "InProgress")})
        jobs.create(job("data-loader"))
        jobs.succeed("data-loader")
        wait_until_judged(world, jobs.ns, {"Gate/data-loaded": (*GOOD, "Current")})


@pytest.mark.long
def test_argo_cd_takes_a_job_for_healthy_only_when_it_is_complete(world: World) -> None:
    def until(name: str, status: str, words: str = "") -> str:
        seen = lambda: verdicts(world, jobs.ns, "jobs")[f"Job/{name}"]
        matches = lambda: (one := seen())["argo"] == status and words in one.get("message", "") and one
        return wait_for(lambda: f"job {name} is {status} with {words!r}: {seen()}", matches, every=0.2).get("message", "")

    def until_suspended(name: str, status: str) -> None:
        conditions = lambda: world.api.get(jobs.ns, "jobs", name)["status"].get("conditions", [])
        wait_for(f"job {name} has Suspended={status}", lambda: ("Suspended", status) in [(one["type"], one["status"]) for one in conditions()])

    with starting_jobs(world) as jobs:
        jobs.create(job("first"), plain("load"), follower("report", "job/load"), job("by-hand", {}))
        jobs.pod("first")
        jobs.create(job("second"))
        assert until("second", "Progressing", "Waiting: semaphore q") == reason(jobs, "second")
        jobs.succeed("first")
        until("first", "Healthy")
        until_suspended("second", "False")  # Argo CD's own check says Healthy from here on
        assert until("second", "Progressing") == ""
        world.api.patch(jobs.ns, "jobs", "second", {"metadata": {"annotations": {STOP: ""}}, "spec": {"suspend": True}})
        until_suspended("second", "True")
        until("second", "Suspended")

        until("load", "Progressing")
        until("report", "Progressing", "job/load")
        fail(jobs, "load")
        until("load", "Degraded", "backoff limit")
        until("report", "Degraded", "Job load failed")  # it is still suspended

        until("by-hand", "Suspended")
        world.api.patch(jobs.ns, "jobs", "by-hand", {"spec": {"suspend": False}})
        until_suspended("by-hand", "False")
        until("by-hand", "Progressing")
        jobs.succeed("by-hand")
        until("by-hand", "Healthy")
