"""An init container waits for a Deployment's rollout and a Service on a real node, with the rights of `konductor-wait` alone."""
import contextlib
import time

from harness.credentials import until_access
from harness.node import container, exit_code, pod, script, state, status_of
from harness.slowness import in_time
from harness.transitions import watched
from harness.world import wait_for

LATEST = 10.0  # seconds; generous, because the machine may be busy. The test prints the real delay.
LABELS = {"app": "api"}
RELEASED = "example.com/released"  # a readiness gate: the test decides when a Pod becomes ready
# The container reads the host's clock, so the figure does not include the kubelet's delays.
WAIT = "kondctl gate wait --for deployment/api --for service/api --timeout 10m && /bin/date +%s%N >/dev/termination-log"


def is_rolled_out(deployment):
    status = deployment["status"]
    counts = [status.get(count) for count in ("replicas", "updatedReplicas", "availableReplicas")]
    return status.get("observedGeneration") == deployment["metadata"]["generation"] and counts == [2, 2, 2]


def has_ready_endpoint(endpoint_slice):
    return any(one["conditions"]["ready"] for one in endpoint_slice.get("endpoints") or [])


class Rollout:
    """A Deployment with two Pods that are not yet ready, and the Pod `client` that waits."""

    def __init__(self, world, ns, deployments, slices):
        self.world, self.ns = world, ns
        self.deployment, self.service = (deployments, is_rolled_out), (slices, has_ready_endpoint)
        world.kubectl("-n", ns, "create", "rolebinding", "wait", "--clusterrole=konductor-wait", f"--serviceaccount={ns}:default")
        until_access(world, ns, f"system:serviceaccount:{ns}:default", "watch", "endpointslices.discovery.k8s.io")
        spec = {"terminationGracePeriodSeconds": 1, "readinessGates": [{"conditionType": RELEASED}], "containers": [script("sleep 1000")]}
        world.api.create(ns, "deployments", {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "api"}, "spec": {
            "replicas": 2, "selector": {"matchLabels": LABELS}, "template": {"metadata": {"labels": LABELS}, "spec": spec}}})
        self.start_client("client")
        running = lambda: [one["metadata"]["name"] for one in world.pods(ns, **LABELS) if state(one) == "running"]
        self.pods = wait_for("both Pods run", lambda: len(names := running()) == 2 and names, 180)

    def start_client(self, name, reason=""):
        """Returns when its kondctl says that it waits."""
        self.world.api.create(self.ns, "pods", pod(name, [script("true")], init=[container("wait", "sh", "-c", WAIT)]))
        self.world.wait_for_pod(self.ns, name, "has started", lambda one: state(one, "wait") in ("running", "terminated"))
        wait_for(f"{name} says that it waits", lambda: f"waiting: {reason}" in self.world.logs(self.ns, name, "wait"), 60)

    def expect_wait_for(self, reason):
        """A second Pod shows what is missing now. While it starts, `client` has time to go on too early."""
        self.start_client("latecomer", reason)

    def release(self, name):
        self.world.api.request("PATCH", self.world.api.path(self.ns, "pods", name, "status"),
                               {"status": {"conditions": [{"type": RELEASED, "status": "True"}]}}, "application/strategic-merge-patch+json")

    def create_service(self):
        self.world.api.create(self.ns, "services", {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "api"},
                                                    "spec": {"selector": {"app": "none"}, "ports": [{"port": 80}]}})

    def select_pods(self):
        self.world.api.patch(self.ns, "services", "api", {"spec": {"selector": LABELS}})

    @staticmethod
    def until(history, holds):
        """When the test's own watch first showed this state, in seconds since the epoch."""
        first = lambda: next((version for version, _, one in history.events if holds(one)), None)
        assert history.wait(first, 120), f"not within 120 s: {holds.__name__}"
        return history.heard[first()] + time.time() - time.monotonic()

    def goes_on_only_after(self, step, awaited, what):
        assert state(self.world.api.get(self.ns, "pods", "client"), "wait") == "running", "kondctl still waits"
        began = time.time()
        step()
        reached = self.until(*awaited)
        client = self.world.wait_for_pod(self.ns, "client", "has worked", lambda one: exit_code(one) == 0 or exit_code(one, "wait"))
        assert exit_code(client, "wait") == 0, "kondctl succeeds"
        went_on = int(status_of(client, "wait")["state"]["terminated"]["message"]) / 1e9
        print(f"      the init container went on {(went_on - reached) * 1000:.0f} ms after {what}")
        assert went_on > began, f"it went on {began - went_on:.2f} s before the last step"
        in_time(went_on - reached < LATEST, f"it went on after {went_on - reached:.2f} s")


@contextlib.contextmanager
def new_rollout(world):
    with world.namespace(users=False) as ns, watched(world, ns, "deployments") as deployments, watched(world, ns, "endpointslices") as slices:
        try:
            yield Rollout(world, ns, deployments, slices)
        except AssertionError as failure:
            raise AssertionError(f"{failure}\n{world.describe(ns)}") from None


def test_init_container_waits_for_the_rollout_when_the_service_is_ready_first(world):
    with new_rollout(world) as rollout:
        rollout.create_service()
        rollout.select_pods()
        rollout.release(rollout.pods[0])
        rollout.until(*rollout.service)
        rollout.expect_wait_for("deployment api")
        rollout.goes_on_only_after(lambda: rollout.release(rollout.pods[1]), rollout.deployment, "the Deployment was rolled out")


def test_init_container_waits_for_the_service_when_the_rollout_ends_first(world):
    with new_rollout(world) as rollout:
        rollout.create_service()
        for name in rollout.pods:
            rollout.release(name)
        rollout.until(*rollout.deployment)
        rollout.expect_wait_for("service api")
        rollout.goes_on_only_after(rollout.select_pods, rollout.service, "the Service had a ready endpoint")
