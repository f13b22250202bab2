"""Jobs whose Pods take part in a kind that counts."""
from harness.world import wait_for

INDEX = "batch.kubernetes.io/job-completion-index"


def jobs(ns, name=""):
    return f"/apis/batch/v1/namespaces/{ns}/jobs" + (f"/{name}" if name else "")


def job(world, ns, name, owners=(), **spec):
    """A Job, whose Pods the controller manager makes; nothing runs them."""
    template = {"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "none"}]}}
    body = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "ownerReferences": list(owners)},
            "spec": {"template": template, **spec}}
    return world.api.request("POST", jobs(ns), body)


def pods_of(world, ns, name, count, without=()):
    """So many Pods of the Job, none of them among those."""
    def there():
        mine = [p for p in world.api.list(ns, "pods") if p["metadata"].get("labels", {}).get("job-name") == name
                and p["metadata"]["uid"] not in without and "deletionTimestamp" not in p["metadata"]]
        return len(mine) == count and mine
    return wait_for(f"{count} pods of {name}", there, 90)  # the controller makes one anew after 10 s at the earliest


def kill(world, ns, pod_object):
    world.api.request("DELETE", world.api.path(ns, "pods", pod_object["metadata"]["name"]), {"gracePeriodSeconds": 0})


def index_of(pod_object):
    meta = pod_object["metadata"]
    return meta.get("labels", {}).get(INDEX) or meta["annotations"][INDEX]
