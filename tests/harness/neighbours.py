"""One team that strains all that namespaces share, and the teams beside it. For the scenario `neighbours`, and its long test."""
from __future__ import annotations

import concurrent.futures
import contextlib
import itertools
import json
import os
import threading
import time
from collections.abc import Callable, Iterator

from harness.gated_pods import gated_pod, pods_account
from harness.gates import gate
from harness.huge_objects import job_with_many_labels, pod_with_many_gates
from harness.jobs import LABEL, Object, job, jobs_user, policies
from harness.kinds import permit, phase, semaphore
from harness.manifests import MANIFESTS
from harness.memory_limit import LimitedController, limit_in, memory_cgroup
from harness.pipelines import PREFIX, follower
from harness.pods import pod_exists
from harness.quota import QUOTA, apply_quota
from harness.slowness import in_time
from harness.teams import ALL
from harness.transitions import watched
from harness.usage import pss_mb
from harness.world import NAMESPACE_NUMBERS, POOL, World, create_all, wait_for

WAITING = 2000      # Jobs, and gated Pods, of the noisy team. There are half as many Gates, and namespaces with a pipeline
OPERATOR_MB = 200   # at most, beside these namespaces
PATIENCE = 900      # seconds, for thousands of objects in the development build
PROMPTLY = 60       # seconds, for a single object of another team
DEPLOYMENTS = {"operator": "deploy/operator.yaml", "jobs": "jobs/deployment.yaml", "pods": "pods/deployment.yaml"}
Q_GATE = "semaphore.sync.konductor.io/q"


class Cluster:
    """The three controllers, and what well-behaved teams do. It leaves thousands of objects, so give it a World of its own."""

    def __init__(self, world: World, controllers: dict[str, LimitedController]) -> None:
        self.world, self.api, self.controllers = world, world.api, controllers

    def start(self) -> None:
        for one in self.controllers.values():
            one.start(ready=False)
        self.until("the controllers are ready", lambda: all(one.is_ready() for one in self.controllers.values()))

    def restart(self) -> None:
        self.check()
        for one in self.controllers.values():
            one.kill()
        self.start()

    def check(self) -> None:
        for one in self.controllers.values():
            one.check()

    def memory_mb(self) -> float:
        return sum(pss_mb(one.process.pid) for one in self.controllers.values())

    def until(self, what: str, condition: Callable[[], object], timeout: float = PATIENCE, every: float = 0.5) -> None:
        """Fails at once if a controller was killed."""
        wait_for(what, lambda: self.check() or condition(), timeout, every)

    def until_all(self, what: str, plural: str, created: list[Object], condition: Callable[[Object], object]) -> None:
        """A list costs much, so this polls only the last object that does not meet the condition."""
        namespaces = {one["metadata"]["namespace"] for one in created}
        path = self.api.path(min(namespaces), plural) if len(namespaces) == 1 else self.api.path("", plural).replace("/namespaces/", "")
        uids = {one["metadata"]["uid"] for one in created}
        while created:
            last = created[-1]["metadata"]
            self.until(f"{what}: {last['namespace']}/{last['name']}", lambda last=last: condition(self.api.get(last["namespace"], plural, last["name"])))
            created = [one for one in self.api.request("GET", path)["items"] if one["metadata"]["uid"] in uids and not condition(one)]

    def namespace(self, team: str) -> str:
        name = f"{team}-{next(NAMESPACE_NUMBERS)}"
        self.api.create("", "namespaces", {"metadata": {"name": name}})
        return name

    def serves_another_team(self) -> None:
        """A new team gets a grant, a Gate, a Job with `after` and a gated Pod. Nothing of theirs names the noisy team."""
        api, ns = self.api, self.namespace("other")

        def until(what: str, plural: str, name: str, condition: Callable[[Object], object]) -> None:
            self.check()
            seen = lambda: api.get(ns, plural, name)
            wait_for(lambda: f"{what}: {seen()}", lambda: condition(seen()), PROMPTLY, 0.2)
            assert NoisyTeam.NAME not in json.dumps(seen()), seen()

        pod_exists(self.world, ns)
        api.create(ns, "semaphores", semaphore("q", 2))
        api.create(ns, "permits", permit("p", "q"))
        api.create(ns, "pods", gated_pod("p", Q_GATE))
        api.create(ns, "gates", gate("g", {"job": "a"}, {"for": "semaphore/q=Exists"}))
        api.create(ns, "jobs", last_step())
        until("the Job waits", "jobs", "c", waits)
        create_all(self.world, ns, "jobs", first_steps())
        until("the claim is granted", "permits", "p", lambda one: phase(one) == "Granted")
        until("the Semaphore shows its holders", "semaphores", "q", lambda one: one.get("status", {}).get("holders"))
        until("the Pod's gate opens", "pods", "p", lambda one: not one["spec"].get("schedulingGates"))
        until("the Gate opens", "gates", "g", lambda one: phase(one) == "Open")
        until("the Job starts", "jobs", "c", has_started)

    def handoffs(self, rounds: int) -> list[float]:
        """The milliseconds from each release until a watch shows the next grant, in a new namespace."""
        ns, times = self.namespace("other"), []
        self.api.create(ns, "semaphores", semaphore("q", 1))
        with watched(self.world, ns, "permits") as history:
            def heard(number: int, wanted: str) -> float:
                versions = lambda: [version for version, _, one in history.events if (one["metadata"]["name"], phase(one)) == (f"p{number}", wanted)]
                in_time(history.wait(versions, PROMPTLY), f"permit {ns}/p{number} is {wanted}")
                return history.heard[versions()[0]]

            self.api.create(ns, "permits", permit("p0", "q"))
            heard(0, "Granted")
            for number in range(rounds):
                self.api.create(ns, "permits", permit(f"p{number + 1}", "q"))
                heard(number + 1, "Pending")
                time.sleep(0.1 + number % 7 / 30)  # the writes for the new claim are over, and the rounds are not in step with the noise
                began = time.monotonic()
                self.api.delete(ns, "permits", f"p{number}")
                times.append(1000 * (heard(number + 1, "Granted") - began))
        return times

    def run_pipelines(self, count: int) -> None:
        """In each of so many namespaces a Job comes after two others. All wait at the same time, and all must start."""
        namespaces = list(POOL.map(self.namespace, ["team"] * count))
        followers = list(POOL.map(lambda ns: self.api.create(ns, "jobs", last_step()), namespaces))
        self.until_all("the Job waits", "jobs", followers, waits)
        list(POOL.map(lambda ns: [self.api.create(ns, "jobs", one) for one in first_steps()], namespaces))
        self.until_all("the Job starts", "jobs", followers, has_started)


@contextlib.contextmanager
def limited_controllers(world: World) -> Iterator[Cluster]:
    """`konductor jobs` and `konductor pods` have their own roles and policies."""
    with contextlib.ExitStack() as stack:
        stack.enter_context(policies(world))
        kubeconfigs = {"jobs": stack.enter_context(jobs_user(world, "jobs")), "pods": stack.enter_context(pods_account(world))}
        controllers = {}
        for name, manifest in DEPLOYMENTS.items():
            limit = limit_in(MANIFESTS / manifest)
            cgroup = stack.enter_context(memory_cgroup(f"konductor-{name}-{os.getpid()}", limit))
            command = [name] if name in kubeconfigs else []
            controllers[name] = LimitedController(world, *command, cgroup=cgroup, limit=limit, kubeconfig=kubeconfigs.get(name), log_name=f"{name}.log")
            stack.callback(controllers[name].kill)
        cluster = Cluster(world, controllers)
        cluster.start()
        yield cluster


def first_steps() -> list[Object]:
    """They complete without a Pod."""
    return [job(name, {}, suspend=False, completions=0) for name in "ab"]


def last_step() -> Object:
    """It gets no Pod, because Kubernetes' Job controller ignores it."""
    body = follower("c", "job/a, job/b")
    body["spec"]["managedBy"] = "example.com/nobody"
    return body


def waits(workload: Object) -> bool:
    return PREFIX + "waiting" in workload["metadata"].get("annotations", {})


def has_started(workload: Object) -> bool:
    return not workload["spec"]["suspend"]


def answer_to(stored_gate: Object) -> str:
    """The reason why the Gate is not ready, or else its phase. Empty while the operator has not seen its objects."""
    status = stored_gate.get("status", {})
    refusals = [one["reason"] for one in status.get("conditions", []) if (one["type"], one["status"]) == ("Ready", "False")]
    return refusals[0] if refusals else phase(stored_gate) if status.get("results") and "not known yet" not in status.get("message", "") else ""


class NoisyTeam:
    """All that it creates is valid, and within the manual's quota."""

    NAME = "noisy"

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.api, self.ns = cluster, cluster.api, cluster.namespace(self.NAME)
        self.counts = {"gates": 0, "jobs": 0, "pods": 0}
        pod_exists(cluster.world, self.ns)
        self.create("semaphores", [semaphore("q", 1, ttl="24h")])
        cluster.until_all("the only permit is held", "permits", self.create("permits", [permit("holder", "q")]), lambda one: phase(one) == "Granted")

    def create(self, plural: str, objects: list[Object]) -> list[Object]:
        return create_all(self.cluster.world, self.ns, plural, objects)

    def grow(self, plural: str, count: int) -> None:
        """Adds ordinary Gates, Jobs or gated Pods until so many wait."""
        make, is_seen = {"gates": (lambda name: gate(name, {"job": f"before-{name}"}), answer_to),
                         "jobs": (job, waits), "pods": (lambda name: gated_pod(name, Q_GATE), waits)}[plural]
        created = self.create(plural, [make(f"w{number:04}") for number in range(self.counts[plural], count)])
        self.counts[plural] = count
        self.cluster.until_all(f"{plural} wait", plural, created, is_seen)

    def add_large_annotations(self, count: int) -> None:
        """To so many waiting Jobs, and as many new Semaphores. The annotations come last, so the API server writes each large object only once."""
        names, size = [f"w{number:04}" for number in range(count)], 250_000
        self.cluster.until_all("the Semaphore has a status", "semaphores", self.create("semaphores", [semaphore(name, 1) for name in names]), phase)
        before = self.cluster.memory_mb()

        def annotate(name: str) -> None:
            for plural in ("semaphores", "jobs"):
                self.api.patch(self.ns, plural, name, {"metadata": {"annotations": {"large": "x" * size}}})

        list(POOL.map(annotate, names))
        self.cluster.serves_another_team()  # by the same watches, so the controllers have seen the annotations
        grown = self.cluster.memory_mb() - before
        assert grown < count * size / 1e6 / 2, f"the controllers have grown by {grown:.0f} MB for {count} large Semaphores and Jobs"

    def add_costly_objects(self) -> dict[str, str]:
        """Returns the operator's answer to each costly Gate that it must answer at once."""
        self.create("jobs", [job(f"large-{number}", {"app": "large"}, {"large": "x" * 200_000}) for number in range(50)])
        # Many small values take longest to parse. 64 conditions read 14 MB of them, which is just within the limit of a decision's input.
        shards = [job(f"shard-{number}", {"app": "etl"}) for number in range(32)]
        for one in shards:
            one["spec"]["template"]["spec"]["containers"][0]["args"] = [""] * 2200
        self.create("jobs", shards)

        def comparing(name: str, app: str, path: str, conditions: int) -> Object:
            return gate(name, *({"for": f"job:{{{path}}}=step-{number}"} for number in range(conditions)), selector=f"app={app}")

        slow = [comparing(f"slow-{number}", "etl", ".spec.template", 64) for number in range(3)]
        selecting = [gate(f"run-{run}", *({"object": {"kind": "Job", "selector": f"run=r{run}-{number}"}, "state": "Ready"} for number in range(64)))
                     for run in range(16)]
        # The selectors leave no watch for later Gates, so `quick` keeps that of the slow ones. A second slow Gate pauses the namespace.
        first = [comparing("large", "large", ".metadata.annotations.large", 16), comparing("quick", "etl", ".spec.template", 1), slow[0]]
        answers = {}
        for gates in (first, selecting, slow[1:2]):
            for name in (one["metadata"]["name"] for one in self.create("gates", gates)):
                self.cluster.until(f"gate {name} has an answer", lambda name=name: answer_to(self.api.get(self.ns, "gates", name)))
                answers[name] = answer_to(self.api.get(self.ns, "gates", name))
        assert not {answers["slow-0"], answers["slow-1"]} & {"InputTooLarge", "WatchQuotaExceeded"}, f"the plugin must get to decide on the slow Gates: {answers}"
        self.create("gates", slow[2:])

        self.create("pods", [pod_with_many_gates("many-gates", Q_GATE)])
        self.create("jobs", [job_with_many_labels("many-labels", {LABEL: "q"})])

        host = self.cluster.namespace("other")
        self.api.create(host, "semaphores", semaphore("q", 1, allowedNamespaces=ALL))
        guest = self.create("permits", [permit("guest", "q", namespace=host, ttl="8760h")])
        self.cluster.until_all("the guest holds", "permits", guest, lambda one: phase(one) == "Granted")
        return answers

    def check_quota(self) -> None:
        """The quota comes last, because it would double the writes of each create."""
        used = apply_quota(self.cluster.world, self.ns)
        for name, limit in QUOTA["spec"]["hard"].items():
            assert int(used[name].replace("k", "000")) <= int(limit), f"{name}: {used[name]} of {limit}"

    @contextlib.contextmanager
    def changing(self) -> Iterator[None]:
        """Each second it changes the costly Gates and one of their Jobs, so the operator has a reason to decide again."""
        stop = threading.Event()

        def change() -> None:
            for turn in itertools.count():
                for name in ("large", "slow-0", "slow-1", "slow-2"):
                    self.api.patch(self.ns, "gates", name, {"spec": {"timeout": f"{100_000 + turn}s"}})
                self.api.patch(self.ns, "jobs", f"large-{turn % 50}", {"metadata": {"annotations": {"large": str(turn % 7) * 200_000}}})
                if stop.wait(1):
                    return

        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            changes = thread.submit(change)
            try:
                yield
            finally:
                stop.set()
            changes.result()
