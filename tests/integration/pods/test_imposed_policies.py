"""What the API server does with the policies of a rule and of the Pod label. No `konductor pods` runs here."""
from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator

import pytest
import yaml
from harness.credentials import default_token
from harness.gated_pods import HOME, NAME, gated_pod, pods_account
from harness.imposed import IMPOSED, POD_LABEL, enforcing, printed_policies
from harness.jobs import Object
from harness.workloads import merged
from harness.world import BUILD, World, wait_for

TERMS, OWN_GATE, MALFORMED = "semaphore/platform/backups=1", "semaphore.sync.konductor.io/q", "sync.konductor.io/malformed-pod-gate"
QUOTED = """semaphore/q, key='+"a"+'\\"""
RULES = {
    "plain": ("--selector", "rule in (plain, both), !spare", "--for", TERMS),
    "ready": ("--selector", "rule in (ready, both)", "--for", "semaphore/q", "--key-from", "namespace", "--until", "Ready", "--ready-timeout", "5m"),
    "keyed": ("--selector", "rule=keyed", "--for", "semaphore/q", "--key-from", "label:example.com/team", "--services"),
    "quoted": ("--selector", "rule=quoted", "--for", QUOTED),
    "narrow": ("--selector", "rule=narrow", "--for", TERMS, "--namespace-selector", "kubernetes.io/metadata.name=default"),
}


def all_policies(world: World) -> str:
    return "".join(printed_policies(world, "--impose", rule, *flags) for rule, flags in RULES.items()) + printed_policies(world, "--pod-label")


def pod(labels: dict[str, str], *gates: str, **more: object) -> Object:
    return merged(gated_pod("case", *gates, **more), {"metadata": {"labels": labels}})


def admitted(world: World, ns: str, body: Object) -> tuple[list[str], dict[str, str]]:
    """The gates and annotations that the Pod would get."""
    made = world.api.request("POST", world.api.path(ns, "pods") + "?dryRun=All", body)
    return [gate["name"] for gate in made["spec"].get("schedulingGates", [])], made["metadata"].get("annotations", {})


def warnings(world: World, ns: str, *bodies: Object) -> list[str]:
    return world.kubectl("-n", ns, "create", "--dry-run=server", "--validate=false", "-f", "-", input="\n".join(map(json.dumps, bodies))).stderr.splitlines()


def until_accounts_exist(world: World, *namespaces: str) -> None:
    for ns in namespaces:
        default_token(world, ns)


@contextlib.contextmanager
def bound_to_pods_role(world: World, *subject: str) -> Iterator[None]:
    world.kubectl("create", "clusterrolebinding", "also-konductor-pods", f"--clusterrole={NAME}", *subject)
    try:
        yield
    finally:
        world.kubectl("delete", "clusterrolebinding", "also-konductor-pods")


@pytest.fixture(scope="module")
def policies(cluster: World) -> Iterator[str]:
    text = all_policies(cluster)
    with pods_account(cluster), enforcing(cluster, text):
        yield text


@pytest.mark.usefixtures("policies")
def test_a_rule_gives_its_gate_and_terms_to_the_pods_that_it_selects(world: World, ns: str) -> None:
    until_accounts_exist(world, ns, "default")
    plain, ready = {IMPOSED + "plain": TERMS}, {IMPOSED + "ready": f"key={ns}, until=Ready, ready-timeout=5m, semaphore/q"}
    twice = [{"name": "c", "image": "none", "env": 2 * [{"name": "A"}], "ports": [{"containerPort": 80, "name": name} for name in "ab"]}]
    for body, terms in (
            (pod({"rule": "plain"}), plain),
            (pod({"rule": "plain"}, containers=twice), plain),
            ({**pod({}), "metadata": {"generateName": "case-", "labels": {"rule": "plain"}}}, plain),
            (pod({"rule": "plain"}, IMPOSED + "plain", annotations={IMPOSED + "plain": "semaphore/mine"}), plain),
            (pod({"rule": "both"}), plain | ready),
            (pod({"rule": "both"}, restartPolicy="Always"), ready),
            (pod({"rule": "keyed", "example.com/team": "A_1"}, restartPolicy="Always"), {IMPOSED + "keyed": "key=A_1, semaphore/q"}),
            (pod({"rule": "quoted"}), {IMPOSED + "quoted": QUOTED}),
            (pod({"rule": "plain", "spare": ""}), {}),
            (pod({"rule": "narrow"}), {}),
            (pod({}), {})):
        gates, annotations = admitted(world, ns, body)
        assert (sorted(gates), annotations) == (sorted(terms), terms), body
    assert admitted(world, "default", pod({"rule": "narrow"}))[0] == [IMPOSED + "narrow"]
    own = pod({"rule": "plain"}, OWN_GATE, annotations={"a": "b"})
    assert admitted(world, ns, own) == ([OWN_GATE, IMPOSED + "plain"], {"a": "b", **plain})
    assert warnings(world, ns, own, pod({"rule": "both"}), pod({POD_LABEL: "semaphore.q", "rule": "plain"})) == []


@pytest.mark.usefixtures("policies")
def test_the_twin_says_why_a_selected_pod_got_no_gate(world: World, ns: str) -> None:
    until_accounts_exist(world, ns)
    cases = [(pod({"rule": "plain"}, nodeName="n"), "the rule plain. It has spec.nodeName"),
             (pod({"rule": "plain"}, restartPolicy="Always"), "the rule plain. It has restartPolicy: Always"),
             (pod({"rule": "keyed"}), "the label example.com/team, which is missing"),
             (pod({"rule": "keyed", "example.com/team": ""}), "the label example.com/team, which is missing"),
             (pod({POD_LABEL: "semaphore.q"}, nodeName="n"), f"its label {POD_LABEL} names. It has spec.nodeName")]
    for body, words in cases:
        assert admitted(world, ns, body) == ([], {})
        said = warnings(world, ns, body)
        assert len(said) == 1 and words in said[0], (body, said)
    # If the API is turned off, only the validating objects act.
    rule = printed_policies(world, "--impose", "off", "--selector", "rule=off", "--for", TERMS)
    with enforcing(world, yaml.safe_dump_all(one for one in yaml.safe_load_all(rule) if one["kind"].startswith("Validating"))):
        assert "that API is off" in "".join(warnings(world, ns, pod({"rule": "off"})))


@pytest.mark.usefixtures("policies")
def test_no_pod_waits_in_the_namespace_in_which_konductor_really_runs(world: World, ns: str) -> None:
    until_accounts_exist(world, ns, HOME, "kube-system", "default")
    body = pod({"rule": "plain", POD_LABEL: "semaphore.q"})
    assert admitted(world, HOME, body) == admitted(world, "kube-system", body) == ([], {})
    with bound_to_pods_role(world, f"--serviceaccount={ns}:{NAME}"):
        wait_for("the namespace is skipped", lambda: admitted(world, ns, body) == ([], {}))
        assert warnings(world, ns, body) == []
        assert len(admitted(world, "default", body)[0]) == 2
        world.kubectl("patch", "clusterrolebinding", "also-konductor-pods", "-p", json.dumps({"subjects": [{"kind": "Group", "name": "system:serviceaccounts"}]}))
        wait_for("rights of all accounts exempt no namespace", lambda: len(admitted(world, ns, body)[0]) == 2)


@pytest.mark.usefixtures("policies")
def test_the_label_becomes_a_gate_and_no_value_refuses_the_pod(world: World, ns: str) -> None:
    until_accounts_exist(world, ns)
    longest = "s." + 61 * "q"
    gates = {"semaphore.q": OWN_GATE, "Semaphore.Q": OWN_GATE, "wait": "sync.konductor.io/wait", longest: "s.sync.konductor.io/" + longest[2:],
             "bell.example.com.a-1": "bell.example.com.sync.konductor.io/a-1",
             **dict.fromkeys(("", "true", "a..b", "a_b.c", "a-.b", "a.-b", "semaphore.a_b", "imposed.plain"), MALFORMED)}
    for value, gate in gates.items():
        assert admitted(world, ns, pod({POD_LABEL: value}, restartPolicy="Always")) == ([gate], {}), value
    assert admitted(world, ns, pod({POD_LABEL: "semaphore.q"}, "example.com/a"))[0] == ["example.com/a", OWN_GATE]
    assert admitted(world, ns, pod({POD_LABEL: "semaphore.q"}, OWN_GATE))[0] == [OWN_GATE]


@pytest.mark.usefixtures("policies")
def test_the_terms_cannot_change_while_the_gate_is_closed(world: World, ns: str) -> None:
    until_accounts_exist(world, ns)
    world.api.create(ns, "pods", pod({"rule": "plain"}))

    def status_of(patch: Object) -> int:
        return world.api.patch(ns, "pods", "case", patch, expect_ok=False)[0]

    changes = [{"metadata": {"annotations": annotations}} for annotations in ({IMPOSED + "plain": "semaphore/mine"}, {IMPOSED + "plain": None}, None)]
    assert [status_of(change) for change in changes] == [403, 403, 403]
    assert status_of({"metadata": {"annotations": {"a": "b", IMPOSED + "other": "c"}, "labels": {"rule": None}}}) == 200
    assert status_of({"spec": {"schedulingGates": None}}) == 200
    assert [status_of(change) for change in changes] == [200, 200, 200]


def test_gitops_tools_see_no_drift(world: World, ns: str, policies: str) -> None:
    until_accounts_exist(world, ns)
    bare = pod({"rule": "plain", POD_LABEL: "semaphore.q"})
    del bare["spec"]["schedulingGates"], bare["metadata"]["annotations"]
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "case"},
           "spec": {"template": {"metadata": {"labels": bare["metadata"]["labels"]}, "spec": bare["spec"]}}}
    work = yaml.safe_dump_all([bare, job])
    for _ in range(2):
        said = world.kubectl("-n", ns, "apply", "--server-side", "-f", "-", input=work).stderr
        assert said == ""
    pods = wait_for("the Job has its Pod", lambda: len(found := world.api.list(ns, "pods")) == 2 and found)
    assert [len(one["spec"]["schedulingGates"]) for one in pods] == [2, 2]
    assert world.kubectl("-n", ns, "diff", "--server-side", "-f", "-", input=policies + "---\n" + work, check=False).stdout == ""
    stored = json.loads(world.kubectl("get", "-o", "json", "-f", "-", input=policies).stdout)["items"]
    for printed, one in zip(yaml.safe_load_all(policies), stored, strict=True):
        if printed["apiVersion"] == one["apiVersion"]:
            assert printed.get("spec") == one.get("spec"), "the server adds no default"


def test_the_command_refuses_what_no_pod_could_wait_for(world: World) -> None:
    def printing(*flags: str) -> tuple[int, bool, str]:
        done = world.run(str(BUILD / "bin/konductor"), "manifests", *flags, "--plugin-dir", str(world.plugins), check=False)
        return done.returncode, bool(done.stdout), done.stderr

    rule = ("--impose", "r", "--selector", "a=b", "--for")
    for flags, words in ((("once/a",), "--for: "), (("lease/a", "--until", "Ready"), "until"), (("lease/a", "--key-from", "namespace"), "its kind takes none"),
                         (("semaphore/a,key=b", "--key-from", "namespace"), "a key of its own"), (("semaphore/a", "--key-from", "team"), "label:KEY"),
                         (("semaphore/a", "--key-from", "label:a'b"), "cannot be the key of a label")):
        code, printed, said = printing(*rule, *flags)
        assert (code, printed) == (2, False) and words in said, (flags, said)
    code, printed, said = printing(*rule, "semaphore/a")
    assert (code, printed) == (0, True) and "Kubernetes 1.36" in said
    world.kubectl("apply", "--dry-run=server", "-f", "-", input=printed_policies(world, "--jobs", "suspension"))


@pytest.mark.long
def test_rules_that_outlive_konductor_refuse_and_gate_no_pod(world: World) -> None:
    other = World(world.dir)
    other.plugins = world.plugins
    body = pod({"rule": "plain", POD_LABEL: "semaphore.q"})

    def restart() -> None:
        other.run(other.cluster, "restart", "apiserver", "--dir", str(other.cluster_dir), timeout=200)
        other.attach()

    def is_gated() -> bool:
        made = other.api.request("POST", other.api.path("default", "pods") + "?dryRun=All", body, expect_ok=False)
        assert made[0] != 201 or len(made[1]["spec"].get("schedulingGates", [])) == 2, "a restart lets no Pod pass"
        return made[0] == 201

    def remaining_crds() -> dict[str, object]:
        """After a conflict the API server finalizes a CRD again only when it changes, or after five minutes. So this changes them."""
        path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
        crds = {one["metadata"]["name"]: one["status"]["conditions"] for one in other.api.request("GET", path)["items"]}
        other.kubectl("annotate", "crd", "--all", "--overwrite", f"seen={time.time()}", check=False)
        return crds

    with world.another_cluster(other.cluster_dir, timeout=120):
        installed = other.attach().apply_manifests()
        until_accounts_exist(other, "default", "kube-system")
        with enforcing(other, all_policies(other)):
            with pods_account(other):
                restart()
                wait_for("the rule acts after a restart", is_gated)
            other.kubectl("delete", "--wait=false", "-f", "-", input=installed, timeout=120)
            wait_for(lambda: f"the CRDs are gone: {remaining_crds()}", lambda: not remaining_crds(), timeout=120)
            restart()
            for ns in ("default", "kube-system"):
                assert admitted(other, ns, body) == admitted(other, ns, pod({})) == ([], {})
            assert warnings(other, "default", body) == []
