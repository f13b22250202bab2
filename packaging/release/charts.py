"""Packs the Helm charts, as `helm package` does, with the images of a release."""

import gzip
import io
import re
import tarfile
from collections.abc import Iterator
from pathlib import Path

from project import ROOT
from tree import Tree

CHART = ROOT / "packaging/helm/konductor"
CHARTS = (CHART, CHART / "charts/konductor-crds")


def replaced(pattern: str, new: str, text: str, where: str) -> str:
    """With `new` behind the first group, instead of what else matches. There must be a match."""
    result, number = re.subn(pattern, rf"\g<1>{new}", text, flags=re.MULTILINE)
    if number == 0:
        raise ValueError(f"{where} has no line {pattern}, so the release cannot name its images there")
    return result


def released_values(values: str, registry: str, version: str) -> str:
    where = "values.yaml of the chart"
    return replaced(r"^(  tag: )dev\b", version, replaced(r"^(  defaultRegistry: )\S+", registry, values, where), where)


def packed(chart: Path, registry: str, version: str) -> bytes:
    tree = Tree()
    for file in sorted(path for path in chart.rglob("*") if path.is_file()):
        tree.add(f"{chart.name}/{file.relative_to(chart)}", file)
    if chart == CHART:
        tree.add("konductor/values.yaml", released_values((chart / "values.yaml").read_text(), registry, version).encode())
    return gzip.compress(tree.tar(), 9, mtime=0)


def charts(registry: str, version: str) -> Iterator[tuple[str, bytes]]:
    """Their files, by the names that Helm gives them."""
    for chart in CHARTS:
        yield f"{chart.name}-{version}.tgz", packed(chart, registry, version)


def description(packed_chart: bytes) -> dict[str, object]:
    """The texts in its Chart.yaml, such as name and version: registries keep them beside the chart."""
    with tarfile.open(fileobj=io.BytesIO(packed_chart)) as archive:
        name = min((name for name in archive.getnames() if name.endswith("/Chart.yaml")), key=len)
        file = archive.extractfile(name)
        assert file is not None
        return {key: text.strip('"') for key, text in re.findall(r"^(\w+): ([^\[\s].*)$", file.read().decode(), re.MULTILINE)}
