"""The default installation refuses a workload that would ignore its limit, or that has an invalid annotation."""
from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator

import pytest
import yaml
from harness import controllers
from harness.controllers import GATED_BY, OUR_GATE, QUEUE
from harness.credentials import default_token
from harness.jobs import LABEL, Jobs, Object, cron_job, job, owned, restored
from harness.pages import BLOCK
from harness.pipelines import PREFIX
from harness.type_checks import type_warnings
from harness.workloads import MERGE, annotated, install, merged, nested, uninstall
from harness.world import ROOT, World, create_all, wait_for

POLICY = "konductor-job-checks"
CUSTOM = [getattr(controllers, kind) for kind in
          ("JobSet", "TaskRun", "PipelineRun", "Workflow", "SparkApplication", "TrainJob", "PyTorchJob", "MPIJob")]
FOR, AFTER, QUEUED = {PREFIX + "for": "semaphore/q"}, {PREFIX + "after": "job/load"}, {LABEL: "q", QUEUE: "team"}
GATED = nested("spec.template.spec", {"nodeName": None, "schedulingGates": [{"name": PREFIX + "wait"}]})
ON_THE_PODS = nested("spec.template.metadata.labels", {LABEL: "q"})
AFTER_ON_THE_PODS = nested("spec.template.metadata.annotations", AFTER)

# An object that would ignore its limit, and words of the refusal.
UNLIMITED = [
    (job("a", suspend=False), "set spec.suspend: true"),
    (job("a", {PREFIX + "of-a-plugin": "q"}, suspend=False), "set spec.suspend: true"),
    (cron_job(job("a", suspend=False)), "set spec.jobTemplate.spec.suspend: true"),
    (cron_job(merged(job("a", {}, suspend=False), ON_THE_PODS)), "set spec.jobTemplate.spec.suspend: true"),
    (cron_job(job("a", {}, suspend=False), labels={LABEL: "q"}), "move it to spec.jobTemplate.metadata.labels"),
    (cron_job(job("a"), annotations=FOR), "move it to spec.jobTemplate.metadata.annotations"),
    (job("a", {}, FOR, suspend=False), f'add a label such as {PREFIX}wait: "true" to metadata.labels, and set spec.suspend: true'),
    (job("a", {QUEUE: "team"}, AFTER), "has no effect without a label"),
    (cron_job(job("a", {}, AFTER, suspend=False)), "to spec.jobTemplate.metadata.labels"),
    (job("a", {}, {LABEL: "q"}, suspend=False), "move it to metadata.labels"),
    (merged(job("a", {"app": "a"}, suspend=False), ON_THE_PODS), "does not limit the Job: move it to metadata.labels"),
    (cron_job(merged(job("a", {"app": "a"}), ON_THE_PODS)), "does not limit the Job: move it to spec.jobTemplate.metadata.labels"),
    (merged(job("a"), AFTER_ON_THE_PODS), "move it to metadata.annotations"),
    (merged(job("a", {}, suspend=False), AFTER_ON_THE_PODS), "move it to metadata.annotations"),
    (cron_job(merged(job("a"), AFTER_ON_THE_PODS)), "move it to spec.jobTemplate.metadata.annotations"),
    (job("a", QUEUED), f"{GATED_BY}: {OUR_GATE}"),
    (cron_job(job("a", QUEUED, {GATED_BY: "example.com/a"})), f"{GATED_BY}: {OUR_GATE}"),
]
RIGHT = [
    job("a"), job("a", {}, suspend=False), job("a", {PREFIX + "run-uid": "1"}, suspend=False), job("a", annotations=FOR),
    job("a", QUEUED, {GATED_BY: OUR_GATE}, suspend=False), job("a", {QUEUE: "team"}, {PREFIX + "timeout": "unread"}),
    job("a", {**QUEUED, "kueue.x-k8s.io/multikueue-origin": "multikueue"}),
    job("a", annotations={PREFIX + "mode": "of another kind"}),
    merged(job("a", {}, AFTER, suspend=False), GATED),
    merged(merged(job("a", {}, suspend=False), GATED), AFTER_ON_THE_PODS),
    merged(merged(job("a", annotations=AFTER), ON_THE_PODS), AFTER_ON_THE_PODS),
    cron_job(job("a", {}, suspend=False)), cron_job(job("a", annotations=FOR), labels={LABEL: "q"}, annotations=FOR),
    cron_job(job("a", suspend=False), annotations={PREFIX + "suspends-jobs": "true"}),
    cron_job(merged(job("a", {}, suspend=False), GATED), labels={LABEL: "q"}),
]


def plural_of(body: Object) -> str:
    return body["kind"].lower() + "s"


def refusal(world: World, method: str, path: str, body: Object) -> str:
    """Empty if the API server would accept the request."""
    status, said = world.api.request(method, f"{path}?dryRun=All", body, MERGE if method == "PATCH" else "application/json", False)
    if status < 300:
        return ""
    assert status == 403 and POLICY in said["message"], said  # after 422, a forced apply would delete the object
    return said["message"]


def refusal_of_new(world: World, ns: str, body: Object) -> str:
    return refusal(world, "POST", world.api.path(ns, plural_of(body)), body)


@pytest.fixture(scope="module")
def frameworks(cluster: World) -> Iterator[None]:
    try:
        install(cluster, *CUSTOM)
        yield
    finally:
        uninstall(cluster, *CUSTOM)


def test_a_job_that_would_ignore_its_limit_is_refused_with_the_whole_fix(world: World, ns: str) -> None:
    for body, words in UNLIMITED:
        said = refusal_of_new(world, ns, body)
        assert words in said and "jobs=true" in said, (body, said)
    for body in (*RIGHT, *(exempt(body) for body, _ in UNLIMITED for exempt in (owned, restored))):
        assert not refusal_of_new(world, ns, body), body


@pytest.mark.usefixtures("frameworks")
def test_the_runs_of_frameworks_are_checked_when_they_are_created(world: World, ns: str) -> None:
    jobs = Jobs(world, ns)
    for kind in CUSTOM:
        assert not kind(jobs).refusal()
        said = kind(jobs).refusal(kind.unhold())
        assert f"set {kind.hold_path}: " in said and ("setting workloads" in said) is (kind is not controllers.JobSet), said
        assert "must be a duration" in kind(jobs).refusal(annotated(timeout="30min"))
        assert "stops only batch/v1 Jobs" in kind(jobs).refusal(annotated(**{"on-close": "stop"}))
        running = kind(jobs).create(kind.unhold(), nested("metadata.labels", {LABEL: None}))
        assert not running.refusal(nested("metadata.labels", {LABEL: "q"})), "as Argo and Tekton label a run after its start"
    assert not controllers.TaskRun(jobs).refusal(controllers.TaskRun.unhold(), nested("metadata.labels", {"tekton.dev/pipelineRunUID": "1"}))


def test_an_update_is_refused_only_for_a_mistake_that_it_adds(world: World, ns: str) -> None:
    def change(plural: str, name: str, patch: Object) -> str:
        return refusal(world, "PATCH", world.api.path(ns, plural, name), patch)

    def in_template(patch: Object) -> Object:
        return nested("spec.jobTemplate", patch)

    wrong = job("wrong", annotations={PREFIX + "timeout": "30min"}, suspend=False)
    for body in (restored(wrong), restored(cron_job(wrong, name="wrong")), job("right"), cron_job(job("a"), name="right")):
        world.api.create(ns, plural_of(body), body)
    assert not change("cronjobs", "wrong", nested("spec.suspend", True))
    assert not change("cronjobs", "wrong", in_template(annotated(timeout="30m")))
    assert not change("jobs", "wrong", annotated(priority="1"))
    assert not change("jobs", "right", merged(annotated(priority="1"), nested("spec.suspend", False)))
    assert "must be a duration" in change("cronjobs", "wrong", in_template(annotated(timeout="40min")))
    assert "must be a whole number" in change("jobs", "right", annotated(priority="high"))
    assert "suspend: true" in change("cronjobs", "right", in_template(nested("spec.suspend", False)))
    world.kubectl("-n", ns, "create", "job", "by-hand", "--from=cronjob/wrong")


DURATIONS = ["90m", " 1H30M\n", "2d", ".5h", "1.h", "100000000000ns", "9\u00b5s1h", "9\u03bcs1h", "0s", "0", "30min", "30", "-1s", "1h 5m", "1w", "", "never"]
NUMBERS = ["1", " 2\t", "007", "2147483647", "000000000001", "2147483648", "0", "-0", "-5", "-2147483648", "+1", "1.0", "high", "", "pods", " pods"]
MODES = ["Read", " write ", "r-e_ad", "", "shared"]
# An annotation, the kind that the Job names, and values. The policy must judge these exactly as the controller does.
VALUES = [
    ("timeout", "gate", DURATIONS), ("pending-timeout", "gate", DURATIONS), ("priority", "gate", NUMBERS),
    ("permits", "semaphore", NUMBERS), ("count", "pool", NUMBERS[-6:]), ("round", "barrier", NUMBERS), ("permits", "gate", ["two"]),
    ("mode", "rwlock", MODES), ("rwlock-mode", "rwlock", MODES),
    ("on-failure", "gate", ["Fail", " WAIT", "skip", ""]), ("on-replace", "gate", ["cancel", "Finish", "stop"]),
    ("on-close", "window", ["stop", " Stop\n", "kill", "true", ""]),
    ("pod-replacement-policy", "gate", ["Failed", "terminatingOrFailed", "true"]),
    ("for", "gate", ["gate/a", " ,\nGates/a", "gate/a sem/b=2", "a", "key=a/b", "", " ,"]), ("after", "gate", ["job/a", "\n job/a,", "", " ,\n"]),
]


def test_on_close_is_refused_where_the_job_could_not_wait_for_the_next_opening(world: World, ns: str) -> None:
    nights, stop = {PREFIX + "window": "nights"}, {PREFIX + "on-close": "stop"}
    assert not refusal_of_new(world, ns, cron_job(job("a", nights, {**stop, PREFIX + "timeout": "0.5h"})))
    for body, words in ((job("a", {**nights, QUEUE: "team"}, {**stop, GATED_BY: OUR_GATE}), "Kueue starts this Job"),
                        (job("a", nights, {**stop, PREFIX + "timeout": "0s"}), "a timeout of 0s")):
        assert words in refusal_of_new(world, ns, body) and words in refusal_of_new(world, ns, cron_job(body))


def mutations(values: list[str], count: int, dice: random.Random) -> Iterator[str]:
    for _ in range(count):
        value, other = dice.choice(values), dice.choice(values)
        yield value[:dice.randint(0, len(value))] + dice.choice(["", "", *"0.- dS"]) + other[dice.randint(0, len(other)):]


def test_no_value_is_refused_that_the_controller_accepts(world: World, ns: str) -> None:
    dice = random.Random(1)
    cases = [(key, kind, value, value in values) for key, kind, values in VALUES for value in {*values, *mutations(values, len(values) // 2, dice)}]
    bodies = [job(f"case-{i}", {PREFIX + kind: "none"}, {PREFIX + key: value}) for i, (key, kind, value, _) in enumerate(cases)]

    def verdicts() -> dict[str, bool] | None:
        """Whether the controller accepts each Job."""
        found = {one["metadata"]["name"]: one["metadata"]["annotations"].get(PREFIX + "waiting") or
                 next((c["reason"] for c in one["status"].get("conditions", []) if c["type"] == "FailureTarget"), "") for one in world.api.list(ns, "jobs")}
        return {name: not reason.startswith("InvalidRequest") for name, reason in found.items()} if all(found.values()) else None

    refusals = [refusal_of_new(world, ns, body) for body in bodies]
    with world.operator(), world.operator("jobs", log_name="jobs.log"):
        create_all(world, ns, "jobs", map(restored, bodies))
        accepts = wait_for("the controller has judged each Job", verdicts, 60, 0.5)
    for (key, kind, value, is_exact), body, said in zip(cases, bodies, refusals, strict=True):
        if accepts[body["metadata"]["name"]]:
            assert not said, (key, kind, value)
        elif is_exact:
            assert f"annotation {PREFIX}{key} must be" in said, (key, kind, value)
    assert "must be a duration" in refusal_of_new(world, ns, cron_job(job("a", annotations={PREFIX + "timeout": "30min"})))


def published_manifests() -> Iterator[Object]:
    """The examples, the samples, and the whole objects in the manual. A Pod template that a page leaves out is filled in."""
    texts = [file.read_text() for folder in ("docs/examples", "manifests/samples") for file in sorted((ROOT / folder).glob("*.yaml"))]
    for page in (ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))):
        texts += [block for language, block in BLOCK.findall(page.read_text()) if language == "yaml" and re.search(r"(?m)^kind: ", block) and "{{" not in block]
    for text in texts:
        for one in yaml.safe_load_all(text.replace("template: …", "template: " + json.dumps(job("")["spec"]["template"]))):
            if one and {"apiVersion", "kind", "metadata"} <= one.keys():
                yield one


@pytest.mark.usefixtures("frameworks")
def test_no_example_and_no_manifest_of_the_manual_is_refused(world: World, ns: str) -> None:
    served = {(words[-3], words[-1]) for words in map(str.split, world.kubectl("api-resources", "--no-headers").stdout.splitlines())}
    bodies = [merged(one, {"metadata": {"namespace": None}}) for one in published_manifests() if (one["apiVersion"], one["kind"]) in served]
    assert {"Job", "CronJob", "Workflow", "PipelineRun", "JobSet", "SparkApplication"} <= {one["kind"] for one in bodies}
    default_token(world, ns)
    world.kubectl("-n", ns, "create", "--dry-run=server", "--validate=false", "-f", "-", input="\n".join(map(json.dumps, bodies)))


def test_the_commands_of_the_changelog_find_the_affected_objects(world: World, ns: str) -> None:
    def named(bodies: list[Object], stem: str) -> list[Object]:
        return [merged(body, nested("metadata.name", f"{stem}-{i}")) for i, body in enumerate(bodies)]

    waiting = job("waits", annotations={**FOR, PREFIX + "waiting": f"InvalidRequest: it has the annotation {PREFIX}for, but no label {PREFIX}wait"})
    wrong = named([body for body, _ in UNLIMITED], "wrong")
    for body in (*map(restored, wrong), *named(RIGHT, "right"), waiting):
        world.api.create(ns, plural_of(body), body)
    section = (ROOT / "CHANGELOG.md").read_text().partition("\n## 0.8.0\n")[2].partition("\n### Before you roll back")[0]

    def found_by(start: str) -> set[str]:
        command, = re.findall(rf"(?ms)^  ```\n  ({start} .*?)\n  ```$", section)
        shown = world.run("bash", "-c", command, env={"KUBECONFIG": str(world.kubeconfig)}).stdout
        return set(re.findall(rf" {ns}/(\S+)", shown))

    assert found_by("kubectl get jobs,pods") == {"waits"}
    assert found_by("kubectl get cronjobs,jobs") == {one["metadata"]["name"] for one in wrong}


@pytest.mark.long
def test_the_policy_passes_the_type_check(world: World) -> None:
    assert not type_warnings(world, POLICY)
