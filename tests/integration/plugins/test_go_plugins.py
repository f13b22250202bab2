"""Plugins in Go: the template, built from an installed tree as its page says, beside a plugin that uses the rest of the module."""
from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from harness.jobs import Jobs, job
from harness.plugin_dirs import children_of, folder, put
from harness.pods import pod_exists
from harness.world import BUILD, ROOT, World, wait_for

STEPS, CARS = "steps.example.com", "cars.example.com"
DEFINITIONS = f"sequences.{STEPS}", f"sequencesteps.{STEPS}", *(f"{plural}.{CARS}" for plural in ("carparks", "entries", "traps", "visits"))
LARGE_NODE = {"GOMAXPROCS": "64"}


def offline(directory: Path, *command: str | Path, **variables: str) -> str:
    go = subprocess.run([ROOT / "packaging/setup", "--path", "go"], check=True, capture_output=True, text=True).stdout.strip()
    path = os.pathsep.join((str(Path(go).parent), str(BUILD / "bin"), os.environ["PATH"]))
    done = subprocess.run(command, cwd=directory, env={**os.environ, "PATH": path, "GOPROXY": "off", "GOTOOLCHAIN": "local", **variables},
                          check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, f"{command}: exit {done.returncode}:\n{done.stdout}"
    return done.stdout


def build_template(work: Path) -> Path:
    prefix, source = work / "usr", work / "sequence"
    offline(ROOT, "cmake", "--install", BUILD, "--component", "dev", "--prefix", prefix)
    shutil.copytree(prefix / "share/doc/konductor/plugin-template-go", source)
    assert len((source / "sequence.go").read_text().splitlines()) < 150
    offline(source, "go", "mod", "edit", f"-replace=konductor.io/plugin={prefix}/share/konductor/go")
    offline(source, "cmake", "--workflow", "--preset", "plugin", CMAKE_PREFIX_PATH=str(prefix))
    for tool, flag, pattern in (("dpkg-deb", "--contents", "konductor-plugin-sequence_1.0.0_*.deb"), ("rpm", "-qlp", "konductor-plugin-sequence-1.0.0-*.rpm")):
        if shutil.which(tool) and (tool != "rpm" or shutil.which("rpmbuild")):
            [package] = (source / "build").glob(pattern)
            files = offline(source, tool, flag, package)
            assert "/usr/lib/konductor/1/sequence.so" in files and "kondctl-sequence" in files, files
    return source / "build/lib/konductor/1/sequence.so"


def build_garage(work: Path) -> Path:
    offline(ROOT / "plugin-api/go", "go", "test", ".")
    offline(ROOT / "tests/plugins/go", "go", "test", ".")
    offline(ROOT / "tests/plugins/go", "go", "tool", "build-plugin", "-o", work)
    shown = offline(work, "readelf", "--wide", "--dynamic", "--dyn-syms", "garage.so")
    assert "BIND_NOW" in shown and "__stack_chk_fail" in shown, "build-plugin hardens a plugin"
    return work / "garage.so"


class User:
    def __init__(self, world: World, ns: str, plugins: Path) -> None:
        self.world, self.ns, self.plugins = world, ns, plugins

    def kondctl(self, *words: str, expect: int | None = 0) -> str:
        """Returns both streams. With `expect` None, kondctl must fail."""
        done = self.world.run(str(BUILD / "bin/kondctl"), "--plugin-dir", str(self.plugins), "--kubeconfig", str(self.world.kubeconfig),
                              "-n", self.ns, *words, check=False)
        assert done.returncode == expect or (expect is None and done.returncode != 0), f"{words}: exit {done.returncode}: {done.stderr}"
        return done.stdout + done.stderr

    def step(self, number: int, script: str, expect: int | None = 0) -> str:
        return self.kondctl("sequence", "run", "release", f"--step={number}", "--timeout=30s", "--", "sh", "-c", script, expect=expect)

    def create(self, kind: str, plural: str, name: str, **spec: object) -> None:
        self.world.api.request("POST", f"/apis/{CARS}/v1/namespaces/{self.ns}/{plural}",
                               {"apiVersion": f"{CARS}/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})


def a_job_waits_for_a_failed_step(user: User, jobs: Jobs) -> None:
    user.kondctl("sequence", "create", "release", "--steps=3")
    jobs.create(job("deploy", {"sync.konductor.io/sequence": "release"}, {"sync.konductor.io/step": "2"}))
    wait_for("the Job has asked", lambda: "deploy" in user.kondctl("sequence", "status", "release"))
    user.step(1, "exit 7", expect=7)
    wait_for("the Sequence has failed", lambda: "Failed" in user.kondctl("sequence", "list"))
    assert not jobs.pods("deploy")
    assert "there is no step 4" in user.step(4, "true", expect=None)
    assert "migrated" in user.step(1, "echo migrated")
    jobs.pod("deploy")


def the_steps_go_on(user: User, jobs: Jobs) -> None:
    assert "migrated" not in user.step(1, "echo migrated")
    jobs.succeed("deploy")
    assert "tested" in user.step(3, "echo tested")
    user.kondctl("sequence", "reset", "release")
    assert "migrated" in user.step(1, "echo migrated")


def values_cross_the_boundary(user: User) -> None:
    user.create("CarPark", "carparks", "mall", bays=["north"])
    assert "it is on floor -2" in user.kondctl("carpark", "set", "mall", "--floor=-2")
    assert "wide true, 2 cars" in user.kondctl("carpark", "run", "mall", "--wide", "--cars=2", "--", "true", expect=None)
    towed = user.kondctl("carpark", "run", "mall", "--plate=X1", "--max-stay=1s", "--", "sh", "-c", "echo in $KONDUCTOR_BAY; exec sleep 60", expect=None)
    assert "in north" in towed and "X1 has stayed 1s" in towed, towed


def failures_pause_the_kind(user: User) -> None:
    user.create("CarPark", "carparks", "yard", bays=["south"], pauseAfterFailures=2)
    for _ in range(2):
        user.kondctl("carpark", "run", "yard", "--wait", "--", "false", expect=1)
    dents = lambda: user.world.kubectl("-n", user.ns, "get", f"carparks.{CARS}", "yard", "-o", "jsonpath={.status.dents}").stdout
    wait_for(lambda: f"the plugin has seen two failures, not {dents()}", lambda: dents() == "2")
    user.kondctl("carpark", "run", "yard", "--", "true", expect=3)
    user.kondctl("carpark", "resume", "yard")
    user.kondctl("carpark", "run", "yard", "--wait", "--timeout=30s", "--", "true")


def a_panic_is_shown(user: User) -> None:
    user.kondctl("trap", "create", "cellar", "--open")
    user.create("Visit", "visits", "mouse", trap="cellar", holder="mouse")
    shown = lambda: user.world.kubectl("-n", user.ns, "get", f"traps.{CARS}", "cellar", "-o", "jsonpath={.status.conditions}").stdout
    wait_for(lambda: f"the Trap shows the panic: {shown()}", lambda: "Decide has panicked at garage.go" in shown())


def test_go_plugins_serve_kondctl_and_jobs(world: World, ns: str) -> None:
    plugins = folder(world, "go-plugins")
    for built in build_template(world.dir), build_garage(world.dir):
        put(built, plugins)
        world.run(str(BUILD / "bin/kondctl"), "plugin", "verify", str(plugins / built.name))
    user, jobs = User(world, ns, plugins), Jobs(world, ns)
    pod_exists(world, ns)
    with contextlib.ExitStack() as undo:
        undo.callback(world.apply_manifests)
        undo.callback(world.kubectl, "delete", "crd", *DEFINITIONS, "--ignore-not-found")
        world.apply_manifests(plugins)
        world.wait_until_served()
        undo.enter_context(world.operator("jobs", plugin_dir=plugins, log_name="jobs.log"))
        with world.operator(plugin_dir=plugins):
            a_job_waits_for_a_failed_step(user, jobs)
        operator = undo.enter_context(world.operator(plugin_dir=plugins, env=LARGE_NODE))
        the_steps_go_on(user, jobs)
        values_cross_the_boundary(user)
        failures_pause_the_kind(user)
        child = children_of(operator.process.pid)["garage.so"]
        a_panic_is_shown(user)
        assert children_of(operator.process.pid)["garage.so"] == child, "a panic must not end the plugin's process"
        assert not [line for line in operator.lines if "was replaced" in line or "new process" in line]


@pytest.mark.long
def test_no_child_is_replaced_in_100000_decisions(tmp_path: Path) -> None:
    shown = offline(tmp_path, "many_decisions", build_template(tmp_path), "100000", **LARGE_NODE)
    assert "no child was replaced" in shown
