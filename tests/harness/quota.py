"""The manual's ResourceQuota."""
from __future__ import annotations

import yaml

from harness.jobs import Object
from harness.samples import EXAMPLES
from harness.world import World, wait_for

QUOTA: Object = yaml.safe_load((EXAMPLES / "quota.yaml").read_text())


def quota_path(ns: str) -> str:
    return f"/api/v1/namespaces/{ns}/resourcequotas/{QUOTA['metadata']['name']}"


def apply_quota(world: World, ns: str, each: int | None = None) -> dict[str, str]:
    """Returns its `status.used`, when Kubernetes enforces all of it. `each` replaces all its numbers."""
    hard = {name: limit if each is None else str(each) for name, limit in QUOTA["spec"]["hard"].items()}

    def counted() -> dict[str, str] | None:
        """Kubernetes looks for new kinds every 30 s, and counts those that it knows when a quota changes."""
        world.api.request("DELETE", quota_path(ns), expect_ok=False)
        world.api.request("POST", quota_path(ns).rpartition("/")[0], {**QUOTA, "spec": {"hard": hard}})
        used = wait_for("the quota is looked at", lambda: world.api.request("GET", quota_path(ns))["status"].get("used"), 90)
        return used if used.keys() == hard.keys() else None

    return wait_for("Kubernetes counts all types of the quota", counted, 90, every=2)
