"""What people install from besides Helm: `make manifests`, and kustomize with its components."""
import json
import re

import pytest
from harness.gates import gate
from harness.manifests import (
    EVERYTHING,
    MANIFESTS,
    install_yaml,
    kustomized,
    loaded,
    objects,
)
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
                   ("", "", "pods", "workflow"), ("", "", "jobs,pod"), ("", "", "", "", "never"),
                   ("", "", "", "workflow"), ("", "", "jobs", "rayjob"), ("", "", "jobs", "*"), ("", "", "jobs", "../suspension")):
        refused = world.run(str(ROOT / "packaging/release/manifests"), str(world.dir / "refused"), *values, check=False)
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


def test_hints_can_be_left_out(world: World) -> None:
    everything, without = loaded(install_yaml(world)), loaded(install_yaml(world, hints="off"))
    assert without == {key: one for key, one in everything.items() if "-hints" not in key[1]} != everything
    assert loaded(kustomized(world, "no-hints")) == without


def test_pyyaml_reads_each_rendering_as_kubectl_does(world: World) -> None:
    types = [folder.name for folder in (MANIFESTS / "jobs/workloads").iterdir()]
    components = ("jobs", "pods", "jobs/suspension", "monitoring", "priority-class", *(f"jobs/workloads/{one}" for one in types))
    for text in (kustomized(world, *components), install_yaml(world, component="jobs,pods", workloads=",".join(types))):
        lines = world.kubectl("patch", "--local", "--type=merge", "--patch={}", "-o", 'jsonpath={@}{"\\n"}', "-f", "-", input=text).stdout
        assert [*loaded(text).values()] == [json.loads(line) for line in lines.splitlines()]


def test_the_pattern_that_stands_for_an_enum_takes_only_its_values(world: World, ns: str) -> None:
    for op, status in (("=", 201), ("!=", 201), (">=", 201), ("==", 422), ("=\n", 422), ("", 422)):
        body = gate("g", {"object": {"apiVersion": "batch/v1", "kind": "Job", "name": "a"}, "field": {"path": "status.ready", "op": op, "value": 1}})
        assert world.api.request("POST", f"{world.api.path(ns, 'gates')}?dryRun=All", body, expect_ok=False)[0] == status, op


def test_the_policy_of_pods_is_applied_before_any_right() -> None:
    kinds = re.findall(r"^kind: (\w+)", (MANIFESTS / "pods/role.yaml").read_text(), re.MULTILINE)
    assert kinds[:6] == ["ServiceAccount", *2 * ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"], "ClusterRole"]


def test_scraped_metrics_keep_the_namespace_of_their_object(world: World) -> None:
    shown = pod_monitor(world, kustomized(world, "metrics"))
    assert [endpoint["honorLabels"] for endpoint in shown["spec"]["podMetricsEndpoints"]] == [True]
    assert pod_monitor(world, kustomized(world, "monitoring")) == shown


def test_prometheus_scrapes_the_pods_of_all_deployments(world: World) -> None:
    selected, = pod_monitor(world, kustomized(world, "metrics"))["spec"]["selector"]["matchExpressions"]
    deployments = [one for (kind, _), one in objects(world, kustomized(world, "jobs", "pods")).items() if kind == "Deployment"]
    assert len(deployments) == 3
    assert {one["spec"]["template"]["metadata"]["labels"][selected["key"]] for one in deployments} == {*selected["values"]}
