"""A kondctl that is missing or behaves as no current one does. A shell script plays it."""

import asyncio
import json
import logging
import os
import pickle
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest
from same_rules import enter

import kondctl

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="starts processes")

# `say` prints an event of the call that `ask` has read.
CALL = r"""ask() { IFS=' ,' read -r _ id _; }; say() { echo "{\"version\":1,\"id\":$id,\"event\":$1}"; }"""
GRANT = """ask; say '"granted","token":7,"units":1,"claim":"c","stopAt":%s,"news":1'"""
END = """say '"ended","exitCode":0'"""
# Serves one Lease, and refuses a second holder.
SERVE = r"""last=0
    while IFS=' ,' read -r _ id field _; do
        if [ "$field" = '"end":' ]; then [ "$id" = "$holder" ] && holder= && say '"ended","exitCode":0'
        elif [ "$id" -le $last ]; then :
        elif last=$id && [ "$holder" ]; then say '"ended","exitCode":3,"message":"it is still held"'
        else holder=$id; say '"granted","token":'$PPID',"units":1,"claim":"c"'; fi
    done"""


def python(*arguments):
    env = {**os.environ, "PYTHONPATH": os.path.dirname(kondctl.__path__[0])}
    return subprocess.run([sys.executable, *arguments], env=env, capture_output=True, text=True, timeout=300, check=False)


@pytest.fixture
def play(tmp_path, monkeypatch):
    def write(script, shell="/bin/sh", version="0.8.0"):
        (tmp_path / "kondctl").write_text(f'#!{shell}\n[ "$1" = --version ] && echo kondctl {version} && exit\n{CALL}\n{script}\n')
        (tmp_path / "kondctl").chmod(0o755)

    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("KONDCTL", raising=False)
    monkeypatch.setattr("kondctl._program._FOR_ANY_IMAGE", tmp_path / "for-any-image")
    return write


def test_missing_program_says_how_to_get_one(play, monkeypatch):
    with pytest.raises(kondctl.NotInstalled, match="no kondctl in PATH: install"):
        enter(kondctl.lease("l"))
    play("exit 3")
    monkeypatch.setenv("KONDCTL", "/no/kondctl")
    with pytest.raises(kondctl.NotInstalled, match="cannot start /no/kondctl: No such file or directory; install"):
        enter(kondctl.lease("l"))


@pytest.mark.parametrize(
    ("wheels", "used"),
    [
        (None, "any image"),
        ("#!/no/ld-linux.so", "any image"),
        ("#!/bin/sh\necho 'error while loading shared libraries' >&2; exit 127", "any image"),
        ("#!/bin/sh\n[ $1 = --version ] && echo 1 && exit; echo 'kondctl: wheel' >&2; exit 5", "wheel"),
    ],
)
def test_kondctl_for_any_image_is_used_unless_the_wheels_runs(play, tmp_path, monkeypatch, wheels, used):
    play("echo 'kondctl: any image' >&2; exit 5")
    (tmp_path / "kondctl").rename(tmp_path / "for-any-image")
    if wheels:
        (tmp_path / "bin").mkdir()
        (tmp_path / "bin/kondctl").write_text(f"{wheels}\n")
        (tmp_path / "bin/kondctl").chmod(0o755)
        monkeypatch.setattr("kondctl._program._BUNDLE", tmp_path)
    with pytest.raises(kondctl.Refused, match=used):
        enter(kondctl.lease("l"))


def test_missing_loader_says_what_kondctl_needs(play):
    play("", shell="/no/ld-linux.so")
    with pytest.raises(kondctl.NotInstalled, match="needs glibc"):
        enter(kondctl.lease("l"))


@pytest.mark.parametrize(
    ("script", "error", "words"),
    [
        ("echo 'x: error while loading shared libraries' >&2; exit 127", kondctl.NotInstalled, "OpenSSL 3"),
        ("""echo '{"version":2,"event":"granted"}'; read line""", kondctl.NotInstalled, "not version 1"),
        ("echo hello", kondctl.NotInstalled, "printed 'hello'"),
        ("printf 'kondctl: no line break' >&2; exit 5", kondctl.Refused, "^no line break$"),
        ("kill -9 $$", kondctl.Error, "signal 9"),
        ("exit 0", kondctl.Error, "without a result"),
        (f"ask; {END}", kondctl.Error, "without a grant"),
        (f"{GRANT % 1}; read line; {END}", kondctl.Lost, "no renewal in time"),
    ],
)
def test_block_is_not_entered(play, script, error, words):
    play(script)
    with pytest.raises(error, match=words), kondctl.lease("l"):
        pytest.fail("nothing is held")


def test_unknown_events_are_ignored_and_a_failed_release_is_logged(play, caplog):
    play(f"""
        {GRANT % 1e12}; say '"news"'; IFS='"' read -r _ _ _ _ _ end _
        say '"ended","exitCode":0,"warning":"no answer to '$end'"'""")
    assert enter(kondctl.lease("l")).token == 7
    assert caplog.messages == ["lease l: no answer to succeeded"]


def test_check_waits_for_the_renewal_that_found_the_pipe_full(play, monkeypatch):
    renewed = """say '"renewed","stopAt":%s'"""
    play(f"{GRANT % 1e12}; read line; {renewed % 1}; /bin/sleep 0.1; {renewed % 1e12}; read line; {END}")
    monkeypatch.setattr("kondctl._call._FULL_PIPE_PATIENCE", 60)
    with kondctl.lease("l") as held:
        held._call._child._server._pipes.stdin.write(b"go on\n")
        held._call._child.wait(60)
        held.check()


def test_loss_that_kondctl_reports_only_at_its_end_is_raised(play):
    play(f"""{GRANT % 1e12}; read line; say '"ended","exitCode":125,"message":"late"'""")
    with pytest.raises(kondctl.Lost, match="late"):
        enter(kondctl.lease("l"))


def test_kondctl_that_does_not_end_is_killed(play, monkeypatch, caplog):
    play(f"{GRANT % 1e12}; exec /bin/sleep 600")
    monkeypatch.setattr("kondctl._call._PATIENCE", 0.01)
    held = enter(kondctl.lease("l"))
    assert "did not end" in caplog.text
    assert held._call._child._server._pipes.popen.wait(60) == -9


def test_warnings_on_standard_error_are_logged_and_lasting_ones_only_once(play, caplog):
    play("""
        case "$*" in *--quiet*) exit 2; esac
        echo 'Warning: the API is deprecated' >&2
        echo 'Open this page to log in' >&2
        echo 'kondctl: some claims are hidden' >&2
        echo 'kondctl: to allow this: kubectl create role' >&2
        echo '{"holding":[],"waiting":[]}'""")
    for _ in range(2):
        kondctl.lease("warns").status()
    each_time = ["Open this page to log in", "lease warns: to allow this: kubectl create role"]
    assert caplog.messages == ["lease warns: Warning: the API is deprecated", *each_time, *each_time]


@pytest.mark.parametrize(
    "entering",
    [
        "contextlib.ExitStack().enter_context(kondctl.lease('l'))",
        "contextlib.ExitStack().enter_context(lead())",
        "asyncio.run(kondctl.lease('l').__aenter__())",
    ],
)
def test_block_that_nothing_refers_to_is_held_until_the_process_ends_quietly(play, tmp_path, entering):
    play(f"echo $$ >{tmp_path}/pid; {GRANT % 1e12}; read line; {END}")
    program = f"""if True:
        import asyncio, atexit, contextlib, gc, os
        @atexit.register  # so it runs after the handlers of the package
        def is_held():
            gc.collect()
            pipe = os.readlink(f"/proc/{{os.read(os.open('{tmp_path}/pid', 0), 99).decode().strip()}}/fd/0")
            assert pipe in [os.path.realpath(file).rpartition("/")[2] for file in os.scandir("/proc/self/fd")]
        import kondctl
        @contextlib.contextmanager
        def lead():
            with kondctl.lease('l'):
                yield
        log = open("{tmp_path}/log", "w")
        log.write("flushed at the exit")
        {entering}
        is_held()
    """
    flags = ["-W", "error", "-W", "ignore:unclosed file <_io.TextIOWrapper"]
    done = python(*flags, "-c", program)
    assert (done.returncode, done.stderr, (tmp_path / "log").read_text()) == (0, "", "flushed at the exit")


@pytest.mark.parametrize(
    ("script", "call"),
    [
        ("echo 'kondctl: unknown' >&2; exit 2", lambda: enter(kondctl.lease("l"))),
        ("echo 'kondctl: unknown' >&2; exit 2", lambda: kondctl.lease("l").status()),
        ("""ask; say '"ended","exitCode":2,"message":"unknown"'""", lambda: kondctl.rate_limit("r").pause("30")),
    ],
    ids=["serve", "status", "call"],
)
@pytest.mark.parametrize(
    ("version", "error", "words"),
    [
        ("0.6.9", kondctl.NotInstalled, "has the version 0.6.9, and this package needs kondctl 0.7.0 or later: install"),
        ("0.7.0", kondctl.UsageError, "^unknown$"),
        ("0.10.0", kondctl.UsageError, "^unknown$"),
    ],
)
def test_usage_error_of_a_kondctl_that_is_too_old_names_its_version(play, script, call, version, error, words):
    play(script, version=version)
    with pytest.raises(error, match=words):
        call()


@pytest.mark.parametrize(("version", "flags", "failure"), [("0.7.3", [], "release"), ("0.8.0", ["--reports-outcome"], "failed")])
def test_only_blocks_promise_an_outcome_and_only_to_a_kondctl_that_takes_it(play, tmp_path, version, flags, failure):
    play(f"""while read -r line; do
        echo "$line" >>{tmp_path}/lines; id=${{line#* }}; id=${{id%%,*}}
        case $line in *'"end"'*) {END};; *) say '"granted","token":7,"units":1,"claim":"c"';; esac
    done""", version=version)
    enter(kondctl.all_of(kondctl.lease("l"), kondctl.pool("p")))
    with pytest.raises(ZeroDivisionError):
        kondctl.lease("l")(lambda: 1 / 0)()
    kondctl.lease("l").acquire().release()
    kondctl.once("o").acquire().release(succeeded=False)
    lines = [json.loads(line) for line in (tmp_path / "lines").read_text().splitlines()]
    claims = [args for line in lines if "args" in line for args in (line["args"], *line["with"])]
    assert [[word for word in args if "outcome" in word] for args in claims] == [flags, flags, flags, [], []]
    assert [line["end"] for line in lines if "end" in line] == ["succeeded", failure, "release", failure]


def test_kondctl_of_the_previous_minor_version_is_the_oldest_that_is_supported():
    project = tomllib.loads((Path(__file__).parents[1] / "pyproject.toml").read_text())["project"]
    major, minor, _ = map(int, project["version"].split("."))
    assert kondctl._program._OLDEST_RELEASE == (major, minor - 1)


def test_kondctl_that_cannot_begin_to_serve_fails_all_calls_at_once(play, tmp_path):
    play(f"echo >>{tmp_path}/starts; read line; echo 'kondctl: no kubeconfig' >&2; exit 2")

    async def many():
        return await asyncio.gather(*(kondctl.lease("l").acquire_async() for _ in range(3)), return_exceptions=True)

    assert [repr(error) for error in asyncio.run(many())] == ["UsageError('no kubeconfig')"] * 3
    with pytest.raises(kondctl.NotInstalled, match="printed 'hello'"):
        play("echo hello")
        enter(kondctl.lease("l"))


def test_calls_that_overflow_the_pipe_do_not_block_the_loop(play, tmp_path):
    os.mkfifo(tmp_path / "go")
    play(f"""read line <{tmp_path}/go; n=0
        while [ $((n += 1)) -le 50 ] && read line; do echo '{{"version":1,"event":"ended","exitCode":3,"id":'$n'}}'; done""")

    async def many():
        calls = [asyncio.ensure_future(kondctl.lease("l" * 4000).acquire_async()) for _ in range(50)]
        await asyncio.sleep(0)
        (tmp_path / "go").write_text("\n")
        return await asyncio.gather(*calls, return_exceptions=True)

    assert {type(error) for error in asyncio.run(many())} == {kondctl.Busy}


def test_arguments_that_no_line_can_carry_are_refused(play):
    play("read line")
    for key, words in (("\udc80", "no valid text"), ("k" * 70000, "the limit is 65536")):
        with pytest.raises(kondctl.UsageError, match=words):
            enter(kondctl.semaphore("q", key=key))


@pytest.mark.parametrize("places", ["lines", "calls"])
def test_lease_is_free_wherever_ctrl_c_comes(play, places):
    play(SERVE)
    done = python(os.path.join(os.path.dirname(__file__), "interrupts.py"), places)
    assert done.returncode == 0 and "did not end" not in done.stderr, done.stderr
    assert min(map(int, done.stdout.split())) > 0


def test_fork_in_c_gets_a_kondctl_of_its_own(play):
    play(SERVE)
    done = python("-c", """if True:
        import ctypes, os, kondctl
        with kondctl.lease("l") as outer:
            if worker := ctypes.PyDLL(None).fork():
                os.waitpid(worker, 0)
                outer.check()
            else:
                with kondctl.lease("l", timeout=30) as held:
                    print(held.token == os.getpid())
    """)
    assert (done.returncode, done.stdout, done.stderr) == (0, "True\n", "")


@pytest.mark.parametrize(
    "call",
    [
        lambda: enter(kondctl.lease("l", timeout=0.1)),
        lambda: asyncio.run(kondctl.lease("l").acquire_async(timeout=0.1)),
        lambda: kondctl.barrier("b").wait(timeout=0.1),
    ],
)
def test_timeout_is_kept_if_kondctl_never_answers(play, monkeypatch, call):
    play("while read line; do :; done")
    monkeypatch.setattr("kondctl._call._WITHDRAWAL", 0)
    with pytest.raises(kondctl.Timeout, match="kondctl does not answer"):
        call()


def test_kondctl_that_closes_its_output_and_stays_is_killed(play, monkeypatch):
    play("exec /bin/sleep 600 >&-")
    monkeypatch.setattr("kondctl._pipes._EXIT_TIMEOUT", 0.01)
    with pytest.raises(kondctl.Error, match="signal 9"):
        enter(kondctl.lease("l"))


def test_fields_of_notes_and_refusals_count_and_not_their_words(play, caplog):
    play("""ask
        say '"note","level":"info","message":"kondctl: deadlock; trying again"'
        say '"note","level":"warning","topic":"new","message":"kondctl: waiting for a"'
        for twice in 1 2; do say '"note","level":"warning","topic":"setup","message":"b"'; done
        say '"note","level":"warning","topic":"permission","message":"kondctl: c"'
        say '"ended","exitCode":3,"retryAfter":2.5,"message":"d; try again in 9s"'""")
    caplog.set_level(logging.WARNING)
    with pytest.raises(kondctl.Busy, match="9s\nc$") as busy:
        enter(kondctl.lease("l"))
    assert caplog.messages == ["lease l: waiting for a", "lease l: b", "lease l: c"]
    assert pickle.loads(pickle.dumps(busy.value)).retry_after == 2.5
