"""The generator of the reference notices a change of its sources. These tests need no cluster."""
import os
import runpy
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from harness.world import BUILD, ROOT
from source_files import source_files

pytestmark = pytest.mark.main

SOURCES = ("packaging", "manifests", "docs/reference", "core", "operator", "jobs", "*/reasons.hpp", "*/reasons.go")
VALUES = "packaging/helm/konductor/values.yaml"


@pytest.mark.parametrize(("file", "old", "new", "words"), [
    ("plugins/once/reasons.hpp", "/// Warning: ", "/// Warning: New. ", "reasons.md is out of date"),
    ("plugins/once/reasons.hpp", "/// Warning: ", "/// ", "the manual does not explain RunFailed"),
    ("manifests/monitoring/alerts.yaml", "for: 5m", "for: 6m", "alerts.md is out of date"),
    ("operator/program/metrics.cpp", "on konductor_quarantined: ", "on konductor_quarantined: New. ", "metrics.md is out of date"),
    ("operator/program/metrics.cpp", "on konductor_quarantined: ", "on konductor_gone: ", "no program serves that metric"),
    (VALUES, "replicas: 2", "replicas: 4", "settings.md is out of date"),
    (VALUES, "replicas: 2", "replicas: 2\n\nnew: 1", "new needs a comment"),
], ids=["reason", "reason_without_text", "alert", "metric", "unknown_metric", "value", "value_without_comment"])
def test_check_fails_after_a_change_of_a_source(tmp_path: Path, file: str, old: str, new: str, words: str) -> None:
    for source in source_files(*SOURCES, untracked=True):
        (tmp_path / source).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(ROOT / source, tmp_path / source)
    changed = tmp_path / file
    changed.write_text(changed.read_text().replace(old, new))
    done = subprocess.run([sys.executable, tmp_path / "packaging/docs/reference", "--check"], env={**os.environ, "KONDUCTOR_BUILD": str(BUILD)},
                          check=False, capture_output=True, text=True)
    assert done.returncode == 1 and words in done.stderr, done.stderr


CLI11_2_1 = """Options:
  -h,--help                   Print this help message and exit
  --trust-plugin-dir TEXT ... Additional plugin directory
  --kube-api-qps INT:INT in [0 - 1000000]=1000
                              Maximum requests per second
  --until TEXT:{Ready} Needs: --impose
                              Release when the Pod is ready
  --services Needs: --impose  Also limit Pods
"""
CLI11_2_7 = """OPTIONS:
  -h,     --help              Print this help message and exit
          --trust-plugin-dir TEXT ...
                              Additional plugin directory
          --kube-api-qps INT:INT in [0 - 1000000] [1000]
                              Maximum requests
                              per second
          --until TEXT:{Ready} Needs: --impose
                              Release when the Pod is ready
          --services Needs: --impose
                              Also limit Pods
"""


@pytest.mark.parametrize("help_text", [CLI11_2_1, CLI11_2_7], ids=["2.1", "2.7"])
def test_flags_do_not_depend_on_the_version_of_cli11(help_text: str) -> None:
    parse_flags = runpy.run_path(str(ROOT / "packaging/docs/help_flags.py"))["parse_flags"]
    assert [(flag.usage, flag.default, flag.meaning) for flag in parse_flags(help_text)] == [
        ("--trust-plugin-dir VALUE", "", "Additional plugin directory"), ("--kube-api-qps VALUE", "1000", "Maximum requests per second"),
        ("--until Ready", "", "Release when the Pod is ready"), ("--services", "", "Also limit Pods")]
