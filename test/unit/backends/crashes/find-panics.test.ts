import { describe, expect, it } from 'vitest';
import { findPanics, mayBePanic, uncaughtInPython } from '../../../../src/backends/crashes/find-panics.js';
import type { PanicKind } from '../../../../src/backends/crashes/panic.js';

const linesOf = (text: string) => text.replace(/^\n/, '').replace(/\n *$/, '').split('\n');

/** Panics as runtimes and servers print them. */
const PANICS: Readonly<Record<string, { log: string; reason: string; line?: number; kind?: PanicKind }>> = {
  'etcd with its logger, and Go after it': {
    log: `
{"level":"info","ts":"2023-04-20T09:12:16.001Z","caller":"raft/raft.go:1001","msg":"b1 became follower at term 9"}
{"level":"panic","ts":"2023-04-20T09:12:16.002Z","caller":"etcdserver/zap_raft.go:101","msg":"tocommit(14) is out of range [lastIndex(2)]. Was the raft log corrupted, truncated, or lost?"}
panic: tocommit(14) is out of range [lastIndex(2)]. Was the raft log corrupted, truncated, or lost?

goroutine 98 [running]:
go.uber.org/zap/zapcore.(*CheckedEntry).Write(0xc000178000, 0x0, 0x0, 0x0)`,
    reason: 'tocommit(14) is out of range [lastIndex(2)]. Was the raft log corrupted, truncated, or lost?',
    line: 1,
  },
  'a nil pointer in Go': {
    log: `
panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x48f5c4]

goroutine 1 [running]:
main.main()`,
    reason: 'panic: runtime error: invalid memory address or nil pointer dereference',
  },
  'a concurrent map in Go': {
    log: `
fatal error: concurrent map writes

goroutine 18 [running]:
runtime.throw({0x4a1f3c?, 0x0?})`,
    reason: 'fatal error: concurrent map writes',
  },
  'a handler of net/http': {
    log: `
2024/02/03 11:22:33 http: panic serving 172.18.0.1:53412: index out of range
goroutine 34 [running]:
net/http.(*conn).serve.func1()`,
    reason: '2024/02/03 11:22:33 http: panic serving 172.18.0.1:53412: index out of range',
    kind: 'thread',
  },
  'Rust since 1.73': {
    log: `
thread 'raft-0' panicked at src/log.rs:178:9:
called \`Option::unwrap()\` on a \`None\` value
note: run with \`RUST_BACKTRACE=1\` environment variable to display a backtrace`,
    reason: "thread 'raft-0' panicked at src/log.rs:178:9: called `Option::unwrap()` on a `None` value",
    kind: 'thread',
  },
  'Rust before': {
    log: "thread '<unnamed>' panicked at 'assertion failed: self.index <= self.last', src/log.rs:178:9",
    reason: "thread '<unnamed>' panicked at 'assertion failed: self.index <= self.last', src/log.rs:178:9",
    kind: 'thread',
  },
  'a thread of Java': {
    log: 'Exception in thread "raft-1" java.lang.IllegalStateException: no vote\n\tat a.Log.apply(Log.java:7)',
    reason: 'Exception in thread "raft-1" java.lang.IllegalStateException: no vote',
    kind: 'exception',
  },
  'a thread of Python, with two exceptions': {
    log: `
Exception in thread Thread-1 (apply):
Traceback (most recent call last):
  File "/srv/node.py", line 2, in get
KeyError: 7

During handling of the above exception, another exception occurred:

Traceback (most recent call last):
  File "/srv/node.py", line 5, in apply
ValueError: no entry
leader: n2`,
    reason: 'ValueError: no entry',
    kind: 'exception',
  },
  'an assertion in C': {
    log: "server: src/raft.c:1178: recvAppendEntries: Assertion `r->commit_index <= r->last_index' failed.",
    reason: "server: src/raft.c:1178: recvAppendEntries: Assertion `r->commit_index <= r->last_index' failed.",
  },
  'an exception in C++': {
    log: `
terminate called after throwing an instance of 'std::out_of_range'
  what():  vector::_M_range_check: __n (which is 7) >= this->size() (which is 5)`,
    reason:
      "terminate called after throwing an instance of 'std::out_of_range': what():  vector::_M_range_check: __n (which is 7) >= this->size() (which is 5)",
  },
  'the Java virtual machine': {
    log: `
#
# A fatal error has been detected by the Java Runtime Environment:
#
#  SIGSEGV (0xb) at pc=0x00007f1b2c0d1a30, pid=1, tid=23
#`,
    reason: 'SIGSEGV (0xb) at pc=0x00007f1b2c0d1a30, pid=1, tid=23',
    line: 1,
  },
  Redis: {
    log: `
=== REDIS BUG REPORT START: Cut & paste starting from here ===
1:M 11 Dec 2023 22:17:07.091 # === ASSERTION FAILED ===
1:M 11 Dec 2023 22:17:07.091 # ==> scripting.c:957 'script != NULL' is not true`,
    reason: "1:M 11 Dec 2023 22:17:07.091 # ==> scripting.c:957 'script != NULL' is not true",
  },
  'Valkey, a panic with a message': {
    log: `
=== VALKEY BUG REPORT START: Cut & paste starting from here ===
47:S 01 Jan 2025 00:01:11.901 # ------------------------------------------------
47:S 01 Jan 2025 00:01:11.901 # !!! Software Failure. Press left mouse button to continue
47:S 01 Jan 2025 00:01:11.901 # Guru Meditation: Replica was unable to write command to disk. #server.c:4520`,
    reason:
      '47:S 01 Jan 2025 00:01:11.901 # Guru Meditation: Replica was unable to write command to disk. #server.c:4520',
  },
  'Node, an error that nobody caught': {
    log: `
/srv/server.js:21
  throw new RangeError('commit index 7 is beyond 5');
  ^

RangeError: commit index 7 is beyond 5
    at fail (/srv/server.js:21:9)
    at Timeout._onTimeout (/srv/server.js:43:30)

Node.js v20.20.2`,
    reason: 'RangeError: commit index 7 is beyond 5',
    line: 4,
  },
};

/** Lines of correct servers, some of which quote their clients. */
const HARMLESS = [
  'panic: a client wrote this as a value',
  'fatal error: no, just the title of a song',
  '{"level":"warn","msg":"apply request took too long","request":"put key:\\"{\\\\\\"level\\\\\\":\\\\\\"panic\\\\\\"}\\""}',
  '{"level":"info","msg":"range","key":"panic","value":"\\"level\\":\\"fatal\\""}',
  '{"msg":"stored","document":{"level":"fatal"}}',
  '1:M 11 Dec 2023 22:17:07.091 # User requested shutdown...',
  "got the message thread 'main' panicked at src/main.rs:1:1:",
  '2024-03-01 12:00:00.000 UTC [71] FATAL:  terminating connection due to administrator command',
  '2026-12-19 18:00:01,123 [myid:2] - WARN  [RecvWorker:3] - Connection broken for id 3, my id = 2',
  'java.net.SocketException: Connection reset',
  '2026-12-19 18:00:01,123 WARN Exception in thread "sender" java.io.IOException: closed, retrying',
  'Exception in thread pool: will retry',
  'Exception in thread "pool" is logged and ignored',
  'Segmentation fault',
  'Node.js v20.20.2',
  '/usr/lib/app: 3 assertions checked, none failed.',
];

describe('findPanics', () => {
  it.each(Object.entries(PANICS))('finds %s', (_, { log, reason, line = 0, kind = 'whole-process' }) => {
    const before = ['ready to serve client requests', ''];
    const panics = findPanics([...before, ...linesOf(log)]);
    expect(panics).toEqual([{ line: line + before.length, reason, kind }]);
    expect(linesOf(log).some(mayBePanic)).toBe(true);
  });

  it.each([
    ['{"level":"fatal","ts":1700000000.1,"msg":"listener failed","error":"closed"}', 'listener failed: closed'],
    ['2024-02-03T11:22:33.000Z\tFATAL\tserver/main.go:12\tcannot listen', 'server/main.go:12\tcannot listen'],
    ['time="2024-02-03T11:22:33Z" level=fatal msg="cannot listen"', 'msg="cannot listen"'],
    ['[2022/02/24 23:59:56.411 +00:00] [FATAL] [lib.rs:466] ["assertion failed"]', '[lib.rs:466] ["assertion failed"]'],
    ['F0203 11:22:33.123456       1 server.go:42] cannot listen', 'server.go:42] cannot listen'],
  ])('tells the last words of a logger that ends the process: %s', (line, reason) => {
    expect(findPanics([line])).toEqual([{ line: 0, reason, kind: 'fatal-line' }]);
  });

  it('takes a message of the level "panic" for a panic, even if nothing follows it', () => {
    const line = '{"level":"panic","node":"n1","message":"crashed: commitIndex 7 is beyond lastIndex 5"}';
    const reason = 'crashed: commitIndex 7 is beyond lastIndex 5';
    expect(findPanics([line])).toEqual([{ line: 0, reason, kind: 'whole-process' }]);
  });

  it('finds no panic in the output of correct servers', () => {
    expect(findPanics(HARMLESS)).toEqual([]);
    for (const line of HARMLESS) expect(findPanics([line])).toEqual([]);
  });

  it('finds all of several panics', () => {
    const two = [...linesOf(PANICS['a nil pointer in Go']?.log ?? ''), ...linesOf(PANICS.Redis?.log ?? '')];
    expect(findPanics(two).map(({ line }) => line)).toEqual([0, 5]);
  });
});

it('a traceback of Python is no panic, but it is the reason of an exit if the log ends with it', () => {
  const log = ['Traceback (most recent call last):', '  File "a.py", line 1, in <module>', '    {}[1]', 'KeyError: 1'];
  expect(findPanics(log)).toEqual([]);
  expect(uncaughtInPython(['starting', ...log, ''])).toBe('KeyError: 1');
  expect(uncaughtInPython([...log, 'went on'])).toBeUndefined();
  expect(uncaughtInPython(['bye'])).toBeUndefined();
});
