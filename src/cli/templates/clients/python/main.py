#!/usr/bin/env python3
"""A client for Assay. It reads a request from each line of stdin, and prints an answer for each."""

from __future__ import annotations

import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from typing import Any

Json = dict[str, Any]

# Assay sends these only if the adapter lists them in `client.answers`.
ROUTES = {
    # The answer's value is like {"role": "leader", "term": 3, "commitIndex": 41}.
    "status": ("GET", "/status"),
    # `key` is the node. A change has a value like {"change": "remove"}.
    "changeMembership": ("POST", "/admin"),
    "transferLeadership": ("POST", "/admin"),
}


class Client:
    """One client, with one operation at a time. TODO: open your library's connection here, and call it."""

    def perform(self, request: Json) -> Json:
        """Returns "fail" only if the operation definitely had no effect. An exception means "unknown"."""
        deadline = time.monotonic() + request["timeoutMs"] / 1000
        operation = json.dumps({name: request.get(name) for name in ("f", "key", "value")}).encode()
        method, path = ROUTES.get(request["f"], ("POST", "/"))
        answer = {"type": "fail", "error": "no node was reached"}
        for node in request["nodes"]:
            with closing(HTTPConnection(node, timeout=max(0.001, deadline - time.monotonic()))) as connection:
                try:
                    connection.connect()
                except OSError:
                    continue
                connection.request(method, path, operation if method == "POST" else None)
                response = connection.getresponse()
                body = response.read()
            if response.status == 200 and request["f"] in ("read", "status"):
                return {"type": "ok", "node": node, "value": json.loads(body)}
            if response.status == 200:
                return {"type": "ok", "node": node}
            if response.status == 409:
                return {"type": "fail", "node": node, "error": "cas-mismatch"}
            if response.status != 503:
                return {"type": "unknown", "node": node, "error": f"status {response.status}"}
            answer = {"type": "fail", "node": node, "error": "refused"}
        return answer

    def close(self) -> None:
        """TODO: close the connection. An operation that has timed out may still be using it."""


def say(message: Json) -> None:
    # A single write prevents the output of threads from interleaving.
    sys.stdout.buffer.write(json.dumps(message).encode() + b"\n")
    sys.stdout.buffer.flush()


def serve(client: Client, request: Json) -> None:
    try:
        answer = client.perform(request)
    except Exception as error:
        answer = {"type": "unknown", "error": repr(error)}
    say({"id": request["id"], **answer})


def main() -> None:
    clients: dict[str, Client] = {}
    threads = ThreadPoolExecutor(max_workers=1000)
    say({"type": "ready"})
    for line in sys.stdin:
        request = json.loads(line)
        if "close" in request:
            threads.submit(clients.pop(request["close"]).close)
            continue
        if request["client"] not in clients:
            clients[request["client"]] = Client()
        threads.submit(serve, clients[request["client"]], request)


if __name__ == "__main__":
    main()
