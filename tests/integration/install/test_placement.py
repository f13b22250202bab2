"""The PriorityClass and the NetworkPolicy of Konductor's own Pods. The test cluster has no network plugin that enforces a policy."""
import json
import re

import pytest
import yaml
from harness.credentials import default_token
from harness.helm import KUBERNETES, Helm, helms
from harness.manifests import kustomized, objects
from harness.world import ROOT, World, wait_for

CHART = ROOT / "packaging/helm/konductor"
PROGRAMS = "--set=jobs=true,pods=true"
ENABLED = "--set=networkPolicy.enabled=true"
DNS = {"ports": [{"protocol": protocol, "port": port} for port in (53, 5353) for protocol in ("UDP", "TCP")]}


def templates(found: dict[tuple[str, str], dict]) -> dict[str, dict]:
    """The Pod templates of the three Deployments."""
    pods = {name: one["spec"]["template"] for (kind, name), one in found.items() if kind == "Deployment"}
    assert pods.keys() == {"konductor", "konductor-jobs", "konductor-pods"}
    return pods


def test_the_component_gives_all_pods_a_priority_that_the_api_server_accepts(world: World, ns: str) -> None:
    found = objects(world, kustomized(world, "jobs", "pods", "priority-class"))
    default_token(world, ns)
    world.kubectl("apply", "-f", "-", input=json.dumps(found["PriorityClass", "konductor"]))
    try:
        for template in templates(found).values():
            pod = {"metadata": {"name": "replica"}, "spec": {**template["spec"], "serviceAccountName": "default"}}
            create = lambda pod=pod: world.api.request("POST", f"{world.api.path(ns, 'pods')}?dryRun=All", pod, expect_ok=False)
            wait_for("admission knows the class", lambda create=create: create()[0] == 201)
            assert create()[1]["spec"]["priority"] == 1_000_000_000
    finally:
        world.kubectl("delete", "priorityclass", "konductor")


@pytest.mark.long
def test_the_value_priority_class_name_gives_the_pods_of_the_component(world: World) -> None:
    wanted = templates(objects(world, kustomized(world, "jobs", "pods", "priority-class")))
    for helm in helms(world):
        assert templates(helm.objects(CHART, PROGRAMS, "--set=priorityClassName=konductor")) == wanted


def stored_policy(helm: Helm, ns: str, *flags: str) -> dict:
    """The spec of the NetworkPolicy, as the API server would store it."""
    text = helm("template", "any-name", str(CHART), "--namespace", ns, KUBERNETES, "--show-only=templates/network-policy.yaml", ENABLED, *flags,
                kubeconfig=str(helm.world.kubeconfig)).stdout
    done = helm.world.kubectl("create", "--dry-run=server", "--validate=strict", "-o", "json", "-f", "-", input=text)
    assert not done.stderr, done.stderr
    return json.loads(done.stdout)["spec"]


def tcp(*ports: int) -> list[dict]:
    return [{"protocol": "TCP", "port": port} for port in ports]


@pytest.mark.long
def test_the_network_policy_selects_all_three_programs_and_opens_only_their_ports(world: World, ns: str) -> None:
    for helm in helms(world):
        for off in ((), ("--set=networkPolicy=null",)):  # the second as after --reuse-values of an older release
            assert "NetworkPolicy" not in helm.template(CHART, *off)
        policy = stored_policy(helm, ns)
        selector, = policy["podSelector"]["matchExpressions"]
        for template in templates(helm.objects(CHART, PROGRAMS)).values():
            assert selector["operator"] == "In" and template["metadata"]["labels"][selector["key"]] in selector["values"]
            container, = template["spec"]["containers"]
            assert policy["ingress"] == [{"ports": tcp(*(port["containerPort"] for port in container["ports"]))}]
        assert policy["policyTypes"] == ["Ingress", "Egress"] and policy["egress"] == [{"ports": tcp(443, 6443)}, DNS]
        assert stored_policy(helm, ns, "--set=networkPolicy.apiServerPorts=null") == policy


@pytest.mark.long
def test_the_network_policy_has_both_ports_of_this_api_server(world: World, ns: str) -> None:
    service = world.api.request("GET", "/api/v1/namespaces/default/services/kubernetes")["spec"]["ports"][0]
    assert service["targetPort"] not in (443, 6443), "no default value opens it"
    for helm in helms(world):
        api_server, _ = stored_policy(helm, ns, "--dry-run=server", "--take-ownership")["egress"]
        assert api_server == {"ports": tcp(service["port"], 6443, service["targetPort"])}


@pytest.mark.long
def test_the_values_of_the_manual_narrow_the_network_policy(world: World, ns: str) -> None:
    text, = re.findall(r"```yaml\n(networkPolicy:.*?)```", (ROOT / "docs/configure.md").read_text(), re.DOTALL)
    (world.dir / "values.yaml").write_text(text)
    values = yaml.safe_load(text)["networkPolicy"]
    for helm in helms(world):
        policy = stored_policy(helm, ns, f"--values={world.dir / 'values.yaml'}")
        assert policy["ingress"][0]["from"] == values["metricsFrom"]
        blocks = [{"ipBlock": {"cidr": cidr}} for cidr in values["apiServerCIDRs"]]
        assert policy["egress"] == [{"ports": tcp(443, *values["apiServerPorts"]), "to": blocks}, DNS]
