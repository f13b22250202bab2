"""The history survives the operator's Pods. Unless a test adds an operator Pod, kondctl can read no log."""
import contextlib
import json
import signal
import time

import pytest
from harness import kinds
from harness.credentials import allow, operator_user, until_access, user
from harness.history import history_chunk, lines_of
from harness.kubelet import kubelet
from harness.replicas import holder
from harness.world import Operator, create_all, wait_for

CHUNKS = "historychunks.sync.konductor.io"
CRD = f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{CHUNKS}"


class Replicas:
    """Operators with the shipped role."""

    def __init__(self, world, ns, kubeconfig):
        self.world, self.ns, self.kubeconfig, self.running = world, ns, kubeconfig, {}

    def start(self, name):
        flags = ("--leader-elect", "--leader-elect-namespace", self.ns, "--identity", name)
        self.running[name] = Operator(self.world, *flags, kubeconfig=self.kubeconfig)
        return self.running[name].start()

    def leader(self):
        wait_for("a running replica leads", lambda: holder(self.world, self.ns) in self.running)
        return holder(self.world, self.ns)

    def stop(self, name, how=signal.SIGTERM):
        assert self.running.pop(name).kill(how) == (0 if how == signal.SIGTERM else -how)


@pytest.fixture
def operators(world, ns):
    world.api.create(ns, "semaphores", kinds.semaphore("db", 1000))
    with operator_user(world, ns) as kubeconfig:
        replicas = Replicas(world, ns, kubeconfig)
        yield replicas
        for operator in replicas.running.values():
            operator.kill()


def history(world, ns, *words, **options):
    return world.kondctl("history", "semaphore/db", "-n", ns, *words, env={"KONDUCTOR_OPERATOR_NAMESPACE": ns}, **options)


def answer(world, ns, **options):
    return json.loads(history(world, ns, "-o", "json", check=True, **options).stdout)


def holders(told):
    return [one["holder"] for one in told["holds"]]


def run(world, ns, name, command="true"):
    done = world.kondctl("semaphore", "run", "db", "-n", ns, "--wait", "--holder", name, "--", command)
    assert done.returncode == (command != "true"), done


def until_ended(operator, name):
    operator.says('"ended"', f'"holder":"{name}"')


def stored(world, ns):
    return "".join(lines_of(chunk) for chunk in world.api.list(ns, "historychunks"))


def overlap():
    time.sleep(2)  # two replicas must run together for longer than their clocks can differ


@pytest.mark.main
def test_no_gap_after_a_rolling_upgrade_and_a_drain(world, ns, operators):
    operators.start("old-1")
    operators.start("old-2")
    names = []
    # A Deployment starts a Pod before it stops one. A drain stops a Pod first, here the leader's.
    for step, name in (("start", "new-1"), ("stop", "old-1"), ("start", "new-2"), ("stop", "old-2"), ("stop", None), ("start", "moved")):
        names.append(f"holder-{len(names)}")
        world.api.create(ns, "permits", kinds.permit(names[-1], "db"))
        wait_for("it is granted", lambda: kinds.held(world.api.list(ns, "permits")) == 1)
        getattr(operators, step)(name or operators.leader())
        world.api.delete(ns, "permits", names[-1])  # after a stop, no replica leads at this moment
        if step == "start":
            overlap()
    run(world, ns, "ann", "false")
    until_ended(operators.running[operators.leader()], "ann")
    world.api.create(ns, "permits", kinds.permit("all", "db", permits=1000))
    world.api.create(ns, "permits", kinds.permit("hasty", "db", wait=False))
    until_ended(operators.running[operators.leader()], "hasty")
    for name in sorted(operators.running, key=lambda name: name == operators.leader()):
        operators.stop(name)

    told = answer(world, ns)
    assert holders(told) == [*names, "ann", "all"] and not told["coverage"]["gaps"] and told["coverage"]["storedHistory"], told
    assert [one["state"] for one in told["holds"]] == ["Ended"] * 7 + ["Holds"] and told["holds"][-2]["outcome"] == "Failed"
    assert [one["holder"] for one in told["notGranted"]] == ["hasty"]
    names = [chunk["metadata"]["name"] for chunk in world.api.list(ns, "historychunks")]
    assert [name for name in names if name.startswith("semaphores")] == ["semaphores-000001", "semaphores.ungranted-000001"]


def test_a_standby_stores_what_a_killed_leader_has_not_stored(world, ns, operators):
    operators.start("first")
    operators.leader()
    operators.start("second")
    run(world, ns, "ann")
    operators.stop("first", signal.SIGKILL)
    run(world, ns, "bob")
    until_ended(operators.running["second"], "bob")
    operators.stop("second")
    told = answer(world, ns)
    assert holders(told) == ["ann", "bob"] and not told["coverage"]["gaps"], told


@pytest.mark.waits
def test_a_killed_single_replica_loses_at_most_the_last_minute(world, ns, operators):
    operators.start("first")
    run(world, ns, "ann")
    wait_for("the grant is stored", lambda: '"holder":"ann"' in stored(world, ns), 65, 1)
    run(world, ns, "bob")
    operators.stop("first", signal.SIGKILL)
    second = operators.start("second")
    run(world, ns, "cyd")
    until_ended(second, "cyd")
    operators.stop("second")
    told = answer(world, ns)
    assert holders(told) == ["ann", "cyd"] and [gap["reason"] for gap in told["coverage"]["gaps"]] == ["LogEnds"], told


def test_a_full_chunk_is_written_at_once_and_old_chunks_are_deleted(world, ns, operators):
    for number, count in ((1, 300), (2, 19_999), (3, 1)):
        world.api.create(ns, "historychunks", history_chunk("semaphores", number, count=count))
    operators.start("only")
    create_all(world, ns, "permits", [kinds.permit(f"p{number}", "db", holder="\U0001f512" * 250) for number in range(160)])
    names = lambda: [chunk["metadata"]["name"] for chunk in world.api.list(ns, "historychunks")]
    wait_for(lambda: f"the chunks are rotated: {names()}", lambda: names()[:3] == [f"semaphores-00000{number}" for number in (2, 3, 4)], 40)


def test_each_user_gets_what_the_permissions_allow(world, ns, operators):
    for name, holder_name in (("old", "ann"), ("new", "bob")):
        operator = operators.start(name)
        if name == "new":
            overlap()
            operators.stop("old")
        run(world, ns, holder_name)
        until_ended(operator, holder_name)
    world.kubectl("create", "rolebinding", "admin", "-n", ns, "--clusterrole=admin", "--user=admin-of-namespace")
    until_access(world, ns, "admin-of-namespace", "list", "semaphores.sync.konductor.io")
    until_access(world, ns, "admin-of-namespace", "list", CHUNKS, allowed=False)
    allow(world, ns, "reads-chunks", {"verb": "list", "resource": CHUNKS})
    with kubelet(world, ns) as node:
        node.add_operator_pod("new", operator.lines)
        told = answer(world, ns)
        assert holders(told) == ["ann", "bob"] and told["coverage"]["complete"], told

        of_log = user(world, "admin-of-namespace")
        told = answer(world, ns, kubeconfig=of_log)
        assert holders(told) == ["bob"] and not told["coverage"]["storedHistory"], told
        text = history(world, ns, kubeconfig=of_log, check=True).stdout
        assert f"only what the operator's log has: you lack the permission to list {CHUNKS} in namespace {ns}" in text, text
        assert "  Succeeded\n" in text

        told = answer(world, ns, kubeconfig=user(world, "reads-chunks"))
        assert holders(told) == ["ann"] and "you may not read the operator's log" in told["coverage"]["unread"][0], told

        world.api.patch(ns, "historychunks", "semaphores-000001", {"spec": {"lines": "damaged"}})
        assert f"{ns}/semaphores-000001 is damaged" in history(world, ns, check=True).stderr


def test_grants_continue_and_lines_wait_while_the_crd_is_missing(world, ns, operators):
    world.api.request("DELETE", CRD)
    with contextlib.ExitStack() as restore:
        restore.callback(world.wait_until_served)
        restore.callback(world.apply_manifests)
        wait_for("the CRD is gone", lambda: world.api.request("GET", CRD, expect_ok=False)[0] == 404)
        operator = operators.start("only")
        create_all(world, ns, "permits", [kinds.permit(f"p{number}", "db", holder="\U0001f512" * 250) for number in range(90)])
        wait_for("all are granted", lambda: kinds.held(world.api.list(ns, "permits")) == 90)
        operator.says(CHUNKS, "Grants continue", "konductor manifests")
        assert operator.is_ready() and operator.metrics()["konductor_failed_history_writes_total"] > 0
        run(world, ns, "ann")
        until_ended(operator, "ann")
        assert "the cluster lacks the CRD" in history(world, ns).stderr
    operators.stop("only")
    told = answer(world, ns)
    assert len(told["holds"]) == 91 and holders(told)[-1] == "ann" and not told["coverage"]["gaps"], told["coverage"]
