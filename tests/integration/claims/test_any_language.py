"""docs/examples/permit.py: a holder that uses Kubernetes' official Python client, and no kondctl."""
import contextlib
import subprocess
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from harness.credentials import Kubeconfig, default_token
from harness.kinds import permit, phase, reason, semaphore
from harness.tcp_proxy import proxy_to
from harness.world import ROOT, Operator, World, wait_for


@contextlib.contextmanager
def holder(world: World, ns: str, kubeconfig: Path, ttl: str) -> Iterator[subprocess.Popen[str]]:
    python = world.run(str(ROOT / "packaging/setup"), "--path", "python-client", timeout=400).stdout.strip()
    process = subprocess.Popen([python, str(ROOT / "docs/examples/permit.py"), ns, "q", ttl], env={"KUBECONFIG": str(kubeconfig)},
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    try:
        yield process
    finally:
        process.kill()
        process.communicate()


def renewed_for(claim: dict) -> timedelta:
    """From its creation to its last renewal; at most a second too long, as creation times have whole seconds."""
    created = datetime.fromisoformat(claim["metadata"]["creationTimestamp"])
    return datetime.fromisoformat(claim["spec"].get("renewTime", claim["metadata"]["creationTimestamp"])) - created


@pytest.mark.waits
@pytest.mark.long
def test_the_python_example_waits_for_longer_than_its_ttl_and_then_works(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "semaphores", semaphore("q", 1))
    world.api.create(ns, "permits", permit("first", "q"))
    wait_for("the first holds", lambda: phase(world.api.get(ns, "permits", "first")) == "Granted")
    token = default_token(world, ns)
    world.kubectl("-n", ns, "create", "rolebinding", "u", "--clusterrole=konductor-user", f"--serviceaccount={ns}:default")
    with holder(world, ns, Kubeconfig(world).with_token(token), ttl="9s") as process:
        wait_for("it waits for longer than its TTL", lambda: process.poll() is not None or any(
            phase(one) == "Pending" and renewed_for(one) > timedelta(seconds=10) for one in world.api.list(ns, "permits")))
        assert process.poll() is None, process.communicate()
        world.api.delete(ns, "permits", "first")
        out, err = process.communicate(timeout=60)
    assert process.returncode == 0 and "piece 14, token " in out, f"{out}{err}"
    assert world.api.list(ns, "permits") == [], "it releases its permit"


def test_the_python_example_stops_its_work_when_it_cannot_renew(world: World, operator: Operator, ns: str) -> None:
    with proxy_to(world.api.host.port) as proxy:
        world.api.create(ns, "semaphores", semaphore("q", 1))
        with holder(world, ns, Kubeconfig(world).to(proxy.url), ttl="6s") as process:
            assert process.stdout and process.stdout.readline().startswith("piece 0")
            proxy.refuses = True
            proxy.cut()
            out, err = process.communicate(timeout=60)
        assert process.returncode == 1 and "piece 14" not in out and err.endswith("the permit is lost\n"), f"{out}{err}"
        wait_for("its TTL frees the permit", lambda: reason(world.api.list(ns, "permits")[0]) == "TTLExpired")
