"""The operator is replaced by one of another release while workloads hold, wait, come and go."""
from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Callable

import pytest
from harness.handoffs import Handoffs, handoffs
from harness.releases import Release, crds_as_before, needs_release
from harness.replicas import holder
from harness.world import THOROUGH, Operator, World, wait_for

NUMBER = 200 if THOROUGH else 20  # of claims that hold, and of claims that wait
HANDOFFS = 20  # that follow each change, so that it is over


def replaced(world: World, ns: str, going: Handoffs, leader: Operator, successor: Operator, apply: Callable[[], object]) -> float:
    """As `kubectl apply` and a Deployment do it: the CRDs, a new replica, the end of the old one. Returns for how long a place
    was free at most, in seconds."""
    began = time.monotonic()
    apply()
    successor.start()
    leader.kill(signal.SIGTERM)
    name = successor.flags[successor.flags.index("--identity") + 1]
    wait_for("the new one leads", lambda: holder(world, ns) == name)
    before = len(going.waits)
    wait_for("claims are handed on", lambda: len(going.waits) >= before + HANDOFFS, 60)
    return going.longest_wait(began)


@needs_release
@pytest.mark.waits
def test_an_upgrade_and_the_way_back_lose_no_claim(world: World) -> None:
    release = Release(world)
    with crds_as_before(world), world.namespace() as ns, contextlib.ExitStack() as ended:
        def replica(make: Callable[..., Operator], name: str) -> Operator:
            made = make("--leader-elect", "--leader-elect-namespace", ns, "--identity", name)
            ended.callback(made.kill)
            return made

        release.apply_manifests()
        first = replica(release.operator, "first").start()
        with handoffs(world, ns, NUMBER) as going:
            todays = replica(lambda *flags: Operator(world, *flags), "todays")
            up = replaced(world, ns, going, first, todays, world.apply_manifests)
            back = replaced(world, ns, going, todays, replica(release.operator, "former"), release.apply_manifests)
    print(f"      {NUMBER} hold and {NUMBER} wait: longest time without a grant {up:.2f} s in the upgrade, "
          f"{back:.2f} s on the way back", flush=True)


@needs_release
def test_two_releases_that_both_believe_to_lead_keep_the_limit(world: World) -> None:
    release = Release(world)
    former = release.operator()
    with crds_as_before(world), world.namespace() as ns:
        try:
            release.apply_manifests()
            former.start()
            world.apply_manifests()
            with world.operator() as todays, handoffs(world, ns, 10) as going:
                wait_for("claims are handed on", lambda: len(going.waits) >= 5 * HANDOFFS, 120)
                for operator in (former, todays):
                    assert operator.metrics()['konductor_decisions_total{kind="Semaphore"}'] > HANDOFFS, "it takes no part"
        finally:
            former.kill()
