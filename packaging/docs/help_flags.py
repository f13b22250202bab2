"""Reads the flags from a --help of CLI11. The result is the same for Debian's 2.1 and for newer versions, which wrap their lines."""
import re
from collections.abc import Iterator
from dataclasses import dataclass

MEANING_COLUMN = 30
# The meaning follows in the same line only if the flag's type and relations end before that column.
MEANING_IN_LINE = re.compile(rf".{{{MEANING_COLUMN - 1}}} [A-Z].* [a-z]{{3}}")
ENTRY = re.compile(rf"^( {{2,10}}--.*)\n((?: {{{MEANING_COLUMN}}}.*\n)*)", re.MULTILINE)


@dataclass(frozen=True)
class Flag:
    usage: str  # the name, and the form of the value if the help gives one
    default: str
    meaning: str


def parse_flags(help_text: str) -> Iterator[Flag]:
    for line, more_lines in ENTRY.findall(help_text):
        end = MEANING_COLUMN if MEANING_IN_LINE.match(line) else len(line)
        usage = re.sub(r" (Needs|Excludes):.*", "", line[:end]).strip()
        default = re.search(r"(?:=| \[)([\w.:]+)\]?$", usage)
        name, _, value = usage.partition(" ")
        if choices := re.match(r"TEXT:\{(.*?)\}", value):
            name += " " + choices[1].replace(",", "|")
        elif value:
            name += " " + re.sub(r"^(TEXT|U?INT)\b.*", "VALUE", value.split()[0])
        yield Flag(name, default[1] if default else "", " ".join((line[end:] + more_lines).split()))
