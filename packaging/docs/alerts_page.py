"""The page on alerts, from manifests/monitoring/alerts.yaml: each rule's summary, and the comment directly above the rule."""
import re
from collections.abc import Iterator
from typing import Any

import yaml  # type: ignore[import]
from page_text import ROOT, Row, SourceError, comment_text, link_to, sentence, table

RULES = "manifests/monitoring/alerts.yaml"


def summary_of(rule: dict[str, Any]) -> str:
    """The summary, with words in capitals instead of its templates."""
    text = re.sub(r"\{\{ \$labels\.(\w+) \}\}", lambda label: label[1].upper(), rule["annotations"]["summary"])
    text = re.sub(r"\{\{ if .*humanizeDuration.*\{\{ end \}\}", "DURATION", text)
    if "{{" in text:
        raise SourceError(f"{RULES}: the summary of {rule['alert']} has a template that packaging/docs/alerts_page.py does not know")
    return sentence(text)


def row_of(rule: dict[str, Any], comment: str) -> Row:
    name = f"[`{rule['alert']}`]({link_to(rule['annotations']['runbook'])})"
    return name, rule["labels"]["severity"], rule.get("for", "0m"), f"{summary_of(rule)} {comment_text(comment)}".strip()


def alerts_page() -> Iterator[str]:
    text = (ROOT / RULES).read_text(encoding="utf-8")
    comments = {name: comment for comment, name in re.findall(r"((?:^ *#.*\n)*)^ *- alert: (\w+)", text, re.MULTILINE)}
    rules = [rule for group in yaml.safe_load(text)["spec"]["groups"] for rule in group["rules"]]
    yield "# Alerts"
    yield ("[Monitoring](../operate.md#monitoring) shows how to install these alerts. The name of each alert links to the section that says what to do. "
           "Words in capitals stand for the alert's labels and value.")
    yield ("One problem usually fires only one alert, however many workloads it blocks. "
           "The [metrics](metrics.md) say where an alert of your own is useful.")
    yield table(("alert", "severity", "for", "meaning"), (row_of(rule, comments[rule["alert"]]) for rule in rules))
