"""The manifests that people apply."""
import json
from pathlib import Path

from harness.world import ROOT, World

EXAMPLES = ROOT / "docs/examples"


def objects_of(world: World, *files: Path) -> list[dict]:
    """As kubectl reads them."""
    named = [word for file in files for word in ("-f", str(file))]
    text, found, decoder = world.kubectl("create", "--dry-run=client", "-o", "json", *named).stdout.strip(), [], json.JSONDecoder()
    while text:
        one, end = decoder.raw_decode(text)
        found += one["items"] if one["kind"] == "List" else [one]
        text = text[end:].lstrip()
    for one in found:
        one["metadata"].pop("namespace", None)  # most have kubectl's own default
    return found


def pod_monitor(world: World, manifests: str) -> dict:
    """The one in this text. Without --local kubectl needs its CRD, which comes with the Prometheus Operator."""
    text, = (one for one in manifests.split("---\n") if "\nkind: PodMonitor\n" in one)
    return json.loads(world.kubectl("patch", "--local", "--type=merge", "--patch={}", "-o", "json", "-f", "-", input=text).stdout)


def by_name(world: World, *files: Path) -> dict[tuple[str, str], dict]:
    return {(one["kind"], one["metadata"]["name"]): one for one in objects_of(world, *files)}
