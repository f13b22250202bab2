"""Fixtures and options of tests/integration and tests/e2e: docs/internals/development.md."""
import pytest

pytest.register_assert_rewrite("harness")
pytest_plugins = ["harness.fixtures", "harness.selection", "harness.results"]
