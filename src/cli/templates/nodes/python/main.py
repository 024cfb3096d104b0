#!/usr/bin/env python3
"""A key-value store that speaks Maelstrom's protocol: one JSON message on each line of stdin and stdout.

Each node keeps its own values and tells no other node. So only a single-node cluster is linearizable.
"""

from __future__ import annotations

import json
import sys
from typing import Any

Body = dict[str, Any]

# These codes tell the client that its request had no effect.
NOT_SUPPORTED = 10
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22


def error(code: int, text: str) -> Body:
    return {"type": "error", "code": code, "text": text}


class Node:
    def __init__(self) -> None:
        self.node_id = ""
        self.node_ids: list[str] = []  # all nodes, in the same order everywhere
        self.last_msg_id = 0
        self.values: dict[int, int] = {}

    def send(self, dest: str, body: Body) -> None:
        self.last_msg_id += 1
        message = {"src": self.node_id, "dest": dest, "body": {**body, "msg_id": self.last_msg_id}}
        print(json.dumps(message), flush=True)

    def receive(self, src: str, body: Body) -> None:
        if "in_reply_to" in body:
            return  # Do not reply to a reply.
        answer = self.initialize(body) if body["type"] == "init" else self.apply(body)
        self.send(src, {**answer, "in_reply_to": body["msg_id"]})

    def initialize(self, request: Body) -> Body:
        self.node_id = request["node_id"]
        self.node_ids = request["node_ids"]
        # Stdout is for messages only. Stderr is the node's log in the report.
        print(f"{self.node_id} is one of {self.node_ids}", file=sys.stderr)
        return {"type": "init_ok"}

    def apply(self, request: Body) -> Body:
        """Performs a client's request and returns the answer."""
        kind = request["type"]
        if kind not in ("read", "write", "cas"):
            return error(NOT_SUPPORTED, f"unknown type {kind}")
        key = request["key"]
        if kind == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return error(KEY_DOES_NOT_EXIST, f"no key {key}")
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return error(PRECONDITION_FAILED, f"the value is {self.values[key]}")
        self.values[key] = request["to"]
        return {"type": "cas_ok"}


def main() -> None:
    node = Node()
    for line in sys.stdin:
        message = json.loads(line)
        node.receive(message["src"], message["body"])


if __name__ == "__main__":
    main()
