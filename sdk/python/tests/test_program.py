"""A kondctl that is missing or behaves as no current one does. A shell script plays it."""

import sys

import pytest
from same_rules import enter

import kondctl

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="starts processes")

GRANT = """echo '{"version":1,"event":"granted","token":7,"units":1,"claim":"c","stopAt":%s,"news":1}'"""


@pytest.fixture
def play(tmp_path, monkeypatch):
    def write(script, shell="/bin/sh"):
        (tmp_path / "kondctl").write_text(f"#!{shell}\n{script}\n")
        (tmp_path / "kondctl").chmod(0o755)

    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("KONDCTL", raising=False)
    return write


def test_missing_program_says_how_to_get_one(play, monkeypatch):
    with pytest.raises(kondctl.NotInstalled, match="no kondctl in PATH: install"):
        enter(kondctl.lease("l"))
    play("exit 3")
    monkeypatch.setenv("KONDCTL", "/no/kondctl")
    with pytest.raises(kondctl.NotInstalled, match="cannot start /no/kondctl: No such file or directory; install"):
        enter(kondctl.lease("l"))


def test_missing_loader_says_what_kondctl_needs(play):
    play("", shell="/no/ld-linux.so")
    with pytest.raises(kondctl.NotInstalled, match="needs glibc"):
        enter(kondctl.lease("l"))


@pytest.mark.parametrize(
    ("script", "error", "words"),
    [
        ("""echo 'kondctl: there is no flag "--stdio" here' >&2; exit 2""", kondctl.NotInstalled, "too old"),
        ("""echo 'kondctl: once has no command "hold"' >&2; exit 2""", kondctl.NotInstalled, "too old"),
        ("echo 'x: error while loading shared libraries' >&2; exit 127", kondctl.NotInstalled, "OpenSSL 3"),
        ("""echo '{"version":2,"event":"granted"}'; read line""", kondctl.NotInstalled, "not version 1"),
        ("echo hello", kondctl.NotInstalled, "printed 'hello'"),
        ("printf 'kondctl: no line break' >&2; exit 5", kondctl.Refused, "^no line break$"),
        ("kill -9 $$", kondctl.Error, "signal 9"),
        ("exit 0", kondctl.Error, "without a result"),
        ("""echo '{"version":1,"event":"ended","exitCode":0}'""", kondctl.Error, "without a grant"),
        (f"{GRANT % 1}; read line", kondctl.Lost, "no renewal in time"),
    ],
)
def test_block_is_not_entered(play, script, error, words):
    play(script)
    with pytest.raises(error, match=words), kondctl.lease("l"):
        pytest.fail("nothing is held")


def test_unknown_events_are_ignored_and_a_failed_release_is_logged(play, caplog):
    play(f"""
        echo '{{"version":1,"event":"news"}}'; {GRANT % 1e12}; read line
        echo '{{"version":1,"event":"ended","exitCode":0,"warning":"no answer to '$line'"}}'""")
    assert enter(kondctl.lease("l")).token == 7
    assert caplog.messages == ["lease l: no answer to succeeded"]


def test_check_waits_for_the_renewal_that_found_the_pipe_full(play, monkeypatch):
    renewed = """echo '{"version":1,"event":"renewed","stopAt":%s}'"""
    play(f"{GRANT % 1e12}; read line; {renewed % 1}; /bin/sleep 0.1; {renewed % 1e12}; read line")
    monkeypatch.setattr("kondctl._call._FULL_PIPE_PATIENCE", 60)
    with kondctl.lease("l") as held:
        held._call._child._stdin.write(b"go on\n")
        held._call._child.wait(60)
        held.check()


def test_loss_that_kondctl_reports_only_at_its_end_is_raised(play):
    play(f"""{GRANT % 1e12}; read line; echo '{{"version":1,"event":"ended","exitCode":125,"message":"late"}}'""")
    with pytest.raises(kondctl.Lost, match="late"):
        enter(kondctl.lease("l"))


def test_kondctl_that_does_not_end_is_killed(play, monkeypatch, caplog):
    play(f"{GRANT % 1e12}; exec /bin/sleep 600")
    monkeypatch.setattr("kondctl._call._PATIENCE", 0.01)
    held = enter(kondctl.lease("l"))
    assert "did not end" in caplog.text
    assert held._call._child._popen.wait(60) == -9
