"""The commands of the tour and of the README's table, as they stand. tests/e2e/test_documents.py also types those that build and install."""
import os
import re
from collections.abc import Iterator

import pytest
from harness.jobs import Jobs, job
from harness.pages import steps_of
from harness.terminal import Terminal, terminal
from harness.world import ROOT, Operator, World

pytestmark = pytest.mark.main

OBJECTS = ("semaphore create api-quota --permits 2", "lease create db-migration", "semaphore create sync --permits 2 --per-key 1",
           "rwlock create data", "once create schema", "pool create accounts --item one", "ratelimit create llm --limit 60 --per 1m",
           "barrier create all-loaded --expected 1")


@pytest.fixture
def shell(world: World, ns: str, operator: Operator) -> Iterator[Terminal]:
    kubeconfig = world.dir / "kubeconfig"
    kubeconfig.write_text(world.kubectl("config", "view", "--raw").stdout)
    world.run("kubectl", "--kubeconfig", str(kubeconfig), "config", "set-context", "--current", f"--namespace={ns}")
    # Another test may have left a leader's Lease in konductor-system. The demo's cluster has none.
    environment = {**os.environ, "KUBECONFIG": str(kubeconfig), "KONDUCTOR_PLUGIN_DIR": str(world.plugins), "KONDUCTOR_OPERATOR_NAMESPACE": ns}
    with terminal(world.dir, environment, world.dir / "screen", namespace=ns) as opened:
        yield opened


def test_the_tour_prints_what_it_shows(shell: Terminal) -> None:
    steps = [(command, output) for command, output in steps_of((ROOT / "docs/start/tour.md").read_text()) if output is not None]
    assert steps
    for command, output in [*steps, ("wait", "")]:
        shell.types(command, output)


def test_each_command_in_the_table_of_kinds_runs_its_program(world: World, ns: str, shell: Terminal) -> None:
    rows = re.findall(r"\| `(kondctl .* \./(\w+))` \|$", (ROOT / "README.md").read_text(), re.MULTILINE)
    assert len(rows) == len(OBJECTS) + 1  # the Gate's row needs only a Job
    for arguments in OBJECTS:
        shell.types(f"kondctl {arguments}", None)
    jobs = Jobs(world, ns)
    jobs.create(job("load", {}, suspend=False))
    jobs.succeed("load")
    for command, program in rows:
        (world.dir / program).write_text("#!/bin/sh\n: >ran\n")
        (world.dir / program).chmod(0o755)
        shell.types(f"{command} && rm ran", None)
