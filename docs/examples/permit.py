#!/usr/bin/env python3
"""Works while it holds a permit. Needs no kondctl, only Kubernetes' official Python client: pip install kubernetes

    python3 permit.py NAMESPACE SEMAPHORE TTL

docs/sdk/any-language.md explains each step.
"""
import re
import secrets
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime

from kubernetes import client, config, watch
from urllib3.exceptions import HTTPError

PIECE = 0.5  # seconds that a piece of work takes at most; less than a third of the TTL


def seconds(duration: str) -> float:
    units = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}
    return sum(float(number) * units[unit] for number, unit in re.findall(r"([\d.]+)(h|ms|m|s)", duration))


def clock() -> float:
    """Never jumps, and on Linux also counts while the machine is suspended."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


class Permit:
    def __init__(self, namespace: str, semaphore: str, ttl: str) -> None:
        self.api, self.permits = client.CustomObjectsApi(), ("sync.konductor.io", "v1", namespace, "permits")
        self.name, self.ttl, self.token = f"{semaphore}-{secrets.token_hex(8)}", seconds(ttl), 0
        self.over = threading.Event()
        self.renewed = clock()  # before the request is sent: the operator can only count from later
        self.api.create_namespaced_custom_object(*self.permits, field_validation="Strict", body={
            "apiVersion": "sync.konductor.io/v1", "kind": "Permit", "metadata": {"name": self.name},
            "spec": {"semaphore": semaphore, "ttl": ttl, "holder": "permit.py"}})
        threading.Thread(target=self.renew, daemon=True).start()  # not only after the grant: a waiting Permit expires too

    def renew(self) -> None:
        while not self.over.wait(self.ttl / 3):
            sent = clock()
            body = {"spec": {"renewTime": datetime.now(UTC).isoformat()}}
            try:
                permit = self.api.patch_namespaced_custom_object(*self.permits, self.name, body, _request_timeout=self.ttl / 6)
            except (client.ApiException, HTTPError) as error:
                print(f"not renewed: {error}", file=sys.stderr)
                if getattr(error, "status", None) == 404 and f'"name":"{self.name}"' in str(getattr(error, "body", "")):
                    self.over.set()  # deleted: another holder may have started. A proxy's 404 names no object
                continue
            if permit.get("status", {}).get("phase", "Pending") in ("Pending", "Granted"):
                self.renewed = sent

    def wait(self) -> None:
        while not self.over.is_set():  # each watch begins with the Permit as it is now, so no change is missed between two of them
            with suppress(HTTPError):
                for event in watch.Watch().stream(self.api.list_namespaced_custom_object, *self.permits,
                                                  field_selector=f"metadata.name={self.name}", timeout_seconds=60, _request_timeout=70):
                    status = event["object"].get("status", {})
                    if event["type"] == "DELETED" or status.get("phase", "Pending") not in ("Pending", "Granted"):
                        sys.exit(f"no permit: {status}")
                    if status.get("phase") == "Granted":
                        self.token, self.ttl = status["token"], seconds(status["ttl"])  # the Semaphore may allow less
                        return
            self.over.wait(1)
        sys.exit("no permit: somebody deleted the Permit")

    def seconds_left(self) -> float:
        return 0 if self.over.is_set() else self.renewed + self.ttl - clock()


@contextmanager
def held_permit(namespace: str, semaphore: str, ttl: str) -> Iterator[Permit]:
    permit = Permit(namespace, semaphore, ttl)
    try:
        permit.wait()
        yield permit
    finally:
        permit.over.set()
        with suppress(client.ApiException, HTTPError):  # without this release the Permit ends after its TTL
            permit.api.delete_namespaced_custom_object(*permit.permits, permit.name, _request_timeout=5)


if __name__ == "__main__":
    config.load_config()
    with held_permit(*sys.argv[1:]) as mine:
        for piece in range(15):
            if mine.seconds_left() < PIECE:
                sys.exit("the permit is lost")
            print(f"piece {piece}, token {mine.token}", flush=True)  # your work: pass the token to what you protect
            time.sleep(PIECE)
