"""The Pods of the project's manifests suit strict clusters, and say why they failed."""
from harness.credentials import default_token
from harness.samples import EXAMPLES, objects_of
from harness.world import ROOT, World

SAMPLES, DEPLOY = ROOT / "manifests/samples", ROOT / "manifests/deploy"


def create_pod(world: World, ns: str, spec: dict) -> tuple[int, dict]:
    """What the API server would answer. It refuses only Pods: a Job gets none then, and says nothing."""
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "pod"}, "spec": {**spec, "serviceAccountName": "default"}}
    return world.api.request("POST", f"{world.api.path(ns, 'pods')}?dryRun=All", pod, expect_ok=False)


def workloads_of_all_manifests(world: World) -> list[dict]:
    files = [file for folder in (EXAMPLES, SAMPLES, DEPLOY) for file in folder.glob("*.yaml")]
    workloads = [one for one in objects_of(world, *files) if "template" in one.get("spec", {})]
    assert len(workloads) > len(list(EXAMPLES.glob("*.yaml"))), "one of each example, and those of the others"
    return workloads


def test_the_pods_of_all_manifests_fit_a_restricted_namespace(world: World) -> None:
    workloads = workloads_of_all_manifests(world)
    with world.namespace() as ns:
        world.kubectl("label", "namespace", ns, "pod-security.kubernetes.io/enforce=restricted")
        default_token(world, ns)
        status, refusal = create_pod(world, ns, {"containers": [{"name": "main", "image": "busybox"}]})
        assert status == 403 and "violates PodSecurity" in refusal["message"], "the check itself can fail"
        for workload in workloads:
            status, answer = create_pod(world, ns, workload["spec"]["template"]["spec"])
            assert status == 201, f"{workload['kind']} {workload['metadata']['name']}: {answer['message']}"


def test_the_last_words_of_konductors_programs_are_in_the_status_of_their_pod(world: World) -> None:
    for workload in workloads_of_all_manifests(world):
        pod = workload["spec"]["template"]["spec"]
        for container in [*pod.get("initContainers", []), *pod["containers"]]:
            ours = any(word in container["image"] for word in ("konductor", "kondctl"))
            assert not ours or container.get("terminationMessagePolicy") == "FallbackToLogsOnError", (workload["metadata"], container)


def test_the_operator_leaves_its_user_to_the_cluster(world: World) -> None:
    """OpenShift gives each namespace a range of user IDs, and makes no Pod with another."""
    deployment, = (one for one in objects_of(world, DEPLOY / "operator.yaml") if one["kind"] == "Deployment")
    pod = deployment["spec"]["template"]["spec"]
    for context in (pod["securityContext"], *(container["securityContext"] for container in pod["containers"])):
        assert not {"runAsUser", "runAsGroup"} & {*context}, context


def test_an_operator_that_is_not_ready_blocks_no_drain(world: World) -> None:
    deployment, = (one for one in objects_of(world, DEPLOY / "operator.yaml") if one["kind"] == "Deployment")
    budget, = (one for one in objects_of(world, DEPLOY / "operator.yaml") if one["kind"] == "PodDisruptionBudget")
    template = deployment["spec"]["template"]
    with world.namespace() as ns:
        default_token(world, ns)
        budgets, pods = f"/apis/policy/v1/namespaces/{ns}/poddisruptionbudgets", world.api.path(ns, "pods")
        pod = {"metadata": {"name": "replica", "labels": template["metadata"]["labels"]}, "spec": {**template["spec"], "serviceAccountName": "default"}}
        world.api.request("POST", pods, pod)
        world.api.patch(ns, "pods", "replica", {"status": {"phase": "Running"}}, "status")
        for policy, expected in ((None, 429), (budget["spec"]["unhealthyPodEvictionPolicy"], 201)):
            budget["spec"]["unhealthyPodEvictionPolicy"] = policy
            world.api.request("POST", budgets, budget)
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "replica"}}
            status, answer = world.api.request("POST", f"{pods}/replica/eviction", eviction, expect_ok=False)
            assert status == expected, answer
            world.api.request("DELETE", f"{budgets}/{budget['metadata']['name']}")


def test_the_api_server_accepts_all_examples_and_samples(world: World, ns: str) -> None:
    world.kubectl("apply", "-n", ns, "--dry-run=server", "--validate=strict", "-f", str(EXAMPLES), "-f", str(SAMPLES))
