"""HAProxy before several API servers, as in a highly available control plane."""

import shutil
from pathlib import Path

from base import Failure

# Without health checks, clients also reach a server that is still starting. Watches are idle for longer than the timeouts.
SETTINGS = """\
global
  maxconn 2000
listen apiservers
  mode tcp
  balance roundrobin
  option redispatch 1
  timeout connect 2s
  timeout client 20s
  timeout server 20s
"""


def prepare(file: Path, port: int, servers: list[int]) -> list[str]:
    """Writes the settings to `file`, and returns the command."""
    program = shutil.which("haproxy")
    if not program:
        raise Failure("--balanced needs haproxy. To install it, run: packaging/setup --balancer")
    lines = [f"  bind 127.0.0.1:{port}\n", *(f"  server on-{server} 127.0.0.1:{server}\n" for server in servers)]
    file.write_text(SETTINGS + "".join(lines))
    return [program, "-db", "-f", str(file)]
