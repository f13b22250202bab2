"""`kondctl status --waiting`."""
import re

import pytest
from harness.gates import gate
from harness.jobs import job
from harness.kinds import LEASE
from harness.pipelines import PREFIX, follower, plain, until_reason
from harness.scenes import ageless, label, leading_programs, scene_in


@pytest.fixture
def system(world):
    with leading_programs(world) as name:
        yield name


def rows(done):
    print(done.stdout)
    return [re.split(r" {3,}", line) for line in ageless(done.stdout).splitlines()]


def test_lists_all_that_waits_with_or_without_a_claim(world, system):
    with scene_in(world, system) as scene, scene_in(world, system) as other:
        empty = scene.kondctl("status", "--waiting")
        assert empty.stdout == "" and scene.ns in empty.stderr and scene.waiting() == {}, empty

        assert "check its name" not in empty.stderr
        assert "check its name" in world.kondctl("status", "--waiting", "-n", scene.ns + "x", check=True).stderr

        scene.holds(scene.q, "ann")
        claim = scene.waits(scene.q, scene.running_pod("web"))
        scene.api.create(scene.ns, "gates", gate("loaded", {"job": "load"}))
        scene.create(job("load"), job("report", {PREFIX + "gate": "loaded"}), follower("mail", "job/report"),
                     job("typo", {PREFIX + "lease": "none"}), plain("runs"))
        for name in ("load", "report", "mail"):
            until_reason(scene, name, "Waiting")
        lock = other.primitive("lock", LEASE)
        other.holds(lock, "bob")
        other.waits(lock, "cy")

        items = scene.waiting()
        assert set(items) == {"pod/web", "job/load", "job/report", "job/mail", "job/typo"}
        web = items["pod/web"]
        assert (label(web["waitsFor"]), web["claim"], web["place"], web["queueLength"], web["deadlocked"]) == ("semaphore/q", claim, 1, 2, False)
        assert all(one["since"] and one["message"] for one in items.values()), items
        assert not items["job/report"]["claim"] and items["job/report"]["place"] is None

        table = rows(scene.kondctl("status", "--waiting"))
        assert table[0] == ["NAME", "WAITS FOR", "PLACE", "AGE", "WHY"] and len(table) == 6, table
        assert ["job/load", "semaphore/q", "2 of 2", "AGE", "its turn has not come"] in table
        assert ["job/report", "gate/loaded", "AGE", "0 of 1 met, waits for job/load"] in table
        assert set(scene.waiting("semaphore", "q")) == {"pod/web", "job/load"}
        scene.kondctl("status", "semaphore", "none", "--waiting", expect=4)
        assert "nothing waits for semaphore q" in other.kondctl("status", "semaphore", "q", "--waiting").stderr

        everywhere = rows(scene.kondctl("status", "--waiting", "-A"))
        assert everywhere[0][:2] == ["NAMESPACE", "NAME"]
        assert {(scene.ns, "job/mail"), (other.ns, "holder/cy")} <= {tuple(row[:2]) for row in everywhere}
