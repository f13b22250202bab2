"""The fixtures of tests/frameworks. A framework is installed when the first test asks for it."""
import pytest
from frameworks.install import install_argo, install_tekton
from frameworks.programs import TOOLS, folder_of
from frameworks.runs import Runs
from harness.credentials import until_access, user
from harness.jobs import job, owned
from harness.kinds import semaphore
from harness.world import BUILD, wait_for

WORKLOADS = ("--workloads", "pipelinerun,taskrun,workflow")


def pytest_collection_finish(session):
    """Builds tools/NAME if a test takes the fixture NAME: before the cluster starts, and where the user sees it."""
    for folder in sorted(TOOLS.iterdir()):
        if not session.config.option.collectonly and any(folder.name in item.fixturenames for item in session.items):
            folder_of(folder.name)


@pytest.fixture(scope="session")
def tekton(cluster):
    cluster.new_dir()
    install_tekton(cluster)


@pytest.fixture(scope="session")
def argo(cluster):
    """It reacts to a change after 2 s, and not after its default of 10 s."""
    cluster.new_dir()
    install_argo(cluster, env={"DEFAULT_REQUEUE_TIME": "2s"})


@pytest.fixture(scope="session")
def role(cluster):
    """The role of `konductor jobs` and its admission policies. Gives the name of a user who has this role alone."""
    printed = cluster.run(str(BUILD / "bin/konductor"), "manifests", "--jobs", "role", *WORKLOADS, "--plugin-dir", str(cluster.plugins)).stdout
    cluster.kubectl("apply", "--server-side", "-f", "-", input=printed)
    cluster.kubectl("delete", "clusterrolebinding", "jobs", "--ignore-not-found")  # the second try of a test runs this again
    cluster.kubectl("create", "clusterrolebinding", "jobs", "--clusterrole=konductor-jobs", "--user=jobs")
    until_access(cluster, "default", "jobs", "list", "pods")
    path = f"{cluster.api.path('default', 'jobs')}?dryRun=All"
    wait_for("the policies are applied", lambda: cluster.api.request("POST", path, owned(job("early", suspend=False)), expect_ok=False)[0] == 403)
    return "jobs"


@pytest.fixture
def konductor_jobs(world, role):
    """The process. A test may kill and start it."""
    with world.operator("jobs", *WORKLOADS, kubeconfig=user(world, role), log_name="jobs.log") as program:
        yield program


@pytest.fixture
def runs(world, konductor_jobs):
    """A namespace with the Semaphore q of one permit. Its Pods have no rights to Konductor."""
    with world.namespace(users=False) as ns:
        world.api.create(ns, "semaphores", semaphore("q", 1))
        yield Runs(world, ns)
