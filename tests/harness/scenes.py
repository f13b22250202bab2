"""Workloads that wait for each other, and what `kondctl why`, `status --waiting` and `top` say about them."""
import contextlib
import dataclasses
import json
import os
import re
import subprocess

from harness.credentials import operator_user
from harness.jobs import NODE, Jobs
from harness.kinds import SEMAPHORE
from harness.pods import pod
from harness.primitive import Primitive
from harness.replicas import holder
from harness.workloads import team
from harness.world import BUILD, wait_for

AGE = r"\d+[smhd](?:\d+[smh])?"
MARKUP = "<script>alert(1)</script>"
# Both set the title and clear the screen. The API server refuses the second one as a holder, but not as a key or in a message.
ESCAPES = "eve\x9d2;title\x9c\x9b2J\u202e"
ASCII_ESCAPES = "\x1b]2;title\x07\x1b[2J\nnext"
CONTROLS = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]|\nnext")


def lines_of(chain):
    return [chain["text"], *(line for child in chain["children"] for line in lines_of(child))]


def label(one):
    return f"{one['type']}/{one['name']}"


def ageless(text):
    return re.sub(rf"(?<![\w-]){AGE}\b", "AGE", text)


@dataclasses.dataclass
class Answer:
    """Of `kondctl why`, in both forms."""

    text: str
    json: dict

    @property
    def reasons(self):
        return [cause["reason"] for cause in self.json["causes"]]

    @property
    def cause(self):
        return self.json["causes"][0]

    @property
    def culprits(self):
        return {label(one) for one in self.cause["objects"]}

    @property
    def cures(self):
        """Of all causes, in the order of the text. Steps that only read are left out."""
        return [cure for cause in self.json["causes"] for cure in cause["cures"] if cure["effect"] != "None"]

    @property
    def effects(self):
        return [cure["effect"] for cure in self.cures]

    def says(self, *words):
        """The most urgent cause has these words."""
        said = " ".join([self.cause["message"], *(f"{cure['text']}: {cure['command']}" for cure in self.cause["cures"])])
        assert all(word in said for word in words), f"{words} in:\n{self.text}"
        return self


class Scene(Jobs):
    """A namespace with semaphore q of one permit. `system` is the namespace of the elections."""

    def __init__(self, world, ns, system):
        super().__init__(world, ns)
        self.system, self.env = system, {"KONDUCTOR_OPERATOR_NAMESPACE": system}
        self.q = Primitive(world, ns, SEMAPHORE)

    def primitive(self, name, kind=SEMAPHORE, **spec):
        return Primitive(self.world, self.ns, kind, name).create(**spec)

    def running_pod(self, name, **spec):
        made = self.api.create(self.ns, "pods", pod(name, nodeName=NODE, **spec))
        self.api.patch(self.ns, "pods", name, {"status": {"phase": "Running"}}, "status")
        return made

    def runs(self, name, **status):
        """Says of the Pod of a Job what a kubelet would. Returns the Pod."""
        made = self.pod(name)
        self.api.patch(self.ns, "pods", made["metadata"]["name"], {"status": {"phase": "Running", **status}}, "status")
        return made

    def confirm_deletions(self):
        """Does what a kubelet does when the containers of a deleted Pod have ended."""
        for one in self.api.list(self.ns, "pods"):
            if "deletionTimestamp" in one["metadata"] and one["spec"].get("nodeName") == NODE:
                path = self.api.path(self.ns, "pods", one["metadata"]["name"])
                self.api.request("DELETE", path, {"gracePeriodSeconds": 0}, expect_ok=False)

    def claim(self, primitive, who, phase, **spec):
        """Asks for a Pod, or for the name of a holder. Returns the claim's name once it has this phase."""
        if isinstance(who, dict):
            spec["pod"] = {key: who["metadata"][key] for key in ("name", "uid")}
            who = spec["pod"]["name"]
        name = f"{primitive.name}-{who}"
        primitive.ask(name, **{"holder": who, **spec})
        if phase:
            primitive.until(name, phase)
        return name

    def holds(self, primitive, who, **spec):
        return self.claim(primitive, who, "Granted", **spec)

    def waits(self, primitive, who, **spec):
        return self.claim(primitive, who, "Pending", **spec)

    def kondctl(self, *arguments, expect=0, **options):
        done = self.world.kondctl(*arguments, "-n", self.ns, env=self.env, **options)
        assert done.returncode == expect, f"{' '.join(arguments)}: exit {done.returncode}, not {expect}: {done.stdout}{done.stderr}"
        return done

    def why(self, target, reason, *flags, **options):
        """Waits until `reason` is the most urgent cause, or until there is none for None. The text must say all that the JSON says.

        An empty target stands for the namespace.
        """
        seen = []
        words = ("why", *([target] if target else []), *flags)

        def has_reason():
            seen[:] = [json.loads(self.kondctl(*words, "-o", "json", **options).stdout)]
            return next((cause["reason"] for cause in seen[0]["causes"]), None) == reason

        def agrees():
            if not has_reason():
                return None
            seen.append(self.kondctl(*words, **options).stdout)
            parts = [*(lines_of(seen[0]["chain"]) if target else []), *(cause[key] for cause in seen[0]["causes"] for key in ("message", "advice")),
                     *(cure[key] for cause in seen[0]["causes"] for cure in cause["cures"] for key in ("text", "command"))]
            return all(ageless(part).lower() in ageless(seen[1]).lower() for part in parts) and Answer(seen[1], seen[0])

        answer = wait_for(lambda: f"the cause for {target} is {reason}, in both forms: {seen}", agrees, 60, every=0.3)
        print(f"$ kondctl why {target}\n{answer.text}")
        return answer

    def type_in_shell(self, answer, cure, edit=""):
        """Types a command as the text of the answer has it. `edit` is a script for sed, which stands for the user's editor."""
        (command,) = {line.partition(cure["text"] + ": ")[2] for line in answer.text.splitlines() if line.endswith(": " + cure["command"])}
        editor = self.world.dir / "editor"
        editor.write_text('#!/bin/sh\nexec sed -i -e "$EDIT" "$1"\n')
        editor.chmod(0o755)
        env = {"PATH": f"{BUILD / 'bin'}:{os.environ['PATH']}", "KUBECONFIG": str(self.world.kubeconfig),
               "KONDUCTOR_PLUGIN_DIR": str(self.world.plugins), "KUBE_EDITOR": str(editor), "EDIT": edit}
        print(f"$ {command}")
        with subprocess.Popen(["sh", "-c", command], env={**os.environ, **env}, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as shell:
            try:
                wait_for("the command ends", lambda: self.confirm_deletions() or shell.poll() is not None, 60, every=0.1)
            finally:
                shell.kill()
            assert shell.returncode == 0, f"{command}: {shell.stdout.read()}"

    def cure(self, answer, waiter=None, edit="", then=None, meanwhile=None, timeout=60):
        """Types the first cure that `why` has printed. The wait of `waiter` must then end, or move up in its queue.

        The default waiter is the object of the answer. `then` does what the text leaves to people, such as to create a Job again.
        `meanwhile` plays the kubelet.
        """
        waiter = waiter or label(answer.json["object"])
        before = self.waiting()[waiter]
        self.type_in_shell(answer, answer.cures[0], edit)
        if then:
            then()

        def goes_on():
            self.confirm_deletions()
            if meanwhile:
                meanwhile()
            if now := self.waiting().get(waiter):
                return now["waitsFor"] == before["waitsFor"] and 0 < (now["place"] or 0) < (before["place"] or 0)
            # It must not have left the queue because it is gone, has failed, or asks for nothing any more.
            after = json.loads(self.kondctl("why", waiter, "-o", "json").stdout)
            return not after["waits"] and not any(cause["reason"] in ("Failed", "Suspended") and label(cause["objects"][0]) == waiter
                                                  for cause in after["causes"])

        wait_for(lambda: f"{waiter} goes on after the cure: {self.kondctl('why', waiter).stdout}", goes_on, timeout, every=0.3)

    def waiting(self, *flags, **options):
        """The items of `status --waiting` in this namespace, by the label of the object that waits."""
        items = json.loads(self.kondctl("status", *flags, "--waiting", "-o", "json", **options).stdout)["items"]
        return {label(one["object"]): one for one in items if one["object"]["namespace"] == self.ns}


def elected(system):
    return "--leader-elect", "--leader-elect-namespace", system


@contextlib.contextmanager
def leading_programs(cluster):
    """The operator with the rights of its role, and `konductor jobs`. Gives the namespace of their elections.

    It is for a fixture that the tests of one file share: a cluster runs one test at a time.
    """
    cluster.new_dir()
    with cluster.namespace() as system, operator_user(cluster, f"views-{os.getpid()}") as kubeconfig:
        cluster.kubectl("create", "rolebinding", "elects", "-n", system, "--clusterrole=cluster-admin", f"--user=views-{os.getpid()}")
        cluster.kubectl("create", "role", "elections", "-n", system, "--verb=get", "--resource=leases.coordination.k8s.io")
        cluster.kubectl("create", "rolebinding", "elections", "-n", system, "--role=elections", "--group=system:authenticated")
        with cluster.operator(*elected(system), kubeconfig=kubeconfig), cluster.operator("jobs", *elected(system), log_name="jobs.log"):
            wait_for("the operator leads", lambda: holder(cluster, system))
            yield system


@contextlib.contextmanager
def scene_in(world, system=None):
    """Without `system` the elections are held in the scene's own namespace."""
    with team(world) as jobs:
        yield Scene(world, jobs.ns, system or jobs.ns)
