"""against_zoneinfo.py PROGRAM: compares the Window's phase and next change with Python's zoneinfo, for random specs in all zones.

Run it with the Python of `packaging/setup --path python-zones`, which has the plugin's release of the time zone database.
"""
import calendar
import datetime
import functools
import json
import random
import subprocess
import sys
import zoneinfo

import tzdata

STEP = 300  # seconds; all ranges here, and all offsets of zones, are multiples of it
DAY = 86400
HORIZON = 12 * DAY  # how far the next change is searched
DAYS = ("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday")


def clock_at(zone, time):
    return datetime.datetime.fromtimestamp(time, zone).replace(tzinfo=None)


def offset_changes(zone, year):
    start = int(datetime.datetime(year, 1, 1, tzinfo=datetime.UTC).timestamp())

    def offset(time):
        return datetime.datetime.fromtimestamp(time, zone).utcoffset()
    days = [day for day in range(start, start + 365 * DAY, DAY) if offset(day) != offset(day + DAY)]
    return [next(time for time in range(day, day + DAY + 1, STEP) if offset(time) != offset(day)) for day in days]


def random_days(rng, date):
    """Returns the text of days by month or year, among which is this date, and a function that tells if a date is one of them."""
    def month_of(day):
        return [datetime.date(day.year, day.month, number) for number in range(1, calendar.monthrange(day.year, day.month)[1] + 1)]

    def namesakes(day):
        return [other for other in month_of(day) if other.weekday() == date.weekday()]

    def from_to(first, value, last):
        return first <= value <= last if first <= last else value >= first or value <= last

    weekday, place, from_end = DAYS[date.weekday()], namesakes(date).index(date), len(month_of(date)) - date.day + 1
    ordinal = rng.choice([("first", "second", "third", "fourth", "fifth"), ("1st", "2nd", "3rd", "4th", "5th")])[place]
    later = date + datetime.timedelta(days=rng.randint(0, 9))
    text, has = rng.choice([
        (f"{ordinal} {weekday}", lambda day: namesakes(day)[place:place + 1] == [day]),
        (f"{ordinal},last {weekday[:3]}", lambda day: day in namesakes(day)[place:place + 1] + namesakes(day)[-1:]),
        (f"last {from_end} days", lambda day: day in month_of(day)[-from_end:]),
        (f"day {date.day}", lambda day: day.day == date.day),
        (f"day {date.day}-{later.day}", lambda day: from_to(date.day, day.day, later.day)),
        (f"{weekday} day {date.day}-{later.day}", lambda day: day.weekday() == date.weekday() and from_to(date.day, day.day, later.day)),
    ])
    return rng.choice([
        (text, has),
        (f"{text} of {date:%b}", lambda day: day.month == date.month and has(day)),
        (f"{date:%b %d}-{later:%B} {later.day}", lambda day: from_to((date.month, date.day), (day.month, day.day), (later.month, later.day))),
        (f"{date:%B}-{later:%b}", lambda day: from_to(date.month, day.month, later.month)),
    ])


def random_range(rng, around):
    """Returns the text of a range that begins or ends near this local time, and a function that tells if a local time is in it."""
    def near():
        return around + datetime.timedelta(seconds=STEP * rng.choice([rng.randint(-24, 24), rng.randint(-600, 600)]))
    first, last = sorted((near(), near()))
    if first.time() == last.time():
        last += datetime.timedelta(seconds=STEP)
    dash = rng.choice(["-", " - ", "\N{EN DASH}"])
    name = rng.choice([lambda day: DAYS[day][:3], lambda day: DAYS[day].upper()])
    times = f"{first.hour}:{first:%M}{dash}{last:%H:%M}"
    days = {(first.weekday() + more) % 7 for more in range(rng.randint(1, 6))}
    day_range = f"{name(first.weekday())}{dash}{name((first.weekday() + len(days) - 1) % 7)}"

    def in_times(clock, on_days):
        if first.time() < last.time():
            return clock.weekday() in on_days and first.time() <= clock.time() < last.time()
        return (clock.weekday() in on_days and clock.time() >= first.time()) or ((clock.weekday() - 1) % 7 in on_days and clock.time() < last.time())

    some_days, has_day = random_days(rng, first.date())
    has_day = functools.cache(has_day)

    def on_some_days(start, length):
        """The range begins at this time on each of these days."""
        return lambda clock: any(has_day(day) and datetime.timedelta() <= clock - datetime.datetime.combine(day, start) < length
                                 for day in (clock.date() - datetime.timedelta(days=back) for back in range(length.days + 2)))

    def in_year(clock):
        begins, ends, shows = ((time.month, time.day, time.time()) for time in (first, last, clock))
        return begins <= shows < ends if begins < ends else shows >= begins or shows < ends

    midnight, day = datetime.datetime.combine(first.date(), datetime.time()), datetime.timedelta(days=1)
    return rng.choice([
        (some_days, lambda clock: has_day(clock.date())),
        (f"{some_days} {times} # a note", on_some_days(first.time(), (last - first) % day)),
        (f"{some_days}, {first:%H:%M}{dash}23:59", on_some_days(first.time(), midnight + day - first)),
        (f"{first:%b %d %H:%M}{dash}{last:%b %d %H:%M}", in_year),
        (times, lambda clock: in_times(clock, range(7))),
        (f"{day_range} {times}", lambda clock: in_times(clock, days)),
        (", ".join(map(name, days)), lambda clock: clock.weekday() in days),
        (f"{name(first.weekday())} {first:%H:%M}{dash}{name(last.weekday())} {last:%H:%M}", lambda clock: (clock - first) % datetime.timedelta(weeks=1) < last - first),
        (f"{first:%Y-%m-%d}/{last:%Y-%m-%d}", lambda clock: first.date() <= clock.date() <= last.date()),
        (f"{first:%Y-%m-%dT%H:%M}/{last:%Y-%m-%d %H:%M}", lambda clock: first <= clock < last),
    ])


def random_case(rng, zone, around, days_before=0):
    """Returns a time, a horizon, a spec, the phase, and the next change if that is before the horizon."""
    opening = [random_range(rng, clock_at(zone, around)) for _ in range(rng.randint(0, 3))]
    closing = [random_range(rng, clock_at(zone, around)) for _ in range(rng.randint(0 if opening else 1, 2))]
    spec = {"timeZone": zone.key, "closed": [text for text, _ in closing]}
    if opening:
        spec["open"] = [text for text, _ in opening]
    override = rng.choice([None, None, None, "Open", "Closed"])
    until = around + STEP * rng.randint(-30, 30)
    if override:
        spec["override"] = {"phase": override, "until": datetime.datetime.fromtimestamp(until, zone).isoformat()}

    def phase_at(time):
        if override and time < until:
            return override
        clock = clock_at(zone, time)
        is_open = (not opening or any(has(clock) for _, has in opening)) and not any(has(clock) for _, has in closing)
        return "Open" if is_open else "Closed"

    now, horizon = around - days_before * DAY + rng.randint(-3 * 3600, 3600), around + HORIZON
    phase, first = phase_at(now), now - now % STEP + STEP
    return now, horizon, spec, phase, next((time for time in range(first, horizon, STEP) if phase_at(time) != phase), None)


def main():
    zoneinfo.reset_tzpath([])  # the package, and not the database of this machine
    rng = random.Random(1)
    cases, at_changes = [], 0
    for name in sorted(zoneinfo.available_timezones() - {"Factory"}):
        zone = zoneinfo.ZoneInfo(name)
        changes = offset_changes(zone, 2027) + offset_changes(zone, rng.randint(2020, 2098))
        at_changes += 3 * len(changes)
        times = 3 * changes + [STEP * rng.randint(1_600_000_000 // STEP, 4_000_000_000 // STEP) for _ in range(3)]
        cases += [random_case(rng, zone, time) for time in times]
    for name in ("Europe/Berlin", "America/Santiago", "Australia/Lord_Howe"):
        zone = zoneinfo.ZoneInfo(name)
        for date in ((2028, 1, 1), (2028, 2, 29), (2028, 3, 1), (2029, 3, 1), (2096, 2, 29), (2099, 1, 1)):
            midnight = int(datetime.datetime(*date, tzinfo=zone).timestamp())
            cases += [random_case(rng, zone, midnight, days_before) for days_before in (*[0] * 20, 40, 40, 370)]
    questions = "".join(f"{now} {json.dumps(spec, ensure_ascii=False)}\n" for now, _, spec, _, _ in cases)
    release, *answers = subprocess.run([sys.argv[1]], input=questions, capture_output=True, encoding="utf-8", check=True).stdout.splitlines()
    assert release == tzdata.IANA_VERSION, f"the plugin has the database {release}, but packaging/setup pins {tzdata.IANA_VERSION}"
    for (now, horizon, spec, phase, change), answer in zip(cases, answers, strict=True):
        found_phase, _, found_change = answer.partition(" ")
        assert found_phase == phase, f"{spec} at {now}: {answer}, but it is {phase}"
        within_horizon = int(found_change) if 0 <= int(found_change) < horizon else None
        assert within_horizon == change, f"{spec} at {now}: {answer}, but it changes at {change}"
    assert at_changes > 1000
    print(f"{len(cases)} cases agree, {at_changes} of them at a change of the offset")


if __name__ == "__main__":
    main()
