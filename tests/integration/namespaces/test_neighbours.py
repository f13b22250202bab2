"""One team cannot hurt another. `make bench ONLY=neighbours` has the times of the same steps."""
import warnings
from collections.abc import Iterator

import pytest
from harness.neighbours import (
    OPERATOR_MB,
    WAITING,
    Cluster,
    NoisyTeam,
    limited_controllers,
)
from harness.world import World

pytestmark = [pytest.mark.long, pytest.mark.alone]


@pytest.fixture
def teams(world: World) -> Iterator[Cluster]:
    """A cluster of its own, because thousands of objects would slow later tests."""
    own = World(world.dir / "own")
    try:
        with limited_controllers(own.up()) as cluster:
            if not cluster.controllers["operator"].cgroup:
                warnings.warn("no cgroup limits the controllers' memory, so only their peaks are checked", stacklevel=1)
            yield cluster
    finally:
        own.down()


def test_serves_other_teams_beside_a_noisy_one_also_after_a_restart(teams: Cluster) -> None:
    noisy = NoisyTeam(teams)
    noisy.grow("jobs", WAITING)
    noisy.add_large_annotations(WAITING)
    noisy.add_costly_objects()
    noisy.check_quota()
    with noisy.changing():
        teams.serves_another_team()
        teams.restart()
        teams.serves_another_team()
    teams.check()


def test_starts_pipelines_in_1000_namespaces(teams: Cluster) -> None:
    teams.run_pipelines(WAITING // 2)
    assert teams.controllers["operator"].peak_mb() < OPERATOR_MB
