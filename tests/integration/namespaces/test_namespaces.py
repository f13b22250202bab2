"""One limit for several namespaces: claims on an object of another one, by users who have no right there."""
import json
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

import pytest
import yaml
from harness.client import Lines, end_of, kondctl
from harness.client import until_said as says
from harness.credentials import until_access
from harness.kinds import barrier, permit, phase, reason, semaphore
from harness.pages import first_block
from harness.pods import pod, pod_exists
from harness.slowness import in_time
from harness.teams import ALL, teams
from harness.world import ROOT, create_all, wait_for


def granted(world, *namespaces):
    """The namespaces of all claims that hold."""
    return [ns for ns in namespaces for claim in world.api.list(ns, "permits") if phase(claim) == "Granted"]


def condition(world, ns, name):
    return next(c for c in world.api.get(ns, "permits", name)["status"]["conditions"] if c["type"] == "Granted")


# ---- who is let in


def test_the_manuals_semaphore_bounds_a_guest_and_only_the_owner_sees_its_name(world):
    page = (ROOT / "docs/how-it-works.md").read_text().partition("## One limit for several namespaces")[2]
    spec = yaml.safe_load(first_block(page, "yaml"))["spec"]
    with teams(world) as team:
        def said(ns, *arguments, **options):
            done = kondctl(world, ns, *arguments, kubeconfig=team.configs[ns], **options)
            return done.stdout + done.stderr

        shared = f"{team.home}/q"
        world.api.create(team.home, "semaphores", semaphore("q", **{**spec, "permits": 1}))
        world.api.create(team.near, "permits", permit("ann", "q", namespace=team.home, ttl="8760h"))
        wait_for("the guest holds", lambda: granted(world, team.near) and world.api.get(team.home, "semaphores", "q")["status"].get("holders"))
        assert world.api.get(team.near, "permits", "ann")["status"]["ttl"] == spec["ttl"]

        created = world.api.create(team.home, "permits", permit("own", "q", priority=spec["maxPriority"]))["metadata"]["creationTimestamp"]
        wait_for("later claims are younger", lambda: datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ") > created)
        wait_for("the owner waits", lambda: phase(world.api.get(team.home, "permits", "own")) == "Pending")
        world.api.create(team.far, "permits", permit("zoe", "q", namespace=team.home, priority=1_000_000))
        wait_for("another guest waits", lambda: phase(world.api.get(team.far, "permits", "zoe")) == "Pending")

        for asked in ("semaphore/q", "holder/own", f"holder/{team.near}/ann"):
            assert f"holder/{team.near}/ann" in said(team.home, "why", asked)
        assert f"holder/{team.near}/ann" in kondctl(world, team.home, "why", "semaphore/q").stdout, "also if the claim itself can be read"
        assert f"held by {team.near}/ann" in said(team.home, "semaphore", "acquire", "q", "--wait", "--timeout=3s", expect=124)
        for_guest = said(team.far, "why", "holder/zoe") + said(team.far, "semaphore", "acquire", shared, "--wait", "--timeout=3s", expect=124)
        assert team.near not in for_guest, for_guest

        world.api.delete(team.near, "permits", "ann")
        assert wait_for("the next one holds", lambda: granted(world, *team.all)) == [team.home]


def test_three_teams_share_one_limit(world):
    with teams(world) as team:
        shared = f"{team.home}/q"
        world.api.create(team.home, "semaphores", semaphore("q", 2, allowedNamespaces=ALL))
        team.does(team.home, "acquire", "q", "--holder", "a")
        grant = json.loads(team.does(team.near, "acquire", shared, "--holder", "b", "-o", "json").stdout)
        assert (grant["namespace"], grant["name"], grant["claimNamespace"]) == (team.home, "q", team.near), grant
        claim = world.api.get(team.near, "permits", grant["claim"])
        assert claim["spec"]["namespace"] == team.home and claim["status"]["token"] == grant["token"], claim
        title, row = (line.split()[-1] for line in world.kubectl("get", "permits", "-n", team.near).stdout.splitlines())
        assert (title, row) == ("SEMAPHORE-NS", team.home), "kubectl shows whose Semaphore it is"
        assert "is not available now" in team.does(team.far, "acquire", shared, expect=3).stderr
        assert granted(world, *team.all) == [team.home, team.near]

        held = lambda: [h["name"] for h in world.api.get(team.home, "semaphores", "q")["status"].get("holders", [])]
        wait_for("the Semaphore shows who holds, with the namespace", lambda: f"{team.near}/{grant['claim']}" in held())
        shown = kondctl(world, team.home, "semaphore", "status", "q").stdout
        assert f"{team.near}/{grant['claim']}" in shown, shown
        partial = team.does(team.home, "status", "q")
        assert f"{team.near}/{grant['claim']}" in partial.stdout and "can't be shown" in partial.stderr, partial

        waiting = world.start_kondctl("semaphore", "acquire", shared, "-n", team.far, "--wait", kubeconfig=team.configs[team.far])
        wait_for("it waits", lambda: any(phase(c) == "Pending" for c in world.api.list(team.far, "permits")))
        team.does(team.near, "renew", shared, "--holder", "b")
        team.does(team.near, "release", shared, "--holder", "b")
        code, _, err = end_of(waiting)
        assert code == 0, err
        assert granted(world, *team.all) == [team.home, team.far]
        release = next(line for line in err.splitlines() if "a release frees the claim" in line).rpartition("kondctl ")[2]
        assert world.kondctl(*release.split(), kubeconfig=team.configs[team.far]).returncode == 0, release
        assert granted(world, *team.all) == [team.home]


def let_in(world, allowed, labels=None):
    """Which of the teams get a permit of a Semaphore of the first one, by their place."""
    with teams(world) as team:
        if labels:
            world.kubectl("label", "namespace", team.near, *labels)
        world.api.create(team.home, "semaphores", semaphore("q", 9, **({"allowedNamespaces": allowed} if allowed else {})))
        for ns in team.all:
            done = world.kondctl("semaphore", "acquire", f"{team.home}/q", "-n", ns, kubeconfig=team.configs[ns])
            assert done.returncode in (0, 4), done
        return [team.all.index(ns) for ns in granted(world, *team.all)]


def test_only_its_own_namespace_gets_something_of_an_object_that_does_not_allow_more(world):
    assert let_in(world, None) == [0]
    assert let_in(world, {"from": "Same"}) == [0]


def test_from_all_lets_every_namespace_in(world):
    assert let_in(world, ALL) == [0, 1, 2]


def test_a_selector_lets_in_the_namespaces_with_its_labels(world):
    chosen = {"from": "Selector", "selector": {"matchLabels": {"example.com/quota": "shared"}}}
    assert let_in(world, chosen, labels=("example.com/quota=shared",)) == [0, 1]
    assert let_in(world, chosen) == [0], "a selector that matches none"


# ---- nothing is revealed


@pytest.mark.waits
def test_what_does_not_exist_and_what_is_not_allowed_get_the_same_answer_at_the_same_time(world):
    with teams(world) as team:
        world.api.create(team.home, "semaphores", semaphore("q", 9))
        names = {"there": f"{team.home}/q", "guessed": f"{team.home}/x", "nowhere": f"{team.home}-no/q"}

        def answer(claim, full):
            """What a claim is told, without what the question itself has, and after how many seconds."""
            there = lambda: world.api.get(team.near, "permits", claim)
            wait_for(f"{full} is denied", lambda: phase(there()) == "Denied", 60)
            said, ended = condition(world, team.near, claim), datetime.fromisoformat(there()["status"]["endedAt"])
            seconds = (ended - datetime.fromisoformat(there()["metadata"]["creationTimestamp"])).total_seconds()
            return (said["reason"], said["message"].replace(full, "IT")), seconds

        for kind, spec, due, most in (("hasty", {"wait": False}, 0, 5), ("patient", {}, 30, 40)):
            for case, full in names.items():
                ns, _, name = full.partition("/")
                world.api.create(team.near, "permits", permit(f"{kind}-{case}", name, namespace=ns, **spec))
            found = [answer(f"{kind}-{case}", full) for case, full in names.items()]
            assert len({said for said, _ in found}) == 1 and found[0][0][0] == "NotAvailable", found
            took = [seconds for _, seconds in found]
            # The operator knows the server's clock to a second, so endedAt can even be before creationTimestamp.
            assert due - 1 <= min(took), found
            in_time(max(took) < most and max(took) - min(took) < 3, found)
        assert granted(world, *team.all) == []


def test_kondctl_says_the_same_of_each_name_that_is_not_available(world):
    with teams(world) as team:
        world.api.create(team.home, "semaphores", semaphore("q", 9))
        said = {team.does(team.near, "acquire", f"{team.home}/{name}", expect=4).stderr.replace(f"/{name}", "/IT") for name in ("q", "x")}
        assert len(said) == 1 and "forbidden" not in str(said) and "rolebinding" not in str(said), said
        assert [reason(c) for c in world.api.list(team.near, "permits")] == ["NotAvailable"] * 2
        assert world.api.list(team.home, "permits") == []


# ---- nothing is delayed


def test_who_is_not_allowed_does_not_delay_the_first_grant(world):
    with teams(world) as team, ThreadPoolExecutor(1) as pool:
        over = threading.Event()

        def keeps_asking():
            """Renews one claim as fast as it can, and makes new ones that look renewed."""
            writes = 0
            while not over.is_set():
                now = f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%S.%fZ}"
                world.api.patch(team.far, "permits", "old", {"spec": {"renewTime": now}})
                if writes % 10 == 0:
                    world.api.create(team.far, "permits", permit(f"new-{writes}", "q", namespace=team.home, renewTime=now))
                writes += 1

        world.api.create(team.far, "permits", permit("old", "q", namespace=team.home))
        asking = pool.submit(keeps_asking)
        try:
            world.api.create(team.home, "semaphores", semaphore("q", 1))
            world.api.create(team.home, "permits", permit("a", "q"))
            wait_for("the first grant", lambda: phase(world.api.get(team.home, "permits", "a")) == "Granted", 10)
            assert world.api.get(team.far, "permits", "old")["status"]["primitiveUID"] == "none"
        finally:
            over.set()
        asking.result()
        assert granted(world, *team.all) == [team.home]


def test_with_fairness_a_namespace_with_many_waiters_does_not_hold_up_the_first_of_another(world):
    with teams(world) as team:
        def ask(name, claim, **spec):
            return permit(f"{name}-{claim}", name, namespace=team.home, **spec)

        def state_of(name, *wanted):
            """(age, namespace, name) of the claims of this Semaphore in these phases, the oldest first."""
            there = [(ns, one) for ns in (team.near, team.far) for one in world.api.list(ns, "permits")]
            return sorted((one["metadata"]["creationTimestamp"], ns, one["metadata"]["name"]) for ns, one in there
                          if one["spec"]["semaphore"] == name and phase(one) in wanted)

        def next_of(name):
            """Who has the place of the one that holds now."""
            (_, ns, claim), = state_of(name, "Granted")
            world.api.delete(ns, "permits", claim)
            return wait_for("the next holds", lambda: state_of(name, "Granted"))[0]

        one_level = {"fairness": "Namespace", "maxPriority": 0, "priorityAging": "1h"}
        for name, spec, priority in (("fair", {"fairness": "Namespace"}, 0), ("level", one_level, 9), ("plain", {}, 0)):
            world.api.create(team.home, "semaphores", semaphore(name, 1, allowedNamespaces=ALL, **spec))
            world.api.create(team.near, "permits", ask(name, "first"))
            wait_for("the first holds", lambda name=name: state_of(name, "Granted"))
            earlier = "2026-01-01T00:00:00.000000Z"  # than others that are created in the same second
            create_all(world, team.near, "permits",
                       [ask(name, f"many-{number:02d}", requestedAt=earlier, priority=priority) for number in range(20)])
            world.api.create(team.far, "permits", ask(name, "other"))
            wait_for("all others wait", lambda name=name: len(state_of(name, "Pending")) == 21)

        for name in ("fair", "level"):
            near = [one for one in state_of(name, "Pending") if one[1] == team.near]
            served = [next_of(name) for _ in range(3)]
            assert [one[1:] for one in served] == [(team.far, f"{name}-other"), near[0][1:], near[1][1:]], (served, near)
        assert next_of("plain")[1] == team.near, "without it the oldest is the first"


# ---- a list that changes


@pytest.mark.long
@pytest.mark.waits
def test_a_namespace_taken_off_the_list_keeps_what_it_holds_and_gets_nothing_new(world):
    with teams(world) as team:
        shared = f"{team.home}/q"
        world.api.create(team.home, "semaphores", semaphore("q", 1, allowedNamespaces=ALL))
        grant = json.loads(team.does(team.near, "acquire", shared, "--holder", "b", "-o", "json").stdout)
        waiting = world.start_kondctl("semaphore", "acquire", shared, "-n", team.far, "--wait", kubeconfig=team.configs[team.far])
        wait_for("it waits", lambda: any(phase(c) == "Pending" for c in world.api.list(team.far, "permits")))
        world.api.patch(team.home, "semaphores", "q", {"spec": {"allowedNamespaces": {"from": "Same"}}})
        code, _, err = end_of(waiting, timeout=60)
        assert code == 4, err
        assert granted(world, *team.all) == [team.near]
        team.does(team.near, "renew", shared, "--holder", "b")
        assert world.api.get(team.near, "permits", grant["claim"])["status"]["token"] == grant["token"]
        team.does(team.home, "acquire", "q", expect=3)
        team.does(team.near, "release", shared, "--holder", "b")
        team.does(team.near, "acquire", shared, "--holder", "b", expect=4)
        team.does(team.home, "acquire", "q", "--wait", "--timeout", "20s")
        assert granted(world, *team.all) == [team.home]


# ---- kondctl


def test_a_pods_claim_is_in_the_namespace_of_the_pod(world):
    with teams(world) as team:
        world.api.create(team.home, "semaphores", semaphore("q", 2, allowedNamespaces=ALL))
        pod_exists(world, team.near)
        uid = world.api.create(team.near, "pods", pod("worker"))["metadata"]["uid"]
        env = {"POD_NAME": "worker", "POD_NAMESPACE": team.near, "POD_UID": uid}

        def done(*arguments):
            result = world.kondctl("semaphore", *arguments, env=env)
            assert result.returncode == 0, result
            return result.stdout

        grant = json.loads(done("acquire", f"{team.home}/q", "-o", "json"))
        claim = world.api.get(team.near, "permits", grant["claim"])
        assert claim["spec"]["pod"] == {"name": "worker", "uid": uid} and claim["metadata"]["ownerReferences"][0]["uid"] == uid, claim
        assert json.loads(done("acquire", "q", "-n", team.home, "-o", "json"))["uid"] == grant["uid"], "-n says where the object is"
        done("release", f"{team.home}/q")
        told = "echo $KONDUCTOR_NAMESPACE/$KONDUCTOR_PRIMITIVE $KONDUCTOR_CLAIM_NAMESPACE"
        assert done("run", f"{team.home}/q", "--", "sh", "-c", told) == f"{team.home}/q {team.near}\n"
        wrong = world.kondctl("semaphore", "acquire", f"{team.home}/q", "-n", team.far, env=env)
        assert wrong.returncode == 2 and f"this Pod is in namespace {team.near}" in wrong.stderr, wrong
        assert granted(world, *team.all) == []


def test_run_and_hold_need_no_right_where_the_object_is_and_wait_prints_the_one_it_needs(world):
    with teams(world) as team:
        shared = f"{team.home}/q"
        world.api.create(team.home, "semaphores", semaphore("q", 1, allowedNamespaces=ALL))
        pod_exists(world, team.near)
        uid = world.api.create(team.near, "pods", pod("worker"))["metadata"]["uid"]
        told = "echo $KONDUCTOR_NAMESPACE/$KONDUCTOR_PRIMITIVE $KONDUCTOR_CLAIM_NAMESPACE"
        in_pod = {"POD_NAME": "worker", "POD_NAMESPACE": team.near, "POD_UID": uid}
        assert team.does(team.near, "run", shared, "--", "sh", "-c", told, env=in_pod).stdout == f"{shared} {team.near}\n"
        flags = ("-n", team.near, "-o", "name", "--probe-address", "off")
        holding = world.start_kondctl("semaphore", "hold", shared, *flags, kubeconfig=team.configs[team.near])
        assert holding.stdout.readline().startswith("permit.sync.konductor.io/")
        assert granted(world, *team.all) == [team.near]
        team.does(team.far, "run", shared, "-n", team.far, "--", "true", expect=3)
        holding.terminate()
        assert end_of(holding)[0] == 0
        assert granted(world, *team.all) == []

        world.api.create(team.home, "barriers", barrier("b", 1, allowedNamespaces=ALL))
        config = team.configs[team.near]
        at_barrier = lambda verb, **options: kondctl(world, team.near, "barrier", verb, f"{team.home}/b", kubeconfig=config, **options)
        worker = f"worker-{team.near}"
        command = f"create rolebinding -n {team.home} konductor-view-{worker} --clusterrole=konductor-view --user={worker}"
        said = at_barrier("wait", expect=5).stderr
        assert f"kondctl: to allow this: kubectl {command}\n" in said, said
        world.kubectl(*command.split())
        until_access(world, team.home, worker, "get", "barriers.sync.konductor.io")
        at_barrier("arrive")
        at_barrier("wait")


def test_watch_shows_claims_of_other_namespaces_to_who_may_list_them(world):
    with teams(world) as team:
        world.api.create(team.home, "semaphores", semaphore("q", 3))
        watch = ("semaphore", "status", "q", "-n", team.home, "--watch")
        lines = Lines(world.start_kondctl(*watch)).show("nobody holds it")
        world.api.patch(team.home, "semaphores", "q", {"spec": {"allowedNamespaces": ALL}})
        grant = json.loads(team.does(team.near, "acquire", f"{team.home}/q", "--wait", "--holder", "b", "-o", "json").stdout)
        lines.show(f"b +{team.near}/{grant['claim']}").end()
        world.kubectl("create", "rolebinding", "views", "-n", team.home, "--clusterrole=konductor-view", f"--user=worker-{team.home}")
        until_access(world, team.home, f"worker-{team.home}", "list", "permits.sync.konductor.io")
        limited = world.start_kondctl(*watch, kubeconfig=team.configs[team.home])
        says(limited, "claims of other namespaces can't be shown, only the first holders")
        Lines(limited).show(f" {team.near}/{grant['claim']} ").end()


def test_a_name_that_no_object_can_have_makes_no_claim(world):
    with teams(world) as team:
        for name in ("a/b/c", "/x", "x/", f"{team.home}/Q", "Team/q"):
            said = team.does(team.near, "acquire", name, expect=2).stderr
            assert "is invalid" in said and said.count("\n") == 1, said
        assert world.api.list(team.near, "permits") == []


def test_who_may_not_look_at_the_other_namespace_hears_what_allows_it(world):
    with teams(world) as team:
        world.api.create(team.home, "semaphores", semaphore("q", 1, allowedNamespaces=ALL))
        said = team.does(team.near, "status", f"{team.home}/q", expect=5).stderr
        worker = f"worker-{team.near}"
        command = f"create rolebinding -n {team.home} konductor-view-{worker} --clusterrole=konductor-view --user={worker}"
        assert said.startswith(f"kondctl: to allow this: kubectl {command}\n"), said
        world.kubectl(*command.split())
        until_access(world, team.home, worker, "get", "semaphores.sync.konductor.io")
        assert f"semaphore {team.home}/q" in team.does(team.near, "status", f"{team.home}/q").stdout


def test_a_waiting_client_says_that_the_object_is_not_available_until_it_is(world):
    with teams(world) as team:
        process = world.start_kondctl("semaphore", "acquire", f"{team.home}/q", "-n", team.near, "--wait", kubeconfig=team.configs[team.near])
        says(process, "waiting for that to change")
        world.api.create(team.home, "semaphores", semaphore("q", 1, allowedNamespaces=ALL))
        code, out, err = end_of(process)
        assert code == 0 and f"granted semaphore {team.home}/q" in out, out + err


def test_a_barrier_counts_who_arrives_in_other_namespaces(world):
    with teams(world) as team:
        created = world.api.create(team.home, "barriers", barrier("b", 2, allowedNamespaces=ALL))

        def arrive(ns, *flags, **options):
            return kondctl(world, ns, "barrier", "arrive", f"{team.home}/b", "--participant", "1", *flags, kubeconfig=team.configs[ns], **options)

        first = json.loads(arrive(team.near, "-o", "json").stdout)
        claim = world.api.get(team.near, "arrivals", first["claim"])
        assert first["claimNamespace"] == team.near and claim["status"]["primitiveUID"] == created["metadata"]["uid"], claim
        again = json.loads(arrive(team.near, "-o", "json").stdout)
        assert again["adopted"] and again["uid"] == first["uid"], again
        last = json.loads(arrive(team.far, "--wait", "-o", "json").stdout)
        assert last["served"] and last["phase"] == "Open", last
        wait_for("both have arrived", lambda: world.api.get(team.home, "barriers", "b")["status"].get("phase") == "Open")

        world.api.delete(team.home, "barriers", "b")
        wait_for("its Arrivals are gone", lambda: not world.api.list(team.near, "arrivals") + world.api.list(team.far, "arrivals"))
