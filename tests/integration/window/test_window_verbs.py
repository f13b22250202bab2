"""The verbs that write a Window, and `kondctl plugin verify` for kinds that close."""
import time
from datetime import datetime

import pytest
from harness.windows import Window, rfc3339
from harness.world import BUILD, Operator, World, wait_for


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


def test_until_is_read_in_the_zone_of_the_window_and_waiters_see_the_note(world: World, ns: str, operator: Operator) -> None:
    window, note = Window(world, ns).create(timeZone="Asia/Kolkata"), 'INC-7: "db" $(is) down \N{FIRE}'
    assert "override.until 2090-01-13T00:00:00+05:30" in window.kondctl("close", "--until=2090-01-12", "--note", note).stdout
    window.shows("Closed")
    assert note in window.kondctl("pass", expect=3).stderr
    assert note in window.kondctl("status").stdout
    assert note in world.kondctl("why", "window/w", "-n", ns).stdout
    window.kondctl("close", "--until=2h")
    override = window.get()["spec"]["override"]
    assert abs(datetime.fromisoformat(override["until"]).timestamp() - time.time() - 7200) < 600 and "note" not in override


def test_a_remark_reaches_the_user_of_kubectl_as_an_event(world: World, ns: str, operator: Operator) -> None:
    Window(world, ns).create(open=["day 31"])
    wait_for("the remark", lambda: "has no day 31" in world.kubectl("get", "events", "-n", ns).stdout)


@pytest.mark.parametrize(("words", "code", "said"), [
    ("window --closed=2100-01-01", 2, "from 1970 to 2099"),
    ("window --closed=2027-12-20/2027-01-03", 2, "its last date is before its first date"),
    ("window --time-zone=EST", 0, "5h behind UTC"),
    ("gate --for=job/", 2, "job/"),
])
def test_client_dry_run_asks_the_plugin(world: World, words: str, code: int, said: str) -> None:
    kind, flag = words.split()
    done = world.kondctl(kind, "create", "w", flag, "--dry-run=client", "-o", "yaml", kubeconfig=world.dir / "none")
    assert (done.returncode, bool(done.stdout)) == (code, code == 0) and said in done.stderr, done.stderr


def test_comma_does_not_split_a_range(world: World, ns: str) -> None:
    window = Window(world, ns)
    window.kondctl("create", "--open", "Sat,Sun", "--open=Mon,Wed 22:00-06:00", "--time-zone=Europe/Berlin")
    assert window.get()["spec"]["open"] == ["Sat,Sun", "Mon,Wed 22:00-06:00"]
    window.kondctl("set", "--open", "Fri,Sat")
    assert window.get()["spec"]["open"] == ["Fri,Sat"]


@pytest.mark.parametrize(("words", "cause"), [
    (("open", "--until=tonight"), '--until "tonight" is not a valid time. Write it like 2h, 18:00'),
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
