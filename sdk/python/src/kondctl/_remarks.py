"""What kondctl prints: the lines of its events, and its sentences for people."""

from __future__ import annotations

import functools
import json
import re
from collections import deque

from ._child import Event, log
from ._errors import Error, NotInstalled, UsageError
from ._program import WHAT_IT_NEEDS, find_version_problem

_VERSION = 1  # of the lines in docs/stdio.md

# The lines on standard error have no fields for their level and topic. All of them come from `status`, or from the start of `serve`.
_WARNING_TOPICS = re.compile(r"(?P<permission>to allow this)|(?P<setup>[Ww]arning: )")


class Remarks:
    """Logs the sentences about one subject, and keeps the last ones. `holds`: the event `waiting` comes too."""

    def __init__(self, subject: str, holds: bool) -> None:
        self._subject, self._holds = subject, holds
        self._said: deque[str] = deque(maxlen=50)
        self._advice: deque[str] = deque(maxlen=50)

    def __str__(self) -> str:
        return "\n".join(self._said)

    def hear(self, note: Event) -> list[Event]:
        sentence, topic = note["message"].removeprefix("kondctl: "), note.get("topic")
        if topic == "waiting":
            return [] if self._holds else [{"event": "waiting", "message": sentence}]
        self._said.append(sentence)
        if topic == "permission":
            self._advice.append(sentence)
        if topic == "setup":
            _warn_once(self._subject, sentence)
        elif note.get("level") == "warning":
            log.warning("%s: %s", self._subject, sentence)
        else:
            log.info("%s", sentence)  # also an error: an exception repeats it
        return []

    def hear_stderr(self, line: str) -> None:
        if found := _WARNING_TOPICS.match(line.removeprefix("kondctl: ")):
            self.hear({"message": line, "level": "warning", "topic": found.lastgroup})
        elif line.startswith("kondctl: "):
            self.hear({"message": line})
        else:  # a login plugin asks for something
            self._said.append(line)
            log.warning("%s", line)

    def with_advice(self, message: str) -> str:
        """Adds the commands that give a missing right."""
        return "\n".join([message, *self._advice])

    def end_without_event(self, program: str, exit_code: int, has_result: bool = False) -> Event:
        said = str(self)
        if re.search(r"error while loading shared libraries|not found \(required by", said):
            return ended(NotInstalled.exit_code, f"{said}; {WHAT_IT_NEEDS}")
        if exit_code < 0:
            return ended(128 - exit_code, f"kondctl was ended by signal {-exit_code}")
        if exit_code == 0 and not has_result:
            # Popen also reports 0 if the program ignores SIGCHLD, or has collected the exit code itself.
            return ended(Error.exit_code, said or "kondctl ended without a result")
        return with_too_old_error(program, ended(exit_code, said or f"kondctl exited with {exit_code}"))


@functools.lru_cache(maxsize=256)
def _warn_once(subject: str, sentence: str) -> None:
    """kondctl says it again for each block, and for each batch of a rate."""
    log.warning("%s: %s", subject, sentence)


def parse(program: str, line: str) -> Event:
    """Raises NotInstalled if the line is no event."""
    try:
        event = json.loads(line)
    except ValueError:
        event = None
    if isinstance(event, dict) and event.get("version") == _VERSION:
        return event
    raise NotInstalled(
        f"{program} printed {line[:200]!r}, which is not version {_VERSION} of its lines for programs: "
        "use kondctl and this package of the same release"
    )


def with_too_old_error(program: str, end: Event) -> Event:
    """Replaces a usage error if kondctl is too old, because such a kondctl rejects the commands and flags that it lacks."""
    if end["exitCode"] == UsageError.exit_code and (problem := find_version_problem(program)):
        return ended(NotInstalled.exit_code, problem)
    return end


def ended(exit_code: int, message: str) -> Event:
    return {"event": "ended", "exitCode": exit_code, "message": message}
