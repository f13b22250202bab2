"""The cluster role konductor-operator as it ships: the operator needs all of it, and nothing else. The API server's audit log is the witness."""
import contextlib
import json
import pathlib
import re
import shutil

import pytest
from harness.checks import condition
from harness.credentials import until_access, user
from harness.gates import gate
from harness.guards import GUARDS
from harness.history import history_chunk
from harness.kinds import arrival, barrier, permit, phase, semaphore
from harness.participants import job, pods_of
from harness.pods import pod, pod_exists
from harness.samples import objects_of
from harness.toys import beacon
from harness.world import BUILD, ROOT, World, wait_for

NAME = "audited-operator"
WITHOUT_PLUGIN = ("beacons",)  # a toy
LOST = {"type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown", "message": "Kubelet stopped posting node status."}


def shipped_rules(world: World) -> list[dict]:
    """Each plugin has the same rules for its kinds. They count as one rule for all primitives, or for all claims."""
    roles = [one for one in objects_of(world, ROOT / "manifests/konductor.yaml") if one["metadata"]["name"].startswith("konductor-operator")]
    rules = [rule for role in roles for rule in role.get("rules", [])]
    claims = {plural for rule in rules if "delete" in rule["verbs"] for plural in rule["resources"]}
    joined = {}
    for rule in rules:
        plural = rule["resources"][0].partition("/")[0]
        is_of_kinds = rule["apiGroups"] == ["sync.konductor.io"] and plural != "*"
        key = (plural in claims, *rule["verbs"]) if is_of_kinds else json.dumps(rule)
        joined.setdefault(key, {**rule, "resources": []})["resources"] += rule["resources"]
    return list(joined.values())


@contextlib.contextmanager
def audited_operator_user(world: World, rules: list[dict]):
    """A user with these rights alone, whose requests are in the audit log."""
    role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": NAME}, "rules": rules}
    world.kubectl("create", "-f", "-", input=json.dumps(role))
    world.kubectl("create", "clusterrolebinding", NAME, f"--clusterrole={NAME}", f"--user={NAME}")
    try:
        until_access(world, "default", NAME, "list", "pods")
        yield user(world, NAME, "audited")
    finally:
        world.kubectl("delete", "clusterrolebinding,clusterrole", NAME)


def shipped_plugins(world: World) -> pathlib.Path:
    """Without the toys, for which the shipped role has no rules."""
    folder = world.dir / "shipped-plugins"
    shutil.copytree(BUILD / "lib/konductor/1", folder)
    folder.chmod(0o755)
    return folder


def requests(world: World) -> list[dict]:
    """What the operator asked of objects."""
    lines = (world.cluster_dir / "logs/audit.log").read_text().splitlines()
    events = [json.loads(line) for line in lines if line.endswith("}")]
    return [event for event in events if event["user"]["username"] == NAME and "objectRef" in event]


def is_for(rule: dict, event: dict) -> bool:
    """Whether the rule is about the object of this request. Rules with a wildcard are about types without a plugin."""
    ref = event["objectRef"]
    resource = "/".join(ref[part] for part in ("resource", "subresource") if part in ref)
    if ref["resource"] in WITHOUT_PLUGIN:
        resource = resource.replace(ref["resource"], "*")
    return (ref.get("apiGroup", "") in rule["apiGroups"] and resource in rule["resources"]
            and ref.get("name") in rule.get("resourceNames", [ref.get("name")]))


def unused(world: World, rules: list[dict]) -> list[str]:
    """Each verb of a rule that was used on none of its resources."""
    asked = requests(world)
    return [f"{verb} {rule['resources']}" for rule in rules for verb in rule["verbs"]
            if not any(event["verb"] == verb and is_for(rule, event) for event in asked)]


def forbidden(world: World, ns: str) -> list[dict]:
    """What was refused here, or for the whole cluster: Gates that other tests left may observe what they like."""
    return [event for event in requests(world) if event["objectRef"].get("namespace", ns) == ns
            and event.get("annotations", {}).get("authorization.k8s.io/decision") == "forbid"]


def named(pod_object: dict) -> dict:
    return {key: pod_object["metadata"][key] for key in ("name", "uid")}


def everything_happens(world: World, ns: str) -> None:
    """Whatever the operator does to objects, but for what it deletes after ten minutes."""
    world.api.create(ns, "semaphores", semaphore("q", 1))
    world.api.create(ns, "permits", permit("first", "q"))
    wait_for("the first holds", lambda: phase(world.api.get(ns, "permits", "first")) == "Granted")
    world.api.create(ns, "permits", permit("hasty", "q", wait=False))
    wait_for("the hasty one is denied", lambda: phase(world.api.get(ns, "permits", "hasty")) == "Denied")
    world.api.create(ns, "permits", permit("orphan", "none"))
    wait_for("the orphan hears why it waits", lambda: phase(world.api.get(ns, "permits", "orphan")) == "Pending")

    pod_exists(world, ns)
    world.api.create(ns, "gates", gate("g", {"job": "work"}))
    job(world, ns, "work")
    worker, = pods_of(world, ns, "work", 1)
    world.api.create(ns, "barriers", barrier("b", 1))
    world.api.create(ns, "arrivals", arrival("arrives", "b", pod=named(worker)))
    wait_for("the barrier opens", lambda: phase(world.api.get(ns, "barriers", "b")) == "Open")
    world.api.end_pod(ns, worker["metadata"]["name"])
    wait_for("the gate opens", lambda: phase(world.api.get(ns, "gates", "g")) == "Open")

    world.api.create(ns, "semaphores", semaphore("lasting", 1, ttl="1s", lifetime="Pod"))
    holder = world.api.create(ns, "pods", pod("holder", nodeName="audited-lost"))
    world.api.patch(ns, "pods", "holder", {"status": {"phase": "Running"}}, "status")
    world.api.create(ns, "permits", permit("lasts", "lasting", pod=named(holder)))
    wait_for("it looks at the node", lambda: condition(world, ns, "semaphores", "lasting", "HolderUnreachable"))
    with world.namespace() as other:
        pod_exists(world, other)
        away = world.api.create(other, "pods", pod("away"))
        world.api.create(ns, "semaphores", semaphore("shared", 1, allowedNamespaces={"from": "All"}))
        world.api.create(other, "permits", permit("far", "shared", namespace=ns, pod=named(away)))
        wait_for("it holds", lambda: phase(world.api.get(other, "permits", "far")) == "Granted")
        world.api.delete(other, "permits", "far")
        wait_for("its namespace stays, so its place is free", lambda: world.api.get(ns, "semaphores", "shared")["status"]["available"] == 1)
    wait_for("the toy says that it has no plugin", lambda: condition(world, ns, "beacons", "b", "Ready"), 60)


def test_the_operator_uses_each_rule_of_its_role_and_needs_no_other(world: World) -> None:
    rules, woken = shipped_rules(world), world.dir / "slept"
    clock = world.dir / "sleeping_clock.so"
    world.run("cc", "-shared", "-fPIC", "-O1", "-o", str(clock), str(ROOT / "tests/harness/moved_clock.c"))
    world.api.request("POST", "/api/v1/nodes", {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "audited-lost"}})
    world.api.request("PATCH", "/api/v1/nodes/audited-lost/status", {"status": {"conditions": [LOST]}}, "application/merge-patch+json")
    world.kubectl("apply", "-f", str(GUARDS / "refuse/guards.yaml"))
    try:
        with world.namespace() as ns, audited_operator_user(world, rules) as kubeconfig, contextlib.ExitStack() as running:
            world.api.create(ns, "beacons", beacon("b", "switch"))
            for number in (1, 2, 3):  # the operator appends to the newest chunk, and deletes the oldest one
                world.api.create(ns, "historychunks", history_chunk("semaphores", number, count=20_000))
            running.enter_context(world.operator(
                "--leader-elect", "--leader-elect-namespace", ns, kubeconfig=kubeconfig, plugin_dir=shipped_plugins(world),
                env={"LD_PRELOAD": str(clock), "SLEPT": str(woken)}))
            everything_happens(world, ns)
            woken.touch()  # ended claims are deleted after ten minutes
            wait_for("the denied claim is deleted", lambda: "hasty" not in [one["metadata"]["name"] for one in world.api.list(ns, "permits")], 60)
            wait_for(lambda: f"these rules are used: {unused(world, rules)}", lambda: not unused(world, rules), every=0.5)
            assert not forbidden(world, ns), forbidden(world, ns)
    finally:
        world.kubectl("delete", "-f", str(GUARDS / "refuse/guards.yaml"))
        world.api.request("DELETE", "/api/v1/nodes/audited-lost")


def test_the_operator_reads_and_writes_no_lock_but_its_own(world: World) -> None:
    with audited_operator_user(world, shipped_rules(world)):
        for verb in ("get", "list", "patch", "update", "delete"):
            until_access(world, "kube-node-lease", NAME, verb, "leases.coordination.k8s.io", allowed=False)


@pytest.mark.long
def test_the_command_of_the_messages_restores_a_role_that_somebody_has_edited(world: World) -> None:
    def role() -> dict:
        return json.loads(world.kubectl("get", "clusterrole", "konductor-operator.semaphore", "-o", "json").stdout)

    cure = re.search(r"`(konductor manifests .*)`", (ROOT / "core/model/apply_manifests.hpp").read_text()).group(1)
    whole = role()
    world.kubectl("replace", "-f", "-", input=json.dumps({**whole, "rules": whole["rules"][1:]}))
    try:
        world.run("bash", "-o", "pipefail", "-c", cure, env={"KUBECONFIG": str(world.kubeconfig), "KONDUCTOR_PLUGIN_DIR": str(world.plugins)})
        assert role()["rules"] == whole["rules"]
    finally:
        world.apply_manifests()
