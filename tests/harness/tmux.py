"""A shell in a tmux server of its own: a test types, and reads the screen."""
import contextlib
import pathlib
import re
import shutil

from harness.world import wait_for

PROMPT = "ready> "


class Terminal:
    def __init__(self, world):
        self.world = world

    def tmux(self, *arguments, **options):
        return self.world.run("tmux", "-u", "-f", "/dev/null", "-S", str(self.world.dir / "tmux"), *arguments, **options).stdout

    def press(self, *keys):
        self.tmux("send-keys", *keys)

    def enter(self, line):
        self.tmux("send-keys", "-l", line, ";", "send-keys", "Enter")

    def clear(self):
        """Waits for the prompt. If the next command were typed earlier, that prompt would follow it on the screen."""
        self.enter("clear; echo cleared")
        self.shows(rf"\Acleared\n{PROMPT.strip()}$")

    def resize(self, columns, rows):
        self.tmux("resize-window", "-x", str(columns), "-y", str(rows))

    def screen(self, *flags):
        return self.tmux("capture-pane", "-p", *flags)

    def shows(self, *patterns, without=()):
        """The screen, once it matches all patterns and none of `without`."""
        def look():
            text = self.screen()
            found = lambda pattern: re.search(pattern, text, re.MULTILINE)
            return all(map(found, patterns)) and not any(map(found, without)) and text
        text = wait_for(lambda: f"the screen has {patterns}, and not {without}:\n{self.screen()}", look, every=0.1)
        print(text.rstrip(), end="\n\n")
        return text

    def variable(self, name):
        return self.tmux("display-message", "-p", f"#{{{name}}}").strip()

    def state(self):
        """All that a program must restore."""
        modes = self.world.run("stty", "-g", "-F", self.variable("pane_tty")).stdout.strip()
        return {"modes": modes, **{name: self.variable(name) for name in ("alternate_on", "cursor_flag", "wrap_flag", "keypad_cursor_flag")}}

    def program(self):
        """The PID of what the shell has started."""
        shell = self.variable("pane_pid")
        return int(pathlib.Path(f"/proc/{shell}/task/{shell}/children").read_text())


@contextlib.contextmanager
def terminal_with(world, env, columns=120, rows=30):
    """Bash would restore the terminal's modes, and so hide that a program has not."""
    terminal, shell = Terminal(world), shutil.which("dash") or "sh"
    terminal.tmux("new-session", "-d", "-x", str(columns), "-y", str(rows), "env", "-u", "NO_COLOR", f"PS1={PROMPT}", shell, "-i",
                  env={"LC_ALL": "C.UTF-8", **env})
    try:
        terminal.shows(PROMPT.strip())
        yield terminal
    finally:
        terminal.tmux("kill-server", check=False)
