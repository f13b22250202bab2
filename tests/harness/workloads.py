"""A workload of any type, with a minimal CRD. harness/controllers.py has the built-in types."""
from __future__ import annotations

import contextlib
import copy
import itertools
from collections.abc import Callable, Iterator, Sequence
from typing import Any, ClassVar, Self

from harness.jobs import LABEL, NODE, OWNER, STOP, Jobs, Object
from harness.kinds import phase, semaphore
from harness.pods import pod, pod_exists
from harness.world import World, wait_for

PREFIX = "sync.konductor.io/"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
MERGE = "application/merge-patch+json"
PATIENCE = 60  # seconds: `konductor jobs` looks for a missing type every 30 s at least
NUMBERS = itertools.count(1)


def nested(path: str, value: Any) -> Object:
    for key in reversed(path.split(".")):
        value = {key: value}
    return value


def merged(body: Object, patch: Object) -> Object:
    """Applies a JSON merge patch to a copy."""
    result = copy.deepcopy(body)
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = merged(result.get(key, {}), value) if isinstance(value, dict) else value
    return result


def joined(patches: Sequence[Object]) -> Object:
    """One patch of several, each for another field at the top."""
    result = {key: value for one in patches for key, value in one.items()}
    assert len(result) == sum(map(len, patches)), patches
    return result


def annotated(**annotations: str | None) -> Object:
    return nested("metadata.annotations", {PREFIX + key: value for key, value in annotations.items()})


def condition(name: str, status: str = "True") -> Object:
    return {"conditions": [{"type": name, "status": status, "lastTransitionTime": "2020-01-01T00:00:00Z"}]}


class Workload:
    """One object, and its controller. The subclass is named as the kind."""

    api_version: ClassVar[str]
    hold_path, hold_value = "spec.suspend", True
    spec: ClassVar[Object] = {}  # what it needs beside the hold
    while_held: ClassVar[Object] = condition("Suspended")  # the status, as are the next three
    while_running: ClassVar[Object] = condition("Suspended", "False")
    succeeded: ClassVar[Object] = condition("Complete")
    failed: ClassVar[Object] = condition("Failed")
    has_status_resource = True

    def __init__(self, jobs: Jobs, name: str = "") -> None:
        self.jobs, self.api, self.ns = jobs, jobs.api, jobs.ns
        self.name = name or f"{self.kind().lower()}-{next(NUMBERS)}"
        self.path = f"{self.collection(self.ns)}/{self.name}"
        self.uid = ""

    def __repr__(self) -> str:
        return f"{self.kind()} {self.name}"

    @classmethod
    def kind(cls) -> str:
        return cls.__name__

    @classmethod
    def plural(cls) -> str:
        return cls.kind().lower() + "s"

    @classmethod
    def collection(cls, ns: str) -> str:
        return f"/apis/{cls.api_version}/namespaces/{ns}/{cls.plural()}"

    @classmethod
    def crd_name(cls) -> str:
        return f"{cls.plural()}.{cls.api_version.split('/')[0]}"

    @classmethod
    def definition(cls, served: bool = True) -> Object:
        group, version = cls.api_version.split("/")
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        # Groups that end in k8s.io need the annotation.
        metadata = {"name": cls.crd_name(), "annotations": {"api-approved.kubernetes.io": "unapproved, for tests"}}
        return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": metadata,
                "spec": {"group": group, "scope": "Namespaced", "names": {"kind": cls.kind(), "plural": cls.plural()},
                         "versions": [{"name": version, "served": served, "storage": True, "schema": schema,
                                       "subresources": {"status": {}} if cls.has_status_resource else {}}]}}

    @classmethod
    def hold(cls) -> Object:
        return nested(cls.hold_path, cls.hold_value)

    @classmethod
    def unhold(cls) -> Object:
        return nested(cls.hold_path, None)

    @classmethod
    def manifest(cls, name: str, *patches: Object) -> Object:
        """Waits for semaphore q, unless the patches say something else."""
        body = {"apiVersion": cls.api_version, "kind": cls.kind(), "metadata": {"name": name, "labels": {LABEL: "q"}}, "spec": cls.spec}
        for patch in (cls.hold(), *patches):
            body = merged(body, patch)
        return body

    # What its user does.

    def create(self, *patches: Object) -> Self:
        self.uid = self.api.request("POST", self.collection(self.ns), self.manifest(self.name, *patches))["metadata"]["uid"]
        return self

    def get(self) -> Object:
        return self.api.request("GET", self.path)

    def patch(self, *patches: Object) -> Self:
        self.api.request("PATCH", self.path, joined(patches), MERGE)
        return self

    def stop(self) -> Self:
        return self.patch(self.hold(), nested("metadata.annotations", {STOP: ""}))

    def refusal(self, *patches: Object) -> str:
        """Returns why a policy refuses this change, or an empty text. Before create() it tries to create the object."""
        if self.uid:
            status, said = self.api.request("PATCH", f"{self.path}?dryRun=All", joined(patches), MERGE, expect_ok=False)
        else:
            status, said = self.api.request("POST", f"{self.collection(self.ns)}?dryRun=All", self.manifest(self.name, *patches), expect_ok=False)
        if status < 300:
            return ""
        # After 422, which is also the answer to an error in the policy, a forced apply would delete the object.
        assert status == 403 and "ValidatingAdmissionPolicy" in said["message"], said
        return said["message"]

    # What a test looks at.

    def hold_field(self) -> Any:
        value = self.get()
        for key in self.hold_path.split("."):
            value = (value or {}).get(key)
        return value

    def is_held(self) -> bool:
        return self.hold_field() == self.hold_value

    def annotation(self, key: str) -> str:
        return self.get()["metadata"].get("annotations", {}).get(key, "")

    def claims(self, plural: str = "permits") -> list[Object]:
        return [one for one in self.api.list(self.ns, plural) if one["metadata"].get("labels", {}).get(PREFIX + "job-uid") == self.uid]

    def granted(self) -> list[str]:
        """The UIDs of the Permits that it holds."""
        return [one["metadata"]["uid"] for one in self.claims() if phase(one) == "Granted"]

    def until(self, what: str, holds: Callable[[], Any]) -> Self:
        wait_for(lambda: f"{self} {what}; its Events: {self.jobs.events(self.name)}", holds, PATIENCE)
        return self

    def until_event(self, words: str) -> Self:
        return self.until(f"has an Event with {words!r}", lambda: any(words in one for one in self.jobs.events(self.name)))

    def until_reason(self, words: str) -> Self:
        self.until(f"waits with {words!r}", lambda: words in self.annotation(PREFIX + "waiting"))
        assert self.is_held(), f"{self} was started"
        return self

    def until_in_line(self) -> Self:
        self.until("has a Permit that waits", lambda: [phase(one) for one in self.claims()] == ["Pending"])
        return self.until_reason("Waiting: semaphore ")

    def until_started(self) -> Self:
        return self.until("is started", lambda: not self.is_held())

    def until_released(self) -> Self:
        return self.until("has no Permit", lambda: not self.claims())

    # What its controller does.

    def update(self, patch: Object, subresource: str = "") -> None:
        """Writes the whole object, as controllers in Go do."""
        def is_written() -> bool:
            status, said = self.api.request("PUT", self.path + subresource, merged(self.get(), patch), expect_ok=False)
            assert status in (200, 409), said
            return status == 200
        wait_for(f"{self} is updated", is_written)

    def report(self, status: Object) -> Self:
        self.update({"status": status}, "/status" if self.has_status_resource else "")
        return self

    def pod_labels(self) -> dict[str, str]:
        raise NotImplementedError

    def create_pod(self) -> None:
        body = pod(f"{self.name}-{next(NUMBERS)}", nodeName=NODE)
        self.api.create(self.ns, "pods", merged(body, nested("metadata.labels", self.pod_labels())))

    def pods(self) -> list[Object]:
        return [one for one in self.jobs.pods() if self.pod_labels().items() <= one["metadata"]["labels"].items()]

    def run(self) -> Self:
        """Waits for the start, and creates a Pod."""
        self.until_started().report(self.while_running).create_pod()
        return self

    def end_pods(self) -> Self:
        for one in self.pods():
            self.jobs.end(one)
        return self

    def finish(self, succeeded: bool = True) -> Self:
        """Reports the end. Its Pods may still run."""
        return self.report(self.succeeded if succeeded else self.failed)

    def complete(self) -> Self:
        return self.end_pods().finish()


def is_served(world: World, kind: type[Workload]) -> bool:
    return world.api.request("GET", kind.collection("default"), expect_ok=False)[0] == 200


def install(world: World, *kinds: type[Workload]) -> None:
    for kind in kinds:
        world.api.request("POST", CRDS, kind.definition())
    for kind in kinds:
        wait_for(f"{kind.crd_name()} is served", lambda kind=kind: is_served(world, kind), PATIENCE)


def uninstall(world: World, *kinds: type[Workload]) -> None:
    paths = [f"{CRDS}/{kind.crd_name()}" for kind in kinds]
    for path in paths:
        world.api.request("DELETE", path, expect_ok=False)
    wait_for(f"{paths} are gone", lambda: all(world.api.request("GET", path, expect_ok=False)[0] == 404 for path in paths), PATIENCE)


def until_guarded(world: World, kinds: Sequence[type[Workload]]) -> None:
    """Waits until the API server applies the policy of each type."""
    for kind in kinds:
        probe = kind(Jobs(world, "default"))
        wait_for(f"a policy guards {kind.kind()}", lambda probe=probe: probe.refusal(probe.unhold(), nested("metadata.ownerReferences", [OWNER])), PATIENCE)


@contextlib.contextmanager
def team(world: World) -> Iterator[Jobs]:
    """A namespace with semaphore q of one permit."""
    with world.namespace() as ns:
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", 1))
        yield Jobs(world, ns)


def own_semaphore(jobs: Jobs, permits: int = 1, **spec: Any) -> Object:
    """Creates a Semaphore. Returns the patch that makes a workload wait for it."""
    name = f"s{next(NUMBERS)}"
    jobs.api.create(jobs.ns, "semaphores", semaphore(name, permits, **spec))
    return nested("metadata.labels", {LABEL: name})


def let_another_pass(jobs: Jobs, kind: type[Workload]) -> None:
    """Another workload starts, ends and is released. By then `konductor jobs` has acted on all earlier changes of this type."""
    kind(jobs).create(own_semaphore(jobs)).run().complete().until_released()
