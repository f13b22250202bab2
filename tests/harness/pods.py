"""Pods that no kubelet runs, and their claims."""
from harness.kinds import Kind, permit, phase, reason
from harness.world import World, wait_for


def pod(name, **spec):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name},
            "spec": {"containers": [{"name": "c", "image": "none"}], **spec}}


def pod_exists(world, ns):
    wait_for("the default service account is there", lambda: world.api.list(ns, "serviceaccounts"))


def collector_knows(world: World, ns: str, *kinds: Kind) -> None:
    """Waits until the garbage collector has seen all claims of these kinds that exist now. It looks for new CRDs every 30 s."""
    for kind in kinds:
        claim = kind.claim("orphan", "absent")
        claim["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Pod", "name": "absent", "uid": "absent"}]
        world.api.create(ns, kind.claim_plural, claim)
    wait_for("the collector deletes orphans",
             lambda: all(claim["metadata"]["name"] != "orphan" for kind in kinds for claim in world.api.list(ns, kind.claim_plural)), 90)


def permit_of(name, pod_object, **spec):
    meta = pod_object["metadata"]
    return permit(name, "q", pod={"name": meta["name"], "uid": meta["uid"]}, **spec)


def goes_to_the_next(world, ns):
    wait_for("the next has it", lambda: phase(world.api.get(ns, "permits", "next")) == "Granted")
    ended = world.api.get(ns, "permits", "mine")
    assert (phase(ended), reason(ended)) == ("Expired", "PodEnded"), ended["status"]
