"""The judge of commands finds each violation that is planted here, and nothing where there is none."""
from chaos import commands_judge as judge
from harness.cases import each


def asks(who, **facts):
    return {"what": "asks", "who": who, **facts}


def works(who, items="", what="works"):
    return {"what": what, "who": who, "claim": f"claim-{who}", "items": items}


def succeeds(who):
    return works(who, what="succeeds")


def answer(who, code=0, **facts):
    return {"what": "answer", "who": who, "code": code, **facts}


def edit(*items):
    return [{"what": what, "items": items} for what in ("edits", "edited")]


def takes(*spans):
    return [line for who, (begin, end) in enumerate(spans)
            for line in (asks(who, count=1, ns=begin * judge.SECOND), answer(who, ns=end * judge.SECOND))]


def once(*finished):
    return lambda records: judge.of_once(judge.works_of(records), finished)


def keys(records):
    return judge.of_keys(judge.works_of(records), 2)


def rwlock(records):
    return judge.of_rwlock(judge.works_of(records))


def rate(records):
    return judge.of_rate(records, per_second=1, burst=2, oldest=5 * judge.SECOND, slack=0)


SAME, OTHERS = [asks(who, key="k") for who in "ab"], [asks(who, key=who) for who in "abc"]
TOGETHER = [works("a"), works("b"), works("a")]
# name, judge, records, how each violation begins
CASES = [
    ("once: the next tries after a failure", once("claim-a"), [*SAME, works("a"), answer("a", 9), works("b")], []),
    ("once: the next tries after a success that was not recorded", once(), [*SAME, succeeds("a"), answer("a"), works("b")], []),
    ("once: the next skips", once("claim-a"), [*SAME, succeeds("a"), answer("b"), answer("a")], []),
    ("once: another key runs", once("claim-a"), [*OTHERS, succeeds("a"), answer("a"), works("b")], []),
    ("once: two keys together", once(), [*OTHERS, *TOGETHER], ["at work together"]),
    ("once: a run after the record", once("claim-a"), [*SAME, succeeds("a"), works("b"), answer("a")], ["ran after"]),
    ("once: a run after a skip", once(), [*SAME, asks("c", key="k"), succeeds("a"), answer("b"), works("c")], ["ran after"]),
    ("once: a skip after a failure", once("claim-a"), [*SAME, works("a"), answer("b")], ["skipped"]),
    ("keys: two keys together", keys, [*OTHERS, *TOGETHER], []),
    ("keys: one key twice", keys, [*SAME, *TOGETHER], ["at work together"]),
    ("keys: more than the permits", keys, [*OTHERS, *TOGETHER, works("c"), works("a"), works("b")], ["3 at work"]),
    ("rwlock: readers together", rwlock, [*SAME, *TOGETHER], []),
    ("rwlock: a writer beside a reader", rwlock, [asks("a"), asks("b", writes=True), *TOGETHER], ["at work together"]),
    ("pool: an item each", judge.of_pool, [*edit("x", "y"), *SAME, works("a", "x"), works("b", "y"), works("a", "x")], []),
    ("pool: one item twice", judge.of_pool, [*edit("x"), *SAME, works("a", "x"), works("b", "x"), works("a", "x")], ["at work together"]),
    ("pool: removed after the question", judge.of_pool, [*edit("x"), asks("a"), *edit("y"), works("a", "x")], []),
    ("pool: removed before the question", judge.of_pool, [*edit("x"), *edit("y"), asks("a"), works("a", "x")], ["the Pool had only y"]),
    ("pool: too few items", judge.of_pool, [*edit("x"), asks("a", count=2), works("a", "x")], ["asked for 2"]),
    ("rate: the burst, then the rate", rate, takes((0, 0), (0, 0), (0, 1), (0, 2)), []),
    ("rate: more than the burst", rate, takes((0, 0), (0, 0), (0, 0)), ["3 units"]),
    ("rate: all start together after an outage", rate, takes(*[(0, 60)] * 8), ["8 units"]),
]


@each("name, judged, records, beginnings", CASES)
def test_finds_what_is_planted(name, judged, records, beginnings):
    found = judged(records)
    assert len(found) == len(beginnings), found
    assert all(map(str.startswith, found, beginnings)), found
