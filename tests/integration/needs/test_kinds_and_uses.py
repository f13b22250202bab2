"""Holds the table of kinds in docs/reference/kondctl.md true. Each plugin of the build has a row, and each use waits and then goes on."""
import contextlib

import pytest
from harness import kinds
from harness.gated_pods import gated_pod
from harness.gates import gate
from harness.jobs import Jobs
from harness.pipelines import follower, needing, reason
from harness.pods import pod_exists
from harness.primitive import Primitive
from harness.teams import ALL
from harness.world import BUILD, ROOT, wait_for

WORDS = sorted(one.stem for one in (BUILD / "lib/konductor/1").glob("*.so"))
WRONG_USAGE = 2
USES_OF_EVERY_KIND = ("a waiting job", "--for", "after", "another namespace", "why", "top", "metrics")


def row_in_manual(word):
    section = (ROOT / "docs/reference/kondctl.md").read_text().partition("\n## Which kind works where\n")[2].partition("\n## ")[0]
    lines = [[cell.strip(" `").lower() for cell in line.strip("|").split("|")]
             for line in section.splitlines() if line.startswith("|")]
    return next(({use: cell == "yes" for use, cell in zip(lines[0][1:], line[1:], strict=True)} for line in lines if word in line[0].split(", ")), {})


def blocked(world, ns, word):
    """Creates the object `subject`, which lets nobody pass. Returns the function that ends this."""
    if word == "barrier":
        world.api.create(ns, "barriers", kinds.barrier("subject", 3, allowedNamespaces=ALL))
        return lambda: world.api.create(ns, "arrivals", kinds.arrival("last", "subject"))
    if word == "gate":
        body = gate("subject", {"for": "lease/sign=Exists"})
        body["spec"]["allowedNamespaces"] = ALL
        world.api.create(ns, "gates", body)
        return Primitive(world, ns, kinds.LEASE, "sign").create
    if word == "window":
        spec = {"override": {"phase": "Closed"}, "allowedNamespaces": ALL}
        world.api.create(ns, "windows", {"apiVersion": "sync.konductor.io/v1", "kind": "Window", "metadata": {"name": "subject"}, "spec": spec})
        return lambda: world.api.patch(ns, "windows", "subject", {"spec": {"override": None}})
    [kind] = [one for one in vars(kinds).values() if isinstance(one, kinds.Kind) and one.word == word]
    subject = Primitive(world, ns, kind, "subject").create(allowedNamespaces=ALL)
    if kind is kinds.RATE_LIMIT:
        subject.edit(limit=0)
        subject.shows(phase="Paused")
        return lambda: subject.edit(limit=1000)
    subject.ask("holder")
    subject.until("holder", "Granted")
    return lambda: subject.release("holder")


def is_complete(jobs, name):
    for one in jobs.pods():
        jobs.end(one)
    return "completionTime" in jobs.api.get(jobs.ns, "jobs", name)["status"]


def opens_a_scheduling_gate(world, ns, word):
    def answered():
        pod = world.api.get(ns, "pods", "gated")
        refused = "InvalidRequest" in pod["metadata"].get("annotations", {}).get("sync.konductor.io/waiting", "")
        return (refused or not pod["spec"].get("schedulingGates")) and pod

    world.api.create(ns, "pods", gated_pod("gated", f"{word}.sync.konductor.io/subject"))
    with world.operator("pods", "--allow-unconfined", log_name="pods.log"):
        return not wait_for("the gate is open, or the Pod is refused", answered)["spec"].get("schedulingGates")


@pytest.mark.parametrize("word", WORDS)
def test_each_use_of_a_kind_works_or_is_refused(world, ns, operator, word):
    named = f"{word}/subject"
    with world.namespace() as far, world.operator("jobs", log_name="jobs.log"), contextlib.ExitStack() as stack:
        unblock = blocked(world, ns, word)
        Primitive(world, ns, kinds.SEMAPHORE, "roomy").create(permits=9)
        commands = {"run": (word, "run", "subject", "--wait", "--", "true"), "--for": ("gate", "wait", "--for", named),
                    "--with": ("semaphore", "run", "roomy", "--wait", "--with", named, "--", "true")}
        clients = {use: stack.enter_context(world.start_kondctl("-n", ns, *words)) for use, words in commands.items()}
        waiting = {"a waiting job": (Jobs(world, ns), needing("near", named)), "after": (Jobs(world, ns), follower("next", named)),
                   "another namespace": (Jobs(world, far), needing("far", f"{word}/{ns}/subject"))}
        for jobs, body in waiting.values():
            pod_exists(world, jobs.ns)
            jobs.create(body)
        wait_for("each Job waits", lambda: all("subject" in reason(jobs, body["metadata"]["name"]) for jobs, body in waiting.values()))
        found = {"why": "subject" in world.kondctl("why", "job/near", "-n", ns).stdout,
                 "top": "subject" in world.kondctl("top", "--once", "-n", ns).stdout,
                 "metrics": any(one.startswith("konductor_object_used") and f'"{ns}",name="subject"' in one for one in operator.metrics())}
        assert all(one.poll() in (None, WRONG_USAGE) for one in clients.values()), "a command has not waited"
        assert not any(jobs.running() for jobs, _ in waiting.values())

        unblock()
        wait_for("each Job is complete", lambda: False not in [is_complete(jobs, body["metadata"]["name"]) for jobs, body in waiting.values()])
        for use, client in clients.items():
            said = client.communicate(timeout=30)[1]
            assert client.returncode == 0 or (client.returncode == WRONG_USAGE and word in said), said
            found[use] = client.returncode == 0
        found["a gated pod"] = opens_a_scheduling_gate(world, ns, word)
    assert found | dict.fromkeys(waiting, True) == dict.fromkeys(USES_OF_EVERY_KIND, True) | row_in_manual(word)
