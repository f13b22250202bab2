"""What a change of the leader costs those who wait, with the election's default times. Measured and printed; the bounds are the promise."""
import signal
import time

import pytest
from harness.kinds import permit, phase, semaphore
from harness.replicas import holder, replicas
from harness.slowness import in_time
from harness.world import wait_for


def first_grant_after(world, ns, made, how, name):
    """Seconds from the signal to the leader until a claim that was made after its end is granted."""
    leader = made[holder(world, ns)]
    began = time.monotonic()
    leader.kill(how)
    world.api.create(ns, "permits", permit(name, "q"))
    wait_for(f"{name} is granted", lambda: phase(world.api.get(ns, "permits", name)) == "Granted", every=0.005)
    took = time.monotonic() - began
    leader.start()
    return took


def measure(world, how, rounds, bound):
    with world.namespace() as ns, replicas(world, ns, 2) as made:
        world.api.create(ns, "semaphores", semaphore("q", 100))
        took = [first_grant_after(world, ns, made, how, f"p{number}") for number in range(rounds)]
    print(f"      {how.name}: first grant after {', '.join(f'{one:.2f}' for one in took)} s", flush=True)
    in_time(max(took) < bound, f"{max(took):.2f} s")


@pytest.mark.alone
def test_a_graceful_handover_is_served_within_a_second(world):
    measure(world, signal.SIGTERM, 5, 1.0)


@pytest.mark.alone
def test_after_a_kill_the_first_grant_comes_within_ten_seconds(world):
    measure(world, signal.SIGKILL, 2, 10.0)


def test_exactly_one_leads(world, ns):
    with replicas(world, ns, 3) as made:
        leading = lambda: [name for name, replica in made.items() if replica.metrics()["konductor_leading"] == 1]
        wait_for("who says that it leads has the lock", lambda: leading() == [holder(world, ns)])
