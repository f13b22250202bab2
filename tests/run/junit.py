"""Reads the JUnit XML that pytest and ctest write."""
import pathlib
import re
from dataclasses import dataclass
from xml.etree import ElementTree


@dataclass(frozen=True)
class Case:
    name: str
    failure: str = ""  # the reason, in one line
    skipped: str = ""  # the reason
    is_unsteady: bool = False  # it had a second try: tests/harness/results.py


def reason_in(output: str) -> str:
    """GoogleTest's first failure or a sanitizer's summary; otherwise the last line."""
    found = re.search(r"^\S+: Failure\n.*(?:\n[^[\n].*)*|^SUMMARY: .*", output, re.MULTILINE)
    return found[0] if found else output.strip().rpartition("\n")[2] or "it printed nothing"


def case_of(element: ElementTree.Element) -> Case:
    name, module = element.attrib["name"], element.get("classname", "")
    if module not in ("", name):  # ctest repeats the name there
        name = f"{module.rpartition('.')[2]}.{name}"
    # ctest also calls a test skipped if its program is missing.
    could_not_start = element.get("status") == "notrun" and not any(one.get("message", "").startswith("SKIP_") for one in element)
    for one in element:
        if one.tag in ("failure", "error") or could_not_start:
            reason = one.get("message") or reason_in(element.findtext("system-out", ""))
            return Case(name, failure=" ".join(reason.split())[:400])
        if one.tag == "skipped":
            return Case(name, skipped=one.get("message") or "no reason")
    if element.get("status") == "disabled":
        return Case(name, skipped="disabled")
    return Case(name, is_unsteady=element.find("properties/property[@name='unsteady']") is not None)


def read(file: pathlib.Path) -> list[Case]:
    """Raises OSError or ElementTree.ParseError if the runner did not finish the file."""
    cases: dict[tuple[str, str], Case] = {}
    # pytest writes no name for a test that was interrupted, and a second element after a failed teardown.
    for element in ElementTree.parse(file).iterfind(".//testcase[@name]"):
        key = element.get("classname", ""), element.attrib["name"]
        if key not in cases or not cases[key].failure:
            cases[key] = case_of(element)
    return list(cases.values())
