"""buildah in the place of a Docker engine, and what an image contains."""
import json
import shutil
import ssl
import tarfile
from pathlib import Path

from root import debian_archive

from harness.world import World

BASE = "docker.io/library/debian:12"
MICROMAMBA = "docker.io/mambaorg/micromamba:debian12"
SETTINGS = ("User", "Env", "WorkingDir", "Entrypoint", "Cmd")


def contents_of(path: Path) -> dict[str, dict]:
    """Of each image in a docker-archive, by its names: the settings, and each file's type, mode, owner and link."""
    images = {}
    with tarfile.open(path) as archive:
        for image in json.load(archive.extractfile("manifest.json")):
            config = json.load(archive.extractfile(image["Config"]))["config"]
            contents = {setting: config.get(setting) or None for setting in SETTINGS}
            for layer in image["Layers"]:
                with tarfile.open(fileobj=archive.extractfile(layer)) as tar:
                    contents.update({entry.name: (entry.type, entry.mode & 0o7777, entry.uid, entry.linkname) for entry in tar})
            images.update(dict.fromkeys(image["RepoTags"], contents))
    return images


class Buildah:
    """With a store that lives as long as the world, and has stand-ins for the Dockerfile's two base images. It pulls nothing."""

    def __init__(self, world: World) -> None:
        self.world = world
        store = world.first_dir / "images"
        self.command = ["buildah", "--storage-driver", "vfs", "--root", str(store), "--runroot", f"{store}-run"]
        if not store.exists():
            container = self.run("from", "scratch").strip()
            self.run("add", "--quiet", container, str(debian_archive("bookworm", "--variant=minbase")), "/")  # as Debian's own image
            # A proxy between this machine and conda-forge may have a CA of its own.
            self.run("copy", "--quiet", container, ssl.get_default_verify_paths().cafile, "/usr/local/share/ca-certificates/host.crt")
            self.run("commit", "--quiet", "--rm", container, BASE)
            container = self.run("from", "scratch").strip()
            self.run("copy", "--quiet", container, shutil.which("micromamba"), "/bin/micromamba")
            self.run("commit", "--quiet", "--rm", container, MICROMAMBA)

    def run(self, *arguments: str) -> str:
        return self.world.run(*self.command, *arguments, timeout=300).stdout

    def contents_of(self, name: str) -> dict:
        archive = self.world.dir / "pushed.tar"
        archive.unlink(missing_ok=True)
        self.run("push", "--quiet", name, f"docker-archive:{archive}:{name}")
        return contents_of(archive)[name]
