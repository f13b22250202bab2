"""The images that packaging/image makes."""
import json
import tarfile

OPERATOR, CLI, SHORT = "konductor.io/operator:dev", "konductor.io/cli:dev", "konductor/cli:latest"


def images_of(path):
    """The sizes of their files, by the names of the images."""
    with tarfile.open(path) as archive:
        for image in json.load(archive.extractfile("manifest.json")):
            files = {}
            for layer in image["Layers"]:
                with tarfile.open(fileobj=archive.extractfile(layer)) as tar:
                    files.update({entry.name: entry.size for entry in tar})
            yield from ((name, files) for name in image["RepoTags"])
