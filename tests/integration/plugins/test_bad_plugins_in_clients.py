"""A plugin that crashes, hangs, exits, prints or leaks hurts only itself: in kondctl and `konductor jobs` too."""
import json
import os
import re
import signal
import subprocess
from pathlib import Path

import pytest
import yaml
from harness.browser import dashboard
from harness.jobs import job
from harness.kinds import held
from harness.plugin_dirs import children_of, folder, lamp, lamps, put, switch
from harness.scenes import scene_in
from harness.tmux import terminal_with
from harness.world import BUILD, wait_for

PREFIX = "sync.konductor.io/"
DEATHS = {"crash": "crashed (Aborted)", "exit": "ended its process with exit code 0", "allocate": "ran out of memory (its limit is ", "hang": "hangs"}
LINKER = re.search(r"/\S+/ld-linux\S+", Path("/proc/self/maps").read_text())[0]


@pytest.fixture(scope="module")
def kinds(cluster):
    cluster.new_dir()
    plugins = folder(cluster, "kinds", "lamp")
    put(BUILD / "tests/bad-plugins/for-jobs/dawn.so", plugins)
    with lamps(cluster, plugins):
        yield plugins
        cluster.kubectl("delete", "crd", "dawns.sync.konductor.io")


@pytest.fixture
def scene(kinds, world, monkeypatch):
    """Switches wait for the Lamps "bad" and "good". `load()` chooses their plugin for all programs."""
    def load(name):
        monkeypatch.setattr(world, "plugins", folder(world, name, name))
        put(kinds / "dawn.so", world.plugins)

    with scene_in(world) as made:
        for name in ("bad", "good"):
            made.api.create(made.ns, "lamps", lamp(name))
            made.api.create(made.ns, "switches", switch(name))
        made.load = load
        yield made


@pytest.mark.parametrize(("bad", "words"), [
    ("null-pointer", "a decision on {} crashed (Segmentation fault)"),
    ("quits", "a decision on {} ended its process with exit code 0"),
    ("greedy", "a decision on {} ran out of memory"),
    ("overflow", "a decision on {} crashed"),
    ("facts-crash", "describe crashed (Segmentation fault) on {}"),
    ("facts-quit", "describe ended its process with exit code 0 on {}"),
    ("facts-starved", "describe ran out of memory (its limit is "),
    pytest.param("spins", "a decision on {} hangs", marks=pytest.mark.long),
    pytest.param("endless", "a decision on {} hangs: it slept", marks=pytest.mark.long),
    pytest.param("facts-spin", "describe hangs", marks=pytest.mark.long)], ids=lambda text: "says" if " " in text else text)
def test_views_go_on_and_name_the_plugin(scene, bad, words):
    scene.load(bad)
    scene.create(job("unrelated"))
    sentence = f"plugin {bad}: kind Lamp: {words.format(scene.ns + '/bad')}"
    for line in (("top", "--once"), ("status", "--waiting"), ("why", "job/unrelated")):
        done = scene.kondctl(*line)
        assert re.search("semaphore[/ ]q", done.stdout) and (sentence in done.stdout + done.stderr) == (line[0] != "why"), done
    with dashboard(scene.world, "-n", scene.ns) as served:
        assert sentence in served.get("state")["hidden"][0]
    done = scene.kondctl("status", "lamp", "bad")
    assert "bad" in done.stdout and (sentence in done.stderr) == ("decision" in words), done


def test_why_names_a_plugin_once_for_what_waits_for_its_kind(scene):
    scene.load("both-crash")
    scene.create(job("lit", {PREFIX + "lamp": "bad"}))
    for target in ((), ("lamp/bad",), ("switch/bad",), ("job/lit",)):
        assert scene.kondctl("why", *target).stdout.count("plugin both-crash") == 1, target


def test_other_objects_of_the_kind_are_still_described(scene):
    scene.load("facts-crash")
    assert "0 of 1 in use" in scene.kondctl("why", "lamp/good").stdout
    assert "there is no object" in scene.world.kondctl("why", "absent", "-n", scene.ns).stderr


@pytest.mark.parametrize("bad", ["null-pointer", "prints"])
def test_top_stays_live_and_its_screen_clean(scene, world, bad):
    scene.load(bad)
    with terminal_with(world, scene.env) as terminal:
        terminal.enter(f"kondctl --plugin-dir {world.plugins} --kubeconfig {world.kubeconfig} -n {scene.ns} top")
        terminal.shows("lamp/good")
        scene.primitive("later")
        terminal.shows("semaphore/later")
        assert "noise" not in terminal.screen() and ("! plugin null-pointer" in terminal.screen()) == (bad != "prints")


@pytest.mark.parametrize(("bad", "code", "timeout"), [("facts-crash", 124, "2s"), ("facts-quit", 124, "2s"), ("facts-spin", 1, "1m")])
def test_a_wait_for_a_kind_that_cannot_answer_is_not_met(scene, bad, code, timeout):
    scene.load(bad)
    assert f"plugin {bad}: kind Lamp: describe " in scene.kondctl("gate", "wait", "--for", "lamp/bad", "--timeout", timeout, expect=code).stderr


@pytest.mark.parametrize("fault", DEATHS)
def test_a_wait_fails_if_its_own_plugin_does(scene, fault):
    scene.load("lamp")
    assert f"plugin dawn: kind Dawn: a decision {DEATHS[fault]}" in scene.kondctl("dawn", "wait", "--for", fault, expect=1).stderr


@pytest.mark.parametrize("how", [signal.SIGKILL, pytest.param(signal.SIGSTOP, marks=pytest.mark.long)])
def test_a_wait_outlives_the_process_of_its_plugin(scene, world, how):
    with world.start_kondctl("gate", "wait", "--for", "configmap/late", "-n", scene.ns) as waiter:
        assert "waiting" in waiter.stderr.readline()
        os.kill(children_of(waiter.pid)["gate.so"], how)
        world.kubectl("create", "configmap", "late", "-n", scene.ns)
        assert waiter.wait(30) == 0


def test_kondctl_calls_the_plugin_itself_if_it_can_start_no_child(scene, world):
    """If the dynamic linker is started as the program, /proc/self/exe is the linker."""
    scene.load("prints")
    start = LINKER, str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), "-n", scene.ns
    done = world.run(*start, "status", "--waiting", "-o", "json")
    assert "now runs in this process" in json.loads(done.stdout)["hidden"][0] and "noise of a call" in done.stderr
    assert world.run(*start, "dawn", "wait", "--for", "exit", check=False).returncode == 1


@pytest.mark.parametrize("fault", DEATHS)
def test_other_jobs_start(scene, world, fault):
    scene.load("lamp")
    with world.operator(), world.operator("jobs", log_name="jobs.log") as controller:
        scene.create(job("doomed", {PREFIX + "wait": "true"}, {PREFIX + "until": fault}), job("unrelated"))
        scene.pod("unrelated")
        controller.says(f"plugin dawn: kind Dawn: describe {DEATHS[fault]}")
        assert scene.api.get(scene.ns, "jobs", "doomed")["spec"]["suspend"]
        scene.api.request("DELETE", scene.api.path(scene.ns, "dawns"))


def test_standard_output_stays_ours(scene, world):
    scene.load("prints")
    for line in (("status",), ("status", "lamp", "good"), ("plugin", "list"), ("status", "--waiting"), ("why", "lamp/good")):
        done = scene.kondctl(*line, "-o", "json")
        assert json.loads(done.stdout) and "noise of a constructor" in done.stderr, done
    assert "noise of a call" in done.stderr
    assert "noise" not in world.run(str(BUILD / "bin/kondctl"), "__complete", "--plugin-dir", str(world.plugins), "").stdout
    done = world.run(str(BUILD / "bin/konductor"), "manifests", "--plugin-dir", str(world.plugins))
    assert "noise" not in done.stdout and "noise at the end" in done.stderr and list(yaml.safe_load_all(done.stdout))

    scene.api.create(scene.ns, "lamps", lamp("free"))
    kondctl = str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), "-n", scene.ns
    with world.operator():
        with subprocess.Popen([*kondctl, "lamp", "hold", "free", "--stdio"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
            assert any(json.loads(line)["event"] == "granted" for line in holder.stdout)
            assert not [name for name in children_of(holder.pid) if name.endswith(".so")], "a holder calls no plugin"
            assert "noise" not in holder.communicate()[0]
        assert world.run(*kondctl, "lamp", "run", "free", "--wait", "--", "echo", "mine").stdout == "mine\n"


def test_run_is_not_disturbed_by_the_process_of_a_plugin(scene, world, operator):
    """A `run` inside of another one asks the plugin whether it can ever be granted."""
    scene.primitive("two", permits=2)
    run = (str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), "-n", scene.ns,
           "semaphore", "run", "two", "--")
    find = "for p in $(cat /proc/$PPID/task/*/children); do grep -qsx semaphore.so /proc/$p/comm && echo $p; done | grep ."
    for script in (f"{find} && exit 7", f"kill -9 $({find}) && exit 7"):
        done = world.run(*run, *run, "sh", "-c", script, check=False)
        assert (done.returncode, done.stderr) == (7, "") and not scene.api.list(scene.ns, "permits")
        assert not any(Path("/proc", pid).exists() for pid in done.stdout.split())


def test_a_runtime_is_no_leak_and_changes_nothing_that_a_command_inherits(scene, world):
    """The plugin reserves 768 MiB, raises the limit of open files, catches SIGPIPE and blocks SIGUSR2."""
    def inherited(*start):
        return world.run("sh", "-c", 'ulimit -Sn 512; trap "" PIPE; exec "$@"', "sh", *start,
                         "grep", "-hE", "^(SigIgn|SigBlk|Max)", "/proc/self/status", "/proc/self/limits")

    scene.load("runtime")
    scene.api.create(scene.ns, "lamps", lamp("free"))
    scene.primitive("other")
    kondctl = str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), "-n", scene.ns
    expected = inherited().stdout
    with world.operator() as operator:
        for start in ((*kondctl, "lamp", "run", "free", "--wait"), (*kondctl, "gate", "wait", "--for", "lamp/free"),
                      (LINKER, *kondctl, "gate", "wait", "--for", "lamp/free")):
            done = inherited(*start, "--timeout", "30s", "--")
            assert done.stdout == expected and "the runtime starts" in done.stderr, start
        done = inherited(*kondctl, "--plugin-dir", str(BUILD / "tests/bad-plugins"), "semaphore", "run", "q", "--with", "semaphore/other", "--wait", "--")
        assert done.stdout == expected and "the runtime starts" not in done.stderr
        assert not [line for line in operator.lines if "plugin runtime:" in line]


def test_a_process_that_leaks_is_replaced_and_its_kind_goes_on(scene, world):
    """Each decision loses 2 MiB."""
    scene.load("leaks")
    with world.operator() as operator:
        for name in (f"l{i}" for i in range(20)):
            scene.api.create(scene.ns, "lamps", lamp(name))
            scene.api.create(scene.ns, "switches", switch(name))
        wait_for("each Lamp has a holder", lambda: held(scene.api.list(scene.ns, "switches")) == 22)
        operator.says("plugin leaks: its process has grown to 3", "MiB, and was replaced")
        assert operator.metrics()['konductor_quarantined{kind="Lamp"}'] == 0
