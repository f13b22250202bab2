"""Debian's Prometheus beside Konductor's programs, with the shipped alerts."""
import contextlib
import http.client
import json
import pathlib
import re
import subprocess
import tempfile
import urllib.parse
from collections.abc import Iterator
from typing import Any

import yaml
from processes import free_ports

from harness.samples import pod_monitor
from harness.world import ROOT, Operator, World, wait_for

MONITORING = ROOT / "manifests/monitoring"
# The seconds that stand for each time in the rules. Their order is kept, and the shortest has several scrapes.
SCALED = {"1m": 3, "2m": 5, "5m": 6, "15m": 9, "900": 9, "50m": 11, "1h": 22, "3600": 22, "1d": 26, "86400": 26}


def tool(name: str) -> str:
    folder = subprocess.run([str(ROOT / "packaging/setup"), "--path", "prometheus"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    return f"{folder}/{name}"


def shipped_rules() -> dict[str, Any]:
    """As a rule file of Prometheus."""
    return yaml.safe_load((MONITORING / "alerts.yaml").read_text())["spec"]


def scaled_rules() -> dict[str, Any]:
    def scaled(text: str) -> str:
        text = re.sub(r"\b\d{3,}\b", lambda seconds: str(SCALED[seconds[0]]), text)
        return re.sub(r"\b\d+[mhd]\b", lambda time: f"{SCALED[time[0]]}s", text)

    rules = shipped_rules()
    for rule in rules["groups"][0]["rules"]:
        rule.update({key: scaled(rule[key]) for key in ("expr", "for") if key in rule})
    return rules


def title(labels: dict[str, str]) -> str:
    """Such as "Full Pool/q"."""
    return f"{labels['alertname'].removeprefix('Konductor')} {labels.get('kind', '')}/{labels.get('name', '')}"


class Prometheus:
    """It scrapes these programs each second, with the labels that the PodMonitor gives to the Pods of these names."""

    def __init__(self, world: World, programs: dict[str, Operator], folder: pathlib.Path) -> None:
        self.port: int = free_ports(1)[0]
        endpoint, = pod_monitor(world, (ROOT / "manifests/metrics/pod-monitor.yaml").read_text())["spec"]["podMetricsEndpoints"]
        targets = [{"targets": [f"127.0.0.1:{program.port}"],
                    "labels": {"namespace": "konductor-system", "__meta_kubernetes_pod_label_app_kubernetes_io_name": name}}
                   for name, program in programs.items()]
        relabelings = [{re.sub("[A-Z]", lambda upper: f"_{upper[0].lower()}", key): value for key, value in one.items()}
                       for one in endpoint["relabelings"]]
        scrape = {"job_name": "konductor-system/konductor", "honor_labels": endpoint.get("honorLabels", False),
                  "static_configs": targets, "relabel_configs": relabelings}
        (folder / "rules.yaml").write_text(json.dumps(scaled_rules()))
        (folder / "prometheus.yaml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": ["rules.yaml"], "scrape_configs": [scrape]}))
        with (folder / "log").open("wb") as log:
            self.process = subprocess.Popen(
                [tool("prometheus"), f"--config.file={folder}/prometheus.yaml", f"--storage.tsdb.path={folder}/data",
                 f"--web.listen-address=127.0.0.1:{self.port}"], stdout=log, stderr=subprocess.STDOUT)

    def get(self, path: str) -> dict[str, Any]:
        """Empty while it starts."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        with contextlib.closing(connection), contextlib.suppress(ConnectionError):
            connection.request("GET", f"/api/v1/{path}")
            answer = connection.getresponse()
            body = answer.read()
            assert answer.status in (200, 503), f"{urllib.parse.unquote_plus(path)}: {body!r}"
            return json.loads(body)["data"] if answer.status == 200 else {}
        return {}

    def query(self, expression: str) -> list[dict[str, Any]]:
        return self.get("query?" + urllib.parse.urlencode({"query": expression})).get("result", [])

    def values(self, expression: str) -> list[float]:
        return [float(row["value"][1]) for row in self.query(expression)]

    def firing(self, ns: str) -> dict[str, str]:
        """Since when each alert about this namespace is active, by its title."""
        alerts = [one for one in self.get("alerts")["alerts"] if one["state"] == "firing" and one["labels"].get("namespace") == ns]
        for text in (text for one in alerts for text in one["annotations"].values()):
            assert "<error" not in text and "<no value>" not in text, text
        return {title(one["labels"]): one["activeAt"] for one in alerts}

    def ever_fired(self, ns: str) -> set[str]:
        return {title(row["metric"]) for row in self.query(f'max_over_time(ALERTS{{alertstate="firing",namespace="{ns}"}}[1h])')}

    def until_firing(self, ns: str, *titles: str) -> dict[str, str]:
        """Waits until exactly these fire."""
        wait_for(lambda: f"exactly {titles} fire; these do: {set(self.firing(ns))}", lambda: set(self.firing(ns)) == set(titles), 70, every=0.5)
        return self.firing(ns)

    def until_true(self, expression: str) -> None:
        wait_for(f"Prometheus has {expression}", lambda: self.query(expression), 120, every=0.5)

    def end(self) -> None:
        self.process.terminate()
        self.process.wait(30)


@contextlib.contextmanager
def prometheus(world: World, programs: dict[str, Operator]) -> Iterator[Prometheus]:
    server = Prometheus(world, programs, pathlib.Path(tempfile.mkdtemp(prefix="prometheus-", dir=world.dir)))
    try:
        server.until_true(f"sum(up) == {len(programs)}")
        yield server
        assert not [rule["lastError"] for rule in server.get("rules")["groups"][0]["rules"] if rule["health"] != "ok"]
    finally:
        server.end()
