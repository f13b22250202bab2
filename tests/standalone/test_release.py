"""What a release says: its notes, its chart's images, its plugin for krew, and the reasons of a registry that refuses it."""
import hashlib
import importlib.machinery
import importlib.util
import io
import pathlib
import re
import tarfile
import tempfile
import tomllib

import krew
import pytest
from charts import CHART, CHARTS, description, packed, released_values
from dpkg_records import owners_in
from harness.cases import each
from notes import notes
from project import version
from tree import Tree

PACKAGING = pathlib.Path(__file__).resolve().parents[2] / "packaging/release"
CHANGELOG = """# Changelog

## 0.2.0

- `new` ([docs](docs/new.md)). See [how to upgrade](docs/install.md#upgrade).

## 0.1.0

The first release.
"""
UNRELEASED = CHANGELOG.replace("## 0.2.0", "## Unreleased")

# name, changelog, version, notes
NOTES = [
    ("the version's section, without links that lead nowhere", CHANGELOG, "0.2.0",
     "# Konductor 0.2.0\n\n- `new` (docs/new.md). See how to upgrade (docs/install.md#upgrade).\n"),
    ("the last section", CHANGELOG, "0.1.0", "# Konductor 0.1.0\n\nThe first release.\n"),
    ("a trial release has the unreleased changes", UNRELEASED, "0.1.0",
     "# Konductor 0.1.0 with unreleased changes\n\n- `new` (docs/new.md). See how to upgrade (docs/install.md#upgrade).\n"),
]

# name, what skopeo says, what the person hears
REFUSALS = [
    ("the registry's words with a cure",
     'time="2026-01-01T00:00:00Z" level=fatal msg="copying image 1/1 from manifest list: writing blob: Get \\"https://r/v2/\\": x509: unknown authority"',
     'Get "https://r/v2/": x509: unknown authority. If it has a CA of its own, put that into /etc/containers/certs.d/r/ca.crt.'),
    ("words that nobody foresaw", 'level=fatal msg="writing manifest: teapot"', "teapot."),
    ("no log line", "skopeo: command failed\n", "skopeo: command failed."),
    ("nothing", "", "it gave no reason."),
]

# name, what `dpkg-query --search` prints, the packages of an image for arm64
OWNERS = [
    ("one package for two files", "libc6:arm64: /lib/a.so\nlibc6:arm64: /lib/b.so\n", {"libc6:arm64"}),
    ("a file that two architectures share", "libc6:amd64, libc6:arm64: /usr/share/doc/libc6/copyright\n", {"libc6:arm64"}),
    ("a package that is installed once", "base-files: /usr/lib/os-release\n", {"base-files"}),
    ("diversions", "diversion by libc6 from: /a\ndiversion by libc6 to: /b\nlocal diversion from: /c\nlibc6:arm64: /a\n", {"libc6:arm64"}),
    ("only files of the build", "", set()),
]


def script(name: str) -> object:
    loader = importlib.machinery.SourceFileLoader(name, str(PACKAGING / name))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader(name, loader))
    loader.exec_module(module)
    return module


def test_notes_come_from_the_changelog():
    for name, changelog, of, expected in NOTES:
        assert notes(changelog, of) == expected
    with pytest.raises(ValueError, match="no heading `## 3.0.0`"):
        notes(CHANGELOG, "3.0.0")


def test_the_charts_values_name_the_images_of_the_release():
    values = released_values((CHART / "values.yaml").read_text(), "registry.example.com/team", "1.2.3")
    assert re.search(r"(?m)^  defaultRegistry: registry\.example\.com/team$", values), values
    assert re.search(r"(?m)^  tag: 1\.2\.3\b", values), values
    with pytest.raises(ValueError, match="values.yaml of the chart has no line"):
        released_values("image: {}", "registry.example.com/team", "1.2.3")


def test_a_packed_chart_tells_its_name_and_version():
    for chart in CHARTS:
        about = description(packed(chart, "konductor.io", version()))
        assert (about["name"], about["version"]) == (chart.name, version())


def test_the_archive_for_krew_has_kondctl_with_its_plugins_and_no_link():
    everything = Tree()
    for name in ("bin/kondctl", "bin/konductor", "lib/konductor/1/a.so", "share/doc/konductor/LICENSE", "include/konductor/plugin.h"):
        everything.add(f"top/{name}", name.encode(), 0o755 if name.startswith("bin") else 0o644)
    everything.add("top/bin/kubectl-konductor", "kondctl")
    with tempfile.NamedTemporaryFile() as file:
        pathlib.Path(file.name).write_bytes(everything.tar())
        packed_for_krew = krew.archive(pathlib.Path(file.name))
    with tarfile.open(fileobj=io.BytesIO(packed_for_krew), mode="r:gz") as archive:
        files = {entry.name: (entry.mode, archive.extractfile(entry).read()) for entry in archive if not entry.isdir()}
    assert files == {"bin/kondctl": (0o755, b"bin/kondctl"), "lib/konductor/1/a.so": (0o644, b"lib/konductor/1/a.so"),
                     "share/doc/konductor/LICENSE": (0o644, b"share/doc/konductor/LICENSE")}


def test_the_manifest_for_krew_has_the_address_and_checksum_of_each_archive():
    archives = {"amd64": b"one", "arm64": b"other"}
    for url, folder in (("https://example.com/v1", "https://example.com/v1/"), ("https://example.com/v1/", "https://example.com/v1/"), ("", "")):
        manifest = krew.manifest("1.2.3", url, archives)
        assert "\n  version: v1.2.3\n" in manifest
        assert re.findall(r'arch: (\w+)}}\n +uri: "(.*)"\n +sha256: "(.*)"\n', manifest) == [
            (name, f"{folder}kubectl-konductor-1.2.3-linux-{name}.tar.gz", hashlib.sha256(content).hexdigest())
            for name, content in archives.items()]
    with pytest.raises(ValueError, match="DOWNLOADS must begin with https://.*not example.com"):
        krew.manifest("1.2.3", "example.com", archives)


def test_the_package_for_python_has_the_version_of_the_project():
    project = tomllib.loads((PACKAGING.parents[1] / "sdk/python/pyproject.toml").read_text())["project"]
    assert project["version"] == version()


@each("name, answer, expected", OWNERS)
def test_an_image_names_the_packages_of_its_own_architecture(name, answer, expected):
    assert owners_in(answer, "arm64") == expected


def test_charts_have_a_path_that_the_registry_allows():
    repository = script("publish").chart_repository
    assert repository("registry.example.com/team", "konductor") == "registry.example.com/team/charts/konductor"
    assert repository("docker.io/team", "konductor") == "docker.io/team/konductor-chart"


def test_a_refusal_says_why_and_what_to_do():
    reason = script("publish").reason
    for name, said, heard in REFUSALS:
        assert reason(said, "r") == heard
