"""When the demo has failed."""
import stage
from harness.cases import each

LIMIT = [(start, 10) for start in range(stage.PERMITS)]


@each("name, spans, count, right", [
    ("as many as may", LIMIT, 5, True),
    ("fewer at once, on a busy machine", LIMIT[:4] + [(10, 20)], 5, True),
    ("one too many at once", [*LIMIT, (9, 20)], 6, False),
    ("one did not end", LIMIT, 6, False),
])
def test_only_too_many_at_once_or_too_few_in_all_are_a_failure(name, spans, count, right):
    assert stage.is_right(spans, count) == right
