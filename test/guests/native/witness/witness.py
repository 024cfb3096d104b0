#!/usr/bin/env python3
"""test/contract/witness/program.mjs in Python, with a thread for its timer."""

import json
import os
import sys
import threading
import time

TICK_S = 0.02

lock = threading.Lock()
seen = {"value": None, "starts": 1, "synced": 0, "ticks": 0, "overtaken": 0, "heard": {}, "wrong": []}
highest, peers = {}, []


def record(what):
    seen["synced"] += 1
    with open("log", "a") as records:
        print(seen["synced"], what, file=records, flush=True)
        os.fsync(records)


def tick():
    while True:
        due = time.monotonic() + TICK_S
        time.sleep(TICK_S)
        with lock:
            if time.monotonic() < due:
                seen["wrong"].append("a timer fired early")
            seen["ticks"] += 1
            record("tick")
            for to in peers:
                print(json.dumps({"to": to, "number": seen["synced"]}), flush=True)


def take(verb, node, number, written=None):
    if verb == "hear":
        seen["heard"][node] = seen["heard"].get(node, 0) + 1
        seen["overtaken"] += int(number) < highest.get(node, 0)
        highest[node] = max(int(number), highest.get(node, 0))
        return
    peers[:] = [other for other in ("n1", "n2", "n3") if other != node]
    if written:
        seen["value"] = json.loads(written)
    print(json.dumps({"answers": int(number), **seen}), flush=True)


threading.excepthook = lambda _: os._exit(1)
with open("log", "a+") as earlier:
    earlier.seek(0)
    for line in earlier.read().split("\n")[:-1]:
        seen["synced"] += 1
        seen["starts"] += line.endswith("start")
        if not line.startswith(f"{seen['synced']} "):
            seen["wrong"].append("a record was at another position")
record("start")
threading.Thread(target=tick, daemon=True).start()
for line in sys.stdin:
    with lock:
        take(*line.split())
