"""The scenarios of sdk/conformance. They mostly wait, so all clients play each one side by side."""
import pytest
from conformance import kinds, outcomes, scenarios
from conformance.play import play, play_with_all
from harness.kinds import LEASE, ONCE, POOL, RATE_LIMIT, RW_LOCK, SEMAPHORE
from harness.python_sdk import WINDOW

# It takes a permit, and works for ever.
CARELESS = ["bash", "-c", """
token=$(kondctl semaphore acquire -o json "$@" | jq -r .tokenString)
while sleep 0.05; do echo "$(date +%s.%N) $token"; done
""", "careless"]
# Without them, test_mixed.py still kills each client, and test_go.py holds under the guards.
LONG = (scenarios.frees_its_place_if_it_is_killed, *scenarios.UNDER_THE_GUARDS,
        kinds.records_no_success_after_a_loss, kinds.stays_within_the_rate, kinds.uses_no_grant_that_has_become_void,
        kinds.uses_no_grant_from_before_the_closing)
ONLY_SEMAPHORES = ("perl",)


def scenarios_of(kind):
    """A scenario that a kind shares with the Semaphore is long: all clients have the same code for both."""
    own = scenarios.SCENARIOS if kind == SEMAPHORE else [one for its_kind, one in kinds.OWN if its_kind == kind]
    shared = [one for its_kind, one in kinds.SHARED if its_kind == kind]
    marks = lambda one: [pytest.mark.waits] + [pytest.mark.long] * (one in LONG or one in shared)
    return pytest.mark.parametrize("scenario", [pytest.param(one, id=one.__name__, marks=marks(one)) for one in own + shared])


def for_kind(kind):
    @scenarios_of(kind)
    def test(clients, world, operator, scenario):
        clients = {client: command for client, command in clients.items() if kind == SEMAPHORE or client not in ONLY_SEMAPHORES}
        play_with_all(clients, world, scenario, kind)
    return test


# sdk/conformance/run picks them by these names.
test_semaphore, test_lease, test_pool, test_rwlock, test_once, test_ratelimit = map(for_kind, (SEMAPHORE, LEASE, POOL, RW_LOCK, ONCE, RATE_LIMIT))
test_window = for_kind(WINDOW)


@pytest.mark.waits
@pytest.mark.parametrize("scenario", outcomes.SCENARIOS, ids=lambda one: one.__name__)
def test_outcomes(clients, world, operator, scenario):
    play_with_all({client: command for client, command in clients.items() if client != "perl"}, world, scenario)


@pytest.mark.long
def test_a_holder_that_does_not_stop_in_time_fails(world, operator):
    with pytest.raises(AssertionError, match=r"(?s)careless-1.* still worked .* after careless-2"):
        play(world, scenarios.stops_in_time_if_it_is_cut_off, "careless", CARELESS)
