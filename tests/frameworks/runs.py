"""Workloads whose Pods print the time while they work, and what tests ask of them."""
from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

import yaml
from harness.node import (
    WORK,
    Log,
    NodeWorld,
    is_finished,
    pod,
    script,
    span,
    state,
    times,
)
from harness.world import ROOT, wait_for

Object = dict[str, Any]
PATIENCE = 120  # seconds
LABELS = {"sync.konductor.io/semaphore": "q"}
BRIEF = "/bin/date +%s%N; sleep 1; /bin/date +%s%N"
# Works until Runs.end() tells it, also after SIGTERM. Its exit code is what it was told.
UNTIL_TOLD = "trap '' TERM; until [ -s /tmp/end ]; do /bin/date +%s%N; sleep 0.1; done; /bin/date +%s%N; read code </tmp/end; exit $code"
# The label that has the name of the workload on its Pods, and the container that works.
PODS = {"Job": ("batch.kubernetes.io/job-name", "main"), "Workflow": ("workflows.argoproj.io/workflow", "main"),
        "PipelineRun": ("tekton.dev/pipelineRun", "step-main"), "TaskRun": ("tekton.dev/taskRun", "step-main"),
        "JobSet": ("jobset.sigs.k8s.io/jobset-name", "main")}


def labelled(version: str, kind: str, name: str, spec: Object) -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "labels": dict(LABELS)}, "spec": spec}


def job(name: str, text: str) -> Object:
    main = script(text, volumeMounts=[{"name": "tmp", "mountPath": "/tmp"}])  # all else is read-only
    spec = pod(name, [main], volumes=[{"name": "tmp", "emptyDir": {}}])["spec"]
    return labelled("batch/v1", "Job", name, {"suspend": True, "backoffLimit": 0, "template": {"spec": spec}})


def job_set(name: str, text: str, **spec: Any) -> Object:
    jobs = [{"name": "only", "template": {"spec": {"backoffLimit": 0, "template": job(name, text)["spec"]["template"]}}}]
    return labelled("jobset.x-k8s.io/v1alpha2", "JobSet", name, {"suspend": True, "replicatedJobs": jobs, **spec})


def task(text: str) -> Object:
    return {"steps": [{"name": "main", "image": WORK, "command": ["sh", "-c", text]}]}


def task_run(name: str, text: str) -> Object:
    return labelled("tekton.dev/v1", "TaskRun", name, {"status": "TaskRunPending", "taskSpec": task(text)})


def pipeline_run(name: str, *texts: str) -> Object:
    """Its tasks run one after the other."""
    tasks = [{"name": f"t{i}", "taskSpec": task(text), "runAfter": [f"t{i - 1}"] if i else []} for i, text in enumerate(texts)]
    return labelled("tekton.dev/v1", "PipelineRun", name, {"status": "PipelineRunPending", "pipelineSpec": {"tasks": tasks}})


def steps(*texts: str) -> Object:
    """The spec of a Workflow whose steps run one after the other."""
    templates = [{"name": f"t{i}", "container": {"image": WORK, "command": ["sh", "-c", text]}} for i, text in enumerate(texts)]
    return {"entrypoint": "all", "templates": [{"name": "all", "steps": [[{"name": one["name"], "template": one["name"]}] for one in templates]}, *templates]}


def workflow(name: str, *texts: str) -> Object:
    return labelled("argoproj.io/v1alpha1", "Workflow", name, {"suspend": True, **steps(*texts)})


def outcome_of(body: Object) -> str:
    """Succeeded, Failed or Error of a Workflow, the reason of Tekton's condition, the condition of a Job or JobSet. Empty before its end."""
    status = body.get("status", {})
    if body["kind"] == "Workflow":
        return status["phase"] if body["metadata"].get("labels", {}).get("workflows.argoproj.io/completed") == "true" else ""
    ends = [one for one in status.get("conditions", []) if one["type"] in ("Succeeded", "Complete", "Completed", "Failed") and one["status"] != "Unknown"]
    return ends[0]["type" if body["kind"] in ("Job", "JobSet") else "reason"] if ends else ""


def manifest_of(page: str, heading: str = "") -> list[Object]:
    """The first manifest of docs/frameworks/PAGE, or the first below this heading. The node has its image."""
    found = re.search(re.escape(heading) + r".*?```yaml\n(.*?)```", (ROOT / "docs/frameworks" / page).read_text(), re.DOTALL)
    assert found, f"{page} has a manifest"
    return list(yaml.safe_load_all(found.group(1)))


class Runs:
    """A namespace and its workloads. Each is known by its name alone."""

    def __init__(self, world: NodeWorld, ns: str) -> None:
        self.world, self.api, self.ns = world, world.api, ns
        self.paths: dict[str, str] = {}
        self.kinds: dict[str, str] = {}

    def collection(self, body: Object) -> str:
        return f"/apis/{body['apiVersion']}/namespaces/{self.ns}/{body['kind'].lower()}s"

    def know(self, body: Object) -> str:
        """For a workload that another program has created. Returns its name."""
        name: str = body["metadata"]["name"]
        self.paths[name], self.kinds[name] = f"{self.collection(body)}/{name}", body["kind"]
        return name

    def create(self, *bodies: Object) -> list[str]:
        return [self.know(self.api.request("POST", self.collection(body), body)) for body in bodies]

    def get(self, name: str) -> Object:
        return self.api.request("GET", self.paths[name])

    def patch(self, name: str, body: Object) -> None:
        self.api.request("PATCH", self.paths[name], body, "application/merge-patch+json")

    def delete(self, name: str) -> None:
        self.api.request("DELETE", self.paths[name], {"propagationPolicy": "Background"})

    def until(self, what: str, condition: Callable[[], Any], timeout: float = PATIENCE) -> Any:
        return wait_for(lambda: f"{what}\n{self.describe()}", condition, timeout, 0.2)

    def describe(self) -> str:
        events = self.world.kubectl("-n", self.ns, "events", check=False).stdout.splitlines()
        return "\n".join([self.world.describe(self.ns), *[line for line in events if " Pod/" not in line][-30:]])

    def pods(self, name: str) -> list[Object]:
        return self.world.pods(self.ns, **{PODS[self.kinds[name]][0]: name})

    def container(self, name: str) -> str:
        return PODS[self.kinds[name]][1]

    def times(self, name: str, one: Object) -> list[int]:
        return times(self.world.logs(self.ns, one["metadata"]["name"], self.container(name)))

    def at_work(self, name: str) -> str:
        """Waits until one of its Pods works, and returns the name of that Pod."""
        def working() -> list[Object]:
            return [one for one in self.pods(name) if state(one, self.container(name)) == "running" and self.times(name, one)]
        return self.until(f"{name} works", working)[0]["metadata"]["name"]

    def follow(self, name: str) -> Log:
        """The log of its working Pod, which outlasts the Pod."""
        log = Log(self.world, self.ns, self.at_work(name), self.container(name))
        self.until(f"the log of {name} is followed", log.times)
        return log

    def end(self, name: str, code: int = 0) -> None:
        """Ends its step that runs UNTIL_TOLD, and waits for the end of that Pod."""
        working = self.at_work(name)
        # The container may end before this command does.
        self.world.kubectl("-n", self.ns, "exec", working, "-c", self.container(name), "--", "sh", "-c", f"echo {code} >/tmp/end", check=False)
        self.until(f"{working} has ended", lambda: all(is_finished(one) for one in self.pods(name) if one["metadata"]["name"] == working))

    def finished(self, name: str) -> str:
        return self.until(f"{name} has finished", lambda: outcome_of(self.get(name)))

    def succeed(self, *names: str) -> None:
        for name in names:
            assert self.finished(name) in ("Succeeded", "Complete", "Completed"), self.get(name)["status"]

    def span(self, name: str) -> tuple[int, int]:
        """From the first line of its first Pod to the last line of its last Pod."""
        each = [self.times(name, one) for one in self.pods(name)]
        assert each and all(len(lines) >= 2 for lines in each), f"each Pod of {name} has printed its start and its end: {each}"
        return span(sorted(line for lines in each for line in lines))

    def permits(self) -> dict[str, Object]:
        """By their UIDs."""
        return {one["metadata"]["uid"]: one for one in self.api.list(self.ns, "permits")}

    def until_waiting(self, name: str) -> None:
        """Until it has a Permit that is not granted."""
        uid = self.get(name)["metadata"]["uid"]
        self.until(f"{name} waits", lambda: any(one["metadata"]["labels"].get("sync.konductor.io/job-uid") == uid
                                                and one.get("status", {}).get("phase") == "Pending" for one in self.permits().values()))

    def until_no_permit_is_left(self) -> None:
        self.until("no permit is left", lambda: not self.permits())
