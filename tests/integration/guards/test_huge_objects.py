"""Guards judge an object of any size. Hints skip an object beyond their limits."""
from __future__ import annotations

import json

from harness.credentials import default_token
from harness.gated_pods import USER, gated_pod, pods_account
from harness.huge_objects import job_with_many_labels, pod_with_many_gates
from harness.jobs import LABEL, Object, job, policies
from harness.pipelines import PREFIX
from harness.workloads import MERGE, Workload, install, nested, uninstall
from harness.world import Api, World, wait_for

GATE, GATED_BY = f"semaphore.{PREFIX}q", "kueue.x-k8s.io/admission-gated-by"


class WorkflowTemplate(Workload):
    api_version = "argoproj.io/v1alpha1"


def refusal(api: Api, method: str, path: str, body: Object) -> str:
    """Empty if the API server would accept the request."""
    status, said = api.request(method, f"{path}?dryRun=All", body, MERGE if method == "PATCH" else "application/json", False)
    return "" if status < 300 else said["message"]


def test_the_guard_of_jobs_finds_our_label_among_10000(world: World, ns: str) -> None:
    api, jobs = world.api, world.api.path(ns, "jobs")
    with policies(world):
        for labels in ({}, {PREFIX + "run-uid": "1", f"a{LABEL}": "q"}):
            assert not refusal(api, "POST", jobs, job_with_many_labels("a", labels, suspend=False))
        assert "set spec.suspend: true" in refusal(api, "POST", jobs, job_with_many_labels("a", {LABEL: "q"}, suspend=False))
        api.create(ns, "jobs", job_with_many_labels("a", {LABEL: "q"}))
        assert "would start it too early" in refusal(api, "PATCH", f"{jobs}/a", nested("spec.suspend", False))


def test_the_guard_of_jobs_finds_our_name_in_the_longest_list_for_kueue(world: World, ns: str) -> None:
    def gated_by(last: str) -> dict[str, str]:
        return {GATED_BY: "," * 260_000 + last}

    def change_to(last: str) -> str:
        return refusal(world.api, "PATCH", world.api.path(ns, "jobs", "a"), nested("metadata.annotations", gated_by(last)))

    with policies(world):
        world.api.create(ns, "jobs", job("a", {LABEL: "q", "kueue.x-k8s.io/queue-name": "x"}, gated_by(f"{PREFIX}jobs")))
        assert not change_to(f" \t{PREFIX}jobs\u00a0\n,a.io/b")
        for other in ("", f"a{PREFIX}jobs", f"{PREFIX}jobs2", f"a {PREFIX}jobs", "sync-konductor.io/jobs"):
            assert "would let Kueue start it too early" in change_to(other), other


def test_konductor_pods_may_open_only_its_own_gate_among_3000(world: World, ns: str) -> None:
    default_token(world, ns)
    pod = pod_with_many_gates("many", GATE)
    pod["metadata"]["annotations"] = {f"a{number}": "" for number in range(10_000)}
    foreign = pod["spec"]["schedulingGates"][:-1]
    program = Api(world.kubeconfig)
    program.headers = {"Impersonate-User": USER}

    def change(name: str, path: str, value: object) -> str:
        return refusal(program, "PATCH", program.path(ns, "pods", name), nested(path, value))

    with pods_account(world):
        world.api.create(ns, "pods", pod)
        world.api.create(ns, "pods", pod_with_many_gates("few", GATE, count=2))
        assert not change("many", "spec.schedulingGates", foreign)
        assert not change("few", "spec.schedulingGates", [foreign[1], foreign[0]])
        assert "only its own scheduling gates" in change("many", "spec.schedulingGates", foreign[1:])
        assert "denied request" in change("many", "spec.schedulingGates", foreign[:-1])
        assert "only its own annotations" in change("many", "metadata.annotations.a9999", None)


def test_hints_warn_up_to_their_limits_and_skip_a_larger_object(world: World, ns: str) -> None:
    def warns(body: Object, words: str) -> bool:
        return words in world.kubectl("-n", ns, "create", "--dry-run=server", "--validate=false", "-f", "-", input=json.dumps(body)).stderr

    def misspelled(count: int) -> dict[str, str]:
        return {f"{PREFIX}untill{number}": "" for number in range(count)}

    def template(steps: int, keys_in_each: int) -> Object:
        return {"apiVersion": WorkflowTemplate.api_version, "kind": "WorkflowTemplate", "metadata": {"name": "a"},
                "spec": {"templates": [nested("metadata.labels", misspelled(keys_in_each))] * steps}}

    default_token(world, ns)
    unknown, wrong_gate = "does not know the key", "semaphore.konductor.io/q"
    try:
        install(world, WorkflowTemplate)
        wait_for("it warns at the limit", lambda: warns(template(500, 4), unknown))
        assert not warns(template(501, 1), unknown) and not warns(template(401, 5), unknown)
    finally:
        uninstall(world, WorkflowTemplate)
    assert [warns(gated_pod("a", annotations=misspelled(count)), unknown) for count in (2000, 2001)] == [True, False]
    assert [warns(pod_with_many_gates("a", wrong_gate, count=count), "never opens") for count in (99, 100, 3000)] == [True, False, False]
    # Kubernetes adds four labels to the Pod template.
    assert [warns(job_with_many_labels("a", misspelled(1), count), unknown) for count in (1995, 1996, 10_000)] == [True, False, False]
    both = job("a", {PREFIX + "wait": "true"}, {PREFIX + "for": "".join(f"semaphore/s{number}," for number in range(999)) + "sem/q"})
    both["spec"]["template"]["spec"] = gated_pod("a", *(f"lease.{PREFIX}l{number}" for number in range(99)), GATE)["spec"]
    assert warns(both, f"the same object as the scheduling gate {GATE}")
