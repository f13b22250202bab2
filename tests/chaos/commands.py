"""Callers that run one command after the other under a Once, a Pool, an RWLock or the keys of a Semaphore, or take from a RateLimit.

Each primitive has one log. The caller appends its question and kondctl's answer, and the command appends lines while it works.
Now and then a caller kills its kondctl. Meanwhile somebody edits the Pool, or deletes it and creates it again.
"""
from __future__ import annotations

import collections
import contextlib
import dataclasses
import pathlib
import random
import subprocess
import threading
import time
from collections.abc import Collection
from typing import Any

import commands_judge as judge
import records
from claims import EXPECTED, TROUBLE, ending_of
from harness import kinds
from harness.world import Api

TTL = "5s"
ITEMS = ("a", "b", "c", "d")
PERMITS = 2
RATE, BURST = 1, 3                 # units a second
OLDEST_GRANT = 10 * judge.SECOND   # a grant is void after 5 s, and a busy machine is late in telling
CLOCKS_DIFFER = 2 * judge.SECOND   # an operator knows the API server's time to a second
RELEASE_SECONDS = 5                # how long the callers of the Once have the same key
KILLED = 0.06                      # the share of calls
FAILS = 9                          # the exit code of a command that fails
# Its arguments: the log, who it is, how many tenths of a second it works, and its exit code.
SCRIPT = """
say() { printf '{"what":"%s","who":"%s","claim":"%s","items":"%s"}\\n' "$1" "$who" "$KONDUCTOR_CLAIM" "$KONDUCTOR_ITEM" >> "$log"; }
log=$1 who=$2 left=$3
say works
while [ "$left" -gt 0 ]; do sleep 0.1; say works; left=$((left - 1)); done
[ "$4" != 0 ] || say succeeds
exit "$4"
"""
OUTCOMES = {0: "done", FAILS: "failed", 125: "stopped", -9: "killed"}
SUPERSEDED = ("a newer claim", "newer work for its key")  # the second meets a command that lost its place: it keeps its age


@dataclasses.dataclass(frozen=True)
class Used:
    kind: kinds.Kind
    callers: int
    spec: dict[str, Any]


USED = {
    "schema": Used(kinds.ONCE, 3, {}),
    "accounts": Used(kinds.POOL, 3, {"items": list(ITEMS[:3])}),
    "data": Used(kinds.RW_LOCK, 3, {}),
    "llm": Used(kinds.RATE_LIMIT, 2, {"limit": RATE, "per": "1s", "burst": BURST}),
    "customers": Used(kinds.SEMAPHORE, 3, {"permits": PERMITS, "perKey": {"permits": 1}}),
    "previews": Used(kinds.SEMAPHORE, 2, {"permits": PERMITS, "perKey": {"permits": 1, "whenBusy": "Replace"}}),
}


def body_of(name: str, **spec: Any) -> dict[str, Any]:
    return USED[name].kind.primitive(name, **{"ttl": TTL, **USED[name].spec, **spec})


def outcome_of(name: str, code: int, said: str) -> str:
    if code in OUTCOMES:
        return OUTCOMES[code]
    if name == "previews" and code == 5 and any(words in said for words in SUPERSEDED):
        return "displaced"
    return "no pool" if name == "accounts" and code == 4 else ending_of(code, said)


class Commands:
    def __init__(self, api: Api, ns: str, logs: pathlib.Path, seed: str, kubeconfigs: list[pathlib.Path], kondctl: list[str]) -> None:
        self.api, self.ns, self.seed, self.kubeconfigs, self.kondctl = api, ns, seed, kubeconfigs, kondctl
        self.files = {name: logs / f"commands-{name}.log" for name in USED}
        self.logs = {name: records.Log(file) for name, file in self.files.items()}
        self.ended, self.began = threading.Event(), time.monotonic()
        self.running: dict[str, subprocess.Popen[str]] = {}
        self.outcomes: collections.Counter[str] = collections.Counter()
        self.failures: list[str] = []
        for name, used in USED.items():
            api.create(ns, used.kind.plural, body_of(name))
        self.logs["accounts"].append("edited", items=USED["accounts"].spec["items"])
        jobs = [(self.call_on, name, number) for name, used in USED.items() for number in range(used.callers)]
        self.threads = [threading.Thread(target=self.attend, args=job, daemon=True) for job in (*jobs, (self.edit_pool,))]

    def start(self) -> None:
        for thread in self.threads:
            thread.start()

    def attend(self, function: Any, *arguments: Any) -> None:
        try:
            function(*arguments)
        except Exception as error:  # noqa: BLE001 (whatever it is, the run must report it)
            self.failures.append(f"{function.__name__}{arguments}: {type(error).__name__}: {error}")

    def call_on(self, name: str, number: int) -> None:
        source, calls = random.Random(f"commands-{self.seed}-{name}-{number}"), 0
        while not self.ended.wait(source.uniform(0.3, 2.0)):
            calls += 1
            self.call(name, f"{name}-{number}.{calls}", self.kubeconfigs[number % len(self.kubeconfigs)], source)

    def question(self, name: str, source: random.Random) -> tuple[dict[str, Any], list[str]]:
        """What the log says of it, and kondctl's flags."""
        kind = USED[name].kind
        if kind is kinds.ONCE:
            key = f"release-{int(time.monotonic() - self.began) // RELEASE_SECONDS}"
            return {"key": key}, ["--key", key]
        if kind is kinds.SEMAPHORE:
            key = source.choice("xxyz")
            return {"key": key}, ["--wait", "--key", key]
        if kind is kinds.RW_LOCK:
            writes = source.random() < 0.4
            return {"writes": writes}, ["--wait", "--write" if writes else "--read"]
        count = source.choice((1, 1, 2))
        return {"count": count}, ["--wait", "--count", str(count)]

    def call(self, name: str, who: str, kubeconfig: pathlib.Path, source: random.Random) -> None:
        kind, (facts, flags) = USED[name].kind, self.question(name, source)
        verb, command = "take", []
        if kind is not kinds.RATE_LIMIT:
            verb = "run"
            command = ["--", "sh", "-c", SCRIPT, "sh", str(self.files[name]), who, str(source.randint(2, 9)), str(source.choice((0, 0, FAILS)))]
        self.logs[name].append("asks", who=who, **facts)
        process = self.running[who] = subprocess.Popen(
            [*self.kondctl, "--kubeconfig", str(kubeconfig), "-n", self.ns, kind.word, verb, name, "--holder", who, *flags, *command],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, start_new_session=True)
        try:
            said = process.communicate(timeout=source.uniform(0.05, 1.0) if source.random() < KILLED else None)[1]
        except subprocess.TimeoutExpired:
            process.kill()
            said = process.communicate()[1]
        self.logs[name].append("answer", who=who, code=process.returncode, said=said.strip())
        del self.running[who]

    def edit_pool(self) -> None:
        source, log = random.Random(f"pool-{self.seed}"), self.logs["accounts"]
        all_pools, pool = self.api.path(self.ns, "pools"), self.api.path(self.ns, "pools", "accounts")
        while not self.ended.wait(source.uniform(3, 9)):
            items = source.sample(ITEMS, source.randint(2, 3))
            log.append("edits", items=items)
            if source.random() < 0.3:
                self.persist((200, 404), "DELETE", pool)
                self.persist((201, 409), "POST", all_pools, body_of("accounts", items=items))
            self.persist((200,), "PATCH", pool, {"spec": {"items": items}}, "application/merge-patch+json")
            log.append("edited", items=items)

    def persist(self, wanted: tuple[int, ...], *request: Any) -> None:
        """Until the API server, which may be restarting, gives one of these answers."""
        until = time.monotonic() + 120
        while time.monotonic() < until:
            with contextlib.suppress(*TROUBLE):
                if self.api.request(*request, expect_ok=False)[0] in wanted:
                    return
            time.sleep(0.1)
        raise TimeoutError(f"no answer {wanted} to {request[:2]}")

    def end(self) -> None:
        """Nobody begins another call."""
        self.ended.set()

    def finish(self, seconds: float) -> list[str]:
        """Returns the calls that have not ended after this time. They go on until stop()."""
        until = time.monotonic() + seconds
        for thread in self.threads:
            thread.join(max(0.1, until - time.monotonic()))
        return list(self.running)

    def stop(self) -> None:
        self.end()
        for process in list(self.running.values()):
            process.kill()

    def violations(self, finished: Collection[str]) -> dict[str, list[str]]:
        """By the name of what was looked for. Also counts the outcomes. `finished`: as judge.of_once takes it."""
        lines = {name: records.read(file) for name, file in self.files.items()}
        works = {name: judge.works_of(those) for name, those in lines.items()}
        by_name = {"schema": judge.of_once(works["schema"], finished), "accounts": judge.of_pool(lines["accounts"]),
                   "data": judge.of_rwlock(works["data"]), "llm": judge.of_rate(lines["llm"], RATE, BURST, OLDEST_GRANT, CLOCKS_DIFFER),
                   **{name: judge.of_keys(works[name], PERMITS) for name in ("customers", "previews")}}
        found = collections.defaultdict(list)
        for name, texts in by_name.items():
            found[USED[name].kind.word] += [f"commands-{name}.log: {text}" for text in texts]
            if not any(work.code == 0 for work in works[name]):
                found["test"].append(f"no call of {USED[name].kind.word} {name} ever succeeded")
            for record in (one for one in lines[name] if one["what"] == "answer"):
                outcome = outcome_of(name, record["code"], record["said"])
                self.outcomes[outcome] += 1
                if outcome not in {*EXPECTED, *OUTCOMES.values(), "displaced", "no pool"}:
                    found["answers"].append(f"unexpected answer to {record['who']}: {outcome}")
        self.outcomes["of those done: skipped by the Once"] = len(judge.skipped(works["schema"]))
        found["test"] += self.failures
        return found
