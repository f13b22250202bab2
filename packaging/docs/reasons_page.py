"""The page on reasons, from the comments in the files reasons.hpp and reasons.go.

A comment covers the constants directly below it. If it begins with a tag of SECTIONS and a colon, its first paragraph
becomes a row of that section. Further paragraphs, and comments without a tag, are only for readers of the code.
The tag `Normal` marks reasons that need no action, of which the page lists only the names.
Each reason needs a tagged comment in at least one file. Several texts for one reason in one section are joined.
"""
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from page_text import ROOT, SourceError, codes, comment_text, sources, table

CATALOGUE = [f"{directory}/**/reasons.hpp" for directory in ("core", "operator", "jobs", "kondctl", "plugins")] + ["plugin-api/go/reasons.go"]
NORMAL = "Normal"
SECTIONS = {  # by tag: the heading and the introduction
    "Waiting workload": ("Waiting Jobs and Pods", ("A waiting Job or Pod shows these reasons in its Events and in its annotation `sync.konductor.io/waiting`. "
                                                   "It can also show the reason of its claim or of its Gate.")),
    "Running workload": ("Running Jobs and Pods", "These reasons are about a workload that has started, or whose request may not have the effect that you expect."),
    "Waiting claim": ("Waiting claims", "`kubectl get permits.sync.konductor.io` shows these reasons in the column REASON."),
    "Ended claim": ("Ended claims", "The claim was denied, has expired or is revoked. To retry, you need a new claim."),
    "Not ready": ("Objects that are not ready", ("`kubectl get` shows these reasons in the column PHASE of a primitive. "
                                                 "If a row has two words, they are a condition and its reason.")),
    "Warning": ("Warnings about a primitive", "These reasons appear in the conditions and Events of a primitive."),
    "Dependency": ("Gates", "These reasons appear on a Gate, and on a workload that waits with `after`."),
    "Participant": ("Barriers", "These reasons appear on a Barrier or on its claims, the Arrivals."),
    "Cause": ("Causes in kondctl why", "With `-o json`, each cause has a field `reason`, which is one of the reasons above or one of the following."),
}
GROUP = re.compile(r"((?:^[ \t]*//.*\n)*)((?:^(?![ \t]*//).*\S.*\n)+)", re.MULTILINE)  # a comment, and the code up to an empty line
CONSTANT = re.compile(r'(\w+) =\s+"([A-Z]+[a-z]\w*)"')


@dataclass
class Entry:
    path: Path
    reasons: tuple[str, ...]
    tag: str  # empty if the comment has none
    text: str


def spelling(constant: str, value: str) -> str:
    """A constant that is named as a prefix or suffix forms a reason together with a kind."""
    if constant.endswith("_prefix"):
        return value + "KIND"
    return "KIND" + value if constant.endswith("_suffix") else value


def entries_of(path: Path) -> Iterator[Entry]:
    for comment, code in GROUP.findall(path.read_text(encoding="utf-8")):
        if reasons := tuple(spelling(*constant) for constant in CONSTANT.findall(code)):
            first_paragraph = re.split(r"(?m)^\s*//+$", comment)[0]
            tag, _, text = comment_text(first_paragraph).partition(": ")
            yield Entry(path, reasons, tag if tag in (*SECTIONS, NORMAL) else "", text)


def check_all_explained(entries: list[Entry]) -> None:
    explained = {reason for entry in entries if entry.tag for reason in entry.reasons}
    for entry in entries:
        if missing := sorted(set(entry.reasons) - explained):
            raise SourceError(f"{entry.path.relative_to(ROOT)}: the manual does not explain {missing[0]}. "
                              f"Begin its comment with one of these tags and a colon: {', '.join([*SECTIONS, NORMAL])}")


def section_table(entries: Iterable[Entry]) -> str:
    texts: dict[tuple[str, ...], list[str]] = {}
    for entry in entries:
        texts.setdefault(entry.reasons, []).append(entry.text)
    return table(("reason", "meaning, and what to do"), ((codes(reasons), " Or: ".join(texts[reasons])) for reasons in sorted(texts)))


def reasons_page() -> Iterator[str]:
    entries = [entry for path in sources(*CATALOGUE) for entry in entries_of(path)]
    check_all_explained(entries)
    yield "# Reasons"
    yield ("Konductor writes these reasons into conditions, Events and the output of `kondctl why`, with a message that has the details. "
           "KIND stands for a kind, as in `SemaphoreNotFound` and `StartedWithoutPermit`. "
           "If you have a symptom but no reason, start with [Troubleshooting](../troubleshooting.md).")
    for tag, (heading, introduction) in SECTIONS.items():
        yield f"## {heading}"
        yield introduction
        yield section_table(entry for entry in entries if entry.tag == tag)
    yield "## Reasons that need no action"
    yield "These reasons say that an object works normally, or that an earlier problem is over:"
    yield codes(sorted({reason for entry in entries if entry.tag == NORMAL for reason in entry.reasons})) + "."
