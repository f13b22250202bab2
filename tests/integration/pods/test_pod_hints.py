"""kubectl warns of a Pod or a Pod template that would not wait as its author means."""
from __future__ import annotations

import json

from harness.credentials import default_token
from harness.gated_pods import gated_pod, pods_account
from harness.imposed import (
    IMPOSED,
    POD_LABEL,
    enforcing,
    printed_policies,
    served_versions,
)
from harness.jobs import LABEL, OWNER, Object
from harness.pipelines import PREFIX
from harness.type_checks import type_warnings
from harness.workloads import merged, nested
from harness.world import World, wait_for

GATE, WAIT = f"semaphore.{PREFIX}q", f"{PREFIX}wait"
UNTIL, AFTER, FOR, PERMITS = ({PREFIX + word: value} for word, value in (
    ("until", "Ready"), ("after", "job/a"), ("for", "lease/a, semaphore/q=2"), ("permits", "2")))
# All that any release writes. A copy of a started workload has it.
WRITTEN = {PREFIX + word: "1" for word in ("started", "running", "waiting", "gave-back", "used-timeout", "token", "item", "opened-at")}
NIGHTS, ON_CLOSE = f"window.{PREFIX}nights", {PREFIX + "on-close": "stop"}
APPS, JOBS = ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"), ("Job", "CronJob")
KINDS = ("Pod", *APPS, *JOBS)


def workload(kind: str, *gates: str, on_pod: Object | None = None, **metadata: Object) -> Object:
    """`metadata` is for the object that has the Pod template."""
    pod = gated_pod("case", *gates, annotations=on_pod, restartPolicy="Always" if kind in APPS else "Never")
    if kind == "Pod":
        return pod
    owner = {"metadata": metadata, "spec": {"template": {"metadata": {"labels": {"a": "a"}, "annotations": on_pod}, "spec": pod["spec"]}}}
    if kind in APPS:
        owner["spec"]["selector"] = {"matchLabels": {"a": "a"}}
    if kind in JOBS:
        owner["spec"]["suspend"] = True
    if kind == "CronJob":
        owner = {"spec": {"schedule": "@daily", "jobTemplate": owner}}
    return merged(owner, {"apiVersion": "apps/v1" if kind in APPS else "batch/v1", "kind": kind, "metadata": {"name": "case"}})


def labelled(kind: str, value: str, *gates: str, **more: Object) -> Object:
    """Its Pods have the Pod label."""
    path = {"Pod": "", "CronJob": "spec.jobTemplate.spec.template."}.get(kind, "spec.template.")
    return merged(workload(kind, *gates, **more), nested(path + "metadata.labels", {POD_LABEL: value}))


RIGHT = [
    workload("Pod", IMPOSED + "r", on_pod={IMPOSED + "r": "key=a, semaphore/q"}),
    *(labelled(kind, "semaphore.q", on_pod={**UNTIL, **PERMITS}) for kind in KINDS),
    *(labelled(kind, "wait", on_pod=FOR) for kind in KINDS),
    merged(labelled("Job", "semaphore.q"), nested("spec.template.metadata.labels", {"a": None})),  # the Job inherits the label
    *(workload(kind, on_pod=WRITTEN, annotations=WRITTEN, labels={PREFIX + "run-uid": "1"}) for kind in KINDS),
    *(workload(kind) for kind in KINDS),
    *(workload(kind, "kueue.x-k8s.io/admission", "example.com/konductor") for kind in KINDS),
    *(workload(kind, GATE, on_pod={**UNTIL, **AFTER, **PERMITS, PREFIX + "ready-timeout": "1m"}) for kind in KINDS),
    *(workload(kind, WAIT, on_pod=FOR) for kind in KINDS),
    *(workload(kind, NIGHTS) for kind in ("Pod", *JOBS)),
    workload("Deployment", WAIT, on_pod={PREFIX + "after": "window/nights=Open"}),
    merged(workload("ReplicaSet", NIGHTS), nested("metadata.ownerReferences", [{**OWNER, "apiVersion": "apps/v1", "kind": "Deployment"}])),
    workload("CronJob", labels={PREFIX + "window": "nights"}, annotations=ON_CLOSE),
    *(workload("Job", labels={LABEL: "q"}, annotations={**ON_CLOSE, PREFIX + key: "Windows/team/nights"}) for key in ("for", "after")),
    workload("Pod", f"pool.{PREFIX}p", on_pod=FOR),
    *(workload(kind, GATE, on_pod=AFTER, labels={LABEL: "other"}, annotations=PERMITS) for kind in JOBS),
    merged(workload("Pod", LABEL), nested("metadata.labels", {"pod-template-hash": "a"})),  # its Deployment had the warning
]
# An object, and words of its only warning.
WRONG = [
    *((labelled(kind, "semaphore"), "neither KIND.NAME nor wait") for kind in ("Pod", "CronJob")),
    *((workload(kind, GATE, NIGHTS), f"this {kind} waits for {NIGHTS}, so an evicted Pod is not replaced") for kind in APPS),
    (merged(workload("ReplicaSet", NIGHTS), {"apiVersion": "v1", "kind": "ReplicationController", "spec": {"selector": None}}), "an evicted Pod"),
    (labelled("Deployment", "window.nights"), "an evicted Pod"),
    *((workload("StatefulSet", WAIT, on_pod={PREFIX + key: "window/team/nights"}), "waits for window/team/nights, so") for key in ("for", "after")),
    (workload("CronJob", NIGHTS, labels={LABEL: "q"}, annotations=ON_CLOSE), "names no primitive that closes"),
    (workload("Job", labels={LABEL: "q"}, annotations={**ON_CLOSE, PREFIX + "after": "window/nights=Open"}), "The kinds that close are window"),
    (workload("Job", annotations=ON_CLOSE), "on-close has no effect without a label"),
    (workload("Job", NIGHTS, annotations=ON_CLOSE), "on-close is only for Jobs that wait by a label"),
    (workload("Pod", NIGHTS, on_pod=ON_CLOSE), "on-close is only for Jobs that wait by a label"),
    (workload("Job", labels={PREFIX + "window": "nights"}, annotations={PREFIX + "onclose": "stop"}), f"{PREFIX}on-close?"),
    (labelled("Deployment", "semafore.q"), "names no kind that is installed"),
    (labelled("Job", "semaphore.q", labels={LABEL: "q"}), "the same object"),
    *((workload(kind, labels={POD_LABEL: "semaphore.q"}), "move it to spec.template.metadata.labels") for kind in ("Deployment", "Job")),
    (workload("Pod", on_pod={POD_LABEL: "semaphore.q"}), "move it to metadata.labels"),
    (workload("Deployment", labels={PREFIX + "pod-gate": "semaphore.q"}), f"did you mean {POD_LABEL}?"),
    (workload("Deployment", labels={LABEL: "q"}), f"or the Pod label {POD_LABEL}: semaphore.q"),
    (workload("Pod", IMPOSED + "r", on_pod=UNTIL), "until has no effect on a Pod without a scheduling gate"),
    *((workload(kind, "semaphore.konductor.io/q"), "never opens the scheduling gate semaphore.konductor.io/q") for kind in KINDS),
    (workload("Pod", "semaphore.sync.conductor.io/q", on_pod=UNTIL), "write KIND.sync.konductor.io/NAME"),
    (workload("Pod", LABEL), "write KIND.sync.konductor.io/NAME"),
    (workload("Pod", f"semafore.{PREFIX}q"), "names no kind that is installed"),
    (workload("Pod", GATE, on_pod={PREFIX + "untill": "Ready"}), f"{PREFIX}untill: did you mean {PREFIX}until?"),
    *((workload(kind, on_pod={GATE: ""}), f"did you mean the scheduling gate {GATE}?") for kind in ("Pod", "DaemonSet")),
    (workload("Deployment", labels={GATE: ""}), f"did you mean the scheduling gate {GATE}?"),
    (workload("Job", GATE, on_pod={PREFIX + "untill": "Ready"}), f"did you mean {PREFIX}until?"),
    (workload("Pod", on_pod={LABEL: "q"}), f"[{{name: {GATE}}}]"),
    (workload("Deployment", GATE, labels=PERMITS), "move it to spec.template.metadata.annotations"),
    *((workload(kind, GATE, on_pod={PREFIX + "timeout": "1h"}), "timeout is only for Jobs") for kind in ("Pod", "Job")),
    (workload("Deployment", WAIT, on_pod={PREFIX + "after": "lease/a"}), f"move it to {PREFIX}for"),
    (workload("CronJob", WAIT, on_pod={PREFIX + "for": "job/a"}), f"move it to {PREFIX}after"),
    # A hint that reads all these items exceeds its budget, and then says nothing.
    (workload("Pod", WAIT, on_pod={PREFIX + "after": "lease/a," + "job/a," * 40_000}), f"move it to {PREFIX}for"),
    (workload("Job", WAIT, on_pod={PREFIX + "for": "job/a," * 40_000}), f"move it to {PREFIX}after"),
    (workload("Job", GATE, labels={WAIT: "true"}, annotations={PREFIX + "for": "rwlock/a,read Sem/q,permits=2"}), "the same object"),
    (workload("Pod", on_pod=FOR), "for has no effect on a Pod without a scheduling gate"),
    (workload("Deployment", on_pod=AFTER), "to spec.template.spec.schedulingGates"),
    (workload("CronJob", on_pod=UNTIL), "to spec.jobTemplate.spec.template.spec.schedulingGates"),
    (workload("Job", on_pod=PERMITS), "move it to metadata.annotations"),
    (workload("Deployment", GATE, annotations=UNTIL), "move it to spec.template.metadata.annotations"),
    (workload("Deployment", annotations=AFTER), "spec.template.metadata.annotations, and add KIND"),
    (workload("Job", GATE, annotations=PERMITS), "move it to spec.template.metadata.annotations"),
    (workload("Job", GATE, annotations=UNTIL, labels={LABEL: "other"}), "move it to spec.template.metadata.annotations"),
    (merged(workload("CronJob", GATE), nested("metadata.annotations", PERMITS)), "move it to spec.jobTemplate.spec.template.metadata"),
    (workload("CronJob", GATE, labels={LABEL: "q"}), "the same object"),
    (workload("Job", GATE, labels={WAIT: "true"}, annotations=FOR), "the same object"),
    (merged(workload("Job", GATE), nested("spec.template.metadata.labels", {LABEL: "q"})), "the same object"),
]


def test_kubectl_warns_of_a_pod_that_would_not_wait_as_meant(world: World, ns: str) -> None:
    def warnings(*bodies: Object) -> list[str]:
        said = world.kubectl("-n", ns, "create", "--dry-run=server", "--validate=false", "-f", "-", input="\n".join(map(json.dumps, bodies))).stderr
        return [line for line in said.splitlines() if "-hints" in line and "konductor jobs is not installed" not in line]

    def check(right: list[Object], wrong: list[tuple[Object, str]]) -> None:
        assert warnings(*right) == []
        for body, words in wrong:
            said = warnings(body)
            assert len(said) == 1 and words in said[0], (body, said)
        assert not type_warnings(world, "konductor-pods", "konductor-pods-terms", "konductor-pod-hints", "konductor-job-hints", "konductor-template-hints")

    default_token(world, ns)
    wait_for("it warns of the missing program", lambda: "konductor pods is not installed" in "".join(warnings(workload("Pod", GATE))))
    with pods_account(world):
        wait_for("it knows of the program", lambda: not warnings(workload("Pod", GATE)))
        said = warnings(labelled("Deployment", "semaphore.q"))
        assert len(said) == 1 and "--pod-label" in said[0]
        if not served_versions(world):
            check([body for body in RIGHT if POD_LABEL not in str(body)], [(body, words) for body, words in WRONG if POD_LABEL not in str(body)])
            return
        with enforcing(world, printed_policies(world, "--pod-label")):
            wait_for("it knows of the label's policy", lambda: not warnings(labelled("Deployment", "semaphore.q")))
            check(RIGHT, WRONG)
            assert not type_warnings(world, "konductor-pod-label")
