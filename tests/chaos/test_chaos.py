"""Chaos on a real etcd and kube-apiserver: three operators, clients that ask, hold, renew, crash, are asked back and release, workers that
go from round to round together, participants that meet by a deadline, commands under the other primitives, and faults.
Everything is judged from logs that Konductor has no part in; see README.md.
"""
import collections
import json
import pathlib
import re
import shutil
import sys
import threading
import time

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
from rig import BUILD, ROOT, Rig  # noqa: E402 (it sets the path for the others)
import commands  # noqa: E402
import judge  # noqa: E402
import meetings  # noqa: E402
import records  # noqa: E402
import remembered  # noqa: E402
import rounds  # noqa: E402
import rounds_judge  # noqa: E402
from claims import EXPECTED  # noqa: E402
from crowd import Crowd  # noqa: E402
from faults import Injector  # noqa: E402
from harness import kinds  # noqa: E402
from history import History, longest_idle  # noqa: E402
from primitives import CONSTANT, KINDS, PREEMPTED, PRIMITIVES  # noqa: E402
from schedule import DECK, schedule  # noqa: E402

LONGEST_SETTLE = 120  # s: a takeover, a cold start's TTL, and the queue
MOST_SHOWN = 5        # violations of each check
WATCHED = (*KINDS.values(), kinds.ONCE)
HOLDING = (*WATCHED, kinds.POOL, kinds.RW_LOCK)
CHECKS = ("sections", "views", "waiters", "settled", "operators", "test", "answers", "rounds", "verdicts", "history",
          *dict.fromkeys(used.kind.word for used in commands.USED.values()))


def is_open(claim):
    return kinds.phase(claim) in ("", "Pending", "Granted", "Revoking")


def describe(claim):
    said = "".join(f", {one['reason']}: {one['message']}" for one in claim.get("status", {}).get("conditions", [])[:1])
    return f"{claim['metadata']['name']} of {claim['spec'].get('holder')} is {kinds.phase(claim) or 'not answered'}{said}"


class Run:
    def __init__(self, options, rig):
        self.options, self.rig, self.api = options, rig, rig.api
        for name, primitive in PRIMITIVES.items():
            rig.create(name, primitive)
        self.histories = [History(rig.api, rig.ns, kind) for kind in WATCHED]
        for history in self.histories:
            history.start()
        rough = rig.proxy_of_clients = rig.proxy("clients")  # half of the clients have bad connections too
        self.crowd = Crowd(rig, options.seed, PRIMITIVES, [rig.world.kubeconfig, rough.folder / "kubeconfig"], options.clients)
        self.api.create(rig.ns, "barriers", rounds.barrier("steps"))
        ways = [rig.world.kubeconfig, rough.folder / "kubeconfig"], [str(BUILD / "bin/kondctl"), "--plugin-dir", str(rig.world.plugins)]
        self.workers = rounds.Workers(rig.logs, options.seed, rig.ns, "steps", *ways)
        self.meetings = meetings.Meetings(rig.api, rig.ns, rig.logs, options.seed, options.duration, *ways)
        self.commands = commands.Commands(rig.api, rig.ns, rig.logs, options.seed, *ways)
        self.injector = Injector(rig, self.crowd, records.Log(rig.logs / "faults.log"), PRIMITIVES)
        self.began = records.now()
        self.settled = 0.0
        self.unsettled = []

    def go(self):
        deck = {fault: count for fault, count in DECK.items() if re.search(self.options.faults, fault)}
        plan = schedule(self.options.seed, self.options.duration, deck)
        self.crowd.start()
        self.workers.start()
        self.meetings.start()
        self.commands.start()
        ended = threading.Event()
        timer = threading.Timer(self.options.duration, ended.set)
        timer.start()
        self.injector.follow(plan)
        ended.wait()
        self.settle()

    def settle(self):
        """The faults end; who waits is served, who holds releases or expires, and one leads."""
        self.commands.end()
        self.injector.settle()
        began = time.monotonic()
        late = self.crowd.finish(LONGEST_SETTLE)
        self.unsettled += [f"never served: client {who} has not come to an end: {self.why_waiting(name, PRIMITIVES[name].kind)}" for who, name in late]
        for who in self.commands.finish(began + LONGEST_SETTLE - time.monotonic()):
            name = who.partition("-")[0]
            self.unsettled.append(f"never served: {who} has not come to an end: {self.why_waiting(name, commands.USED[name].kind)}")
        self.commands.stop()
        late = self.workers.finish(LONGEST_SETTLE)
        self.unsettled += [f"never let through: worker {who} has not come to the last round: {self.why_waiting('steps', kinds.BARRIER)}" for who in late]
        if not self.meetings.finish(LONGEST_SETTLE):
            self.unsettled.append("never told: who meets at a barrier with a deadline")
        while True:
            why = self.why_not_settled()
            if not why or time.monotonic() - began > LONGEST_SETTLE + 30:
                break
            time.sleep(0.1)
        self.settled = time.monotonic() - began
        self.unsettled += [f"not settled: {reason}" for reason in why]
        for history in self.histories:
            history.stop()

    def why_waiting(self, name, kind):
        """What the API server shows of a primitive and its open claims, and who leads."""
        try:
            status = self.api.get(self.rig.ns, kind.plural, name).get("status", {})
            claims = [describe(claim) for claim in self.api.list(self.rig.ns, kind.claim_plural) if claim["spec"][kind.field] == name and is_open(claim)]
        except Exception as error:  # whatever it is, it is no answer
            return f"the API server: {error}"
        conditions = [f"{one['type']}={one['status']} {one['reason']}: {one['message']}" for one in status.get("conditions", [])]
        return f"{kind.word} {name} has {conditions}, the lock names {self.rig.lock_holder()!r}, claims: {'; '.join(claims[:6])}"

    def why_not_settled(self):
        why = []
        leading, holder = self.rig.leading(), self.rig.lock_holder()
        if leading != 1:
            why.append(f"{leading} operators lead")
        if holder not in [f"op-{replica.number}" for replica in self.rig.replicas if replica.running()]:
            why.append(f"the lock names {holder!r}")
        try:
            for kind in (*HOLDING, kinds.RATE_LIMIT):  # a used grant of a RateLimit holds nothing
                why += [f"{kind.claim_kind} is not over: {describe(claim)}" for claim in self.api.list(self.rig.ns, kind.claim_plural)
                        if is_open(claim) and (kind in HOLDING or kinds.phase(claim) != "Granted")]
            for name, primitive in PRIMITIVES.items():
                status = self.api.get(self.rig.ns, primitive.kind.plural, name).get("status", {})
                if any(status.get(key) != value for key, value in primitive.idle.items()):
                    why.append(f"{name} shows {json.dumps(status)}")
        except Exception as error:  # whatever it is, it is no answer
            why.append(f"the API server: {error}")
        return why

    def violations(self):
        """By the name of what was looked for."""
        kills, freed = self.crowd.kills, {uid: ns for history in self.histories for uid, ns in history.freed().items()}
        found = {"sections": [], "views": [], "waiters": [], "settled": self.unsettled,
                 "operators": [end for replica in self.rig.replicas for end in replica.odd_ends] + self.rig.orphans(),
                 "test": self.injector.failures + self.crowd.failures}
        self.sections = 0
        for name in PRIMITIVES:
            sections = judge.sections_of(records.read(self.rig.logs / f"sections-{name}.log"), kills)
            self.sections += len(sections)
            found["sections"] += [f"{name}: {text}" for text in judge.judge(sections, self.injector.limits[name], freed, self.began)]
        for name in (*CONSTANT, "remade"):
            found["views"] += judge.shown_overlaps(self.shown(name), PRIMITIVES[name].limit)
        self.asked_back, resumed = judge.asked_back([event for name in PREEMPTED for event in self.shown(name)])
        found["views"] += resumed
        if not self.asked_back:
            found["test"].append("no holder was ever asked back")
        found["waiters"] += judge.never_served(self.waiters(), kills, self.began)
        found["answers"] = [f"unexpected answer, {count} times: {outcome}" for outcome, count in self.outcomes.items() if outcome not in EXPECTED]
        steps, everybody = records.read(self.rig.logs / "rounds.log"), [worker["who"] for worker in self.workers.settings]
        found["rounds"] = rounds_judge.early_passages(steps, everybody, self.began) + rounds_judge.refusals(steps)
        self.rounds, self.longest_release = rounds_judge.rounds_of(steps, everybody)
        if not self.rounds:
            found["test"].append("no round was ever passed by all")
        found["verdicts"] = rounds_judge.wrong_verdicts(records.read(self.rig.logs / "meetings.log"), meetings.EXPECTED, meetings.QUORUM,
                                                        meetings.TIMEOUT * rounds_judge.SECOND)
        if not self.meetings.met:
            found["test"].append("nobody ever met by a deadline")
        if not self.sections:
            found["test"].append("no client ever held anything")
        for check, texts in self.commands.violations({event.name for event in self.shown("schema") if event.phase == "Finished"}).items():
            found.setdefault(check, []).extend(texts)
        self.remembered, found["history"] = remembered.check(self.rig, kills)
        return found

    def shown(self, name):
        """All that the API server showed of the claims of one primitive."""
        return [event for history in self.histories for event in history.events if event.primitive == name]

    def waiters(self):
        """Also counts the operations and outcomes."""
        self.outcomes, self.operations, self.longest_wait = collections.Counter(), 0, 0.0
        waiters = []
        for file in sorted(self.rig.logs.glob("client-*.log")):
            asked = None
            for record in records.read(file):
                self.operations += record["what"] in ("answer", "released")
                if record["what"] == "ask":
                    asked = record
                elif record["what"] == "answer":
                    self.outcomes[record["outcome"]] += 1
                    waiters.append(judge.Waiter(record["who"], asked["ns"], record["ns"]))
                    if record["wish"] == "patient":
                        self.longest_wait = max(self.longest_wait, (record["ns"] - asked["ns"]) / 1e9)
                    asked = None
            if asked:
                waiters.append(judge.Waiter(asked["who"], asked["ns"]))
        return waiters

    def summary(self, found):
        counts = self.injector.counts
        faults = ", ".join(f"{fault} {count}" for fault, count in counts.most_common())
        idle = max(longest_idle(self.shown(name), PRIMITIVES[name].limit) for name in CONSTANT) / 1e9
        total = collections.Counter()
        for proxy in self.rig.proxies:
            total.update(proxy.counts())
        print(f"chaos: seed {self.options.seed}; {self.sections} sections; {self.asked_back} holders asked back; workers killed {self.workers.kills} times; {dict(self.outcomes.most_common())}")
        print(f"chaos: {self.remembered}")
        print(f"chaos: commands: {dict(self.commands.outcomes.most_common())}")
        print(f"chaos: by the proxies: {dict(total)}; operators started {sum(replica.starts for replica in self.rig.replicas)} times; "
              f"the test's own watches broke {sum(history.breaks for history in self.histories)} times")
        return (f"chaos: {self.operations} operations, {self.rounds} rounds, {len(self.meetings.met)} meetings, "
                f"{sum(counts.values())} faults ({faults}), violations {sum(map(len, found.values()))}, "
                f"worst: grant {idle:.1f} s, wait {self.longest_wait:.1f} s, round {self.longest_release / 1e9:.1f} s, settled after {self.settled:.1f} s")

    def keep(self, folder):
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(self.rig.logs, folder)
        for file in self.rig.world.dir.glob("operator-*.log"):
            shutil.copy(file, folder)
        (folder / "limits.json").write_text(json.dumps({name: [vars(limit) for limit in limits] for name, limits in self.injector.limits.items()}))
        with open(folder / "history.log", "w", encoding="utf-8") as out:
            out.writelines(json.dumps(vars(event)) + "\n" for history in self.histories for event in history.events)
        return folder


@pytest.fixture(scope="module")
def violations(pytestconfig):
    """Those of one run, by the name of the check."""
    options = pytestconfig.option
    with Rig(options.seed, balanced=options.balanced) as rig:
        run = Run(options, rig)
        try:
            run.go()
            found = run.violations()
            print(run.summary(found))
        finally:
            run.crowd.stop()
            run.workers.stop()
            run.meetings.stop()
            run.commands.stop()
        if any(found.values()) or options.keep:
            print(f"logs: {run.keep(options.keep or ROOT / 'build/chaos' / options.seed)}")
    assert found.keys() == set(CHECKS)
    return found


@pytest.mark.flaky(reruns=0)  # under faults, a timeout is a finding
@pytest.mark.parametrize("check", CHECKS)
def test_no_violation(violations, check, pytestconfig):
    options = pytestconfig.option
    if texts := violations[check]:
        again = f"KONDUCTOR_BUILD={BUILD} tests/run/pytest tests/chaos --seed {options.seed} --duration {options.duration}{' --balanced' * options.balanced}"
        pytest.fail("\n".join([*texts[:MOST_SHOWN], f"{len(texts)} in all. For the same faults at the same times: {again}"]), pytrace=False)
