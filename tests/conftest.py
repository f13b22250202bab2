"""Fixtures and options of all tests that pytest runs: docs/internals/development.md."""
import pytest

pytest.register_assert_rewrite("harness")
pytest_plugins = ["harness.fixtures", "harness.selection", "harness.results"]
