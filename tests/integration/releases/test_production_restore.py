"""etcd is restored from a backup by the steps of docs/backup.md, as typed there."""
from __future__ import annotations

import datetime
import shlex
import time

import pytest
from harness.administrator import Administrator
from harness.kinds import permit, reason, semaphore
from harness.typist import commands_below
from harness.world import Operator, World, wait_for

TTL = 60  # seconds: longer than it takes to restore etcd and to start the API server


class Permits:
    def __init__(self, world: World) -> None:
        self.api = world.api

    def ask(self, name: str, of: str) -> None:
        self.api.create("default", "permits", permit(name, of))

    def renew(self, *names: str) -> None:
        now = datetime.datetime.now(datetime.UTC).isoformat(timespec="microseconds").replace("+00:00", "Z")
        for name in names:
            self.api.patch("default", "permits", name, {"spec": {"renewTime": now}})

    def status(self, name: str) -> dict:
        return self.api.get("default", "permits", name).get("status", {})

    def until(self, wanted: str, *names: str) -> None:
        for name in names:
            wait_for(f"{name} is {wanted}", lambda name=name: self.status(name).get("phase") == wanted)


def does_nothing(operator: Operator) -> None:
    """The restored Deployment starts it as it was, without --withhold-grants. It must have no rights."""
    try:
        operator.start(ready=False)
        wait_for("it may not act", lambda: operator.port and "forbidden" in operator.probe("/readyz")[1])
    finally:
        operator.kill()


def restored_by_the_steps(world: World, with_helm: bool) -> None:
    administrator, permits = Administrator(world, with_helm), Permits(world)
    restore, take_rights, *withhold, finish = commands_below("backup.md", "Restore etcd")
    installed = administrator.deployment()
    operator = administrator.operator().start()
    try:
        for name, limit in (("full", 2), ("free", 1)):
            world.api.create("default", "semaphores", semaphore(name, limit, ttl=f"{TTL}s"))
        for name in ("a", "b", "c", "d"):
            permits.ask(name, "full")
        permits.until("Granted", "a", "b")
        permits.until("Pending", "c", "d")
        before = {one["metadata"]["name"]: one["status"] for one in world.api.list("default", "permits")}
        backup = str(world.dir / "backup")
        administrator.types(f"etcdctl snapshot save {shlex.quote(backup)}")

        permits.ask("forgotten", "free")
        permits.until("Granted", "forgotten")
        permits.renew("forgotten")
        works_until, forgotten = time.monotonic() + TTL, permits.status("forgotten")

        administrator.restores(backup, restore)
        operator.kill()
        administrator.types(take_rights)
        administrator.control("start", "apiserver", "controller-manager")
        world.wait_until_served()
        assert "forgotten" not in [one["metadata"]["name"] for one in world.api.list("default", "permits")]
        permits.ask("next", "free")

        does_nothing(administrator.operator())
        assert permits.status("next").get("phase", "") == "", "it was granted a place that is in use"

        for command in withhold:
            administrator.types(command.replace("10m", f"{TTL}s"))
        administrator.until_the_operator_has_rights()
        operator = administrator.operator().start()
        wait_for("grants are withheld", lambda: reason(world.api.get("default", "permits", "next")) == "GrantsWithheld")

        def next_is_granted() -> bool:
            permits.renew("next", *before)
            return permits.status("next").get("phase") == "Granted"
        wait_for("the next one is granted", next_is_granted, 2 * TTL, every=0.5)
        assert time.monotonic() >= works_until, "the forgotten holder may still have worked"
        assert permits.status("next")["token"] > forgotten["token"]
        now = {name: permits.status(name) for name in before}
        assert all((now[name]["phase"], now[name].get("token")) == (was["phase"], was.get("token")) for name, was in before.items()), now
        world.api.delete("default", "permits", "a")
        permits.until("Granted", "c")
        assert permits.status("d")["phase"] == "Pending"

        administrator.types(finish)
        assert administrator.deployment() == installed
        if with_helm:
            administrator.types(*commands_below("operate/upgrade.md", "Upgrade")[:2], *commands_below("operate/uninstall.md", "Uninstall")[:2])
            assert "konductor" not in administrator.types("kubectl get clusterrolebindings -o name")
    finally:
        operator.kill()


@pytest.mark.long
@pytest.mark.waits
@pytest.mark.parametrize("with_helm", [False, True], ids=["kubectl", "helm"])
def test_no_limit_is_exceeded_after_etcd_was_restored_by_the_documented_steps(world: World, with_helm: bool) -> None:
    own = type(world)()  # other tests keep their cluster
    try:
        restored_by_the_steps(own.up(), with_helm)
    finally:
        own.down()
