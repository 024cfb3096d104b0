import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CrashReports, mayReportCrash } from '../../../../src/backends/crashes/crash-reports.js';
import type { LinePatterns } from '../../../../src/backends/crashes/line-patterns.js';
import type { CrashContext } from '../../../../src/backends/crashes/rule.js';
import { crashSignatureOf } from '../../../../src/checkers/nodes/crashes/crash-signature.js';

/** The excuse or else the place of each finding. Without a `code`, the process lives on. */
function findingsIn(text: string, given: LinePatterns & Partial<CrashContext> & { code?: number } = {}) {
  const log = text.split('\n').map((line) => ({ text: line, timeUs: 0 }));
  const reports = new CrashReports('n1', { onNote: () => {} }, given);
  const { code, ...situation } = { hasAnswered: true, ...given };
  const ofEnd = code === undefined ? [] : [reports.ofEnd(log, 0, { kind: 'exited', code }, situation)];
  // The simulator reads a log only after such a line.
  const survived = log.some((line) => mayReportCrash(line.text, given)) ? reports.ofLog(log, () => situation) : [];
  return [...survived, ...ofEnd].map(({ crash, excuse }) => excuse ?? crashSignatureOf(crash));
}

const json = JSON.stringify;
const STACK =
  'goroutine 7 [running]:\nmain.guard.func1()\n\t/a.go:3 +0x1\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:7 +0x1\nmain.get(0x1)\n\t/a.go:9 +0x1';
const OF_ZAP = 'main.guard.func1\n\t/a.go:3\nruntime.gopanic\n\t/go/src/runtime/panic.go:7\nmain.get\n\t/a.go:9';
const HANDLER = `http: panic serving 10.0.0.9:4711: no key\n${STACK}`;
const JAVA = 'java.lang.IllegalStateException: no key\n\tat a.Log.get(Log.java:7)';
const race = (one: string, other: string) =>
  `==================\nWARNING: DATA RACE\nWrite at 0x01 by goroutine 7:\n  runtime.mapassign()\n      /go/map.go:1 +0x0\n  main.${one}()\n      /a.go:9 +0x1\n\nPrevious read at 0x01 by main goroutine:\n  main.${other}()\n      /a.go:9 +0x1\n\nGoroutine 7 (running) created at:\n  main.main()\n      /a.go:2 +0x1\n==================`;
const RACE = 'main.get:9 and main.put:9: data race';
const OVERFLOW =
  "log.c:7:9: runtime error: signed integer overflow: 2147483647 + 1 cannot be represented in type 'int'";

it.each([
  `kv: 12:00:01 server.go:3: ${HANDLER}`,
  HANDLER.replace(/^/gm, '2026-01-02 12:00:01 [ERROR] '),
  HANDLER.replace(/.+/g, (line) => `level=info msg=${json(line)}`),
  HANDLER.replace(/.+/g, (msg) => json({ level: 'info', msg })),
  `12:00:01\tERROR\trecovered\t{"panic": "no key"}\n${OF_ZAP}`,
  ' panic: no key\n \n -> main.get\n ->   /a.go:9',
  `time=2026-01-02T12:00:01Z level=INFO msg=${json(HANDLER)}`,
  json({ level: 'error', msg: 'recovered from panic', panic: 'no key', stack: STACK }),
  json({ level: 'error', msg: 'handler panicked', error: 'no key', stacktrace: OF_ZAP }),
  `12:00:01\tERROR\thandler panicked\t${json({ error: 'no key', stack: STACK })}`,
  `12:00:01 ERROR handler panicked err="no key" stack=${json(STACK)}`,
  `12:00:01 recovered from panic: no key\n${STACK}`,
  `12:00:01 caught a panic: no key, stack: ${STACK}`,
  `12:00:01 no key\n${STACK}`,
])('a panic of Go is found once in %j', (text) => {
  expect(findingsIn(`ready\n${text}\nserving`)).toEqual(['main.get: no key']);
});

it.each([
  ...['', 'n1: ', '[n1] worker ', '12:00:01 ERROR n1 kv '].map(
    (prefix) => `${prefix}panicked at src/log.rs:4:5:\nno key`,
  ),
  '2026-01-02T12:00:01Z ERROR kv::hook: panicked at src/log.rs:4:5:\nno key',
  "[2026-01-02T12:00:01Z ERROR panic] thread 'raft' panicked at 'no key': src/log.rs:4",
  '12:00:01 ERROR A panic occurred panic.payload="no key" panic.location="src/log.rs:4:5"',
  json({ level: 'ERROR', fields: { message: 'panicked at src/log.rs:4:5:\nno key' } }),
])('a panic of Rust is found once in %j', (text) => {
  expect(findingsIn(text)).toEqual(['log.rs: no key']);
});

it.each([
  `12:00:01 ERROR [stderr] Exception in thread "raft" ${JAVA}`,
  `[12:00:01] ERROR Uncaught exception in thread 'raft':\n${JAVA}`,
  `Jan 02, 2026 12:00:01 PM a.Main lambda$main$0\nSEVERE: Uncaught exception in Thread[#21,raft,5,main]\n${JAVA}`,
  `12:00:01 WARN Thread raft died\n${JAVA}`,
  `12:00:01 ERROR Thread Thread[main,5,main] died\n${JAVA}`,
  `12:00:01 ERROR Uncaught exception in thread 'request handler'\n${JAVA}`,
  `12:00:01 ERROR Unhandled exception in thread raft: ${JAVA}`,
  json({ level: 'ERROR', message: 'Uncaught exception in thread raft', stack_trace: JAVA }),
])('an uncaught exception of Java is found once in %j', (text) => {
  expect(findingsIn(text)).toEqual(['a.Log.get: IllegalStateException no key']);
});

it.each([
  json({ level: 'info', msg: 'stored', value: HANDLER }),
  `level=info msg=stored value=${json(HANDLER)}`,
  "got the message thread 'main' panicked at src/main.rs:1:1:",
  "backup: thread 'main' panicked at src/main.rs:1:1:\nbackup: no server",
  '12:00:01 WARN Exception in thread "sender" java.io.IOException: closed, retrying',
  '12:00:01 INFO recovered from snapshot; panic recovery is on; recovered from panic: 0',
  ...['12:00:01 stored', '[INFO] received', '12:00:01 INFO peer n2 said'].map(
    (words) => `${words} thread 'main' panicked at src/main.rs:1:1:\nno key`,
  ),
  '12:00:01 INFO started, recovered from panic: false',
  `12:00:01 panic recovered: net/http: abort Handler\n${STACK}`,
  '12:00:01 ERROR script.lua:3:1: runtime error: no such key',
  '==7==WARNING: AddressSanitizer failed to allocate 0x10 bytes',
])('nothing is found in %j', (text) => {
  expect(findingsIn(text)).toEqual([]);
});

it.each([
  [
    'a.go: no key',
    '2026/01/02 12:00:01 [Recovery] 2026/01/02 - 12:00:01 panic recovered:\nGET / HTTP/1.1\nno key\n/a.go:9 (0x1)\n\tget: x',
  ],
  [
    'log.rs:4: left == right',
    "ERROR panic: thread 'raft' panicked at 'assertion `left == right` failed\n  left: 2\n right: 0': src/log.rs:4",
  ],
  [
    'log.rs:4: left == right',
    'ERROR A panic occurred panic.payload="assertion `left == right` failed\\n  left: 2" panic.location="src/log.rs:4:5"',
  ],
])('a panic at %s is found in %j', (place, text) => {
  expect(findingsIn(text)).toEqual([place]);
});

it('a panic over a full disk is excused although the program logs it and raises it again', () => {
  const text = `giving up\n${STACK}\npanic: no space left on device\n${STACK}`;
  expect(findingsIn(text, { code: 2, disk: 'full' })).toEqual(['bad-disk']);
});

it('a race is named by both accesses in any order, and no fault excuses it', () => {
  const text = [race('get', 'put'), race('put', 'get'), race('get', 'get')].join('\n');
  expect(findingsIn(text, { disk: 'damaged' })).toEqual([RACE, RACE, 'main.get:9: data race']);
});

it('a report explains the exit that follows it, but hides no other crash', () => {
  expect(findingsIn(race('get', 'put'), { code: 66 })).toEqual([RACE]);
  expect(findingsIn(`${race('get', 'put')}\ncannot vote`, { code: 1 })).toEqual([RACE, 'cannot vote']);
  expect(findingsIn(OVERFLOW, { code: 139 })).toEqual([
    'log.c:7: signed integer overflow',
    'an unknown cause (SIGSEGV)',
  ]);
});

it("an adapter's fatal lines are violations, except for its harmless ones", () => {
  const named = { fatalLines: [/BUG/g], harmlessLines: ['cache'] };
  expect(findingsIn('BUG in log\nBUG in vote\nfine\nBUG in cache', named)).toEqual([
    'BUG in log',
    'BUG in vote',
    'harmless-line',
  ]);
});

it('a harmless line excuses neither another report nor the end of a process', () => {
  const harmlessLines = ['main.stats', 'no key'];
  expect(findingsIn(`${race('get', 'put')}\n${race('stats', 'put')}`, { harmlessLines })).toEqual([
    RACE,
    'harmless-line',
  ]);
  expect(findingsIn(`panic: no key\n${STACK}`, { harmlessLines, code: 2 })).toEqual(['main.get: no key']);
});

it('races within a library are told apart', () => {
  const [one, other] = ['mapassign', 'growslice'].map((name) =>
    findingsIn(race('a', 'b').replace('mapassign', name).replaceAll('main.', 'runtime.')),
  );
  expect([one, other]).toEqual([[expect.stringContaining('mapassign')], [expect.stringContaining('growslice')]]);
});

const TRACEBACK = 'Traceback (most recent call last):';
const OF_THREADING = '  File "/usr/lib/python3.11/threading.py", line 1038, in _bootstrap_inner\n    self.run()';
const IN_APPLY = '  File "/srv/a.py", line 3, in apply\n    log[i]\nKeyError: 7';

it.each([
  `ERROR:root:something is wrong\n${TRACEBACK}\n${OF_THREADING}\n${IN_APPLY}`,
  `CRITICAL Uncaught exception in thread apply\n${TRACEBACK}\n${IN_APPLY}`,
  `Exception in thread Thread-1:\n${TRACEBACK}\n${OF_THREADING}\n${IN_APPLY}`,
  `ERROR thread Thread-1 (apply) died\n${TRACEBACK}\n${IN_APPLY}`,
  json({ level: 'ERROR', message: 'Thread apply died', exception: `${TRACEBACK}\n${IN_APPLY}` }),
])('the death of a thread of Python is found once in %j', (text) => {
  expect(findingsIn(text)).toEqual(['apply: KeyError']);
});

it.each(['[running] {type: stream, account: A}', '[running labels:{"a": "b"}]'])(
  'a goroutine may have the labels %s',
  (labels) => {
    expect(findingsIn(`panic: no key\n${STACK.replace('[running]', labels)}`)).toEqual(['main.get: no key']);
  },
);

it("a sanitizer's report may have a space in its path", () => {
  expect(findingsIn(`/src/My Project/${OVERFLOW}`)).toEqual(['log.c:7: signed integer overflow']);
});

const reportsOf = (name: string) =>
  readFileSync(new URL(`../../../inputs/crash-reports/${name}.txt`, import.meta.url), 'utf8');

it.each([
  ['', (text: string) => text],
  [
    " behind RabbitMQ's prefix",
    (text: string) => text.replace(/^(?!2027)/gm, '2027-01-02 12:00:01.5+00:00 [error] <0.79.0> '),
  ],
])('each crashed process of Erlang is found once%s, and has one name in every format', (_, logged) => {
  expect(findingsIn(logged(reportsOf('erlang')))).toEqual([
    ...['st:handle_cast:6: badkey', 'st:handle_cast:8: case_clause', 'log_gap', "st:'-main/0-fun-0-':11: badmatch"],
    ...['st:handle_cast:8: case_clause', "st:'-main/0-fun-1-':12: badmatch"],
  ]);
});

it('each crashed process of Elixir is found once', () => {
  expect(findingsIn(reportsOf('elixir'))).toEqual([
    ...['Store.handle_cast:4: KeyError', 'Store.handle_cast: RuntimeError no entry'],
    ...[':elixir_compiler_0.__FILE__:10: MatchError', ':elixir_compiler_0.__FILE__: RuntimeError no vote'],
  ]);
});

it.each([
  ['exit: {nodedown,n2}', 'lost-connection'],
  ['exit: {timeout,{gen_server,call,[n2,vote]}}', 'lost-connection'],
  ['error: no match of right hand side value {error,econnrefused}', 'lost-connection'],
  ['error: no function clause matching st:handle(timeout)', 'st:send:8: function_clause'],
])('a process of Erlang that crashes with the exception %s gives %s', (reason, expected) => {
  const report = `  crasher:\n    initial call: st:init/1\n    exception ${reason}\n      in function  st:send/2 (st.erl, line 8)`;
  expect(findingsIn(report)).toEqual([expected]);
});

const UNCLASSIFIED = [
  `12:00:01 ERROR cannot apply\n${JAVA}`,
  `12:00:01 WARN [pool-1-thread-2] the session of n2 died\n${JAVA}`,
  `12:00:01 [Thread-3] WARN n2 crashed\n${JAVA}`,
  `12:00:01 ERROR Uncaught exception in scheduled task 'flush'\n${JAVA}`,
  `ERROR:root:cannot apply\n${TRACEBACK}\n${IN_APPLY}`,
  "#<Thread:0x1 a.rb:2 run> terminated with exception (report_on_exception is true):\na.rb:3:in `get': no key (RuntimeError)\n\tfrom a.rb:9:in `apply'",
  "a.lua:3: no key\nstack traceback:\n\ta.lua:3: in function 'get'",
  '12:00:01 slow request\ngoroutine 7 [running]:\nmain.get(0x1)\n\t/a.go:9 +0x1',
  json({ level: 'ERROR', message: 'cannot apply', stack_trace: JAVA }),
  '12:00:01 FATAL the log has a hole',
  'log.c:7: ASSERT(i < n) failed',
];

it.each(UNCLASSIFIED)('%j is a warning, once, until the adapter declares it', (text) => {
  const thrice = [text, text, text].join('\n12:00:02 INFO serving\n');
  const lines = [/no key|KeyError|slow request|hole|ASSERT/];
  expect(findingsIn(thrice)).toEqual(['unclassified']);
  expect(findingsIn(thrice, { harmlessLines: lines })).toEqual(['harmless-line']);
  expect(findingsIn(text, { fatalLines: lines })).toEqual([
    expect.not.stringMatching(/^(unclassified|harmless-line)$/),
  ]);
});

it.each([
  '12:00:01 WARN cannot reach n2\njava.net.ConnectException: Connection refused\n\tat a.Peer.send(Peer.java:7)',
  '12:00:01\tERROR\tcannot apply\nmain.apply\n\t/a.go:9\nmain.main\n\t/a.go:3',
  '12:00:01 INFO on a FATAL error, this server exits',
  '12:00:01 ERROR n2: certificate verify failed',
  '12:00:01 ERROR CHECKPOINT (weekly) failed',
  '\tat a.Peer.send(Peer.java:7)\n\tat a.Peer.run(Peer.java:3)',
  'peers:\n  n1.example.com:2379\n  n2.example.com:2379',
])('%j is no warning', (text) => {
  expect(findingsIn(text)).toEqual([]);
});

it('a report of Erlang does not hide a crash of its virtual machine', () => {
  const report = 'Error in process <0.9.0> with exit value:\nlog_gap';
  expect(findingsIn(report, { code: 139 })).toEqual(['log_gap', 'an unknown cause (SIGSEGV)']);
});

it.each(['EOFError', 'ValueError: Invalid file descriptor: -1', 'OSError: [Errno 22] Invalid argument'])(
  'a graceful stop explains the death of a thread with %s',
  (error) => {
    const text = `Exception in thread Thread-1:\n${TRACEBACK}\n${OF_THREADING}\n${error}`;
    expect(findingsIn(text, { isStopping: true })).toEqual(['shutdown']);
  },
);

const BROKEN = 'verification failed: the applied index is beyond the commit index';

it.each([
  ['', 'shutdown'],
  [json({ level: 'fatal', msg: 'listener closed' }), 'shutdown'],
  ['12:00:01 FATAL context canceled', 'shutdown'],
  ['12:00:01 ERROR cannot remove the lock file', 'unclassified'],
  [json({ level: 'fatal', msg: 'cannot shut down', error: 'context deadline exceeded' }), 'shutdown'],
  [json({ level: 'fatal', msg: 'closing the store', error: 'the log has a hole' }), 'unclassified'],
  ['[ERR] checksum mismatch\n[INF] Trapped "terminated" signal', 'unclassified'],
  ['[INF] Trapped "terminated" signal\n[ERR] checksum mismatch', 'checksum mismatch'],
  [json({ level: 'fatal', msg: 'the log has a hole' }), 'the log has a hole'],
  [`2026/01/02 12:00:01 ${json({ level: 'fatal', msg: 'the log has a hole' })}`, 'the log has a hole'],
  [`shutdown: ${BROKEN}`, 'shutdown verification failed the applied index is beyond the commit index'],
])('an exit after %j during a graceful stop gives %s', (text, expected) => {
  expect(findingsIn(text, { code: 1, isStopping: true })).toEqual([expected]);
});

it('a fatal line during a graceful stop counts although the exit code is 0, but not if its time is unknown', () => {
  const text = json({ level: 'fatal', msg: 'the log has a hole' });
  expect(findingsIn(text, { isStopping: true })).toEqual(['the log has a hole']);
  expect(findingsIn(text, { isStopping: true, isUndated: true })).toEqual(['unclassified']);
});

it('a fatal line about damaged data counts during a graceful stop in any form, whatever the exit code', () => {
  expect(findingsIn(`12:00:01 FATAL ${BROKEN}`, { isStopping: true })).toEqual([BROKEN.replace(':', '')]);
  expect(findingsIn('12:00:01 FATAL no such role', { isStopping: true })).toEqual(['unclassified']);
});

it.each([
  [
    `SIGQUIT: quit\nPC=0x47e1 m=0 sigcode=0\ngoroutine 1 [IO wait]:\nmain.main()\n\t/a.go:9 +0x1${'\nrax    0x0'.repeat(21)}`,
    2,
    ['shutdown'],
  ],
  [`${TRACEBACK}\n  File "/srv/a.py", line 3, in serve\nKeyboardInterrupt`, undefined, []],
])('what a runtime prints for its stop signal is no crash and no warning: %j', (text, code, expected) => {
  expect(findingsIn(text, { isStopping: true, ...(code && { code }) })).toEqual(expected);
});

it.each([
  ['ERROR cannot load\njava.io.EOFException\n\tat a.Snapshot.load(Snapshot.java:7)', ['unclassified']],
  ['WARN lost n2\njava.io.EOFException\n\tat a.Connection.read(Connection.java:7)', []],
  [`ERROR Thread apply died while running task\n${JAVA}`, ['a.Log.get: IllegalStateException no key']],
  [`ERROR heartbeat thread: peer n2 died\n${JAVA}`, ['unclassified']],
])('the trace %j gives %j', (text, expected) => {
  expect(findingsIn(text)).toEqual(expected);
});

it.each([
  ['FATAL the log has a hole, shutting down', 'the log has a hole shutting down'],
  ['FATAL received SIGTERM, shutting down', 'shutdown'],
  ['ERROR certificate verify failed', 'unclassified'],
])('an exit after %j during a graceful stop is judged by the words before the farewell', (text, expected) => {
  expect(findingsIn(text, { code: 1, isStopping: true })).toEqual([expected]);
});
