"""A third party's plugin in an API group of its own: the template's Lantern."""
from __future__ import annotations

import shutil
from pathlib import Path

from harness.plugin_dirs import put
from harness.world import BUILD, World, wait_for

LANTERN = BUILD / "tests/plugins/elsewhere/lantern.so"
LIGHTS = "lights.example.com"
AT_THE_DESK = {"sync.konductor.io/lantern": "desk"}


def with_lantern(world: World, plugins: Path = BUILD / "lib/konductor/1", name: str = "with-lantern") -> Path:
    """A copy of this plugin directory that has the Lantern too."""
    folder = world.dir / name
    if not folder.exists():
        shutil.copytree(plugins, folder)
        folder.chmod(0o755)
        put(LANTERN, folder)
    return folder


def lantern_manifests(world: World, *flags: str) -> str:
    return world.run(str(BUILD / "bin/konductor"), "manifests", "--plugin", "lantern", *flags, "--plugin-dir", str(with_lantern(world))).stdout


def lights(ns: str, plural: str) -> str:
    return f"/apis/{LIGHTS}/v1/namespaces/{ns}/{plural}"


def create_desk(world: World, ns: str) -> None:
    """A Lantern with one seat."""
    desk = {"apiVersion": f"{LIGHTS}/v1", "kind": "Lantern", "metadata": {"name": "desk"}, "spec": {"seats": 1}}
    wait_for("its kind is served", lambda: world.api.request("POST", lights(ns, "lanterns"), desk, expect_ok=False)[0] == 201)


def readers(world: World, ns: str, phase: str) -> list[dict]:
    def listed() -> dict | None:
        status, answer = world.api.request("GET", lights(ns, "readers"), expect_ok=False)
        return answer if status == 200 else None  # 429 for a moment after a change of the CRD

    return [one for one in wait_for("the readers are listed", listed)["items"] if one.get("status", {}).get("phase") == phase]


def until_it_waits(world: World, ns: str, job: str) -> None:
    """Until the Job has asked for the desk, and has not got it."""
    def says() -> str:
        return world.api.get(ns, "jobs", job)["metadata"].get("annotations", {}).get("sync.konductor.io/waiting", "")
    wait_for(lambda: f"job {job} waits for the lantern: {says()}", lambda: says().startswith("Waiting") and "desk" in says(), 90)
    assert world.api.get(ns, "jobs", job)["spec"]["suspend"]
