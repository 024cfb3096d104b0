#!/usr/bin/env python3
"""raft.py with threads and mapped files. It is correct unless --bug plants one of these:

no-msync    the log's mapping is never synced
two-writes  the vote and the term are stored and synced one after the other
race        a leader picks an entry's index, and lets go of its lock before it appends
"""

import argparse
import json
import mmap
import os
import queue
import struct
import sys
import threading
import time

from raft import Raft, Storage

WORKERS = 3
TERM, VOTE = struct.Struct("q"), struct.Struct("8s")


def mapped(path, size):
    file = os.open(path, os.O_RDWR | os.O_CREAT)
    os.ftruncate(file, size)
    os.fsync(file)
    os.fsync(os.open(".", os.O_RDONLY))
    return mmap.mmap(file, size)


class MappedStorage(Storage):
    """Term and vote lie in one sector. The log is a list of changes that ends at the first zero."""

    def __init__(self, bug):
        super().__init__()
        self.bug = bug
        self.promise, self.changes = mapped("promise", 512), mapped("log", 8 << 20)
        (self.term,) = TERM.unpack_from(self.promise)
        self.voted_for = VOTE.unpack_from(self.promise, TERM.size)[0].rstrip(b"\0").decode() or None
        end = self.changes.rfind(b"\n", 0, self.changes.find(b"\0")) + 1
        for change in map(json.loads, self.changes[:end].splitlines()):
            if change == "start":
                self.starts += 1
            else:
                super().replace_after(*change)
        self.changes.seek(end)
        self.erase_remains()
        self.record("start")

    def erase_remains(self):
        """A power failure may have kept later pages without earlier ones."""
        end = self.changes.tell()
        length = len(self.changes[end : end + (1 << 18)].rstrip(b"\0"))
        self.changes[end : end + length] = bytes(length)
        self.dirty = True
        self.sync()

    def record(self, change):
        self.changes.write(json.dumps(change).encode() + b"\n")
        self.dirty = True

    def set_vote(self, term, voted_for):
        super().set_vote(term, voted_for)
        VOTE.pack_into(self.promise, TERM.size, (voted_for or "").encode())
        if self.bug == "two-writes":
            self.promise.flush()
        TERM.pack_into(self.promise, 0, term)
        self.promise.flush()

    def replace_after(self, index, entries):
        super().replace_after(index, entries)
        self.record([index, entries])

    def sync(self):
        if self.dirty and self.bug != "no-msync":
            self.changes.flush()
        self.dirty = False


class RacingRaft(Raft):
    def propose(self, message, op):
        index, term = self.storage.size, self.term
        lock.release()
        self.log(f"proposing entry {index + 1}")
        lock.acquire()
        if self.role == "leader" and self.term == term:
            self.waiting[op["client"], op["client_msg_id"]] = message
            self.storage.replace_after(index, [{"term": term, "op": op}])


lock = threading.Lock()


def step(node, act, *arguments):
    with lock:
        act(*arguments)
        node.storage.sync()
        if node.outbox:
            print(*map(json.dumps, node.outbox), sep="\n", flush=True)
        node.outbox.clear()


def work(node, inbox):
    while True:
        step(node, node.receive, inbox.get())


def keep_time(node):
    while True:
        time.sleep(node.election_s / 20)
        step(node, node.tick)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--election-ms", type=float, default=300)
    parser.add_argument("--bug", choices=["no-msync", "two-writes", "race"])
    options = parser.parse_args()
    node = (RacingRaft if options.bug == "race" else Raft)(MappedStorage(options.bug), options.election_ms / 1000)
    inbox = queue.SimpleQueue()
    threading.Thread(target=keep_time, args=[node], daemon=True).start()
    for _ in range(WORKERS):
        threading.Thread(target=work, args=[node, inbox], daemon=True).start()
    for line in sys.stdin:
        inbox.put(json.loads(line))


if __name__ == "__main__":
    main()
