"""The requests by which Velero restores objects."""
import functools
import json
import shlex

import yaml

from harness.jobs import Object
from harness.workloads import merged
from harness.world import ROOT, World

SHIPPED = ROOT / "manifests/jobs/velero/resource-modifiers.yaml"


def as_restored(stored: Object) -> Object:
    """Velero drops the status, the identity of the object, and the labels that have a Job's UID."""
    body = merged(stored, {"status": None, "metadata": {"labels": {"velero.io/restore-name": "r"}, **dict.fromkeys(
        ("uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"))}})
    if body["kind"] != "Job":
        return body
    no_uid = dict.fromkeys(("controller-uid", "batch.kubernetes.io/controller-uid"))
    return merged(body, {"spec": {"selector": {"matchLabels": no_uid}, "template": {"metadata": {"labels": no_uid}}}})


def modified(body: Object, resource: str, rules: str) -> Object:
    """Velero matches each rule against the object as it was before all patches."""
    def value_at(pointer: str) -> str:
        value = functools.reduce(lambda at, key: (at or {}).get(key), pointer.split("/")[1:], body)
        return json.dumps(value).strip('"')

    result = body
    for rule in yaml.safe_load(rules)["resourceModifierRules"]:
        conditions = rule["conditions"]
        tests = conditions.get("labelSelector", {}).get("matchExpressions", [])
        if (conditions["groupResource"] == resource
                and all((one["key"] in body["metadata"]["labels"]) == (one["operator"] == "Exists") for one in tests)
                and all(value_at(one["path"]) == one["value"] for one in conditions.get("matches", []))):
            for patch in rule["mergePatches"]:
                result = merged(result, json.loads(patch["patchData"]))
    return result


def restore(world: World, command: str, backup: dict[str, list[Object]]) -> None:
    """Plays this `velero restore create`. The keys of the backup are plurals."""
    words = shlex.split(command)

    def value_of(flag: str) -> str:
        return words[words.index(flag) + 1]

    excluded, with_status = ({name.partition(".")[0] for name in value_of(flag).split(",")}
                             for flag in ("--exclude-resources", "--status-include-resources"))
    rules, = world.api.get("velero", "configmaps", value_of("--resource-modifier-configmap"))["data"].values()
    for plural in sorted(backup.keys() - excluded):
        for stored in backup[plural]:
            ns, name, group = stored["metadata"]["namespace"], stored["metadata"]["name"], stored["apiVersion"].partition("/")[0]
            created = world.api.create(ns, plural, modified(as_restored(stored), f"{plural}.{group}", rules))
            if plural in with_status and "status" in stored:
                world.api.request("PUT", world.api.path(ns, plural, name, "status"), {**created, "status": stored["status"]})
