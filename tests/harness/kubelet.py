"""The part of a kubelet that serves logs, for a cluster without a node. The real API server passes requests on to it."""
from __future__ import annotations

import contextlib
import http.server
import ssl
import threading
import urllib.parse
from collections.abc import Iterator
from typing import Any

from harness.credentials import default_token
from harness.world import World

RUNNING = {"running": {"startedAt": "2024-01-15T10:30:00Z"}}
CRASHED = {"terminated": {"exitCode": 137}}


class Kubelet(http.server.ThreadingHTTPServer):
    def __init__(self, world: World, ns: str) -> None:
        super().__init__(("127.0.0.1", 0), LogRequest)
        self.world, self.ns = world, ns
        self.logs: dict[tuple[str, bool], list[str]] = {}  # by the Pod's name, and whether it is the previous container's
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(world.cluster_dir / "pki/server.crt", world.cluster_dir / "pki/server.key")
        self.socket = context.wrap_socket(self.socket, server_side=True)

    def add_operator_pod(self, name: str, lines: list[str], previous: list[str] | None = None) -> None:
        self.logs[name, False] = lines
        container: dict[str, Any] = {"name": "konductor", "image": "none", "imageID": "", "ready": True, "restartCount": 0, "state": RUNNING}
        if previous is not None:
            self.logs[name, True] = previous
            container |= {"restartCount": 1, "lastState": CRASHED}
        self.world.api.create(self.ns, "pods", {
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app.kubernetes.io/name": "konductor"}},
            "spec": {"nodeName": self.ns, "terminationGracePeriodSeconds": 0, "containers": [{"name": "konductor", "image": "none"}]}})
        self.world.api.patch(self.ns, "pods", name, {"status": {"phase": "Running", "containerStatuses": [container]}}, "status")


class LogRequest(http.server.BaseHTTPRequestHandler):
    server: Kubelet

    def do_GET(self) -> None:
        url = urllib.parse.urlparse(self.path)  # /containerLogs/NAMESPACE/POD/CONTAINER
        lines = self.server.logs.get((url.path.split("/")[3], "previous=true" in url.query))
        self.send_response(500 if lines is None else 200)
        self.end_headers()
        self.wfile.write("".join(f"{line}\n" for line in list(lines or [])).encode())

    def log_message(self, *_: Any) -> None:
        pass


@contextlib.contextmanager
def kubelet(world: World, ns: str) -> Iterator[Kubelet]:
    """Its node has the name of the namespace."""
    default_token(world, ns)  # a Pod needs the service account
    with Kubelet(world, ns) as server:
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        world.api.request("POST", "/api/v1/nodes", {"apiVersion": "v1", "kind": "Node", "metadata": {"name": ns}, "status": {
            "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": server.server_port}}}})
        try:
            yield server
        finally:
            world.api.request("DELETE", f"/api/v1/nodes/{ns}")
            server.shutdown()
