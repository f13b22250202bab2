"""Objects of the toy kinds of tests/plugins."""
from harness.world import wait_for


def meeting(name, wanted, **spec):
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Meeting", "metadata": {"name": name}, "spec": {"wanted": wanted, **spec}}


def attendee(name, meeting, seat=None, **spec):
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Attendee", "metadata": {"name": name},
            "spec": {"meeting": meeting, "holder": name, **({"seat": seat} if seat else {}), **spec}}


def beacon(name, source, **spec):
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Beacon", "metadata": {"name": name}, "spec": {"source": source, **spec}}


def shown(world, ns, plural, name, **wanted):
    """The status once it shows this."""
    def look():
        status = world.api.get(ns, plural, name).get("status", {})
        return all(status.get(key) == value for key, value in wanted.items()) and status
    return wait_for(f"{plural} {name} shows {wanted}", look)


def events(world, ns, about):
    return {(e["type"], e["reason"]): e["message"] for e in world.api.list(ns, "events") if e["involvedObject"]["name"] == about}


def observers(world, plural="configmaps"):
    """How many watches of a type run in the API server."""
    lines = world.kubectl("get", "--raw", "/metrics").stdout.splitlines()
    return sum(float(line.split()[-1]) for line in lines
               if line.startswith("apiserver_longrunning_requests{") and f'resource="{plural}"' in line and 'verb="WATCH"' in line)
