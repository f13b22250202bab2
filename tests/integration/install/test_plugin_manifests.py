"""docs/using-plugins.md on an API server. The programs run as processes, with the tokens of their service accounts."""
from __future__ import annotations

import contextlib
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.credentials import Kubeconfig, until_access, user
from harness.gated_pods import gated_pod
from harness.helm import KEPT, KUBERNETES, SYSTEM, Helm, helms
from harness.jobs import Jobs, job, owned
from harness.lanterns import (
    AT_THE_DESK,
    LANTERN,
    LIGHTS,
    create_desk,
    lantern_manifests,
    lights,
    readers,
    until_it_waits,
    with_lantern,
)
from harness.manifests import install_yaml, loaded, objects
from harness.plugin_dirs import put
from harness.releases import PREVIOUS, V0_3_0, Release, files_of, needs_release
from harness.world import BUILD, ROOT, Api, Client, Operator, World, wait_for

KONDUCTOR, CHART, NS = BUILD / "bin/konductor", "packaging/helm/konductor", "default"


@contextlib.contextmanager
def empty_cluster(world: World) -> Iterator[World]:
    other = World(world.dir)
    with world.another_cluster(other.cluster_dir, timeout=120):
        yield other.attach()


def apply(world: World, text: str) -> None:
    world.kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", input=text)


def account(world: World, name: str, ns: str = SYSTEM) -> Path:
    return Kubeconfig(world).with_token(world.kubectl("-n", ns, "create", "token", name).stdout.strip())


@contextlib.contextmanager
def programs(world: World, program: Path, plugins: Path) -> Iterator[None]:
    with (world.operator(program=program, plugin_dir=plugins, kubeconfig=account(world, "konductor")),
          world.operator("jobs", program=program, plugin_dir=plugins, kubeconfig=account(world, "konductor-jobs"), log_name="jobs.log")):
        yield


def answer_to(world: World, body: dict) -> str:
    """The warnings and the refusal that a new object gets."""
    return world.kubectl("-n", NS, "create", "--dry-run=server", "-f", "-", input=json.dumps(body), check=False).stderr


def prevents_an_early_start(world: World) -> bool:
    """The Job is refused, or the component `suspension` of the chart suspends it."""
    early = owned(job("early", AT_THE_DESK, suspend=False))
    status, answer = world.api.request("POST", f"/apis/batch/v1/namespaces/{NS}/jobs?dryRun=All", early, expect_ok=False)
    return answer["spec"]["suspend"] if status == 201 else "set spec.suspend: true" in answer["message"]


def install(world: World, source: Path, helm_version: int | None) -> None:
    """Installs the Konductor of this clone, or upgrades to it, with `konductor jobs`."""
    if helm_version:
        forced = ["--force-conflicts"] if helm_version == 4 else []
        Helm(world, helm_version)("upgrade", "--install", "konductor", str(source / CHART), "-n", SYSTEM, "--create-namespace",
                                  "--reset-then-reuse-values", "--set=jobs=true", *forced, kubeconfig=str(world.kubeconfig))
    else:
        script, = (path for path in (source / "packaging/release/manifests", source / "packaging/manifests") if path.exists())
        world.run(str(script), str(world.dir), "", "", "jobs")
        apply(world, (world.dir / "install.yaml").read_text())


def reading(world: World, kondctl: Path, plugins: Path) -> Client:
    """The user ann holds the seat until the client's input is closed."""
    return Client([kondctl, "--plugin-dir", plugins, "--kubeconfig", user(world, "ann"), "-n", NS,
                   "lantern", "read", "desk", "--wait", "--ttl=20s", "--", "cat"], stdin=subprocess.PIPE)


def assert_bob_cannot_delete(world: World, reader: str) -> None:
    status, said = Api(user(world, "bob")).request("DELETE", f"{lights(NS, 'readers')}/{reader}", expect_ok=False)
    assert status == 403 and "names user ann" in said["message"], said


def with_lantern_in_guards(guards: str) -> str:
    """In release 0.3.0, the shared guards had a rule for the API group of each plugin."""
    found = list(loaded(guards).values())
    for policy in (one for one in found if one["kind"] == "ValidatingAdmissionPolicy"):
        rules = policy["spec"]["matchConstraints"]["resourceRules"]
        own, = rules
        resources = [own["resources"][0].replace("*", plural) for plural in ("lanterns", "readers")]
        rules.insert(0, {**own, "apiGroups": [LIGHTS], "resources": resources})
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": found})


@needs_release
@pytest.mark.parametrize("helm_version", [None, 3, 4], ids=["kubectl", "helm3", "helm4"])
def test_a_third_partys_kind_is_served_after_an_upgrade_of_the_manifests_of_0_3_0(world: World, helm_version: int | None) -> None:
    with empty_cluster(world) as cluster:
        clone = files_of(world, V0_3_0, "manifests", "packaging")
        install(cluster, clone, helm_version)
        apply(cluster, (clone / "manifests/konductor.yaml").read_text())
        apply(cluster, (clone / "manifests/jobs/role.yaml").read_text())
        apply(cluster, with_lantern_in_guards((clone / "manifests/guards/refuse/guards.yaml").read_text()))
        apply(cluster, lantern_manifests(world))
        for program in ("konductor", "konductor-jobs"):
            until_access(cluster, NS, f"system:serviceaccount:{SYSTEM}:{program}", "list", f"readers.{LIGHTS}")

        install(cluster, ROOT, helm_version)
        cluster.kubectl("-n", NS, "create", "rolebinding", "users", "--clusterrole=konductor-user", "--user=ann", "--user=bob")
        for name in ("ann", "bob"):
            until_access(cluster, NS, name, "delete", f"readers.{LIGHTS}")
        create_desk(cluster, NS)
        jobs, plugins = Jobs(cluster, NS), with_lantern(world)
        with programs(cluster, KONDUCTOR, plugins), reading(cluster, BUILD / "bin/kondctl", plugins) as holder:
            held = wait_for("ann holds the seat", lambda: readers(cluster, NS, "Granted"))[0]["metadata"]
            assert_bob_cannot_delete(cluster, held["name"])
            jobs.create(job("reads", AT_THE_DESK))
            until_it_waits(cluster, NS, "reads")
            assert prevents_an_early_start(cluster)
            holder.stdin.close()
            jobs.succeed("reads")


@needs_release
@pytest.mark.parametrize("helm_version", [None, 3, 4], ids=["kubectl", "helm3", "helm4"])
def test_a_third_partys_kind_outlasts_an_upgrade_and_a_rollback(world: World, helm_version: int | None) -> None:
    with empty_cluster(world) as cluster, contextlib.ExitStack() as undo:
        former, clone = Release(cluster), files_of(world, PREVIOUS, "manifests", "packaging")
        plugins = with_lantern(world, former.plugins, "former-plugins")
        install(cluster, clone, helm_version)
        apply(cluster, world.run(str(former.konductor), "manifests", "--plugin", "lantern", "--plugin-dir", str(plugins)).stdout)
        cluster.kubectl("-n", NS, "create", "rolebinding", "users", "--clusterrole=konductor-user", "--user=ann", "--user=bob")
        create_desk(cluster, NS)
        jobs = Jobs(cluster, NS)

        def nothing_has_changed() -> None:
            until_access(cluster, NS, "bob", "delete", f"readers.{LIGHTS}")
            before, = readers(cluster, NS, "Granted")
            wait_for("the holder renews", lambda: readers(cluster, NS, "Granted")[0]["spec"] != before["spec"])
            assert before["metadata"]["uid"] == held["uid"] and holder.poll() is None
            assert_bob_cannot_delete(cluster, held["name"])
            until_it_waits(cluster, NS, "reads")
            assert prevents_an_early_start(cluster) and not jobs.pods()

        with programs(cluster, former.konductor, plugins):
            holder = undo.enter_context(reading(cluster, former.program, plugins))
            held = wait_for("ann holds the seat", lambda: readers(cluster, NS, "Granted"))[0]["metadata"]
            jobs.create(job("reads", AT_THE_DESK))
            apply(cluster, lantern_manifests(world))
            nothing_has_changed()
            install(cluster, ROOT, helm_version)
        with programs(cluster, KONDUCTOR, with_lantern(world)):
            nothing_has_changed()
            holder.stdin.close()
            assert holder.wait(30) == 0
            jobs.succeed("reads")

        install(cluster, clone, helm_version)
        with programs(cluster, former.konductor, plugins):
            jobs.create(job("after-going-back", AT_THE_DESK))
            jobs.succeed("after-going-back")
            assert prevents_an_early_start(cluster)


@pytest.mark.long
def test_a_plugins_manifests_let_pods_wait_for_its_kind_in_a_chart_of_another_namespace(world: World) -> None:
    pod, plugins = gated_pod("reads", "lantern.lights.example.com.sync.konductor.io/desk"), with_lantern(world)
    with empty_cluster(world) as cluster:
        Helm(world, 4)("install", "konductor", str(ROOT / CHART), "-n", "other", "--create-namespace", "--set=pods=true",
                       kubeconfig=str(cluster.kubeconfig))
        wait_for("its kind is unknown", lambda: "names no kind" in answer_to(cluster, pod))
        apply(cluster, lantern_manifests(world))
        wait_for("its kind is known", lambda: answer_to(cluster, pod) == "")
        create_desk(cluster, NS)
        with (cluster.operator(plugin_dir=plugins, kubeconfig=account(cluster, "konductor", "other")),
              cluster.operator("pods", plugin_dir=plugins, kubeconfig=account(cluster, "konductor-pods", "other"), log_name="pods.log")):
            cluster.api.create(NS, "pods", pod)
            wait_for("its gate is open", lambda: "schedulingGates" not in cluster.api.get(NS, "pods", "reads")["spec"])
            assert len(readers(cluster, NS, "Granted")) == 1


@pytest.mark.long
def test_the_operator_names_the_command_that_a_plugin_lacks(world: World) -> None:
    def versions() -> set[str]:
        """Of all objects, except for the roles that Kubernetes fills."""
        listed = cluster.kubectl("get", "crd,clusterrole,validatingadmissionpolicy,validatingadmissionpolicybinding", "-o", "json").stdout
        return {json.dumps([one["metadata"]["uid"], one["metadata"].get("generation"), one.get("rules")])
                for one in json.loads(listed)["items"] if "aggregationRule" not in one}

    with empty_cluster(world) as cluster, contextlib.ExitStack() as undo:
        apply(cluster, install_yaml(world, guards="warn", component="jobs"))
        without = versions()
        wait_for("no Job starts just because the plugin is missing", lambda: prevents_an_early_start(cluster))
        wait_for("its label is unknown", lambda: "does not know the key" in answer_to(cluster, job("reads", AT_THE_DESK)))
        operator = Operator(cluster, plugin_dir=with_lantern(world), kubeconfig=account(cluster, "konductor")).start(ready=False)
        undo.callback(operator.kill)
        events = "/api/v1/events?fieldSelector=reason%3DPluginManifestsMissing"
        event, = wait_for(lambda: f"an Event: {operator.lines}", lambda: cluster.api.request("GET", events)["items"], 60)
        operator.says(event["message"], "lantern lacks its permissions in konductor-operator, konductor-user, konductor-jobs and its guards", "--guards warn")

        world.run("bash", "-o", "pipefail", "-c", re.search("`(.*)`", event["message"])[1],
                  env={"KUBECONFIG": str(cluster.kubeconfig), "KONDUCTOR_PLUGIN_DIR": str(with_lantern(world))})
        wait_for("the operator is ready", operator.is_ready, 90)
        wait_for("its label is known", lambda: answer_to(cluster, job("reads", AT_THE_DESK)) == "")
        assert "did you mean sync.konductor.io/lantern or" in answer_to(cluster, job("reads", {"sync.konductor.io/lanterns": "desk"}))
        misplaced = job("reads", {}, AT_THE_DESK, suspend=False)
        wait_for("its label is refused as an annotation", lambda: "limits nothing as an annotation" in answer_to(cluster, misplaced))
        assert answer_to(cluster, job("plain", {}, suspend=False)) == ""
        added = versions()
        assert without < added
        apply(cluster, install_yaml(world, guards="warn", component="jobs"))
        assert versions() == added
        cluster.kubectl("delete", "-f", "-", input=lantern_manifests(world))
        assert versions() == without


def test_guards_are_left_out_on_request_and_a_wrong_name_is_refused(world: World) -> None:
    assert "konductor-users" in lantern_manifests(world) and "konductor-users" not in lantern_manifests(world, "--guards=off")
    for flags, cause in ((["--plugin", "lantern"], 'no plugin "lantern" is loaded. The plugins are: assembly, barrier,'),
                         (["--plugin", ""], 'no plugin "" is loaded'), (["--guards=off"], "off needs --plugin"),
                         (["--plugin=pool", "--jobs=role"], "excludes")):
        done = world.run(str(KONDUCTOR), "manifests", *flags, "--plugin-dir", str(world.plugins), check=False)
        assert (done.returncode, done.stdout) == (2, "") and cause in done.stderr, done


def test_only_a_staged_plugin_that_is_refused_fails_the_check(world: World) -> None:
    staged = world.dir / "staged"
    staged.mkdir()
    put(LANTERN, staged)
    check = str(KONDUCTOR), "stage", "check", f"--trust-plugin-dir={staged}"
    world.run(*check, f"--plugin-dir={world.plugins}")
    world.run(str(KONDUCTOR), "stage", "copy", str(world.plugins / "pool.so"), str(staged / "pool.so"))
    world.run(*check, f"--plugin-dir={staged}", f"--plugin-dir={world.plugins}")
    done = world.run(*check, f"--plugin-dir={world.plugins}", check=False)
    assert done.returncode == 2 and "the plugin pool is already loaded" in done.stderr, done


@pytest.mark.long
def test_the_chart_has_a_plugins_manifests_and_refuses_wrong_entries(world: World) -> None:
    file = world.dir / "lantern.yaml"
    file.write_text(lantern_manifests(world))
    entry, manifests = "--set=plugins[0].image=lantern:1,plugins[0].file=/lantern.so", f"--set-file=plugins[0].manifests={file}"
    wrong = {"plugins[0].file=lantern.so": "'lantern.so' does not match", "plugins[1].image=other:1": "missing property 'file'",
             "plugins[1].image=other:1,plugins[1].file=/lib/lantern.so": "brings lantern.so a second time",
             "plugins[0].manifests=lantern.yaml": "give it with --set-file",
             "plugins[0].manifests=any,plugins[0].replaces=true": "has both replaces and manifests"}
    for helm in helms(world):
        assert objects(world, file.read_text()).items() <= helm.objects(ROOT / CHART, entry, manifests).items()
        kept = helm.template(ROOT / CHART, entry, manifests, "--show-only=templates/plugins.yaml").count(KEPT)
        assert kept == 7, "two CRDs, the role of the kind, and four roles of users"
        assert "runAsUser: 65532" in helm.template(ROOT / CHART, entry)
        for way_out in ("--set=plugins[0].runAsUser=null", "--set=podSecurityContext.runAsUser=7", "--api-versions=security.openshift.io/v1"):
            assert "runAsUser: 65532" not in helm.template(ROOT / CHART, entry, way_out)
        for values, cause in wrong.items():
            done = helm("template", str(ROOT / CHART), KUBERNETES, entry, f"--set={values}", check=False)
            assert done.returncode != 0 and cause in done.stderr, done.stderr
