"""What `kondctl dashboard` serves, and to whom. test_dashboard_page.py looks at the page in a browser."""
import pathlib
import re
import signal

import pytest
from harness.browser import dashboard
from harness.credentials import Kubeconfig, closed_port
from harness.kinds import POOL, SEMAPHORE
from harness.primitive import Primitive
from harness.scenes import ESCAPES, MARKUP
from harness.world import ROOT, wait_for

TYPES = {".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}
POLICY = {"default-src 'none'", "script-src 'self'", "style-src 'self'", "img-src 'self'", "connect-src 'self'", "base-uri 'none'",
          "form-action 'none'", "frame-ancestors 'none'", "require-trusted-types-for 'script'"}


def listeners_on(port):
    """Their addresses, as /proc writes them."""
    rows = [line.split() for file in pathlib.Path("/proc/net").glob("tcp*") for line in file.read_text().splitlines()]
    return [row[1].partition(":")[0] for row in rows if row[1].endswith(f":{port:04X}") and row[3] == "0A"]


def test_serves_its_files_only_on_loopback_with_the_secret_and_for_reading(world, ns):
    with dashboard(world, "-n", ns) as served, dashboard(world, "-n", ns) as other:
        assert re.fullmatch(r"http://127\.0\.0\.1:\d+/[0-9a-f]{32}/", served.url)
        assert listeners_on(served.address.port) == ["0100007F"]

        folder = ROOT / "kondctl/why/dashboard"
        for name, file in {"": folder / "index.html", **{one.name: one for one in folder.iterdir() if one.suffix in TYPES}}.items():
            response = served.request(name)
            assert (response.status, response.headers.get_content_type(), response.body) == (200, TYPES[file.suffix], file.read_bytes()), name
        for path in ("", "state"):
            headers = served.request(path).headers
            assert set(headers["Content-Security-Policy"].split("; ")) == POLICY
            assert [headers[name] for name in ("Referrer-Policy", "X-Content-Type-Options", "Cache-Control")] == ["no-referrer", "nosniff", "no-store"]
            assert "Access-Control-Allow-Origin" not in headers

        for path in ("/", "/state", other.address.path, f"{other.address.path}state", f"{served.address.path[:-2]}/state", "absent.js"):
            assert served.request(path).status == 404, path
        for host, status in (("localhost:8080", 200), ("[::1]:8080", 200), ("example.com", 403), ("localhost.example.com", 403), ("127.0.0.1.example.com", 403)):
            assert served.request("state", Host=host).status == status, host
        for method, status in (("HEAD", 200), ("POST", 405), ("PUT", 405), ("DELETE", 405), ("OPTIONS", 405)):
            assert served.request("state", method).status == status, method

        served.process.send_signal(signal.SIGTERM)
        assert served.process.wait(30) == 143 and served.process.stdout.read() == ""


def test_state_has_only_what_has_changed_since_a_version(world, ns, operator):
    def until(is_wanted, since=0):
        seen = {}
        wait_for(lambda: f"state since {since}: {seen}", lambda: seen.update(served.get("state", since=since)) or is_wanted(seen), 60)
        return seen

    def node(state, name):
        return next((one for one in state["nodes"] if one["id"] == f"semaphore/{ns}/{name}"), {})

    db, idle = (Primitive(world, ns, SEMAPHORE, name).create() for name in ("db", "idle"))
    db.ask("first", holder=MARKUP)
    db.until("first", "Granted")
    idle.shows(available=1)
    with dashboard(world, "-n", ns) as served:
        first = until(lambda state: node(state, "db").get("holding") == 1)
        assert (first["full"], first["namespace"], first["stale"]) == (True, ns, None) and node(first, "idle")
        holder, = node(first, "db")["holders"]
        assert holder["label"] == f"holder/{MARKUP}"

        db.ask("second", holder=ESCAPES)
        second = until(lambda state: [one["place"] for one in node(state, "db").get("queue", [])] == [1], first["version"])
        assert not second["full"] and not node(second, "idle")
        why = served.get("why", id=node(second, "db")["queue"][0]["id"])
        assert why["waits"] and why["chain"]["children"][0]["id"] == f"semaphore/{ns}/db"

        db.release("first")
        world.api.delete(ns, "semaphores", "idle")
        until(lambda state: set(state["removed"]) == {holder["id"], f"semaphore/{ns}/idle"}, second["version"])
        assert served.request(f"why?id=semaphore%2F{ns}%2Fidle").status == 410
        db.release("second")


def test_state_names_the_context_and_has_keys_items_and_priorities(world, ns, operator):
    def traits(name, claims):
        nodes = {one["name"]: one for one in served.get("state")["nodes"]}
        return [claim.get("traits") for claim in nodes[name][claims]]

    gpus = Primitive(world, ns, POOL, "gpus").create(items=["gpu-0"])
    db = Primitive(world, ns, SEMAPHORE, "db").create(permits=5, perKey={"permits": 1})
    for primitive, spec in ((gpus, {}), (db, {"key": "eu"})):
        primitive.ask("first", **spec)
        primitive.until("first", "Granted")
        primitive.ask("second", priority=7, **spec)
        primitive.until("second", "Pending")
    with dashboard(world, "-n", ns, kubeconfig=Kubeconfig(world).write()) as served:
        assert served.get("state")["cluster"] == "c"
        assert (traits("gpus", "holders"), traits("gpus", "queue")) == ([["item gpu-0"]], [["priority 7"]])
        assert (traits("db", "holders"), traits("db", "queue")) == ([["key eu"]], [["key eu", "priority 7"]])
    for primitive in (gpus, db):
        primitive.release("first", "second")


@pytest.mark.long
def test_prints_no_url_if_it_cannot_start(world, ns):
    away = world.kondctl("dashboard", kubeconfig=Kubeconfig(world).to(closed_port()))
    assert (away.returncode, away.stdout) == (6, ""), away
    with dashboard(world, "-n", ns) as served:
        port = str(served.address.port)
        taken = world.kondctl("dashboard", "-n", ns, "--port", port)
        assert taken.returncode != 0 and taken.stdout == "" and port in taken.stderr, taken
