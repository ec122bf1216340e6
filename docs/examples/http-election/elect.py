#!/usr/bin/env python3
"""A leader election with the standard library alone. Usage: elect.py NAME

The rules:
1. Keep-alive. Send one after the other, to the next replica if one fails. Each answer is good for four fifths of its
   remainingMs, counted from when the request was sent. The last fifth allows for clocks that run at different speeds.
2. Events. A keep-alive also succeeds after an operator has released the lock by force. Only the event lock-lost shows that,
   or events-dropped if it may have been missed. Acknowledge the other events with their seq.
3. When to stop. Stop after such an event, after session-expired, or if that time would be over during the next step of the
   work. Only then close the session, and start again with a new one.
4. Token. The process may be paused after any check, so send the token with every write.
"""

import http.client
import json
import os
import signal
import sys
import time
import urllib.error
import urllib.request

LOCK = "/v1/locks/ls/local/examples/http-leader"
STEP_SECONDS = 1
replicas = os.environ.get("LOCKSERVICE_CELL", "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303").split(",")


def work(name, token):
    """One step of the leader's work. It must take less than STEP_SECONDS."""
    print(name, "leads with token", token, flush=True)


def call(method, path, session=None, body=None):
    """Returns the answer, or an empty one after a failure."""
    headers = {"Content-Type": "application/json"}
    if session:
        headers["Lockservice-Session"] = session
    request = urllib.request.Request(replicas[0] + path, body and json.dumps(body).encode(), headers, method=method)
    try:
        with urllib.request.urlopen(request, timeout=1.5) as response:
            return json.loads(response.read() or "{}")
    except (OSError, ValueError, http.client.HTTPException) as failure:
        if isinstance(failure, urllib.error.HTTPError) and failure.code == 410:
            return {"code": "session-expired"}
        print(f"{replicas[0]}: {failure}", file=sys.stderr)
    replicas.append(replicas.pop(0))
    time.sleep(0.2)
    return {}


def campaign(name, session):
    ack, good_until, token = 0, 0, None
    try:
        while True:
            sent = time.monotonic()
            answer = call("POST", f"/v1/sessions/{session}/keepalive", session, {"ack": ack, "waitMs": 500})
            if answer.get("code") == "session-expired":
                return
            if "remainingMs" in answer:
                good_until = sent + answer["remainingMs"] / 1000 * 4 / 5
            for event in answer.get("events", []):
                if event["type"] in ("lock-lost", "events-dropped"):
                    return
                ack = event["seq"]
            token = token or call("PUT", LOCK, session, {"waitMs": 1, "keepPlace": True}).get("token")
            if token:
                if time.monotonic() + STEP_SECONDS >= good_until:
                    return
                work(name, token)
    finally:
        if token:
            print(name, "has stopped", flush=True)
        call("DELETE", f"/v1/sessions/{session}")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: elect.py NAME")
    for stop in signal.SIGINT, signal.SIGTERM:
        signal.signal(stop, lambda *_: sys.exit())
    while True:
        opened = call("POST", "/v1/sessions", body={"client": sys.argv[1], "leaseMs": 8000})
        if "session" in opened:
            campaign(sys.argv[1], opened["session"])
