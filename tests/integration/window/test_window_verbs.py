"""The verbs that write a Window, and `kondctl plugin verify` for kinds that close."""
import time

import pytest
from harness.windows import Window, rfc3339
from harness.world import BUILD, Operator, World


def test_override_never_inherits_an_end(world: World, ns: str, operator: Operator) -> None:
    window, until = Window(world, ns), rfc3339(time.time() + 3600)
    window.kondctl("create")
    window.shows("Open")
    done = window.kondctl("close", "--until", until)
    assert done.stdout == f"set window {ns}/w: override.phase Closed, override.until {until}\n"
    assert "warning" not in done.stderr.lower() and until in done.stderr
    window.shows("Closed")
    for shown in (world.kubectl("get", "windows", "-n", ns), world.kondctl("window", "list", "-n", ns), window.kondctl("status")):
        assert "Closed" in shown.stdout and until in shown.stdout, shown.stdout
    window.kondctl("close")
    assert window.get()["spec"]["override"] == {"phase": "Closed"}
    window.kondctl("resume")
    assert "override" not in window.get()["spec"]
    window.shows("Open")


def test_freeze_continues_after_a_hotfix_and_a_restart(world: World, ns: str, operator: Operator) -> None:
    window = Window(world, ns).create()
    window.kondctl("close")
    window.shows("Closed")
    window.kondctl("open", "--until", rfc3339(time.time() + 3600))
    window.kondctl("pass", "--wait", "--timeout=30s")
    operator.kill()
    world.api.patch(ns, "windows", "w", {"spec": {"override": {"until": rfc3339(time.time() + 2)}}})
    operator.start()
    window.shows("Closed")
    assert "until somebody removes its override" in window.kondctl("pass", expect=3).stderr
    window.kondctl("resume")
    window.kondctl("pass", "--wait", "--timeout=30s")
    assert not window.get()["status"].get("state")


def test_comma_does_not_split_a_range(world: World, ns: str) -> None:
    window = Window(world, ns)
    window.kondctl("create", "--open", "Sat,Sun", "--open=Mon,Wed 22:00-06:00", "--time-zone=Europe/Berlin")
    assert window.get()["spec"]["open"] == ["Sat,Sun", "Mon,Wed 22:00-06:00"]
    window.kondctl("set", "--open", "Fri,Sat")
    assert window.get()["spec"]["open"] == ["Fri,Sat"]


@pytest.mark.parametrize(("words", "cause"), [
    (("open", "--until=18:00"), '--until "18:00" is not a time in RFC 3339. Write the date, the time and the zone, such as 2'),
    (("close", "--until=2020-01-01T00:00:00Z"), "has passed"),
    (("close", "--until=2200-01-01T00:00:00Z"), "before the year 2100"),
    (("set", "--time-zone=Europe/Berln"), "Did you mean Europe/Berlin?"),
    (("set", "--open=Mon-Fry"), '"Mon-Fry", which cannot be read'),
])
def test_bad_input_is_refused_and_changes_nothing(world: World, ns: str, words: tuple[str, str], cause: str) -> None:
    window = Window(world, ns).create(is_open=False)
    assert cause in window.kondctl(*words, expect=2).stderr
    assert window.get()["metadata"]["generation"] == 1


def test_bad_spec_is_not_created_but_a_stored_one_can_be_closed(world: World, ns: str) -> None:
    window = Window(world, ns)
    assert "Did you mean" in window.kondctl("create", "--time-zone=Europe/Berln", expect=2).stderr
    window.create(timeZone="Europe/Berln")
    assert "cannot work with this spec" in window.kondctl("close").stderr
    window.kondctl("set", "--time-zone=Europe/Berlin")


def test_verify_finds_a_grant_after_the_closing(world: World) -> None:
    def verify(*words: str) -> str:
        done = world.run(str(BUILD / "bin/kondctl"), "plugin", "verify", *words, check=False)
        return f"{done.returncode} {done.stdout}{done.stderr}"

    faulty = verify(str(BUILD / "tests/plugins/faulty/latebell.so"))
    assert faulty.startswith("1 failed") and 'decide grants while status.phase is "Closed"' in faulty, faulty
    ours = str(world.plugins / "window.so")
    for flags in ((), ("--spec", '{"open": ["Mon 22:00-23:00"]}')):
        said = verify(ours, *flags)
        assert said.startswith("0 passed") and "never closed" not in said, said
    assert "was never closed" in verify(ours, "--spec", "{}")
