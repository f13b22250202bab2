#!/usr/bin/env python3
"""Refuses retired words in the identifiers and file names of the C++ product, and says which word to use."""
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from source_files import ROOT, source_files

RETIRED = {
    "wish": "request", "cure": "fix", "tenure": "holding session", "trouble": "error or problem", "troubled": "failing",
    "dialogue": "protocol or machine", "farewell": "early exit", "establishing": "creation", "patience": "timeout",
    "surroundings": "environment", "urgency": "priority", "situation": "inputs or context", "dice": "random source",
    "right": "permission, or rhs", "former": "previous", "most": "max", "longest": "max", "circle": "cycle", "ring": "cycle",
    "said": "logged, or a cause", "doing": "operation",
}
PRODUCT = ("kube", "core", "operator", "jobs", "kondctl", "plugins")  # plugin-api keeps the names that were released
NOT_A_NAME = re.compile(r"""//.*|/\*(?s:.*?)\*/|R"(\w*)\((?s:.*?)\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+'|\bKONDUCTOR_\w+""")


def retired_in(text: str) -> list[str]:
    """Splits snake_case and PascalCase. A plural counts as its singular."""
    words = (word.lower() for word in re.findall(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+", text))
    return [stem for word in words for stem in RETIRED if word in (stem, stem + "s", stem + "es")]


def breaches(path: str, source: str) -> list[str]:
    code = NOT_A_NAME.sub(lambda found: "\n" * found[0].count("\n"), source)
    return [f'{path}:{max(number, 1)}: "{word}" is retired: write {RETIRED[word]}'
            for number, line in enumerate([path, *code.splitlines()]) for word in retired_in(line)]


def main() -> int:
    assert len(breaches("a/cures.hpp", 'ClaimWish most_keys; string s = "wish"; // wish')) == 3, "the check itself is broken"
    paths = [path for path in source_files(*PRODUCT, untracked=True) if path.endswith((".cpp", ".hpp")) and not path.endswith("_test.cpp")]
    found = [breach for path in paths for breach in breaches(path, (ROOT / path).read_text(encoding="utf-8"))]
    print(*found, f"words: {len(paths)} files, {len(found)} retired words", sep="\n")
    return 1 if found or not paths else 0


if __name__ == "__main__":
    sys.exit(main())
