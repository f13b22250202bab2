"""Konductor's own plugins, built outside of the repository against the installed konductor-plugin-dev."""
import json
import re
import shutil
import tempfile
from pathlib import Path

from api_server import api_server
from root import KINDS, Root, output_of
from third_party import NOT_AVAILABLE_NOW, PROJECT

RAISED = "99.0.1"


def built_alone(root: Root, kind: str, work: str) -> tuple[Path, Path]:
    """The Debian package and the RPM of a copy of the plugin's folder, with the version RAISED."""
    copy = Path(work, f"my-{kind}")
    shutil.copytree(PROJECT / "plugins" / kind, copy, ignore=shutil.ignore_patterns("build"))
    entry = copy / "entry.cpp"
    entry.write_text(re.sub(r'(?m)^(KONDUCTOR_PLUGIN\("\w+", )"[^"]+"', rf'\1"{RAISED}"', entry.read_text()))
    said = output_of("env", f"--chdir={copy}", f"CMAKE_PREFIX_PATH={root.path}/usr", "cmake", "--workflow", "--preset", "plugin")
    assert "100% tests passed" in said, said
    packages = [*copy.glob(f"build/konductor-plugin-{kind}_{RAISED}_*.deb"), *copy.glob(f"build/konductor-plugin-{kind}-{RAISED}-1.*.rpm")]
    assert len(packages) == 2, said
    return packages[0], packages[1]


def released(root: Root, kind: str, ending: str) -> Path:
    return next(root.path.glob(f"packages/konductor-plugin-{kind}[-_]*{ending}"))


def files_in(package: Path) -> list[str]:
    if package.suffix == ".rpm":
        return output_of("rpm", "--query", "--package", "--list", package).split()
    return [line.split()[-1] for line in output_of("dpkg-deb", "--contents", package).splitlines() if not line.endswith("/")]


def each_plugin_builds_alone(root: Root) -> None:
    root.install("konductor-plugin-dev", "kondctl")
    for kind in KINDS:
        with tempfile.TemporaryDirectory() as work:
            deb, rpm = built_alone(root, kind, work)
            for package in (deb, rpm):
                assert files_in(package) == files_in(released(root, kind, package.suffix)), files_in(package)
            output_of(root.path / "usr/bin/kondctl", "plugin", "verify", deb.parent / f"lib/konductor/1/{kind}.so")


def change_pool(root: Root, package: Path) -> None:
    version = output_of("dpkg-deb", "--field", package, "Version").strip()
    expected = root.installed() | {"konductor-plugin-pool": version}
    assert root.installed() != expected
    shutil.copy(package, root.path / "packages/changed.deb")
    root.run("apt-get", "install", "-qq", "--allow-downgrades", "/packages/changed.deb")
    assert root.installed() == expected, root.installed().items() ^ expected.items()
    loaded = root.run("kondctl", "plugin", "list")
    assert re.search(rf"(?m)^pool +{re.escape(version)} ", loaded), loaded


def only_the_second_item_is_free(root: Root) -> None:
    said = root.run("kondctl", "pool", "run", "gpus", "--wait", "--timeout=60s", "--", "sh", "-c", "echo got $KONDUCTOR_ITEM")
    assert "got gpu-1" in said, said
    both = root.process("kondctl", "pool", "acquire", "gpus", "--count=2", "--holder=greedy")
    assert both.returncode == NOT_AVAILABLE_NOW, both.stdout


def pool_is_upgraded_and_rolled_back_while_a_claim_is_held(root: Root) -> None:
    root.install("konductor*", "kondctl")
    operator = "konductor", "--metrics-address=off"
    with tempfile.TemporaryDirectory() as work, api_server(root) as server:
        def grants() -> list[tuple]:
            claims = json.loads(server.kubectl("get", "poolclaims", "-o", "json"))["items"]
            return [(claim["status"]["phase"], claim["status"]["given"], claim["status"]["token"], claim["metadata"]["uid"])
                    for claim in claims if claim["spec"]["holder"] == "keeper"]

        raised, _ = built_alone(root, "pool", work)
        server.apply(root.run("konductor", "manifests"))
        with root.running(*operator):
            root.run("kondctl", "pool", "create", "gpus", "--item=gpu-0", "--item=gpu-1", "--ttl=30m")
            root.run("kondctl", "pool", "acquire", "gpus", "--wait", "--timeout=60s", "--holder=keeper")
            held = grants()
            assert [grant[:2] for grant in held] == [("Granted", "gpu-0")], held
            change_pool(root, raised)
            only_the_second_item_is_free(root)  # the operator still has the former file open
        server.apply(root.run("konductor", "manifests"))
        with root.running(*operator):
            only_the_second_item_is_free(root)
            assert grants() == held, grants()
            change_pool(root, released(root, "pool", ".deb"))  # a rollback keeps the CRDs
        with root.running(*operator):
            only_the_second_item_is_free(root)
            assert grants() == held, grants()
            root.run("kondctl", "pool", "release", "gpus", "--holder=keeper")
            root.run("kondctl", "pool", "acquire", "gpus", "--count=2", "--wait", "--timeout=60s", "--holder=next")
