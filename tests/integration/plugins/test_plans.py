"""What the host makes of the rarer parts of a plan, on the real API server: kinds that count, that observe, Events; and
that the role which `konductor manifests` prints is enough for all of it."""
import contextlib

import pytest
from harness.credentials import Kubeconfig, operator_user, until_access
from harness.kinds import permit, phase, semaphore
from harness.tcp_proxy import proxy_to
from harness.toys import attendee, beacon, events, meeting, observers, shown
from harness.world import load_kubeconfig, wait_for


def switch(name, lit, **data):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"lit": lit, **data}}


def test_a_kind_that_counts_needs_no_grant_and_remembers(world):
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "meetings", meeting("m", 3))
        shown(world, ns, "meetings", "m", phase="Gathering", present=0)
        for name, seat in (("first", "a"), ("again", "a"), ("second", "b")):
            world.api.create(ns, "attendees", attendee(name, "m", seat))
        shown(world, ns, "meetings", "m", phase="Gathering", present=2)
        world.api.create(ns, "attendees", attendee("third", "m"))
        status = shown(world, ns, "meetings", "m", phase="Begun", present=3)
        assert "ledger" not in status and status["state"] == {"begun": True}, status
        assert phase(world.api.get(ns, "attendees", "first")) == "", "nobody is told one by one"
        wait_for("the plugin's own Event", lambda: ("Normal", "Begun") in events(world, ns, "m"))
        for name in ("first", "again", "second", "third"):
            world.api.delete(ns, "attendees", name)
        shown(world, ns, "meetings", "m", phase="Begun", present=0)
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "meetings", meeting("m", 1))
        world.api.create(ns, "attendees", attendee("only", "m"))
        shown(world, ns, "meetings", "m", phase="Begun")


def test_what_has_begun_stays_so_over_a_restart_of_the_operator(world, ns):
    with world.operator():
        world.api.create(ns, "meetings", meeting("m", 1))
        world.api.create(ns, "attendees", attendee("only", "m"))
        shown(world, ns, "meetings", "m", phase="Begun", present=1)
    world.api.delete(ns, "attendees", "only")
    with world.operator():
        shown(world, ns, "meetings", "m", phase="Begun", present=0)


def test_a_kind_without_claims_follows_what_it_observes(world, operator, ns):
    world.api.create(ns, "beacons", beacon("b", "switch"))
    shown(world, ns, "beacons", "b", phase="Dark", why="there is no such source")
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "switch"}, "data": {"lit": "no"}}
    world.api.create(ns, "configmaps", config)
    shown(world, ns, "beacons", "b", phase="Dark", why="its source does not say so")
    world.api.patch(ns, "configmaps", "switch", {"data": {"lit": "yes"}})
    shown(world, ns, "beacons", "b", phase="Lit")
    world.api.patch(ns, "beacons", "b", {"spec": {"source": "other"}})
    shown(world, ns, "beacons", "b", phase="Dark", why="there is no such source")
    world.api.create(ns, "configmaps", {**config, "metadata": {"name": "other"}, "data": {"lit": "yes"}})
    shown(world, ns, "beacons", "b", phase="Lit")
    world.api.delete(ns, "configmaps", "other")
    shown(world, ns, "beacons", "b", phase="Dark")


def test_a_name_that_no_object_can_have_is_answered_and_stops_no_other(world, operator, ns):
    world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "switch"}, "data": {"lit": "yes"}})
    world.api.create(ns, "beacons", beacon("wrong", "My_Map"))
    status = shown(world, ns, "beacons", "wrong", phase="Dark")
    assert status["why"].startswith('"My_Map" cannot be the name of an object'), status
    world.api.create(ns, "beacons", beacon("right", "switch"))
    shown(world, ns, "beacons", "right", phase="Lit")
    assert not [line for line in operator.lines if "quarantined" in line], operator.lines


def test_types_are_found_by_what_people_call_them(world, operator, ns):
    labelled = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "db", "annotations": {"a.b/is-lit": "yes"}},
                "spec": {"replicas": 0, "selector": {"matchLabels": {"app": "db"}}, "template": {
                    "metadata": {"labels": {"app": "db"}}, "spec": {"containers": [{"name": "db", "image": "db"}]}}}}
    world.api.create(ns, "deployments", labelled)
    world.api.create(ns, "semaphores", semaphore("yes", 1))
    field = "{.metadata.annotations['a.b/is-lit']}"
    for name, kind in (("kind", "Deployment"), ("short", "deploy"), ("group", "deployments.apps")):
        world.api.create(ns, "beacons", beacon(name, "db", kind=kind, field=field))
        shown(world, ns, "beacons", name, phase="Lit")
    world.api.create(ns, "beacons", beacon("ours", "yes", kind="semaphore", field="metadata.name"))
    shown(world, ns, "beacons", "ours", phase="Lit")
    for kind, why in (("Jobb", 'the API server knows no kind "Jobb"'), ("node", "a Node is cluster-scoped"), ("secret", "never reads Secrets")):
        name = f"no-{kind.lower()}"
        world.api.create(ns, "beacons", beacon(name, "db", kind=kind))
        said = shown(world, ns, "beacons", name, phase="Dark")["why"]
        assert why in said, said


def test_a_kind_that_is_installed_later_is_found(world):
    name = "lanterns.example.com"
    definition = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": name}, "spec": {
        "group": "example.com", "scope": "Namespaced", "names": {"kind": "Lantern", "plural": "lanterns", "singular": "lantern"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {
            "type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}
    with world.operator(), world.namespace() as ns, contextlib.ExitStack() as finally_:
        world.api.create(ns, "beacons", beacon("b", "lamp", kind=name))
        status = shown(world, ns, "beacons", "b", phase="Dark")
        assert status["why"] == f'the API server knows no kind "{name}"', status
        world.api.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
        finally_.callback(world.kubectl, "delete", "crd", name)
        shown(world, ns, "beacons", "b", phase="Dark", why="there is no such source")
        path = f"/apis/example.com/v1/namespaces/{ns}/lanterns"
        world.api.request("POST", path, {"apiVersion": "example.com/v1", "kind": "Lantern", "metadata": {"name": "lamp"}, "data": {"lit": "yes"}})
        shown(world, ns, "beacons", "b", phase="Lit")


def test_the_last_state_of_what_is_deleted_at_once_is_not_missed(world, operator, ns):
    world.api.create(ns, "beacons", beacon("b", "switch"))
    shown(world, ns, "beacons", "b", phase="Dark")
    for count in range(1, 11):
        world.api.create(ns, "configmaps", switch("switch", "no"))
        world.api.patch(ns, "configmaps", "switch", {"data": {"lit": "yes"}})
        world.api.delete(ns, "configmaps", "switch")
    shown(world, ns, "beacons", "b", phase="Dark", burntOut=count, why="there is no such source")


def test_one_watch_serves_many_and_ends_with_the_last(world):
    before = observers(world)
    with world.operator(), world.namespace() as ns:
        for i in range(40):
            world.api.create(ns, "configmaps", switch(f"s{i}", "yes", other="yes"))
            world.api.create(ns, "beacons", beacon(f"b{i}", f"s{i}", field="data.lit" if i % 2 else "{.data.other}"))
        for i in range(40):
            shown(world, ns, "beacons", f"b{i}", phase="Lit")
        wait_for("few watches serve all", lambda: 1 <= observers(world) - before <= 9)
        for i in range(40):
            world.api.delete(ns, "beacons", f"b{i}")
        wait_for("no watch is left", lambda: observers(world) == before)


def test_an_administrator_lets_the_operator_observe_more(world):
    name, role = "operator-observer", "observes-deployments"
    with operator_user(world, name) as kubeconfig, world.operator(kubeconfig=kubeconfig), world.namespace() as ns, contextlib.ExitStack() as finally_:
        world.kubectl("create", "clusterrolebinding", "observer", "--clusterrole=konductor-observer", f"--user={name}")
        finally_.callback(world.kubectl, "delete", "clusterrolebinding", "observer")
        world.api.create(ns, "beacons", beacon("b", "db", kind="deployment"))
        why = shown(world, ns, "beacons", "b", phase="Dark")["why"]
        assert "{apiGroups: [apps], resources: [deployments], verbs: [get, list, watch]}" in why, why
        world.kubectl("create", "clusterrole", role, "--verb=get,list,watch", "--resource=deployments.apps")
        finally_.callback(world.kubectl, "delete", "clusterrole", role)
        world.kubectl("label", "clusterrole", role, "sync.konductor.io/aggregate-to-observer=true")
        wait_for("it may look", lambda: world.api.get(ns, "beacons", "b")["status"]["why"] == "there is no such source", 60)


def test_the_printed_role_is_enough_for_the_operator(world):
    # A lock of its own: behind that of a killed operator it would lead only after the silent claim's time.
    with (operator_user(world, "operator-of-its-own") as kubeconfig, world.namespace() as ns,
          world.operator("--leader-elect", "--leader-elect-namespace", ns, kubeconfig=kubeconfig) as operator):
        world.api.create(ns, "semaphores", semaphore("q", 1))
        world.api.create(ns, "permits", permit("a-silent", "q", ttl="4s"))
        world.api.create(ns, "permits", permit("b-next", "q"))
        wait_for("the silent one expired", lambda: phase(world.api.get(ns, "permits", "a-silent")) == "Expired")
        wait_for("the next one is served", lambda: phase(world.api.get(ns, "permits", "b-next")) == "Granted")
        wait_for("an Event on the claim", lambda: ("Warning", "TTLExpired") in events(world, ns, "a-silent"))
        message = wait_for("an Event on its primitive", lambda: events(world, ns, "q").get(("Warning", "TTLExpired")))
        assert f"{ns}/a-silent" in message and "not renewed for its TTL of 4s" in message, message
        world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "switch"}, "data": {"lit": "yes"}})
        world.api.create(ns, "beacons", beacon("b", "switch"))
        shown(world, ns, "beacons", "b", phase="Lit")
        # A Beacon of another test may still be there, and asks for more.
        assert not [line for line in operator.lines if "forbidden" in line and "deployments" not in line], operator.lines


def test_readyz_says_which_right_is_missing_and_gets_well(world):
    name = "operator-without-pods"
    with operator_user(world, name) as kubeconfig, world.operator(kubeconfig=kubeconfig) as operator:
        world.kubectl("delete", "clusterrolebinding", name)
        until_access(world, "default", name, "list", "pods", allowed=False)
        world.api.delete("default", "configmaps", "none", expect_ok=False)
        # Its watches go on until they end; a restart meets the missing right at once.
        operator.kill()
        operator.start(ready=False)
        wait_for("it listens", lambda: operator.port)
        said = wait_for("it is not ready", lambda: (a := operator.probe("/readyz"))[0] == 503 and "forbidden" in a[1] and a[1])
        assert f'User "{name}" cannot' in said and "ask for a ClusterRole" in said, said
        world.kubectl("create", "clusterrolebinding", name, "--clusterrole=konductor-operator", f"--user={name}")
        wait_for("it is ready", operator.is_ready, 60)


def without(role, *plurals):
    """The rules of a role, but for these resources, and for the rules that include them by a wildcard."""
    rules = [{**rule, "resources": [r for r in rule["resources"] if r not in plurals and "*" not in r]} for rule in role["rules"]]
    return [rule for rule in rules if rule["resources"]]


def plurals(role):
    """What may be listed."""
    return {f"{plural}.{rule['apiGroups'][0]}" for rule in role["rules"] if "list" in rule["verbs"]
            for plural in rule["resources"] if plural != "*"}


@contextlib.contextmanager
def behind_a_proxy(world, name):
    """An operator with its own role behind a proxy: gives both, and what changes the role and makes it felt at once."""
    path = "/apis/rbac.authorization.k8s.io/v1/clusterroles/konductor-operator"
    role = world.api.request("GET", path)
    with operator_user(world, name) as kubeconfig, contextlib.ExitStack() as finally_:
        known = load_kubeconfig(kubeconfig)
        proxy = finally_.enter_context(proxy_to(int(known["server"].rpartition(":")[2])))
        access = Kubeconfig(world)
        access.user = {"client-certificate-data": known["cert"], "client-key-data": known["key"]}
        access.cluster["server"] = proxy.url

        def set_rules(rules):
            world.api.request("PATCH", path, {"rules": rules, "aggregationRule": None}, "application/merge-patch+json")
            for plural in plurals(role) - plurals({"rules": rules}):
                until_access(world, "default", name, "list", plural, allowed=False)
            proxy.cut()

        finally_.callback(world.apply_manifests)
        finally_.callback(set_rules, role["rules"])
        with world.operator(kubeconfig=access.write()) as operator:
            yield operator, proxy, role, set_rules


def test_a_right_that_comes_back_is_used(world):
    with behind_a_proxy(world, "operator-in-doubt") as (operator, _, role, set_rules), world.namespace() as ns:
        world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "switch"}, "data": {"lit": "yes"}})
        world.api.create(ns, "beacons", beacon("b", "switch"))
        shown(world, ns, "beacons", "b", phase="Lit")
        set_rules(without(role, "configmaps"))
        why = shown(world, ns, "beacons", "b", phase="Dark")["why"]
        assert '{apiGroups: [""], resources: [configmaps], verbs: [get, list, watch]}' in why, why
        assert "a ClusterRole with the label sync.konductor.io/aggregate-to-observer=true" in why, why
        set_rules(role["rules"])
        shown(world, ns, "beacons", "b", phase="Lit")
        wait_for("it is ready", operator.is_ready)


@pytest.mark.long
def test_readyz_and_a_metric_say_that_the_operator_may_not_write_a_status(world):
    name, right = "operator-that-reads", "semaphores/status"
    with behind_a_proxy(world, name) as (operator, _, role, set_rules), world.namespace() as ns:
        set_rules(without(role, right))
        until_access(world, ns, name, "patch", f"{right}.sync.konductor.io", allowed=False)
        world.api.create(ns, "semaphores", semaphore("q", 1))
        said = wait_for("it is not ready", lambda: (a := operator.probe("/readyz"))[0] == 503 and right in a[1] and a[1])
        assert f"allows patch on {right}" in said, said
        assert operator.metrics()['konductor_unwritable_namespaces{kind="Semaphore"}'] >= 1
        set_rules(role["rules"])
        wait_for("it is ready", operator.is_ready)


def test_what_cannot_be_read_is_not_taken_for_absent(world):
    with behind_a_proxy(world, "operator-half-blind") as (operator, _, role, set_rules), world.namespace() as ns:
        set_rules(without(role, "semaphores", "bookshelves", "faucets", "meetings", "beacons"))
        wait_for("it cannot see semaphores", lambda: "semaphores" in operator.probe("/readyz")[1])
        world.api.create(ns, "semaphores", semaphore("q", 1))
        world.api.create(ns, "permits", permit("p", "q", wait=False))
        # It may ask for the semaphore as often as it likes: nothing is told before it is allowed to look.
        wait_for("it has asked", lambda: operator.metrics()['konductor_failed_writes_total{kind="Semaphore"}'] >= 2)
        assert phase(world.api.get(ns, "permits", "p")) == ""
        set_rules(role["rules"])
        wait_for("it is granted", lambda: phase(world.api.get(ns, "permits", "p")) == "Granted")


def test_a_short_outage_is_over_for_readyz_when_it_is_over(world):
    with behind_a_proxy(world, "operator-cut-off") as (operator, proxy, _, _):
        proxy.refuses = True
        proxy.cut()
        wait_for("it is not ready", lambda: operator.probe("/readyz")[0] == 503)
        proxy.refuses = False
        wait_for("it is ready, without waiting for the next bookmark", operator.is_ready, 30)


@pytest.mark.long
def test_deleted_crds_are_said_and_new_ones_are_served(world, operator):
    with contextlib.ExitStack() as finally_:
        finally_.callback(world.apply_manifests)
        world.kubectl("delete", "crd", "beacons.sync.konductor.io")
        said = wait_for("it is not ready", lambda: (a := operator.probe("/readyz"))[0] == 503 and "not installed" in a[1] and a[1])
        assert said.startswith("beacon: ") and said.count("\n") == 1, said
        world.apply_manifests()
        wait_for("it is ready again", operator.is_ready, 60)
        with world.namespace() as ns:
            world.api.create(ns, "beacons", beacon("b", "switch"))
            shown(world, ns, "beacons", "b", phase="Dark")
