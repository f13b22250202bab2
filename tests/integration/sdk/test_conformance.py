"""The scenarios of sdk/conformance. They mostly wait, so all clients play each one side by side."""
import concurrent.futures
import contextlib
import traceback

import pytest
from conformance import scenarios
from conformance.stage import stage_for
from harness.guards import guarded

# It takes a permit, and works for ever.
CARELESS = ["bash", "-c", """
token=$(kondctl semaphore acquire -o json "$@" | jq .token)
while sleep 0.05; do echo "$(date +%s.%N) $token"; done
""", "careless"]
# Without them, test_mixed.py still kills each client, and test_go.py holds under the guards.
LONG = (scenarios.frees_its_place_if_it_is_killed, *scenarios.UNDER_THE_GUARDS)
CASES = [pytest.param(one, id=one.__name__, marks=[pytest.mark.long] * (one in LONG)) for one in scenarios.SCENARIOS]


def play(world, scenario, client, command):
    with stage_for(world, {client: command}) as stage:
        scenario(stage)


@pytest.mark.waits
@pytest.mark.parametrize("scenario", CASES)
def test_scenario(clients, world, operator, scenario):
    guards = guarded(world) if scenario in scenarios.UNDER_THE_GUARDS else contextlib.nullcontext()
    with guards, concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        plays = {client: pool.submit(play, world, scenario, client, command) for client, command in clients.items()}
    errors = {client: error for client, one in plays.items() if (error := one.exception())}
    failures = [f"{client}: {type(error).__name__}: {error}\n{''.join(traceback.format_tb(error.__traceback__, limit=-4))}" for client, error in errors.items()]
    if failures:
        pytest.fail("\n".join(failures), pytrace=False)


@pytest.mark.long
def test_a_holder_that_does_not_stop_in_time_fails(world, operator):
    with pytest.raises(AssertionError, match=r"(?s)careless-1.* still worked .* after careless-2"):
        play(world, scenarios.stops_in_time_if_it_is_cut_off, "careless", CARELESS)
