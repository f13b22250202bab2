"""The files of docs/ci.md under act and gitlab-ci-local, without containers.

`make verify T=ci-runners` installs these tools and runs the tests. test_ci_page.py has quick stand-ins.
At each start act opens a socket to a public address to learn its own, and has no flag against that. So the tools get a network that has only loopback.
"""
import contextlib
import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from frameworks.argocd_site import RELAY, private_network
from harness.ci_page import (
    GITHUB_ONE,
    GITHUB_SEVERAL,
    GITLAB_ONE,
    GITLAB_SEVERAL,
    Project,
    pack_release,
)
from harness.world import BUILD, ROOT, Operator, World

pytestmark = [pytest.mark.long, pytest.mark.root]

GITLAB_CI_LOCAL = "gitlab-ci-local@4.75.1"
PATIENCE = 180  # seconds for a pipeline
Start = Callable[[str], subprocess.Popen]


@pytest.fixture(scope="module")
def tools(tmp_path_factory: pytest.TempPathFactory) -> str:
    """A PATH with the tools, and without kondctl."""
    installed = subprocess.run([ROOT / "packaging/setup", "--path", "ci-runners"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    folder = tmp_path_factory.mktemp("npm")
    subprocess.run(["npm", "install", "--prefix", folder, "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier",
                    GITLAB_CI_LOCAL], check=True, env={**os.environ, "PATH": f"{installed}/bin:{os.environ['PATH']}"})
    return f"{installed}/bin:{folder}/node_modules/.bin:{os.defpath}"


@pytest.fixture
def project(world: World, ns: str, operator: Operator) -> Project:
    project = Project(world, ns, pack_release(world.dir / "konductor.tar.gz"))
    project.types(f"kubectl --kubeconfig {project.kubeconfig} config set-cluster lock --server https://127.0.0.1:{RELAY} "
                  f"--tls-server-name {world.api.host.hostname}")
    return project


def act(project: Project, file: Path) -> tuple[list[str], dict[str, str]]:
    """Without a GITHUB_TOKEN act would ask `gh` for one, and without DOCKER_HOST it would look for the machine's Docker."""
    command = ["act", "push", "--workflows", str(file), "--platform", "ubuntu-latest=-self-hosted", "--no-cache-server", "--action-offline-mode",
               "--secret", "GITHUB_TOKEN=unused", "--secret", "LOCK_KUBECONFIG", "--env", "GITHUB_REPOSITORY=team/shop",
               *(f"--var={name}={value}" for name, value in project.variables.items())]
    return command, {"ACT_DISABLE_VERSION_CHECK": "1", "DOCKER_HOST": f"unix://{project.world.dir}/no-docker", "LOCK_KUBECONFIG": project.kubeconfig.read_text()}


def gitlab_ci_local(project: Project, file: Path, tools: str) -> tuple[list[str], dict[str, str]]:
    command = ["gitlab-ci-local", "--force-shell-executor", "--variable", f"LOCK_KUBECONFIG={project.kubeconfig}"]
    if "when: manual" in file.read_text():
        command += ["--manual", "apply"]
    return command, {"PATH": f"{BUILD}/bin:{tools}", "KONDUCTOR_PLUGIN_DIR": str(project.world.plugins)}


@pytest.fixture
def start(world: World, project: Project, tools: str) -> Iterator[Start]:
    """A function that commits the file below a heading, and starts its pipeline."""
    def stop(pipeline: subprocess.Popen) -> None:
        if pipeline.poll() is None:
            os.killpg(pipeline.pid, signal.SIGKILL)
            pipeline.wait()

    def start(heading: str) -> subprocess.Popen:
        file = project.add(heading)
        home = {"HOME": str(world.dir), "PATH": tools, "GIT_CONFIG_NOSYSTEM": "true"}
        subprocess.run(["sh", "-ec", ("git init -q -b main; git config user.name Tester; git config user.email tester@example.com; "
                                      "git remote add origin https://git.example.com/team/shop.git; git add .; git commit -qm Deploy")],
                       cwd=project.repository, env=home, check=True)
        command, environment = act(project, file) if "GitHub" in heading else gitlab_ci_local(project, file, tools)
        pipeline = inside(lambda: subprocess.Popen(command, cwd=project.repository, env=home | environment, stdin=subprocess.DEVNULL, start_new_session=True))
        stack.callback(stop, pipeline)
        return pipeline

    with private_network(world) as inside, contextlib.ExitStack() as stack:
        yield start


@pytest.mark.parametrize("heading", [GITHUB_ONE, GITHUB_SEVERAL])
def test_actionlint_accepts_the_workflow(world: World, project: Project, tools: str, heading: str) -> None:
    linted = world.run("actionlint", str(project.add(heading)), env={"PATH": tools}, check=False)
    assert linted.returncode == 0, linted.stdout + linted.stderr


@pytest.mark.parametrize(("heading", "programs"), [(GITHUB_ONE, ["deploy"]), (GITHUB_SEVERAL, ["plan", "apply"]),
                                                   (GITLAB_ONE, ["deploy"]), (GITLAB_SEVERAL, ["plan", "apply"])])
def test_a_pipeline_waits_for_the_lock_and_holds_it_to_its_end(project: Project, start: Start, heading: str, programs: list[str]) -> None:
    project.person("acquire")
    waits = project.flag(f"{programs[-1]}.waits")
    pipeline = start(heading)
    project.until_one_waits()
    assert not project.log()
    project.person("release")
    project.until_runs(programs[-1])
    assert [claim["status"]["phase"] for claim in project.claims()] == ["Granted"]
    waits.unlink()
    assert pipeline.wait(PATIENCE) == 0
    assert (project.log(), project.claims()) == (programs, [])


@pytest.mark.parametrize("heading", [GITHUB_SEVERAL, GITLAB_SEVERAL])
def test_a_failed_plan_is_not_applied_and_releases_the_lock(project: Project, start: Start, heading: str) -> None:
    project.flag("plan.fails")
    assert start(heading).wait(PATIENCE) != 0
    assert (project.log(), project.claims()) == (["plan"], [])
