"""Gates on the real API server: what they wait for, what opens them, what is kept, and what is refused."""
import contextlib
import http.client
import json

import pytest
from harness.barriers import conditions, events_since
from harness.checks import refused
from harness.client import end_of, until_said
from harness.gates import a_job, end_pods, gate, shown, status
from harness.kinds import semaphore
from harness.world import POOL, ROOT, Operator, wait_for

pytestmark = pytest.mark.main

# As it stands in the specification, word by word.
EXAMPLE = """\
apiVersion: sync.konductor.io/v1
kind: Gate
metadata:
  name: processing-gate
spec:
  conditions:
    - job: data-loader
      state: Complete
    - semaphore: api-quota
      permits: 2
status:
  phase: Waiting
"""


def test_the_example_of_the_specification_waits(world, operator, ns):
    for flags in ((), (), ("--server-side", "--force-conflicts"), ("--server-side",)):
        world.kubectl("apply", "-n", ns, *flags, "-f", "-", input=EXAMPLE)
        seen = shown(world, ns, "processing-gate", phase="Waiting", met="0/2")
    assert [r["condition"] for r in seen["results"]] == ["job/data-loader=Complete", "semaphore/api-quota=2"], seen
    assert seen["message"] == "there is no Job data-loader", seen


def test_it_opens_when_its_job_is_complete_and_permits_are_free(world, operator, ns):
    world.kubectl("apply", "-n", ns, "-f", "-", input=EXAMPLE)
    a_job(world, ns, "data-loader", completions=2, parallelism=2)
    world.api.create(ns, "semaphores", semaphore("api-quota", 5))
    seen = shown(world, ns, "processing-gate", phase="Waiting", met="1/2", message="Job data-loader: 0 of 2 completions")
    assert conditions(seen)["Open"]["status"] == "False", seen
    end_pods(world, ns, "data-loader", 2)
    seen = shown(world, ns, "processing-gate", phase="Open", met="2/2")
    assert conditions(seen)["Open"]["message"] == "2 of 2 conditions are met", seen
    assert "message" not in seen and seen["results"][0]["since"].endswith("Z"), seen
    row = world.kubectl("get", "gate", "processing-gate", "-n", ns).stdout.splitlines()
    assert row[0].split() == ["NAME", "MET", "PHASE", "MESSAGE", "AGE"] and row[1].split()[1:3] == ["2/2", "Open"], row
    assert world.kondctl("gate", "wait", "processing-gate", "-n", ns).returncode == 0


def test_a_failed_job_fails_it_with_its_reason(world, operator, ns):
    world.api.create(ns, "gates", gate("g", {"job": "load"}, {"job": "other"}))
    world.api.create(ns, "gates", gate("end", {"job": "load", "state": "Finished"}))
    a_job(world, ns, "load", backoffLimit=0)
    end_pods(world, ns, "load", phase="Failed")
    seen = shown(world, ns, phase="Failed")
    assert "Job load failed: BackoffLimitExceeded" in conditions(seen)["Failed"]["message"], seen
    shown(world, ns, "end", phase="Open")
    waited = world.kondctl("gate", "wait", "g", "-n", ns)
    assert waited.returncode == 7 and "BackoffLimitExceeded" in waited.stderr, waited


def test_kondctl_says_how_to_wait_for_a_job_itself(world, ns):
    nothing = world.kondctl("gate", "wait", "--policy", "Any", "-n", ns)
    assert nothing.returncode == 2 and "--for" in nothing.stderr, nothing
    as_kubectl_has_it = world.kondctl("gate", "wait", "job/load", "--timeout", "2s", "-n", ns)
    assert as_kubectl_has_it.returncode == 124 and "write --for job/load" in as_kubectl_has_it.stderr, as_kubectl_has_it


def test_a_job_counts_that_its_ttl_deletes_before_the_next_is_done_also_after_a_restart(world, ns):
    operator = Operator(world).start()
    try:
        world.api.create(ns, "gates", gate("g", {"job": "first"}, {"job": "second"}))
        a_job(world, ns, "first", ttlSecondsAfterFinished=0)
        end_pods(world, ns, "first")
        wait_for("its TTL has deleted it", lambda: not world.api.list(ns, "jobs"))
        shown(world, ns, phase="Waiting", met="1/2", message="there is no Job second")
        operator.kill()
        a_job(world, ns, "second")
        operator.start()
        seen = shown(world, ns, phase="Waiting", met="1/2", message="Job second: 0 of 1 completions")
        assert seen["results"][0]["message"] == "Job first is complete", seen
        end_pods(world, ns, "second")
        opened = shown(world, ns, phase="Open", met="2/2")
        operator.kill()
        world.api.delete(ns, "jobs", "second")
        version = world.api.get(ns, "gates", "g")["metadata"]["resourceVersion"]
        operator.start()
        world.api.create(ns, "gates", gate("later", {"gate": "g"}))
        shown(world, ns, "later", phase="Open")
        after = world.api.get(ns, "gates", "g")
        assert (after["metadata"]["resourceVersion"], after["status"]) == (version, opened), "nothing was written again"
    finally:
        operator.kill()


def test_a_job_that_completed_and_was_deleted_at_once_counts(world, operator, ns):
    world.api.create(ns, "gates", gate("g", {"job": "load"}))
    shown(world, ns, phase="Waiting")
    a_job(world, ns, "load", ttlSecondsAfterFinished=0)
    end_pods(world, ns, "load")
    shown(world, ns, phase="Open")


def test_a_timeout_counts_again_after_a_change_of_the_spec(world, operator, ns):
    world.api.create(ns, "gates", gate("g", {"job": "load"}, timeout="1s"))
    seen = shown(world, ns, phase="Failed")
    assert conditions(seen)["Failed"]["reason"] == "TimedOut" and "timeout of 1s was over" in seen["message"], seen
    world.api.patch(ns, "gates", "g", {"spec": {"timeout": "1h"}})
    shown(world, ns, phase="Waiting", message="there is no Job load")


def test_gates_that_wait_for_each_other_are_named(world, operator, ns):
    for name, other in (("a", "b"), ("b", "c"), ("c", "a")):
        world.api.create(ns, "gates", gate(name, {"gate": other}))
    shown(world, ns, "a", phase="Failed", message="Gate b waits for this Gate: a > b > c > a")
    world.api.patch(ns, "gates", "c", {"spec": {"conditions": [{"job": "load", "missing": "Pass"}]}})
    for name in ("a", "b", "c"):
        shown(world, ns, name, phase="Open")


def test_what_cannot_be_is_refused_with_a_sentence(world):
    one, several = {"job": "a"}, "a condition has exactly one of job, cronJob, semaphore"
    forms, single = "for is KIND/NAME=STATE or KIND/NAME:CONDITION", "for is one condition: add an entry to conditions for each"
    deployment = {"kind": "Deployment", "name": "db"}
    cases = [({"conditions": []}, "conditions says what this Gate waits for: 1 to 64"), ({"conditions": None}, "Required value"),
             ({"conditions": [one] * 10000}, "must have at most 64 items"), ({"conditions": [{}]}, several),
             ({"conditions": [{**one, "gate": "b"}]}, several), ({"conditions": [{"gate": "g"}]}, "a Gate cannot wait for itself"),
             ({"conditions": [{**one, "state": "Done"}]}, "state must be Complete, Failed, Finished or Exists for a Job"),
             ({"conditions": [{"semaphore": "q", "state": "Open"}]}, "state must be Complete"), ({"conditions": [{**one, "permits": 1}]}, "permits belongs to a semaphore"),
             ({"conditions": [{"semaphore": "q", "permits": 0}]}, "greater than or equal to 1"), ({"conditions": [{"for": "data-loader"}]}, forms),
             *(({"conditions": [{"for": text}]}, single) for text in ("job/a,job/b", "job/a=Complete,job/b=Complete", "job/a, job/b")),
             ({"conditions": [{"for": "job data-loader"}]}, forms), ({"conditions": [{**one, "missing": "Ignore"}]}, 'supported values: "Wait", "Fail", "Pass"'),
             ({"conditions": [{**one, "field": {"path": "a", "value": 1}}]}, "condition and field say what an object has to be"),
             ({"conditions": [{"object": {"kind": "Pod"}}]}, "object has either a name or a selector"),
             ({"conditions": [{"object": deployment, "field": {"path": "a"}}]}, "field has a value to compare with"),
             ({"conditions": [{"object": deployment, "state": "Ready", "condition": {"type": "A"}}]}, "only one of state, condition and field"),
             ({"conditions": [{"object": {**deployment, "count": 2}}]}, "add a selector"),
             ({"conditions": [{"object": deployment, "failOn": {}}]}, "failOn has either a condition or a field"),
             ({"policy": "AtLeast"}, "policy AtLeast needs atLeast"), ({"atLeast": 1}, "policy AtLeast needs atLeast, and other policies must not have it"),
             ({"policy": "AtLeast", "atLeast": 2}, "atLeast must not exceed the number of conditions"), ({"timeout": "soon"}, "timeout is a duration from 1s to 8760h")]
    with world.namespace() as ns:
        for spec, words in cases:
            refused(world.api.request("POST", world.api.path(ns, "gates"), gate("g", one) | {"spec": {"conditions": [one], **spec}}, expect_ok=False), words, str(spec)[:80])
        for sample in sorted((ROOT / "manifests/samples").glob("gate*.yaml")) + [ROOT / "docs/examples/gate.yaml"]:
            world.kubectl("apply", "-n", ns, "--dry-run=server", "--validate=strict", "-f", str(sample))


def test_other_types_by_condition_and_field_once_the_operator_may_read_them(world, operator, ns):
    db = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "db"}
    world.api.create(ns, "gates", gate("g", {"for": "deployment/db:Available"}, {"object": db, "field": {"path": "status.readyReplicas", "op": ">=", "value": 2}},
                                       {"for": "configmap/flags=Exists"}))
    shown(world, ns, phase="Waiting", met="0/3")
    labels = {"app": "db"}
    world.api.create(ns, "deployments", {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "db"}, "spec": {
        "replicas": 0, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "c", "image": "none"}]}}}})
    world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "flags"}})
    seen = shown(world, ns, phase="Waiting", met="2/3")
    assert seen["message"] == "Deployment db: {.status.readyReplicas} >= 2 does not hold", seen


def test_what_is_wrong_with_a_condition_is_said_and_stops_no_other_gate(world):
    wrong = {"kind": {"object": {"apiVersion": "apps/v1", "kind": "Nonsense", "name": "x"}}, "version": {"object": {"apiVersion": "apps/v7", "kind": "Deployment", "name": "x"}},
             "name": {"job": "My_Job"}, "path": {"object": {"kind": "ConfigMap", "name": "x"}, "field": {"path": "{.data[", "value": 1}},
             "selector": {"object": {"kind": "Pod", "selector": "a=("}}, "secret": {"for": "secret/token=Exists"}, "state": {"for": "job/x=Done"},
             "permits": {"semaphore": "q", "permits": 9}}
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 1))
        for name, condition in wrong.items():
            world.api.create(ns, "gates", gate(name, condition))
        for name in wrong:
            seen = shown(world, ns, name, phase="Waiting", met="0/1")
            ready = wait_for(f"{name} is not ready", lambda name=name: (c := conditions(status(world, ns, name)).get("Ready", {})).get("status") == "False" and c)
            assert ready["message"] and seen["message"], (name, seen)
        world.api.create(ns, "gates", gate("right", {"job": "x", "missing": "Pass"}))
        shown(world, ns, "right", phase="Open")


def watch_of(world, ns, name, version):
    """How kondctl waits: a watch of the one Gate, on a connection of its own. Gives the answer, which is read line by line."""
    host = world.api.host
    connection = http.client.HTTPSConnection(host.hostname, host.port, context=world.api.context, timeout=60)
    connection.request("GET", f"{world.api.path(ns, 'gates')}?watch=1&fieldSelector=metadata.name%3D{name}&resourceVersion={version}")
    return connection.getresponse()


@pytest.mark.long
def test_a_thousand_who_wait_go_on_after_one_write(world, operator, ns):
    with contextlib.ExitStack() as closing:
        world.api.create(ns, "gates", gate("g", {"for": "configmap/flag=Exists"}))
        shown(world, ns, phase="Waiting", message="there is no configmap flag")
        version = world.api.get(ns, "gates", "g")["metadata"]["resourceVersion"]
        waits = [closing.enter_context(one) for one in POOL.map(lambda _: watch_of(world, ns, "g", version), range(1000))]
        kondctl = world.start_kondctl("gate", "wait", "g", "-n", ns)
        until_said(kondctl, "waiting for")
        world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "flag"}})
        heard = {(seen["metadata"]["resourceVersion"], seen["status"]["phase"]) for one in waits for seen in [json.loads(one.readline())["object"]]}
        assert end_of(kondctl)[0] == 0
        writes = [(one["metadata"]["resourceVersion"], one["status"]["phase"]) for one in events_since(world, ns, version, "gates")]
        assert len(writes) == 1 and heard == set(writes) and writes[0][1] == "Open", f"{writes}; heard: {heard}"
