"""Pods that no kubelet runs, and their claims."""
from harness.kinds import permit, phase, reason
from harness.world import wait_for


def pod(name, **spec):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name},
            "spec": {"containers": [{"name": "c", "image": "none"}], **spec}}


def pod_exists(world, ns):
    wait_for("the default service account is there", lambda: world.api.list(ns, "serviceaccounts"))


def permit_of(name, pod_object, **spec):
    meta = pod_object["metadata"]
    return permit(name, "q", pod={"name": meta["name"], "uid": meta["uid"]}, **spec)


def goes_to_the_next(world, ns):
    wait_for("the next has it", lambda: phase(world.api.get(ns, "permits", "next")) == "Granted")
    ended = world.api.get(ns, "permits", "mine")
    assert (phase(ended), reason(ended)) == ("Expired", "PodEnded"), ended["status"]
