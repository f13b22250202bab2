"""What the chart's values do to its objects, as PyYAML reads them."""
import json
import re

import pytest
import yaml
from harness.credentials import default_token
from harness.helm import KEPT, KUBERNETES, SYSTEM, Helm
from harness.manifests import kustomized, loaded, objects
from harness.prometheus import MONITORING, shipped_rules
from harness.world import ROOT, World

pytestmark = pytest.mark.long

CHART = ROOT / "packaging/helm/konductor"
ON = {"enabled": True}
ALL_OBJECTS = {"jobs": True, "pods": True, "workloads": ["workflow"], "workloadTypes": "=", "flowControl": True, "networkPolicy": ON,
               "observe": {"workloads": True, "clusterTypes": ["nodes"]}, "metrics": {"podMonitor": ON, "alerts": ON, "dashboard": ON}}
# Without quotes none of these is a string in YAML 1.1.
TRAPS = ["=", "<<", "on", "No", "~", "1:30", "0o7", "1_000", "2027-01-01"]


@pytest.fixture(params=[3, 4], ids=["helm3", "helm4"])
def helm(world: World, request: pytest.FixtureRequest) -> Helm:
    return Helm(world, request.param)


def rendered(helm: Helm, values: dict, namespace: str = SYSTEM) -> dict[tuple[str, str], dict]:
    """With the objects of `helm test`."""
    file = helm.world.dir / "values.json"
    file.write_text(json.dumps(values))
    done = helm("template", str(CHART), KUBERNETES, f"--namespace={namespace}", f"--values={file}",
                "--api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy")
    assert not done.stderr
    return loaded(done.stdout)


def pods_of(found: dict[tuple[str, str], dict]) -> list[dict]:
    return [*(one["spec"]["template"] for (kind, _), one in found.items() if kind == "Deployment"), found["Pod", "konductor-test"]]


def test_each_object_has_the_labels_and_the_namespace(helm: Helm) -> None:
    labels = {"team": "on", "app.kubernetes.io/name": "theirs", "app.kubernetes.io/part-of": "theirs"}
    found = rendered(helm, {**ALL_OBJECTS, "commonLabels": labels, "crds": {"commonLabels": labels}}, namespace="123")
    assert SYSTEM not in json.dumps([*found.values()])
    for metadata in (one["metadata"] for one in (*found.values(), *pods_of(found))):
        assert metadata["labels"].items() >= {"team": "on", "app.kubernetes.io/part-of": "konductor"}.items(), metadata
        assert metadata.get("namespace", "123") == "123"
    spec = found["Deployment", "konductor"]["spec"]
    assert {"app.kubernetes.io/name": "konductor"}.items() == spec["selector"]["matchLabels"].items() <= spec["template"]["metadata"]["labels"].items()


def test_the_metrics_name_objects_only_with_monitoring(helm: Helm) -> None:
    for metrics, count in (({}, 0), ({"podMonitor": ON}, 1000), ({"alerts": ON}, 1000), ({"dashboard": ON}, 1000),
                           ({"objects": 100000}, 100000), ({"objects": 0, "alerts": ON}, 0)):
        *programs, _ = pods_of(rendered(helm, {"jobs": True, "pods": True, "metrics": metrics}))
        assert [f"--metrics-objects={count}" in one["spec"]["containers"][0]["command"] for one in programs] == 3 * [True], metrics


def test_all_pods_have_the_same_settings(helm: Helm, ns: str) -> None:
    placement = {"imagePullSecrets": [{"name": "a"}], "priorityClassName": "system-cluster-critical", "nodeSelector": {"a": "no"},
                 "tolerations": [{"operator": "Exists"}], "affinity": {"nodeAffinity": {}}}
    env = [{"name": f"V{number}", "value": value} for number, value in enumerate(TRAPS)]
    mount, volume = {"name": "ca", "mountPath": "/ca"}, {"name": "ca", "emptyDir": {}}
    pods = pods_of(rendered(helm, {
        **ALL_OBJECTS, **placement, "extraEnv": env, "extraVolumeMounts": [mount], "extraVolumes": [volume], "args": TRAPS,
        "podSecurityContext": {"fsGroup": 1000700000, "runAsNonRoot": False, "seccompProfile": None}, "resources": {"limits": {"cpu": "1"}},
        "podLabels": {"a": "b"}, "podAnnotations": {"a": "="}, "plugins": [{"image": "i", "file": "/a.so"}]}))
    assert len(pods) == 4
    default_token(helm.world, ns)
    for metadata, spec in ((pod["metadata"], pod["spec"]) for pod in pods):
        assert (metadata["labels"]["a"], metadata["annotations"]["a"]) == ("b", "=")
        assert placement.items() <= spec.items() and spec["securityContext"] == {"fsGroup": 1000700000, "runAsNonRoot": False}
        assert volume in spec["volumes"] and mount in spec["containers"][0]["volumeMounts"]
        for container in (*spec.get("initContainers", []), *spec["containers"]):
            assert container["env"] == env and container["resources"]["limits"]["cpu"] == "1"
        helm.world.api.request("POST", f"{helm.world.api.path(ns, 'pods')}?dryRun=All&fieldValidation=Strict",
                               {"metadata": {"name": "any"}, "spec": {**spec, "serviceAccountName": "default"}})


def test_the_registry_wins_over_the_global_one_and_a_digest_pins_the_image(helm: Helm) -> None:
    mirror, digest = {"global": {"imageRegistry": "mirror.example.com:5000/team/"}}, "sha256:" + 64 * "a"
    for values, image in ((mirror, "mirror.example.com:5000/team/konductor:dev"),
                          ({**mirror, "registry": "konductor.io", "image": {"digest": digest}}, f"konductor.io/konductor:dev@{digest}")):
        assert {pod["spec"]["containers"][0]["image"] for pod in pods_of(rendered(helm, {**ALL_OBJECTS, **values}))} == {image}
    mirror["global"]["imagePullSecrets"] = ["a", {"name": "b"}]
    assert [pod["spec"]["imagePullSecrets"] for pod in pods_of(rendered(helm, mirror))] == 2 * [[{"name": "a"}, {"name": "b"}]]
    for wrong in (f"image.tag={digest}", f"image.tag=1@{digest},image.digest={digest}"):
        assert "only as image.digest" in helm("template", str(CHART), KUBERNETES, "--set", wrong, check=False).stderr


def test_the_values_of_the_manual_give_alerts_a_dashboard_and_tls(helm: Helm) -> None:
    section = (ROOT / "docs/operate.md").read_text().partition("\n## Monitoring\n")[2].partition("\n## ")[0]
    plain, tls = map(yaml.safe_load, re.findall(r"(?s)```yaml\n(.*?)```", section))
    found = rendered(helm, plain)
    rules, board = found["PrometheusRule", "konductor"], found["ConfigMap", "konductor-dashboard"]
    assert rules["spec"] == shipped_rules() and rules["metadata"]["labels"]["release"] == "kube-prometheus-stack"
    assert json.loads(board["data"]["konductor.json"]) == json.loads((MONITORING / "dashboard.json").read_text())
    assert board["metadata"]["labels"]["grafana_dashboard"] == "1"

    found = rendered(helm, tls)
    assert [pod["spec"]["containers"][1:] for pod in pods_of(found)] == [tls["extraContainers"], []]
    endpoint, = found["PodMonitor", "konductor"]["spec"]["podMetricsEndpoints"]
    assert endpoint["honorLabels"] and tls["metrics"]["podMonitor"]["endpoint"].items() <= endpoint.items()
    assert found["NetworkPolicy", "konductor"]["spec"]["ingress"] == [{"ports": [{"protocol": "TCP", "port": 8443}]}]


def test_the_users_roles_stay_if_the_crds_come_from_elsewhere(helm: Helm) -> None:
    assert KEPT in rendered(helm, {"crds": {"enabled": False, "keep": False}})["ClusterRole", "konductor-user.pool"]["metadata"]["annotations"]


def test_hints_false_is_the_component_no_hints(helm: Helm) -> None:
    wanted = objects(helm.world, kustomized(helm.world, "no-hints"))
    del wanted["Namespace", SYSTEM]
    assert helm.objects(CHART, "--set=hints=false") == wanted
    assert "konductor-job-hints" in helm.template(CHART, "--set=hints=null")  # as after --reuse-values
