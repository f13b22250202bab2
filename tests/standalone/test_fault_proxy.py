"""Holds fault_proxy.py against a small HTTPS server; needs no cluster."""

import base64
import contextlib
import http.client
import http.server
import json
import ssl
import subprocess
import sys
import threading
import time
from typing import ClassVar

import fault_proxy
import pytest

CLAIMS = "/apis/sync.konductor.io/v1/namespaces/a/permits"


class Server(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    seen: ClassVar[list] = []
    release_second_line = threading.Event()

    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.seen.append((self.command, self.path, body, self.headers.get("Authorization")))
        if "watch" in self.path:
            return self.stream()
        text = json.dumps({"path": self.path, "body": body.decode()}).encode()
        self.send_response(201 if self.command == "POST" else 200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def stream(self):
        self.send_response(200)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        self.wfile.write(b"6\r\nfirst\n\r\n")
        self.release_second_line.wait(20)
        self.wfile.write(b"7\r\nsecond\n\r\n0\r\n\r\n")

    do_GET = do_POST = do_PATCH = do_DELETE = answer

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def kubeconfig(tmp_path_factory):
    """Of a running Server."""
    root = tmp_path_factory.mktemp("server")
    fault_proxy.make_certificates(root)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(root / "server.crt", root / "server.key")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Server)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    ca = base64.b64encode((root / "ca.crt").read_bytes()).decode()
    (root / "admin.conf").write_text(f"""apiVersion: v1
kind: Config
clusters:
- cluster:
    certificate-authority-data: {ca}
    server: https://127.0.0.1:{server.server_port}
  name: local
contexts:
- context: {{}}
  name: other
- context:
    cluster: local
    user: admin
  name: local
current-context: local
users:
- name: admin
  user:
    token: admin-token
""")
    yield root / "admin.conf"
    server.shutdown()
    server.server_close()


class Proxy:
    def __init__(self, kubeconfig, out, cleanup):
        self.kubeconfig, self.out, self.cleanup = kubeconfig, out, cleanup

    def start(self, *options):
        command = [sys.executable, fault_proxy.__file__, "--kubeconfig", self.kubeconfig, "--out", self.out, *options]
        self.process = self.cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        self.cleanup.callback(self.process.terminate)
        ready = self.out / "kubeconfig"
        until = time.monotonic() + 30
        while not ready.exists():
            assert self.process.poll() is None, "the proxy ended"
            assert time.monotonic() < until, "the proxy does not come up"
            time.sleep(0.02)
        cluster = json.loads(ready.read_text())["clusters"][0]["cluster"]
        self.port = int(cluster["server"].rsplit(":", 1)[1])
        self.tls = ssl.create_default_context(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())

    def connect(self):
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=self.tls, timeout=20)
        self.cleanup.callback(connection.close)
        return connection

    def logged(self):
        return json.loads(self.process.stdout.readline())


@pytest.fixture
def proxy(kubeconfig, tmp_path):
    Server.seen.clear()
    Server.release_second_line.clear()
    with contextlib.ExitStack() as cleanup:
        yield Proxy(kubeconfig, tmp_path, cleanup)


def send(connection, method, path, body=None):
    connection.request(method, path, body, {"Authorization": "Bearer of-the-client"})
    response = connection.getresponse()
    return response.status, response.read(), response.getheader("Retry-After")


def test_forwards_on_one_connection_and_counts_only_writes(proxy):
    proxy.start()
    connection = proxy.connect()
    assert send(connection, "GET", CLAIMS)[0] == 200
    assert send(connection, "POST", "/api/v1/namespaces/a/events", "{}")[0] == 201
    assert send(connection, "PATCH", "/apis/coordination.k8s.io/v1/namespaces/a/leases/x", "{}")[0] == 200
    status, body, _ = send(connection, "PATCH", CLAIMS + "/q/status?x=1", '{"a":1}')
    assert (status, json.loads(body)["body"]) == (200, '{"a":1}')
    assert proxy.logged() == {"n": 1, "method": "PATCH", "path": CLAIMS + "/q/status", "status": 200}
    assert {entry[3] for entry in Server.seen} == {"Bearer admin-token"}


def test_drops_a_request_before_the_server_sees_it(proxy):
    proxy.start("--drop-request", "2")
    send(proxy.connect(), "POST", CLAIMS, "{}")
    with pytest.raises((OSError, http.client.HTTPException)):
        send(proxy.connect(), "DELETE", CLAIMS + "/q")
    assert [entry[0] for entry in Server.seen] == ["POST"]
    assert send(proxy.connect(), "DELETE", CLAIMS + "/q")[0] == 200
    assert [proxy.logged()["n"], proxy.logged()["fault"], proxy.logged()["n"]] == [1, "request dropped", 3]


def test_drops_an_answer_after_the_server_executed_it_and_kills(proxy):
    victim = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(60)"])
    proxy.cleanup.callback(victim.kill)
    pid_file = proxy.out / "pid"
    pid_file.write_text(str(victim.pid))
    proxy.start("--drop-response", "1", "--kill-pid-file", str(pid_file))
    with pytest.raises((OSError, http.client.HTTPException)):
        send(proxy.connect(), "POST", CLAIMS, '{"x":2}')
    assert Server.seen[0][:3] == ("POST", CLAIMS, b'{"x":2}')
    assert victim.wait(10) == -9
    assert proxy.logged() == {"n": 1, "method": "POST", "path": CLAIMS, "status": 201, "fault": "response dropped"}
    assert send(proxy.connect(), "GET", CLAIMS)[0] == 200


def test_answers_429_by_itself(proxy):
    proxy.start("--status", "1:429:3")
    connection = proxy.connect()
    status, body, retry_after = send(connection, "POST", CLAIMS, "{}")
    assert (status, json.loads(body)["reason"], retry_after) == (429, "TooManyRequests", "3")
    assert Server.seen == []
    assert send(connection, "POST", CLAIMS, "{}")[0] == 201


def test_holds_a_write_back(proxy):
    proxy.start("--delay", "1:0.4")
    began = time.monotonic()
    send(proxy.connect(), "POST", CLAIMS, "{}")
    assert time.monotonic() - began >= 0.4


def test_cuts_every_connection(proxy):
    proxy.start("--cut", "1")
    other = proxy.connect()
    assert send(other, "GET", CLAIMS)[0] == 200
    with pytest.raises((OSError, http.client.HTTPException)):
        send(proxy.connect(), "POST", CLAIMS, "{}")
    other.sock.settimeout(10)
    try:
        assert other.sock.recv(1) == b""
    except OSError as error:
        assert not isinstance(error, TimeoutError)
    assert proxy.logged()["fault"] == "cut"


def test_delivers_a_write_after_its_client_has_gone(proxy):
    proxy.start("--late", "1:0.3")
    with pytest.raises((OSError, http.client.HTTPException)):
        send(proxy.connect(), "POST", CLAIMS, '{"x":3}')
    assert Server.seen == []
    until = time.monotonic() + 20
    while not Server.seen and time.monotonic() < until:
        time.sleep(0.01)
    assert Server.seen[0][:3] == ("POST", CLAIMS, b'{"x":3}')


def test_passes_a_watch_through_as_it_comes(proxy):
    proxy.start()
    connection = proxy.connect()
    connection.request("GET", CLAIMS + "?watch=true")
    response = connection.getresponse()
    # The server sends the second line only after the first was read here.
    assert response.readline() == b"first\n"
    Server.release_second_line.set()
    assert response.readline() == b"second\n"
    assert response.read() == b""
