"""An OCI image layout: the directory from which skopeo copies to a registry. Images and Helm charts both fit in."""

import gzip
import hashlib
import json
import tarfile
from pathlib import Path

Descriptor = dict[str, object]

CONFIG, LAYER = "application/vnd.oci.image.config.v1+json", "application/vnd.oci.image.layer.v1.tar+gzip"
MANIFEST, INDEX = "application/vnd.oci.image.manifest.v1+json", "application/vnd.oci.image.index.v1+json"
CHART_CONFIG, CHART = "application/vnd.cncf.helm.config.v1+json", "application/vnd.cncf.helm.chart.content.v1.tar+gzip"


class Layout:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.named: list[Descriptor] = []
        (folder / "blobs/sha256").mkdir(parents=True)
        (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')

    def blob(self, media_type: str, content: bytes | Descriptor, **more: object) -> Descriptor:
        data = content if isinstance(content, bytes) else json.dumps(content, sort_keys=True).encode()
        digest = hashlib.sha256(data).hexdigest()
        (self.folder / "blobs/sha256" / digest).write_bytes(data)
        return {"mediaType": media_type, "digest": f"sha256:{digest}", "size": len(data), **more}

    def manifest(self, config: Descriptor, layers: list[Descriptor], **more: object) -> Descriptor:
        return self.blob(MANIFEST, {"schemaVersion": 2, "mediaType": MANIFEST, "config": config, "layers": layers}, **more)

    def name(self, name: str, what: Descriptor) -> None:
        self.named.append({**what, "annotations": {"org.opencontainers.image.ref.name": name}})
        (self.folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": self.named}))

    def add_images(self, archives: list[Path]) -> list[str]:
        """Those of docker-archives, one for each architecture. An image has one name for all of them. Returns the names."""
        found: dict[str, list[Descriptor]] = {}
        for path in archives:
            with tarfile.open(path) as archive:
                images = json.loads(member(archive, "manifest.json"))
                layers = {layer for image in images for layer in image["Layers"]}  # the images share some
                packed = {layer: self.blob(LAYER, gzip.compress(member(archive, layer), 6, mtime=0)) for layer in layers}
                for image in images:
                    made = self.image(member(archive, image["Config"]), [packed[layer] for layer in image["Layers"]])
                    for name in image["RepoTags"]:
                        found.setdefault(name, []).append(made)
        for name, manifests in found.items():
            self.name(name, self.blob(INDEX, {"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests}))
        return list(found)

    def image(self, config: bytes, layers: list[Descriptor]) -> Descriptor:
        platform = {key: json.loads(config)[key] for key in ("architecture", "os")}
        return self.manifest(self.blob(CONFIG, config), layers, platform=platform)

    def add_chart(self, name: str, chart: bytes, description: Descriptor) -> None:
        self.name(name, self.manifest(self.blob(CHART_CONFIG, description), [self.blob(CHART, chart)]))


def member(archive: tarfile.TarFile, name: str) -> bytes:
    file = archive.extractfile(name)
    assert file is not None, f"{archive.name!r} has no file {name}"
    return file.read()
