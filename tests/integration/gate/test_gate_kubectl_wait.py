"""Conditions, fields, creation and deletion: compares kondctl and stored Gates with the real `kubectl wait` on the same objects."""
import contextlib
import signal
import subprocess
from typing import NamedTuple

import pytest
from harness.client import end_of, until_said
from harness.verdicts import (
    FAILS,
    MET,
    REFUSED,
    WAITS,
    Command,
    StoredGate,
    condition,
    in_parallel,
    new_scene,
)
from harness.world import Client

# The deliberate differences, as (the verdict of kubectl, ours). Each one must occur, and no other.
DIFFERENCES = {
    # Only in these cases ours goes on while kubectl does not.
    "quantities are equal by size": (WAITS, MET),
    "an absent count is 0": (WAITS, MET),
    "Ready of a type without that condition": (WAITS, MET),
    "ended and terminating Pods do not count": (WAITS, MET),
    "all of several matches meet it": (REFUSED, MET),
    "a phase has any letter case": (WAITS, MET),
    "a count is enough": (WAITS, MET),
    # Ours is stricter.
    "a terminating object does not count": (MET, WAITS),
    "an old status does not count": (MET, WAITS),
    # Neither goes on.
    "one of several matches does not meet it": (REFUSED, WAITS),
    "what cannot come any more fails": (WAITS, FAILS),
}
NOT_YET = ("condition not met", "timed out waiting", "(NotFound)", "no matching resources found")


class Row(NamedTuple):
    target: str  # TYPE/NAME, or TYPE with a selector
    wanted: str  # what follows the target in our short form
    expected: str  # the verdict of both, or the name of a difference
    selector: str = ""
    count: int = 0

    def for_kubectl(self):
        if self.wanted.startswith(":"):
            wanted = ("jsonpath=" if self.wanted.startswith(":{") else "condition=") + self.wanted[1:]
        else:
            wanted = {"=Exists": "create", "=Deleted": "delete"}.get(self.wanted, "jsonpath={.status.phase}" + self.wanted)
        return ["wait", self.target, f"--for={wanted}", *(["-l", self.selector] if self.selector else [])]

    def for_kondctl(self):
        return ["--for", self.target + self.wanted, *(["-l", self.selector] if self.selector else []),
                *(["--count", str(self.count)] if self.count else [])]

    def selection(self):
        return {key: value for key, value in (("selector", self.selector), ("count", self.count)) if value}


def rows_of(one, cases):
    return [Row(str(one), wanted, expected) for wanted, expected in cases.items()]


def kubectl_verdict(scene, row):
    """With `--timeout=0` kubectl looks once."""
    done = scene.kubectl(*row.for_kubectl(), "--timeout=0")
    if done.returncode == 0:
        return MET, done.stdout
    if "matches more than one" in done.stderr:
        return REFUSED, done.stderr
    return WAITS if any(words in done.stderr for words in NOT_YET) else "an error", done.stderr


def waiters_for(scene, row):
    """kondctl, and stored Gates in the short form and, where the row has one, in the long form."""
    waiters = [Command(scene, *row.for_kondctl())]
    kind, _, name = row.target.partition("/")
    if kind == "secret":  # the operator never reads Secrets
        return waiters
    waiters.append(StoredGate(scene, {"for": row.target + row.wanted}, **row.selection()))
    selected = {"kind": kind, **({"name": name} if name else row.selection())}
    if row.wanted in ("=Exists", "=Deleted"):
        waiters.append(StoredGate(scene, {"object": selected, "state": row.wanted[1:]}))
    elif row.wanted[0] == ":" and row.wanted[1:].isalpha():
        waiters.append(StoredGate(scene, {"object": selected, "condition": {"type": row.wanted[1:]}}))
    return waiters


def disagreements(waiters, expected):
    return [text for waiter in waiters for text in waiter.disagreements(expected)]


def our_disagreements(scene, row, expected):
    waiters = waiters_for(scene, row)
    wrong = disagreements(waiters, expected)
    for waiter in waiters:
        waiter.close()
    return wrong


def compare(scene, row):
    theirs, ours = DIFFERENCES.get(row.expected, (row.expected, row.expected))
    verdict, words = kubectl_verdict(scene, row)
    wrong = [] if verdict == theirs else [f"kubectl {' '.join(row.for_kubectl())}: {verdict}, expected: {theirs}; it says: {words.strip()}"]
    return wrong + our_disagreements(scene, row, ours)


def conditions(scene):
    reported = [condition("Ready"), condition("Degraded", "False"), condition("Synced", "Unknown"), condition("example.com/Checked")]
    return [
        *rows_of(scene.create("Widget", "mixed").report(conditions=reported), {
            ":Ready": MET, ":Ready=True": MET, ":Ready=False": WAITS, ":ready": MET, ":Redy": WAITS, ":Redy=False": WAITS,
            ":Degraded": WAITS, ":Degraded=False": MET, ":Degraded=false": MET, ":Synced": WAITS, ":Synced=False": WAITS,
            ":Synced=Unknown": MET, ":example.com/Checked": MET}),
        *rows_of(scene.create("Widget", "silent"), {":Ready": WAITS, ":Ready=False": WAITS}),
        *rows_of(scene.create("Note", "plain").report(phase="Done"), {":Ready": WAITS}),
        *rows_of(scene.object("Widget", "absent"), {":Ready": WAITS, ":Ready=False": WAITS, ":{.status}": WAITS}),
        *rows_of(scene.nodes[0], {":Ready": MET, ":Ready=False": WAITS}),
        *rows_of(scene.object("CustomResourceDefinition", f"widgets.{scene.group}"), {":Established": MET, ":Terminating": WAITS}),
        *rows_of(scene.object("Namespace", scene.ns), {"=Active": MET, "=Terminating": WAITS})]


def generations(scene):
    def changed(name, **status):
        return scene.create("Widget", name, spec={"size": 1}).patch(spec={"size": 2}).report(phase="Running", **status)
    old = "an old status does not count"
    return [
        *rows_of(changed("old-condition", conditions=[condition("Ready", observedGeneration=1)]), {":Ready": WAITS}),
        *rows_of(changed("old-false", conditions=[condition("Ready", "False", observedGeneration=1)]), {":Ready=False": WAITS}),
        *rows_of(changed("old-status", observedGeneration=1, conditions=[condition("Ready")]), {
            ":Ready": WAITS, "=Running": old, ":{.status.phase}=Running": old, ":{.status.phase}": old, ":{.spec.size}=2": MET, "=Exists": MET}),
        *rows_of(changed("new-condition", observedGeneration=1, conditions=[condition("Ready", observedGeneration=2)]), {":Ready": old}),
        *rows_of(changed("new-status", observedGeneration=2, conditions=[condition("Ready", observedGeneration=1)]), {":Ready": WAITS}),
        *rows_of(changed("current", observedGeneration=2, conditions=[condition("Ready", observedGeneration=2)]), {":Ready": MET, "=Running": MET})]


def values(scene):
    size = "quantities are equal by size"
    one = scene.create("Widget", "values").report(
        version="16.1", padded="007", word="Healthy", sentence="all is well", cpu="700m", memory="1Gi", count=3, ratio=0.5, zero=0,
        large=2**53 + 1, yes=True, no=False, empty="", list=[], map={})
    cases = {
        "version}=16.1": MET, "version}=16.10": WAITS, "padded}=007": MET, "padded}=7": WAITS, "word}=Healthy": MET, "word}=healthy": WAITS,
        "word}=Health": WAITS, "sentence}=all is well": MET, "cpu}=700m": MET, "cpu}=0.7": size, "cpu}=701m": WAITS, "memory}=1024Mi": size,
        "memory}=1G": WAITS, "count}=3": MET, "count}=4": WAITS, "count}=3.0": size, "ratio}=0.5": MET, "ratio}=500m": size, "zero}=0": MET,
        f"large}}={2**53 + 1}": MET, f"large}}={2**53}": WAITS, "yes}=true": MET, "yes}=false": WAITS, "yes}=1": WAITS, "no}=false": MET,
        "zero}": MET, "no}": MET, "empty}": MET, "list}": MET, "map}": MET, "absent}": WAITS, "absent}=0": WAITS, "replicas}=0": WAITS}
    return rows_of(one, {f":{{.status.{rest}": expected for rest, expected in cases.items()})


def paths(scene):
    def balancer(name):
        return scene.create("Service", name, {"app.kubernetes.io/name": name},
                            spec={"type": "LoadBalancer", "allocateLoadBalancerNodePorts": False, "ports": [{"port": 80}]})
    edge = balancer("edge").report(loadBalancer={"ingress": [{"ip": "192.0.2.1"}, {"ip": "192.0.2.2"}]})
    members = [{"name": "a", "state": "Up", "lag": 0, "role": "primary"}, {"name": "b", "state": "Up", "lag": 7, "role": "replica"}]
    cluster = scene.create("Widget", "cluster").report(members=members, health={"status": "Healthy"}, conditions=[condition("Ready")])
    ingress, every = ".status.loadBalancer.ingress", "all of several matches meet it"
    return [
        *rows_of(balancer("pending"), {f":{{{ingress}}}": WAITS, f":{{{ingress}[].ip}}": WAITS, ":{..ingress[0].ip}": WAITS}),
        *rows_of(edge, {
            f":{{{ingress}}}": MET, f":{{{ingress}[].ip}}": MET, f":{{{ingress}[].ip}}=192.0.2.1": MET, f":{{{ingress}[].ip}}=192.0.2.2": WAITS,
            f":{{{ingress}[1].ip}}=192.0.2.2": MET, f":{{{ingress}[-1].ip}}=192.0.2.2": MET, f":{{{ingress}[0].hostname}}": WAITS,
            ":{..ingress[0].ip}": MET, ":{..ingress[0].ip}=192.0.2.1": MET, ":{..ingress[0].ip}=192.0.2.2": WAITS, ":{..hostname}": WAITS,
            r":{.metadata.labels.app\.kubernetes\.io/name}=edge": MET, ":{.spec['type']}=LoadBalancer": MET}),
        *rows_of(cluster, {
            ":{.status.health.status}=Healthy": MET, ":{status.health.status}=Healthy": MET, ":{.status..health.status}=Healthy": MET,
            ':{.status.conditions[?(@.type=="Ready")].status}=True': MET, ':{.status.conditions[?(@.type=="Ready")].status}=False': WAITS,
            ":{.status.members[?(@.role=='primary')].name}=a": MET, ":{.status.members[?(@.role=='witness')]}": WAITS,
            ":{.status.members[?(@.lag>5)].name}=b": MET, ":{.status.members[?(@.lag>7)]}": WAITS, ":{.status.members[0:1].name}=a": MET,
            ":{.status.members[*].state}=Up": every, ":{.status.members[*].name}": every, ":{..state}=Up": every,
            ":{.status.members[*].role}=primary": "one of several matches does not meet it"})]


def workloads(scene):
    ready, zero = "Ready of a type without that condition", "an absent count is 0"
    starting = scene.start_pods(scene.workload("Deployment", "starting", replicas=2)).until_status(replicas=2, availableReplicas=1)
    stopped = scene.rolled_out("Deployment", "stopped", 1).patch(spec={"replicas": 0}).until_status(replicas=0)
    return [
        *rows_of(scene.rolled_out("Deployment", "api"), {
            ":Available": MET, ":Available=False": WAITS, ":Ready": ready, ":{.status.readyReplicas}=2": MET, ":{.status.replicas}=0": WAITS,
            ":{.status.unavailableReplicas}=0": zero}),
        *rows_of(starting, {":Available": WAITS, ":Progressing": MET, ":Ready": WAITS, ":{.status.readyReplicas}=2": WAITS}),
        *rows_of(stopped, {":{.status.replicas}=0": zero, ":{.status.replicas}=1": WAITS, ":{.status.replicsa}=0": WAITS}),
        *rows_of(scene.rolled_out("StatefulSet", "db", 1), {":Ready": ready, ":{.status.readyReplicas}=1": MET})]


def jobs(scene):
    return [
        *rows_of(scene.workload("Job", "running").until_status(active=1), {":Complete": WAITS, ":Failed": WAITS, ":{.status.active}=1": MET}),
        *rows_of(scene.ended_job("complete", "Succeeded"), {":Complete": MET, ":{.status.succeeded}=1": MET}),
        *rows_of(scene.ended_job("failed", "Failed"), {":Failed": MET, ":Complete": "what cannot come any more fails"}),
        *rows_of(scene.ended_job("expired", "Succeeded").terminate(), {":Complete": "a terminating object does not count"})]


def phases(scene):
    return [
        *rows_of(scene.pod("pending"), {"=Pending": MET, "=Running": WAITS, ":Ready": WAITS}),
        *rows_of(scene.run(scene.pod("running")), {
            "=Running": MET, "=running": "a phase has any letter case", ":{.status.phase}=running": WAITS, "=Succeeded": WAITS, ":Ready": MET}),
        *rows_of(scene.end(scene.pod("done"), "Succeeded"), {"=Succeeded": MET}),
        *rows_of(scene.end(scene.pod("crashed"), "Failed"), {"=Failed": MET, "=Succeeded": "what cannot come any more fails"})]


def terminating(scene):
    gone = "a terminating object does not count"
    widget = scene.create("Widget", "leaving", spec={"size": 1}).report(size=1, conditions=[condition("Ready"), condition("Degraded", "False")])
    return [
        *rows_of(widget.terminate(), {
            ":Ready": gone, ":{.status.size}=1": gone, ":Degraded=False": MET, ":{.spec.size}=1": MET, ":{.metadata.deletionTimestamp}": MET,
            "=Exists": MET, "=Deleted": WAITS}),
        *rows_of(scene.create("Widget", "closing").report(phase="Terminating").terminate(), {"=Terminating": MET}),
        *rows_of(scene.run(scene.pod("leaving")).terminate(), {":Ready": gone, "=Running": gone, "=Deleted": WAITS}),
        *rows_of(scene.end(scene.pod("collected"), "Succeeded").terminate(), {"=Succeeded": MET})]


def existence(scene):
    return [row for kind in ("ConfigMap", "Secret", "Widget") for row in (
        *rows_of(scene.create(kind, "there"), {"=Exists": MET, "=Deleted": WAITS}),
        *rows_of(scene.object(kind, "never"), {"=Exists": WAITS, "=Deleted": MET}))]


def selections(scene):
    def pod(app, name):
        return scene.run(scene.pod(f"{app}-{name}", {"app": app, "name": name}))
    for app in ("all", "some", "evicted", "complete", "replaced"):
        pod(app, "a")
    pod("all", "b")
    pod("some", "b")
    scene.run(pod("some", "c"), ready=False)
    scene.end(pod("evicted", "b"), "Failed", reason="Evicted")
    scene.end(pod("complete", "b"), "Succeeded")
    scene.run(pod("replaced", "b"), ready=False).terminate()
    scene.end(pod("ended", "a"), "Succeeded")
    pod("leaving", "a").terminate()
    ignored = "ended and terminating Pods do not count"
    return [
        *(Row("pod", ":Ready", expected, selector) for selector, expected in {
            "app=all": MET, "app=some": WAITS, "app=some,name!=c": MET, "app in (all,some),name in (a,b)": MET, "app=none": WAITS,
            "app=evicted": ignored, "app=complete": ignored, "app=replaced": ignored, "app=ended": WAITS,
            "app=leaving": "a terminating object does not count"}.items()),
        Row("pod", ":Ready", "a count is enough", "app=some", 2), Row("pod", ":Ready", WAITS, "app=some", 3),
        Row("pod", ":Ready", WAITS, "app=evicted", 2), Row("pod", ":Ready", MET, "app=all", 2),
        Row("pod", "=Running", MET, "app=some"), Row("pod", "=Succeeded", MET, "app=ended"), Row("pod", "=Succeeded", WAITS, "app=complete"),
        Row("pod", ":{.status.podIP}", MET, "app=all"), Row("pod", ":{.metadata.labels.name}=a", WAITS, "app=all"),
        Row("pod", "=Deleted", MET, "app=none"), Row("pod", "=Deleted", WAITS, "app=all"), Row("pod", "=Deleted", WAITS, "app=ended"),
        Row("pod", "=Deleted", WAITS, "app=leaving"), Row("pod", "=Exists", WAITS, "app=none")]


@pytest.mark.long
def test_verdicts_agree_with_kubectl_wait(world):
    with new_scene(world) as scene:
        makers = (jobs, workloads, selections, conditions, generations, values, paths, phases, terminating, existence)
        rows = [row for made in in_parallel(lambda make: make(scene), makers) for row in made]
        wrong = [text for texts in in_parallel(lambda row: compare(scene, row), rows) for text in texts]
        print(f"      {len(rows)} comparisons with kubectl wait")
        assert not wrong, "\n" + "\n".join(wrong)
        assert {row.expected for row in rows} == {MET, WAITS, *DIFFERENCES}, "each difference has a row"


@contextlib.contextmanager
def all_waiting(scene, row):
    """Gives kubectl and our waiters, once each of them has seen the objects and waits."""
    command = ["kubectl", "--kubeconfig", str(scene.world.kubeconfig), "-n", scene.ns, *row.for_kubectl(), "--timeout=5m", "-v=6"]
    with Client(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as kubectl:
        until_said(kubectl, "404 Not Found" if row.wanted == "=Exists" else "watch=true")  # -v=6 logs each request
        waiters = waiters_for(scene, row)
        expect(waiters, WAITS)
        yield kubectl, waiters


def expect(waiters, expected):
    wrong = disagreements(waiters, expected)
    assert not wrong, "\n" + "\n".join(wrong)


def expect_still_waiting(scene, row, waiters):
    """New waiters give their verdict first. In that time the earlier ones have heard of the last change."""
    expect([*waiters_for(scene, row), *waiters], WAITS)


def goes_on_after_the_last_step(scene, row, *steps):
    with all_waiting(scene, row) as (kubectl, waiters):
        for step in steps[:-1]:
            step()
            expect_still_waiting(scene, row, waiters)
            assert kubectl.poll() is None, f"kubectl went on early: {row}"
        steps[-1]()
        assert end_of(kubectl)[0] == 0, row
        expect(waiters, MET)


def creation(scene):
    one = scene.object("ConfigMap", "later")
    goes_on_after_the_last_step(scene, Row(str(one), "=Exists", MET), lambda: scene.create("ConfigMap", "later-too"), one.create)


def deletion(scene):
    pod = scene.run(scene.pod("db-0"))
    goes_on_after_the_last_step(scene, Row(str(pod), "=Deleted", MET), pod.terminate, lambda: scene.end(pod, "Succeeded"), pod.remove)


def deletion_of_a_selection(scene):
    pods = [scene.pod(name, {"app": "old"}) for name in ("old-a", "old-b")]
    goes_on_after_the_last_step(scene, Row("pod", "=Deleted", MET, "app=old"), *(pod.remove for pod in pods))


def deletion_of_a_selection_that_grows(scene):
    """A deliberate difference: kubectl waits only for the objects that it found at its start."""
    first, row = scene.pod("first", {"app": "growing"}), Row("pod", "=Deleted", MET, "app=growing")
    with all_waiting(scene, row) as (kubectl, waiters):
        second = scene.pod("second", {"app": "growing"})
        first.remove()
        assert end_of(kubectl)[0] == 0
        expect_still_waiting(scene, row, waiters)
        second.remove()
        expect(waiters, MET)


def condition_of_a_new_generation(scene):
    one = scene.create("Widget", "resized", spec={"size": 1}).patch(spec={"size": 2})
    report = lambda status, generation: lambda: one.report(conditions=[condition("Ready", status, observedGeneration=generation)])
    goes_on_after_the_last_step(scene, Row(str(one), ":Ready", MET), report("True", 1), report("False", 2), report("True", 2))


def field_that_changes(scene):
    one = scene.create("Widget", "upgraded")
    goes_on_after_the_last_step(scene, Row(str(one), ":{.status.version}=16.10", MET),
                                lambda: one.report(version="16.1"), lambda: one.report(version="16.10"))


def test_waiters_go_on_at_the_same_change_as_kubectl_wait(world):
    with new_scene(world) as scene:
        in_parallel(lambda play: play(scene), (creation, deletion, deletion_of_a_selection, deletion_of_a_selection_that_grows,
                                               condition_of_a_new_generation, field_that_changes))


def test_an_object_that_was_replaced_counts_as_deleted(world):
    """kondctl is stopped and the operator is down while the Pod is replaced, so neither can act on its absence."""
    with new_scene(world) as scene:
        pod = scene.pod("db-0")
        with all_waiting(scene, Row(str(pod), "=Deleted", MET)) as (kubectl, waiters):
            waiters[0].process.send_signal(signal.SIGSTOP)
            scene.operator.kill()
            pod.remove()
            scene.pod("db-0")
            waiters[0].process.send_signal(signal.SIGCONT)
            scene.operator.start()
            assert end_of(kubectl)[0] == 0
            expect(waiters, MET)
