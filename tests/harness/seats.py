"""API Priority and Fairness at its strictest."""
import contextlib
import re
import time
from collections.abc import Iterator

from harness.world import World, wait_for

FLOW_CONTROL = "/apis/flowcontrol.apiserver.k8s.io/v1"


@contextlib.contextmanager
def three_seats(world: World) -> Iterator[None]:
    """All but the administrator and Kubernetes itself share three seats without a queue. Fails if nothing was rejected."""
    name = f"three-seats-{time.time_ns()}"  # the API server keeps its counters and its Retry-After by name
    everything = {"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"], "namespaces": ["*"], "clusterScope": True}
    specs = {
        "prioritylevelconfigurations": {"type": "Limited", "limited": {
            "nominalConcurrencyShares": 1, "borrowingLimitPercent": 0, "limitResponse": {"type": "Reject"}}},
        "flowschemas": {"matchingPrecedence": 8000, "priorityLevelConfiguration": {"name": name}, "rules": [
            {"subjects": [{"kind": "Group", "group": {"name": "system:authenticated"}}], "resourceRules": [everything]}]}}

    def metric(ending: str) -> float:
        text = world.api.request("GET", "/metrics")["message"]
        return sum(map(float, re.findall(rf'^apiserver_flowcontrol_{ending}{{.*"{name}".*}} (\S+)$', text, re.MULTILINE)))

    with contextlib.ExitStack() as stack:
        for plural, spec in specs.items():
            world.api.request("POST", f"{FLOW_CONTROL}/{plural}", {"metadata": {"name": name}, "spec": spec})
            stack.callback(world.api.request, "DELETE", f"{FLOW_CONTROL}/{plural}/{name}")
        wait_for("the schema is in force", lambda: world.api.request("GET", f"{FLOW_CONTROL}/flowschemas/{name}").get("status"))
        wait_for("the level has three seats", lambda: metric("current_limit_seats") == 3, every=1)
        yield
        rejected = metric("rejected_requests_total")
        print(f"{rejected:.0f} requests were rejected, and {metric('dispatched_requests_total'):.0f} served")
        assert rejected > 0
