"""Jobs with the annotations `after` and `for`."""
from __future__ import annotations

from harness.jobs import Jobs, Object, job
from harness.world import wait_for

PREFIX = "sync.konductor.io/"


def follower(name: str, after: str, **annotations: str) -> Object:
    return _waiting(name, {"after": after, **annotations})


def needing(name: str, items: str, **annotations: str) -> Object:
    return _waiting(name, {"for": items, **annotations})


def _waiting(name: str, annotations: dict[str, str]) -> Object:
    return job(name, {PREFIX + "wait": "true"}, {PREFIX + key.replace("_", "-"): value for key, value in annotations.items()})


def plain(name: str) -> Object:
    return job(name, {}, suspend=False)


def reason(jobs: Jobs, name: str) -> str:
    return jobs.api.get(jobs.ns, "jobs", name)["metadata"].get("annotations", {}).get(PREFIX + "waiting", "")


def until_reason(jobs: Jobs, name: str, *words: str, timeout: float = 30) -> None:
    try:
        wait_for(f"job {name} has a reason with {words}", lambda: all(one in reason(jobs, name) for one in words), timeout)
    except AssertionError as late:
        raise AssertionError(f"{late}; it has {reason(jobs, name)!r}") from None


def failure(jobs: Jobs, name: str) -> Object:
    conditions = lambda: jobs.api.get(jobs.ns, "jobs", name)["status"].get("conditions", [])
    return wait_for(f"job {name} has failed", lambda: next((one for one in conditions() if one["type"] == "Failed"), None))


def fail(jobs: Jobs, name: str) -> None:
    jobs.api.end_pod(jobs.ns, jobs.pod(name)["metadata"]["name"], "Failed")
