"""Too much at once: one crowd does not starve another, requests keep to their rate, and the API server knows who asks."""
import base64
import concurrent.futures
import http.client
import pathlib
import re
import ssl
import threading
import time

import pytest
from harness.kinds import permit, phase, semaphore
from harness.world import ROOT, create_all, load_kubeconfig, wait_for

CROWD = 800


def phases(world, ns, plural="permits"):
    return [phase(claim) for claim in world.api.list(ns, plural)]


def crowd(world, ns, number, limit=0, name="crowd"):
    """A semaphore with so many claims, each of which the operator has seen."""
    world.api.create(ns, "semaphores", semaphore(name, limit))
    create_all(world, ns, "permits", [permit(f"{name}-{i}", name) for i in range(number)])
    wait_for("all of the crowd wait", lambda: world.api.get(ns, "semaphores", name).get("status", {}).get("waiting") == number, 120)


@pytest.mark.long
@pytest.mark.alone
def test_a_flooded_primitive_does_not_hold_up_its_neighbour(world, operator, ns):
    with world.namespace() as other:
        crowd(world, ns, CROWD)
        world.api.create(other, "semaphores", semaphore("calm", 1))
        world.api.patch(ns, "semaphores", "crowd", {"spec": {"permits": CROWD}})
        world.api.create(other, "permits", permit("one", "calm"))
        wait_for("the neighbour is served", lambda: phases(world, other) == ["Granted"], 30)
        wait_for("the crowd is served too", lambda: phases(world, ns).count("Granted") == CROWD, 120, every=0.5)
        # By the order of the writes: a look may come when all is over.
        (one,), crowded = ([int(claim["metadata"]["resourceVersion"]) for claim in world.api.list(where, "permits")]
                           for where in (other, ns))
        assert one < max(crowded), "the crowd was served first, all of it"


@pytest.mark.long
@pytest.mark.alone
def test_who_creates_as_fast_as_it_can_costs_few_requests_and_little_memory(world):
    number, limit = 2000, 3
    with world.operator() as operator, world.namespace() as ns, world.namespace() as other:
        world.api.create(ns, "semaphores", semaphore("crowd", limit))
        world.api.create(other, "semaphores", semaphore("calm", 10))
        in_flight, over = [], threading.Event()

        def look_on():
            while not over.wait(0.02):
                in_flight.append(operator.metrics()['konductor_requests_in_flight{kind="Semaphore"}'])

        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            seen = pool.submit(look_on)
            try:
                flood = pool.submit(create_all, world, ns, "permits", [permit(f"crowd-{i}", "crowd") for i in range(number)])
                world.api.create(other, "permits", permit("one", "calm"))
                wait_for("a neighbour is served meanwhile", lambda: phases(world, other) == ["Granted"], 60, every=0.05)
                flood.result(120)
                waiting = lambda: world.api.get(ns, "semaphores", "crowd").get("status", {}).get("waiting")
                wait_for("all are seen", lambda: waiting() == number - limit, 120, every=0.2)
            finally:
                over.set()
            seen.result(30)
        assert phases(world, ns).count("Granted") == limit
        assert 0 < max(in_flight) <= 16, max(in_flight)
        status = pathlib.Path(f"/proc/{operator.process.pid}/status").read_text()
        peak = int(re.search(r"VmHWM:\s+(\d+) kB", status)[1]) / 1024
        assert peak < 100, f"{peak:.0f} MB for {number} claims"


def test_requests_keep_to_their_rate(world):
    number, rate = 60, 20
    with world.operator("--kube-api-qps", str(rate), "--kube-api-burst", "5"), world.namespace() as ns:
        crowd(world, ns, number)
        began = time.monotonic()
        world.api.patch(ns, "semaphores", "crowd", {"spec": {"permits": number}})
        wait_for("all are granted", lambda: phases(world, ns).count("Granted") == number, 60)
        took = time.monotonic() - began
        # A tell each, of which a burst may come at once; a clock that ticks between two looks is the only slack.
        assert took >= (number - 5) / rate, f"{number} tells in {took:.2f} s"


def flow_schema_of(world, token, path):
    """The name of the FlowSchema that the API server puts a request of this token under."""
    ca = base64.b64decode(load_kubeconfig(world.kubeconfig)["ca"]).decode()
    # Without the administrator's certificate, which would count before the token.
    context = ssl.create_default_context(cadata=ca)
    connection = http.client.HTTPSConnection(world.api.host.hostname, world.api.host.port, context=context, timeout=10)
    try:
        connection.request("GET", path, headers={"Authorization": f"Bearer {token}"})
        answer = connection.getresponse()
        answer.read()
        uid = answer.headers.get("X-Kubernetes-PF-FlowSchema-UID")
    finally:
        connection.close()
    schemas = world.api.request("GET", "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas")["items"]
    return next((schema["metadata"]["name"] for schema in schemas if schema["metadata"]["uid"] == uid), uid)


def test_the_flow_schemas_are_those_of_the_operator(world):
    file = ROOT / "manifests/deploy/flow-control.yaml"
    world.kubectl("apply", "--server-side", "-f", str(file))
    try:
        world.kubectl("create", "namespace", "konductor-system", check=False)  # an earlier test may have left it
        wait_for("the namespace takes accounts", lambda: world.api.list("konductor-system", "serviceaccounts"))
        for name in ("konductor", "another"):
            world.kubectl("create", "serviceaccount", name, "-n", "konductor-system")
        token, other = (world.kubectl("create", "token", name, "-n", "konductor-system").stdout.strip() for name in ("konductor", "another"))
        claims = "/apis/sync.konductor.io/v1/permits"
        wait_for("the schemas are in force", lambda: flow_schema_of(world, token, claims) == "konductor")
        lock = "/apis/coordination.k8s.io/v1/namespaces/konductor-system/leases/konductor"
        assert flow_schema_of(world, token, lock) == "konductor-election"
        assert flow_schema_of(world, other, claims) != "konductor"
    finally:
        world.kubectl("delete", "-f", str(file), check=False)
        world.kubectl("delete", "namespace", "konductor-system", check=False)  # waits, because a later test may create it
