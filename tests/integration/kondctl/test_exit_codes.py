"""The exit codes with which `run` and `hold` end before they hold."""
import signal

from harness.command import UNTIL_TOLD, Command, permits
from harness.credentials import Kubeconfig, closed_port
from harness.kinds import permit, phase, semaphore
from harness.world import wait_for


def test_run_and_hold_end_with_each_code_before_they_hold(world):
    """What goes on beside each other takes ten seconds, not sixty."""
    nowhere = Kubeconfig(world).to(closed_port())
    with world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 1))
        both = (("run", ()), ("hold", None))

        def start(verb, words, *flags, name="q", **options):
            return Command(world, ns, name, *flags, verb=verb, words=words if words is None else ("sh", "-c", ": > $D/in"), **options)

        def ends(command, code, words):
            said = command.end(code)
            assert words in said and not (command.folder / "in").exists() and said.startswith("kondctl: "), f"{code}: {said}"
            return said

        unanswered = [(start(*one), 6, "no operator answered within 10s") for one in both]
        unanswered += [(start(*one, kubeconfig=nowhere), 6, "refused") for one in both]
        unanswered += [(start(*one, kubeconfig=Kubeconfig(world).to("https://k8s.invalid:6443")), 6, "k8s.invalid") for one in both]
        for command, code, words in unanswered:
            with command:
                ends(command, code, words)
        assert permits(world, ns) == []
        with world.operator():
            world.api.create(ns, "permits", permit("taken", "q"))
            wait_for("it is taken", lambda: [phase(c) for c in permits(world, ns)] == ["Granted"])
            cases = [(("--no-such-flag",), {}, 2, "--no-such-flag"), ((), {}, 3, "not available now"),
                     (("--conflict-exit-code", "75"), {}, 75, "not available now"),
                     (("--wait", "--timeout", "1s"), {"name": "missing"}, 4, "does not exist"), (("--wait", "--permits", "2"), {}, 5, "the limit is 1"),
                     (("--wait", "--timeout", "500ms"), {}, 124, "timed out after 500ms")]
            own = lambda: [c["metadata"]["name"] for c in permits(world, ns) if phase(c) == "Pending"]
            for one in both:
                for flags, options, code, words in cases:
                    with start(*one, *flags, **options) as command:
                        said = ends(command, code, words)
                    if code == 124:
                        assert [c for c in permits(world, ns) if phase(c) in ("", "Pending")] == [], said
                for end, code, words in ((signal.SIGINT, 130, "interrupted"), (signal.SIGTERM, 143, "terminated"),
                                         ("deleted", 1, "somebody deleted the claim")):
                    with start(*one, "--wait") as command:
                        claim, = wait_for("it waits", own)
                        if end == "deleted":
                            world.api.delete(ns, "permits", claim)
                        else:
                            command.signal(end)
                        ends(command, code, words)
                        assert own() == []
            with Command(world, ns, "q", "--wait", "--holder", "me", script=UNTIL_TOLD) as first:
                first.says("waiting for")  # from then on it keeps others from its claim
                for one in both:
                    with start(*one, "--wait", "--holder", "me") as command:
                        ends(command, 2, "in use by another process")
                first.signal(signal.SIGINT)
                first.end(130)
