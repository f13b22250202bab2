"""The numbers of a verdict reach the claim's status and kondctl: the time to try again, and the remainder of a charge."""
import json

import pytest
from harness.kinds import RATE_LIMIT, phase
from harness.primitive import Primitive
from harness.transitions import watched

HOURLY = {"limit": 1, "per": "1h", "burst": 1}


def test_denial_has_the_time_to_try_again(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT).create(**HOURLY)
    rate.kondctl("take", "--wait")
    rate.ask("late", wait=False)
    assert 3400 < rate.until("late", "Denied", "Unavailable")["retryAfterSeconds"] <= 3600


def test_kondctl_shows_a_remainder_and_sends_no_charge_of_zero(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT).create(**HOURLY, maxDebt=9)
    assert "nothing to do: --count is 0" in rate.kondctl("charge", "--count", "0").stderr
    assert not rate.claims()
    assert "remainder" not in json.loads(rate.kondctl("charge", "--count", "4", "-o", "json").stdout)
    done = rate.kondctl("charge", "--count", "10")
    assert done.stdout.endswith(", remainder 4\n") and "no room for 4" in done.stderr, done
    assert json.loads(rate.kondctl("charge", "--count", "7", "-o", "json").stdout)["remainder"] == 7


@pytest.mark.long
def test_next_operator_publishes_the_recorded_remainders(world, ns):
    rate = Primitive(world, ns, RATE_LIMIT).create(**HOURLY, maxDebt=9)
    for n in range(60):
        rate.ask(f"c{n}", charge=100 + n)
    with watched(world, ns, RATE_LIMIT.claim_plural) as history:
        def published():
            return {one["spec"]["charge"]: one["status"].get("remainder") for _, _, one in list(history.events) if phase(one) == "Granted"}

        with world.operator("--kube-api-qps=10", "--kube-api-burst=1") as slow:
            assert history.wait(published, 120)
            slow.kill()
        recorded = {one["uid"] for one in rate.get()["status"]["ledger"]["pending"]}
        assert any(one["metadata"]["uid"] in recorded and phase(one) != "Granted" for one in rate.claims()), "the kill came too late"
        with world.operator():
            assert history.wait(lambda: len(published()) == 60, 120)
    assert published() == {100: 90} | {charge: charge for charge in range(101, 160)}
