"""Airflow as processes of this machine, with SQLite. airflow.txt pins it, and it is installed once."""
from __future__ import annotations

import contextlib
import json
import os
import secrets
import shutil
import signal
import subprocess
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from frameworks.on_host import free_port
from harness.world import ROOT, wait_for

HERE = Path(__file__).resolve().parent
PATIENCE = 300  # seconds


def python_of_airflow() -> Path:
    return Path(subprocess.check_output([ROOT / "packaging/setup", "--path", "airflow"], text=True).strip())


class Site:
    """One installation: its database, its DAGs and its logs."""

    def __init__(self, home: Path, kubeconfig: Path) -> None:
        self.home, self.kubeconfig, self.python, self.port = home, kubeconfig, python_of_airflow(), free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.secret = secrets.token_hex(32)
        self.services: dict[str, subprocess.Popen[bytes]] = {}
        (home / "dags").mkdir(parents=True)
        shutil.copy(HERE / "airflow_dags.py", home / "dags")
        self.run("-m", "airflow", "db", "migrate")

    def environment(self, namespace: str = "") -> dict[str, str]:
        connection = {"conn_type": "kubernetes", "extra": {"kube_config_path": str(self.kubeconfig), "namespace": namespace}}
        settings = {
            "CORE__LOAD_EXAMPLES": "False", "CORE__DAGS_ARE_PAUSED_AT_CREATION": "False", "CORE__PARALLELISM": "2",
            "CORE__SIMPLE_AUTH_MANAGER_ALL_ADMINS": "True", "CORE__EXECUTION_API_SERVER_URL": f"{self.url}/execution/",
            "API__HOST": "127.0.0.1", "API__PORT": str(self.port), "API__BASE_URL": self.url, "API_AUTH__JWT_SECRET": self.secret,
            "SCHEDULER__TRIGGER_TIMEOUT_CHECK_INTERVAL": "2", "DAG_PROCESSOR__MIN_FILE_PROCESS_INTERVAL": "3600",
            "CORE__DAGBAG_IMPORT_TIMEOUT": str(PATIENCE), "DAG_PROCESSOR__DAG_FILE_PROCESSOR_TIMEOUT": str(PATIENCE)}
        return {"PATH": f"{self.python.parent}:{os.defpath}", "HOME": str(self.home), "AIRFLOW_HOME": str(self.home),
                "PYTHONPATH": str(ROOT / "sdk/python/src"), "PYTHONUNBUFFERED": "1", "AIRFLOW_CONN_KUBERNETES_DEFAULT": json.dumps(connection),
                **{f"AIRFLOW__{name}": value for name, value in settings.items()}}

    def run(self, *arguments: str) -> None:
        done = subprocess.run([self.python, *arguments], env=self.environment(), cwd=self.home, capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert done.returncode == 0, (done.stdout + done.stderr)[-4000:]

    def spawn(self, log: Path, *arguments: str, namespace: str = "") -> subprocess.Popen[bytes]:
        with open(log, "ab") as output:
            return subprocess.Popen([self.python, *arguments], env=self.environment(namespace), cwd=self.home, start_new_session=True,
                                    stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def start(self, service: str) -> None:
        flags = ["--skip-serve-logs"] if service in ("scheduler", "triggerer") else []
        self.services[service] = self.spawn(self.home / f"{service}.log", "-m", "airflow", service, *flags)

    def stop(self, service: str) -> None:
        """Gracefully, as a rollout does."""
        process = self.services.pop(service)
        process.terminate()
        with ending(process):
            process.wait(PATIENCE)

    @contextlib.contextmanager
    def serving(self) -> Iterator[None]:
        try:
            self.run("-m", "airflow", "dags", "reserialize")
            for service in ("api-server", "scheduler", "triggerer"):
                self.start(service)
            wait_for("Airflow is healthy", self.is_healthy, PATIENCE, 1)
            yield
        finally:
            for process in self.services.values():
                kill(process)

    def is_healthy(self) -> bool:
        for service, process in self.services.items():
            assert process.poll() is None, (self.home / f"{service}.log").read_text()[-4000:]
        with contextlib.suppress(OSError):
            health = self.request("GET", "/api/v2/monitor/health")
            return health["scheduler"]["status"] == health["triggerer"]["status"] == "healthy"
        return False

    def request(self, method: str, path: str, body: object = None) -> Any:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"{self.url}/auth/token", timeout=60) as answer:
            headers = {"Authorization": f"Bearer {json.load(answer)['access_token']}", "Content-Type": "application/json"}
        data = None if body is None else json.dumps(body).encode()
        with opener.open(urllib.request.Request(self.url + path, data, headers, method=method), timeout=60) as answer:
            return json.load(answer)


def kill(process: subprocess.Popen[bytes]) -> None:
    """With its children."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


@contextlib.contextmanager
def ending(process: subprocess.Popen[bytes]) -> Iterator[subprocess.Popen[bytes]]:
    try:
        yield process
    finally:
        kill(process)


class DagRun:
    """A run of a DAG of airflow_dags.py under Airflow's scheduler, and its task."""

    def __init__(self, site: Site, dag: str, **conf: str) -> None:
        self.site, self.dag, self.id = site, dag, f"run-{secrets.token_hex(4)}"
        self.path = f"/api/v2/dags/{dag}/dagRuns/{self.id}"
        site.request("POST", f"/api/v2/dags/{dag}/dagRuns", {"dag_run_id": self.id, "logical_date": None, "conf": conf})

    def log(self) -> str:
        """Of all tries, with what their triggers have logged."""
        files = sorted(self.site.home.glob(f"logs/dag_id={self.dag}/run_id={self.id}/**/*.log"))
        records = [json.loads(line) for file in files for line in file.read_text().splitlines(keepends=True) if line.endswith("\n")]
        return "\n".join(" ".join([one["event"], *(error["exc_value"] for error in one.get("error_detail", ()))]) for one in records)

    def says(self, words: str, times: int = 1) -> None:
        wait_for(lambda: f"the task says {words!r}:\n{self.log()[-4000:]}", lambda: self.log().count(words) >= times, PATIENCE, 0.5)

    def ends(self, expected: str, tries: int = 1) -> None:
        def state() -> str:
            return self.site.request("GET", self.path)["state"]
        wait_for(lambda: f"the run ends:\n{self.log()[-4000:]}", lambda: state() in ("success", "failed"), PATIENCE, 1)
        tasks = self.site.request("GET", f"{self.path}/taskInstances")["task_instances"]
        assert {(task["state"], task["try_number"]) for task in tasks} == {(expected, tries)}, self.log()[-4000:]

    def task_state(self) -> str:
        return self.site.request("GET", f"{self.path}/taskInstances/work")["state"]

    def mark(self, state: str) -> None:
        self.site.request("PATCH", f"{self.path}/taskInstances/work", {"new_state": state})

    def clear(self) -> None:
        self.site.request("POST", f"{self.path}/clear", {"dry_run": False})
