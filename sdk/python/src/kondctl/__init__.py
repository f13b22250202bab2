"""Konductor's semaphores, leases, barriers, rate limits and windows for Python programs on Kubernetes.

    with kondctl.semaphore("api-quota", timeout="10m") as held:
        for part in parts:
            held.check()
            upload(part, fencing=held.token)

This block takes one permit. The limit is set in the Semaphore object, which you create first.
If the claim is lost, `check` raises Lost. A block of the main thread that never calls `check` is interrupted by Lost.

The manual is docs/sdk/python.md in Konductor's repository.

Arguments
    A name may be NAMESPACE/NAME. A duration is a number of seconds, a timedelta, or a string such as "1h30m".
    `Options` describes the arguments that all kinds have.

    A key is a string, an integer, a UUID, a path, or an Enum with such a value. A key that contains an unexpanded
    variable, such as $BRANCH, raises UsageError. If your keys come from data, write `key="verbatim:" + text`.
    In a decorator the key may be a function. It receives the arguments of the call by name, or all of them by
    position if the names differ. If it raises an exception or returns None, the call raises UsageError.

Timeouts and cancellation
    With `timeout=0` a call still waits up to 10 s for the operator's first response, and then raises Unreachable.
    If the API server or kondctl does not respond, Timeout comes up to 6 s late, and a cancelled call takes up to 15 s
    to return. A task that is cancelled during a release completes the release first.

    A failed release raises no exception. kondctl keeps trying, and at the latest the claim expires after its TTL.
    The logger `kondctl` reports failed releases, lost claims, retries and deadlocks at the level WARNING.

The child process
    One child process, `kondctl serve`, renews all claims of your process. It starts at the first use, needs five open
    files, and exits with your process. Each `context` and `kubeconfig` gets its own child, and so do new calls after a
    change of the environment or of the kubeconfig file. The program is the first of $KONDCTL, the wheel's own kondctl,
    the kondctl in PATH, and /konductor/bin/kondctl.

    - If your process exits or is killed, its claims are released. If it is process 1 of a container or a child of
      process 1, it waits up to 10 s for that release when it exits.
    - After Ctrl-C, or SIGTERM with a handler, a claim stays held until your program has left the block. With
      `acquire`, an ExitStack or your own wrapper, Ctrl-C can skip the release, as with any other lock in Python.
    - After a fork the claim stays with the parent, and `check` raises UsageError in the child.
    - If kondctl is frozen or killed, all claims of your process are lost, and stay in the cluster for their TTL.
      After kondctl was killed, the next call starts a new one.
    - A loop that calls os.wait() until no child is left never finishes. Wait for your own children by their IDs.
    - A login plugin of your kubeconfig cannot read from the terminal, so log in with kubectl first.

    Blocks also work under uWSGI, Celery, gevent and eventlet.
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
