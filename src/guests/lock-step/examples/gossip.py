#!/usr/bin/env python3
"""Maelstrom's workload g-set in lock-step: a node stores each element, and tells a random peer all that it has."""

import json
import random
import sys


def say(line):
    print(json.dumps(line), flush=True)


me, peers, elements, gossip_us = None, [], set(), None
for step in map(json.loads, sys.stdin):
    random.seed(step["seed"])
    elements.update(step.get("stored", []))
    if "message" in step:
        src, body = step["message"]["src"], step["message"]["body"]
        if body["type"] == "init":
            me, gossip_us = body["node_id"], step["now_us"]
            peers = [node for node in body["node_ids"] if node != me]
        heard = [body["element"]] if body["type"] == "add" else body.get("elements", [])
        for element in sorted(set(heard) - elements):
            elements.add(element)
            say({"store": element})
        say({"sync": True})  # Before the answer: a power failure must not take it back.
        if "msg_id" in body:
            value = {"value": sorted(elements)} if body["type"] == "read" else {}
            say({"src": me, "dest": src, "body": {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **value}})
    if step.get("woken"):
        gossip_us = step["now_us"] + random.randint(100_000, 300_000)
        if peers:
            say({"src": me, "dest": random.choice(peers), "body": {"type": "gossip", "elements": sorted(elements)}})
    say({"idle": True, "wake_us": gossip_us})
