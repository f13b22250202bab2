"""What a reader of a Markdown page types."""
import re
from pathlib import Path

TYPED = ("", "console", "sh", "bash")  # languages of blocks that hold commands
BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def commands_of(text: str) -> list[str]:
    """The lines of all command blocks, with their comments. Where a block has prompts (`$ `), its other lines are output."""
    found = []
    for language, block in BLOCK.findall(text):
        if language in TYPED:
            lines = [line for line in block.replace("\\\n", "").splitlines() if line and not line.startswith("#")]
            prompted = [line[2:] for line in lines if line.startswith("$ ")]
            found += prompted or lines
    return found


def steps_of(text: str) -> list[tuple[str, str | None]]:
    """Each command, and the output that the page shows for it. A block without prompts shows none."""
    found: list[tuple[str, str | None]] = []
    for block in BLOCK.finditer(text):
        if block[1] in TYPED and block[2].startswith("$ "):
            found += re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", block[2], re.MULTILINE)
        else:
            found += [(command, None) for command in commands_of(block[0])]
    return found


def first_block(text: str, language: str) -> str:
    return next(block for found, block in BLOCK.findall(text) if found == language)


def without_blocks(page: Path) -> str:
    return re.sub(r"(?ms)^ *```.*?^ *```$", "", page.read_text())


def anchors(page: Path) -> set[str]:
    """As GitHub makes them of the headings."""
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in re.findall(r"(?m)^#+ (.+)", without_blocks(page))}
