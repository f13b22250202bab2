"""What the comparisons of Gates with kstatus and kubectl share: objects of any type, a stand-in for kubelets, and our verdicts.

The control plane has no scheduler and no kubelet. Its controllers create the Pods, and the tests report their status.
"""
import concurrent.futures
import contextlib
import itertools
import threading
import time

from harness.world import wait_for

MET, WAITS, FAILS, REFUSED = "met", "waits", "fails", "refused"
EXITS = {0: MET, 7: FAILS, 2: REFUSED}
PATIENCE = 30  # seconds
FINALIZER = "example.com/hold"
MERGE = "application/merge-patch+json"
API_VERSIONS = {
    **dict.fromkeys(("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"), "apps/v1"),
    **dict.fromkeys(("Job", "CronJob"), "batch/v1"),
    "CustomResourceDefinition": "apiextensions.k8s.io/v1", "EndpointSlice": "discovery.k8s.io/v1",
    "Ingress": "networking.k8s.io/v1", "Lease": "coordination.k8s.io/v1", "PodDisruptionBudget": "policy/v1"}
CLUSTER_SCOPED = ("CustomResourceDefinition", "Namespace", "Node", "PersistentVolume")
CUSTOM = ("Widget", "Note")  # a Widget has a status subresource, a Note has none


def in_parallel(function, items, at_once=8):
    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        return list(pool.map(function, items))


def condition(kind, status="True", **more):
    return {"type": kind, "status": status, "reason": "Reported", "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime()), **more}


def condition_of(body, kind):
    return next((one for one in body.get("status", {}).get("conditions") or [] if one["type"] == kind), {})


class Object:
    """One object on the API server. It need not exist."""

    def __init__(self, scene, kind, name, ns=None):
        self.api, self.kind, self.name = scene.api, kind, name
        self.api_version = f"{scene.group}/v1" if kind in CUSTOM else API_VERSIONS.get(kind, "v1")
        self.namespaced = kind not in CLUSTER_SCOPED
        self.type = f"{kind.lower()}s.{scene.group}" if kind in CUSTOM else kind.lower()
        self.collection = (("/api/v1" if self.api_version == "v1" else f"/apis/{self.api_version}")
                           + (f"/namespaces/{ns or scene.ns}" if self.namespaced else "")
                           + f"/{kind.lower()}{'es' if kind.endswith('s') else 's'}")
        self.path = f"{self.collection}/{name}"

    def __str__(self):
        return f"{self.type}/{self.name}"

    def reference(self):
        """For `object` in the long form of a condition."""
        return {"apiVersion": self.api_version, "kind": self.kind, "name": self.name}

    def create(self, labels=None, **fields):
        metadata = {"name": self.name, "labels": labels or {}}
        self.api.request("POST", self.collection, {"apiVersion": self.api_version, "kind": self.kind, "metadata": metadata, **fields})
        return self

    def get(self):
        return self.api.request("GET", self.path)

    def exists(self):
        return self.api.request("GET", self.path, expect_ok=False)[0] != 404

    def patch(self, **fields):
        self.api.request("PATCH", self.path, fields, MERGE)
        return self

    def report(self, **status):
        self.api.request("PATCH", self.path + ("" if self.kind == "Note" else "/status"), {"status": status}, MERGE)
        return self

    def until(self, what, holds):
        wait_for(lambda: f"{self} {what}: {self.get().get('status')}", lambda: holds(self.get()), PATIENCE, 0.1)
        return self

    def until_status(self, **wanted):
        """Until its controller has seen the last change and reports these values. Kubernetes leaves out a count of 0."""
        def reported(body):
            status, generation = body.get("status", {}), body["metadata"].get("generation")
            seen = status.get("observedGeneration") == generation or self.kind == "Job"
            return seen and all(status.get(key, 0) == value for key, value in wanted.items())
        return self.until(f"reports {wanted}", reported)

    def until_condition(self, kind, **wanted):
        wanted = wanted or {"status": "True"}
        return self.until(f"has {kind} with {wanted}", lambda body: wanted.items() <= condition_of(body, kind).items())

    def terminate(self):
        """Deletes it, but a finalizer keeps it."""
        self.patch(metadata={"finalizers": [*self.get()["metadata"].get("finalizers", []), FINALIZER]})
        self.api.request("DELETE", self.path, {"propagationPolicy": "Background"})
        return self

    def remove(self):
        """Deletes it without a grace period, and waits until it is gone."""
        def gone():
            self.api.request("DELETE", self.path, {"propagationPolicy": "Background", "gracePeriodSeconds": 0}, expect_ok=False)
            code, body = self.api.request("GET", self.path, expect_ok=False)
            if code == 200:
                # The API server's own finalizer of a CRD deletes the objects of that type.
                kept = [one for one in body["metadata"].get("finalizers", []) if one.startswith("customresourcecleanup")]
                metadata = {"finalizers": kept, "resourceVersion": body["metadata"]["resourceVersion"]}
                self.api.request("PATCH", self.path, {"metadata": metadata}, MERGE, expect_ok=False)
            return code == 404 or body["metadata"]["uid"] != uid
        code, first = self.api.request("GET", self.path, expect_ok=False)
        if code != 404:
            uid = first["metadata"]["uid"]
            wait_for(f"{self} is gone", gone, PATIENCE)


class Scene:
    """A namespace, with two custom types and two Nodes of its own. Their names contain the namespace's."""

    def __init__(self, world, ns, cleanup):
        self.world, self.api, self.ns, self.cleanup = world, world.api, ns, cleanup
        self.group = f"{ns}.example.com"
        self.numbers = itertools.count(1)
        self.nodes = []

    def object(self, kind, name):
        return Object(self, kind, name)

    def create(self, kind, name, labels=None, **fields):
        made = self.object(kind, name).create(labels, **fields)
        if not made.namespaced:
            self.cleanup.callback(made.remove)
        return made

    def define(self, plural, kind, **version):
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        return self.create("CustomResourceDefinition", f"{plural}.{self.group}", spec={
            "group": self.group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema, **version}]})

    def install_custom_types(self):
        self.define("widgets", "Widget", subresources={"status": {}})
        self.define("notes", "Note")
        types = ",".join(self.object(kind, "").type for kind in CUSTOM)
        wait_for("the custom types are served", lambda: self.kubectl("get", types).returncode == 0, PATIENCE)

    def add_nodes(self):
        """Ready ones, with heartbeats: else the node controller would report their Pods as not ready after a minute."""
        self.nodes = [self.create("Node", f"{self.ns}-{letter}", {"scene": self.ns}).report(conditions=[condition("Ready")]) for letter in "ab"]
        renewed = lambda: {"renewTime": time.strftime("%FT%T.000000Z", time.gmtime())}
        leases = [Object(self, "Lease", node.name, "kube-node-lease").create(spec=renewed()) for node in self.nodes]
        over = threading.Event()

        def beat():
            while not over.wait(5):
                for lease in leases:
                    lease.patch(spec=renewed())

        heart = threading.Thread(target=beat, daemon=True)
        heart.start()
        for lease in leases:
            self.cleanup.callback(lease.remove)
        self.cleanup.callback(heart.join)
        self.cleanup.callback(over.set)

    def release(self):
        """Removes what would keep the namespace for ever: our finalizers, and Pods that wait for a kubelet to end them."""
        for kind in ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "Service", "ConfigMap", "PersistentVolumeClaim", "Pod", *CUSTOM):
            listed = self.api.request("GET", self.object(kind, "").collection, expect_ok=False)[1].get("items", [])
            in_parallel(Object.remove, [self.object(kind, one["metadata"]["name"]) for one in listed
                                        if one["metadata"].get("finalizers") or "nodeName" in str(one.get("spec"))])

    def kubectl(self, *arguments):
        return self.world.kubectl("-n", self.ns, *arguments, check=False)

    # -- Pods and workloads

    def pod_spec(self, on_node=False, **spec):
        """The API server deletes a Pod without a node at once. A Pod on a node stays terminating."""
        return {"containers": [{"name": "c", "image": "none:1"}], **({"nodeName": self.nodes[0].name} if on_node else {}), **spec}

    def pod(self, name, labels=None):
        return self.create("Pod", name, labels, spec=self.pod_spec(on_node=True))

    def run(self, pod, ready=True, **status):
        """Reports what a kubelet would report of a running Pod."""
        number = next(self.numbers)
        address = f"10.244.{number // 250}.{number % 250 + 1}"
        return pod.report(phase="Running", podIP=address, podIPs=[{"ip": address}],
                          conditions=[condition("PodScheduled"), condition("Ready", str(ready))], **status)

    def end(self, pod, phase, **status):
        return pod.report(phase=phase, conditions=[condition("PodScheduled"), condition("Ready", "False")], **status)

    def workload(self, kind, name, pod=None, **spec):
        labels = {"app": f"{kind.lower()}-{name}"}
        pod = dict(pod or {})
        if kind == "DaemonSet":
            pod = {"nodeSelector": {"scene": self.ns}, "tolerations": [{"operator": "Exists"}], **pod}
        if kind == "Job":
            pod["restartPolicy"] = "Never"
        else:
            spec["selector"] = {"matchLabels": labels}
        return self.create(kind, name, spec={"template": {"metadata": {"labels": labels}, "spec": self.pod_spec(**pod)}, **spec})

    def current_pods(self, workload, phase):
        path = f"{self.api.path(self.ns, 'pods')}?labelSelector=app%3D{workload.kind.lower()}-{workload.name}"
        return [self.object("Pod", one["metadata"]["name"]) for one in self.api.request("GET", path)["items"]
                if one["status"]["phase"] == phase and "deletionTimestamp" not in one["metadata"]]

    def pods_of(self, workload, phase, count=1):
        """Its Pods in this phase, once there are at least so many."""
        listed = lambda: len(pods := self.current_pods(workload, phase)) >= count and pods
        return wait_for(f"{workload} has {count} Pods that are {phase}", listed, PATIENCE, 0.1)

    def start_pods(self, workload, count=1):
        """One after the other, because a controller may create a Pod only when the one before it is ready."""
        for _ in range(count):
            self.run(self.pods_of(workload, "Pending")[0])
        return workload

    def rolled_out(self, kind, name, replicas=2, **spec):
        if kind == "DaemonSet":
            return self.start_pods(self.workload(kind, name, **spec), 2).until_status(numberAvailable=2, updatedNumberScheduled=2)
        made = self.start_pods(self.workload(kind, name, replicas=replicas, **spec), replicas)
        return made.until_status(replicas=replicas, availableReplicas=replicas)

    def ended_job(self, name, phase):
        job = self.workload("Job", name, backoffLimit=0)
        self.end(self.pods_of(job, "Pending")[0], phase)
        return job.until_condition("Complete" if phase == "Succeeded" else "Failed")

    def until_endpoints(self, service, *wanted):
        """Until its EndpointSlices have exactly these endpoints, each as (ready, serving)."""
        def listed():
            path = f"{self.object('EndpointSlice', '').collection}?labelSelector=kubernetes.io/service-name%3D{service.name}"
            return sorted((one["conditions"]["ready"], one["conditions"]["serving"])
                          for part in self.api.request("GET", path)["items"] for one in part.get("endpoints") or [])
        wait_for(lambda: f"{service} has the endpoints {wanted}, not {listed()}", lambda: listed() == sorted(wanted), PATIENCE, 0.1)
        return service


@contextlib.contextmanager
def new_scene(world):
    """With an operator, which starts when the custom types are served."""
    with world.namespace() as ns, contextlib.ExitStack() as cleanup:
        scene = Scene(world, ns, cleanup)
        scene.install_custom_types()
        scene.add_nodes()
        account = scene.object("ServiceAccount", "default")
        wait_for("the namespace has its service account", account.exists)
        try:
            with world.operator("--observe-cluster-types=customresourcedefinitions,namespaces,nodes") as scene.operator:
                yield scene
        finally:
            scene.release()


def change_image(workload):
    return workload.patch(spec={"template": {"spec": {"containers": [{"name": "c", "image": "none:2"}]}}})


class Waiter:
    """Our verdict on a condition, which can change until it is met or has failed."""

    def look(self):
        """(verdict, the words that came with it). The verdict is None before there is one."""
        raise NotImplementedError

    def verdict(self, expected):
        """As `look`, once there is a verdict. If it should go on or fail but waits, it gets time to catch up."""
        def decided():
            verdict = self.look()[0]
            return verdict is not None and (verdict != WAITS or expected == WAITS)
        with contextlib.suppress(AssertionError):
            wait_for("a verdict", decided, PATIENCE, 0.1)
        return self.look()

    def disagreements(self, expected):
        verdict, words = self.verdict(expected)
        return [] if verdict == expected else [f"{self}: {verdict}, expected: {expected}; it says: {words}"]


class Command(Waiter):
    """`kondctl gate wait` without a stored Gate. It waits if it says so: a short timeout would also pass if kondctl were only slow."""

    def __init__(self, scene, *arguments):
        self.arguments, self.lines = arguments, []
        self.process = scene.world.start_kondctl("gate", "wait", *arguments, "-n", scene.ns, "--timeout", "10m")
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()
        scene.cleanup.callback(self.close)

    def __str__(self):
        return f"kondctl gate wait {' '.join(self.arguments)}"

    def _read(self):
        for line in self.process.stderr:
            self.lines.append(line.strip())

    def look(self):
        code = self.process.poll()
        if code is not None:
            self.reader.join()
            return EXITS.get(code, f"exit {code}"), " | ".join(self.lines)
        reasons = [line for line in self.lines if "waiting: " in line]
        return (WAITS, reasons[-1]) if reasons else (None, " | ".join(self.lines))

    def close(self):
        self.process.kill()
        self.process.wait()
        self.reader.join()
        self.process.stdout.close()
        self.process.stderr.close()


class StoredGate(Waiter):
    def __init__(self, scene, wanted, **spec):
        self.api, self.ns, self.name = scene.api, scene.ns, f"g{next(scene.numbers)}"
        self.spec = {"conditions": [wanted], **spec}
        body = {"apiVersion": "sync.konductor.io/v1", "kind": "Gate", "metadata": {"name": self.name}, "spec": self.spec}
        code, answer = self.api.request("POST", self.api.path(self.ns, "gates") + "?fieldValidation=Strict", body, expect_ok=False)
        self.refusal = None if code == 201 else answer["message"]

    def __str__(self):
        return f"Gate {self.spec}"

    def look(self):
        if self.refusal:
            return REFUSED, self.refusal
        gate = self.api.get(self.ns, "gates", self.name)
        status, ready = gate.get("status", {}), condition_of(gate, "Ready")
        if ready.get("status") == "False" and ready["reason"] != "CannotBeMet":
            return REFUSED if ready["reason"] == "InvalidCondition" else ready["reason"], ready["message"]
        if not status.get("results"):
            return None, str(status)
        return {"Open": MET, "Waiting": WAITS, "Failed": FAILS}[status["phase"]], status["results"][0].get("message", "")

    def close(self):
        self.api.delete(self.ns, "gates", self.name, expect_ok=False)
