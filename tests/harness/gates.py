"""Gates and the Jobs that they wait for: how tests make them, and wait for their status."""
from harness.participants import job, pods_of
from harness.pods import pod_exists
from harness.world import wait_for


def gate(name, *wanted, **spec):
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Gate", "metadata": {"name": name}, "spec": {"conditions": list(wanted), **spec}}


def status(world, ns, name="g"):
    return world.api.get(ns, "gates", name).get("status", {})


def shown(world, ns, name="g", timeout=30.0, **wanted):
    """The status once it shows this."""
    look = lambda: all((s := status(world, ns, name)).get(key) == value for key, value in wanted.items()) and s
    try:
        return wait_for(f"{name} shows {wanted}", look, timeout)
    except AssertionError as error:
        raise AssertionError(f"{error}; it shows {status(world, ns, name)}") from None


def end_pod(world, ns, pod, phase):
    world.api.end_pod(ns, pod["metadata"]["name"], phase)


def end_pods(world, ns, name, count=1, phase="Succeeded"):
    """What the kubelet would say of a Job's Pods; the controller manager then ends the Job."""
    for pod in pods_of(world, ns, name, count):
        end_pod(world, ns, pod, phase)


def a_job(world, ns, name, **spec):
    pod_exists(world, ns)
    return job(world, ns, name, **spec)
