"""The judge of barriers finds each violation that is planted here, and nothing where there is none."""
from chaos import rounds_judge
from harness.cases import each

WORKERS = ["a", "b"]


def line(what, ns, who, number=1, **facts):
    return {"what": what, "ns": ns, "who": who, "round": number, **facts}


# name, records, what is found
PASSAGES = [
    ("after all have arrived", [line("arrives", 1, "a"), line("arrives", 2, "b"), line("passed", 3, "a"), line("passed", 4, "b")], []),
    ("before the last has arrived", [line("arrives", 1, "a"), line("passed", 2, "a"), line("arrives", 3, "b"), line("passed", 4, "b")],
     ["round 1 passed by a at 0.000 s without b"]),
    ("one never arrives", [line("arrives", 1, "a"), line("passed", 2, "a")], ["round 1 passed by a at 0.000 s without b"]),
    ("one who comes twice is not two", [line("arrives", 1, "a"), line("arrives", 2, "a"), line("passed", 3, "a")],
     ["round 1 passed by a at 0.000 s without b"]),
    ("an arrival at another round is none at this", [line("arrives", 1, "a", 2), line("arrives", 2, "b"), line("passed", 3, "a", 2)],
     ["round 2 passed by a at 0.000 s without b"]),
    ("who comes again later has come", [line("arrives", 1, "a"), line("arrives", 2, "b"), line("passed", 3, "a"), line("arrives", 4, "b"),
                                        line("passed", 5, "b")], []),
    ("lines of several processes are not in the order of their times",
     [line("passed", 3, "a"), line("arrives", 2, "b"), line("arrives", 1, "a")], []),
]


def meeting(name, arrived, heard, asked=0):
    """Three of four are enough for 4 s; times are in seconds."""
    lines = [("arrives", at - 0.1, {}) for at in arrived] + [("arrived", at, {}) for at in arrived] + [("arrives", at, {}) for at in range(asked)]
    lines += [("heard", at, {"verdict": verdict}) for at, verdict in heard]
    return [{"what": what, "barrier": name, "ns": int(at * rounds_judge.SECOND), **facts} for what, at, facts in lines]


# name, records, what is found
VERDICTS = [
    ("open at the quorum", meeting("immediate", (1, 1, 2), [(2.1, "Open"), (2.2, "Open")]), ""),
    ("open below the quorum", meeting("immediate", (1, 1, 3), [(2, "Open")]), "open with 2 of 3"),
    ("a quorum that has to wait for the timeout", meeting("attimeout", (1, 1, 1), [(2, "Open")]), "open with 3 of 4"),
    ("open by the quorum at the timeout", meeting("attimeout", (1, 1, 1), [(5, "Open")]), ""),
    ("failed with too few", meeting("immediate", (1, 1, 5.5), [(5, "Failed")]), ""),
    ("failed although enough had come", meeting("immediate", (1, 1, 2), [(5, "Failed")]), "failed although 3 were in time"),
    ("failed while some were about to come", meeting("immediate", (1, 1), [(5, "Failed")], asked=3), ""),
    ("two verdicts", meeting("immediate", (1, 1, 2), [(2, "Open"), (5, "Failed")]), "the verdicts are ['Failed', 'Open']"),
    ("no verdict", meeting("immediate", (1, 1, 2), [(2, "exit 1: why")]), "the verdicts are ['exit 1: why']"),
]


@each("name, records, wanted", PASSAGES)
def test_finds_who_passes_early(name, records, wanted):
    assert rounds_judge.early_passages(records, WORKERS) == wanted


@each("name, records, wanted", VERDICTS)
def test_finds_wrong_verdicts(name, records, wanted):
    found = rounds_judge.wrong_verdicts(records, 4, 3, 4 * rounds_judge.SECOND)
    assert len(found) == bool(wanted), found
    assert wanted in "".join(found)


def test_finds_who_is_refused():
    records = [line("arrives", 1, "a"), line("refused", 2, "a", why="exit 5: failed")]
    assert rounds_judge.refusals(records) == ["round 1 refused to a: exit 5: failed"]


def test_counts_rounds_that_all_have_passed():
    records = [line("arrives", 1, "a"), line("arrives", 5, "b"), line("passed", 6, "a"), line("passed", 9, "b"), line("arrives", 10, "a", 2)]
    assert rounds_judge.rounds_of(records, WORKERS) == (1, 4)


def test_leaves_out_of_the_longest_what_was_asked_for_again():
    records = [line("arrives", 1, "a"), line("arrives", 2, "b"), line("arrives", 8, "b"), line("passed", 3, "a"), line("passed", 9, "b")]
    assert rounds_judge.rounds_of(records, WORKERS) == (1, 0)
