"""The page on metrics, from the help texts that the programs serve.

A paragraph of a C++ comment that begins with `Manual on NAME:` adds to the help text of that metric.
With a pattern of SECTIONS instead of a name, it becomes a paragraph of that section.
"""
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from page_text import Row, SourceError, comment_text, prose, sentence, sources, table
from running import scrape

SOURCES = [f"{directory}/**/*.[ch]pp" for directory in ("core", "operator", "jobs")]
NOTE = re.compile(r"// Manual on (\S+): (.*\n(?: *// (?!Manual on ).*\n)*)")
SECTIONS = {  # by pattern: the heading and the introduction. A metric is in the last section that matches.
    "konductor_*": ("Metrics of the operator", "A metric that counts for a whole kind has the label `kind`."),
    "konductor_object_*": ("Metrics of single objects", "Each series describes one primitive."),
    "konductor_jobs_*": ("Metrics of Jobs and Pods", "`konductor jobs` exports these metrics. `konductor pods` exports the same metrics with `pods` in their names."),
}


def metrics_of(*command: str) -> dict[str, tuple[str, str]]:
    """By name: the type and the help text."""
    return {name: (kind, text) for name, text, kind in re.findall(r"^# HELP (\S+) (.*)\n# TYPE \1 (\w+)$", scrape(*command), re.MULTILINE)}


def read_notes() -> dict[str, list[str]]:
    notes: dict[str, list[str]] = {}
    for path in sources(*SOURCES):
        for name, text in NOTE.findall(path.read_text(encoding="utf-8")):
            notes.setdefault(name, []).append(comment_text(text))
    return notes


def section_of(name: str) -> str:
    return next(pattern for pattern in reversed(SECTIONS) if fnmatchcase(name, pattern))


def metrics_page() -> Iterator[str]:
    operator, jobs, notes = metrics_of(), metrics_of("jobs"), read_notes()
    metrics, shared = operator | jobs, operator.keys() & jobs.keys()
    if unknown := sorted(notes.keys() - metrics.keys() - SECTIONS.keys()):
        raise SourceError(f"a comment begins with `Manual on {unknown[0]}:`, but no program serves that metric. Correct the name")

    def metrics_table(names: list[str]) -> str:
        rows: list[Row] = [(f"`{name}`", metrics[name][0], " ".join([sentence(prose(metrics[name][1])), *notes.get(name, [])])) for name in names]
        return table(("metric", "type", "meaning"), rows)

    yield "# Metrics"
    yield "The operator and both controllers serve Prometheus metrics at `/metrics`. [Monitoring](../operate.md#monitoring) shows how to scrape them."
    yield "## Metrics of every program"
    yield metrics_table(sorted(shared))
    for pattern, (heading, introduction) in SECTIONS.items():
        yield f"## {heading}"
        yield introduction
        yield metrics_table([name for name in metrics if name not in shared and section_of(name) == pattern])
        yield from notes.get(pattern, [])
