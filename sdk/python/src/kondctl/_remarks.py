"""What kondctl prints: the lines of its events, and its sentences for people."""

from __future__ import annotations

import functools
import json
import re
from collections import deque

from ._child import Event, log
from ._errors import Error, NotInstalled
from ._program import HOW_TO_INSTALL, WHAT_IT_NEEDS

_VERSION = 1  # of the lines in docs/stdio.md

# Sentences that people must see. The others repeat an event or an exception, or report progress.
_LASTING_WARNING = re.compile(r"[Ww]arning: |asked for a ttl ")
_TROUBLE = re.compile(r"; (trying|asking) again|^deadlock|^to (allow|avoid) this")


class Remarks:
    """Logs the sentences about one subject, and keeps the last ones. `holds`: the event `waiting` comes too."""

    def __init__(self, subject: str, holds: bool) -> None:
        self._subject, self._holds = subject, holds
        self._said: deque[str] = deque(maxlen=50)

    def __str__(self) -> str:
        return "\n".join(self._said)

    def hear(self, line: str) -> list[Event]:
        sentence = line.removeprefix("kondctl: ")
        if sentence.startswith("waiting for "):
            return [] if self._holds else [{"event": "waiting", "message": sentence}]
        self._said.append(sentence)
        if _TROUBLE.search(sentence):
            log.warning("%s: %s", self._subject, sentence)
        elif _LASTING_WARNING.match(sentence):
            _warn_once(self._subject, sentence)
        elif sentence == line:
            log.warning("%s", line)  # of a login plugin that asks for something
        else:
            log.info("%s", sentence)
        return []

    def with_advice(self, message: str) -> str:
        """Adds the commands that give a missing right."""
        return "\n".join([message, *(sentence for sentence in self._said if sentence.startswith("to allow this"))])

    def end_without_event(self, program: str, exit_code: int, has_result: bool = False) -> Event:
        said = str(self)
        if re.search(r"no flag .--stdio|(once|ratelimit) has no command .hold", said):
            return ended(NotInstalled.exit_code, f"{program} is too old for --stdio: {HOW_TO_INSTALL}")
        if re.search(r"ratelimit has no command .pause", said):
            return ended(NotInstalled.exit_code, f"{program} is too old for a pause: {HOW_TO_INSTALL}")
        if re.search(r"error while loading shared libraries|not found \(required by", said):
            return ended(NotInstalled.exit_code, f"{said}; {WHAT_IT_NEEDS}")
        if exit_code < 0:
            return ended(128 - exit_code, f"kondctl was ended by signal {-exit_code}")
        if exit_code == 0 and not has_result:
            # Popen also reports 0 if the program ignores SIGCHLD, or has collected the exit code itself.
            return ended(Error.exit_code, said or "kondctl ended without a result")
        return ended(exit_code, said or f"kondctl exited with {exit_code}")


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


def ended(exit_code: int, message: str) -> Event:
    return {"event": "ended", "exitCode": exit_code, "message": message}
