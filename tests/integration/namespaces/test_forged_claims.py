"""Claims that pretend to belong to another team: they get nothing that the list does not allow, and touch nobody else's claims."""
from harness.barriers import conditions
from harness.jobs import job, starting_jobs
from harness.kinds import arrival, barrier, permit, phase, reason, semaphore
from harness.pods import pod, pod_exists
from harness.teams import ALL, teams, user_of
from harness.world import Api, wait_for


def grants(world, ns):
    """The UID and the token of each claim that holds there."""
    return {one["metadata"]["uid"]: one["status"]["token"] for one in world.api.list(ns, "permits") if phase(one) == "Granted"}


def test_a_claim_with_the_pod_of_another_team_gets_and_takes_nothing_of_that_team(world):
    with teams(world) as team:
        only_near = {"from": "Selector", "selector": {"matchLabels": {"kubernetes.io/metadata.name": team.near}}}
        world.api.create(team.home, "semaphores", semaphore("near", 9, allowedNamespaces=only_near))
        world.api.create(team.home, "semaphores", semaphore("all", 9, allowedNamespaces=ALL))
        world.api.create(team.home, "barriers", barrier("b", 2, allowedNamespaces=ALL))
        for ns in (team.near, team.far):  # each team has a Pod of this name
            pod_exists(world, ns)
            world.api.create(ns, "pods", pod("worker"))
        spec = {"namespace": team.home, "pod": {"name": "worker", "uid": world.api.get(team.near, "pods", "worker")["metadata"]["uid"]}}
        for name in ("near", "all"):
            world.api.create(team.near, "permits", permit(name, name, **spec))
        world.api.create(team.near, "arrivals", arrival("b", "b", **spec))
        before = wait_for("the Pod holds both", lambda: len(held := grants(world, team.near)) == 2 and held)
        arrived = lambda: world.api.get(team.home, "barriers", "b")["status"].get("arrived")
        wait_for("it has arrived", lambda: arrived() == 1)

        other = Api(team.configs[team.far])
        other.create(team.far, "permits", permit("near", "near", wait=False, **spec))
        other.create(team.far, "permits", permit("all", "all", **spec))
        other.create(team.far, "arrivals", arrival("b", "b", **spec))
        forged = lambda name: world.api.get(team.far, "permits", name)
        wait_for("its namespace is not allowed", lambda: phase(forged("near")) == "Denied" and reason(forged("near")) == "NotAvailable")
        unknown = lambda: conditions(world.api.get(team.far, "arrivals", "b").get("status", {})).get("Participant", {}).get("reason")
        wait_for("the Pod of the Arrival is not found", lambda: unknown() == "PodGone")
        assert arrived() == 1

        # Its own namespace is allowed here, and only the guards refuse the name of another Pod. It counts for itself alone.
        used = lambda: world.api.get(team.home, "semaphores", "all")["status"]["inUse"]
        wait_for("both hold", lambda: used() == 2)
        other.delete(team.far, "permits", "all")
        wait_for("its permit is free", lambda: used() == 1)
        assert (grants(world, team.near), grants(world, team.far)) == (before, {})


def test_a_claim_that_looks_like_one_of_another_teams_job_changes_nothing_there(world):
    with starting_jobs(world) as jobs, world.namespace() as far:
        jobs.create(job("a"))
        jobs.pod("a")
        jobs.create(job("b"))
        jobs.until_event("b", "Waiting")
        before = grants(world, jobs.ns)
        other = Api(user_of(world, far))

        def forged(claim, name):
            """As `konductor jobs` would make it for this Job."""
            uid = world.api.get(jobs.ns, "jobs", name)["metadata"]["uid"]
            claim["metadata"] |= {"labels": {"sync.konductor.io/job-uid": uid}, "annotations": {"sync.konductor.io/job-name": name}}
            return claim

        for name in ("a", "b"):
            other.create(far, "permits", forged(permit(name, "q", namespace=jobs.ns, wait=False), name))
            kept = forged(permit(f"{name}-kept", "q", namespace=jobs.ns, lifetime="UntilReleased"), name)
            assert other.request("POST", other.path(far, "permits"), kept, expect_ok=False)[0] == 403
            other.create(far, "arrivals", forged(arrival(name, "none", name), name))
        wait_for("the Permits are denied", lambda: [reason(one) for one in world.api.list(far, "permits") if phase(one)] == ["NotAvailable"] * 2)
        wait_for("there is no such Job for the Arrivals", lambda: not world.api.list(far, "arrivals"))
        assert (jobs.running(), grants(world, jobs.ns)) == ({"a"}, before)
        jobs.succeed("a")
        jobs.pod("b")
