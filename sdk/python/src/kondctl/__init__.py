"""Konductor's semaphores, leases, barriers, rate limits and windows for Python programs on Kubernetes.

    with kondctl.semaphore("api-quota", timeout="10m") as held:
        for part in parts:
            held.check()
            upload(part, fencing=held.token)

This block takes one permit. The limit is set in the Semaphore object, which you create first.
If the claim is lost, `check` raises Lost. A block of the main thread that never calls `check` is interrupted by Lost.

The manual is docs/sdk/python.md in Konductor's repository.
"""

from ._block import Acquired
from ._calling import current
from ._claim import Claim, Once
from ._command import Connection, Duration, Key, KeyFunction
from ._errors import (
    AlreadyDone,
    Busy,
    Error,
    GateFailed,
    Interrupted,
    Lost,
    NotFound,
    NotInstalled,
    Refused,
    Terminated,
    Timeout,
    Unreachable,
    UsageError,
)
from ._held import Held
from ._joint import all_of
from ._kinds import Options, claim, lease, once, pool, rwlock, semaphore
from ._rate import RateLimit, rate_limit
from ._status import ClaimStatus, Status
from ._waits import Barrier, Gate, barrier, gate
from ._window import Window, window

__all__ = [
    "Acquired",
    "AlreadyDone",
    "Barrier",
    "Busy",
    "Claim",
    "ClaimStatus",
    "Connection",
    "Duration",
    "Error",
    "Gate",
    "GateFailed",
    "Held",
    "Interrupted",
    "Key",
    "KeyFunction",
    "Lost",
    "NotFound",
    "NotInstalled",
    "Once",
    "Options",
    "RateLimit",
    "Refused",
    "Status",
    "Terminated",
    "Timeout",
    "Unreachable",
    "UsageError",
    "Window",
    "all_of",
    "barrier",
    "claim",
    "current",
    "gate",
    "lease",
    "once",
    "pool",
    "rate_limit",
    "rwlock",
    "semaphore",
    "window",
]
