"""What every client must do. After each scenario Stage.judge also checks the limit and the tokens."""
import email.utils
import itertools
import re
import time
from collections.abc import Callable

from conformance import network
from conformance.holder import PATIENCE, Holder
from conformance.network import refusing, silent
from conformance.stage import Stage
from harness.kinds import ONCE, phase
from harness.teams import ALL
from harness.world import wait_for

Scenario = Callable[[Stage], None]
SCENARIOS: list[Scenario] = []  # for a Semaphore
OF_HELD_KINDS: list[Scenario] = []  # those that also suit each other kind whose grants are held
SHORT_TTL = 6  # seconds, of a claim that is to be lost
SLOW = 3  # seconds that a request takes on a busy API server
SILENT_WAIT = 9  # seconds after which a client may report a wait whose cause it does not know
USAGE, BUSY, NOT_FOUND, REFUSED, TIMEOUT, LOST, KILLED, CANCELLED = 2, 3, 4, 5, 124, 125, 137, 143


def scenario(function: Scenario) -> Scenario:
    SCENARIOS.append(function)
    return function


def of_held_kinds(function: Scenario) -> Scenario:
    OF_HELD_KINDS.append(function)
    return scenario(function)


def follows(later: Holder, earlier: Holder) -> None:
    later.works(after=later.works().first + 0.3)  # time for the earlier one to show that it still works
    assert earlier.last < later.first, f"{earlier} still worked {earlier.last - later.first:.2f} s after {later} began"


def stops_at_the_next_renewal(holder: Holder, ttl: int) -> None:
    """At the latest: a client with a watch stops at once. One that waits for its deadline takes more than half of the TTL."""
    since = time.time()
    holder.exits(LOST)
    assert holder.last < since + ttl / 2, f"{holder} worked for another {holder.last - since:.1f} s"


@of_held_kinds
def holds_and_releases(stage: Stage) -> None:
    stage.for_one_holder()
    holder = stage.start(*["--wait"] * (stage.kind == ONCE)).works()
    assert phase(stage.claim_of(holder)) == "Granted"
    holder.finish()
    assert not stage.claims(), f"{holder} has exited before it released its claim"


@scenario
def takes_several_permits(stage: Stage) -> None:
    stage.semaphore(3)
    first = stage.holds(permits=2)
    stage.holds()
    second = stage.waits(permits=2)
    first.finish()
    follows(second, first)


@of_held_kinds
def fails_if_busy(stage: Stage) -> None:
    stage.for_one_holder()
    stage.holds()
    stage.start().is_refused(BUSY)
    stage.has_claims(1)


@of_held_kinds
def fails_if_the_object_is_missing(stage: Stage) -> None:
    for holder in (stage.start(), stage.start("--wait", "--timeout=6s")):
        holder.is_refused(NOT_FOUND)


@scenario
def fails_if_it_asks_for_more_than_the_limit(stage: Stage) -> None:
    stage.semaphore(2)
    stage.start("--wait", permits=3).is_refused(REFUSED)
    stage.has_claims(0)


@scenario
def withdraws_at_the_timeout_although_the_server_is_slow(stage: Stage) -> None:
    stage.semaphore(0)
    proxy = stage.http_proxy()
    proxy.delays["DELETE"] = SLOW
    holder = stage.start("--wait", "--timeout=2s", server=proxy.url)
    holder.is_refused(TIMEOUT)
    assert time.time() >= holder.started + 2 + SLOW * bool(proxy.forwarded["DELETE"]), f"{holder} gave up before its timeout"
    assert not stage.claims(), f"{holder} leaves its claim behind"


@of_held_kinds
def withdraws_if_the_wait_is_cancelled(stage: Stage) -> None:
    stage.for_one_holder()
    stage.holds()
    holder = stage.waits()
    holder.process.terminate()
    holder.is_refused(CANCELLED)
    stage.has_claims(1)


@scenario
def leaves_no_claim_if_it_is_cancelled_at_the_grant(stage: Stage) -> None:
    """The client may notice either of them first."""
    stage.semaphore(1)
    first, second = stage.holds(), stage.waits()
    with second.frozen():
        first.finish()
        wait_for("its claim is granted", lambda: [phase(claim) for claim in stage.claims()] == ["Granted"], PATIENCE)
        second.process.terminate()
    second.finish(CANCELLED)
    stage.has_claims(0)


@scenario
def withdraws_a_create_that_is_under_way(stage: Stage) -> None:
    stage.semaphore(1)
    proxy = stage.http_proxy()
    proxy.delays["POST"] = SLOW
    holder = stage.start("--wait", server=proxy.url)
    holder.goes_on_until("it asks", lambda: proxy.asked["POST"])
    holder.process.terminate()
    holder.is_refused(CANCELLED)
    wait_for("the create is executed", lambda: proxy.forwarded["POST"], PATIENCE)
    stage.has_claims(0)


@of_held_kinds
def is_served_in_order(stage: Stage) -> None:
    stage.for_one_holder()
    line = [stage.holds(), *(stage.waits() for _ in range(3))]
    tokens = [holder.works().finish().token for holder in line]
    assert tokens == sorted(set(tokens)), f"the tokens do not grow: {tokens}"


@scenario
def waits_only_for_its_key(stage: Stage) -> None:
    key = '-a "b" $c\\é'
    stage.semaphore(3, perKey={"permits": 1})
    first = stage.holds(f"--key={key}")
    assert stage.claim_of(first)["spec"]["key"] == key
    second = stage.waits(f"--key={key}")
    stage.holds("--key=another")
    first.finish()
    follows(second, first)


@of_held_kinds
def names_the_holder_only_if_it_has_to_wait(stage: Stage) -> None:
    stage.for_one_holder()
    first = stage.holds("--holder=ann-1")
    assert "waiting" not in first.said() or first.first > first.started + SILENT_WAIT, f"{first} had no need to wait"
    second = stage.waits()
    second.goes_on_until("it names the holder", lambda: "ann-1" in second.said())


@scenario
def names_the_holder_of_its_key(stage: Stage) -> None:
    """The status of the Semaphore shows only ten holders. A field selector must escape this key."""
    stage.semaphore(20, perKey={"permits": 1})
    for number in range(1, 13):
        key = f"team={number},é\\"
        spec = {"semaphore": "q", "holder": f"pr-{number}", "key": key}
        stage.world.api.create(stage.ns, "permits", {"apiVersion": "sync.konductor.io/v1", "kind": "Permit",
                                                     "metadata": {"name": f"p{number:02}"}, "spec": spec})
    wait_for("all keys are held", lambda: {phase(claim) for claim in stage.claims()} == {"Granted"}, PATIENCE)
    refused, waiter = stage.start(f"--key={key}").exits(BUSY), stage.waits(f"--key={key}")
    waiter.goes_on_until("it names a holder", lambda: "pr-" in waiter.said())
    for holder in (refused, waiter):
        assert set(re.findall(r"\bpr-\d+", holder.said())) == {"pr-12"}, f"{holder} should name pr-12 alone"


@scenario
def excludes_another_process_of_its_pod(stage: Stage) -> None:
    stage.semaphore(1)
    first = stage.holds(pod="pod-a")
    stage.start(pod="pod-a").is_refused(BUSY, USAGE)
    first.works(after=time.time()).finish()


@scenario
def refuses_a_key_that_was_not_expanded(stage: Stage) -> None:
    stage.semaphore(2, perKey={"permits": 1})
    refused = [stage.start(f"--key={key}") for key in ("app-$RELEASE", "app-<no value>")]
    holders = {stored: stage.start(f"--key={key}") for key, stored in (("price-$5", "price-$5"), ("verbatim:Outer$INNER", "Outer$INNER"))}
    for holder in refused:
        holder.is_refused(USAGE, REFUSED)
    for stored, holder in holders.items():
        assert stage.claim_of(holder.works())["spec"]["key"] == stored


@of_held_kinds
def renews_while_it_holds_and_while_it_waits(stage: Stage) -> None:
    ttl = 9
    stage.for_one_holder()
    first, second = stage.holds(ttl=ttl), stage.waits(ttl=ttl)
    claims = {claim["metadata"]["uid"] for claim in stage.claims()}
    first.works(after=time.time() + ttl + 1).finish()
    assert stage.claim_of(second.works())["metadata"]["uid"] in claims, f"{second} has lost its place in line"
    second.finish()


@of_held_kinds
def stops_if_its_claim_is_deleted(stage: Stage) -> None:
    stage.for_one_holder()
    holder = stage.holds(ttl=45)
    stage.world.api.delete(stage.ns, stage.kind.claim_plural, stage.claim_of(holder)["metadata"]["name"])
    stops_at_the_next_renewal(holder, ttl=45)
    stage.has_claims(0)


@scenario
def leaves_if_it_is_asked_to(stage: Stage) -> None:
    stage.semaphore(2, perKey={"permits": 1, "whenBusy": "Replace"})
    old = stage.holds("--key=k", ttl=45)
    new = stage.start("--wait", "--key=k")
    stops_at_the_next_renewal(old, ttl=45)
    follows(new, old)
    stage.has_claims(1)


@of_held_kinds
def stops_in_time_if_it_is_cut_off(stage: Stage) -> None:
    """The object allows a shorter TTL than the holder asks for, and that one counts."""
    stage.for_one_holder(ttl=f"{SHORT_TTL}s")
    proxy = stage.proxy()
    holder = stage.holds(server=proxy.url)
    with silent(proxy):
        stage.world.api.patch(stage.ns, stage.kind.plural, "q", {"spec": {"ttl": None}})
        follows(stage.holds(), holder)
    holder.exits(LOST)


@scenario
def survives_a_short_outage(stage: Stage) -> None:
    """The outage covers the first renewal."""
    ttl = 24
    stage.semaphore(1)
    proxy = stage.proxy()
    holder = stage.holds(ttl=ttl, server=proxy.url)
    with refusing(proxy):
        holder.works(after=holder.first + ttl / 3 + 0.2)
    assert proxy.refused, f"{holder} has not tried to renew within a third of its TTL"
    stage.is_renewed(holder)
    holder.works(after=time.time()).finish()


@scenario
def finds_its_claim_if_the_answer_is_lost(stage: Stage) -> None:
    stage.semaphore(1)
    proxy = stage.http_proxy()
    proxy.loses_answer.add("POST")
    holder = stage.holds(server=proxy.url)
    assert not proxy.loses_answer
    holder.finish()
    stage.has_claims(0)


@scenario
def waits_while_a_starting_server_refuses(stage: Stage) -> None:
    stage.semaphore(0)
    proxy = stage.http_proxy()
    holder = stage.waits(server=proxy.url)
    holder.goes_on_until("it watches its claim", lambda: proxy.forwarded["GET"])
    for refusal in (network.NO_ROLE, network.NOT_LOGGED_IN):
        proxy.refused.clear()
        proxy.restart(refusal)
        holder.goes_on_until(f"it tries again after {refusal.code}", lambda: proxy.refused.total() >= 3)
    holder.goes_on_until("it says that it is refused", lambda: "forbidden" in holder.said().lower() or "unauthorized" in holder.said().lower())
    proxy.refusals = {}
    stage.limit = 1
    stage.world.api.patch(stage.ns, "semaphores", "q", {"spec": {"permits": 1}})
    holder.works().finish()


@scenario
def releases_while_a_starting_server_refuses(stage: Stage) -> None:
    """The holder has never deleted anything, so it cannot know that it may."""
    stage.semaphore(1)
    proxy = stage.http_proxy()
    holder = stage.holds(server=proxy.url)
    holder.goes_on_until("it watches its claim", lambda: proxy.forwarded["GET"])
    proxy.restart(network.NO_ROLE)
    holder.goes_on_until("it has read a refusal, and tries again", lambda: proxy.refused.total() >= 2)
    proxy.refusals = {"DELETE": iter([network.NO_ROLE] * 2)}
    holder.finish()
    assert not stage.claims(), f"{holder} leaves its claim behind"


def outlasts_404(holder: Holder, proxy: network.HttpProxy) -> None:
    """An access proxy has lost the cluster. Its 404 says nothing about the claim or the CRDs."""
    proxy.about = "/"
    for refusal in (network.NO_CLUSTER, network.NO_ROUTE):
        proxy.refused.clear()
        proxy.restart(refusal)
        holder.goes_on_until(f"it tries again after {refusal.message!r}", lambda: proxy.refused.total() >= 2)
    proxy.refusals = {}


@of_held_kinds
def waits_while_a_proxy_answers_404(stage: Stage) -> None:
    stage.for_one_holder()
    proxy = stage.http_proxy()
    first, second = stage.holds(), stage.waits(server=proxy.url)
    outlasts_404(second, proxy)
    first.finish()
    second.works().finish()


@of_held_kinds
def holds_and_releases_while_a_proxy_answers_404(stage: Stage) -> None:
    stage.for_one_holder()
    proxy = stage.http_proxy()
    holder = stage.holds(server=proxy.url)
    outlasts_404(holder, proxy)
    proxy.refusals = {method: iter([network.NO_CLUSTER, network.NO_ROUTE]) for method in ("PATCH", "DELETE")}
    holder.works(after=time.time()).finish()
    assert not stage.claims(), f"{holder} leaves its claim behind"


@of_held_kinds
def does_not_round_a_token_of_19_digits(stage: Stage) -> None:
    last = 7 * 10**18  # a double cannot tell it from the next 512 integers
    stage.for_one_holder()
    api, where = stage.world.api, (stage.ns, stage.kind.plural, "q")
    wait_for("it has a ledger", lambda: "ledger" in api.get(*where).get("status", {}), PATIENCE)
    api.patch(*where, {"status": {"ledger": {"lastToken": last}}}, "status")
    tokens = [stage.holds().finish().token for _ in range(2)]
    assert tokens == [last + 1, last + 2], f"the tokens are rounded: {tokens}"


@scenario
def fails_at_once_without_a_right_or_if_admission_refuses(stage: Stage) -> None:
    stage.semaphore(1)
    proxy = stage.http_proxy()
    for refusal in (network.NO_ROLE, network.OVER_QUOTA):
        proxy.refusals = {"POST": itertools.repeat(refusal)}
        stage.start("--wait", server=proxy.url).is_refused(REFUSED)
    assert proxy.refused["POST"] == 2, f"{proxy.refused['POST']} creates for two holders"


@scenario
def asks_again_after_a_conflict_of_a_quota(stage: Stage) -> None:
    stage.semaphore(1)
    proxy = stage.http_proxy()
    proxy.refusals = {"POST": iter([network.QUOTA_CONFLICT] * 2)}
    stage.start(server=proxy.url).works().finish()


@scenario
def ignores_a_wrong_date_and_shows_a_warning_of_the_server(stage: Stage) -> None:
    """The API server warns of a key with a combining mark, for example."""
    stage.semaphore(1)
    proxy = stage.http_proxy()
    proxy.headers = lambda: {"Date": email.utils.formatdate(time.time() + 3600, usegmt=True), "Warning": '299 - "mind the gap"'}
    holder = stage.holds(server=proxy.url).finish()
    assert proxy.asked["POST"] == 1, f"{holder} has made {proxy.asked['POST']} claims"
    assert "mind the gap" in holder.said(), f"{holder} hides the warning"


@scenario
def shares_no_claim_with_its_name_on_another_host(stage: Stage) -> None:
    """The annotation names the host of a claim that a restarted process could take over."""
    stage.semaphore(1)
    first = stage.holds("--holder=db-0")
    elsewhere = {"metadata": {"annotations": {"sync.konductor.io/host": "db-0/another-boot/1"}}}
    stage.world.api.patch(stage.ns, "permits", stage.claim_of(first)["metadata"]["name"], elsewhere)
    stage.start("--holder=db-0").is_refused(BUSY)
    proxy = stage.http_proxy()
    second = stage.start("--wait", "--holder=db-0", server=proxy.url)
    second.goes_on_until("it has asked", lambda: proxy.forwarded["POST"] or proxy.forwarded["GET"])
    first.works(after=time.time() + 1).finish()
    follows(second, first)
    assert second.token > first.token, f"{second} has no new token"


@of_held_kinds
def does_no_work_after_a_freeze(stage: Stage) -> None:
    stage.for_one_holder()
    holder = stage.holds(ttl=SHORT_TTL)
    with holder.frozen():
        rival = stage.holds()
    follows(rival, holder)
    holder.exits(LOST)


@of_held_kinds
def frees_its_place_if_it_is_killed(stage: Stage) -> None:
    """Only the first process is killed: nothing that it has started may go on to work or to renew."""
    stage.for_one_holder()
    holder = stage.holds(ttl=SHORT_TTL)
    holder.process.kill()
    follows(stage.holds(), holder.exits(KILLED))


@of_held_kinds
def uses_an_object_of_another_namespace(stage: Stage) -> None:
    """The holder has no right there."""
    home = stage.stack.enter_context(stage.world.namespace())
    stage.for_one_holder(ns=home)
    stage.start(name=f"{home}/q").is_refused(NOT_FOUND)
    stage.world.api.patch(home, stage.kind.plural, "q", {"spec": {"allowedNamespaces": ALL}})
    holder = stage.holds(name=f"{home}/q")
    assert stage.claim_of(holder)["spec"]["namespace"] == home
    holder.finish()
    stage.has_claims(0)


@scenario
def holds_as_a_pod_and_as_a_user_under_the_guards(stage: Stage) -> None:
    stage.semaphore(2)
    in_pod, outside = stage.holds(pod="pod-a", ttl=12), stage.holds(ttl=12)
    claim, pod = stage.claim_of(in_pod), {"name": "pod-a", "uid": stage.cast.uids["pod-a"]}
    assert claim["spec"].get("pod") == pod, f"the claim does not name its Pod: {claim}"
    assert [owner["uid"] for owner in claim["metadata"].get("ownerReferences", [])] == [pod["uid"]], f"the Pod does not own {claim}"
    stage.is_renewed(in_pod)
    in_pod.finish()
    outside.finish()
    stage.has_claims(0)


UNDER_THE_GUARDS = (holds_as_a_pod_and_as_a_user_under_the_guards,)  # they are the cluster's, so the caller applies them
WITHOUT_WAIT = (fails_if_busy, fails_if_the_object_is_missing, uses_an_object_of_another_namespace)  # the holder of a Once always waits
