#!/usr/bin/env python3
"""A client program for races/races.c. Its argument names its mistake."""

import json
import os
import socket
import sys
import threading

MISTAKE = sys.argv[-1]


def say(message):
    if MISTAKE == "no-flush" and "id" in message:
        print(json.dumps(message))
        return
    os.write(1, json.dumps(message).encode() + b"\r\n")


def ask(request, seconds):
    old, new = request["value"] if request["f"] == "cas" else (None, request.get("value"))
    host, port = request["nodes"][0].split(":")
    with socket.create_connection((host.encode(), int(port)), seconds) as server:
        query = f"f={request['f']}&key={request['key']}&from={json.dumps(old)}&to={json.dumps(new)}"
        server.sendall(f"GET /?{query} HTTP/1.1\r\n\r\n".encode())
        result = json.loads(server.recv(999).split(b"\n")[-1])
    if request["f"] == "read":
        return {"type": "ok", "value": result}
    return {"type": "ok"} if result else {"type": "fail", "error": "cas-mismatch"}


def perform(request):
    seconds = request["timeoutMs"] / 1000
    if MISTAKE == "read-throws" and request["f"] == "read":
        return ask(request, seconds).decode()
    if MISTAKE == "huge-line":
        os.write(1, b"x" * 70_000_000)
    if MISTAKE == "retries" and request["f"] == "cas":
        try:
            return ask(request, seconds / 10)
        except OSError:
            seconds *= 0.9
    return ask(request, None if MISTAKE == "waits" else seconds)


def serve(request):
    try:
        answer = perform(request)
    except (OSError, ValueError, AttributeError) as error:
        answer = {"type": "unknown", "error": repr(error)}
    say({"id": request["id"], "node": request["nodes"][0], **answer})


os.write(1, b"\xef\xbb\xbfRegisters 1.0\r\n")
say({"type": "ready"})
for line in sys.stdin:
    request = json.loads(line)
    if MISTAKE == "dies" and request.get("id") == 20 or MISTAKE == "never-works":
        raise RuntimeError("out of luck")
    if request["id"] if MISTAKE == "no-close" else "id" in request:
        threading.Thread(target=serve, args=[request], daemon=True).start()
