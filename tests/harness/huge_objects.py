"""Valid objects that make the loops of admission policies long."""
from __future__ import annotations

from typing import Any

from harness.gated_pods import gated_pod
from harness.jobs import Object, job


def pod_with_many_gates(name: str, *gates: str, count: int = 3000) -> Object:
    """Has `count` scheduling gates of another program, and then `gates`."""
    return gated_pod(name, *(f"example.com/g{number}" for number in range(count)), *gates)


def job_with_many_labels(name: str, labels: dict[str, str] | None = None, count: int = 10_000, **spec: Any) -> Object:
    """Has `count` labels of another program, and `labels`. It is suspended, unless `spec` says otherwise."""
    return job(name, {**{f"l{number}": "x" for number in range(count)}, **(labels or {})}, **spec)
