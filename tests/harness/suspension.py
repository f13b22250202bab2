"""The policies that suspend new workloads."""
from __future__ import annotations

import contextlib
import os

import pytest
from programs import kubernetes_folder, version

from harness.imposed import enforcing, printed_policies
from harness.world import World

FIRST = (1, 34)  # with MutatingAdmissionPolicy in v1beta1


def needs_mutating_policies() -> pytest.MarkDecorator:
    """Skips tests on a Kubernetes that is too old for them."""
    release = version(kubernetes_folder(os.environ.get("KONDUCTOR_KUBERNETES", "")))
    major, minor = release.lstrip("v").split(".")[:2]
    return pytest.mark.skipif((int(major), int(minor)) < FIRST, reason=f"needs Kubernetes {FIRST[0]}.{FIRST[1]}, and this is {release}")


def suspending(world: World, *flags: str) -> contextlib.AbstractContextManager[None]:
    """`konductor manifests --jobs suspension FLAGS` is in effect."""
    return enforcing(world, printed_policies(world, "--jobs", "suspension", *flags))
