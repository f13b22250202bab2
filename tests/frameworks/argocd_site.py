"""Argo CD's application controller, its repository server and Redis as processes of this machine, and an Application in a Git directory.

The controller serves its metrics on all addresses, and has no flag against that. So the three processes get a network
that has only loopback, and a relay in it leads to the API server.
"""
from __future__ import annotations

import contextlib
import json
import shutil
import socket
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import yaml
from frameworks import on_host
from frameworks.programs import folder_of, source_of
from frameworks.runs import PATIENCE, Runs
from harness.argocd import add_health_checks
from harness.world import ROOT, World, wait_for
from namespaces import NEW_NET, checked, libc

Object = dict[str, Any]
NAMESPACE = "argocd"
API = f"/apis/argoproj.io/v1alpha1/namespaces/{NAMESPACE}"
RELAY, REDIS, REPO_SERVER = 6443, 6379, 8081  # ports in the private network


def copy_bytes(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)
    source.close()


def relay(listener: socket.socket, address: tuple[str, int]) -> None:
    """Returns when the listener is shut down."""
    with contextlib.suppress(OSError):
        while True:
            ends = listener.accept()[0], socket.create_connection(address)
            for source, target in (ends, ends[::-1]):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=copy_bytes, args=(source, target), daemon=True).start()


@contextlib.contextmanager
def private_network(world: World) -> Iterator[Callable[..., Any]]:
    """Gives a function that makes a call in that network. A network namespace belongs to a thread, and to what the thread creates."""
    with ThreadPoolExecutor(1) as thread:
        def inside(function: Callable[..., Any], *arguments: Any) -> Any:
            return thread.submit(function, *arguments).result()
        inside(lambda: checked(libc.unshare(NEW_NET), "unshare"))
        inside(world.run, "ip", "link", "set", "lo", "up")
        with inside(socket.create_server, ("127.0.0.1", RELAY)) as listener:
            threading.Thread(target=relay, args=(listener, (world.api.host.hostname, world.api.host.port)), daemon=True).start()
            try:
                yield inside
            finally:
                listener.shutdown(socket.SHUT_RDWR)


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def install(world: World) -> None:
    """The CRDs and settings that Argo CD ships, and the project that its API server would create."""
    shipped = (source_of("argocd", "github.com/argoproj/argo-cd/v3") / "manifests/core-install.yaml").read_text()
    objects = [one for one in yaml.load_all(shipped, yaml.CSafeLoader) if one["kind"] in ("CustomResourceDefinition", "ConfigMap", "Secret")]
    for one in objects:
        if one["kind"] != "CustomResourceDefinition":
            one["metadata"]["namespace"] = NAMESPACE
    on_host.apply(world, [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}}, *objects])
    on_host.until_established(world)
    world.kubectl("-n", NAMESPACE, "patch", "secret", "argocd-secret", "-p", json.dumps({"stringData": {"server.secretkey": "unused"}}))
    on_host.apply(world, [{"apiVersion": "argoproj.io/v1alpha1", "kind": "AppProject", "metadata": {"name": "default", "namespace": NAMESPACE},
                           "spec": {"sourceRepos": ["*"], "destinations": [{"server": "*", "namespace": "*"}]}}])
    add_health_checks(world, NAMESPACE)


def kubeconfig_for_relay(world: World) -> Path:
    config = yaml.safe_load(Path(world.kubeconfig).read_text())
    config["clusters"][0]["cluster"].update({"server": f"https://127.0.0.1:{RELAY}", "tls-server-name": world.api.host.hostname})
    config["contexts"][0]["context"]["namespace"] = NAMESPACE
    file = world.dir / "argocd.kubeconfig"
    file.write_text(json.dumps(config))
    return file


@contextlib.contextmanager
def running(world: World) -> Iterator[None]:
    install(world)
    folder, program = world.dir, folder_of("argocd") / "cmd"
    world.run(str(ROOT / "packaging/setup"), "--redis", timeout=600)
    redis = folder / "redis-server"  # the program chooses its role by its name
    world.run("ln", "-sf", shutil.which("redis-check-rdb"), str(redis))
    env = {"KUBECONFIG": str(kubeconfig_for_relay(world)), "ARGOCD_FAKE_IN_CLUSTER": "true", "ARGOCD_GPG_ENABLED": "false",
           "HOME": str(folder), "TMPDIR": str(folder), "ARGOCD_ASK_PASS_SOCK": "@ask-pass", "ARGOCD_PLUGINSOCKFILEPATH": str(folder)}
    common = [f"--redis=127.0.0.1:{REDIS}", "--logformat=text"]
    programs = {
        "redis": (REDIS, [redis, "--bind", "127.0.0.1", "--port", REDIS, "--save", "", "--dir", folder]),
        "argocd-repo-server": (REPO_SERVER, [program, *common, "--address=127.0.0.1", f"--port={REPO_SERVER}", "--metrics-address=127.0.0.1", "--disable-tls"]),
        "argocd-application-controller": (8082, [program, *common, f"--repo-server=127.0.0.1:{REPO_SERVER}", "--repo-server-plaintext",
                                                 "--metrics-port=8082", "--persist-resource-health"])}
    with private_network(world) as inside, contextlib.ExitStack() as stack:
        for name, (port, command) in programs.items():
            log = folder / f"{name}.log"
            process = inside(stack.enter_context, on_host.process(command, log, {**env, "ARGOCD_BINARY_NAME": name}))
            on_host.until(process, log, f"{name} listens", lambda port=port: inside(listens, port))
        yield


class Application:
    """It has the name of the test's namespace, and applies one file of a Git repository there."""

    def __init__(self, runs: Runs) -> None:
        self.runs, self.api = runs, runs.api
        self.path, self.repository = f"{API}/applications/{runs.ns}", runs.world.dir / "repository"
        self.revision = ""
        self.repository.mkdir()
        self.git("init", "--initial-branch=main")

    def git(self, *arguments: str) -> str:
        return self.runs.world.run("git", "-C", str(self.repository), "-c", "user.name=test", "-c", "user.email=test@example.com", *arguments).stdout.strip()

    def commit(self, *objects: Object) -> None:
        """These objects replace all previous ones. An existing Application is refreshed, as by a webhook of the Git server."""
        (self.repository / "all.yaml").write_text(yaml.safe_dump_all(objects))
        self.git("add", ".")
        self.git("commit", "--message=Release")
        self.revision = self.git("rev-parse", "HEAD")
        for one in objects:
            if one["kind"] == "Job":
                self.runs.know(one)
        self.refresh()

    def refresh(self) -> None:
        status, said = self.api.request("PATCH", self.path, {"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}},
                                        "application/merge-patch+json", expect_ok=False)
        assert status in (200, 404), said

    def create(self, settings: Object, *options: str, automated: bool = True, compare: str = "") -> None:
        policy = {"syncOptions": [*settings.get("syncPolicy", {}).get("syncOptions", []), *options]}
        if automated:
            policy["automated"] = {"prune": True, "selfHeal": True}
        spec = {**settings, "project": "default", "syncPolicy": policy,
                "source": {"repoURL": self.repository.as_uri(), "path": ".", "targetRevision": "main"},
                "destination": {"server": "https://kubernetes.default.svc", "namespace": self.runs.ns}}
        metadata = {"name": self.runs.ns, "annotations": {"argocd.argoproj.io/compare-options": compare}}
        self.api.request("POST", f"{API}/applications", {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": metadata, "spec": spec})

    def delete(self) -> None:
        self.api.request("DELETE", self.path, expect_ok=False)

    def get(self) -> Object:
        return self.api.request("GET", self.path)

    def sync(self) -> None:
        """Writes what `argocd app sync` writes. Argo CD does not retry such a sync."""
        options = self.get()["spec"]["syncPolicy"].get("syncOptions", [])
        operation = {"initiatedBy": {"username": "test"}, "sync": {"revision": self.revision, "syncOptions": options}}
        self.api.request("PATCH", self.path, {"operation": operation, "status": {"operationState": None}}, "application/merge-patch+json")

    def until(self, what: str, condition: Callable[[Object], Any]) -> Any:
        """The condition gets the Application's status."""
        return wait_for(lambda: f"{what}\n{yaml.safe_dump(self.get().get('status'))}\n{self.runs.describe()}",
                        lambda: condition(self.get().get("status", {})), PATIENCE, 0.3)

    def until_operation(self, phase: str, words: str = "") -> None:
        """Of the latest commit."""
        def has_phase(status: Object) -> bool:
            state = status.get("operationState", {})
            return (state.get("phase"), state.get("syncResult", {}).get("revision")) == (phase, self.revision) and words in state.get("message", "")
        self.until(f"the sync is {phase} and says {words!r}", has_phase)

    def until_synced(self, health: str) -> None:
        """The latest commit is applied, and Argo CD reports no error."""
        self.until_operation("Succeeded")
        self.until(f"the Application is Synced and {health}", lambda status: not status.get("conditions") and
                   (status["sync"]["status"], status["sync"].get("revision"), status["health"]["status"]) == ("Synced", self.revision, health))
