import pytest

from kondctl.testing import Fake

pytest.register_assert_rewrite("same_rules")


@pytest.fixture
def fake():
    with Fake() as one:
        yield one
