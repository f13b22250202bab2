"""The files of manifests/monitoring: the rules under promtool, and the dashboard's queries on a real operator."""
import itertools
import json
import math
import pathlib
import re
import subprocess
from datetime import UTC, datetime

import pytest
import yaml
from harness import kinds
from harness.gates import gate, shown
from harness.pages import anchors
from harness.primitive import Primitive
from harness.prometheus import MONITORING, prometheus, shipped_rules, tool
from harness.slowness import in_time
from harness.world import ROOT, World, wait_for

RULES = shipped_rules()["groups"][0]["rules"]
SUITES = sorted(pathlib.Path(__file__).parent.glob("*_test.yaml"))
# By the PodMonitor, by a second replica of Prometheus, and by the annotations.
SCRAPES = ('job="monitor"', 'job="monitor", replica="second"', 'job="annotated"')
GRANTING = (kinds.SEMAPHORE, kinds.LEASE, kinds.ONCE, kinds.POOL, kinds.RW_LOCK, kinds.RATE_LIMIT, kinds.BOOKSHELF)


def queries(kind: str, ns: str, cluster: str = "") -> list[str]:
    """Of the dashboard, as Grafana sends them."""
    panels = json.loads((MONITORING / "dashboard.json").read_text())["panels"]
    found = [target["expr"].replace("$cluster", cluster) for panel in panels for target in panel["targets"]]
    return [one.replace("$kind", kind).replace("$namespace", ns).replace("$__rate_interval", "10m") for one in found]


def promtool_passes(folder: pathlib.Path, suite: dict) -> None:
    (folder / "rules.yaml").write_text(json.dumps(shipped_rules()))
    (folder / "test.yaml").write_text(json.dumps(suite))
    done = subprocess.run([tool("promtool"), "test", "rules", folder / "test.yaml"], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def scraped(series: list[dict], cluster: str, scrapes: tuple[str, ...] = SCRAPES) -> list[dict]:
    return [{**one, "series": one["series"].replace("{", f'{{cluster="{cluster}", {labels}, ')} for one in series for labels in scrapes]


def test_each_alert_fires_and_stays_quiet(tmp_path: pathlib.Path) -> None:
    for file in SUITES:
        promtool_passes(tmp_path, yaml.safe_load(file.read_text()))
    tested = {name for one in SUITES for name in re.findall(r'alertname="(\w+)"', one.read_text())}
    assert tested == {rule["alert"] for rule in RULES}, "each has its test"


def test_each_alert_is_the_same_beside_other_clusters_and_with_several_scrapes(tmp_path: pathlib.Path) -> None:
    """All cases happen at once in one Prometheus, and each in two clusters of its own."""
    for file in SUITES:
        suite = yaml.safe_load(file.read_text())
        together = {"interval": "1m", "input_series": [], "promql_expr_test": [], "alert_rule_test": []}
        for number, case in enumerate(suite["tests"]):
            clusters = {f"once-{number}": SCRAPES[:1], f"often-{number}": SCRAPES}
            for cluster, scrapes in clusters.items():
                together["input_series"] += scraped(case["input_series"], cluster, scrapes)
                together["promql_expr_test"] += [{**one, "expr": one["expr"].replace("ALERTS{", f'ALERTS{{cluster="{cluster}", ')}
                                                 for one in case["promql_expr_test"]]
            for one in case.get("alert_rule_test", []):
                alerts = [{**alert, "exp_labels": {**alert["exp_labels"], "cluster": cluster}} for alert in one["exp_alerts"] for cluster in clusters]
                together["alert_rule_test"].append({**one, "exp_alerts": alerts})
        promtool_passes(tmp_path, {**suite, "tests": [together]})


def test_the_dashboard_shows_one_cluster_and_counts_each_pod_once(tmp_path: pathlib.Path) -> None:
    series = [{"series": f'{metric}{{pod="a", kind="S", namespace="n", name="q", le="{bound}"}}', "values": "1+1x10"}
              for metric in set(re.findall(r"konductor_\w+", " ".join(queries("S", "n"))))
              for bound in (("1", "+Inf") if metric.endswith("_bucket") else ("",))]
    checks = [{"expr": f"count((({once}) > 0) == ({often}) unless ({empty}) > 0)", "eval_time": "10m", "exp_samples": [{"value": 1}]}
              for once, often, empty in zip(*(queries("S", "n", cluster) for cluster in ("once", "often", "empty")), strict=True)]
    series = scraped(series, "once", SCRAPES[:1]) + scraped(series, "often")
    promtool_passes(tmp_path, {"tests": [{"interval": "1m", "input_series": series, "promql_expr_test": checks}]})


def test_each_query_names_its_metrics_and_each_rule_matches_within_a_cluster() -> None:
    expressions = "\n".join(rule["expr"] for rule in RULES)
    assert "__name__" not in expressions + "".join(queries("S", "n"))
    assert re.findall(r"\b(?:by|on) \((?!cluster).*", expressions) == ["on () absent(konductor_leading)"]


def test_each_alert_names_its_section_of_the_manual() -> None:
    for rule in RULES:
        page, _, anchor = rule["annotations"]["runbook"].partition("#")
        assert page == "docs/troubleshooting.md" and anchor in anchors(ROOT / page), rule["alert"]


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
