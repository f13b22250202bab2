"""Konductor in one process, for unit tests. It needs no kondctl and no cluster, and runs on any system.

    with kondctl.testing.Fake() as fake:
        quota = fake.semaphore("api-quota", permits=2)
        import_everything()
        assert quota.holders == 0

The fake has no TTL, preemption, `whenBusy`, `pauseAfterFailures`, quorum of a Barrier, or third party's kind, and never
kills your process. A call raises NotFound at once if the test has not created its object.
"""

from ._fake import Fake
from ._queues import FakeQueue
from ._waits import FakeBarrier, FakeGate
from ._window import FakeWindow

__all__ = ["Fake", "FakeBarrier", "FakeGate", "FakeQueue", "FakeWindow"]
