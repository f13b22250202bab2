"""A proxy that changes the API server's time, which Konductor's programs read from the header Date."""
import contextlib
import email.utils
import http.client
import http.server
import threading
import time

from harness.credentials import Kubeconfig
from harness.world import Api


@contextlib.contextmanager
def shifted_clock(world, seconds_ahead, kubeconfig=None):
    """Gives a kubeconfig for the proxy, which calls `seconds_ahead` for each response."""
    api = Api(kubeconfig or world.kubeconfig)

    class Proxy(http.server.BaseHTTPRequestHandler):
        protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

        def handle(self):
            with contextlib.suppress(OSError, http.client.HTTPException):  # either side may end a watch
                super().handle()

        def forward(self):
            with contextlib.closing(http.client.HTTPSConnection(api.host.hostname, api.host.port, context=api.context)) as connection:
                headers = {key: self.headers[key] for key in ("Accept", "Content-Type") if key in self.headers}
                connection.request(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))), headers)
                response = connection.getresponse()
                self.send_response_only(response.status)
                self.send_header("Date", email.utils.formatdate(time.time() + seconds_ahead(), usegmt=True))
                for key in ("Content-Type", "Audit-Id"):
                    self.send_header(key, response.headers[key])
                self.send_header("Transfer-Encoding", "chunked")
                self.end_headers()
                while data := response.read1(65536):
                    self.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))
                self.wfile.write(b"0\r\n\r\n")

        do_GET = do_POST = do_PATCH = do_PUT = do_DELETE = forward

    class Server(http.server.ThreadingHTTPServer):
        request_queue_size = 128  # the programs send all their lists at once

    with Server(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        config = Kubeconfig(world)
        config.cluster, config.user = {"server": f"http://127.0.0.1:{server.server_port}"}, {}
        try:
            yield config.write()
        finally:
            server.shutdown()
