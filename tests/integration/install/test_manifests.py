"""What people install from besides Helm: `make manifests`, and kustomize with its components."""
import re

import pytest
from harness.manifests import EVERYTHING, MANIFESTS, install_yaml, kustomized, objects
from harness.samples import by_name, pod_monitor
from harness.world import ROOT, World

pytestmark = pytest.mark.main


def test_one_file_and_one_directory_have_everything(world: World) -> None:
    everything = by_name(world, *EVERYTHING)
    assert objects(world, install_yaml(world)) == everything
    assert objects(world, kustomized(world)) == everything
    crds = {key: one for key, one in everything.items() if key[0] == "CustomResourceDefinition"}
    assert by_name(world, world.dir / "written/crds.yaml") == crds


def test_the_registry_is_one_value_of_install_yaml(world: World) -> None:
    shown = install_yaml(world, "registry.example.com:5000/team", component="jobs")
    assert re.findall(r" image: (\S+)", shown) == 2 * ["registry.example.com:5000/team/konductor:dev"]


def test_each_wrong_value_of_install_yaml_is_refused(world: World) -> None:
    for values in (("https://registry.example.com",), ("registry.example.com/",), ("two words",), ("", "deny"), ("", "", "cronjobs"),
                   ("", "", "pods", "workflow"), ("", "", "jobs,pod"),
                   ("", "", "", "workflow"), ("", "", "jobs", "rayjob"), ("", "", "jobs", "*"), ("", "", "jobs", "../suspension")):
        refused = world.run(str(ROOT / "packaging/manifests"), str(world.dir / "refused"), *values, check=False)
        assert refused.returncode == 2 and values[-1] in refused.stderr and not (world.dir / "refused").exists(), refused


def test_components_change_what_their_names_say(world: World) -> None:
    plain, available, warning = (objects(world, kustomized(world, *components)) for components in ((), ("ha",), ("guards/warn",)))
    assert warning == {**plain, **by_name(world, MANIFESTS / "guards/warn/guards.yaml")}
    assert warning == objects(world, install_yaml(world, guards="warn"))
    plain["Deployment", "konductor"]["spec"]["replicas"] = 3
    assert available == plain


def test_jobs_and_pods_are_components_and_values_of_install_yaml(world: World) -> None:
    for value in ("jobs", "pods", "jobs,pods"):
        assert objects(world, install_yaml(world, component=value)) == objects(world, kustomized(world, *value.split(",")))


def test_the_policy_of_pods_is_applied_before_any_right() -> None:
    kinds = re.findall(r"^kind: (\w+)", (MANIFESTS / "pods/role.yaml").read_text(), re.MULTILINE)
    assert kinds[:4] == ["ServiceAccount", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ClusterRole"]


def test_scraped_metrics_keep_the_namespace_of_their_object(world: World) -> None:
    shown = pod_monitor(world, kustomized(world, "metrics"))
    assert [endpoint["honorLabels"] for endpoint in shown["spec"]["podMetricsEndpoints"]] == [True]
    assert pod_monitor(world, kustomized(world, "monitoring")) == shown


def test_prometheus_scrapes_the_pods_of_all_deployments(world: World) -> None:
    selected, = pod_monitor(world, kustomized(world, "metrics"))["spec"]["selector"]["matchExpressions"]
    deployments = [one for (kind, _), one in objects(world, kustomized(world, "jobs", "pods")).items() if kind == "Deployment"]
    assert len(deployments) == 3
    assert {one["spec"]["template"]["metadata"]["labels"][selected["key"]] for one in deployments} == {*selected["values"]}
