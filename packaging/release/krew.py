"""`kubectl konductor` for krew, kubectl's plugin manager: an archive for each architecture, and the manifest."""

import gzip
import hashlib
import json
import posixpath
import tarfile
from pathlib import Path

from tree import Tree

PROGRAM = "bin/kondctl"
# krew links to the program, which looks for its plugins from its real directory. An index of krew demands the LICENSE.
CONTENT = (PROGRAM, "lib/konductor/", "share/doc/konductor/LICENSE", "share/doc/konductor/copyright")

MANIFEST = """\
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: konductor
spec:
  version: v{version}
  shortDescription: Use Konductor's semaphores, locks and barriers
  description: |
    Acquires and releases Konductor's synchronization primitives, shows who
    holds them, and says why a Job or Pod waits. It is the program kondctl.
  caveats: |
    The cluster needs Konductor's operator.
    This machine needs glibc 2.34 and OpenSSL 3.
  platforms:
"""
PLATFORM = """\
  - selector: {{matchLabels: {{os: linux, arch: {architecture}}}}}
    uri: {uri}
    sha256: "{sha256}"
    bin: {program}
"""


def archive_name(version: str, architecture: str) -> str:
    return f"kubectl-konductor-{version}-linux-{architecture}.tar.gz"


def archive(of_everything: Path) -> bytes:
    """A part of the archive of `make package`. krew refuses that one, because it has symbolic links."""
    tree = Tree()
    with tarfile.open(of_everything) as source:
        for entry in source:
            name = entry.name.partition("/")[2]
            if name.startswith(CONTENT) and (file := source.extractfile(entry)):
                tree.add(name, file.read(), entry.mode)
    return gzip.compress(tree.tar(), 9, mtime=0)


def manifest(version: str, url: str, archives: dict[str, bytes]) -> str:
    """`archives` are by architecture, and will be below `url`. If that is empty, krew needs its flag --archive."""
    if url and not url.startswith(("https://", "http://")):
        raise ValueError(f"DOWNLOADS must begin with https:// or http://, not {url}")
    platforms = (PLATFORM.format(architecture=name, uri=json.dumps(posixpath.join(url, archive_name(version, name))),
                                 sha256=hashlib.sha256(content).hexdigest(), program=PROGRAM) for name, content in archives.items())
    return MANIFEST.format(version=version) + "".join(platforms)
