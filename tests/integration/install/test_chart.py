"""The Helm charts, with Helm 3 and Helm 4. Each test on an API server has one of its own, because a chart installs for the whole cluster."""
import json
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from harness.helm import KUBERNETES, SYSTEM, Helm, helms
from harness.manifests import (
    EVERYTHING,
    MANIFESTS,
    install_yaml,
    kustomized,
    loaded,
    objects,
)
from harness.samples import by_name, pod_monitor
from harness.world import ROOT, World, until_established, wait_for

CHART = ROOT / "packaging/helm/konductor"
CRDS = CHART / "charts/konductor-crds"

# Wrong values, and what Helm says of each.
REFUSED = {
    "replica=3": "'replica' not allowed",
    "replicas=two": "'/replicas': got string, want integer",
    "guards=deny": "'/guards': value must be one of 'refuse', 'warn', 'off'",
    "crds.kept=true": "'kept' not allowed",
    "crds.keep=always": "'/keep': got string, want boolean",
    "networkPolicy.apiServerCIDRs={10.0.0.1}": "'/networkPolicy/apiServerCIDRs/0': '10.0.0.1' does not match",
    "image.digest=abc": "'/image/digest': 'abc' does not match",
    "pods.laterGate={a}": "'laterGate' not allowed",
    "image.tag=11": "'/image/tag': got number, want string",
    "registry=https://registry.example.com": "'/registry': 'https://registry.example.com' does not match",
}


def parent_chart(world: World, *charts: Path) -> Path:
    """It depends on these. It has to name them, or Helm ignores the conditions of their own dependencies."""
    parent = Path(tempfile.mkdtemp(prefix="parent-", dir=world.dir))
    for chart in charts:
        shutil.copytree(chart, parent / "charts" / chart.name)
    dependencies = [{"name": chart.name, "version": "*", "condition": f"{chart.name}.enabled"} for chart in charts]
    (parent / "Chart.yaml").write_text(json.dumps({"apiVersion": "v2", "name": "parent", "version": "1.0.0", "dependencies": dependencies}))
    return parent


def test_the_charts_have_the_version_of_the_project(world: World) -> None:
    version, = re.findall(r"^project\(konductor VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(), re.MULTILINE)
    for chart in (CHART, CRDS):
        stated = re.findall(r"^ *(?:v|appV)ersion: (\S+)$", (chart / "Chart.yaml").read_text(), re.MULTILINE)
        assert len(stated) >= 2 and {*stated} == {version}, f"{chart}/Chart.yaml: {stated}, but the project is {version}"


@pytest.mark.long
def test_default_values_give_the_committed_manifests(world: World) -> None:
    committed = by_name(world, *EVERYTHING)
    del committed["Namespace", SYSTEM]  # `helm install --create-namespace` makes it
    crds = {key: one for key, one in committed.items() if key[0] == "CustomResourceDefinition"}
    for helm in helms(world):
        helm("lint", "--strict", KUBERNETES, str(CHART), str(CRDS))
        assert helm.objects(CHART) == committed
        assert helm.objects(CHART, "--set=crds.enabled=false") == {key: one for key, one in committed.items() if key not in crds}
        assert helm.objects(CRDS) == crds


@pytest.mark.long
def test_guards_have_three_levels(world: World) -> None:
    values = world.dir / "values.yaml"
    values.write_text("guards: off\n")  # which YAML reads as false
    warn = by_name(world, MANIFESTS / "guards/warn/guards.yaml")
    for helm in helms(world):
        assert warn.items() <= helm.objects(CHART, "--set=guards=warn").items()
        for off in ("--set=guards=off", f"--values={values}"):
            policies = {name.partition(".")[0] for kind, name in helm.objects(CHART, off) if kind == "ValidatingAdmissionPolicy"}
            # These are no guards that anybody chooses.
            assert policies == {"konductor-kept-claims", "konductor-held-claims", "konductor-keys", "konductor-job-checks", "konductor-job-hints",
                                "konductor-pod-hints", "konductor-template-hints", "konductor-waiters"}, policies


@pytest.mark.long
def test_jobs_is_the_component_of_that_name(world: World) -> None:
    plain, wanted = (objects(world, kustomized(world, *components)) for components in ((), ("jobs",)))
    added = {key: one for key, one in wanted.items() if key not in plain}
    assert ("Deployment", "konductor-jobs") in added
    for helm in helms(world):
        shown = helm.objects(CHART, "--set=jobs=true")
        assert {key: one for key, one in shown.items() if key in added} == added
        assert not {*added} & {*helm.objects(CHART)}
        suspending = helm.template(CHART, "--set=jobs=true", "--api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy")
        assert "konductor-jobs-suspend" in suspending
        beta = loaded(helm.template(CHART, "--set=jobs=true,workloads={taskrun}", "--api-versions=admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy"))
        component = loaded((MANIFESTS / "jobs/suspension/policies.yaml").read_text())
        role = ("ClusterRole", "konductor-jobs-suspend")
        assert beta[role] == component.pop(role)
        assert {key: one for key, one in beta.items() if key[0].startswith("Mutating")} == {
            key: {**one, "apiVersion": "admissionregistration.k8s.io/v1beta1"} for key, one in component.items()
            if "." not in key[1] or "-jobsets." in key[1] or "-taskruns." in key[1]}


@pytest.mark.long
def test_pods_is_the_component_of_that_name_in_any_namespace_and_with_plugins(world: World) -> None:
    wanted = objects(world, kustomized(world, "pods"))
    del wanted["Namespace", SYSTEM]
    for helm in helms(world):
        assert helm.objects(CHART, "--set=pods=true") == wanted
        elsewhere = helm.template(CHART, "--set=pods=true", namespace="other")
        assert SYSTEM not in elsewhere and "'system:serviceaccount:other:konductor-pods'" in elsewhere
        shown = helm.objects(CHART, "--set=pods=true,jobs=true,workloads={workflow},workloadTypes=x,plugins[0].image=i,plugins[0].file=/a.so")
        operator, pods = (shown["Deployment", name]["spec"]["template"]["spec"] for name in ("konductor", "konductor-pods"))
        assert (pods["initContainers"], pods["volumes"]) == (operator["initContainers"], operator["volumes"])
        assert "workload" not in json.dumps(pods) and "--trust-plugin-dir=/mnt/konductor/plugins" in pods["containers"][0]["args"]


@pytest.mark.long
def test_one_value_lets_the_operator_read_workloads_and_one_names_cluster_types(world: World) -> None:
    plain, wanted = (objects(world, kustomized(world, *components)) for components in ((), ("observe-workloads",)))
    added, = (one for key, one in wanted.items() if key not in plain)
    assert added["roleRef"]["name"] == "konductor-wait" and added["subjects"] == plain["ClusterRoleBinding", "konductor-operator"]["subjects"]
    del wanted["Namespace", SYSTEM]
    for helm in helms(world):
        assert helm.objects(CHART, "--set=observe.workloads=true") == wanted
        shown = helm.objects(CHART, "--set=observe.clusterTypes={nodes,storageclasses.storage.k8s.io}")
        command = shown["Deployment", "konductor"]["spec"]["template"]["spec"]["containers"][0]["command"]
        assert command[-1] == "--observe-cluster-types=nodes,storageclasses.storage.k8s.io", command
        rules = shown["ClusterRole", "konductor-observes-cluster-types"]["rules"]
        assert [(*rule["apiGroups"], *rule["resources"]) for rule in rules] == [("", "nodes"), ("storage.k8s.io", "storageclasses")], rules


@pytest.mark.long
def test_one_replica_does_not_block_a_drain(world: World) -> None:
    for helm in helms(world):
        assert "PodDisruptionBudget" not in helm.template(CHART, "--set=replicas=1")


@pytest.mark.long
def test_only_false_hides_the_elections(world: World) -> None:
    for helm in helms(world):
        plain = helm.objects(CHART)
        hidden = plain.keys() - helm.objects(CHART, "--set=readableElections=false").keys()
        assert hidden == {("Role", "konductor-elections"), ("RoleBinding", "konductor-elections")}
        assert helm.objects(CHART, "--set=readableElections=null") == plain  # as after --reuse-values of an older release


@pytest.mark.long
def test_the_notes_name_a_namespace_that_kondctl_does_not_expect(world: World) -> None:
    for helm in helms(world):
        for namespace, expected in ((SYSTEM, []), ("other", ["other"])):
            shown = helm("install", "any-name", str(CHART), "--dry-run=client", "--take-ownership", "--namespace", namespace,
                         kubeconfig=str(world.kubeconfig)).stdout
            assert re.findall(r"export KONDUCTOR_OPERATOR_NAMESPACE=(\S+)", shown) == expected


@pytest.mark.long
def test_the_notes_name_reused_values_that_keep_the_previous_image(world: World) -> None:
    reused = "--set=image.tag=0.4.0,registry=konductor.io,global.imageRegistry=mirror.example.com"
    for helm in helms(world):
        shown = helm("install", "any-name", str(CHART), "--dry-run=client", "--take-ownership", reused, kubeconfig=str(world.kubeconfig)).stdout
        assert "the image has the tag 0.4.0" in shown and "The image comes from konductor.io" in shown


@pytest.mark.long
def test_the_pod_monitor_of_the_component_has_the_labels_that_prometheus_selects(world: World) -> None:
    wanted = pod_monitor(world, kustomized(world, "metrics"))
    wanted["metadata"]["labels"]["release"] = "prometheus"
    for helm in helms(world):
        shown = helm.template(CHART, "--set=metrics.podMonitor.enabled=true,metrics.podMonitor.labels.release=prometheus")
        assert pod_monitor(world, shown) == wanted


@pytest.mark.long
def test_each_wrong_value_is_refused_with_a_sentence(world: World) -> None:
    for helm in helms(world):
        done = helm("template", str(CHART), KUBERNETES, "--set", ",".join(REFUSED), check=False)
        assert done.returncode != 0 and not [said for said in REFUSED.values() if said not in done.stderr], done.stderr


@pytest.mark.long
def test_a_chart_can_depend_on_both(world: World) -> None:
    parent, crd = parent_chart(world, CHART, CRDS), "kind: CustomResourceDefinition\n"
    for helm in helms(world):
        shown = helm.template(parent, "--set=konductor.enabled=true,konductor.crds.enabled=false,konductor-crds.enabled=true,global.any=value")
        assert "kind: Deployment" in shown and shown.count(crd) == (MANIFESTS / "konductor.yaml").read_text().count(crd)


COLUMN, OLDER = "name: AGE", "name: AGE-BEFORE"  # in the CRDs of today, and of a release before
SEMAPHORE = json.dumps({"apiVersion": "sync.konductor.io/v1", "kind": "Semaphore", "metadata": {"name": "mine"}, "spec": {"permits": 1}})


class Cluster:
    """An API server without Konductor, and one of the two Helms."""

    def __init__(self, program: Helm, directory: Path) -> None:
        self.program, self.world = program, program.world
        self.kubeconfig = str(directory / "kubeconfig")

    def helm(self, *arguments: str) -> None:
        self.program(*arguments, "--namespace", SYSTEM, kubeconfig=self.kubeconfig)

    def kubectl(self, *arguments: str, **options) -> subprocess.CompletedProcess:
        return self.world.run("kubectl", "--kubeconfig", self.kubeconfig, *arguments, **options)

    def ours(self, kinds: str) -> list[str]:
        return self.kubectl("get", kinds, "-A", "-l", "app.kubernetes.io/part-of=konductor", "-o", "name").stdout.split()

    def field(self, path: str, *name: str) -> str:
        return self.kubectl("-n", SYSTEM, "get", *name, "-o", f"jsonpath={{{path}}}").stdout

    def until_established(self) -> None:
        until_established(self.kubectl)

    def create_semaphore(self) -> str:
        """Its UID."""
        self.until_established()
        wait_for("its kind is served", lambda: self.kubectl("-n", SYSTEM, "apply", "-f", "-", input=SEMAPHORE, check=False).returncode == 0)
        return self.uid()

    def uid(self) -> str:
        return self.field(".metadata.uid", "semaphore", "mine")

    def has_no_crds(self) -> bool:
        """Changes those that are left. After a conflict the API server's finalizer looks at a deleted CRD only when it changes, or minutes later."""
        left = self.ours("crd")
        if left:
            self.kubectl("annotate", "--overwrite", *left, f"example.com/seen={time.monotonic()}", check=False)
        return not left

    def has_older_crds(self) -> bool:
        shown = self.kubectl("get", "crd", "-o", "yaml").stdout
        assert (COLUMN + "\n" in shown) != (OLDER + "\n" in shown), "all CRDs are of one release"
        return OLDER in shown

    def refuses(self) -> bool:
        """Whether the guards do, where a namespace has not chosen."""
        return "NotIn" in self.field(".spec.matchResources.namespaceSelector", "validatingadmissionpolicybinding", "konductor-claims-refuse")


def on_new_clusters(test: Callable[[Cluster], None]) -> Callable[[World], None]:
    """One for each Helm."""
    def on_each(world: World) -> None:
        for program in helms(world):
            with world.another_cluster(world.dir / "empty"):
                test(Cluster(program, world.dir / "empty"))
    return pytest.mark.long(on_each)


def older_chart(world: World, version: int) -> Path:
    chart = world.dir / f"older-for-{version}"
    shutil.copytree(CHART, chart)
    crds = chart / CRDS.relative_to(CHART) / "files/crds.yaml"
    crds.write_text(crds.read_text().replace(COLUMN, OLDER))
    return chart


@on_new_clusters
def test_upgrades_the_crds_and_keeps_what_users_made(cluster: Cluster) -> None:
    cluster.helm("install", "first", str(older_chart(cluster.world, cluster.program.version)), "--create-namespace", "--set=guards=warn")
    made = cluster.create_semaphore()
    assert cluster.has_older_crds() and not cluster.refuses()
    cluster.helm("upgrade", "first", str(CHART), "--reset-then-reuse-values", "--set=guards=refuse,replicas=1")
    assert not cluster.has_older_crds() and cluster.refuses() and not cluster.ours("poddisruptionbudgets")

    cluster.helm("uninstall", "first")
    assert cluster.uid() == made
    assert not cluster.ours("deployments,roles,rolebindings,clusterrolebindings,validatingadmissionpolicies")
    roles = {name.partition("/konductor-")[2].partition(".")[0] for name in cluster.ours("clusterroles")}
    assert roles == {"user", "wait", "view", "edit", "act-for-others"}

    cluster.helm("install", "first", str(CHART), "--set=crds.keep=false")
    assert cluster.uid() == made
    cluster.helm("uninstall", "first")
    wait_for("the CRDs go if a user wants it", cluster.has_no_crds, every=1)
    assert not cluster.ours("clusterroles")


@on_new_clusters
def test_adopts_what_kubectl_installed(cluster: Cluster) -> None:
    deployment = "deployment", "konductor"
    cluster.kubectl("apply", "--server-side", "-f", "-", input=install_yaml(cluster.world).replace(COLUMN, OLDER))
    made = cluster.create_semaphore(), cluster.field(".metadata.uid", *deployment)
    forced = ["--force-conflicts"] if cluster.program.version == 4 else []  # kubectl stays an owner of the fields that do not change
    cluster.helm("install", "any-name", str(CHART), "--take-ownership", "--set=guards=warn", *forced)
    assert not cluster.has_older_crds() and not cluster.refuses()
    cluster.helm("upgrade", "any-name", str(CHART), "--set=replicas=3", *forced)
    assert (cluster.uid(), cluster.field(".metadata.uid", *deployment)) == made
    assert cluster.field(".spec.replicas", *deployment) == "3"


@on_new_clusters
def test_a_chart_may_bring_a_semaphore_once_the_crds_are_there(cluster: Cluster) -> None:
    cluster.helm("install", "crds", str(CRDS), "--create-namespace")
    cluster.until_established()
    parent = parent_chart(cluster.world, CHART)
    (parent / "templates").mkdir()
    (parent / "templates/semaphore.yaml").write_text(SEMAPHORE)
    cluster.helm("install", "parent", str(parent), "--set=konductor.crds.enabled=false")
    assert cluster.uid()
