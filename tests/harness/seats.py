"""API Priority and Fairness at its strictest."""
import contextlib
import re
import time
from collections.abc import Callable, Iterator

from harness.world import Operator, World, wait_for

FLOW_CONTROL = "/apis/flowcontrol.apiserver.k8s.io/v1"


def throttled(program: Operator) -> float:
    """How many 429s the program has counted."""
    return sum(count for name, count in program.metrics().items() if name.startswith("konductor_throttled_total"))


@contextlib.contextmanager
def three_seats(world: World) -> Iterator[Callable[[], float]]:
    """All but the administrator and Kubernetes itself share three seats without a queue. Fails if nothing was rejected.
    Gives a function that returns the number of rejected requests."""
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
        yield lambda: metric("rejected_requests_total")
        rejected = metric("rejected_requests_total")
        print(f"{rejected:.0f} requests were rejected, and {metric('dispatched_requests_total'):.0f} served")
        assert rejected > 0
