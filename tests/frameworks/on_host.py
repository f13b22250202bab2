"""The controllers of Kueue and JobSet as processes of this machine, with their own CRDs and webhooks. They need no node."""
from __future__ import annotations

import base64
import contextlib
import http.client
import json
import os
import socket
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import yaml
from frameworks.programs import folder_of, source_of
from harness.world import OTHER_GROUPS, World, wait_for

Object = dict[str, Any]
WEBHOOKS = ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
KUEUE = "kueue.x-k8s.io/v1beta2"
QUEUE_LABEL = "kueue.x-k8s.io/queue-name"
PATIENCE = 120  # seconds
OTHER_GROUPS.update({"workloads": f"/apis/{KUEUE}", "localqueues": f"/apis/{KUEUE}"})


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def apply(world: World, objects: list[Object]) -> None:
    world.kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", input="\n---\n".join(map(json.dumps, objects)), timeout=PATIENCE)


def until_established(world: World) -> None:
    """All CRDs. `kubectl wait` fails on a CRD that has no conditions yet."""
    def are_established() -> bool:
        return all(has_condition(one, "Established") for one in world.api.request("GET", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions")["items"])
    wait_for("all CRDs are established", are_established, PATIENCE, 0.5)


@contextlib.contextmanager
def process(command: list[Any], log: Path, env: dict[str, str]) -> Iterator[subprocess.Popen[bytes]]:
    with open(log, "wb") as output:
        running = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=output, stderr=output, env={**os.environ, **env})
    try:
        yield running
    finally:
        running.kill()
        running.wait()


def until(running: subprocess.Popen[bytes], log: Path, what: str, condition: Callable[[], Any]) -> Any:
    """Waits for `condition`. Fails with the end of the log if the process ends, or is late."""
    def complaint() -> str:
        return f"{what}. Its log ends with:\n{log.read_text(errors='replace')[-2000:]}"

    def look() -> Any:
        assert running.poll() is None, f"the controller has ended before {complaint()}"
        return condition()
    return wait_for(complaint, look, PATIENCE, 0.1)


def is_ready(port: int) -> bool:
    with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=5)) as probe:
        probe.request("GET", "/readyz")
        return probe.getresponse().status == 200
    return False


def webhook_clients(one: Object) -> list[Object]:
    """Where a webhook configuration or a CRD names the server that the API server calls."""
    conversion = one.get("spec", {}).get("conversion", {}).get("webhook")
    return [hook["clientConfig"] for hook in [*one.get("webhooks", []), *([conversion] if conversion else [])]]


def certificate(world: World, name: str) -> Path:
    """A folder with tls.crt and tls.key. The certificate signs itself, and has the names that the project's own renewal asks for."""
    folder = world.dir / f"{name}-certificate"
    folder.mkdir(exist_ok=True)
    world.run("openssl", "genrsa", "-traditional", "-out", f"{folder}/tls.key", "2048")
    world.run("openssl", "req", "-x509", "-days", "3650", "-key", f"{folder}/tls.key", "-out", f"{folder}/tls.crt", "-subj", f"/CN={name}-ca",
              "-addext", f"subjectAltName=IP:127.0.0.1,DNS:{name}-ca,DNS:{name}-webhook-service.{name}-system.svc")
    return folder


@contextlib.contextmanager
def installed(world: World, source: Path, port: int, keys: Path) -> Iterator[None]:
    """The project's default installation, without Deployment and roles. The API server calls its webhooks at `port` on loopback."""
    shipped = yaml.load_all(world.kubectl("kustomize", str(source / "config/default"), timeout=PATIENCE).stdout, yaml.CSafeLoader)
    objects = [one for one in shipped if one["kind"] in ("Namespace", "CustomResourceDefinition", "Secret", *WEBHOOKS)]
    pem = {ending: base64.b64encode((keys / f"tls.{ending}").read_bytes()).decode() for ending in ("crt", "key")}
    for one in objects:
        for client in webhook_clients(one):
            client.update(url=f"https://127.0.0.1:{port}{client.pop('service')['path']}", caBundle=pem["crt"])
        if one["kind"] == "Secret":
            one["data"] = {f"{name}.{ending}": text for name in ("ca", "tls") for ending, text in pem.items()}
    try:
        apply(world, objects)
        until_established(world)
        yield
    finally:
        # Without their server they would refuse all Jobs and Pods.
        world.kubectl("delete", "--ignore-not-found", *(f"{one['kind']}/{one['metadata']['name']}" for one in objects if one["kind"] in WEBHOOKS))


@contextlib.contextmanager
def controller(world: World, name: str, settings: Object) -> Iterator[subprocess.Popen[bytes]]:
    """Kueue's or JobSet's, once it is ready. It has the settings that it ships, but no leader election and no server for metrics."""
    source, keys = source_of(name, f"sigs.k8s.io/{name}"), certificate(world, name)
    port, probes, file, log = free_port(), free_port(), world.dir / f"{name}.json", world.dir / f"{name}.log"
    shipped = yaml.safe_load((source / "config/components/manager/controller_manager_config.yaml").read_text())
    file.write_text(json.dumps({**shipped, "leaderElection": {"leaderElect": False}, "metrics": {"bindAddress": "0"},
                                "health": {"healthProbeBindAddress": f"127.0.0.1:{probes}"},
                                "webhook": {"host": "127.0.0.1", "port": port, "certDir": str(keys)}, **settings}))
    command = [folder_of(name) / name, f"--config={file}"]
    with installed(world, source, port, keys), process(command, log, {"KUBECONFIG": str(world.kubeconfig)}) as running:
        until(running, log, f"{name} is ready", lambda: is_ready(probes))
        yield running


def jobset(world: World) -> contextlib.AbstractContextManager[subprocess.Popen[bytes]]:
    return controller(world, "jobset", {"internalCertManagement": {"enable": False}})


@contextlib.contextmanager
def kueue(world: World, features: dict[str, bool] | None = None, **settings: Any) -> Iterator[subprocess.Popen[bytes]]:
    """With the ResourceFlavor `any`."""
    # The server for lists of waiting workloads would write to /visibility.
    with controller(world, "kueue", {"featureGates": {"VisibilityOnDemand": False, **(features or {})}, **settings}) as running:
        apply(world, [{"apiVersion": KUEUE, "kind": "ResourceFlavor", "metadata": {"name": "any"}}])
        yield running


def quota(world: World, ns: str, pods: int, queue: str = "team", borrowing: int | None = None, **spec: Any) -> None:
    """A LocalQueue, and its ClusterQueue for so many Pods. The ClusterQueue of `team` has the namespace's name."""
    name = ns if queue == "team" else f"{ns}-{queue}"
    resource = {"name": "pods", "nominalQuota": pods, **({} if borrowing is None else {"borrowingLimit": borrowing})}
    groups = [{"coveredResources": ["pods"], "flavors": [{"name": "any", "resources": [resource]}]}]
    world.api.request("POST", f"/apis/{KUEUE}/clusterqueues", {"apiVersion": KUEUE, "kind": "ClusterQueue", "metadata": {"name": name},
                                                               "spec": {"namespaceSelector": {}, "resourceGroups": groups, **spec}})
    world.api.create(ns, "localqueues", {"apiVersion": KUEUE, "kind": "LocalQueue", "metadata": {"name": queue}, "spec": {"clusterQueue": name}})
    wait_for("the LocalQueue is active", lambda: has_condition(world.api.get(ns, "localqueues", queue), "Active"), PATIENCE)


def has_condition(one: Object, name: str) -> bool:
    return any(condition["type"] == name and condition["status"] == "True" for condition in one.get("status", {}).get("conditions") or [])
