"""permit.mjs and Permit.java of docs/examples. They need `packaging/setup --examples`."""
import os
import signal
import subprocess

import pytest
from conformance import scenarios
from conformance.holder import PATIENCE, family_of, send
from conformance.play import play_with_all
from conformance.scenarios import LOST
from harness.samples import EXAMPLES
from harness.world import ROOT

pytestmark = pytest.mark.long
HOLDERS = ROOT / "sdk/conformance/holders"
TYPESCRIPT = ("typescript@7.1.2", "@types/node@26.6.13")
# Work that gives the event loop no turn, and work that never checks.
NODE_WORK = {"busy": "for (;;) { await check(); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50); }",
             "waiting": "await setTimeout(1e6, null, { signal });"}


@pytest.fixture(scope="module")
def examples(tmp_path_factory):
    classes = str(tmp_path_factory.mktemp("classes"))
    subprocess.run(["javac", "--release", "25", "-Xlint", "-Werror", "-d", classes, EXAMPLES / "Permit.java", HOLDERS / "Holder.java"], check=True)
    return {"node": ["node", str(HOLDERS / "node.mjs")],
            "java": ["env", "LC_ALL=C.UTF-8", "java", "-XX:TieredStopAtLevel=1", "-cp", classes, "Holder"]}


def stops_if_kondctl_is_killed(stage):
    stage.for_one_holder()
    holder, waiter = stage.holds(), stage.waits()
    for one in (waiter, holder):
        _, kondctl, *_ = family_of(one.process.pid)  # one that waits has a child for its plugin
        send(kondctl, signal.SIGKILL)
    holder.exits(LOST)
    waiter.is_refused(1, scenarios.KILLED)


def continues_after_a_pause_in_which_kondctl_has_renewed(stage):
    stage.for_one_holder()
    holder = stage.holds(ttl=9)
    send(holder.process.pid, signal.SIGSTOP)
    for _ in range(4):
        stage.is_renewed(holder)
    send(holder.process.pid, signal.SIGCONT)
    holder.works(after=holder.last + 1).finish()


@pytest.mark.waits
@pytest.mark.parametrize("scenario", [*scenarios.SCENARIOS, stops_if_kondctl_is_killed, continues_after_a_pause_in_which_kondctl_has_renewed])
def test_scenario(examples, world, operator, scenario):
    play_with_all(examples, world, scenario)


def exit_code_after_a_grant(command, folder, seconds, then=""):
    """Its kondctl never renews. Its clock is far ahead of /proc/uptime, as under LXCFS."""
    granted = f'{{"event":"granted","now":1e9,"stopAt":{1e9 + seconds},"token":7,"tokenString":"7"}}'
    (folder / "kondctl").write_text(f"#!/bin/sh\necho '{granted}'\n{then}\nexec cat\n")
    (folder / "kondctl").chmod(0o755)
    env = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}"}
    with subprocess.Popen(command, env=env, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as process:
        try:
            return process.wait(PATIENCE)
        finally:
            process.kill()


@pytest.mark.parametrize("client", ["node", "java"])
def test_stops_in_time_if_uptime_is_that_of_the_container(examples, tmp_path, client):
    assert exit_code_after_a_grant(examples[client], tmp_path, 1) == LOST


@pytest.mark.parametrize("work", NODE_WORK)
@pytest.mark.parametrize(("seconds", "then"), [(1, ""), (3600, """sleep 1; echo '{"event":"lost","now":1e9}'""")], ids=["silent", "lost"])
def test_node_stops_any_work(tmp_path, work, seconds, then):
    script = f"""import {{ setTimeout }} from "node:timers/promises";
        import {{ withPermit }} from "{(EXAMPLES / "permit.mjs").as_uri()}";
        withPermit([], async ({{ check, signal }}) => {{ {NODE_WORK[work]} }}).catch((error) => process.exitCode = error.exitCode);"""
    assert exit_code_after_a_grant(["node", "--input-type=module", "-e", script], tmp_path, seconds, then) == LOST


def test_java_refuses_a_key_that_its_locale_would_change(examples, tmp_path, capfd):
    command = [word.replace("C.UTF-8", "C") for word in examples["java"]]
    assert exit_code_after_a_grant([*command, "--key=é"], tmp_path, 1) == 1
    assert "LC_ALL=C.UTF-8" in capfd.readouterr().err


def test_node_has_the_types_of_its_comments(tmp_path):
    subprocess.run(["npm", "install", "--prefix", tmp_path, "--prefer-offline", "--ignore-scripts", "--no-audit", *TYPESCRIPT], check=True)
    subprocess.run(["node_modules/.bin/tsc", "--noEmit", "--allowJs", "--checkJs", "--strict", "--skipLibCheck", "--module", "node16",
                    "--lib", "es2022", "--types", "node", HOLDERS / "node.mjs"], cwd=tmp_path, check=True)
