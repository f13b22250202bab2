"""What the hint policies cost people who do not use Konductor."""
import contextlib
import time

from figures import latency, ratio
from harness.credentials import default_token
from harness.gated_pods import gated_pod, pods_account
from harness.jobs import Object, job, policies
from harness.world import World, wait_for
from rig import Installation, Rig, scenario

LABELS = {"app.kubernetes.io/name": "report", "team": "data"}
# The plural, the object, and the target for the default installation.
CREATED = {"Job": ("jobs", job("other", LABELS, suspend=False), 1.4),
           "bare Pod": ("pods", {**gated_pod("other"), "metadata": {"name": "other", "labels": LABELS}}, 1.25)}


@scenario(cluster="own")
def hints(rig: Rig) -> None:
    """Two API servers take turns. They differ only in these policies."""
    with contextlib.ExitStack() as undo:
        plain = Installation()
        undo.callback(plain.down)
        names = plain.up().kubectl("get", "validatingadmissionpolicybinding,validatingadmissionpolicy", "-o", "name").stdout.split()
        plain.kubectl("delete", *(name for name in names if "-hints" in name))
        servers = rig.world, plain
        for server in servers:
            default_token(server, "default")
        wait_for("only the first server warns", lambda: [*map(warns, servers)] == [True, False])
        for kind, (plural, body, target) in CREATED.items():
            hinted, without = in_turns(servers, plural, body)
            rig.add(*latency("hints", f"create a {kind} without hints", [ms for block in without for ms in block]),
                    ratio("hints", f"create a {kind}: with hints / without", hinted, without, target))
        # The roles of both controllers are the parameter of two policies, which the API server converts for each request.
        for server in servers:
            undo.enter_context(policies(server))
            undo.enter_context(pods_account(server))
        for kind, (plural, body, _) in CREATED.items():
            rig.add(ratio("hints", f"create a {kind} beside jobs and pods: with hints / without", *in_turns(servers, plural, body)))


def warns(server: World) -> bool:
    return "-hints" in server.kubectl("run", "wrong", "--image=none", "--labels=sync.konductor.io/semaphore=q", "--dry-run=server").stderr


def in_turns(servers: tuple[World, World], plural: str, body: Object, blocks: int = 4, rounds: int = 100) -> list[list[list[float]]]:
    """For each server, blocks of the milliseconds of a dry run. One more block comes first, to warm the servers up."""
    def create(server: World) -> float:
        began = time.monotonic()
        server.api.request("POST", f"{server.api.path('default', plural)}?dryRun=All", body)
        return 1000 * (time.monotonic() - began)

    turns = [[[*map(create, servers)] for _ in range(rounds)] for _ in range(blocks + 1)]
    return [[[turn[side] for turn in block] for block in turns[1:]] for side in (0, 1)]
