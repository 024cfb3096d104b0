#!/usr/bin/env python3
"""A program to look into, like inspected.c."""

import ctypes
import os
import sys
import threading
import time

lock = threading.Lock()


def await_lock():
    lock.acquire()  # line of await_lock


def act(how):
    if how == "segv":
        ctypes.string_at(0)  # line of segv
    os.read(0, 1)  # line of read


lock.acquire()
for _ in range(3):
    threading.Thread(target=await_lock).start()
time.sleep(0.025)
act(sys.argv[1])
