"""The package kondctl in the real uWSGI, Celery, eventlet and gevent: a block at the import, and one in each worker."""
import contextlib
import os
import signal
import socket

import pytest
from harness.command import Command
from harness.python_sdk import PATIENCE, SOURCE, Stage
from harness.world import ROOT, Client, wait_for

pytestmark = pytest.mark.long

APP = """
import pathlib, time, kondctl

with kondctl.lease("l", timeout=60):
    kondctl.rate_limit("r").take(timeout=60)

def work(name):
    kondctl.barrier("b").arrive(name, timeout=60)  # so no worker does the work of both, or blocks the other
    with kondctl.lease("l", timeout=60) as held:
        pathlib.Path("inside").mkdir()
        kondctl.rate_limit("r").take(timeout=60)
        held.sleep(0.2)
        assert len(kondctl.lease("l").status().holders) == 1
        pathlib.Path("inside").rmdir()
    pathlib.Path(f"{name}.done").touch()
"""
WSGI = """
def application(request, respond):
    work(request["QUERY_STRING"])
    respond("200 OK", [])
    return []
"""
CELERY = """
import celery, celery.signals
app = celery.Celery(broker="memory://")
task = app.task(work)
celery.signals.worker_ready.connect(lambda **_: [task.delay(name) for name in "ab"], weak=False)
"""
DRAINED = """
import celery, celery.signals, pathlib, time
app = celery.Celery(broker="memory://")

@app.task
def work():
    pathlib.Path("began").write_text("yes")
    while not pathlib.Path("go").exists():
        time.sleep(0.05)
    pathlib.Path("finished").touch()

celery.signals.worker_ready.connect(lambda **_: work.delay(), weak=False)
celery.signals.worker_shutting_down.connect(lambda **_: pathlib.Path("draining").write_text("yes"), weak=False)
"""
THREADS = """
import threading
for name in "ab":
    threading.Thread(target=work, args=[name]).start()
time.sleep(600)
"""
PATCHES = {"eventlet": "import eventlet; eventlet.monkey_patch()\n", "gevent": "import gevent.monkey; gevent.monkey.patch_all()\n"}


@pytest.fixture
def python(world):
    return world.run(str(ROOT / "packaging/setup"), "--path", "python-workers", timeout=600).stdout.strip()


@pytest.fixture
def serve(world, ns, operator, monkeypatch, python):
    stage = Stage(world, ns, monkeypatch)
    lease, rate = stage.lease("l"), stage.rate_limit("r", limit=100, burst=10)
    stage.barrier("b", expected=2)

    def until_both_have_worked(app, *arguments, **options):
        (world.dir / "app.py").write_text(app)
        with Client([python, *arguments], cwd=world.dir, start_new_session=True, **options) as server:
            try:
                wait_for("both have worked", lambda: server.poll() is not None or len(list(world.dir.glob("*.done"))) == 2, PATIENCE)
                assert (server.poll(), lease.claims(), rate.waiting) == (None, [], 0)
                server.terminate()
                server.wait(PATIENCE)
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(server.pid, signal.SIGKILL)

    return until_both_have_worked


def test_workers_of_uwsgi_hold_claims(serve):
    with socket.create_server(("127.0.0.1", 0)) as listener, contextlib.ExitStack() as requests:
        for name in (b"a", b"b"):
            requests.enter_context(socket.create_connection(listener.getsockname())).sendall(b"GET /?%s HTTP/1.0\r\n\r\n" % name)
        flags = f"--master --processes 2 --die-on-term --need-app --module app --http-socket fd://{listener.fileno()}"
        serve(APP + WSGI, "-c", "import pyuwsgi, sys; pyuwsgi.run(sys.argv[1:])", *flags.split(), pass_fds=[listener.fileno()])


@pytest.mark.parametrize("pool", ["prefork", *PATCHES])
def test_workers_of_celery_hold_claims(serve, pool):
    serve(APP + CELERY, "-m", "celery", "--app", "app", "worker", "--concurrency", "2", "--pool", pool)


def test_celery_finishes_its_task_at_sigterm_with_single_child(world, ns, operator, python):
    assert world.kondctl("lease", "create", "l", "-n", ns).returncode == 0
    (world.dir / "drained.py").write_text(DRAINED)
    worker = ("sh", "-c", 'cd $D && exec "$0" -m celery --app drained worker --concurrency 2', python)
    with Command(world, ns, "l", "--single-child", kind="lease", words=worker, env={"PYTHONPATH": str(world.dir)}) as command:
        command.wait_for("began", timeout=PATIENCE)
        command.signal(signal.SIGTERM)
        command.wait_for("draining")
        command.touch("go")
        command.end(0, PATIENCE)
        assert (command.folder / "finished").exists()


@pytest.mark.parametrize("library", PATCHES)
def test_greenlets_hold_claims_if_the_patch_follows_the_first_block(serve, library):
    serve(APP + PATCHES[library] + THREADS, "app.py")


@pytest.mark.parametrize("library", PATCHES)
def test_loss_in_one_greenlet_interrupts_no_other(world, python, library):
    program = PATCHES[library] + """if True:
        import threading, time, kondctl.testing
        def work():
            try:
                with kondctl.lease("l"):
                    lease.lose()
                    time.sleep(0.5)
            except kondctl.Lost:
                print("lost")
        with kondctl.testing.Fake() as fake:
            lease = fake.lease("l")
            for run in (work, threading.Thread(target=work).start):
                run()
                time.sleep(1)
        print("finished")
    """
    done = world.run(python, "-c", program, env={"PYTHONPATH": str(SOURCE)})
    assert done.stdout.split() == ["lost", "lost", "finished"] and "Traceback" not in done.stderr, done
