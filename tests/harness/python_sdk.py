"""The package sdk/python on the test cluster: in the test's own process, and in programs that a test starts."""
import contextlib
import datetime
import os
import pathlib
import queue
import signal
import subprocess
import sys
import textwrap
import threading

import yaml

from harness import kinds
from harness.command import is_gone, name_of
from harness.gates import gate
from harness.pods import pod, pod_exists
from harness.primitive import Primitive
from harness.world import BUILD, ROOT, wait_for

SOURCE = ROOT / "sdk/python/src"
PATIENCE = 60
WINDOW = kinds.Kind("window", "Window", "windows", "WindowClaim", "windowclaims", "window", "pass", "", (), {})
IMPORTS = "import asyncio, ctypes, multiprocessing, os, signal, sys, threading, time\nimport kondctl\n"


def kubeconfig_for(world, ns, server=None):
    config = yaml.safe_load(world.kubeconfig.read_text())
    config["contexts"][0]["context"]["namespace"] = ns
    if server:
        config["clusters"][0]["cluster"]["server"] = server
    path = world.dir / ("proxied" if server else "kubeconfig")
    path.write_text(yaml.safe_dump(config))
    return path


def children_of(pid):
    while True:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # a thread has ended, and another has its children now
            return [int(child) for file in pathlib.Path(f"/proc/{pid}/task").glob("*/children") for child in file.read_text().split()]


def kondctls_of(pid):
    return [child for child in children_of(pid) if name_of(child) == "kondctl"]


class Stage:
    """Has the methods of kondctl.testing.Fake, and creates real objects. It points the package at them."""

    moment = 0.5  # seconds: a timeout that is meant to pass

    def __init__(self, world, ns, monkeypatch):
        self.world, self.api, self.ns, self.monkeypatch = world, world.api, ns, monkeypatch
        monkeypatch.setenv("KUBECONFIG", str(kubeconfig_for(world, ns)))
        monkeypatch.setenv("KONDCTL", str(BUILD / "bin/kondctl"))
        monkeypatch.setenv("KONDUCTOR_PLUGIN_DIR", str(world.plugins))
        monkeypatch.setenv("PYTHONPATH", str(SOURCE))

    def be_a_pod(self):
        uid = self.pod("worker")["metadata"]["uid"]
        for name, value in {"POD_NAME": "worker", "POD_NAMESPACE": self.ns, "POD_UID": uid}.items():
            self.monkeypatch.setenv(name, value)

    def pod(self, name):
        pod_exists(self.world, self.ns)
        return self.api.create(self.ns, "pods", pod(name))

    def queue(self, kind, name, **spec):
        return Queue(self.world, self.ns, kind, name).create(**spec)

    def semaphore(self, name, permits, per_key=None):
        return self.queue(kinds.SEMAPHORE, name, permits=permits, **({"perKey": {"permits": per_key}} if per_key else {}))

    def lease(self, name):
        return self.queue(kinds.LEASE, name)

    def pool(self, name, items):
        return self.queue(kinds.POOL, name, items=items)

    def rwlock(self, name):
        return self.queue(kinds.RW_LOCK, name)

    def once(self, name):
        return self.queue(kinds.ONCE, name)

    def rate_limit(self, name, per_key=None, max_pause=None, max_debt=None, **spec):
        return self.queue(kinds.RATE_LIMIT, name, perKey=per_key and {"limit": per_key}, maxPause=max_pause, maxDebt=max_debt, **spec)

    def window(self, name: str) -> "Window":
        self.api.create(self.ns, WINDOW.plural, {"apiVersion": "sync.konductor.io/v1", "kind": WINDOW.kind, "metadata": {"name": name}, "spec": {}})
        return Window(self.world, self.ns, WINDOW, name)

    def barrier(self, name, expected, reusable=False):
        self.api.create(self.ns, "barriers", kinds.barrier(name, expected, reusable=reusable))
        return Awaited(None, lambda: self.api.patch(self.ns, "barriers", name, {"spec": {"timeout": "1s"}}))

    def gate(self, name):
        self.barrier(name, 1)
        self.api.create(self.ns, "gates", gate(name, {"barrier": name}))
        return Awaited(lambda: self.api.create(self.ns, "arrivals", kinds.arrival(name, name, "one")),
                       lambda: self.api.patch(self.ns, "gates", name, {"spec": {"timeout": "1s"}}))

    def condition(self, text):
        name = self.pod(text.removeprefix("pod/").removesuffix("=Succeeded"))["metadata"]["name"]
        return Awaited(lambda: self.api.end_pod(self.ns, name), lambda: self.api.end_pod(self.ns, name, "Failed"))


class Awaited:
    def __init__(self, open, fail):
        self.open, self.fail = open, fail


class Queue(Primitive):
    def names(self, *phases):
        return [one["metadata"]["name"] for one in self.claims() if kinds.phase(one) in phases]

    @property
    def holders(self):
        return len(self.names("Granted", "Revoking"))

    @property
    def waiting(self):
        return len(self.names("Pending"))

    def lose(self, held=None):
        self.release(*([held.claim] if held else self.names("Granted")))


class Window(Queue):
    """Its methods return when the operator has seen the change."""

    def open(self, seconds: float | None = None) -> None:
        if seconds:
            self._edit(closed=["00:00-24:00"], override={"phase": "Open", "until": self._after(seconds)})
        else:
            self._edit(closed=None, override=None)

    def close(self, seconds: float | None = None) -> None:
        self._edit(closed=None, override={"phase": "Closed", "until": seconds and self._after(seconds)})

    @staticmethod
    def _after(seconds: float) -> str:
        return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=seconds)).isoformat(timespec="seconds")

    def _edit(self, **spec: object) -> None:
        api, where = self.world.api, (self.ns, WINDOW.plural, self.name)
        generation = api.patch(*where, {"spec": spec})["metadata"]["generation"]
        wait_for("the operator has seen the override", lambda: api.get(*where).get("status", {}).get("observedGeneration") == generation)


class Program:
    """A Python program in a process group of its own. It reports by `print`, and waits for the test by `input`."""

    def __init__(self, text, prefix=()):
        self.process = subprocess.Popen([*prefix, sys.executable, "-u", "-W", "error", "-c", IMPORTS + textwrap.dedent(text)], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
        self.pid, self.lines = self.process.pid, queue.Queue()
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            self.lines.put(line.strip())
        self.lines.put(None)

    def line(self):
        line = self.lines.get(timeout=PATIENCE)
        assert line is not None, f"exit {self.process.wait()}: {self.process.stderr.read()}"
        return line

    def says(self, text):
        assert self.line() == text

    def go_on(self):
        print(file=self.process.stdin, flush=True)

    def kondctl(self):
        (pid,) = wait_for("it has started kondctl", lambda: kondctls_of(self.pid))
        return pid

    def end(self, expect=0):
        """Returns its stderr."""
        code = self.process.wait(PATIENCE)
        self._kill_group()
        said = self.process.stderr.read()
        assert code == expect, f"exit {code}, not {expect}: {said}"
        return said

    def _kill_group(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGKILL)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._kill_group()
        self.process.wait()


@contextlib.contextmanager
def frozen(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGCONT)


def until_gone(pid):
    wait_for(f"process {pid} has ended", lambda: is_gone(pid), PATIENCE)
