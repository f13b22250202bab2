"""The notes of a release, taken from CHANGELOG.md."""

import re

UNRELEASED = "Unreleased"


def notes(changelog: str, version: str) -> str:
    """Those of the version. If there are newer changes, a trial release has them, and its notes are these."""
    parts = re.split(r"^## (.+)\n", changelog, flags=re.MULTILINE)
    sections = dict(zip(parts[1::2], parts[2::2], strict=True))
    title = UNRELEASED if UNRELEASED in sections else version
    if title not in sections:
        raise ValueError(f"CHANGELOG.md has no heading `## {version}`")
    heading = f"Konductor {version}" + (" with unreleased changes" if title == UNRELEASED else "")
    return f"# {heading}\n\n{without_links(sections[title]).strip()}\n"


def without_links(text: str) -> str:
    """A page of releases is not where the documentation is, so it names the page instead."""
    text = re.sub(r"\(\[[^\]]+\]\((docs/[^)]+)\)\)", r"(\1)", text)
    return re.sub(r"\[([^\]]+)\]\((docs/[^)]+)\)", r"\1 (\2)", text)
