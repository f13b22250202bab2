"""Windows in the package kondctl for Python, beyond the cases that the Fake passes too."""
import shutil
import sys
import time
from typing import Any

import pytest
from harness.pages import first_block
from harness.python_sdk import SOURCE, Program, Stage, frozen
from harness.world import ROOT, World, wait_for

sys.path.append(str(SOURCE))

import kondctl


@pytest.fixture
def stage(world: World, ns: str, operator: Any, monkeypatch: pytest.MonkeyPatch) -> Stage:
    return Stage(world, ns, monkeypatch)


def test_window_example_of_the_page_runs(stage: Stage) -> None:
    example = first_block((ROOT / "docs/sdk/python.md").read_text().partition("## Window")[2], "python")
    window = stage.window("nights")
    stage.semaphore("backups", permits=1)
    window.close()
    with Program(example) as program:
        program.says("waiting for the night")
        wait_for("it waits", lambda: window.waiting == 1)
        window.open()
        program.says("the cleanup starts")
        assert program.line().startswith("the backup starts with token ")
        assert program.end() == ""


def test_invalid_window_is_neither_open_nor_closed(stage: Stage) -> None:
    stage.window("w")
    stage.world.api.patch(stage.ns, "windows", "w", {"spec": {"closed": ["2027-02-29"]}})
    with pytest.raises(kondctl.Refused, match="InvalidSpec.*2027-02-29"):
        kondctl.window("w").is_open()


@pytest.mark.parametrize("kept", [[], ["lease.so"]], ids=["none", "others"])
def test_missing_window_plugin_is_named(stage: Stage, kept: list[str]) -> None:
    plugins = stage.world.dir / "without-window"
    plugins.mkdir(mode=0o755)
    for name in kept:
        shutil.copy(stage.world.plugins / name, plugins)
    stage.monkeypatch.setenv("KONDUCTOR_PLUGIN_DIR", str(plugins))
    nights = kondctl.window("nights")
    for call in (nights.wait, nights.is_open, nights.status, kondctl.all_of(nights, kondctl.lease("l")).acquire):
        with pytest.raises(kondctl.Error, match="there is no kind \"window|lacks the plugin window"):
            call()


@pytest.mark.long
@pytest.mark.parametrize("start", ["nights.wait()", "kondctl.all_of(kondctl.lease('l'), nights).acquire()"], ids=["wait", "all_of"])
def test_program_that_is_frozen_across_a_window_waits_for_the_next(stage: Stage, start: str) -> None:
    """Its kondctl keeps running, and reports the grant in time."""
    window, lease = stage.window("w"), stage.lease("l")
    window.close()
    with Program(f"nights = kondctl.window('w'); {start}; print('started')") as program:
        wait_for("it waits", lambda: window.waiting == 1)
        with frozen(program.pid):
            window.open()
            wait_for("kondctl has all grants", lambda: window.waiting == 0 and lease.holders == ("lease" in start))
            window.close()
            time.sleep(2)
        wait_for("it waits again", lambda: window.waiting == 1)
        assert program.lines.empty()
        window.open()
        program.says("started")
        assert "saw the grant too late" in program.end()


@pytest.mark.long
def test_stored_phase_of_a_window_lets_nothing_start(world: World, ns: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """No operator runs."""
    Stage(world, ns, monkeypatch).window("w")
    world.kubectl("patch", "-n", ns, "windows.sync.konductor.io", "w", "--subresource=status", "--type=merge",
                  "-p", '{"status": {"phase": "Open", "observedGeneration": 1}}')
    with pytest.raises(kondctl.Unreachable):
        kondctl.window("w").is_open()
