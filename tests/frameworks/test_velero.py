"""The real Velero backs up one control plane and restores it into another, by the commands of docs/backup.md."""
import contextlib
import os

import pytest
import stores
from frameworks import on_host, spark_operator
from frameworks.on_host import apply, free_port, process, until, until_established
from frameworks.programs import folder_of, source_of
from frameworks.runs import job_set, manifest_of
from frameworks.trainer_controller import apply_runtime, running_trainer
from harness import restored_work
from harness.administrator import Administrator
from harness.jobs import LABEL
from harness.kinds import semaphore
from harness.pods import pod_exists
from harness.transitions import watched
from harness.typist import commands_below
from harness.velero import SHIPPED
from harness.workloads import merged
from harness.world import BUILD, POOL, ROOT, World, wait_for

NS = "team"
BACK_UP, RESTORE = (commands_below("backup.md", heading) for heading in ("Back up with Velero", "Restore with Velero"))


@pytest.fixture
def velero(world):
    """The address of an empty S3 store with the bucket `backups`."""
    address, log = f"127.0.0.1:{free_port()}", world.dir / "s3.log"
    with process([folder_of("velero") / "gofakes3", "-host", address, "-backend", "memory", "-initialbucket", "backups"], log, {}) as store:
        until(store, log, "the S3 store listens", lambda: "using port" in log.read_text())
        yield f"http://{address}"


def namesake(kind):
    """Another project's type. Its group sorts before Konductor's, so the short name means this type."""
    plural, group = f"{kind.lower()}s", "other.example.com"
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.{group}"},
            "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": [version]}}


@contextlib.contextmanager
def velero_server(administrator, store):
    """It runs as a process of this machine. The administrator gets the command `velero`."""
    world, home, programs = administrator.world, administrator.home, folder_of("velero")
    crds = source_of("velero", "github.com/vmware-tanzu/velero") / "config/crd"
    administrator.types("kubectl create namespace velero", f"kubectl create -f {crds}/v1/bases -f {crds}/v2alpha1/bases")
    administrator.types("kubectl -n velero create deployment velero --image=none --replicas=0")  # a restore reads the name of its image
    until_established(world)
    # Without the phase, the server would first look for backups after a minute.
    apply(world, [{"apiVersion": "velero.io/v1", "kind": "BackupStorageLocation", "metadata": {"name": "default", "namespace": "velero"},
                   "status": {"phase": "Available"},
                   "spec": {"provider": "aws", "default": True, "objectStorage": {"bucket": "backups"},
                            "config": {"region": "test", "s3Url": store, "s3ForcePathStyle": "true", "checksumAlgorithm": ""}}}])
    (home / "plugins").mkdir()
    (home / "plugins/velero-plugin-for-aws").symlink_to(programs / "velero-plugin-for-aws")
    (home / "velero").symlink_to(programs / "velero")
    environment = {"KUBECONFIG": str(world.kubeconfig), "HOME": str(home), "VELERO_NAMESPACE": "velero", "AWS_EC2_METADATA_DISABLED": "true",
                   **dict.fromkeys(("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"), "test"),
                   "AWS_CONFIG_FILE": os.devnull, "TMPDIR": str(home)}
    command = [programs / "velero", "server", "--plugin-dir", home / "plugins", "--metrics-address=127.0.0.1:0", "--profiler-address=",
               "--backup-sync-period=2s"]
    log = world.dir / "velero.log"
    with process(command, log, environment) as server:
        until(server, log, "Velero has started", lambda: "Server starting" in log.read_text())
        yield


@contextlib.contextmanager
def control_plane(world, name):
    """Konductor is installed in it, beside a project that has Gates and Pools too. Gives its administrator, and the kubeconfig of `konductor pods`."""
    cluster = World(world.dir / name)
    cluster.dir.mkdir(mode=0o700)
    cluster.plugins = world.plugins
    with world.another_cluster(cluster.cluster_dir, "--store", stores.ETCD, timeout=180):
        cluster.attach().apply_manifests()
        cluster.wait_until_served()
        apply(cluster, [namesake("Gate"), namesake("Pool")])
        administrator = Administrator(cluster, with_helm=False)
        with restored_work.installed(cluster) as pods_kubeconfig:
            yield administrator, pods_kubeconfig


def follow(administrator, commands):
    for command in commands:
        printed = administrator.types(command.replace("BACKUP", "nightly").replace("10m", "6s"))
        if command.startswith("velero"):
            assert "completed with status: Completed" in printed, printed + errors(administrator.world)


def errors(world):
    return "\n".join(line for line in (world.dir / "velero.log").read_text().splitlines() if "level=error" in line)[-4000:]


def grow_older(world, writes):
    """Tokens are made from resourceVersions. Those of the new cluster must be lower, or they would grow by themselves."""
    list(POOL.map(lambda number: world.api.patch("", "namespaces", NS, {"metadata": {"labels": {"write": str(number)}}}), range(writes)))


def test_limits_successes_and_tokens_survive_the_move_to_a_new_cluster(world, velero):
    with control_plane(world, "old") as (administrator, pods_kubeconfig), velero_server(administrator, velero):
        administrator.types(f"kubectl create namespace {NS}")
        grow_older(administrator.world, 2000)
        with restored_work.running(administrator.world, NS, pods_kubeconfig) as token:
            follow(administrator, BACK_UP)

    with (control_plane(world, "new") as (administrator, pods_kubeconfig), velero_server(administrator, velero),
          restored_work.controllers(administrator.world, pods_kubeconfig)):
        wait_for("Velero has found the backup", lambda: administrator.world.kubectl("get", "-n", "velero", "backups.velero.io", "-o", "name").stdout, 120, 1)
        follow(administrator, RESTORE)
        restored_work.check(administrator, NS, token)
        assert any(one["reason"] == "LedgerRebased" and one["involvedObject"]["kind"] == "Pool" for one in administrator.world.api.list(NS, "events"))


def test_a_deleted_namespace_comes_back_also_if_the_restore_is_repeated(world, velero):
    with control_plane(world, "same") as (administrator, pods_kubeconfig), velero_server(administrator, velero):
        administrator.types(f"kubectl create namespace {NS}")
        with restored_work.running(administrator.world, NS, pods_kubeconfig) as token:
            follow(administrator, [f"{command} --include-namespaces {NS}" for command in BACK_UP])
        administrator.types(f"kubectl -n {NS} delete jobs,deployments,pods --all --force", f"kubectl delete namespace {NS} --timeout=120s")
        with restored_work.controllers(administrator.world, pods_kubeconfig):
            follow(administrator, RESTORE)
            remove_flag = commands_below("backup.md", "Restore etcd")[-1]
            follow(administrator, [remove_flag, *RESTORE[next(at for at, command in enumerate(RESTORE) if command.startswith("flag=")):]])
            restored_work.check(administrator, NS, token)


class Batch(spark_operator.Applications):
    """JobSets, TrainJobs and SparkApplications under the Semaphore q. The test plays the kubelet."""

    def describe(self):
        return self.world.kubectl("-n", self.ns, "get", "trainjobs,jobsets,sparkapplications,jobs,pods,permits,events", check=False).stdout[-9000:]

    def add(self, body, name):
        body = merged(body, {"metadata": {"name": name, "labels": {LABEL: "q"}, "annotations": None}})
        self.until(f"{name} can be created", lambda: self.api.request("POST", f"{self.collection(body)}?dryRun=All", body, expect_ok=False)[0] == 201)
        return self.create(body)[0]

    def working(self):
        return [one for one in self.api.list(self.ns, "pods") if one["status"]["phase"] == "Pending"]

    def until_it_works(self, name):
        """Returns its Pods, which are the only ones."""
        wanted = 1 if self.kinds[name] == "JobSet" else 2
        pods = self.until(f"{name} has its Pods", lambda: len(found := self.working()) >= wanted and found)
        assert {workload_of(one) for one in pods} == {name}
        return pods

    def work(self, name, phase="Succeeded"):
        for one in self.until_it_works(name):
            self.api.request("PATCH", f"{self.api.path(self.ns, 'pods', one['metadata']['name'])}/status", {"status": {"phase": phase}},
                             "application/merge-patch+json", expect_ok=False)
        self.until(f"{name} has finished", lambda: self.outcome(name))

    def outcome(self, name):
        found = self.get(name)
        ends = [end for end in ("Complete", "Completed", "Failed") if on_host.has_condition(found, end) or self.state(name) == end.upper()]
        return ends[0] if ends else ""


def workload_of(pod):
    labels = pod["metadata"]["labels"]
    return labels.get(spark_operator.APP_NAME) or labels["jobset.sigs.k8s.io/jobset-name"]


def test_waiting_batch_work_starts_with_its_permit_and_finished_work_stays_finished(world, velero):
    flags = ("--workloads", "sparkapplication,trainjob")
    bodies = {"set": job_set("", "true"), "train": manifest_of("others.md", "### TrainJob")[0], "spark": manifest_of("others.md", "## Spark")[1]}
    with (control_plane(world, "batch") as (administrator, _), on_host.jobset(cluster := administrator.world), running_trainer(cluster),
          contextlib.ExitStack() as servers):
        printing = f"{BUILD}/bin/konductor manifests --plugin-dir {cluster.plugins} {' '.join(flags)} --jobs"
        rules = administrator.home / "modifiers.yaml"
        administrator.types(f"kubectl create namespace {NS}", f"{printing} workloads | kubectl apply --server-side -f -", f"{printing} velero >{rules}")
        with spark_operator.controller(cluster) as home, cluster.operator(), cluster.operator("jobs", *flags, log_name="jobs.log"):
            servers.enter_context(velero_server(administrator, velero))  # it would find later CRDs only after five minutes
            pod_exists(cluster, NS)
            batch = Batch(cluster, NS, home)
            apply_runtime(batch)
            cluster.api.create(NS, "semaphores", semaphore("q", 1))
            for kind, body in bodies.items():
                batch.work(batch.add(body, f"{kind}-done"))
                batch.work(batch.add(body, f"{kind}-failed"), "Failed")
            finished = {name: batch.outcome(name) for name in batch.paths}
            assert sum(end == "Failed" for end in finished.values()) == 3
            batch.until_no_permit_is_left()
            cluster.api.patch(NS, "semaphores", "q", {"spec": {"permits": 3}})
            unfinished = {batch.add(body, f"{kind}-runs") for kind, body in bodies.items()}
            batch.until("three workloads run", lambda: {workload_of(one) for one in batch.working()} == unfinished)
            cluster.api.patch(NS, "semaphores", "q", {"spec": {"permits": 1}})
            for kind, body in bodies.items():
                unfinished.add(name := batch.add(body, f"{kind}-waits"))
                batch.until_waiting(name)
            follow(administrator, [f"{command} --include-namespaces {NS}" for command in BACK_UP])
        administrator.types(f"kubectl delete namespace {NS} --timeout=120s")

        # As the page says, the Spark Operator and `konductor jobs` are stopped meanwhile.
        with watched(cluster, NS, "pods") as pods:
            follow(administrator, [command.replace(str(SHIPPED.relative_to(ROOT)), str(rules)) for command in RESTORE])
            assert {name: batch.outcome(name) for name in finished} == finished
            pods.catch_up()
            assert not pods.events, "no operator has granted a permit yet"
            operator = administrator.operator()
            with spark_operator.controller(cluster), cluster.operator("jobs", *flags, log_name="jobs.log"), contextlib.ExitStack() as stack:
                stack.callback(operator.kill)
                operator.start()
                while unfinished:
                    name = workload_of(batch.until(f"one of {unfinished} starts", batch.working)[0])
                    holders = [one["metadata"]["labels"]["sync.konductor.io/job-uid"] for one in batch.permits().values()
                               if one.get("status", {}).get("phase") == "Granted"]
                    assert name in unfinished and holders == [batch.get(name)["metadata"]["uid"]]
                    batch.work(name)
                    assert batch.outcome(name) != "Failed"
                    unfinished.remove(name)
                batch.until_no_permit_is_left()
                assert {name: batch.outcome(name) for name in finished} == finished
            pods.catch_up()
            assert not {workload_of(one) for _, _, one in pods.events} & set(finished)
