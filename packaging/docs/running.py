"""Runs the built programs, for the texts that they print."""
import json
import os
import re
import socket
import subprocess
import tempfile
import threading
import urllib.request
from pathlib import Path

from page_text import ROOT, SourceError

BUILD = Path(os.environ.get("KONDUCTOR_BUILD", ROOT / "build"))
ENVIRONMENT = {**os.environ, "KONDUCTOR_PLUGIN_DIR": str(BUILD / "lib/konductor/1")}
TIMEOUT_SECONDS = 60


def output(program: str, *arguments: str) -> str:
    return subprocess.run([BUILD / "bin" / program, *arguments], env=ENVIRONMENT, stdout=subprocess.PIPE, text=True, check=True).stdout


def kubeconfig(port: int) -> str:
    return json.dumps({"apiVersion": "v1", "kind": "Config", "current-context": "silent",
                       "clusters": [{"name": "silent", "cluster": {"server": f"http://127.0.0.1:{port}"}}],
                       "contexts": [{"name": "silent", "context": {"cluster": "silent"}}]})


def metrics_port(process: subprocess.Popen[str]) -> int:
    assert process.stdout
    log = ""
    for line in process.stdout:
        if found := re.search(r"metrics and probes on port (\d+)", line):
            return int(found[1])
        log += line
    raise SourceError(f"konductor did not serve its metrics. Its log:\n{log}")


def scrape(*command: str) -> str:
    """The /metrics of `konductor COMMAND`. It needs no cluster: its API server is a socket of ours that never responds."""
    with socket.create_server(("127.0.0.1", 0)) as server, tempfile.TemporaryDirectory() as directory:
        config = Path(directory, "kubeconfig")
        config.write_text(kubeconfig(server.getsockname()[1]))
        arguments = [str(BUILD / "bin/konductor"), *command, "--kubeconfig", str(config), "--metrics-address", "127.0.0.1:0"]
        environment = {name: value for name, value in ENVIRONMENT.items() if not name.lower().endswith("_proxy")}
        with subprocess.Popen(arguments, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            watchdog = threading.Timer(TIMEOUT_SECONDS, process.kill)
            watchdog.start()
            try:
                without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                with without_proxy.open(f"http://127.0.0.1:{metrics_port(process)}/metrics") as response:
                    return response.read().decode()
            finally:
                watchdog.cancel()
                process.kill()
