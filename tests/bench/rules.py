"""What imposed limits cost the Pods that they do not select."""
import contextlib

from figures import latency, ratio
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
        ruled, without = [], []
        for block in range(BLOCKS):
            side = block % 2
            with enforcing(servers[side], policies):
                measured = in_turns(servers, plural, body, blocks=1, rounds=rig.claims or ROUNDS)
            ruled += measured[side]
            without += measured[1 - side]
        # Each server has the rules in one half of a pair of blocks.
        ruled, without = ([one + other for one, other in zip(blocks[::2], blocks[1::2])] for blocks in (ruled, without))
        rig.add(*latency("rules", "create a Pod without rules", [ms for block in without for ms in block]),
                ratio("rules", "create a Pod that no rule selects: ten rules / none", ruled, without, 1.05))
