#!/usr/bin/env python3
"""Each function that a step of a walk in docs/internals/architecture.md names is defined in one of the files of that step."""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
STEP = re.compile(r"^\| (\d+) \|.*\|([^|]*)\|([^|]*)\|$", re.MULTILINE)  # number, functions, files


def source_of(file: str) -> str:
    paths = [ROOT / folder / file for folder in ("", "operator", "jobs")]
    return "".join(path.read_text() for path in paths if path.is_file())


def defines(source: str, function: str) -> bool:
    """A definition begins in the first column, and a call does not."""
    return bool(re.search(rf"^(?:\w.*\W)?{re.escape(function)}\(", source, re.MULTILINE))


def main() -> int:
    steps = STEP.findall((ROOT / "docs/internals/architecture.md").read_text())
    wrong = [f"docs/internals/architecture.md, step {number}: {function}() is not defined in {files.strip()}"
             for number, functions, files in steps for function in re.findall(r"`([\w:]+)\(\)`", functions)
             if not any(defines(source_of(file), function) for file in re.findall(r"`([^`]+)`", files))]
    print(*wrong, f"walk: {len(steps)} steps, {len(wrong)} wrong names", sep="\n")
    return 0 if steps and not wrong else 1


if __name__ == "__main__":
    sys.exit(main())
