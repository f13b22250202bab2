"""Gates that wait for objects of other namespaces: they see what these objects allow, and nothing else there."""
from harness.barriers import conditions
from harness.checks import refused
from harness.gates import gate, shown, status
from harness.kinds import LEASE, semaphore
from harness.world import Operator, World, wait_for

ALL = {"from": "All"}


def hidden(what: str, ns: str) -> str:
    """What a Gate of this namespace says of an object that it does not see, whether there is one or not."""
    return f"{what}: it does not exist, or its spec.allowedNamespaces does not include namespace {ns}"


def test_a_gate_sees_the_permits_of_another_namespace_while_that_allows_it(world: World, operator: Operator) -> None:
    with world.namespace() as home, world.namespace() as near:
        world.api.create(home, "semaphores", semaphore("quota", 2))
        two = {"semaphore": "quota", "namespace": home, "permits": 2}
        world.api.create(near, "gates", gate("follows", two, latch=False))
        world.api.create(near, "gates", gate("stays", {"for": f"semaphore/{home}/quota=2"}))
        for name in ("follows", "stays"):
            shown(world, near, name, phase="Waiting", met="0/1", message=hidden(f"Semaphore {home}/quota", near))
        world.api.patch(home, "semaphores", "quota", {"spec": {"allowedNamespaces": ALL}})
        for name in ("follows", "stays"):
            seen = shown(world, near, name, phase="Open", met="1/1")
            assert seen["results"][0]["message"] == f"Semaphore {home}/quota: 2 of 2 permits are free, 2 must be", seen
        world.api.patch(home, "semaphores", "quota", {"spec": {"allowedNamespaces": {"from": "Same"}}})
        shown(world, near, "follows", phase="Waiting", met="0/1", message=hidden(f"Semaphore {home}/quota", near))
        assert status(world, near, "stays")["phase"] == "Open", "an open Gate stays open"


def test_an_object_that_is_not_allowed_looks_like_one_that_does_not_exist(world: World, operator: Operator) -> None:
    with world.namespace() as home, world.namespace() as near:
        world.api.create(home, "semaphores", semaphore("there", 2))
        places = {"there": home, "guessed": home, "nowhere": f"{home}-no"}
        found = []
        for missing, phase in (("Wait", "Waiting"), ("Fail", "Failed"), ("Pass", "Open")):
            for name, ns in places.items():
                own = f"{name}-{missing.lower()}"
                world.api.create(near, "gates", gate(own, {"semaphore": name, "namespace": ns, "missing": missing}))
                seen = shown(world, near, own, phase=phase)
                said = {kind: (one["status"], one["reason"], one["message"]) for kind, one in conditions(seen).items()}
                results = [(one["met"], one["message"]) for one in seen["results"]]
                found.append((missing, str((said, results)).replace(f"{ns}/{name}", "IT")))
        assert len(set(found)) == 3, found


def test_a_selector_chooses_by_labels_which_gates_see_an_object(world: World, operator: Operator) -> None:
    with world.namespace() as home, world.namespace() as near:
        lease = LEASE.primitive("migration")
        lease["spec"]["allowedNamespaces"] = {"from": "Selector", "selector": {"matchLabels": {"example.com/quota": "shared"}}}
        world.api.create(home, "leases", lease)
        world.api.create(near, "gates", gate("g", {"lease": "migration", "namespace": home}, latch=False))
        shown(world, near, phase="Waiting", message=hidden(f"Lease {home}/migration", near))
        world.kubectl("label", "namespace", near, "example.com/quota=shared")
        shown(world, near, phase="Open")
        world.kubectl("label", "namespace", near, "example.com/quota-")
        shown(world, near, phase="Waiting", message=hidden(f"Lease {home}/migration", near))


def test_other_types_of_another_namespace_are_refused_and_a_gate_there_can_stand_for_them(world: World, operator: Operator) -> None:
    with world.namespace() as home, world.namespace() as near:
        flags = {"object": {"kind": "ConfigMap", "name": "flags"}, "namespace": home}
        for name, condition in (("job", {"for": f"job/{home}/load"}), ("flags", flags)):
            world.api.create(near, "gates", gate(name, condition))
            ready = lambda name=name: conditions(status(world, near, name)).get("Ready", {})
            said = wait_for(f"{name} is refused", lambda ready=ready: (c := ready()).get("reason") == "Forbidden" and c)
            assert "can be seen only in their own namespace" in said["message"] and "semaphores" in said["message"], said
        world.api.create(home, "gates", gate("loaded", {"job": "load", "missing": "Pass"}, allowedNamespaces=ALL))
        world.api.create(near, "gates", gate("g", {"gate": "loaded", "namespace": home}))
        shown(world, near, phase="Open")


def test_gates_of_two_namespaces_that_wait_for_each_other_are_named(world: World, operator: Operator) -> None:
    with world.namespace() as home, world.namespace() as near:
        world.api.create(home, "gates", gate("a", {"gate": "b", "namespace": near}, allowedNamespaces=ALL))
        world.api.create(near, "gates", gate("b", {"gate": "a", "namespace": home}, allowedNamespaces=ALL))
        shown(world, home, "a", phase="Failed", message=f"Gate {near}/b waits for this Gate: a > {near}/b > a")
        shown(world, near, "b", phase="Failed", message=f"Gate {home}/a waits for this Gate: b > {home}/a > b")


def test_kondctl_looks_at_other_namespaces_with_the_rights_of_its_user(world: World, operator: Operator) -> None:
    with world.namespace() as home, world.namespace() as near:
        world.api.create(home, "semaphores", semaphore("quota", 2))
        waited = world.kondctl("gate", "wait", "--for", f"semaphore/{home}/quota=2", "-n", near, "--timeout", "30s")
        assert waited.returncode == 0, waited


def test_a_namespace_that_cannot_be_is_refused_with_a_sentence(world: World) -> None:
    cases = [({"job": "a", "namespace": "b"}, "a Gate sees only Jobs of its own namespace"),
             ({"for": "semaphore/a", "namespace": "b"}, "for names the namespace itself"),
             ({"object": {"kind": "Semaphore", "selector": "a=b"}, "namespace": "b"}, "only an object that you name"),
             ({"semaphore": "a", "namespace": "Team_A"}, "the name of a namespace has lower-case letters")]
    with world.namespace() as ns:
        for condition, words in cases:
            refused(world.api.request("POST", world.api.path(ns, "gates"), gate("g", condition), expect_ok=False), words, str(condition))
