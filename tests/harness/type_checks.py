"""Kubernetes' type checks of admission policies. The test cluster runs without their controller, because it is slow."""
import subprocess

from harness.world import World, wait_for

POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"


def type_warnings(world: World, *names: str) -> dict[str, list[dict[str, str]]]:
    """Runs that controller until it has checked these policies. Returns the warnings of those that have any."""
    def statuses() -> dict[str, dict] | None:
        policies = {name: world.api.request("GET", f"{POLICIES}/{name}") for name in names}
        are_checked = all(one["status"].get("observedGeneration") == one["metadata"]["generation"] for one in policies.values())
        return {name: one["status"] for name, one in policies.items()} if are_checked else None

    command = ["kube-controller-manager", f"--kubeconfig={world.kubeconfig}", "--controllers=validatingadmissionpolicy-status-controller",
               "--leader-elect=false", "--secure-port=0", "--kube-api-qps=200"]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL) as controller:
        try:
            checked = wait_for(f"the types of {names} are checked", statuses, 120, 0.5)
        finally:
            controller.kill()
    return {name: warnings for name, status in checked.items() if (warnings := status.get("typeChecking", {}).get("expressionWarnings"))}
