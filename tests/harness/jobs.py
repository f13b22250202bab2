"""`konductor jobs` as a process, and the Jobs that it starts. No kubelet runs their Pods."""
from __future__ import annotations

import contextlib
import pathlib
from collections.abc import Iterator
from typing import Any

from harness.credentials import until_access, user
from harness.kinds import semaphore
from harness.pods import pod_exists
from harness.world import BUILD, World, wait_for

LABEL, STARTED, STOP = "sync.konductor.io/semaphore", "sync.konductor.io/started", "sync.konductor.io/stop"
FOR_JOB = "batch.kubernetes.io/job-name"
NODE = "without-kubelet"
OWNER = {"apiVersion": "batch/v1", "kind": "CronJob", "name": "owner", "uid": "1", "controller": True}
RESTORED = {"velero.io/restore-name": "r"}
Object = dict[str, Any]


def job(name: str, labels: dict[str, str] | None = None, annotations: dict[str, str] | None = None, **spec: Any) -> Object:
    """One that waits for semaphore q, unless its labels say something else. A Pod with a node's name stays until somebody ends it."""
    template = {"spec": {"restartPolicy": "Never", "nodeName": NODE, "terminationGracePeriodSeconds": 30,
                         "containers": [{"name": "c", "image": "none"}]}}
    return {"apiVersion": "batch/v1", "kind": "Job",
            "metadata": {"name": name, "labels": {LABEL: "q"} if labels is None else labels, "annotations": annotations or {}},
            "spec": {"suspend": True, "backoffLimit": 0, "template": template, **spec}}


def cron_job(body: Object, **metadata: Any) -> Object:
    """Has the Job as its template."""
    template = {"metadata": {key: body["metadata"][key] for key in ("labels", "annotations")}, "spec": body["spec"]}
    return {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "c", **metadata}, "spec": {"schedule": "0 0 1 1 *", "jobTemplate": template}}


def owned(body: Object) -> Object:
    """As a controller would create it, so only the policies of `konductor jobs` check it. The owner does not exist: use a dry run."""
    return {**body, "metadata": {**body["metadata"], "ownerReferences": [OWNER]}}


def restored(body: Object) -> Object:
    """As Velero would create it. The default installation accepts it with any mistake, like an object from before the installation."""
    metadata = body["metadata"]
    return {**body, "metadata": {**metadata, "labels": {**metadata.get("labels", {}), **RESTORED}}}


def node_exists(world: World) -> None:
    """Kubernetes ends the Pods of a node that does not exist, after 40 s. The tests of one server share this one."""
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": NODE}}
    status, said = world.api.request("POST", "/api/v1/nodes", node, expect_ok=False)
    assert status in (201, 409), said


class Jobs:
    """A namespace, and what happens to its Jobs."""

    def __init__(self, world: World, ns: str) -> None:
        self.world, self.api, self.ns = world, world.api, ns
        node_exists(world)

    def create(self, *bodies: Object) -> None:
        for body in bodies:
            self.api.create(self.ns, "jobs", body)

    def pods(self, name: str = "") -> list[Object]:
        """Those that have not ended, also if they are being deleted."""
        return [one for one in self.api.list(self.ns, "pods") if one["status"]["phase"] not in ("Succeeded", "Failed")
                and name in ("", one["metadata"].get("labels", {}).get(FOR_JOB))]

    def running(self) -> set[str]:
        return {one["metadata"]["labels"][FOR_JOB] for one in self.pods()}

    def pod(self, name: str) -> Object:
        return wait_for(f"job {name} has a pod", lambda: self.pods(name))[0]

    def succeed(self, name: str) -> None:
        self.end(self.pod(name))

    def end(self, pod: Object) -> None:
        self.api.end_pod(self.ns, pod["metadata"]["name"])

    def kill_pods(self, name: str) -> None:
        for one in self.pods(name):
            path = self.api.path(self.ns, "pods", one["metadata"]["name"])
            self.api.request("DELETE", path, {"gracePeriodSeconds": 0}, expect_ok=False)

    def events(self, name: str) -> list[str]:
        """As "Reason: message". Kubernetes' Job controller publishes the reason with which Konductor has failed a Job."""
        failures = ("WaitTimedOut", "PendingTimedOut", "DependencyFailed", "Superseded")
        mine = [one for one in self.api.list(self.ns, "events") if one["involvedObject"]["name"] == name
                and (one["source"].get("component") == "konductor-jobs" or one["reason"] in failures)]
        return [f"{one['reason']}: {one['message']}" for one in sorted(mine, key=lambda one: one["firstTimestamp"])]

    def until_event(self, name: str, words: str, timeout: float = 30) -> None:
        wait_for(f"an Event on job {name} says {words!r}", lambda: any(words in one for one in self.events(name)), timeout)

    def free(self) -> bool:
        return not self.api.list(self.ns, "permits")


@contextlib.contextmanager
def policies(world: World, *flags: str) -> Iterator[None]:
    """The role and the policy, as the program prints them. The API server takes a moment to apply and to forget the policy.

    So if they are installed already, as by the fixture `job_policies`, this leaves them as they are.
    """
    if world.job_policy_flags == flags:
        yield
        return
    assert world.job_policy_flags is None, f"the policies are installed with other flags: {world.job_policy_flags}"
    printed = world.run(str(BUILD / "bin/konductor"), "manifests", "--jobs", "role", *flags, "--plugin-dir", str(world.plugins)).stdout
    answer = lambda: world.api.request("POST", f"{world.api.path('default', 'jobs')}?dryRun=All", owned(job("early", suspend=False)), expect_ok=False)[0]
    world.kubectl("apply", "-f", "-", input=printed)
    try:
        wait_for("the policy is applied", lambda: answer() == 403)
        world.job_policy_flags = flags
        yield
    finally:
        world.job_policy_flags = None
        world.kubectl("delete", "-f", "-", input=printed)
        wait_for("the policy is gone", lambda: answer() == 201)


@contextlib.contextmanager
def jobs_user(world: World, name: str) -> Iterator[pathlib.Path]:
    """The kubeconfig of a user with the role of `policies`, and no other right."""
    world.kubectl("create", "clusterrolebinding", name, "--clusterrole=konductor-jobs", f"--user={name}")
    try:
        until_access(world, "default", name, "list", "pods")
        yield user(world, name)
    finally:
        world.kubectl("delete", "clusterrolebinding", name)


@contextlib.contextmanager
def starting_jobs(world: World, permits: int = 1) -> Iterator[Jobs]:
    """The operator, `konductor jobs` with the rights of its role alone, and semaphore q."""
    with (policies(world), world.namespace() as ns, jobs_user(world, f"jobs-{ns}") as kubeconfig,
          world.operator(), world.operator("jobs", kubeconfig=kubeconfig, log_name="jobs.log")):
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", permits, ttl="5s"))
        yield Jobs(world, ns)
