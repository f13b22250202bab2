"""The simulation's model of the API server and the real one: both answer the same random scripts alike."""
import http.client
import itertools
import json
import re

from harness.world import BUILD, wait_for

GROUP = "/apis/toys.example.org/v1"
CRD = {
    "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
    "metadata": {"name": "things.toys.example.org"},
    "spec": {"group": "toys.example.org", "scope": "Namespaced",
             "names": {"kind": "Thing", "listKind": "ThingList", "plural": "things", "singular": "thing"},
             "versions": [{"name": "v1", "served": True, "storage": True, "subresources": {"status": {}},
                           "selectableFields": [{"jsonPath": ".spec.box"}],
                           "schema": {"openAPIV3Schema": {
                               "type": "object",
                               "x-kubernetes-validations": [{
                                   "rule": "!(has(oldSelf.status) && has(oldSelf.status.phase) && oldSelf.status.phase == 'Ended')"
                                           " || (has(self.status) && has(self.status.phase) && self.status.phase == 'Ended')",
                                   "message": "it has ended"}],
                               "properties": {
                                   "spec": {"type": "object", "properties": {"box": {"type": "string"}}},
                                   "status": {"type": "object", "properties": {"phase": {"type": "string"}}}}}}}]}}


def observed(status, body, known):
    """The same summary as differential_script.cpp makes of the model's answer."""
    seen = {"status": status}
    if body.get("kind") == "Status":
        seen["reason"] = body.get("reason", "")
    elif "items" in body:
        seen["names"] = [item["metadata"]["name"] for item in body["items"]]
        seen["more"] = bool(body["metadata"].get("continue"))
    else:
        metadata = body["metadata"]
        seen.update(spec=body.get("spec"), shown=body.get("status"), generation=metadata["generation"],
                    changed=known["rv"] != metadata["resourceVersion"])
        if seen["changed"]:
            known["old"] = known["rv"]
        known.update(rv=metadata["resourceVersion"], uid=metadata["uid"])
    return seen


def watched(world, target, count):
    """So many events, or less if the stream ends before."""
    connection = http.client.HTTPSConnection(world.api.host.hostname, world.api.host.port, context=world.api.context, timeout=30)
    try:
        connection.request("GET", target)
        events = (json.loads(line) for line in connection.getresponse())
        told = ([event["type"], event["object"]["code"]] if event["type"] == "ERROR" else
                [event["type"], event["object"]["metadata"]["name"], event["object"]["spec"]["box"]]
                for event in events if event["type"] != "BOOKMARK")
        return {"events": list(itertools.islice(told, count))}
    finally:
        connection.close()


def differences(world, ns, script):
    known = {}
    for number, line in enumerate(script, 1):
        step = json.loads(line)
        about = known.setdefault(step["object"], {"uid": "none", "rv": "1", "old": "1"})
        target, body = (re.sub(r"\$(uid|rv|old):(\w+)", lambda mark: known[mark[2]][mark[1]], step[part]) for part in ("target", "body"))
        target = target.replace("/namespaces/default/", f"/namespaces/{ns}/")
        if "events" in step["expected"]:
            seen = watched(world, target, len(step["expected"]["events"]))
        else:
            answer = world.api.request(step["method"], target, json.loads(body) if body else None, step["type"], expect_ok=False)
            seen = observed(*answer, about)
        if seen != step["expected"]:
            yield f"step {number}: {step['method']} {target} {body}\n  model {json.dumps(step['expected'])}\n  real  {json.dumps(seen)}"


def test_the_model_answers_as_the_api_server_does(world):
    world.kubectl("apply", "--server-side", "-f", "-", input=json.dumps(CRD))
    wait_for("things are served", lambda: world.api.request("GET", f"{GROUP}/things", expect_ok=False)[0] == 200)
    for seed in range(1, 5):
        script = world.run(str(BUILD / "bin/sim_differential_script"), str(seed)).stdout.splitlines()
        with world.namespace() as ns:
            found = list(itertools.islice(differences(world, ns, script), 10))
        assert not found, f"seed {seed}:\n" + "\n".join(found)
