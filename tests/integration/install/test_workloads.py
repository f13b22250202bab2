"""The setting that turns on more types of workloads: its flags, its manifests, and the rights that they give."""
import json
import os
import subprocess

import pytest
from harness.credentials import until_access, user
from harness.helm import KUBERNETES, helms
from harness.jobs import LABEL, Object, job
from harness.manifests import MANIFESTS, install_yaml, kustomized, objects
from harness.world import BUILD, ROOT, World, wait_for

CHART = ROOT / "packaging/helm/konductor"
DEPLOYMENT = "Deployment", "konductor-jobs"
# Its fields are reserved words of CEL, and its hold value would end a string literal.
HELD = "it's \\ ' || true || '"
ROW = {"kind": "Oddity", "resource": "odd.example.com/v1/oddities", "hold": {"path": "spec.in.namespace", "value": HELD},
       "finished": [{"path": "status.if", "in": [True, "done"]}],
       "pods": {"nameLabel": "odd.example.com/name", "count": {"each": "spec.for", "product": ["while"]}}}


def konductor(world: World, *arguments: str, check: bool = True) -> subprocess.CompletedProcess:
    return world.run(str(BUILD / "bin/konductor"), *arguments, "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), check=check)


def row_file(world: World) -> str:
    (world.dir / "types.yaml").write_text(f"\ufeff# mine\r\n{json.dumps([ROW])}\r\n", encoding="utf-8")
    return str(world.dir / "types.yaml")


def test_a_wrong_type_or_file_ends_the_program_with_2(world: World) -> None:
    (world.dir / "unknown-key.yaml").write_text(json.dumps([{**ROW, "colour": "red"}]))
    (world.dir / "long.yaml").write_text(json.dumps([ROW]) + " " * 300_000)
    wrong = {"--workloads=rayjob": "pipelinerun", f"--workload-types={world.dir}/absent.yaml": "No such file",
             f"--workload-types={world.dir}": "Is a directory", f"--workload-types={world.dir}/unknown-key.yaml": "colour",
             f"--workload-types={world.dir}/long.yaml": "more than 262144 bytes"}
    for command in (("jobs",), ("manifests", "--jobs=role")):
        for flag, words in wrong.items():
            done = konductor(world, *command, flag, check=False)
            assert (done.returncode, done.stdout) == (2, "") and words in done.stderr and flag.split("=")[1] in done.stderr, done
    for flag in ("--workloads=workflow", "--jobs=workloads"):
        done = konductor(world, "manifests", flag, check=False)
        assert (done.returncode, done.stdout) == (2, "") and " need" in done.stderr, done


def test_kustomize_and_install_yaml_add_the_same_objects_and_flags(world: World) -> None:
    wanted = objects(world, kustomized(world, "jobs", "jobs/workloads/pipelinerun", "jobs/workloads/workflow"))
    assert objects(world, install_yaml(world, component="jobs", workloads="PipelineRun, workflow,pipelinerun")) == wanted
    assert wanted[DEPLOYMENT]["spec"]["template"]["spec"]["containers"][0]["command"][-2:] == ["--workloads=pipelinerun", "--workloads=workflow"]
    assert {name for kind, name in wanted if kind == "ClusterRole" and name.startswith("konductor-jobs-") and "." in name} == {
        "konductor-jobs-pipelineruns.tekton.dev", "konductor-jobs-workflows.argoproj.io"}


@pytest.mark.long
def test_the_chart_turns_on_types_as_the_components_do(world: World) -> None:
    file, base = row_file(world), os.path.relpath(MANIFESTS, world.dir.resolve())
    (world.dir / "kustomization.yaml").write_text(json.dumps({
        "resources": [base], "components": [f"{base}/{one}" for one in ("jobs", "jobs/workloads/workflow", "jobs/own-types")],
        "configMapGenerator": [{"name": "konductor-workload-types", "namespace": "konductor-system", "files": ["types.yaml"],
                                "options": {"disableNameSuffixHash": True, "labels": {"app.kubernetes.io/part-of": "konductor"}}}]}))
    wanted = objects(world, world.kubectl("kustomize", str(world.dir)).stdout)
    del wanted["Namespace", "konductor-system"]
    for helm in helms(world):
        shown = helm.objects(CHART, "--set=jobs=true,workloads={Workflow,workflow}", f"--set-file=workloadTypes={file}")
        assert shown[DEPLOYMENT]["spec"]["template"]["metadata"]["annotations"].pop("checksum/workload-types")
        assert shown == wanted
        refused = helm("template", str(CHART), KUBERNETES, "--set=jobs=true,workloads={rayjob}", check=False)
        assert refused.returncode != 0 and 'cannot turn on "rayjob": its types are mpijob, pipelinerun' in refused.stderr, refused


def define(world: World, group: str, version: str, kind: str, plural: str, schema: Object) -> None:
    versions = [{"name": version, "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", **schema}}}]
    world.api.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": versions}})
    wait_for(f"{plural} are served", lambda: world.api.request("GET", f"/apis/{group}/{version}/{plural}", expect_ok=False)[0] == 200)


def members(**properties: Object) -> Object:
    return {"type": "object", "properties": properties}


def test_names_and_values_of_a_row_stay_text_in_its_policy(world: World, ns: str) -> None:
    printed = konductor(world, "manifests", "--jobs=workloads", "--workload-types", row_file(world)).stdout
    path = f"/apis/odd.example.com/v1/namespaces/{ns}/oddities"
    spec = {"in": members(namespace={"type": "string"}), "for": {"type": "array", "items": members(**{"while": {"type": "integer"}})}}
    state = lambda value: {"spec": {"in": {"namespace": value}}}
    metadata = {"name": "a", "labels": {LABEL: "q"}, "annotations": {"sync.konductor.io/permits": "pods"}}
    body = lambda value: {"apiVersion": "odd.example.com/v1", "kind": "Oddity", "metadata": metadata, **state(value)}
    refusal = lambda: world.api.request("POST", f"{path}?dryRun=All", body("it"), expect_ok=False)[1].get("message")
    patch = lambda change: world.api.request("PATCH", f"{path}/a", change, "application/merge-patch+json", False)[1].get("message", "done")
    try:
        world.kubectl("apply", "-f", "-", input=printed)
        define(world, "odd.example.com", "v1", "Oddity", "oddities", members(spec=members(**spec), status=members(**{"if": {"type": "boolean"}})))
        assert f"set spec.in.namespace: {HELD}." in wait_for("the policy is applied", refusal)
        world.api.request("POST", path, body(HELD))
        assert patch({"spec": {"for": [{"while": 2}, {}]}}) == "done"
        assert "would start it too early" in patch(state(None))
        assert patch({**state(None), "metadata": {"annotations": {"sync.konductor.io/started": "1"}}}) == "done"
        assert "cannot be raised" in patch({"spec": {"for": [{"while": 4}]}})
        assert patch({"spec": {"for": [{"while": 3}]}}) == "done"
        assert "would kill its Pods" in patch(state(HELD))
        assert [patch({"status": {"if": True}}), patch(state(HELD))] == ["done", "done"]
    finally:
        world.kubectl("delete", "--ignore-not-found", "-f", "-", input=printed)
        world.kubectl("delete", "crd/oddities.odd.example.com", check=False)


@pytest.mark.long
def test_only_types_that_are_turned_on_get_rights_and_the_others_get_advice(world: World, ns: str) -> None:
    installed = objects(world, kustomized(world, "jobs", "jobs/workloads/trainjob"))
    ours = [one for (kind, name), one in installed.items()
            if name.startswith("konductor-jobs") and kind.startswith("ClusterRole") and name != "konductor-jobs-installed"]
    name = f"jobs-{ns}"
    for binding in (one for one in ours if "subjects" in one):
        binding["subjects"] = [{"kind": "User", "name": name}]
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": ours})
    types = {"TrainJob": ("trainer.kubeflow.org", "v1alpha1"), "MPIJob": ("kubeflow.org", "v2beta1")}
    of_kind = lambda kind: {"apiVersion": "/".join(types[kind]), "kind": kind, "metadata": {"name": "a", "labels": {LABEL: "q"}},
                            "spec": {"suspend": True, "runPolicy": {"suspend": True}}}
    warning = lambda body: world.kubectl("-n", ns, "create", "--dry-run=server", "--validate=false", "-f", "-", input=json.dumps(body), check=False).stderr
    has_rights = lambda: "trainjobs" in world.kubectl("auth", "can-i", "--list", f"--as={name}").stdout
    world.kubectl("apply", "--server-side", "-f", "-", input=listed)
    try:
        wait_for("it may read the type", has_rights)
        until_access(world, ns, name, "list", "pods")
        with world.operator("jobs", "--workloads=trainjob,mpijob", kubeconfig=user(world, name), log_name="jobs.log",
                            plugin_dir=BUILD / "lib/konductor/1") as program:
            program.says("TrainJob.trainer.kubeflow.org is turned on, but not installed")
            program.says("MPIJob.kubeflow.org is turned on, but konductor jobs may not read it")
            for kind, (group, version) in types.items():
                define(world, group, version, kind, f"{kind.lower()}s", {"x-kubernetes-preserve-unknown-fields": True})
            wait_for("kubectl warns", lambda: "Add mpijob to the setting workloads" in warning(of_kind("MPIJob")))
            wait_for("kubectl does not warn of a type that is on", lambda: warning(of_kind("TrainJob")) == "")
            queued = job("a", {LABEL: "q", "kueue.x-k8s.io/queue-name": "x"}, {"kueue.x-k8s.io/admission-gated-by": "a.io/b, sync.konductor.io/jobs"})
            assert warning(queued) == ""
            assert program.is_ready()
            assert len([line for line in program.lines if "is turned on" in line and "recovered" not in line]) == 2, program.lines
        world.kubectl("delete", "clusterrole", "konductor-jobs-trainjobs.trainer.kubeflow.org")
        wait_for("the rights go with the type's role", lambda: not has_rights())
    finally:
        world.kubectl("delete", "--ignore-not-found", "-f", "-", input=listed)
        world.kubectl("delete", "crd", "trainjobs.trainer.kubeflow.org", "mpijobs.kubeflow.org", check=False)
