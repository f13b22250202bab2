"""Waits for the workloads of docs/examples on a node."""
from harness.world import wait_for

PATIENCE = 180


def complete(world, ns, names):
    def done():
        found = [world.api.get(ns, "jobs", name).get("status", {}).get("conditions", []) for name in names]
        kinds = [{condition["type"] for condition in conditions if condition["status"] == "True"} for conditions in found]
        assert not any("Failed" in one for one in kinds), f"a Job failed: {found}"
        return all("Complete" in one for one in kinds)
    try:
        wait_for(f"{names} are complete", done, PATIENCE, 0.3)
    except AssertionError as late:
        raise AssertionError(f"{late}\n{world.describe(ns)}") from None
