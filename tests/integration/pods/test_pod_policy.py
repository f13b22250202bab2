"""The API server confines the account of `konductor pods`, and the program starts only if it does."""
from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from harness.credentials import default_token, user
from harness.gated_pods import NAME, USER, gated_pod, pods_account
from harness.jobs import Object
from harness.pipelines import PREFIX
from harness.workloads import merged, nested
from harness.world import Api, Operator, World, wait_for

OURS = (f"semaphore.{PREFIX}q", f"lantern.lights.example.com.{PREFIX}a", f"{PREFIX}wait")
FOREIGN = ("kueue.x-k8s.io/admission", "async.konductor.io/a", "example.com/sync.konductor.io")
OF_PROGRAM = ("waiting", "started", "gave-back", "opened-at", "token", "item")
OF_PEOPLE = ("permits", "key", "count", "mode", "round", "semaphore-key", "priority", "for", "after", "stop", "until", "ready-timeout")
POLICY, BINDING = f"validatingadmissionpolicy/{NAME}", f"validatingadmissionpolicybinding/{NAME}"
CONTAINER = {"name": "c", "image": "other"}


def gates(*names: str) -> Object:
    return nested("spec.schedulingGates", [{"name": name} for name in names] or None)


def notes(*words: str, value: str | None = "new") -> Object:
    return nested("metadata.annotations", {PREFIX + word: value for word in words})


# A Pod, a patch, and words of the refusal. Without words the patch is allowed.
PATCHES: list[tuple[str, Object, str]] = [
    ("plain", merged(gates(), notes(*OF_PROGRAM)), ""),
    ("full", gates(*FOREIGN), ""),
    ("full", notes(*OF_PROGRAM), ""),
    ("full", notes(*OF_PROGRAM, value=None), ""),
    *((pod, notes("waiting"), "only Pods that wait") for pod in ("open", "bound", "foreign")),
    ("bound", nested("spec.containers", [CONTAINER]), "only Pods that wait"),
    ("full", gates(), "only its own scheduling gates"),
    *(("full", gates(*OURS, *(one for one in FOREIGN if one != gone)), "only its own scheduling gates") for gone in FOREIGN),
    ("plain", merged(gates(), nested("spec.containers", [CONTAINER])), "nothing in the spec"),
    *(("full", nested(f"spec.{field}", value), "nothing in the spec") for field, value in {
        "containers": [CONTAINER], "initContainers": [{**CONTAINER, "name": "i"}], "activeDeadlineSeconds": 1, "nodeSelector": {"a": "b"},
        "tolerations": [{"operator": "Exists"}, {"key": "a", "operator": "Exists"}],
        "affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "preference": {}}]}.items()),
    *(("full", nested(f"metadata.{field}", value), "no label, owner or finalizer") for field, value in (
        ("labels.a", "other"), ("labels.new", "a"), ("labels", None), ("finalizers", ["example.com/a"]), ("generateName", "a"),
        ("ownerReferences", [{"apiVersion": "v1", "kind": "Pod", "name": "a", "uid": "a"}]))),
    *((pod, notes(word, value=value), "only its own annotations")
      for word in OF_PEOPLE for pod, value in (("plain", "new"), ("full", "new"), ("full", None))),
    ("plain", notes("item", "until"), "only its own annotations"),
    ("plain", merged(gates(), nested("metadata.annotations", {
        "openshift.io/scc": "restricted-v2", "security.openshift.io/validated-scc-subject-type": "serviceaccount"})), ""),
    ("plain", nested("metadata.annotations", {"openshift.io/required-scc": "privileged"}), "only its own annotations"),
    ("plain", notes("seat"), "only its own annotations"),
    ("plain", nested("metadata.annotations", {"example.com/item": "a"}), "only its own annotations"),
    ("full", nested("metadata.annotations", None), "only its own annotations"),
]


def refusal(world: World, ns: str, pod: str, patch: Object, name: str = USER) -> str:
    """Empty if the API server would accept the patch. Without a name the administrator asks."""
    api = Api(world.kubeconfig)
    api.headers = {"Impersonate-User": name} if name else {}
    status, said = api.request("PATCH", f"{api.path(ns, 'pods', pod)}?dryRun=All", patch, "application/strategic-merge-patch+json"
                               if {"containers", "initContainers"} & {*patch.get("spec", {})} else "application/merge-patch+json", False)
    return "" if status == 200 else said["message"]


def test_the_policy_refuses_each_other_change_of_a_pod(world: World, ns: str) -> None:
    default_token(world, ns)
    full = gated_pod("full", *OURS, *FOREIGN, annotations={PREFIX + word: "1" for word in (*OF_PEOPLE, *OF_PROGRAM)},
                     initContainers=[{"name": "i", "image": "none"}], tolerations=[{"operator": "Exists"}])
    full["metadata"]["labels"] = {"a": "a"}
    with pods_account(world):
        for pod in (full, gated_pod("plain", OURS[0]), gated_pod("open"), gated_pod("foreign", *FOREIGN),
                    gated_pod("bound", nodeName="any", terminationGracePeriodSeconds=0)):
            world.api.create(ns, "pods", pod)
        wait_for("the role has the rules of the plugins", lambda: not refusal(world, ns, "plain", notes("item")))
        for pod, patch, words in PATCHES:
            said = refusal(world, ns, pod, patch)
            assert words in said if words else not said, (pod, patch, said)
            assert not refusal(world, ns, pod, patch, name=""), "the policy leaves other users alone"
        rules = yaml.safe_load(world.kubectl("get", "clusterrole", NAME, "-o", "yaml").stdout)["rules"]
        rights = {(verb, one) for rule in rules for one in rule["resources"] for verb in rule["verbs"] if one.startswith(("pods", "*"))}
        assert rights == {(verb, "pods") for verb in ("get", "list", "watch", "patch")}


@pytest.mark.long
def test_the_role_of_a_plugin_allows_the_value_that_its_kind_grants(world: World, ns: str) -> None:
    printed = world.run("konductor", "manifests", "--plugin", "pool", "--plugin-dir", str(world.plugins)).stdout
    role, = (one for one in yaml.safe_load_all(printed) if one["metadata"]["name"] == f"{NAME}.pool")
    words = ("seat", "port", "lane", "slot")
    roles = "---\n".join(yaml.dump(role).replace("item", word).replace("pool", word) for word in words)
    default_token(world, ns)
    world.api.create(ns, "pods", gated_pod("plain", OURS[0]))
    with pods_account(world):
        world.kubectl("create", "-f", "-", input=roles)
        try:
            wait_for("four values are allowed", lambda: not refusal(world, ns, "plain", notes(*words)))
            assert "at most 4 kinds" in refusal(world, ns, "plain", notes(*words, "item"))
            assert "only its own annotations" in refusal(world, ns, "plain", notes(*words[1:], "until"))
        finally:
            world.kubectl("delete", "-f", "-", input=roles)


def refused_start(world: World, kubeconfig: Path, *flags: str) -> str:
    done = world.run(*Operator(world, "pods", *flags, kubeconfig=kubeconfig).command(), check=False)
    assert done.returncode == 2, done.stderr
    return done.stderr.splitlines()[-1]


def test_without_the_policy_the_program_starts_only_by_a_flag(world: World) -> None:
    said = refused_start(world, world.kubeconfig)
    assert f"ValidatingAdmissionPolicy {NAME} does not exist" in said and "--allow-unconfined" in said
    with world.operator("pods", "--allow-unconfined") as program:
        program.says("warn", "--allow-unconfined")
        unlabelled = {name for name in program.metrics() if "{" not in name}  # an earlier test's Pod may still be blocked
        assert unlabelled == {"konductor_log_dropped_lines_total", "konductor_etcd_restored",
                              *(f"konductor_pods_{word}" for word in ("waiting", "holding", "leading", "synced"))}


@pytest.mark.long
def test_another_user_or_a_weaker_policy_is_refused_with_its_cure(world: World, ns: str) -> None:
    elected = "--leader-elect", f"--leader-elect-namespace={ns}"
    with pods_account(world) as account:
        assert "this process is the user" in refused_start(world, world.kubeconfig, *elected)
        assert "cannot check" in refused_start(world, user(world, "stranger"))
        for name, path, value, words in (
                (BINDING, "validationActions", ["Warn"], "lacks Deny"),
                (BINDING, "matchResources.namespaceSelector.matchLabels.a", "b", "leaves out some Pods"),
                (POLICY, "validations", [{"expression": "true"}], "edited")):
            world.kubectl("patch", name, "--type=merge", "-p", yaml.dump(nested(f"spec.{path}", value)))
            said = refused_start(world, account)
            assert words in said
            world.run("bash", "-o", "pipefail", "-c", re.findall("`(.*)`", said)[0],
                      env={"KUBECONFIG": str(world.kubeconfig), "KONDUCTOR_PLUGIN_DIR": str(world.plugins)})
        with world.operator("pods", *elected, kubeconfig=account) as program:
            wait_for("it leads", lambda: program.metrics()["konductor_pods_leading"])
            world.kubectl("get", "-n", ns, f"leases.coordination.k8s.io/{NAME}")
            world.kubectl("delete", BINDING)
            wait_for("/readyz names the binding", lambda: f"Binding {NAME} does not exist" in program.probe("/readyz")[1], 60, every=1)
            program.says("error", "not confined")


@pytest.mark.long
def test_the_program_waits_for_an_api_server_that_is_away(world: World) -> None:
    with pods_account(world) as account:
        program = Operator(world, "pods", kubeconfig=account)
        world.run(world.cluster, "stop", "apiserver", "--dir", str(world.cluster_dir))
        try:
            try:
                program.start(ready=False).says("cannot check")
            finally:
                world.run(world.cluster, "start", "apiserver", "--dir", str(world.cluster_dir), timeout=120)
                world.wait_until_served()
            wait_for("it is ready", program.is_ready, 60)
        finally:
            program.kill()
