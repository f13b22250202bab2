"""Workloads that come and go on one Semaphore, while a test changes the cluster under them."""
from __future__ import annotations

import base64
import contextlib
import json
import os
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from harness.kinds import held, permit, phase, semaphore
from harness.slowness import in_time
from harness.world import GROUP, POOL, World, wait_for

PATIENCE = 60.0  # seconds


class StoredPermits:
    """Every transition of the Permits of a namespace, as etcd stores them: (name, object), or (name, None) for a deletion.

    A watch of the API server ends when somebody changes the CRD. This one does not.
    """

    def __init__(self, world: World, ns: str, since: str) -> None:
        self.events: list[tuple[str, Any]] = []
        self.changed = threading.Condition()
        key = f"/registry/{GROUP.split('/')[2]}/permits/{ns}/"
        # With a revision, so that it misses nothing that happens before it has begun.
        self.process = subprocess.Popen(["etcdctl", "watch", "--prefix", key, "--rev", since, "--write-out", "json"], text=True,
                                        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, env={**os.environ, **world.etcd_environment()})
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def _read(self) -> None:
        for line in self.process.stdout:
            with self.changed:
                self.events += [self._decoded(event["kv"]) for event in json.loads(line).get("Events") or []]
                self.changed.notify_all()

    @staticmethod
    def _decoded(stored: dict[str, Any]) -> tuple[str, Any]:
        name = base64.b64decode(stored["key"]).decode().rpartition("/")[2]
        return name, json.loads(base64.b64decode(stored["value"])) if "value" in stored else None

    def wait(self, condition: Callable[[], bool]) -> bool:
        """Looks at the condition after each event."""
        with self.changed:
            return self.changed.wait_for(condition, PATIENCE)

    def end(self) -> None:
        self.process.kill()
        self.process.wait()
        self.reader.join()
        self.process.stdout.close()


class Handoffs:
    """`number` claims hold, and as many wait. Again and again a holder leaves, a new claim comes, and the first in line is
    granted. Half of the first holders stay to the end."""

    def __init__(self, world: World, ns: str, number: int) -> None:
        self.world, self.ns, self.number = world, ns, number
        made = world.api.create(ns, "semaphores", semaphore("q", number, ttl="1h"))
        self.stored = StoredPermits(world, ns, made["metadata"]["resourceVersion"])
        self.seen = 0  # of the stored events
        self.asked: list[str] = []
        self.granted: list[str] = []
        self.waits: list[tuple[float, float]] = []  # when a place was given back, and the seconds until somebody had it
        self.over = threading.Event()

    def ask(self) -> None:
        """One after the other: claims of the same second are served in the order of their names."""
        self.asked.append(f"q-{len(self.asked):05d}")
        self.world.api.create(self.ns, "permits", permit(self.asked[-1], "q"))

    def begin(self) -> None:
        for _ in range(2 * self.number):
            self.ask()
        while len(self.granted) < self.number:
            self.until_one_more_is_granted()
        waiting = lambda: self.world.api.get(self.ns, "semaphores", "q")["status"].get("waiting")
        wait_for("the others wait", lambda: waiting() == self.number)

    def until_one_more_is_granted(self) -> None:
        def one_more() -> bool:
            while self.seen < len(self.stored.events):
                name, claim = self.stored.events[self.seen]
                self.seen += 1
                if claim and phase(claim) == "Granted" and name not in self.granted:
                    self.granted.append(name)
                    return True
            return False
        in_time(self.stored.wait(one_more), f"nobody was granted a free place within {PATIENCE:.0f} s")

    def go_on(self) -> None:
        leaving = self.number // 2
        while not self.over.is_set():
            self.ask()
            began = time.monotonic()
            self.world.api.delete(self.ns, "permits", self.granted[leaving])
            self.until_one_more_is_granted()
            self.waits.append((began, time.monotonic() - began))
            leaving += 1

    def longest_wait(self, since: float) -> float:
        """For how many seconds a place was free at most, counted from this moment on."""
        return max(took for began, took in self.waits if began + took > since)

    def judge(self) -> None:
        """No claim was lost, the limit was never exceeded, and all were served in the order in which they asked."""
        claims: dict[str, Any] = {}
        tokens: dict[str, int] = {}
        for name, claim in self.stored.events:
            before = claims.pop(name, None)
            if claim is None:
                assert phase(before) == "Granted", f"{name} was deleted while it was {phase(before)}"
                continue
            claims[name] = claim
            if phase(claim) == "Granted":
                token = claim["status"]["token"]
                assert tokens.setdefault(name, token) == token, f"{name} was granted twice"
            else:
                assert phase(claim) in ("", "Pending") and name not in tokens, f"{name} became {phase(claim)}"
            holding = held(claims.values())
            assert holding <= self.number, f"{holding} hold, the limit is {self.number}"
        served = sorted(tokens, key=tokens.__getitem__)
        assert served == self.asked[:len(served)], "they were not served in the order in which they asked"
        assert (len(claims), held(claims.values())) == (2 * self.number, self.number), f"of {len(claims)} claims {held(claims.values())} hold"
        assert claims.keys() >= set(self.granted[:self.number // 2]), "a holder that stayed is gone"


@contextlib.contextmanager
def handoffs(world: World, ns: str, number: int) -> Iterator[Handoffs]:
    """They go on through the body, and are judged after it."""
    going = Handoffs(world, ns, number)
    try:
        going.begin()
        traffic = POOL.submit(going.go_on)
        try:
            yield going
        finally:
            going.over.set()
            traffic.result()
    finally:
        going.stored.end()
    going.judge()
