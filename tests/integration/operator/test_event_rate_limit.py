"""The admission plugin EventRateLimit answers nearly each Event with 429."""
import contextlib
import json
import time

import pytest
from harness.credentials import Kubeconfig
from harness.gated_pods import gated_pod
from harness.jobs import job
from harness.kinds import permit, phase, semaphore
from harness.pods import pod_exists
from harness.seats import throttled
from harness.slowness import in_time
from harness.tcp_proxy import proxy_to
from harness.world import create_all, wait_for

pytestmark = pytest.mark.long
NAMES = [f"one-{number}" for number in range(60)]
ROUND_TRIP = 0.5  # seconds


@pytest.fixture(scope="module")
def strict(cluster):
    """A cluster of its own, which takes one Event a second."""
    world = type(cluster)()
    try:
        world.up()
        limits = {"apiVersion": "eventratelimit.admission.k8s.io/v1alpha1", "kind": "Configuration",
                  "limits": [{"type": "Server", "qps": 1, "burst": 1}]}
        admission = world.dir / "admission.json"
        admission.write_text(json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration",
                                         "plugins": [{"name": "EventRateLimit", "configuration": limits}]}))
        (world.cluster_dir / "apiserver-flags.json").write_text(json.dumps(
            {"enable-admission-plugins": "EventRateLimit", "admission-control-config-file": str(admission)}))
        world.run(world.cluster, "restart", "apiserver", "--kill", "--dir", str(world.cluster_dir), timeout=200)
        world.wait_until_served()
        yield world
    finally:
        world.down()


@pytest.mark.parametrize(("words", "plural", "make", "is_served"), [
    ((), "permits", lambda name: permit(name, "q", key="unexpected"), lambda one: phase(one) == "Denied"),
    (("jobs",), "jobs", job, lambda one: not one["spec"]["suspend"]),
    (("pods", "--allow-unconfined"), "pods", lambda name: gated_pod(name, "semaphore.sync.konductor.io/q"),
     lambda one: "schedulingGates" not in one["spec"]),
], ids=["operator", "jobs", "pods"])
def test_refused_events_are_counted_and_slow_no_other_request(strict, words, plural, make, is_served):
    with contextlib.ExitStack() as stack:
        ns = stack.enter_context(strict.namespace())
        pod_exists(strict, ns)
        strict.api.create(ns, "semaphores", semaphore("q", len(NAMES)))
        if words:
            stack.enter_context(strict.operator())
        proxy = stack.enter_context(proxy_to(strict.api.host.port))
        program = stack.enter_context(strict.operator(*words, kubeconfig=Kubeconfig(strict).to(proxy.url)))
        proxy.delay = ROUND_TRIP / 2
        began = time.monotonic()
        create_all(strict, ns, plural, map(make, NAMES))
        wait_for(lambda: f"all are served: {program.lines[-5:]}", lambda: all(map(is_served, strict.api.list(ns, plural))), 60, every=0.2)
        took = time.monotonic() - began
        print(f"all were served after {took:.1f} s")
        in_time(took < len(NAMES) * ROUND_TRIP / 2, f"{took:.1f} s: hardly any requests were sent together")
        wait_for("the 429s are counted", lambda: throttled(program) > 5)
