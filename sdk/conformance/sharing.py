"""How the SDKs let the concurrent callers of a RateLimit share claims. Other clients need not pass these scenarios."""
from typing import Any

from conformance.holder import Holder
from conformance.scenarios import Scenario
from conformance.stage import Stage
from harness.transitions import watched

SCENARIOS: list[Scenario] = []
DISTANCE = 0.05  # seconds on each way to the API server, so that callers meet although the machine is busy
WRITES_OF_A_CLAIM = 4  # its creation, the RateLimit's state, its status and its deletion


def scenario(function: Scenario) -> Scenario:
    SCENARIOS.append(function)
    return function


def run(stage: Stage, *flags: str, distance: float = DISTANCE) -> tuple[Holder, list[dict[str, Any]]]:
    """Runs a holder until it exits, and returns it with the specs of its claims."""
    proxy = stage.proxy()
    proxy.delay = distance
    with watched(stage.world, stage.ns, stage.kind.claim_plural) as history:
        holder = stage.start("--wait", *flags, server=proxy.url).exits(0)
        history.catch_up()
        return holder, [claim["spec"] for _, change, claim in list(history.events) if change == "ADDED"]


@scenario
def needs_one_claim_for_each_key(stage: Stage) -> None:
    stage.create(0, limit=1, per="24h", burst=1000, perKey={"limit": 1, "burst": 2})
    holder, claims = run(stage, "--callers=50", "--own-keys", distance=0)
    assert (len(holder.lines()), len(claims)) == (50, 50)


@scenario
def takes_a_full_bucket_with_three_claims(stage: Stage) -> None:
    stage.create(0, limit=1, per="24h", burst=200)
    holder, claims = run(stage, "--callers=200")
    counts = [claim.get("count", 1) for claim in claims]
    assert len(holder.lines()) == 200
    assert len(counts) <= 3, f"the claims have {counts} units"


@scenario
def serves_more_callers_than_the_burst(stage: Stage) -> None:
    stage.create(0, limit=100, burst=4)
    holder, claims = run(stage, "--callers=40", distance=0)
    assert len(holder.lines()) == 40
    assert len(claims) < 40


@scenario
def gets_schedules_for_many_callers_at_the_default_burst(stage: Stage) -> None:
    stage.create(0, limit=50, burst=1)
    holder, claims = run(stage, "--callers=50", "--times=3")
    assert len(holder.lines()) == 150
    assert len(claims) <= 30


@scenario
def gets_schedules_for_one_caller_of_a_key(stage: Stage) -> None:
    stage.create(0, limit=1000, burst=1, perKey={"limit": 100})
    holder, claims = run(stage, "--key=a", "--times=200", distance=0.01)
    assert len(holder.lines()) == 200
    assert len(claims) <= 100


@scenario
def shares_charges_and_their_remainders(stage: Stage) -> None:
    calls, units, counted = 200, 7, 300
    stage.create(0, limit=1, per="744h", burst=100, maxDebt=counted - 100)
    holder, claims = run(stage, "--callers=50", "--times=4", "--count=0", f"--charge={units}")
    remainders = [int(line.split()[2]) for line in holder.printed()]
    assert sum(claim["charge"] for claim in claims) == calls * units
    assert sorted(remainders) == [0] * (counted // units) + [-counted % units] + [units] * (calls - counted // units - 1)
    assert len(claims) * WRITES_OF_A_CLAIM <= 0.5 * calls
