"""The scripts of docs/ci.md, with its Role and the signals of the real runners. test_ci_runners.py runs the whole files."""
import contextlib
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml
from harness.ci_jobs import GitHubJob, GitLabJob
from harness.ci_page import (
    GITHUB_ONE,
    GITHUB_SEVERAL,
    GITLAB_ONE,
    GITLAB_SEVERAL,
    PAGE,
    Project,
    file_below,
    pack_release,
)
from harness.command import is_gone
from harness.credentials import until_access, user
from harness.guards import guarded
from harness.typist import commands_below
from harness.world import Operator, World, wait_for

Start = Callable[..., GitHubJob | GitLabJob]


@pytest.fixture(scope="module")
def archive(cluster: World, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    with guarded(cluster):  # as in a new installation
        yield pack_release(tmp_path_factory.mktemp("release") / "konductor.tar.gz")


@pytest.fixture
def project(world: World, ns: str, operator: Operator, archive: Path) -> Project:
    return Project(world, ns, archive)


@pytest.fixture
def start(project: Project) -> Iterator[Start]:
    with contextlib.ExitStack() as stack:
        def start(heading: str, name: str, pipeline: int = 1234) -> GitHubJob | GitLabJob:
            job = (GitHubJob if "GitHub" in heading else GitLabJob)(project, project.add(heading), name, pipeline)
            stack.callback(job.kill)
            return job
        yield start


def succeeds(job: GitHubJob | GitLabJob) -> None:
    assert job.finish() == 0, job.output()


@pytest.mark.parametrize("heading", [GITHUB_ONE, GITHUB_SEVERAL])
def test_github_pastes_no_text_into_a_script(heading: str) -> None:
    jobs = yaml.safe_load(file_below(heading)[1])["jobs"].values()
    assert not [step for job in jobs for step in job["steps"] if "${{" in step.get("run", "")]


@pytest.mark.parametrize(("heading", "signal"), [(GITHUB_ONE, "INT"), (GITLAB_ONE, "TERM")])
def test_a_cancelled_job_leaves_the_queue_or_stops_its_command_and_releases(project: Project, start: Start, heading: str, signal: str) -> None:
    project.flag("deploy.waits")
    working = start(heading, "deploy", 1)
    project.until_runs("deploy")
    waiting = start(heading, "deploy", 2)
    project.until_one_waits()
    waiting.cancel()
    holder, = project.claims()
    assert holder["metadata"]["annotations"]["sync.konductor.io/note"].startswith("https://git")
    working.cancel()
    assert (project.log(), project.claims()) == (["deploy", f"deploy got {signal}"], [])


@pytest.mark.long
@pytest.mark.waits
def test_a_command_that_ignores_github_is_killed_and_its_lock_expires_in_a_minute(project: Project, start: Start) -> None:
    waits, _ = project.flag("deploy.waits"), project.flag("deaf")
    deaf = start(GITHUB_ONE, "deploy", 1)
    project.until_runs("deploy")
    pid = int((project.world.dir / "pid").read_text())
    deaf.cancel()
    wait_for("the command is killed", lambda: is_gone(pid))
    waits.unlink()
    start(GITHUB_ONE, "deploy", 2)
    wait_for("the next job deploys", lambda: project.log().count("deploy") == 2, 65)
    assert project.log() == ["deploy", "deploy got INT", "deploy got TERM", "deploy"]


@pytest.mark.long
@pytest.mark.waits
@pytest.mark.parametrize(("heading", "name"), [(GITHUB_SEVERAL, "plan"), (GITLAB_SEVERAL, "plan"), (GITLAB_ONE, "deploy")])
def test_a_runner_that_dies_while_it_waits_delays_the_next_job_by_a_minute(project: Project, start: Start, heading: str, name: str) -> None:
    project.person("acquire")
    dead = start(heading, name, 1)
    project.until_one_waits()
    dead.kill()
    time.sleep(5)  # a grant in the first seconds of a claim counts as immediate, and needs no confirmation
    project.person("release")
    following = start(heading, name, 2)
    wait_for("the next job has the lock", lambda: following.process.poll() is not None, 75)
    succeeds(following)
    assert project.log() == [name]


@pytest.mark.parametrize(("heading", "holder"), [(GITHUB_SEVERAL, "team/shop/1234"), (GITLAB_SEVERAL, "gitlab-1234")], ids=["GitHub", "GitLab"])
def test_no_pipeline_comes_between_plan_and_apply(project: Project, start: Start, heading: str, holder: str) -> None:
    succeeds(start(heading, "plan"))
    succeeds(start(heading, "plan"))  # a re-run is the same holder
    second = start(heading, "plan", 2)
    wait_for(lambda: f"the waiter names the holder: {second.output()}", lambda: holder in second.output())
    succeeds(start(heading, "apply"))
    succeeds(start(heading, "unlock"))
    succeeds(second)
    assert start(heading, "apply").finish() != 0  # a re-run, with a stale plan
    succeeds(start(heading, "unlock"))
    assert project.log() == ["plan", "plan", "apply", "plan"]
    assert len(project.claims()) == 1


@pytest.mark.parametrize("heading", [GITHUB_SEVERAL, GITLAB_SEVERAL])
def test_a_pipeline_that_is_cancelled_while_it_waits_or_plans_leaves_no_claim(project: Project, start: Start, heading: str) -> None:
    def unlock() -> None:
        if heading == GITHUB_SEVERAL:  # GitLab cancels that job too
            succeeds(start(heading, "unlock"))

    project.person("acquire")
    waiting = start(heading, "plan")
    project.until_one_waits()
    waiting.cancel()
    assert [claim["spec"]["holder"] for claim in project.claims()] == ["a-person"]
    unlock()
    project.person("release")

    project.flag("plan.waits")
    planning = start(heading, "plan")
    planning.reach_last_step()
    project.until_runs("plan")
    planning.cancel()
    unlock()
    assert project.log() == ["plan", "plan got INT" if heading == GITHUB_SEVERAL else "plan got TERM"]
    assert not project.claims()


def test_gitlab_releases_without_the_last_job_unless_the_apply_is_cancelled(project: Project, start: Start) -> None:
    project.flag("apply.fails")
    succeeds(start(GITLAB_SEVERAL, "plan", 1))
    assert start(GITLAB_SEVERAL, "apply", 1).finish() != 0
    assert not project.claims()

    project.flag("apply.waits")
    succeeds(start(GITLAB_SEVERAL, "plan"))
    applying = start(GITLAB_SEVERAL, "apply")
    wait_for("the second apply runs", lambda: project.log().count("apply") == 2)
    applying.cancel()
    status, release = commands_below(PAGE, "Release a lock by hand")
    assert "gitlab-1234" in project.types(status)
    project.types(release)
    assert not project.claims()


def test_an_editor_releases_the_lock_of_a_pipeline(world: World, ns: str, project: Project, start: Start) -> None:
    succeeds(start(GITLAB_SEVERAL, "plan"))
    world.kubectl("create", "rolebinding", "editor", "-n", ns, "--clusterrole=edit", "--user=editor")
    until_access(world, ns, "editor", "act-for-others", "leaserequests.sync.konductor.io")
    editor, (claim,) = user(world, "editor"), (one["metadata"]["name"] for one in project.claims())
    assert claim in world.kondctl("lease", "status", "production", "-n", ns, kubeconfig=editor, check=True).stdout
    world.kondctl("lease", "release", "production", "-n", ns, "--claim", claim, kubeconfig=editor, check=True)
    assert not project.claims()
