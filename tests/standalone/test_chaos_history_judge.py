"""The judge of `kondctl history` finds each violation that is planted here, and nothing where there is none."""
from chaos.history_judge import Witness, judge

WITNESS = Witness({"uid": "u"}, {"token": 7}, asked=100, granted=110, end=130)


def at(second):
    return f"1970-01-01T00:{second // 60:02}:{second % 60:02}Z"


ROW = {"uid": "u", "token": 7, "state": "Ended", "grantedAt": at(109), "endedAt": at(131)}


def violations(rows, *gaps, witness=WITNESS):
    coverage = {"from": at(0), "to": at(900), "gaps": [{"from": at(first), "to": at(last)} for first, last in gaps]}
    return judge({"object": "ns/w", "holds": rows, "coverage": coverage}, [witness])[1]


def test_accepts_a_row_or_a_named_gap():
    assert violations([ROW]) + violations([], (105, 140)) == []


def test_finds_a_missing_or_double_row():
    assert violations([]) and violations([], (300, 400)) and violations([ROW, ROW])


def test_finds_a_wrong_row():
    for wrong in ({"token": 8}, {"grantedAt": at(120)}, {"grantedAt": at(90)}, {"endedAt": at(120)}, {"state": "Holds"}, {"state": "Unknown"}):
        assert violations([{**ROW, **wrong}]), wrong


def test_a_call_with_several_claims_needs_one_row_that_fits():
    call = Witness({"holder": "h"}, {}, asked=100, granted=110)
    used, late = {**ROW, "holder": "h"}, {**ROW, "holder": "h", "uid": "v", "grantedAt": at(120)}
    assert violations([used, late], witness=call) == []
    assert violations([late], witness=call)
    assert violations([used, {**late, "state": "Holds"}], witness=call)
