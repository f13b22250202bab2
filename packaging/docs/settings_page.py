"""The page on settings, from comments and from the programs' --help.

The comments are those of the chart's values.yaml, and the first ones of each kustomize component and of packaging/release/manifests.
"""
import json
import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import yaml  # type: ignore[import]
from help_flags import parse_flags
from page_text import (
    ROOT,
    Row,
    SourceError,
    codes,
    comment_text,
    prose,
    sentence,
    sources,
    table,
)
from running import output

VALUES = "packaging/helm/konductor/values.yaml"
EXAMPLE_LINE = re.compile(r"^ *#(   .*\n)", re.MULTILINE)  # an indented line of a comment
COMMANDS = {"jobs": "`konductor jobs` also has these flags:", "pods": "`konductor pods` also has these flags:",
            "manifests": "`konductor manifests` prints the CRDs and roles, unless these flags select something else:"}


@dataclass
class Value:
    """A comment, and the defaults that it covers: its key, and the keys without a comment that follow directly."""
    comment: str
    defaults: dict[str, Any]


def helm_values(lines: list[str], mapping: Any, defaults: dict[str, Any], prefix: str = "") -> list[Value]:
    """A key with a comment is one value, with all its fields. Otherwise its fields need the comments."""
    found: list[Value] = []
    continued_line = None  # where a key shares the previous comment
    for key, node in mapping.value:
        name, default, line = prefix + key.value, defaults[key.value], key.start_mark.line
        first = line
        while first > 0 and lines[first - 1].lstrip().startswith("#"):
            first -= 1
        if first < line:
            found.append(Value("".join(lines[first:line]), {name: default}))
        elif line == continued_line:
            found[-1].defaults[name] = default
        elif isinstance(default, dict) and default:
            found += helm_values(lines, node, default, name + ".")
            continue
        else:
            raise SourceError(f"{VALUES}:{line + 1}: {name} needs a comment directly above it, for the manual")
        continued_line = line + 1
    return found


def default_text(default: Any) -> str:
    if isinstance(default, dict):
        return "{" + ", ".join(f"{key}: {default_text(value)}" for key, value in default.items()) + "}"
    return default if isinstance(default, str) and default else json.dumps(default)


def helm_section() -> Iterator[str]:
    text = (ROOT / VALUES).read_text(encoding="utf-8")
    values = helm_values(text.splitlines(keepends=True), yaml.compose(text), yaml.safe_load(text))
    yield table(("value", "default", "meaning"),
                ((codes(value.defaults), codes(dict.fromkeys(map(default_text, value.defaults.values()))), comment_text(EXAMPLE_LINE.sub("", value.comment)))
                 for value in values))
    for value in values:
        if example := "".join(EXAMPLE_LINE.findall(value.comment)):
            name = next(iter(value.defaults))
            yield f"The value `{name}` has these fields:"
            yield f"```yaml\n{name}:\n{textwrap.indent(textwrap.dedent(example), '  ')}```"


def components() -> Iterator[Row]:
    for path in sources("manifests/*/kustomization.yaml", "manifests/*/*/kustomization.yaml"):
        comment = re.match(r"(?:#.*\n)+", path.read_text(encoding="utf-8"))
        if not comment:
            raise SourceError(f"{path.relative_to(ROOT)}: begin the file with a comment that says what the component does, for the manual")
        yield f"`{path.parent.relative_to(ROOT / 'manifests')}`", comment_text(comment[0])


def make_variables() -> str:
    found = re.findall(r"^# ([A-Z]{2,}) (.*)", (ROOT / "packaging/release/manifests").read_text(encoding="utf-8"), re.MULTILINE)
    return "\n".join(f"- `{name}` {text}" for name, text in found)


def flags(*command: str) -> Iterator[Row]:
    for flag in parse_flags(output("konductor", *command, "--help")):
        yield f"`{flag.usage}`", f"`{flag.default}`" if flag.default else "", sentence(prose(flag.meaning))


def settings_page() -> Iterator[str]:
    yield "# Settings"
    yield "[Configure the installation](../configure.md) explains how to apply these settings."
    yield "## Helm values"
    yield from helm_section()
    yield "## Kustomize components"
    yield "The components are directories of `manifests/`."
    yield table(("component", "what it does"), sorted(components(), key=lambda row: row[0].strip("`")))
    yield "## Variables of make manifests"
    yield make_variables()
    yield "## Flags"
    yield "The operator, `konductor jobs` and `konductor pods` accept these flags:"
    yield table(("flag", "default", "meaning"), flags())
    addresses = re.findall(r'default_(\w+)_metrics_address = "(.+)"', (ROOT / "operator/program/options.hpp").read_text(encoding="utf-8"))
    yield " ".join(f"`konductor {command}` serves its metrics at `{address}` by default." for command, address in addresses)
    for command, introduction in COMMANDS.items():
        yield introduction
        yield table(("flag", "meaning"), ((flag, meaning) for flag, _, meaning in flags(command)))
