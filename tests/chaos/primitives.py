"""What the clients contend for. All that differs between kinds stands here, and in tests/harness/kinds.py."""
import dataclasses

from harness import kinds


@dataclasses.dataclass(frozen=True)
class Primitive:
    kind: kinds.Kind
    limit: int            # how many units may be held at once
    spec: dict
    idle: dict            # what its status shows when nobody holds or waits
    priorities: int = 0   # each claim asks for a random priority from 0 to this; 0: nobody is ever asked back
    # How often its holders do what: leave soon, renew, stay for most of the TTL, or fall silent.
    holds: dict = dataclasses.field(default_factory=lambda: {"short": 80, "renewing": 10, "slow": 6, "silent": 4})

    def body(self, name):
        made = self.kind.primitive(name)
        return {**made, "spec": {"ttl": "30s", **self.spec}}


def semaphore(permits):
    return Primitive(kinds.SEMAPHORE, permits, {"permits": permits}, {"inUse": 0, "waiting": 0, "available": permits})


def lease():
    """Its holder is asked back as soon as a claim of a higher priority waits: many do, and many holders are there for long."""
    return Primitive(kinds.LEASE, 1, {"preemptionPolicy": "PreemptLowerPriority"}, {"phase": "Available", "waiting": 0},
                     priorities=99, holds={"short": 50, "renewing": 30, "slow": 10, "silent": 10})


KINDS = {kind.word: kind for kind in (kinds.SEMAPHORE, kinds.LEASE)}
PRIMITIVES = {"one": semaphore(1), "two": semaphore(2), "four": semaphore(4), "edited": semaphore(3), "remade": semaphore(2),
              "first": lease(), "second": lease(), "third": lease()}  # few clients each: where many wait, a holder has come before them all
CONSTANT = [name for name in PRIMITIVES if name not in ("edited", "remade")]  # the same object with the same limit, all the time
PREEMPTED = [name for name, primitive in PRIMITIVES.items() if primitive.priorities]
