"""The chart's pods.rules and pods.label give what `konductor manifests` prints, and the uninstall leaves no gate."""
import json
import subprocess

import pytest
from harness.gated_pods import gated_pod
from harness.helm import KUBERNETES, Helm
from harness.imposed import (
    ADMISSION,
    IMPOSED,
    POD_LABEL,
    admission_version,
    printed_policies,
)
from harness.manifests import loaded
from harness.typist import Typist, commands_below
from harness.world import BUILD, ROOT, World, wait_for

CHART = str(ROOT / "packaging/helm/konductor")
PLAIN = {"name": "backups", "selector": {"matchLabels": {"app": "mover"}}, "for": "semaphore/platform/backups"}
# What a rule changes of PLAIN, and the same as flags. The chart passes on the other fields.
RULES = [
    ({}, ["--selector=app=mover"]),
    ({"name": "123", "keyFrom": "namespace", "for": " Sem/platform/a=2,\n ratelimit/b ",
      "selector": {"matchLabels": {"b": "no", "a": ""}, "matchExpressions": [{"key": "c", "operator": "DoesNotExist", "values": []}]},
      "namespaceSelector": {"matchExpressions": [{"key": "example.com/stage", "operator": "NotIn", "values": ["1", "on"]}]}},
     ["--key-from=namespace", "--selector=a=,b=no,!c", "--namespace-selector=example.com/stage notin (1, on)"]),
    ({"name": "rule-name-2", "keyFrom": "label:semaphore/rule-name"}, ["--selector=app=mover", "--key-from=label:semaphore/rule-name"]),
    ({"name": "quotes", "services": True, "for": "semaphore/a, key=it's\"\\'+<b>é"}, ["--selector=app=mover", "--services"]),
    ({"name": "ready", "until": "Ready", "readyTimeout": "1h30m", "keyFrom": "label:A"},
     ["--selector=app=mover", "--until=Ready", "--ready-timeout=1h30m", "--key-from=label:A"]),
    ({"name": "on", "services": True, "keyFrom": "namespace"}, ["--selector=app=mover", "--services", "--key-from=namespace"]),
]


@pytest.fixture(params=[3, pytest.param(4, marks=pytest.mark.long)], ids=["helm3", "helm4"])
def helm(world: World, request: pytest.FixtureRequest) -> Helm:
    return Helm(world, request.param)


def templated(helm: Helm, pods: dict, *flags: str) -> subprocess.CompletedProcess:
    file = helm.world.dir / "values.json"
    file.write_text(json.dumps({"pods": pods, "crds": {"enabled": False}}))
    return helm("template", CHART, KUBERNETES, f"--values={file}", "--show-only=templates/pods.yaml", *flags, check=False)


def test_the_chart_prints_the_rules_of_the_command(helm: Helm) -> None:
    def printed(*flags: str) -> dict:
        return loaded(helm.world.run(str(BUILD / "bin/konductor"), "manifests", *flags, f"--plugin-dir={helm.world.plugins}").stdout)

    rules = [{**PLAIN, **changed} for changed, _ in RULES]
    for version, *flags in (("v1", "--namespace=konductor-system", f"--api-versions={ADMISSION}/v1/MutatingAdmissionPolicy"),
                            ("v1beta1", "--namespace=locks", "--set=admissionVersion=v1beta1")):
        wanted = loaded(templated(helm, {"enabled": True}, *flags).stdout) | printed("--pod-label", f"--admission-version={version}")
        for rule, (_, own_flags) in zip(rules, RULES, strict=True):
            wanted |= printed("--impose", rule["name"], "--for", rule["for"], *own_flags, f"--admission-version={version}")
        done = templated(helm, {"rules": rules, "label": True}, *flags)
        assert not done.stderr and loaded(done.stdout) == wanted


def test_the_chart_refuses_a_rule_that_cannot_work(helm: Helm) -> None:
    def rule(**changed: object) -> dict:
        return {"rules": [{name: value for name, value in {**PLAIN, **changed}.items() if value is not None}]}

    for pods, cause in (({**rule(), "enabled": False}, "set pods.enabled=true"),
                        ({"rules": [PLAIN, PLAIN]}, "two rules with the name backups"),
                        (rule(selector=None), "missing property 'selector'"),
                        (rule(selector={"matchLabels": {}}), "backups has an empty selector"),
                        (rule(name="My_rule"), "'My_rule' does not match"),
                        (rule(keyFrom="label:a'+b"), "/keyFrom"),
                        (rule(readyTimeout="5m"), "'until' required"),
                        (rule(**{"for": "semaphore/a, Once/b"}), '"Once/b" is of a kind that a Pod cannot wait for'),
                        (rule(**{"for": "semafore/a"}), "names no kind"),
                        (rule(**{"for": "until=Ready, semaphore/a"}), "is not KIND/"),
                        (rule(**{"for": "lease/a"}, until="Ready"), "Remove `until`")):
        done = templated(helm, pods, "--set=admissionVersion=v1")
        assert done.returncode != 0 and cause in done.stderr, (pods, done.stderr)
    assert "docs/impose.md#before-kubernetes-136" in templated(helm, rule()).stderr
    assert templated(helm, rule(**{"for": "lamp.example.com/a"}), "--set=admissionVersion=v1").returncode == 0


@pytest.mark.long
def test_no_pod_is_gated_after_the_uninstall(helm: Helm) -> None:
    cluster = World(helm.world.dir)
    with helm.world.another_cluster(cluster.cluster_dir, timeout=120):
        administrator = Typist(cluster.attach(), cluster.kubeconfig)
        administrator.installs_helm(helm.version)
        values = administrator.home / "values.json"
        values.write_text(json.dumps({"pods": {"rules": [PLAIN], "label": True}}))
        pod = gated_pod("mover", "example.com/other", restartPolicy="Never")
        pod["metadata"]["labels"] = {"app": "mover", POD_LABEL: "semaphore.a"}
        all_gates = {"example.com/other", "semaphore.sync.konductor.io/a", IMPOSED + "backups", IMPOSED + "by-hand"}

        def gates_of(found: dict) -> set[str]:
            return {gate["name"] for gate in found.get("spec", {}).get("schedulingGates", [])}

        def until_new_pods_get(gates: set[str], ns: str = "default") -> None:
            path, new = cluster.api.path(ns, "pods") + "?dryRun=All", {**pod, "metadata": {**pod["metadata"], "name": "new"}}
            wait_for(f"new Pods get {gates}", lambda: gates_of(cluster.api.request("POST", path, new, expect_ok=False)[1]) == gates)

        def install() -> None:
            administrator.types(f"helm upgrade --install konductor {CHART} -n locks --create-namespace -f {values}")
            by_hand = printed_policies(helm.world, "--impose=by-hand", "--selector=app=mover", "--for=semaphore/a")
            cluster.kubectl("apply", "--server-side", "-f", "-", input=by_hand)
            until_new_pods_get(all_gates)

        install()
        until_new_pods_get({"example.com/other"}, "locks")
        cluster.api.create("default", "pods", pod)
        steps = commands_below("operate/uninstall.md", "Uninstall `konductor pods`")
        administrator.types(*steps)
        assert gates_of(cluster.api.list("default", "pods")[0]) == {"example.com/other"}
        until_new_pods_get({"example.com/other"})
        administrator.types(f"helm upgrade konductor {CHART} -n locks --reset-then-reuse-values --set pods=false")

        install()
        administrator.types("helm uninstall konductor -n locks")  # without those steps, so one rule stays
        until_new_pods_get({"example.com/other"})
        assert administrator.types("kubectl get mutatingadmissionpolicies -o name").split() == [
            f"mutatingadmissionpolicy.{ADMISSION}/konductor-imposed-by-hand"]

        without_api = {"runtime-config": f"{ADMISSION}/v1beta1=false", "feature-gates": "MutatingAdmissionPolicy=false"}
        if admission_version(cluster) == "v1beta1":  # later releases always serve it
            (cluster.cluster_dir / "apiserver-flags.json").write_text(json.dumps(without_api))
            cluster.run(cluster.cluster, "restart", "apiserver", "--dir", str(cluster.cluster_dir), timeout=120)
        assert "konductor-imposed-by-hand" in administrator.types(*steps)
