"""What manifests/monitoring gives to Prometheus and Grafana, tried with Debian's Prometheus and a real operator."""
import contextlib
import http.client
import json
import math
import pathlib
import re
import shutil
import subprocess
import tempfile
import urllib.parse
from collections.abc import Iterator

import pytest
from harness.kinds import permit, phase, semaphore
from harness.samples import pod_monitor
from harness.world import ROOT, Operator, World, wait_for
from processes import free_ports

MONITORING = ROOT / "manifests/monitoring"


def tool(name: str) -> str:
    folder = subprocess.run([str(ROOT / "packaging/setup"), "--prometheus"], check=True, capture_output=True, text=True).stdout.strip()
    return f"{folder}/{name}"


class Prometheus:
    """It scrapes these programs four times a second, with the labels that the PodMonitor gives to the Pods of these names."""

    def __init__(self, world: World, programs: dict[str, Operator], folder: pathlib.Path) -> None:
        self.port: int = free_ports(1)[0]
        endpoint, = pod_monitor(world, (ROOT / "manifests/metrics/pod-monitor.yaml").read_text())["spec"]["podMetricsEndpoints"]
        targets = [{"targets": [f"127.0.0.1:{program.port}"],
                    "labels": {"namespace": "konductor-system", "__meta_kubernetes_pod_label_app_kubernetes_io_name": name}}
                   for name, program in programs.items()]
        relabelings = [{re.sub("[A-Z]", lambda upper: f"_{upper[0].lower()}", key): value for key, value in one.items()}
                       for one in endpoint["relabelings"]]
        scrape = {"job_name": "konductor-system/konductor", "honor_labels": endpoint.get("honorLabels", False),
                  "scrape_interval": "250ms", "scrape_timeout": "250ms", "static_configs": targets, "relabel_configs": relabelings}
        (folder / "prometheus.yaml").write_text(json.dumps({"scrape_configs": [scrape]}))
        with (folder / "log").open("wb") as log:
            self.process = subprocess.Popen(
                [tool("prometheus"), f"--config.file={folder}/prometheus.yaml", f"--storage.tsdb.path={folder}/data",
                 f"--web.listen-address=127.0.0.1:{self.port}"], stdout=log, stderr=subprocess.STDOUT)

    def query(self, expression: str) -> list[dict]:
        """What it knows of this now: nothing while it starts."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=10)
        with contextlib.closing(connection), contextlib.suppress(ConnectionError):
            connection.request("GET", "/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
            answer = json.loads(connection.getresponse().read())
            assert answer["status"] == "success" or answer.get("errorType") == "unavailable", f"{expression}: {answer}"
            return answer.get("data", {}).get("result", [])
        return []

    def end(self) -> None:
        self.process.terminate()
        self.process.wait(30)


@contextlib.contextmanager
def prometheus(world: World, programs: dict[str, Operator]) -> Iterator[Prometheus]:
    folder = pathlib.Path(tempfile.mkdtemp(prefix="prometheus-", dir=world.dir))
    server = Prometheus(world, programs, folder)
    try:
        yield server
    finally:
        server.end()


def queries() -> list[str]:
    """Of the dashboard, as Grafana sends them when everything is selected."""
    panels = json.loads((MONITORING / "dashboard.json").read_text())["panels"]
    found = [target["expr"] for panel in panels for target in panel["targets"]]
    return [re.sub(r"\$(kind|namespace)\b", ".*", one).replace("$__rate_interval", "10s") for one in found]


@pytest.mark.long
def test_each_alert_fires_and_stays_quiet(world: World) -> None:
    folder = pathlib.Path(tempfile.mkdtemp(prefix="alerts-", dir=world.dir))
    rules = (MONITORING / "alerts.yaml").read_text().partition("\nspec:\n")[2]
    (folder / "rules.yaml").write_text(re.sub(r"^  ", "", rules, flags=re.MULTILINE))
    shutil.copy(ROOT / "tests/integration/monitoring/alerts_test.yaml", folder)
    done = subprocess.run([tool("promtool"), "test", "rules", "alerts_test.yaml"], cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    tested = set(re.findall(r'alertname="(\w+)"', (folder / "alerts_test.yaml").read_text()))
    assert tested == set(re.findall(r"alert: (\w+)", rules)), "each has its test"


@pytest.mark.long
def test_every_query_of_the_dashboard_returns_data(world: World) -> None:
    with (world.operator() as operator, world.operator("jobs", log_name="jobs.log") as jobs, world.namespace() as ns,
          world.operator("pods", "--allow-unconfined", log_name="pods.log") as pods,
          prometheus(world, {"konductor": operator, "konductor-jobs": jobs, "konductor-pods": pods}) as server):
        world.api.create(ns, "semaphores", semaphore("q", 1))
        world.api.create(ns, "semaphores", semaphore("full", 1))
        for name in ("holds", "waits"):
            world.api.create(ns, "permits", permit(name, "full"))
        empty = queries()
        assert len(empty) > 10

        def turn() -> bool:
            """Somebody comes and goes, so that there are times to show."""
            world.api.create(ns, "permits", permit("guest", "q"))
            wait_for("the guest is granted", lambda: phase(world.api.get(ns, "permits", "guest")) == "Granted")
            world.api.delete(ns, "permits", "guest")
            empty[:] = [one for one in empty if all(math.isnan(float(row["value"][1])) for row in server.query(one))]
            return not empty

        try:
            wait_for("every query returns data", turn, 60, every=0.3)
        except AssertionError as error:
            raise AssertionError(f"{error}: nothing for {empty}") from error
        waiting = server.query(f'konductor_object_waiting{{kind="Semaphore",namespace="{ns}",name="full"}}')
        assert [row["value"][1] for row in waiting] == ["1"], "the object's namespace, not the operator's"
        assert {row["metric"]["job"] for row in server.query("up")} == {"konductor-system/konductor", "konductor-jobs", "konductor-pods"}
