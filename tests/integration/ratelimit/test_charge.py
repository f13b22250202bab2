"""Charges of a RateLimit: each counts once, up to maxDebt."""
import json

import pytest
from harness.checks import refused
from harness.crashes import KILLS, at_every_write
from harness.kinds import RATE_LIMIT, phase
from harness.primitive import Primitive
from harness.world import wait_for

SPEC = {"limit": 1, "per": "744h", "burst": 10, "maxDebt": 100}  # no unit comes back during a test


def used(rate):
    state = rate.get()["status"]["state"]
    return state["used"] + (state["part"] > 0)


def test_charges_pass_a_waiting_claim_whose_debt_is_explained(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT)
    rate.kondctl("create", "--limit=1", "--per=1h", "--burst=10")
    assert "--max-debt" in rate.kondctl("charge", "--count=1", expect=5).stderr
    assert "stops all callers for 100h" in rate.kondctl("set", "--max-debt=100").stderr
    rate.kondctl("take", "--count=10")
    rate.ask("waits")
    rate.until("waits", "Pending", "Throttled")
    for _ in range(2):
        assert rate.kondctl("charge", "--holder=me", "--count=30").stdout == f"accepted by ratelimit {ns}/q: charge 30\n"
    for shown in (rate.kondctl("status"), world.kondctl("why", "ratelimitclaim/waits", "-n", ns)):
        assert "60 in debt" in shown.stdout
    assert json.loads(rate.kondctl("charge", "--count=47", "-ojson").stdout)["remainder"] == 7
    rate.edit(maxDebt=None)
    wait_for("the debt is dropped", lambda: used(rate) == 10)


def test_the_total_counts_what_its_key_has_no_room_for(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT).create(**SPEC, perKey={"limit": 1})
    said = rate.kondctl("charge", "--key=a", "--count=108").stderr
    assert "no room for 7 of the units in its total or for this key" in said and used(rate) == 108
    wait_for("the history has its units", lambda: any(f'"{ns}/q"' in line and '"units":108' in line for line in operator.lines))


def test_a_bad_charge_names_its_cause(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT).create(**SPEC, perKey={"limit": 1})
    for count in ("-1", "1.5", "9" * 20):
        assert "--count" in rate.kondctl("charge", "--key=a", "--count", count, expect=2).stderr
    rate.kondctl("charge", "--key=a", "--count=0")
    assert not rate.claims()
    assert "--key" in rate.kondctl("charge", "--count=1", expect=5).stderr
    rate.ask("both", key="a", charge=1, count=2)
    rate.until("both", "Denied", "InvalidCharge")
    for value in (-1, 10**9):
        refused(rate.try_to_create(maxDebt=value), "maxDebt")


@pytest.mark.long
def test_charges_count_once_if_the_operator_is_killed_at_any_write(world):
    def run(lane, name):
        rate = Primitive(world, lane.ns, RATE_LIMIT, name).create(**SPEC)
        for claim, units in (("a", 30), ("b", 87)):
            lane.ask(name, claim, charge=units, wait=False)
            lane.until_phase(name, [claim], "Granted")
        granted = {one["spec"]["charge"]: one["status"] for _, _, one in lane.history.of(name) if phase(one) == "Granted"}
        assert (granted[30].get("remainder"), granted[87]["remainder"], used(rate)) == (None, 7, 110)
        for claim in rate.claims():
            rate.release(claim["metadata"]["name"])

    print(at_every_write(world, RATE_LIMIT, "ratelimit.so", run, "charge", KILLS))
