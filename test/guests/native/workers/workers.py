#!/usr/bin/env python3
"""As workers.c, with a child process and the order of a set."""

import random
import socket
import subprocess
import threading
import time


def work(name):
    for _ in range(10):
        chance = random.random()
        time.sleep(chance / 20)
        connection.sendall(f"{name} {chance} {time.time()} {id(object())} {started}\n".encode())


started = subprocess.check_output(["date", "+%N"], text=True).strip()
listener = socket.create_server(("", 7000))
connection = socket.create_connection((socket.gethostname(), 7000))
for name in {"a", "b", "c"}:
    threading.Thread(target=work, args=[name]).start()
lines = listener.accept()[0].makefile()
for _ in range(30):
    print(lines.readline(), end="")
