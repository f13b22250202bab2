"""Tables of cases."""
import pytest


def each(names: str, rows: list[tuple]) -> pytest.MarkDecorator:
    """Makes a test of each row. The row's first value names that test."""
    return pytest.mark.parametrize(names, rows, ids=[str(row[0]) for row in rows])
