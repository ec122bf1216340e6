"""A server with a lock for each request. RollingDeploymentsTest has its rules."""

import os
import signal
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import lockservice


class Payments(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        try:
            with client.lock("/ls/local/app/orders" + self.path) as held:
                os.write(1, f"pays {self.path} with token {held.token}\n".encode())
                while self.path.startswith("/slow") and not os.path.exists(sys.argv[1]):
                    time.sleep(0.02)
                with client.lock("/ls/local/app/ledger") as ledger:
                    client.write("/ls/local/app/paid", self.path, sequencer=ledger.sequencer)
            self.send_response_only(200)
        except lockservice.Error:
            self.send_response_only(503)
        self.end_headers()


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
client = lockservice.Client(timeout=60)
with ThreadingHTTPServer(("127.0.0.1", 0), Payments) as server:
    server.daemon_threads = False
    client.register("payments", str(server.server_port), "127.0.0.1", server.server_port)
    threading.Thread(target=server.serve_forever, args=(0.05,)).start()
    print("listens on port", server.server_port, flush=True)
    signal.sigwait([signal.SIGTERM])
    client.close()
    server.shutdown()
