"""The pages show the figures of tests/bench/results.json, and a second run replaces none. These tests need no cluster."""
from importlib import import_module
from types import ModuleType

import pytest
from harness.world import ROOT

pytestmark = pytest.mark.main


@pytest.fixture
def results(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(ROOT / "tests/bench")
    return import_module("results")


def test_pages_are_written_from_the_results(results: ModuleType) -> None:
    document = import_module("document")
    stale = [page for page, text in document.pages(results.load(document.RESULTS)).items() if (ROOT / page).read_text() != text]
    assert not stale, "run tests/bench/document.py"


def test_only_the_first_run_of_the_same_programs_is_published(results: ModuleType) -> None:
    def run(programs: str, value: float) -> object:
        return results.Result("a machine", programs, [results.Figure("s", "time", value, limit=1)])

    published = {"repeated": run("a", 2), "changed": run("a", 2), "left out": run("a", 2)}
    new = {"repeated": run("a", 1), "changed": run("b", 3), "added": run("b", 1)}
    assert results.merged(published, new) == {"repeated": run("a", 2), "changed": run("b", 3), "left out": run("a", 2), "added": run("b", 1)}
