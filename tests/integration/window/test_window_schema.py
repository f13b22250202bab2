"""The API server refuses a Window with a typo, and accepts all that the plugin accepts."""
import itertools
import json
import random

from harness.world import BUILD, World

RANGES = ("Mon-Fri 22:00-06:00", "Sat,Sun", "9:00-17:00", "Fri 12:00-Mon 06:00", "Tues,Wednesdays, 00:00:00-23:59:59", "2027-12-24", "2028-2-29/2028-03-31",
          "2027-12-24 12:00-18:00", "2027-12-24T12:00/2027-12-27 24:00", "third Sat 02:00-06:00", "1st,last Fri of Mar,Jun-Sept", "last 3 days", "first day",
          "day 1,15-31 in Dec", "Sat day 12-18", "Dec 24-Jan 2 # holidays", "Nov-Jan", "Jul 4,6-8, August 1", "Dec 24 12:00-Jan 2 06:00")
PIECES = (*" ,-/:#tT0123456789\t\n\v\N{EN DASH}\N{MINUS SIGN}\N{NO-BREAK SPACE}\N{NARROW NO-BREAK SPACE}\N{NON-BREAKING HYPHEN}", "", "", ":00", "day", "s",
          *" ".join(RANGES).replace("-", " ").replace(",", " ").split(), "WEDNES", "thursd", "Satu", "February", "2nd", "4th", "5th", "second", "fifth")
TYPOS = ("11/26/2037", "24.12.2027", "2037-26-11", "2027-11-31", "2027-02-30", "2100-01-01", "27-12-24", "0 0 * * sat-sun", "09-17", "Mon 9-17", "Mon-Fry",
         "Mon Fri", "Mon-", "Mondy", "weekdays", "9:00", "Mon 9:00", "9:00-25:00", "9:00am-5:00pm", "9:00-17:00 UTC", "9:00-12:00, 13:00-17:00",
         "Decmber 24", "Dec 32", "Dec 24 2027", "day 0", "sixth Sat", "third", "third Sat of", "", " ", "# a note")


def manifest(**spec: object) -> str:
    return json.dumps({"apiVersion": "sync.konductor.io/v1", "kind": "Window", "metadata": {"name": "w"}, "spec": spec})


def refusal(world: World, ns: str, **spec: object) -> str:
    done = world.kubectl("create", "-n", ns, "--dry-run=server", "-f", "-", input=manifest(**spec), check=False)
    return done.stderr if done.returncode else ""


def mutated(rng: random.Random, text: str) -> str:
    for _ in range(rng.randint(0, 3)):
        at = rng.randint(0, len(text))
        text = text[:at] + rng.choice(PIECES) + text[at + rng.choice([0, 0, 1, 2, 3, 6]):]
    return rng.choice([text, text.upper()])


def test_the_api_server_accepts_each_range_that_the_plugin_accepts(world: World, ns: str) -> None:
    rng = random.Random(1)
    texts = sorted({mutated(rng, rng.choice(RANGES)) for _ in range(40_000)} | set(RANGES))
    questions = "".join(f"1800000000 {json.dumps({'open': [text]})}\n" for text in texts)
    answers = world.run(str(BUILD / "bin/window_phases"), input=questions).stdout.split("\n")[1:-1]
    accepted = [text for text, answer in zip(texts, answers, strict=True) if answer.startswith(("Open ", "Closed "))]
    assert set(RANGES) < set(accepted) and len(accepted) > 900
    for batch in itertools.batched(accepted, 400, strict=False):
        assert not refusal(world, ns, open=batch[:200], closed=batch[200:])[:300]


def test_the_api_server_refuses_typos_with_an_example(world: World, ns: str) -> None:
    said = refusal(world, ns, closed=TYPOS)
    assert [typo for index, typo in enumerate(TYPOS) if f"spec.closed[{index}] in body should match '(a range such as Mon-Fri" not in said] == []
    assert "a time zone such as Europe/Berlin" in refusal(world, ns, timeZone="CEST")
    assert not any(refusal(world, ns, timeZone=zone) for zone in (" america/new york ", "utc", "GMT+0", "EST5EDT"))
