"""What imposed limits cost the Pods that they do not select."""
import contextlib
from statistics import geometric_mean, median

from figures import RATIO, Figure, latency
from harness.credentials import default_token
from harness.gated_pods import pods_account
from harness.imposed import enforcing, printed_policies
from hints import CREATED, in_turns
from rig import Installation, Rig, scenario

RULES, BLOCKS, ROUNDS = 10, 4, 500


@scenario(cluster="own", needs_driver=False)
def rules(rig: Rig) -> None:
    """Two API servers take turns. The rules move to the other one after each block, so a slower server counts for both states."""
    with contextlib.ExitStack() as undo:
        second = Installation()
        undo.callback(second.down)
        servers = rig.world, second.up()
        for server in servers:
            default_token(server, "default")
            undo.enter_context(pods_account(server))
        plural, body, _ = CREATED["bare Pod"]
        # The Pod has this label, with another value.
        policies = "".join(printed_policies(second, "--impose", f"r{number}", "--selector", f"app.kubernetes.io/name=r{number}", "--for", "semaphore/q")
                           for number in range(RULES))
        ratios, without = [], []
        for block in range(BLOCKS):
            side = block % 2
            with enforcing(servers[side], policies):
                times = [one for one, in in_turns(servers, plural, body, blocks=1, rounds=rig.claims or ROUNDS)]
            # The two requests of a turn meet the same load, so their ratio does not drift with the machine.
            ratios.append(median(ruled / plain for ruled, plain in zip(times[side], times[1 - side])))
            without += times[1 - side]
    pairs = [geometric_mean(pair) for pair in zip(ratios[::2], ratios[1::2])]
    rig.add(*latency("rules", "create a Pod without rules", without),
            Figure("rules", "create a Pod that no rule selects: ten rules / none", geometric_mean(ratios), RATIO, 2, 1.05,
                   note=f"blocks {min(pairs):.2f} to {max(pairs):.2f}"))
