"""Charts that have a waiting Job, with Helm 3 and Helm 4. The Jobs are those of docs/gitops.md."""
from __future__ import annotations

import concurrent.futures
import json
import re
import subprocess
from collections.abc import Callable

import pytest
from harness.helm import Helm, helms
from harness.jobs import Jobs, job, starting_jobs
from harness.kinds import semaphore
from harness.pipelines import fail, failure, plain, until_reason
from harness.pods import pod_exists
from harness.world import ROOT, World, wait_for

REVISION = "{{ .Release.Revision }}"


def documented(words: str) -> str:
    """The Job of the manual that has these words, with a Pod template."""
    text, = (one for one in re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/gitops.md").read_text(), re.DOTALL)
             if "kind: Job\n" in one and words in one)
    return text.replace("…", json.dumps(job("any")["spec"]["template"]))


class Release:
    """A chart with one Job, in a namespace of its own. Semaphore `database` has no permit at first."""

    def __init__(self, helm: Helm, ns: str) -> None:
        self.helm, self.api, self.ns, self.jobs = helm, helm.world.api, ns, Jobs(helm.world, ns)
        self.chart = helm.world.dir / f"chart-{ns}"
        (self.chart / "templates").mkdir(parents=True)
        (self.chart / "Chart.yaml").write_text(json.dumps({"apiVersion": "v2", "name": "app", "version": "1.0.0"}))
        (self.chart / "templates/app.yaml").write_text(json.dumps({
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "app"}, "data": {"revision": REVISION}}))
        pod_exists(helm.world, ns)
        self.api.create(ns, "semaphores", semaphore("database", 0))

    def has(self, template: str) -> None:
        (self.chart / "templates/job.yaml").write_text(template)

    def allow(self, permits: int) -> None:
        self.api.patch(self.ns, "semaphores", "database", {"spec": {"permits": permits}})

    def upgrade(self, timeout: str = "40s", check: bool = True) -> subprocess.CompletedProcess:
        return self.helm("upgrade", "--install", "app", str(self.chart), "--namespace", self.ns, f"--timeout={timeout}",
                         kubeconfig=str(self.helm.world.kubeconfig), check=check)

    def upgrade_during(self, happen: Callable[[], None], check: bool = True) -> subprocess.CompletedProcess:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            upgrade = pool.submit(self.upgrade, check=check)
            happen()
            return upgrade.result()

    def revisions(self) -> list[str]:
        """The one that is rolled out, if any."""
        return [one["data"]["revision"] for one in self.api.list(self.ns, "configmaps") if one["metadata"]["name"] == "app"]

    def uids(self) -> dict[str, str]:
        return {one["metadata"]["name"]: one["metadata"]["uid"] for one in self.api.list(self.ns, "jobs")}

    def until_waits(self, name: str, former: str = "") -> None:
        wait_for(f"there is a new job {name}", lambda: self.uids().get(name, former) != former)
        until_reason(self.jobs, name, "Waiting")

    def complete(self, name: str) -> None:
        self.jobs.succeed(name)
        wait_for(f"job {name} is complete", lambda: self.api.get(self.ns, "jobs", name)["status"].get("completionTime"))


def with_both_helms(world: World, story: Callable[[Release], None]) -> None:
    def run(helm: Helm) -> None:
        with world.namespace() as ns:
            try:
                story(Release(helm, ns))
            except AssertionError as error:
                raise AssertionError(f"Helm {helm.version}: {error}") from error

    programs = helms(world)
    with starting_jobs(world), concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(run, programs))


@pytest.mark.long
def test_a_job_named_by_the_revision_is_upgraded_while_it_waits_runs_and_after_its_end(world: World) -> None:
    def story(release: Release) -> None:
        jobs = release.jobs
        release.has(documented(REVISION))
        for name in ("export-1", "export-2"):
            release.upgrade()
            release.until_waits(name)
        release.allow(1)
        former = jobs.pod("export-2")
        release.upgrade()
        release.until_waits("export-3")
        assert ({*release.uids()}, jobs.running()) == ({"export-3"}, {"export-2"})
        jobs.end(former)
        release.allow(2)  # a Job that was deleted right after its start keeps its permit for ten seconds
        release.complete("export-3")
        release.upgrade()
        jobs.pod("export-4")

        # The same name again is what the manual warns of.
        release.has(documented(REVISION).replace(REVISION, "4"))
        said = release.upgrade(check=False).stderr
        assert {3: "this Job is running", 4: ".spec.suspend"}[release.helm.version] in said, said
        release.complete("export-4")
        done = release.upgrade(check=False)
        assert done.returncode == 0 if release.helm.version == 3 else ".spec.suspend" in done.stderr, done.stderr

    with_both_helms(world, story)


@pytest.mark.long
def test_helm_waits_for_a_hook_and_replaces_one_that_waits_runs_or_has_ended(world: World) -> None:
    def story(release: Release) -> None:
        def upgrade_replaces_the_hook(meanwhile: Callable[[], None]) -> None:
            former, before = release.uids()["migrate"], release.revisions()

            def happen() -> None:
                release.until_waits("migrate", former)
                meanwhile()
                jobs.pod("migrate")
                conditions = lambda: release.api.get(jobs.ns, "jobs", "migrate")["status"].get("conditions", [])
                wait_for("it is resumed", lambda: [one["status"] for one in conditions()] == ["False"])
                assert release.revisions() == before, "the rollout went on during the migration"
                jobs.succeed("migrate")

            release.upgrade_during(happen)
            assert release.revisions() != before

        def helm_gives_up() -> None:
            before = release.revisions()
            assert release.upgrade(timeout="3s", check=False).returncode != 0
            assert release.revisions() == before

        jobs = release.jobs
        release.has(documented("helm.sh/hook"))
        helm_gives_up()
        release.until_waits("migrate")
        upgrade_replaces_the_hook(lambda: release.allow(1))

        helm_gives_up()  # it has replaced a complete Job, and the new one runs for too long
        running = jobs.pod("migrate")
        upgrade_replaces_the_hook(lambda: (jobs.end(running), release.allow(2)))
        assert release.revisions() == ["4"]

    with_both_helms(world, story)


def test_a_hook_ends_when_the_job_before_it_fails(world: World) -> None:
    def story(release: Release) -> None:
        def load_fails() -> None:
            release.until_waits("migrate")
            fail(release.jobs, "load")

        release.allow(1)
        release.jobs.create(plain("load"))
        release.has(documented("helm.sh/hook").replace("annotations:\n", "annotations:\n    sync.konductor.io/after: job/load\n"))
        done = release.upgrade_during(load_fails, check=False)
        assert done.returncode != 0 and {3: "DependencyFailed", 4: "Job Failed"}[release.helm.version] in done.stderr, done.stderr
        assert failure(release.jobs, "migrate")["reason"] == "DependencyFailed"
        assert (release.revisions(), release.jobs.running()) == ([], set())

    with_both_helms(world, story)
