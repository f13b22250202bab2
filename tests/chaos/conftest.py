"""The options of a run of chaos, beside --duration."""
import pathlib
import random


def pytest_addoption(parser):
    group = parser.getgroup("chaos")
    group.addoption("--seed", default=str(random.randrange(1_000_000)), help="of the faults and the clients; a new one if not given")
    group.addoption("--clients", type=int, default=40)
    group.addoption("--faults", default="", metavar="REGEX", help="only those whose name matches")
    group.addoption("--balanced", action="store_true", help="two API servers behind a balancer, which restart in turns")
    group.addoption("--keep", type=pathlib.Path, metavar="DIR", help="where logs are kept; after a violation: build/chaos/SEED")


def pytest_report_collectionfinish(config):
    return f"chaos: seed {config.option.seed}, {config.option.duration} s"
