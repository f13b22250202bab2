"""A Window follows the API server's clock when that clock jumps, although the operator is idle."""
import time

from harness.server_clock import shifted_clock
from harness.windows import Window, rfc3339
from harness.world import World


def test_phase_follows_a_jump_in_either_direction(world: World, ns: str) -> None:
    seconds_ahead = 0
    with shifted_clock(world, lambda: seconds_ahead) as kubeconfig, world.operator(kubeconfig=kubeconfig):
        opens, closes = (rfc3339(time.time() + hours * 3600)[:16].replace("T", " ") for hours in (1, 3))
        window = Window(world, ns).create(open=[f"{opens}/{closes}"])
        window.shows("Closed")
        time.sleep(1)  # so that no response to a write brings the new time
        seconds_ahead = 2 * 3600
        window.shows("Open")
        seconds_ahead = 0
        window.shows("Closed")
