"""The commands of docs/kinds/window.md, as printed."""
import shlex

import yaml
from harness.client import kondctl
from harness.pages import first_block
from harness.world import ROOT

PAGE = (ROOT / "docs/kinds/window.md").read_text()


def test_the_window_of_the_page_opens_and_closes_by_hand(world, operator, ns):
    def run_from_page(start, expect=0):
        [line] = [line for line in PAGE.splitlines() if line.startswith(f"$ kondctl window {start} ")]
        words = shlex.split(line.partition(" && ")[0])[2:]
        done = kondctl(world, ns, *words, expect=expect)
        return done.stdout + done.stderr

    assert "may be open at once" in run_from_page("pass", expect=4)
    assert "it is " in run_from_page("create")
    world.api.create(ns, "windows", yaml.safe_load(first_block(PAGE, "yaml")))
    run_from_page("close")
    assert "until somebody removes its override" in run_from_page("pass", expect=3)
    assert "wait without a claim" in kondctl(world, ns, "window", "status", "nights").stdout
    assert "the earlier `close` applies again" in run_from_page("open")
    run_from_page("pass")
    run_from_page("resume")
    assert "override" not in world.api.get(ns, "windows", "nights")["spec"]
