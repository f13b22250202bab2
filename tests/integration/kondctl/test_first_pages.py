"""The quick start, the tour, the recipes and the README's table, as they stand. tests/e2e/test_documents.py also builds and installs."""
import contextlib
import os
import re
import time
from collections.abc import Iterator

import pytest
import yaml
from harness.jobs import Jobs, job, policies
from harness.pages import commands_of, steps_of
from harness.pods import pod_exists
from harness.slowness import in_time
from harness.terminal import Terminal, terminal
from harness.world import ROOT, Operator, World, wait_for

pytestmark = pytest.mark.main

OBJECTS = ("window create nights", "semaphore create api-quota --permits 2", "lease create db-migration", "semaphore create sync --permits 2 --per-key 1",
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


@contextlib.contextmanager
def ready_for_jobs(world: World, ns: str) -> Iterator[None]:
    (world.dir / "docs").symlink_to(ROOT / "docs")
    pod_exists(world, ns)
    with policies(world), world.operator("jobs", log_name="jobs.log"):
        dry_run = ("create", "--dry-run=server", "-n", ns, "-f", str(ROOT / "docs/examples/quick-start.yaml"))
        wait_for("kubectl no longer warns that konductor jobs is missing", lambda: not world.kubectl(*dry_run).stderr)
        yield


def quick_start(heading: str) -> str:
    section, = (one for one in (ROOT / "docs/quick-start.md").read_text().split("\n## ") if one.startswith(heading))
    return section


def write_program(world: World, name: str, script: str) -> None:
    (world.dir / name).write_text(f"#!/bin/sh\n{script}\n")
    (world.dir / name).chmod(0o755)


def recipe(heading: str, page: str = "commands.md") -> list[str]:
    section, = (one for one in (ROOT / "docs" / page).read_text().split("\n## ") if one.startswith(heading))
    return commands_of(section)


def test_the_first_pages_install_in_one_way_that_has_all_three_programs(world: World) -> None:
    pages = [(ROOT / page).read_text() for page in ("README.md", "docs/quick-start.md", "docs/install.md")]
    overlay, = {re.search(r"kubectl apply --server-side -k (\S+)", page)[1] for page in pages}
    installed = yaml.load_all(world.kubectl("kustomize", str(ROOT / overlay)).stdout, yaml.CBaseLoader)
    assert {one["metadata"]["name"] for one in installed if one["kind"] == "Deployment"} == {"konductor", "konductor-jobs", "konductor-pods"}


def test_the_quick_start_prints_what_it_shows(world: World, ns: str, shell: Terminal) -> None:
    jobs = Jobs(world, ns)
    *first_steps, wait, clean_up = steps_of(quick_start("Let three Jobs take turns"))
    with ready_for_jobs(world, ns):
        for command, output in first_steps:  # any of the Jobs can be the first
            shell.types(f"{command} | sed 's/export-[123]/export/'", re.sub("export-[123]", "export", output))
        for _ in range(3):
            only, = wait_for("the next Job has a Pod", jobs.pods)
            jobs.end(only)
        shell.types(*wait)
        shell.types(*clean_up)


def test_the_tour_prints_what_it_shows(world: World, ns: str, shell: Terminal) -> None:
    steps = [(command, output) for command, output in steps_of(quick_start("Try kondctl")) if output is not None]
    assert steps
    with ready_for_jobs(world, ns):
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
        write_program(world, program, ": >ran")
        shell.types(f"{command} && rm ran", None)


def test_recipe_runs_a_scheduled_task_once_a_day_and_retries_a_failure(world: World, shell: Terminal) -> None:
    create, task = recipe("Run a scheduled task")
    write_program(world, "report", 'echo "$DAY" >>runs; exit "${CODE:-0}"')
    shell.types(create, None)
    shell.types('date() { command date --date="$DAY" "$@"; }; export DAY=2030-05-01', None)
    shell.types(f"{task} & {task} & wait; {task}", None)  # the third replica is late
    assert shell.exit_code(f"DAY=2030-05-02; CODE=9 {task}") == 9
    shell.types(f"{task} && {task}", None)
    assert (world.dir / "runs").read_text().split() == ["2030-05-01", "2030-05-02", "2030-05-02"]


def test_recipe_locks_each_name_by_itself(world: World, ns: str, shell: Terminal) -> None:
    create, deploy = recipe("Lock by name")
    write_program(world, "deploy", 'echo "$BRANCH" >>runs; [ -z "$UNTIL" ] || cat "$UNTIL"')
    shell.types(f"{create} && mkfifo end && export BRANCH=main", None)
    shell.types(f"UNTIL=end {deploy} &", None)
    wait_for("the first deployment runs", (world.dir / "runs").exists)
    shell.types(f"{deploy} &", None)
    wait_for("the second one waits", lambda: world.api.get(ns, "semaphores", "locks")["status"].get("waiting") == 1)
    shell.types(f"BRANCH=fix; {deploy} && : >end && wait", None)
    assert (world.dir / "runs").read_text().split() == ["main", "fix", "main"]


def test_recipe_lets_no_pipeline_between_plan_and_apply(world: World, ns: str, shell: Terminal) -> None:
    create, plan, apply, release = recipe("Hold one lock", "ci.md")
    for program in ("plan", "apply"):
        write_program(world, program, f'echo "{program}-$PIPELINE_ID" >>runs')
    shell.types(f"{create} && export PIPELINE_ID=1 PIPELINE_URL=https://ci.example.com/1 && {plan}", None)
    claim, = world.api.list(ns, "leaserequests")
    assert claim["metadata"]["annotations"]["sync.konductor.io/note"] == "https://ci.example.com/1"
    shell.types(f"PIPELINE_ID=never-acquired; {release}", None)
    shell.types(f"PIPELINE_ID=2; {plan} &", None)
    wait_for("the second pipeline waits", lambda: world.api.get(ns, "leases", "production")["status"].get("waiting") == 1)
    shell.types(f"PIPELINE_ID=1; {apply} && {release} && wait", None)

    shell.types(f"PIPELINE_ID=2; {release} && kondctl lease set production --ttl 2s", None)
    shell.types(f"PIPELINE_ID=3; {plan} && PIPELINE_ID=4 && {plan}", None)  # the lock of pipeline 3 has to expire
    assert shell.exit_code(f"PIPELINE_ID=3; {apply}") != 0
    assert (world.dir / "runs").read_text().split() == ["plan-1", "apply-1", "plan-2", "plan-3", "plan-4"]


@pytest.mark.long
@pytest.mark.waits
@pytest.mark.parametrize("killed", [1, 2])
def test_recipe_loses_at_most_a_minute_for_each_killed_waiter(world: World, ns: str, shell: Terminal, killed: int) -> None:
    create, plan, apply, release = recipe("Hold one lock", "ci.md")
    for program in ("plan", "apply"):
        write_program(world, program, f'echo "{program}-$PIPELINE_ID" >>runs')

    def queues(pipeline: str, place: int) -> None:
        shell.types(f"PIPELINE_ID={pipeline}; {plan} &", None)
        wait_for(f"pipeline {pipeline} waits", lambda: world.api.get(ns, "leases", "production")["status"].get("waiting") == place)

    shell.types(f"{create} && export PIPELINE_ID=first PIPELINE_URL=https://ci.example.com && {plan} && set -m", None)
    for place in range(1, killed + 1):
        queues(f"killed-{place}", place)
        assert shell.exit_code("kill -KILL -- -$!; wait $!") == 137
    queues("next", killed + 1)
    time.sleep(5)  # a grant in the first seconds of a claim counts as immediate, and needs no confirmation
    assert world.api.get(ns, "leases", "production")["status"]["waiting"] == killed + 1
    shell.types(f"PIPELINE_ID=first; {apply} && {release}", None)
    released = time.monotonic()
    wait_for("the next pipeline plans", lambda: "plan-next" in (world.dir / "runs").read_text(), 60 * killed + 30)
    took = time.monotonic() - released
    print(f"      behind {killed} killed waiters the next pipeline waited {took:.0f} s")
    in_time(took < 60 * killed, took)
    shell.types(f"PIPELINE_ID=next; {apply} && {release}", None)
    assert (world.dir / "runs").read_text().split() == ["plan-first", "apply-first", "plan-next", "apply-next"]
