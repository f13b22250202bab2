"""Turns help texts and comments into Markdown for the pages in docs/reference."""
import posixpath
import re
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

Row = tuple[str, ...]  # the first cell is the name, the last one the meaning


class SourceError(Exception):
    """A source lacks something that its page needs. The message says what to add."""


def sources(*patterns: str) -> list[Path]:
    return [path for pattern in patterns for path in sorted(ROOT.glob(pattern))]


def prose(text: str) -> str:
    """Plain text as Markdown, with its flags as code."""
    return re.sub(r"(?<![\w`-])--\w[\w-]*", r"`\g<0>`", text).replace("<", "&lt;").replace("*", r"\*")


def sentence(text: str) -> str:
    return text if text.endswith(".") else text + "."


def link_to(path: str) -> str:
    """Sources name a page by its path from the root of the repository."""
    return posixpath.relpath(path, "docs/reference")


def comment_text(lines: str) -> str:
    """The lines of a comment in C++, Go or YAML, which are written in Markdown, as one line."""
    text = " ".join(re.sub(r"(?m)^\s*(?://+|#)", "", lines).split())
    return re.sub(r"(?<=\]\()docs/[^)]+", lambda path: link_to(path[0]), text)


def table(head: Row, rows: Iterable[Row]) -> str:
    lines = ["| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |" for row in (head, *rows)]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def codes(words: Iterable[str]) -> str:
    return ", ".join(f"`{word}`" for word in words)
