"""Real programs that leave processes behind give the same result under `kondctl run` as under flock, and do not keep the claim.

`make verify T=real-programs` installs the programs and runs these tests. test_run_leftovers.py and test_run_readers.py have quick stand-ins.
"""
import contextlib
import dataclasses
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from harness.command import is_gone
from harness.kinds import ONCE, SEMAPHORE, phase
from harness.process_trees import ProcessTree, children_of, command_line_of
from harness.slowness import in_time
from harness.sshd import sshd
from harness.world import BUILD, ROOT, wait_for

pytestmark = pytest.mark.long

FREE_WITHIN = 5  # seconds from the command's exit
PATIENCE = 180  # seconds for a program; a compiler is slow on a busy machine

# No program reports its use, looks for updates, or reads the machine's settings. Ansible, git, Java and OpenSSH have no telemetry.
SETTINGS = {
    "LANG": "C.UTF-8",
    "DOTNET_CLI_TELEMETRY_OPTOUT": "true",
    "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE": "true",
    "DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK": "true",
    "DOTNET_SDK_VULNERABILITY_CHECK_DISABLE": "true",
    "DOTNET_GENERATE_ASPNET_CERTIFICATE": "false",
    "DOTNET_ADD_GLOBAL_TOOLS_TO_PATH": "false",
    "DOTNET_NOLOGO": "true",
    "DOTNET_EnableDiagnostics": "0",
    "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT": "true",  # so .NET needs no ICU
    "NUGET_CERT_REVOCATION_MODE": "offline",
    "GIT_CONFIG_NOSYSTEM": "true",
    "GIT_AUTHOR_DATE": "2020-01-01T00:00:00Z",
    "GIT_COMMITTER_DATE": "2020-01-01T00:00:00Z",
}
UNTIL_GO = "until [ -e $D/go ]; do sleep 0.1; done"


@dataclasses.dataclass(frozen=True)
class Program:
    """The script runs in bash, in the directory $D. It writes its results to $D/out, and fails unless $CODE is 0."""
    script: str
    prints: str  # a part of its output, which shows that it has done its work
    files: dict[str, str] = dataclasses.field(default_factory=dict)
    servers: tuple[str, ...] = ()  # a part of the command line of each process that must outlive the claim
    still_works: Callable[["Run"], None] = lambda _: None  # uses these servers after the release


class Run:
    """One run of a program, in a new directory that is also its home."""

    def __init__(self, folder, tree, environment):
        self.folder, self.tree, self.environment, self.printed = folder, tree, environment, b""
        os.set_blocking(tree.reaper.stdout.fileno(), False)  # a daemon may keep the pipe open

    def text(self, name):
        file = self.folder / name
        return file.read_text() if file.exists() else ""

    def describe(self):
        return f"\nstdout: {self.stdout()}\nstderr: {self.text('stderr')}\nprocesses:\n{self.tree.describe()}"

    def wait_for(self, what, condition, timeout=PATIENCE):
        return wait_for(lambda: what + self.describe(), condition, timeout)

    def wait_for_command(self):
        first = int(self.wait_for("the command has started", lambda: self.text("first")))
        self.wait_for("the command has exited", lambda: is_gone(first))

    def wait_for_wrapper(self, timeout=PATIENCE):
        self.wait_for("kondctl or flock has exited", lambda: self.tree.code() is not None, timeout)

    def stdout(self):
        self.printed += self.tree.reaper.stdout.read() or b""
        return self.printed.decode()

    def files(self):
        return {file.name: file.read_bytes() for file in (self.folder / "out").iterdir()}

    def find(self, words):
        return [pid for pid in self.tree.processes() if words in command_line_of(pid)]

    def shell(self, script):
        """Runs another script with the same settings, and returns its output."""
        output = Path(tempfile.mkdtemp(dir=self.folder))
        with open(output / "text", "wb") as text, ProcessTree(output / "code", "bash", "-c", script, cwd=self.folder, env=self.environment,
                                                              stdout=text, stderr=text) as tree:
            wait_for(f"{script} has exited", lambda: tree.code() is not None, PATIENCE)
        assert tree.code() == 0, (output / "text").read_text()
        return (output / "text").read_text()


@pytest.fixture(scope="module")
def installed():
    return Path(subprocess.run([ROOT / "packaging/setup", "--path", "real-programs"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip())


@pytest.fixture
def start(world, installed):
    """A function that starts a program below a wrapper. All processes of the program are killed after the test."""
    with contextlib.ExitStack() as stack:
        ssh_config = stack.enter_context(sshd(world, installed / "bin"))

        def start(wrapper, program, code=0):
            folder = Path(tempfile.mkdtemp(dir=world.dir))
            (folder / "out").mkdir()
            for name, text in program.files.items():
                (folder / name).write_text(text)
            # Each run gets a compiler server of its own. The server's socket is always in /tmp.
            compiler_server = f"konductor-{folder.name}"
            stack.callback(Path("/tmp", compiler_server).unlink, missing_ok=True)
            environment = {**SETTINGS, "PATH": f"{installed}/bin:{installed}/lib/dotnet:{os.environ['PATH']}", "DOTNET_ROOT": f"{installed}/lib/dotnet",
                           "SharedCompilationId": compiler_server, "SSH_CONFIG": str(ssh_config), "CODE": str(code),
                           **dict.fromkeys(("D", "HOME", "TMPDIR"), str(folder))}
            with open(folder / "stderr", "wb") as stderr:
                tree = ProcessTree(folder / "code", *wrapper, "bash", "-c", f"echo $$ > first; {program.script}",
                                   cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=stderr)
            return Run(folder, stack.enter_context(tree), environment)
        yield start


def flock(world):
    return "flock", world.dir / "lock"


def kondctl_run(world, ns, kind):
    """Creates the object q, and returns the words before the command. All flags have their defaults."""
    world.api.create(ns, kind.plural, kind.primitive("q"))
    return BUILD / "bin/kondctl", "--plugin-dir", world.plugins, "--kubeconfig", world.kubeconfig, kind.word, "run", "q", "-n", ns, "--wait", "--"


def is_held(world, ns, kind):
    return any(phase(claim) == "Granted" for claim in world.api.list(ns, kind.claim_plural))


def assert_success_is_recorded(world, ns):
    again = world.kondctl("once", "run", "q", "-n", ns, "--wait", "--", "echo", "ran again")
    assert (again.returncode, again.stdout) == (0, ""), again.stderr


DOTNET = {
    "app.csproj": """<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>
        <OutputType>Exe</OutputType><TargetFramework>net$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>
        <ImplicitUsings>enable</ImplicitUsings><NuGetAudit>false</NuGetAudit>
        </PropertyGroup></Project>""",
    "nuget.config": "<configuration><packageSources><clear/></packageSources></configuration>",
    "Program.cs": 'File.WriteAllText("out/schema", "2"); Console.WriteLine("migrated"); return int.Parse(args[0]);',
}


def compiler_server_compiles(run):
    log = run.shell("echo '// changed' >> Program.cs; dotnet build --no-restore --verbosity detailed | grep CompilerServer:")
    assert "server processed compilation" in log


def java(script, then=""):
    """A program that starts bash as Java does by default: with a pipe for each of the three streams."""
    return {"child.sh": script, "Main.java": """
        public class Main {
            public static void main(String[] words) throws Exception {
                Process child = new ProcessBuilder("bash", "child.sh").start();
                System.out.println(child.inputReader().readLine());
                THEN
                System.exit(Integer.parseInt(System.getenv("CODE")));
            }
        }""".replace("THEN", then)}


JAVA_CHILD = f"trap 'echo signalled >> out/child' HUP INT TERM; echo started | tee out/child; {UNTIL_GO}; echo answered >> out/child"


def java_child_answers(run):
    (run.folder / "go").touch()
    run.wait_for("the child has answered", lambda: "answered" in run.text("out/child"))
    assert run.text("out/child") == "started\nanswered\n"


SHARED_SSH = 'ssh -F "$SSH_CONFIG" -o ControlMaster=auto -o ControlPersist=10m -o ControlPath=$D/master'


def master_connects(run):
    """Only the master can serve this client, because the client's own proxy fails."""
    assert run.shell(f"{SHARED_SSH} -o ProxyCommand=false behind-bastion echo again") == "again\n"


def tee_logs(run):
    (run.folder / "go").touch()
    run.wait_for("tee has logged the late line", lambda: run.text("out/log") == "connected\nlate\n")


def ansible(host, task):
    return {"ansible.cfg": "[defaults]\ninventory = hosts\n[ssh_connection]\npipelining = true\n", "task.sh": task,
            "hosts": f"{host} ansible_python_interpreter='{{{{ ansible_playbook_python }}}}'",
            "play.yaml": """
                - hosts: all
                  gather_facts: false
                  vars:
                    folder: "{{ lookup('env', 'D') }}"
                    ansible_remote_tmp: "{{ folder }}/remote"
                    ansible_control_path: "{{ folder }}/master"
                    ansible_ssh_common_args: "-F {{ lookup('env', 'SSH_CONFIG') }}"
                  tasks:
                    - command: {cmd: sh task.sh, chdir: "{{ folder }}"}
                    - assert: {that: "lookup('env', 'CODE') == '0'", quiet: true}
                """}


LOCAL = "localhost ansible_connection=local"

# Two packs are one too many, so the last commit starts the maintenance. The hook stands for a large repository: it delays the repacking.
GIT = {
    ".gitconfig": f"""
        [user]
        name = Tester
        email = tester@example.com
        [init]
        defaultBranch = main
        [maintenance]
        strategy = gc
        [gc]
        autoPackLimit = 1
        recentObjectsHook = "touch $D/repacking; {UNTIL_GO}; true"
        """,
    "commit.sh": """
        git init -q repository && cd repository
        for number in 1 2; do
            echo $number > file && git add file && git -c maintenance.auto=false commit -qm $number && git repack -qd
        done
        echo unreachable | git hash-object -w --stdin
        touch -d 2020-01-01 .git/objects/??/*  # git calls the hook only for an old unreachable object
        git commit --allow-empty -m last
        git log > ../out/log
        """,
}


def maintenance_finishes(run):
    run.wait_for("git repacks", (run.folder / "repacking").exists, 30)
    (run.folder / "go").touch()
    run.wait_for("the maintenance has finished", lambda: not run.tree.processes())
    packs = run.folder / "repository/.git/objects/pack"
    assert len([pack for pack in packs.glob("*.pack") if not pack.with_suffix(".mtimes").exists()]) == 1
    run.shell("cd repository && git fsck && test ! -s .git/gc.log")


PROGRAMS = {
    "dotnet run": Program("exec dotnet run -- $CODE", "migrated", DOTNET, ("VBCSCompiler",), compiler_server_compiles),
    "Java with a child": Program("exec java Main.java", "started", java(JAVA_CHILD), ("bash child.sh",), java_child_answers),
    "ssh with ProxyJump and ControlPersist": Program(f'exec {SHARED_SSH} behind-bastion "echo deployed | tee $D/out/log; exit $CODE"', "deployed",
                                                     servers=("[mux]", " -W "), still_works=master_connects),
    "tee beside ssh -f": Program(f'exec > >(tee out/log) 2>&1; ssh -F "$SSH_CONFIG" -f bastion "{UNTIL_GO}; echo late"; echo connected; exit $CODE',
                                 "connected", servers=("tee out/log", " -f bastion"), still_works=tee_logs),
    "Ansible": Program("exec ansible-playbook play.yaml", "changed=1", ansible(LOCAL, "echo deployed > out/log")),
    "Ansible behind a bastion": Program("exec ansible-playbook play.yaml", "changed=1", ansible("behind-bastion", "echo deployed > out/log"),
                                        ("[mux]", " -W "), master_connects),
    "git with background maintenance": Program(". ./commit.sh; exit $CODE", "] last", GIT, ("maintenance run",), maintenance_finishes),
}


@pytest.mark.parametrize(("kind", "code"), [(ONCE, 0), (SEMAPHORE, 3)], ids=["succeeds", "fails"])
@pytest.mark.parametrize("name", PROGRAMS)
def test_a_program_gives_the_same_result_as_under_flock_and_its_servers_do_not_keep_the_claim(world, operator, ns, start, name, kind, code):
    program = PROGRAMS[name]

    def outcome(run):
        """The result, after the servers have shown that they still work."""
        servers = {words: run.find(words) for words in program.servers}
        assert all(servers.values()), f"a server is missing: {servers}{run.describe()}"
        run.wait_for(f"the program has printed {program.prints!r}", lambda: program.prints in run.stdout(), 10)
        program.still_works(run)
        run.tree.kill_all()
        return run.tree.code(), run.stdout().replace(str(run.folder), "$D"), run.files()

    under_flock = start(flock(world), program, code)
    under_flock.wait_for_wrapper()
    assert (under_flock.tree.code() == 0) == (code == 0), under_flock.describe()
    expected = outcome(under_flock)

    run = start(kondctl_run(world, ns, kind), program, code)
    run.wait_for_command()
    exited = time.monotonic()
    run.wait_for("the claim is free", lambda: not is_held(world, ns, kind), FREE_WITHIN)
    run.wait_for_wrapper(FREE_WITHIN)
    seconds, said = time.monotonic() - exited, run.text("stderr")
    print(f"kondctl exited {seconds:.1f} s after the command")
    in_time(seconds <= FREE_WITHIN, f"kondctl took longer than {FREE_WITHIN} s")
    for words in program.servers:
        assert "continues without the claim" in said and any(f" {pid} (" in said for pid in run.find(words)), f"{words} is not named{run.describe()}"
    assert outcome(run) == expected
    if kind is ONCE:
        assert_success_is_recorded(world, ns)


UPLOADS = {
    "started by Java": Program("exec java Main.java", "dumping", java("echo dumping; seq 1000 > >(sleep 8; gzip -n > part; mv part out/dump.gz)",
                                                                      then="child.waitFor();")),
    "30 seconds": Program("echo dumping; seq 30 > >(while read -r line; do sleep 1; echo $line; done | gzip -n > part; mv part out/dump.gz)", "dumping"),
}


@pytest.mark.waits
@pytest.mark.parametrize("name", UPLOADS)
def test_an_upload_is_not_stopped(world, operator, ns, start, name):
    under_flock, run = (start(wrapper, UPLOADS[name]) for wrapper in (flock(world), kondctl_run(world, ns, ONCE)))
    run.wait_for_command()
    assert not run.files(), "the upload must outlive the command"
    run.wait_for("the claim is free", lambda: not is_held(world, ns, ONCE))
    at_release, described = run.files(), run.describe()
    for one in (under_flock, run):
        one.wait_for("all processes have exited", lambda one=one: one.tree.code() is not None and not one.tree.processes())
    assert (run.tree.code(), run.stdout(), run.files()) == (under_flock.tree.code(), under_flock.stdout(), under_flock.files())
    assert UPLOADS[name].prints in run.stdout() and list(run.files()) == ["dump.gz"]
    assert_success_is_recorded(world, ns)
    if name == "started by Java":  # it has three pipes, as a build server does, so it finishes without the claim
        assert "continues without the claim" in run.text("stderr")
    else:
        assert at_release == run.files(), f"the upload finished only after the release{described}"


@pytest.mark.parametrize("cause", ["SIGTERM", "deleted claim"])
def test_a_running_task_of_ansible_is_stopped_with_the_command(world, operator, ns, start, cause):
    program = Program("exec ansible-playbook play.yaml", "", ansible(LOCAL, "echo $$ > task; exec sleep 600"))
    run = start(kondctl_run(world, ns, SEMAPHORE), program)
    task = int(run.wait_for("the task runs", lambda: run.text("task")))
    assert os.getsid(task) != os.getsid(int(run.text("first"))), "Ansible's worker must have a session of its own"
    if cause == "SIGTERM":
        kondctl, = children_of(run.tree.shell)
        os.kill(kondctl, signal.SIGTERM)
        run.wait_for("the claim is free", lambda: not is_held(world, ns, SEMAPHORE), 30)
        assert is_gone(task), run.describe()
    else:
        claim, = world.api.list(ns, "permits")
        world.api.delete(ns, "permits", claim["metadata"]["name"])
    run.wait_for_wrapper(30)
    assert (run.tree.code(), run.tree.processes()) == (143 if cause == "SIGTERM" else 125, []), run.describe()
