"""The schedule is the seed's, and every kind of fault comes in a short run."""
import pytest
from chaos.schedule import DECK, MEAN_GAP, schedule


def test_is_the_seeds():
    assert schedule("7", 300) == schedule("7", 300)
    assert schedule("7", 300) != schedule("8", 300)


def test_goes_on_where_a_shorter_one_ends():
    assert schedule("7", 300) == schedule("7", 900)[:len(schedule("7", 300))]


def test_has_every_fault_in_a_short_run():
    for seed in range(50):
        assert {planned.fault for planned in schedule(str(seed), 120)} == set(DECK), seed


def test_is_in_order_and_within_its_time():
    plan = schedule("7", 500)
    assert plan == sorted(plan, key=lambda planned: planned.at)
    assert plan[-1].at < 500
    assert len(plan) == pytest.approx(500 / MEAN_GAP, abs=25)
