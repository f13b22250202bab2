"""Expiries that are early or late are found, and put down to what happened meanwhile."""
from chaos import expiries
from chaos.expiries import BEHIND, COLD, GAP, QUIET, SECOND, Expiry, Incident
from harness.cases import each


class Event:
    def __init__(self, ns, phase, renewed="", uid="u", ttl=10, gone=False):
        self.ns, self.phase, self.renewed, self.uid, self.name, self.ttl, self.gone = ns * SECOND, phase, renewed, uid, uid, ttl, gone


# name, events, incidents, (when, late in s) of each expiry
CASES = [
    ("in time", [Event(0, "Pending"), Event(1, "Granted"), Event(11, "Expired")], [], [(QUIET, 0)]),
    ("a renewal counts anew", [Event(1, "Granted"), Event(5, "Granted", "x"), Event(16, "Expired", "x")], [], [(QUIET, 1)]),
    ("another change does not", [Event(1, "Granted"), Event(5, "Granted"), Event(11, "Expired")], [], [(QUIET, 0)]),
    ("a release is no expiry", [Event(1, "Granted"), Event(5, "Granted", gone=True)], [], []),
    ("due while nobody led", [Event(1, "Granted"), Event(16, "Expired")], [Incident(9 * SECOND, 15 * SECOND)], [(GAP, 1)]),
    ("due just after the takeover", [Event(1, "Granted"), Event(12, "Expired")], [Incident(2 * SECOND, 10 * SECOND)], [(BEHIND, 1)]),
    ("due after the takeover", [Event(1, "Granted"), Event(11, "Expired")], [Incident(2 * SECOND, 9 * SECOND)], [(QUIET, 0)]),
    ("freed just before the leader died", [Event(1, "Granted"), Event(11, "Expired")], [Incident(11 * SECOND, 19 * SECOND)], [(QUIET, 0)]),
    ("freed before it was noticed that somebody leads",
     [Event(1, "Granted"), Event(1, "Granted", uid="v"), Event(13, "Expired"), Event(14, "Expired", uid="v")],
     [Incident(9 * SECOND, 15 * SECOND)], [(GAP, 0), (GAP, 1)]),
    ("taken over by one that had just started", [Event(1, "Granted"), Event(14, "Expired")],
     [Incident(6 * SECOND, 7 * SECOND, since=4 * SECOND)], [(COLD, 3)]),
    ("a cold start meanwhile", [Event(1, "Granted"), Event(15, "Expired")], [Incident(2 * SECOND, 4 * SECOND, True)], [(COLD, 4)]),
    ("a cold start before it", [Event(5, "Granted"), Event(15, "Expired")], [Incident(2 * SECOND, 4 * SECOND, True)], [(QUIET, 0)]),
]


@each("name, events, incidents, wanted", CASES)
def test_are_put_down_to_what_happened(name, events, incidents, wanted):
    found = expiries.expiries(events, lambda ttl: ttl * SECOND, incidents)
    assert [(one.when, one.late / SECOND) for one in found] == wanted


def test_are_early_before_the_holders_own_deadline():
    one = Expiry("a", 2 * SECOND, 10 * SECOND, 11 * SECOND)
    assert expiries.early([one], {"a": 1 * SECOND}) == []
    assert len(expiries.early([one], {"a": 1 * SECOND + 1})) == 1


def test_of_one_takeover_are_a_crowd():
    def freed_at(due, when=GAP):
        return Expiry("a", 0, 0, due, when, due)
    assert expiries.crowd([]) == 0
    assert expiries.crowd([freed_at(1), freed_at(2), freed_at(2), freed_at(2, QUIET)]) == 2


def test_are_late_by_the_raw_writes_of_the_run():
    # kind of time, lateness of each claim, time of a burst, violations; raw writes take 10 in the median and 100 at the 99th percentile
    cases = [(QUIET, [30] * 100, 0, 0), (QUIET, [31] * 100, 0, 1), (QUIET, [31] * 100, 1000, 1),
             (QUIET, [10] * 98 + [300] * 2, 0, 0), (QUIET, [10] * 98 + [301] * 2, 1000, 1), (QUIET, [10] * 1000 + [9000], 0, 0),
             *((when, [10] * 1000 + [late], burst, wrong) for when in (GAP, BEHIND)
               for late, burst, wrong in ((300, 0, 0), (301, 0, 1), (600, 200, 0), (601, 200, 1))),
             (COLD, [10_600], 200, 0), (COLD, [10_601], 200, 1)]
    for unit in (SECOND // 100_000, SECOND // 10):  # the speed of the machine changes no verdict
        writes = [10 * unit] * 98 + [100 * unit] * 2
        for when, lateness, burst, wrong in cases:
            found = [Expiry("a", 0, 10_000 * unit, late * unit, when, 0) for late in lateness]
            assert len(expiries.too_late(found, writes, burst * unit)) == wrong, (when, max(lateness), burst, unit)
