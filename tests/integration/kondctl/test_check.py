"""`kondctl check` on a real API server. The unit tests have the table of its judgements."""
import json
import shlex
import signal

import pytest
from harness import kinds
from harness.credentials import Kubeconfig, default_token, user
from harness.primitive import Primitive
from harness.replicas import replicas
from harness.world import BUILD, wait_for


def check(world, ns, *flags, **options):
    """The last line of each check, by its name."""
    done = world.kondctl("check", "-n", ns, "-o", "json", *flags, env={"KONDUCTOR_OPERATOR_NAMESPACE": ns}, **options)
    report = json.loads(done.stdout)
    assert (done.returncode, done.stderr) == (0 if report["passed"] else 1, ""), done
    return {line["name"]: line for line in report["checks"]}


def having(status, lines):
    return {name for name, line in lines.items() if line["status"] == status}


@pytest.mark.main
def test_check_passes_once_an_operator_leads(world, ns):
    assert check(world, ns)["operator"]["status"] == "Failed"
    with replicas(world, ns, 1):
        lines = check(world, ns)
    assert having("Passed", lines) >= {"kubernetes", "crds", "schemas", "roles", "policies", "operator", "plugins", "permissions"}, lines
    assert not having("Failed", lines) and not having("NotChecked", lines), lines


def test_check_says_what_a_user_may_not_read(world, ns):
    stranger = user(world, "stranger")
    lines = check(world, ns, kubeconfig=stranger)
    assert (having("Passed", lines), having("Failed", lines)) == ({"kubernetes", "crds"}, {"permissions"}), lines
    assert lines["schemas"]["message"] == "you may not list customresourcedefinitions"
    assert check(world, ns, "--service-account", "default", kubeconfig=stranger)["permissions"]["status"] == "NotChecked"
    for broken in (world.dir / "none", Kubeconfig(world).with_token("wrong")):
        assert having("Failed", check(world, ns, kubeconfig=broken)) == {"kubernetes"}


def test_check_prints_the_command_that_allows_a_service_account(world, ns):
    def permissions(account):
        return check(world, ns, "--service-account", account)["permissions"]

    default_token(world, ns)
    world.kubectl(*shlex.split(permissions("default")["fix"])[1:])
    wait_for("the fix works", lambda: permissions("default")["status"] == "Passed")
    world.kubectl("create", "rolebinding", "all", "-n", ns, "--clusterrole=konductor-user", f"--group=system:serviceaccounts:{ns}")
    assert "does not exist" in permissions("ci")["message"]
    world.api.create(ns, "serviceaccounts", {"metadata": {"name": "ci"}})
    wait_for("its group counts", lambda: permissions("ci")["status"] == "Passed")


def test_check_tries_each_kind_that_holds_and_leaves_nothing(world, ns, operator):
    for kind, flags in ((kinds.LEASE, ""), (kinds.POOL, ""), (kinds.RW_LOCK, ",read"), (kinds.BOOKSHELF, ",mode=write")):
        primitive = Primitive(world, ns, kind).create()
        tried = check(world, ns, "--try", f"{kind.word}/q{flags}")["try"]
        assert tried["status"] == "Passed" and not primitive.claims(), tried
    assert "does not exist" in check(world, ns, "--try", "semaphore/typo")["try"]["message"]
    for word in ("ratelimit", "once", "barrier", "gate"):
        assert world.kondctl("check", "--try", f"{word}/q").returncode == 2
    Primitive(world, ns, kinds.RATE_LIMIT).create()
    env = {"KUBECONFIG": str(world.kubeconfig), "KONDUCTOR_PLUGIN_DIR": str(world.plugins)}
    for typed, offered in (("--try=r", "--try=rwlock/q"), ("--try=pool/", "--try=pool/q"), ("--service-account=d", "--service-account=default")):
        assert world.run(str(BUILD / "bin/kondctl"), "__complete", "--", "check", "-n", ns, typed, env=env).stdout.split() == [offered]


def test_check_displaces_and_passes_nobody(world, ns, operator):
    keyed = Primitive(world, ns, kinds.SEMAPHORE, "keyed").create(permits=2, perKey={"permits": 1, "whenBusy": "Replace"})
    keyed.ask("deploy", key="main")
    queued = Primitive(world, ns, kinds.SEMAPHORE).create(permits=2)
    queued.ask("small")
    queued.until("small", "Granted")
    queued.ask("large", permits=2, priority=-5)
    queued.until("large", "Pending")
    keyed.until("deploy", "Granted")
    for target, status in (("keyed,key=main", "NotChecked"), ("keyed,key=other", "Passed"), ("keyed", "Failed"), ("q", "NotChecked")):
        assert check(world, ns, "--try", f"semaphore/{target}")["try"]["status"] == status, target
    assert {one["metadata"]["name"]: kinds.phase(one) for one in queued.claims()} == {"deploy": "Granted", "small": "Granted", "large": "Pending"}


def test_check_withdraws_its_claim_on_a_signal(world, ns):
    unserved = Primitive(world, ns, kinds.LEASE).create()
    with world.start_kondctl("check", "-n", ns, "--try", "lease/q") as process:
        wait_for("the claim exists", unserved.claims)
        process.send_signal(signal.SIGTERM)
        assert "interrupted" in process.communicate(timeout=30)[0] and process.returncode == 1
    assert not unserved.claims()
