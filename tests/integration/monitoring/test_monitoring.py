"""The files of manifests/monitoring: the rules under promtool, and the dashboard's queries on a real operator."""
import itertools
import json
import math
import pathlib
import re
import shutil
import subprocess
from datetime import UTC, datetime

import pytest
from harness import kinds
from harness.gates import gate, shown
from harness.pages import anchors
from harness.primitive import Primitive
from harness.prometheus import MONITORING, prometheus, shipped_rules, tool
from harness.slowness import in_time
from harness.world import ROOT, World, wait_for

RULES = shipped_rules()["groups"][0]["rules"]
GRANTING = (kinds.SEMAPHORE, kinds.LEASE, kinds.ONCE, kinds.POOL, kinds.RW_LOCK, kinds.RATE_LIMIT, kinds.BOOKSHELF)


def queries(kind: str, ns: str) -> list[str]:
    """Of the dashboard, as Grafana sends them."""
    panels = json.loads((MONITORING / "dashboard.json").read_text())["panels"]
    found = [target["expr"] for panel in panels for target in panel["targets"]]
    return [one.replace("$kind", kind).replace("$namespace", ns).replace("$__rate_interval", "10m") for one in found]


def test_each_alert_fires_and_stays_quiet(tmp_path: pathlib.Path) -> None:
    (tmp_path / "rules.yaml").write_text(json.dumps(shipped_rules()))
    files = [pathlib.Path(shutil.copy(one, tmp_path)) for one in pathlib.Path(__file__).parent.glob("*_test.yaml")]
    done = subprocess.run([tool("promtool"), "test", "rules", *files], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    tested = {name for one in files for name in re.findall(r'alertname="(\w+)"', one.read_text())}
    assert tested == {rule["alert"] for rule in RULES}, "each has its test"


def test_each_alert_names_its_section_of_the_manual() -> None:
    for rule in RULES:
        page, _, anchor = rule["annotations"]["runbook"].partition("#")
        assert page == "docs/troubleshooting.md" and anchor in anchors(ROOT / page), rule["alert"]
        assert f"[`{rule['alert']}`](../troubleshooting.md#{anchor})" in (ROOT / "docs/operate/monitoring.md").read_text()


@pytest.mark.long
def test_every_query_of_the_dashboard_has_data_for_each_kind(world: World, ns: str) -> None:
    with (world.operator() as operator, world.operator("jobs", log_name="jobs.log") as jobs,
          world.operator("pods", "--allow-unconfined", log_name="pods.log") as pods,
          prometheus(world, {"konductor": operator, "konductor-jobs": jobs, "konductor-pods": pods}) as server):
        world.api.create(ns, "gates", gate("g", {"for": "barrier/b"}))
        world.api.create(ns, "barriers", kinds.barrier("b", 1))
        for kind in GRANTING:
            subject = Primitive(world, ns, kind).create()
            subject.ask("guest")
            subject.until("guest", "Granted")
            subject.release("guest")
        world.api.create(ns, "arrivals", kinds.arrival("a", "b"))
        shown(world, ns, phase="Open")
        empty = list(itertools.chain(*(queries(kind, ns) for kind in ("Barrier", "Gate", *(one.kind for one in GRANTING)))))

        def all_have_data() -> bool:
            empty[:] = [one for one in empty if all(map(math.isnan, server.values(one)))]
            return not empty

        wait_for(lambda: f"there is data for {empty}", all_have_data, 60, every=0.5)
        assert {row["metric"]["job"] for row in server.query("up")} == {"konductor-system/konductor", "konductor-jobs", "konductor-pods"}


@pytest.mark.long
@pytest.mark.waits
def test_the_dashboard_shows_the_first_waits_of_an_object_as_they_were(world: World, ns: str) -> None:
    with world.operator() as operator, prometheus(world, {"konductor": operator}) as server:
        subject, labels = Primitive(world, ns, kinds.SEMAPHORE), f'{{namespace="{ns}"}}'
        began = datetime.now(UTC)
        for number in range(5):
            subject.ask(f"p{number}")
        server.until_true(f"konductor_object_oldest_wait_seconds{labels} > 63")
        subject.create(permits=5)  # it grants before its first scrape
        server.until_true(f"konductor_object_wait_seconds_count{labels} == 5")
        in_time((datetime.now(UTC) - began).total_seconds() < 90, "the machine is too slow for this test")
        median, = (server.values(one) for one in queries("Semaphore", ns) if "(0.5," in one and "wait_seconds" in one)
        assert 60 < median[0] < 90
        for counter in ("grants_total", "wait_seconds_count"):
            assert server.values(f"increase(konductor_object_{counter}{labels}[10m])")[0] >= 5
