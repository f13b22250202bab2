"""Runs Syft on each image of `make image`. It must list Debian, and exactly the packages that the image has files of.

Run it on the machine that made the images. It finds those packages by the checksums and paths of the files, not by the image's records.
"""
import hashlib
import io
import json
import os
import tarfile
import tempfile
from pathlib import Path
from typing import Any

import pytest
from root import output_of

PROJECT = Path(__file__).resolve().parents[2]
IMAGES = {"konductor.io/konductor", "konductor.io/operator", "konductor.io/cli"}
CAS = "etc/ssl/certs/ca-certificates.crt"  # joined from many files, so dpkg has no checksum of it
OF_GCC = ("/libgcc_s.so.1", "/libstdc++.so.6")  # they come from the compiler, although Debian has files with the same paths
Json = dict[str, Any]


def installed_files() -> dict[str, set[str]]:
    """The packages of this machine, by the checksum of each of their files, and by its path without a leading usr/."""
    found: dict[str, set[str]] = {}
    for file in Path("/var/lib/dpkg/info").glob("*.md5sums"):
        for line in file.read_text(errors="replace").splitlines():
            checksum, _, path = line.partition("  ")
            for key in (checksum, path.removeprefix("usr/")):
                found.setdefault(key, set()).add(file.stem)
    return found


def origins(archive: tarfile.TarFile, image: Json) -> dict[str, set[str]]:
    """For each file of the image that came from Debian, the packages that have such a file. Several may have the same content."""
    known = {**installed_files(), CAS: {"ca-certificates"}}
    found = {}
    for layer in image["Layers"]:
        with tarfile.open(fileobj=archive.extractfile(layer)) as tar:
            for entry in filter(tarfile.TarInfo.isfile, tar):
                if entry.name.endswith(OF_GCC):
                    continue
                checksum, path = hashlib.md5(tar.extractfile(entry).read(), usedforsecurity=False).hexdigest(), entry.name.removeprefix("usr/")
                if checksum in known:
                    found[entry.name] = known[checksum]
                elif path in known:
                    found[entry.name] = known[path]
                    if path != CAS:
                        print(f"      warning: /{entry.name} differs from the file of {', '.join(known[path])}. Check this machine with dpkg --verify")
    return found


def scanned(syft: Path, archive: tarfile.TarFile, image: Json) -> Json:
    """Syft's report. Syft runs in a network namespace that has no route, and reads none of the user's settings."""
    with tempfile.TemporaryDirectory() as folder:
        with tarfile.open(Path(folder, "image.tar"), "w") as single:  # Syft refuses an archive with several images
            for name in (image["Config"], *image["Layers"]):
                single.addfile(archive.getmember(name), archive.extractfile(name))
            manifest = json.dumps([image]).encode()
            entry = tarfile.TarInfo("manifest.json")
            entry.size = len(manifest)
            single.addfile(entry, io.BytesIO(manifest))
        environment = f"PATH={os.environ['PATH']}", f"HOME={folder}", f"TMPDIR={folder}", "SYFT_CHECK_FOR_APP_UPDATE=false"
        return json.loads(output_of("env", "--ignore-environment", f"--chdir={folder}", *environment, "unshare", "--map-root-user", "--net",
                                    syft, "scan", "docker-archive:image.tar", "--output", "syft-json"))


def syft_lists_the_packages(syft: Path, archive: tarfile.TarFile, image: Json) -> None:
    report, files = scanned(syft, archive, image), origins(archive, image)
    release = Path("/etc/debian_version").read_text().partition(".")[0]
    assert (report["distro"].get("id"), report["distro"].get("versionID")) == ("debian", release), f"Syft names this distribution: {report['distro']}"
    assert any(name.endswith("/libssl.so.3") for name in files), "no package of this machine has the image's libssl.so.3, so this test cannot tell where its files are from"
    listed = {one["name"]: one for one in report["artifacts"] if one["type"] == "deb"}
    matched = {}  # dpkg's names of the packages, which may have an architecture, by Syft's names
    for file, packages in files.items():
        names = {name: package for package in packages if (name := package.partition(":")[0]) in listed}
        assert names, f"Syft does not list {' or '.join(sorted(packages))}, from which the image has /{file}"
        matched.update(names)
    assert matched.keys() == listed.keys(), f"Syft lists {sorted(listed.keys() - matched.keys())}, but the image has no file of them"
    for name, package in sorted(matched.items()):
        version, source = output_of("dpkg-query", "--show", "--showformat=${Version} ${source:Package}", package).split()
        found = listed[name]["version"], listed[name]["metadata"]["source"] or name
        assert found == (version, source), f"Syft has {found} as the version and source of {name}, and dpkg has {(version, source)}"
        print(f"      {name} {version}")


@pytest.mark.parametrize("name", sorted(IMAGES))
def test_syft_lists_debian_and_the_packages(name):
    syft = Path(output_of(PROJECT / "packaging/setup", "--path", "syft").strip())
    with tarfile.open(PROJECT / "build/konductor-image.tar") as archive:
        images = {image["RepoTags"][0].partition(":")[0]: image for image in json.load(archive.extractfile("manifest.json"))}
        assert images.keys() == IMAGES
        syft_lists_the_packages(syft, archive, images[name])
