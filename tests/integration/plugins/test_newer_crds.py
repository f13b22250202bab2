"""CRDs that are newer than the operator's plugins, as during an upgrade and after a rollback."""
import contextlib

import pytest
from harness.kinds import BARRIER, POOL, SEMAPHORE, arrival, barrier
from harness.primitive import Primitive
from harness.world import wait_for

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
FIELDS = {"reserved": {"type": "string"}, "parallel": {"type": "integer", "default": 1}}


@contextlib.contextmanager
def newer(world, ns, plural, sample):
    """Gives the CRD the FIELDS of a version 9.0.0."""
    path = f"{CRDS}/{plural}.sync.konductor.io"
    version = "/metadata/annotations/sync.konductor.io~1plugin-version"
    fields = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/"
    before = world.api.request("GET", path)["metadata"]["annotations"]["sync.konductor.io/plugin-version"]

    def change(verb, to):
        steps = [{"op": verb, "path": fields + name, "value": schema} for name, schema in FIELDS.items()]
        world.api.request("PATCH", path, [*steps, {"op": "replace", "path": version, "value": to}], "application/json-patch+json")
        stored = lambda: world.api.request("POST", f"{world.api.path(ns, plural)}?dryRun=All", sample)["spec"]
        wait_for("the API server serves the schema", lambda: ("parallel" in stored()) == (verb == "add"))

    change("add", "9.0.0")
    try:
        yield before
    finally:
        change("remove", before)


def message(status):
    return next(one["message"] for one in status["conditions"] if one["reason"] == "UnknownField")


@pytest.mark.main
def test_an_object_with_a_newer_field_grants_nothing_and_others_go_on(world, ns):
    with world.operator("--leader-elect", "--leader-elect-namespace", ns):
        lab, other = (Primitive(world, ns, POOL, name).create(items=["a", "b"]) for name in ("lab", "other"))
        lab.ask("holder")
        lab.until("holder", "Granted")
        with newer(world, ns, "pools", POOL.primitive("sample")) as loaded:
            lab.edit(reserved="b")
            lab.shows(notReady="UnknownField")
            lab.ask("waiter")
            for said in (message(lab.until("waiter", "Pending", "UnknownField")), message(lab.get()["status"]),
                         lab.kondctl("run", "--", "true", expect=5).stderr):
                assert "spec.reserved" in said and f"pool {loaded}" in said and "pool 9.0.0" in said, said
            assert "spec.reserved" in world.kondctl("why", "pool/lab", "-n", ns).stdout
            for _ in range(2):
                other.kondctl("run", "--", "true")
            assert other.get()["spec"]["parallel"] == 1
            versions = world.kondctl("version", "-n", ns, check=True)
            assert f"pools.sync.konductor.io pool {loaded} 9.0.0 {loaded}" in " ".join(versions.stdout.split())
            assert "plugin pool" in versions.stderr and "upgrade it to 9.0.0" in versions.stderr
            lab.edit(reserved=None)
            lab.until("waiter", "Granted")
            lab.until("holder", "Granted")


def test_a_claim_with_a_newer_field_waits_and_such_a_holder_stops_its_object(world, ns, operator):
    lab = Primitive(world, ns, POOL).create(items=["a", "b", "c"])
    with newer(world, ns, "poolclaims", POOL.claim("sample", "q")):
        lab.ask("new", parallel=2)
        lab.ask("impatient", reserved="a", wait=False)
        lab.ask("plain", wait=False)
        assert "spec.parallel" in message(lab.until("new", "Pending", "UnknownField"))
        lab.until("impatient", "Denied", "UnknownField")
        lab.until("plain", "Granted")
        operator.kill()
        world.api.patch(ns, "poolclaims", "plain", {"spec": {"reserved": "b"}})
        lab.ask("next")
        operator.start()
        assert f"{ns}/plain uses spec.reserved" in message(lab.until("next", "Pending", "UnknownField"))
        lab.release("plain")
        lab.until("next", "Granted")
        lab.until("new", "Pending", "UnknownField")
    lab.until("new", "Granted")  # the former CRD drops the field


def test_a_counted_claim_with_a_newer_field_opens_nothing(world, ns, operator):
    meeting = Primitive(world, ns, BARRIER)
    world.api.create(ns, "barriers", barrier("q", 1))
    with newer(world, ns, "arrivals", arrival("sample", "q")):
        meeting.ask("new", parallel=0)
        meeting.shows(notReady="UnknownField")
        assert meeting.get()["status"].get("phase") != "Open"
        meeting.release("new")
        meeting.ask("plain")
        meeting.shows(phase="Open")


def test_a_gate_does_not_trust_the_numbers_of_a_stopped_semaphore(world, ns, operator):
    with newer(world, ns, "semaphores", SEMAPHORE.primitive("sample")):
        quota = Primitive(world, ns, SEMAPHORE).create()
        quota.shows(available=1)
        quota.edit(reserved="all")
        quota.shows(notReady="UnknownField")
        done = world.kondctl("gate", "wait", "--for", "semaphore/q", "--timeout=2s", "-n", ns)
        assert done.returncode == 124 and "UnknownField" in done.stderr, done
