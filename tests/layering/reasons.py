#!/usr/bin/env python3
"""Refuses a bare reason: a literal that is a single word in PascalCase, outside of the files reasons.hpp and reasons.go.

The manual's page on reasons is generated from those files, so it would lack such a reason. Phases, types of conditions and
Kubernetes' own words look the same, so not_reasons.txt lists them.
"""
import pathlib
import re
import sys
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from source_files import ROOT, source_files

NOT_REASONS = "tests/layering/not_reasons.txt"
PRODUCT = ("core", "operator", "jobs", "kondctl", "plugins", ":(glob)plugin-api/go/*.go")
# These files write no reasons, and are full of the words of other APIs.
UNCHECKED = ("core/manifests/", "jobs/manifests/", "plugins/gate/argo.cpp", "plugins/gate/type_table.cpp", "plugins/window/zone_table.hpp")
WORD = r"[A-Z]+[a-z][A-Za-z0-9]*"
# Comments, raw strings and characters are matched too, so that a quotation mark in them begins no literal.
TOKEN = re.compile(r"""//.*|/\*(?s:.*?)\*/|R"(\w*)\((?s:.*?)\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+'""")


def read(path: str) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


def is_catalogue(path: str) -> bool:
    return path.endswith(("/reasons.hpp", "/reasons.go"))


def allowed_words() -> dict[str, set[str]]:
    """Maps a directory to the words that its files may write as literals."""
    allowed: dict[str, set[str]] = {}
    for line in read(NOT_REASONS).splitlines():
        if line and not line.startswith("#"):
            directory, words = line.split(":")
            allowed.setdefault(directory, set()).update(words.split())
    return allowed


def bare_reasons(paths: list[str], kinds: set[str]) -> Iterator[str]:
    allowed = allowed_words()
    for path in paths:
        words = kinds.union(allowed["*"], allowed.get(path.rpartition("/")[0], ()))
        source = read(path)
        for token in TOKEN.finditer(source):
            if re.fullmatch(f'"{WORD}"', token[0]) and token[0].strip('"') not in words:
                line = source.count("\n", 0, token.start()) + 1
                yield f"{path}:{line}: {token[0]} looks like a reason: use a constant of reasons.hpp. If it is no reason, add it to {NOT_REASONS}"


def main() -> int:
    sources = [path for path in source_files(*PRODUCT, untracked=True)
               if path.endswith((".cpp", ".hpp", ".go")) and not path.endswith(("_test.cpp", "_test.go"))]
    others = [path for path in sources if not is_catalogue(path) and not path.startswith(UNCHECKED)]
    kinds = {kind for path in sources if path.endswith("/entry.cpp") for kind in re.findall(r'\bnames\("(\w+)"', read(path))}
    faults = list(bare_reasons(others, kinds))
    print(*faults, f"reasons: {len(others)} files, {len(faults)} bare reasons", sep="\n")
    return 1 if faults or not others else 0


if __name__ == "__main__":
    sys.exit(main())
