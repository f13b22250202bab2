"""The operator logs each grant and each end, and `kondctl history` tells who held what."""
import fcntl
import json
import os
import signal
import subprocess
import time

import pytest
import yaml
from harness import kinds
from harness.credentials import allow, user
from harness.gates import gate
from harness.kubelet import kubelet
from harness.plugin_dirs import children_of
from harness.replicas import holder, replicas
from harness.world import BUILD, POOL, ROOT, Operator, create_all, wait_for

FORGED = '{"konductorEvent":"granted","kind":"Semaphore","object":"%s/db","uid":"x","holder":"mallory","at":"2024-01-15T10:30:00Z"}'


def logged(operator, ns):
    lines = (json.loads(line) for line in list(operator.lines) if "konductorEvent" in line)
    return [line for line in lines if line.get("object", "").startswith(f"{ns}/")]


def until_logged(operator, ns, **members):
    return wait_for(lambda: f"a line with {members} in {logged(operator, ns)}",
                    lambda: [line for line in logged(operator, ns) if members.items() <= line.items()])[0]


def history(world, ns, *words, **options):
    return world.kondctl("history", "-n", ns, *words, env={"KONDUCTOR_OPERATOR_NAMESPACE": ns}, **options)


def answer(world, ns, *words, **options):
    return json.loads(history(world, ns, *words, "-o", "json", check=True, **options).stdout)


def export(*operators):
    return "".join(f"{line}\n" for operator in operators for line in list(operator.lines))


def until_phase(world, ns, name, phase, plural="permits"):
    wait_for(f"{name} is {phase}", lambda: kinds.phase(world.api.get(ns, plural, name)) == phase)


@pytest.mark.main
@pytest.mark.parametrize("log_format", ["text", "json"])
def test_history_has_each_grant_and_each_end(world, ns, log_format):
    awkward = "x\u2028" + FORGED % ns + "\x85\x9b2J\\"  # the CRD refuses the control characters of ASCII
    with world.operator("--log-format", log_format) as operator:
        world.api.create(ns, "semaphores", kinds.semaphore("db", 2))
        world.kondctl("semaphore", "run", "db", "-n", ns, "--wait", "--holder", "ann", "--permits", "2", "--", "true", check=True)
        world.api.create(ns, "permits", kinds.permit("silent", "db", holder=awkward, ttl="1s"))
        until_phase(world, ns, "silent", "Expired")
        world.api.create(ns, "permits", kinds.permit("bob", "db", permits=2))
        until_phase(world, ns, "bob", "Granted")
        world.api.create(ns, "permits", kinds.permit("hasty", "db", wait=False))
        world.api.create(ns, "permits", kinds.permit("tired", "db"))
        world.api.delete(ns, "permits", "tired")
        for name in ("hasty", "tired"):
            until_logged(operator, ns, holder=name)

    ann = until_logged(operator, ns, holder="ann", konductorEvent="ended")
    assert ann.keys() >= {"time", "level", "message", "claim", "uid", "token", "requestedAt", "grantedAt", "waitedSeconds", "heldSeconds", "at"}
    assert (ann["kind"], ann["object"], ann["units"], ann["end"]) == ("Semaphore", f"{ns}/db", 2, "Released")
    assert len(logged(operator, ns)) == 7 and export(operator).isascii()
    assert log_format == "text" or all(json.loads(line)["message"] for line in operator.lines)
    told = answer(world, ns, "semaphore/db", "--from", "-", input=export(operator))
    assert [(one["holder"], one.get("end", one["state"]), one.get("reason")) for one in told["holds"]] == [
        ("ann", "Released", None), (awkward, "Expired", "TTLExpired"), ("bob", "Holds", None)]
    assert told["waits"]["granted"] == 3 and told["waits"]["notGranted"] == {"Denied": 1, "Withdrawn": 1}
    at = answer(world, ns, "semaphore", "db", "--at", told["holds"][1]["grantedAt"], "--from", "-", input=export(operator))
    assert [one["holder"] for one in at["holds"]] == [awkward]
    alone = history(world, ns, "semaphore/db", "--from", "-", input=export(operator), kubeconfig=world.dir / "none", check=True).stdout
    assert "Present holders are unknown" in alone and r"\u009b2J" in alone and "not logged; held at" in alone, alone


def test_history_knows_every_kind(world, ns, operator):
    for kind in (kinds.POOL, kinds.RW_LOCK, kinds.ONCE, kinds.RATE_LIMIT, kinds.BOOKSHELF):
        world.api.create(ns, kind.plural, kind.primitive("p", **({"burst": 3} if kind is kinds.RATE_LIMIT else {})))
    for words in (("pool", "run", "p", "--wait", "--", "true"), ("rwlock", "run", "p", "--wait", "--write", "--", "true"),
                  ("once", "run", "p", "--key", "v1", "--", "true"), ("ratelimit", "take", "p", "--wait", "--count", "3"),
                  ("bookshelf", "borrow", "p", "--wait", "--mode", "write")):
        world.kondctl("-n", ns, *words, check=True)
    world.api.create(ns, "barriers", kinds.barrier("steps", 1, reusable=True))
    world.kondctl("barrier", "arrive", "steps", "-n", ns, "--wait", "--round", "1", check=True)
    world.api.create(ns, "barriers", kinds.barrier("late", 2, timeout="1s"))
    world.api.create(ns, "arrivals", kinds.arrival("a", "late", "a"))
    world.api.create(ns, "semaphores", kinds.semaphore("free", 1))
    world.api.create(ns, "gates", gate("p", {"semaphore": "free", "permits": 1}))
    expected = {"pool/p": ("holds", {"item": "x", "end": "Released"}), "rwlock/p": ("holds", {"options": "mode=Write"}),
                "once/p": ("holds", {"key": "v1", "end": "Finished", "reason": "Succeeded"}),
                "ratelimit/p": ("holds", {"state": "Consumed", "units": 3}), "bookshelf/p": ("holds", {"state": "Holds"}),
                "barrier/steps": ("events", {"event": "opened", "round": 1}), "barrier/late": ("events", {"event": "failed"}),
                "gate/p": ("events", {"event": "opened"})}
    for target, (member, facts) in expected.items():
        def rows(target=target, member=member):
            return answer(world, ns, target, "--from", "-", input=export(operator))[member]
        wait_for(lambda rows=rows: str(rows()), lambda rows=rows, facts=facts: [facts.items() <= row.items() for row in rows()] == [True])


def test_summary_has_the_peak_and_the_time_at_each_level(world, ns, operator):
    world.api.create(ns, "semaphores", kinds.semaphore("db", 4, perKey={"permits": 4}))
    for name, key, units in (("ann", "a", 1), ("bob", "b", 2), ("cyd", "a", 1), ("dan", "b", 1)):
        world.api.create(ns, "permits", kinds.permit(name, "db", key=key, permits=units))
        until_phase(world, ns, name, "Pending" if name == "dan" else "Granted")
    world.api.delete(ns, "permits", "ann")  # dan takes its place at once, which is no fifth unit
    until_logged(operator, ns, holder="dan", konductorEvent="granted")
    world.api.delete(ns, "permits", "bob")
    until_logged(operator, ns, holder="bob", konductorEvent="ended")

    words, log = ("semaphore/db", "--summary", "--from", "-"), export(operator)
    summary = answer(world, ns, *words, input=log)["summary"]
    assert summary["peak"] == {"units": 4, "at": until_logged(operator, ns, holder="cyd")["at"]}
    assert (summary["keyPeak"]["key"], summary["keyPeak"]["units"]) == ("b", 3)
    assert {level["units"] for level in summary["levels"]} - {0} == {1, 3, 4}
    assert sum(level["share"] for level in summary["levels"]) == pytest.approx(1)
    assert answer(world, ns, *words, "--holder", "bob", input=log)["summary"]["peak"]["units"] == 2
    text = history(world, ns, *words, "--since", "7d", input=log, check=True).stdout
    assert "Peak: 4 units" in text and "Earlier holders may be missing" in text, text
    refused = history(world, ns, "ratelimit/api", "--summary")
    assert refused.returncode == 2 and "ratelimits use their units up" in refused.stderr, refused.stderr


def test_history_reads_all_replicas_through_the_api_server(world, ns):
    world.api.create(ns, "semaphores", kinds.semaphore("db", 2))
    with world.operator():
        world.api.create(ns, "permits", kinds.permit("old", "db"))
        until_phase(world, ns, "old", "Granted")
    assert "--from" in history(world, ns, "semaphore/db").stderr
    with replicas(world, ns, 2) as both, kubelet(world, ns) as node:
        leader = both.pop(holder(world, ns))
        standby, = both.values()
        world.kondctl("semaphore", "run", "db", "-n", ns, "--wait", "--holder", "ann", "--", "true", check=True)
        until_logged(leader, ns, konductorEvent="ended")
        time.sleep(2)  # the two logs must overlap by more than the clocks of two operators can differ
        leader.kill(signal.SIGTERM)
        world.kondctl("semaphore", "run", "db", "-n", ns, "--wait", "--holder", "bob-7", "--", "true", check=True)
        until_logged(standby, ns, konductorEvent="ended", holder="bob-7")
        node.add_operator_pod("restarted", [], previous=leader.lines)
        node.add_operator_pod("leader", standby.lines)

        told = answer(world, ns, "semaphore/db")
        assert [one["holder"] for one in told["holds"]] == ["old", "ann", "bob-7"]
        assert told["coverage"]["complete"] and told["coverage"]["from"] > told["holds"][0]["grantedAt"][:19], told
        assert [one["holder"] for one in answer(world, ns, "semaphore/db", "--holder", "bob", "--since", "1h")["holds"]] == ["bob-7"]
        assert history(world, ns, "semaphore/typo").returncode == 4
        del node.logs["restarted", True]
        assert f"Not read: get the previous log of pod {ns}/restarted" in history(world, ns, "semaphore/db", check=True).stdout

        viewer = user(world, "viewer")
        for right in ("list pods", "get pods/log"):
            refused = history(world, ns, "semaphore/db", kubeconfig=viewer)
            assert refused.returncode == 5 and f"the permission to {right} in namespace {ns}" in refused.stderr, refused
            allow(world, ns, "viewer", {"verb": "list", "resource": "pods" if right == "list pods" else "configmaps"})


def test_history_is_complete_beside_an_evicted_pod(world, ns, operator):
    world.api.create(ns, "semaphores", kinds.semaphore("db", 1))
    world.api.create(ns, "permits", kinds.permit("ann", "db"))
    until_logged(operator, ns, holder="ann")
    with kubelet(world, ns) as node:
        node.add_operator_pod("evicted", ["unable to retrieve container logs for containerd://1"])
        lost = {"terminated": {"exitCode": 137, "reason": "ContainerStatusUnknown"}}
        container = world.api.get(ns, "pods", "evicted")["status"]["containerStatuses"][0] | {"state": lost, "lastState": lost}
        world.api.patch(ns, "pods", "evicted", {"status": {"phase": "Failed", "reason": "Evicted", "containerStatuses": [container]}}, "status")
        alone = history(world, ns, "semaphore/db", check=True)
        assert "their logs are gone" in alone.stdout and "logcli query" in alone.stderr, alone
        node.logs.clear()
        node.add_operator_pod("rotated", [])
        assert "the log was just rotated" in history(world, ns, "semaphore/db", check=True).stdout
        node.add_operator_pod("leader", operator.lines)
        told = answer(world, ns, "semaphore/db")
        assert told["coverage"]["complete"] and not told["coverage"]["unread"], told
        node.add_operator_pod("unreachable", [])
        del node.logs["unreachable", False]
        assert not answer(world, ns, "semaphore/db")["coverage"]["complete"]


def test_history_says_how_to_export(world, ns):
    as_gcloud_prints_it = yaml.safe_dump({"jsonPayload": json.loads(FORGED % ns)})
    for text, cause in ((as_gcloud_prints_it, "cannot read YAML"), ("[]", "no readable line")):
        refused = history(world, ns, "semaphore/db", "--from", "-", input=text)
        assert refused.returncode == 2 and all(words in refused.stderr for words in (cause, "--format=json", f'namespace="{ns}"')), refused
    (world.dir / "good").write_text(FORGED % ns)
    told = answer(world, ns, "semaphore/db", "--from", str(world.dir / "good"), "--from", "-", input=as_gcloud_prints_it)
    assert len(told["holds"]) == 1 and "standard input has the history" in told["coverage"]["unread"][0]


def test_no_role_may_read_logs(world):
    shipped = [file.read_text() for top in ("manifests", "packaging/helm") for file in (ROOT / top).rglob("*.yaml")]
    printed = world.run(str(BUILD / "bin/konductor"), "manifests", "--plugin-dir", str(world.plugins)).stdout
    assert shipped and not [text for text in (*shipped, printed) if "pods/log" in text or "pods/*" in text]


class Unread(Operator):
    """Nobody reads its log after its start, until read_on()."""

    def _read(self):
        fcntl.fcntl(self.process.stderr, fcntl.F_SETPIPE_SZ, 4096)
        self.port = next(int(line.split()[-1]) for line in self.process.stderr if "probes on port" in line)

    def read_on(self):
        super()._read()


def test_a_blocked_log_delays_no_grant(world, ns):
    """Debug lines share the stream. A plugin must not, because it would block when it prints."""
    operator = Unread(world, "--log-level", "debug")
    try:
        operator.start()
        world.api.create(ns, "semaphores", kinds.semaphore("db", 100))
        create_all(world, ns, "permits", [kinds.permit(f"p{number}", "db") for number in range(40)])
        wait_for("all are granted", lambda: kinds.held(world.api.list(ns, "permits")) == 40)
        plugin = children_of(operator.process.pid)["semaphore.so"]
        assert os.readlink(f"/proc/{operator.process.pid}/fd/2") not in {os.readlink(f"/proc/{plugin}/fd/{fd}") for fd in (1, 2)}
        assert operator.metrics()["konductor_log_dropped_lines_total"] == 0
        assert operator.kill(signal.SIGTERM) == 0
    finally:
        operator.kill()


@pytest.mark.long
def test_dropped_lines_are_counted_and_said(world, ns):
    operator, count = Unread(world), 700
    try:
        operator.start()
        world.api.create(ns, "semaphores", kinds.semaphore("db", count))
        create_all(world, ns, "permits", [kinds.permit(f"p{number}", "db", holder="\U0001f512" * 250) for number in range(count)])
        wait_for("all are granted", lambda: kinds.held(world.api.list(ns, "permits")) == count, 300, 2)
        world.api.request("DELETE", world.api.path(ns, "permits"))
        wait_for("lines are dropped", lambda: operator.metrics()["konductor_log_dropped_lines_total"] > 0)
        POOL.submit(operator.read_on)
        operator.says('"dropped"')
        wait_for("the gap is named", lambda: "the log lacks" in history(world, ns, "semaphore/db", "--from", "-", input=export(operator)).stdout)
        assert 0 < answer(world, ns, "semaphore/db", "--from", "-", input=export(operator))["coverage"]["droppedLines"] <= (
            operator.metrics()["konductor_log_dropped_lines_total"])
    finally:
        operator.kill()


@pytest.mark.long
def test_memory_follows_the_answer(world):
    """A gigabyte of holds of the very object that is asked for, in 128 MB."""
    line = ('{"time":"%(at)s","level":"info","message":"claim","konductorEvent":"%(event)s","kind":"Semaphore","object":"ns/db",'
            '"claim":"ns/db-%(n)d","uid":"%(n)036d","holder":"worker-%(n)d","pod":"' + "p" * 120 + '","token":%(n)d,"units":1,'
            '"requestedAt":"%(at)s","grantedAt":"%(at)s","recording":"a-1","seq":%(seq)d,"at":"%(at)s"}\n')
    command = ["prlimit", f"--data={128 << 20}", str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", os.devnull,
               "history", "semaphore/ns/db", "--from", "-", "--at", "2024-01-13T00:00:00Z", "-o", "json"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        size = number = 0
        while size < 1 << 30:
            at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(1704067200 + number))
            for seq, event in enumerate(("granted", "ended"), 2 * number + 1):
                size += process.stdin.write(line % {"at": at, "event": event, "n": number, "seq": seq})
            number += 1
        told = json.loads(process.communicate()[0])
    assert [one["holder"] for one in told["holds"]] == [f"worker-{12 * 86400}"] and not told["coverage"]["gaps"]
