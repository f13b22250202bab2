"""All scenarios in the order in which they run, and what becomes of their figures."""
import json
import traceback

import command
import distance
import document
import election
import finished
import footprint
import gated
import gathering
from harness.world import BUILD, ROOT
import hints
import interfaces
import keys
import latency
import machine
import neighbours
import observing
import overload
import peers
import rates
import results
import rules
import scale
import scraping
import sdks
import several_locks
import starting
import stopping
import throughput
import views
import windows
from driver_program import driver
from figures import Figure, print_table
from peer_locks import has_redis
from rig import Rig

SCENARIOS = {
    "start": footprint.start,
    "sizes": footprint.sizes,
    "acquire": latency.acquire,
    "command": command.command,
    "distance": distance.distance,
    "stopping": stopping.stopping,
    "sdks": sdks.sdks,
    "crowd": sdks.crowd,
    "handoff": latency.handoff,
    "lease": latency.lease,
    "queue": latency.queue,
    "grants": throughput.grants,
    "makespan": throughput.makespan,
    "election": election.election,
    "barrier": gathering.barrier,
    "waiting": footprint.waiting,
    "gates": observing.gates,
    "gates-start": observing.gates_start,
    "idle": footprint.idle,
    "holders": latency.holders,
    "keys": keys.keys,
    "pods": footprint.pods,
    "flooded": overload.flooded,
    "many": overload.many,
    "metrics": scraping.metrics,
    "views": views.views,
    "jobs": starting.jobs,
    "window": windows.window,
    "gated": gated.handoff,
    "gated-crowd": gated.crowd,
    "several-locks": several_locks.several_locks,
    "interfaces": interfaces.interfaces,
    "finished": finished.finished,
    "hints": hints.hints,
    "rules": rules.rules,
    "neighbours": neighbours.neighbours,
    "rates": rates.rates,
    "scale": scale.scale,
    "peers": peers.peers,
    "gated-peers": peers.gated_peers,
    "tenant-peers": peers.tenant_peers,
}
BY_DEFAULT = [name for name, scenario in SCENARIOS.items() if scenario.by_default]


def run(chosen, docs, claims=None):
    """0 where everything could be measured, however it came out."""
    if docs and "rates" in chosen and not has_redis():
        print("DOCS=1 would remove the published figures of Redis from the scenario rates. Install Debian's package redis-server.")
        return 1
    described = machine.describe()
    rig, failed, measured = Rig(driver() if any(SCENARIOS[name].needs_driver for name in chosen) else None, claims), [], {}
    try:
        for name in chosen:
            try:
                before = len(rig.figures)
                rig.run(name, SCENARIOS[name])
                measured[name] = rig.figures[before:]
            except Exception:  # a scenario may fail in any way; the others go on
                failed.append(name)
                traceback.print_exc()
    finally:
        rig.down()
    described["kubernetes"] = rig.kubernetes
    print("\nAll figures")
    print_table(rig.figures)
    write(rig, described)
    if docs:
        publish({name: figures for name, figures in measured.items() if figures}, described)
    missed = [figure.what for figure in rig.figures if figure.holds is False]
    if missed:
        print(f"\nover their limit: {'; '.join(missed)}")
    if failed:
        print(f"\nnot measured: {', '.join(failed)}" + ("; their published figures stay as they were" if docs else ""))
    return 1 if failed else 0


def publish(measured: dict[str, list[Figure]], described: dict[str, str]) -> None:
    programs = [BUILD / "bin/konductor", BUILD / "bin/kondctl", *(BUILD / "lib/konductor/1").glob("*.so")]
    fingerprint = results.fingerprint(programs, described["processor"])
    new = {name: results.Result(machine.sentence(described), fingerprint, figures) for name, figures in measured.items()}
    merged = results.merged(results.load(document.RESULTS), new)
    results.save(document.RESULTS, {name: merged[name] for name in SCENARIOS if name in merged})
    document.rewrite()
    if repeated := [name for name in new if merged[name] is not new[name]]:
        print(f"\nnot published, because the first run of these programs counts: {', '.join(repeated)}")


def write(rig, described):
    result = {"machine": described, "figures": [figure.as_json() for figure in rig.figures], "milliseconds": rig.samples}
    (ROOT / "build").mkdir(exist_ok=True)
    (ROOT / "build/bench.json").write_text(json.dumps(result, indent=1) + "\n")
