"""A Pod that runs on after its claim has expired is named, until it ends, releases or acquires again."""
import shlex

from harness import kinds
from harness.checks import condition
from harness.credentials import allow, user
from harness.pods import permit_of, pod, pod_exists
from harness.primitive import Primitive
from harness.teams import ALL
from harness.world import wait_for


def running_pod(world, ns, name="slow"):
    """Returns spec.pod of its claims."""
    pod_exists(world, ns)
    world.api.create(ns, "pods", pod(name))
    return permit_of(name, world.api.patch(ns, "pods", name, {"status": {"phase": "Running"}}, "status"))["spec"]["pod"]


def until_condition(subject, status):
    def look():
        said = condition(subject.world, subject.ns, subject.kind.plural, "q", "HolderExpired")
        return said if said and said["status"] == status else None
    return wait_for(f"HolderExpired of the {subject.kind.word} is {status}", look)


def test_each_kind_names_the_pod_through_a_restart_until_it_ends(world, ns):
    slow = running_pod(world, ns)
    subjects = [Primitive(world, ns, kind).create() for kind in (kinds.SEMAPHORE, kinds.LEASE, kinds.POOL, kinds.RW_LOCK)]
    with world.operator():
        for one in subjects:
            one.ask("mine", pod=slow, ttl="1s")
        before = [until_condition(one, "True") for one in subjects]
    with world.operator() as operator:
        for one, said in zip(subjects, before, strict=True):
            one.ask("next")
            one.until("next", "Granted")
            assert until_condition(one, "True") == said and said["message"].startswith(f"pod {ns}/slow is still running")
            assert "notReady" not in one.get()["status"]
        series = f'konductor_object_holder_expired{{kind="Pool",namespace="{ns}",name="q"}}'
        assert operator.metrics()[series] == 1
        assert f"q: pod {ns}/slow is still running" in world.kondctl("top", "-n", ns, check=True).stdout
        world.api.end_pod(ns, "slow")
        for one in subjects:
            until_condition(one, "False")
        wait_for("the series is gone", lambda: series not in operator.metrics())


def test_a_late_release_and_the_fix_of_why_end_it(world, operator, ns):
    env = {"POD_NAME": "slow", "POD_NAMESPACE": ns, "POD_UID": running_pod(world, ns)["uid"]}
    subject = Primitive(world, ns, kinds.SEMAPHORE).create()

    def in_pod(verb, *flags, status):
        world.kondctl("semaphore", verb, "q", *flags, "-n", ns, env=env, check=True)
        until_condition(subject, status)

    def acquire_without_a_lifetime():
        """As the kondctl of an older image does."""
        world.kondctl("semaphore", "acquire", "q", "--wait", "--ttl=3s", "-n", ns, env=env, check=True)
        [claim] = subject.claims()
        world.api.delete(ns, "permits", claim["metadata"]["name"])
        del claim["spec"]["lifetime"]
        world.api.create(ns, "permits", {**claim, "metadata": {"name": claim["metadata"]["name"]}})
        until_condition(subject, "True")
    acquire_without_a_lifetime()
    in_pod("release", status="False")
    acquire_without_a_lifetime()
    fix, = (line for line in world.kondctl("why", "pod/slow", "-n", ns, check=True).stdout.splitlines() if "kubectl patch" in line)
    world.kubectl(*shlex.split(fix.partition(": kubectl ")[2]))
    wait_for("the operator knows", lambda: until_condition(subject, "True")["observedGeneration"] == 2)
    in_pod("acquire", "--wait", status="False")
    assert [one["status"]["lifetime"] for one in subject.claims()] == ["Pod"]


def test_a_guest_who_may_not_read_the_object_learns_only_of_its_own_pod(world, operator, ns):
    subject = Primitive(world, ns, kinds.SEMAPHORE).create(permits=2, allowedNamespaces=ALL)
    with world.namespace() as far:
        subject.ask("mine", pod=running_pod(world, ns, "owner"), ttl="1s")
        subject.ask("mine", ns=far, pod=running_pod(world, far), ttl="1s")
        wait_for("both are named", lambda: all(name in until_condition(subject, "True")["message"] for name in (f"{ns}/owner", f"{far}/slow")))
        for resource in ("pods", "permits.sync.konductor.io", "semaphores.sync.konductor.io"):
            allow(world, far, "guest", {"verb": "list,watch", "resource": resource})
        said = world.kondctl("why", "-n", far, kubeconfig=user(world, "guest"), check=True).stdout
        assert f"pod {far}/slow is still running" in said and f"{ns}/owner" not in said, said
