"""A shell in which a test types the commands of a page, and compares what they print with what the page shows."""
import contextlib
import os
import re
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness.world import wait_for

# These only read. A person types more slowly than a test, so the test repeats them until earlier commands have taken effect.
READS = re.compile(r"kubectl get |kondctl (why|\w+ status) ")
CLAIM_HASH, TOKEN, DURATION = r"(?<=-)[0-9a-f]{20}\b", r"\b\d{4,}\b", r"\b(\d+[hms])+\b"


def comparable(output: str, namespace: str) -> list[str]:
    """The lines without what differs between runs. They are sorted, because a command in the background prints at any moment."""
    varying = "|".join([CLAIM_HASH, TOKEN, DURATION, rf"\b({namespace}|default|konductor-system)\b"])
    return sorted(" ".join(re.sub(varying, "*", line).split()) for line in output.splitlines() if line)


class Terminal:
    def __init__(self, shell: subprocess.Popen[str], screen: Path, timeout: float, namespace: str) -> None:
        self.shell, self.screen, self.timeout, self.namespace = shell, screen, timeout, namespace
        self.seen = 0  # bytes of the screen that belong to earlier commands

    def printed(self) -> str:
        return self.screen.read_bytes()[self.seen:].decode(errors="replace")

    def exit_code(self, command: str) -> int:
        code = self.screen.with_suffix(".code")
        code.write_text("")
        print(f"{{ {command}\n}} </dev/null; echo $? >'{code}'", file=self.shell.stdin, flush=True)
        return int(wait_for(lambda: f"`{command}` ends:\n{self.printed()[-4000:]}", code.read_text, self.timeout))

    def types(self, command: str, output: str | None) -> None:
        """The command must succeed, and print `output` unless that is None."""
        def shows_output() -> bool:
            return output is None or comparable(self.printed(), self.namespace) == comparable(output, self.namespace)

        def succeeds_this_time() -> bool:
            self.seen = self.screen.stat().st_size
            return self.exit_code(command) == 0 and shows_output()

        def difference() -> str:
            return f"`{command}` prints\n{output}but it printed\n{self.printed()}"

        if READS.match(command):
            wait_for(difference, succeeds_this_time, every=0.3)
        else:
            assert self.exit_code(command) == 0, f"`{command}` has failed:\n{self.printed()[-4000:]}"
            wait_for(difference, shows_output)
        self.seen = self.screen.stat().st_size


@contextlib.contextmanager
def terminal(directory: Path, environment: dict[str, str], screen: Path, timeout: float = 60, namespace: str = "default") -> Iterator[Terminal]:
    """`screen` gets all output. `timeout` is the seconds that one command may take. `namespace` stands for the page's namespaces."""
    with screen.open("ab") as file, subprocess.Popen(["bash"], cwd=directory, env=environment, stdin=subprocess.PIPE, stdout=file, stderr=file,
                                                     text=True, start_new_session=True) as shell:
        try:
            yield Terminal(shell, screen, timeout, namespace)
        finally:
            os.killpg(shell.pid, signal.SIGTERM)
