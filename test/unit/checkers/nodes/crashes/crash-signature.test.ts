import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { CrashReports } from '../../../../../src/backends/crashes/crash-reports.js';
import { crashSignatureOf } from '../../../../../src/checkers/nodes/crashes/crash-signature.js';
import { formerSignaturesOf } from '../../../../../src/checkers/nodes/crashes/former-crash-signatures.js';
import { describeCrash } from '../../../../../src/core/history/crash-words.js';
import { matches } from '../../../../../src/results/verdict/matching.js';

it.each([
  [
    'raft.Raft.processLogs',
    'panic: log not found\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/panic.go:7 +0x1\nlog.(*Logger).Panicf(0x1, {0x2, 0x3})\n\tlog.go:3\n' +
      'github.com/hashicorp/raft.(*Raft).processLogs(0x14, 0xa5, 0x0)\n\traft.go:9 +0x2\nmain.main()',
  ],
  [
    'v3.raftLog.commitTo',
    'panic: no\ngo.etcd.io/raft/v3.(*DefaultLogger).Panicf(...)\ngo.etcd.io/raft/v3.(*raftLog).commitTo(0x1, 0x9)',
  ],
  [
    'get',
    'Traceback (most recent call last):\n  File "a.py", line 9, in main\n    log.get(i)\n  File "a.py", line 3, in get\nIndexError: 7',
  ],
  ['Log.get', 'RangeError: no entry 7\n    at Log.get (/a.js:3:9)\n    at main (/a.js:9:1)'],
  ['log.rs', "thread 'main' panicked at src/log.rs:4:5:\nno entry 7"],
  ['log_get', "node: log.c:12: log_get: Assertion `i < n' failed."],
  ['Log::get', "node: log.cc:12: Entry Log::get(int): Assertion `i < n' failed."],
  ['wal not found', "terminate called after throwing an instance of 'std::runtime_error': what():  wal not found"],
  ['fatal no entry in term', 'fatal: no entry 7 in term 3'],
])('a crash keeps its brief name %s', (place, text) => {
  const log = text.split('\n');
  const crash = { log, reason: log[0] ?? '' };
  expect([crashSignatureOf(crash), ...formerSignaturesOf(crash)]).toContain(place);
});

const GO_STACK = '\ngoroutine 7 [running]:\ngithub.com/hashicorp/raft.(*Raft).run(0x14)';

it.each([
  ['log_get: i < n', "node: log.c:12: log_get: Assertion `i < n' failed."],
  ['log_get: i > 0', 'Assertion failed: i > 0 (log.c: log_get: 13)'],
  ['raft.Raft.run: index out of range with', `panic: runtime error: index out of range [5] with length 3${GO_STACK}`],
  ['raft.Raft.run: no log of', `panic: no log 17 of "abc"${GO_STACK}`],
  ['get: KeyError', 'KeyError: \'abc\'\n  File "a.py", line 3, in get'],
  [
    'log.rs: no entry',
    "thread 'main' panicked at src/log.rs:4:5: no entry 7\nthread 'main' panicked at src/log.rs:4:5:",
  ],
  ['Log::get: SIGSEGV', 'it was killed by SIGSEGV\nat memcpy (libc.so.6+0x1f)\nat Log::get(int) const (node+0x2a)'],
  ['Log::find: SIGSEGV', 'it was killed by SIGSEGV\nat std::string::rfind(char) (node+0x1f)\nat Log::find (node+0x2a)'],
  ['stop: SIGABRT', 'it was killed by SIGABRT\nterm 3: follower\nwas killed by SIGABRT\nat stop (node+0x2a)'],
])('a crash is told from others in its function as %s', (place, text) => {
  const log = text.split('\n');
  expect(crashSignatureOf({ log, reason: log[0] ?? '' })).toBe(place);
});

it('an exit without a reason is named by an error that it has logged, and never by its last line', () => {
  const log = ['term 3: follower', 'start: segment 12 is corrupted'];
  expect(crashSignatureOf({ log })).toBe('start segment is corrupted');
  expect(crashSignatureOf({ log: log.toReversed() })).toBe('start segment is corrupted');
  for (const last of ['term 3: follower', 'main.serve()', 'Exiting due to a fatal error'])
    expect(crashSignatureOf({ log: [last], exitCode: 1 })).toBe('an unknown cause (exit code 1)');
});

/** The crash of a process that has logged this text. */
function crashOf(text: string, code: number) {
  const log = text.split('\n').map((line) => ({ text: line, timeUs: 0 }));
  const reports = new CrashReports('n1', { onNote: () => {} });
  return reports.ofEnd(log, 0, { kind: 'exited', code }, { hasAnswered: true }).crash;
}

const reportIn = (name: string) =>
  readFileSync(new URL(`../../../../inputs/crash-reports/${name}.txt`, import.meta.url), 'utf8');

it.each([
  ['tarantool-own', 134, 'box_tuple_ref: SIGSEGV'],
  ['redis-segfault', 139, 'debugCommand: SIGSEGV'],
  ['redis-assert', 134, 'debugCommand: 1 == 2'],
  ['redis-panic', 134, 'debugCommand: DEBUG PANIC called at Unix'],
  ['valkey-threads', 134, 'processCommand: Replica was unable to write'],
  ['tarantool-libc', 134, 'lj_vm_ffi_call: SIGSEGV'],
])('the report %s with the exit code %i is at %s', (name, code, place) => {
  expect(crashSignatureOf(crashOf(`ready\n${reportIn(name)}`, code))).toBe(place);
});

const OF_HANDLER = `2026/01/02 03:04:05 http: panic serving 10.0.0.9:4711: no such key
goroutine 7 [running]:
net/http.(*conn).serve.func1()
panic({0x1, 0x2})
main.get({0x1})`;

it.each([
  ['main.get: no such key', 2, OF_HANDLER],
  [
    'a.Log.get: IndexOutOfBoundsException',
    1,
    'Exception in thread "t-1" java.lang.IllegalStateException: no vote\n\tat a.Node.run(Node.java:1)\n' +
      'Caused by: java.lang.IndexOutOfBoundsException\n\tat java.base/java.util.ArrayList.get(ArrayList.java:4)\n\tat a.Log.get(Log.java:2)',
  ],
  [
    'apply: json decoder JSONDecodeError Expecting value',
    1,
    'Exception in thread Thread-1:\nTraceback (most recent call last):\n  File "/srv/a.py", line 2, in apply\n' +
      '  File "/usr/lib/python3.11/json/decoder.py", line 353, in raw_decode\njson.decoder.JSONDecodeError: Expecting value',
  ],
  [
    'Log::get: SIGSEGV',
    1,
    '==7==ERROR: AddressSanitizer: SEGV on unknown address 0x0\n    #0 0x4f1 in __asan_memcpy (/srv/node+0x4f1)\n' +
      '    #1 0x5a2 in Log::get(int) const /src/log.cc:7:3\n    #2 0x5b3 in main /src/main.cc:3',
  ],
  [
    'braft::Log::get: SIGSEGV',
    139,
    '*** SIGSEGV (@0x0) received by PID 7 (TID 0x7f) from PID 0; stack trace: ***\n    @     0x7f3d63a5b050 (unknown)\n' +
      '    @           0x622200 braft::Log::get()\n    @           0x622300 main',
  ],
  [
    'Log::get: SIGSEGV',
    1,
    'caught signal 11\n./node(_Z7handleri+0x1c)[0x4011]\n/lib/x86_64-linux-gnu/libc.so.6(+0x3c050)[0x7f50]\n./node(_ZNK3Log3getEi+0x2)[0x4022]',
  ],
])('a crash is named by the innermost frame of its own code, as %s', (place, code, text) => {
  expect(crashSignatureOf(crashOf(text, code))).toBe(place);
});

it.each([
  ['node+0x2a: SIGSEGV', 'it was killed by SIGSEGV\nwas killed by SIGSEGV\nat libc.so.6+0x1f\nat node+0x2a'],
  [
    'get: it trapped memory access out',
    'it trapped: memory access out of bounds\ntrapped: memory access out of bounds\nmemcpy\nget\nmain',
  ],
])('a crash in the simulator is at %s', (place, text) => {
  const [reason = '', ...log] = text.split('\n');
  expect(crashSignatureOf({ log, reason })).toBe(place);
});

it('a crash keeps its earlier names, but not one that it shared with the crashes of other functions', () => {
  expect(formerSignaturesOf(crashOf(OF_HANDLER, 2))).toEqual(['http.conn.serve.func1: http panic serving no such']);
  expect(formerSignaturesOf(crashOf(reportIn('redis-panic'), 134))).toEqual([
    'M Dec Guru Meditation DEBUG PANIC called at',
  ]);
  expect(formerSignaturesOf(crashOf(reportIn('redis-segfault'), 139))).toEqual([]);
  expect(formerSignaturesOf(crashOf('ready', 139))).toEqual(['SIGSEGV', '']);
});

it('a failed CHECK without symbols keeps the names by which stored schedules know it', () => {
  const reason = 'log.cc:7] Check failed: chosen < 0';
  const log = [`F20250101 00:00:07.033018     2 ${reason}`, '    @     0x5555555553f0  (unknown)'];
  expect(formerSignaturesOf({ reason, log: [...log, 'was killed by SIGABRT'] })).toContain('unknown');
  expect(formerSignaturesOf({ reason, log, exitCode: 134 })).toContain('SIGABRT');
});

const rust = (at: string, message: string) => `thread 'raft' (7) panicked at ${at}:9:\n${message}`;
const go = (message: string, ...frames: string[]) =>
  `panic: ${message}\ngoroutine 7 [running]:\n${frames.map((name) => `${name}(0x1)\n\t/src/a.go:12 +0x1`).join('\n')}`;
const java = (error: string, ...frames: string[]) =>
  `java.lang.${error}\n${frames.map((name) => `\tat ${name}(Log.java:12)`).join('\n')}`;
const IN_LIBRARY = '/rustc/59807616e1/library/core/src/time.rs:4';
const UNCAUGHT = 'Exception in thread "main" ';
const WRAPPED = `${java('RuntimeException: cannot load', 'a.Main.run')}\nCaused by: ${java('NumberFormatException: For input string: "x"', 'java.lang.Integer.parseInt', 'a.Log.load', ...Array(30).fill('a.Main.run'))}`;

// biome-ignore format: a table
it.each([
  ['log.rs:4: left == right', 'log.rs: assertion failed', rust('src/log.rs:4', 'assertion `left == right` failed\n  left: 1\n right: 0')],
  ['log.rs:4: left == right terms differ', 'log.rs: assertion failed terms differ', rust('src/log.rs:4', 'assertion `left == right` failed: terms differ')],
  ['log.rs:4: left == right', 'thread main panicked at assertion failed left right', "thread 'main' panicked at 'assertion failed: `(left == right)`\n  left: `1`,\n right: `0`', src/log.rs:4:9"],
  ['log.rs: a <= b + 1', 'log.rs: assertion failed a b', rust('src/log.rs:4', 'assertion failed: a <= b + 1')],
  ['wal/mod.rs:4: unwrap of None', 'mod.rs: called on a value', rust('src/wal/mod.rs:4', 'called `Option::unwrap()` on a `None` value')],
  ['raft/lib.rs:4: unwrap of Err NotFound', 'lib.rs: called on an value Os', rust('/x/raft-0.7.0/src/lib.rs:4', 'called `Result::unwrap()` on an `Err` value: Os { code: 2, kind: NotFound }')],
  ['time.rs: overflow when adding durations', 'thread raft panicked at rustc library core src', rust(IN_LIBRARY, 'overflow when adding durations')],
  ['time.rs: overflow when subtracting durations', 'thread raft panicked at rustc library core src', rust(IN_LIBRARY, 'overflow when subtracting durations')],
  ['time.rs: overflow', 'thread main panicked at overflow rustc library core', `thread 'main' panicked at 'overflow', ${IN_LIBRARY}:9`],
  ['kv::renew: overflow', 'kv::renew: thread panicked at rustc library', `thread 'main' panicked at 'overflow', ${IN_LIBRARY}:9\nstack backtrace:\n   0: core::panicking::panic_fmt\n   1: kv::renew`],
  ['a poisoned lock', 'log.rs: called on an value PoisonError', rust('src/log.rs:4', 'called `Result::unwrap()` on an `Err` value: PoisonError { .. }')],
  ['append:12: rv == 0', 'append: rv == 0', "node: log.c:12: append: Assertion `rv == 0' failed."],
  ['main.vote:12: assertion failed', 'util.Assert: assertion failed', go('assertion failed', 'a/util.Assert', 'main.vote')],
  ['main.vote: no term', 'main.run.func1: no term', go('no term', ...Array(9).fill('main.run.func1'), 'panic', 'main.vote')],
  ['main.vote: the commit index must not fall', 'main.vote: the commit index must not', go('the commit index must not fall: leader', 'main.vote')],
  ['a.Log.get:12: AssertionError', 'a.Log.get: AssertionError', UNCAUGHT + java('AssertionError', 'a.Log.get')],
  ['a.Log.get:12: IllegalStateException', 'b.Preconditions.checkState: IllegalStateException', UNCAUGHT + java('IllegalStateException', 'b.Preconditions.checkState', 'a.Log.get')],
  ['a.Log.load: NumberFormatException For input string', 'a.Log.load: RuntimeException cannot load', UNCAUGHT + WRAPPED],
  ['a.Log.load: NumberFormatException For input string', 'ERROR Leaving with code', `ERROR Cannot go on\n${WRAPPED}\nERROR Leaving with code 1`],
  ['a.Log.load: NumberFormatException For input string', '', `INFO Starting\n${WRAPPED}\n\t... 4 more`],
  ['a.Log.load: NumberFormatException For input string', '', `WARN Slow disk\n${WRAPPED}\n\t... 4 more`],
  ['a.Log.load: NumberFormatException For input string', '', `INFO Starting\n${WRAPPED}\nINFO Closed`],
  ['get: i < n', 'get: AssertionError', 'Traceback (most recent call last):\n  File "a.py", line 3, in get\n    assert i < n\nAssertionError'],
])('a crash is at %s, and matches a stored bug at %s', (place, former, text) => {
  expect(crashSignatureOf(crashOf(text, 1))).toBe(place);
  expect(formerSignaturesOf(crashOf(text, 1))).toContain(former);
});

it.each(['... 4 more', '... 4 common frames omitted'])('the title of an exit quotes the exception, not "%s"', (end) => {
  for (const frame of ['a.Log.load', 'java.lang.Thread.run']) {
    const crash = crashOf(`INFO Starting\n${java('Error: no log', frame)}\n\t${end}`, 1);
    expect(describeCrash({ kind: 'crash', node: 'n1', timeUs: 0, ...crash })).toContain('"java.lang.Error: no log"');
  }
});

it.each(['WARN', 'INFO'])('an exception that was logged as %s does not name an exit with other last words', (level) => {
  const crash = crashOf(`${level} Trying again\n${WRAPPED}\nERROR No quorum`, 1);
  expect([crashSignatureOf(crash), formerSignaturesOf(crash)]).toEqual(['No quorum', ['ERROR No quorum']]);
});

it('an assertion that fails at each request does not hide another of its file', () => {
  const log = [...Array(30).fill(4), 8]
    .flatMap((line) => rust(`src/log.rs:${line}`, 'assertion `left == right` failed').split('\n'))
    .map((text, timeUs) => ({ text, timeUs }));
  const findings = new CrashReports('n1', { onNote: () => {} }).ofLog(log, () => ({ hasAnswered: true }));
  expect(findings.map(({ crash }) => crashSignatureOf(crash))).toContain('log.rs:8: left == right');
});

const DUMP = `${Array.from({ length: 300 }, (_, at) => `  -${at}> served a request`).join('\n')}\n--- end of the recent events ---`;

// biome-ignore format: a table
it.each([
  ['log.c: applied >= restored', 134, `log.c: 32: FAILED store_assert(applied >= restored)\n${DUMP}`],
  ['log.c:32: rv == 0', 134, `log.c: 32: FAILED store_assert(rv == 0)\n${DUMP}`],
  ['Paxos.cc: is_leader() && last(a) > 0', 134, `/src/mon/Paxos.cc: 487: FAILED ceph_assert(is_leader() && last(a) > 0)\n*** Caught signal (Aborted) **\n${DUMP}`],
  ['page != NULL', 134, 'InnoDB: Failing assertion: page != NULL\nmysqld got signal 6 ;\nPlease report this bug'],
  ['log.c: i < n', 1, 'assertion "i < n" failed: file "log.c", line 12'],
  ['the log has a hole at', 1, `{"level":"critical","ts":1,"msg":"the log has a hole at 7"}\n${DUMP}`],
  ['cannot load the snapshot bad magic', 1, '12:00:01 ERROR cannot load the snapshot: bad magic\n12:00:01 INFO Closed\n12:00:01 FATAL Exiting with code 1'],
  ['cannot load the snapshot', 1, '12:00:01 ERROR cannot load the snapshot\n{"level":"fatal","msg":"exiting"}'],
  ['get: no entry RuntimeError', 1, "log.rb:3:in `get': no entry 7 (RuntimeError)\n\tfrom log.rb:9:in `<main>'"],
  ['log.pl:12: no entry', 255, 'no entry 7 at log.pl line 12.'],
  ['Kv.Log.Get: InvalidOperationException no entry', 134, 'Unhandled exception. System.InvalidOperationException: no entry 7\n   at System.Linq.Enumerable.First()\n   at Kv.Log.Get(Int32 i) in /src/Log.cs:line 12\n   at Program.Main()'],
  ['kv routes openFile does not exist', 1, 'kv: /etc/kv/routes: openFile: does not exist'],
  ['Cannot bind to port', 0, 'Cannot bind to port 80\nServer closing'],
  ['init terminating in do_boot undef kv main', 1, 'init terminating in do_boot ({undef,[{kv,main,[],[]}]})\nCrash dump is being written to: erl_crash.dump...done'],
  ['an unknown cause (SIGABRT)', 134, DUMP],
  ['an unknown cause (SIGSEGV)', 139, 'cannot reach n2'],
])('an end without a panic is named %s', (place, code, text) => {
  expect(crashSignatureOf(crashOf(text, code))).toBe(place);
});

it('an error that the process has survived before does not name its end', () => {
  const log = [0, 9e6].map((timeUs) => ({ timeUs, text: 'ERROR cannot send a heartbeat' }));
  const { crash } = new CrashReports('n1', { onNote() {} }).ofEnd(
    log,
    9e6,
    { kind: 'exited', code: 1 },
    { hasAnswered: true },
  );
  expect(crashSignatureOf(crash)).toBe('an unknown cause (exit code 1)');
});

it('an error about a peer does not change the name of a crash', () => {
  const text = 'ERROR cannot reach n2: connection refused';
  expect(crashSignatureOf(crashOf(`${text}\nERROR cannot load the snapshot`, 1))).toBe('cannot load the snapshot');
  expect(crashSignatureOf(crashOf(text, 1))).toBe('cannot reach connection refused');
  const callers = () => [{ name: 'apply', file: 'kv', offset: 42 }];
  const end = { kind: 'crashed', reason: 'was killed by SIGABRT', stack: [], callers } as const;
  const { crash } = new CrashReports('n1', { onNote() {} }).ofEnd([{ text, timeUs: 0 }], 0, end, { hasAnswered: true });
  expect(crashSignatureOf(crash)).toBe('apply: SIGABRT');
});

it('an exit after a report of Erlang keeps the name of its last line as a former one', () => {
  const crash = crashOf(
    `Error in process <0.9.0> with exit value:\nlog_gap\n${'served\n'.repeat(30)}kv: cannot restart`,
    1,
  );
  expect(crashSignatureOf(crash)).toBe('log_gap');
  expect(formerSignaturesOf(crash)).toContain('kv cannot restart');
});

it('a stored bug that has the name of a last line still matches', () => {
  const log = `log.c: 32: FAILED store_assert(applied >= restored)\n${DUMP}`
    .split('\n')
    .map((text) => ({ text, timeUs: 0 }));
  const end = { kind: 'crashed', reason: 'was killed by SIGABRT', stack: [] } as const;
  const { crash } = new CrashReports('n1', { onNote() {} }).ofEnd(log, 0, end, { hasAnswered: true });
  expect(formerSignaturesOf(crash)).toContain('end of the recent events');
});

it.each([
  ['an unknown cause (exit code 1)', 'libc.so.6 exit', 'python3.11 Py_Exit', 'python3.11 '],
  ['an unknown cause (exit code 1)', 'libc.so.6 exit', 'node node::Exit'],
  ['an unknown cause (exit code 1)', 'libc.so.6 exit', 'kv main'],
  ['an unknown cause (exit code 1)', 'libc.so.6 exit', 'stripped ', 'stripped '],
  ['an unknown cause (exit code 1)', 'libc.so.6 exit', 'kv fatal_error', 'kv main'],
  ['check_applied from main: exit code 1', 'libc.so.6 exit', 'kv check_applied', 'kv main'],
  ['apply from main: exit code 1', 'kv apply.part.0.cold', 'kv apply', 'kv main'],
  ['die from apply from main: exit code 1', 'libc.so.6 exit', 'kv die', 'kv apply', 'kv main'],
  ['main.must from main.load: exit code 1', 'kv syscall.Exit', 'kv os.Exit', 'kv main.must', 'kv main.load'],
])("a silent exit is named %s, by the program's own functions on its stack", (place, ...frames) => {
  const callers = frames
    .map((frame) => frame.split(' '))
    .map(([file = '', name]) => ({ file, offset: 42, ...(name && { name }) }));
  expect(crashSignatureOf({ log: [], exitCode: 1, complaint: [], callers })).toBe(place);
});

describe('a silent abort', () => {
  const abortIn = (inner: string, offset: number, complaint: string[] = []) => ({
    log: ['was killed by SIGABRT'],
    reason: 'it was killed by SIGABRT',
    complaint,
    callers: [
      { name: 'abort', file: 'libc.so.6', offset: 0xd2 },
      { name: inner, file: 'dump', offset: 0x1e },
      { name: 'main', file: 'dump', offset },
    ],
  });

  it('has the function that tells it from another, and the same name in the next build', () => {
    expect(crashSignatureOf(abortIn('check_applied', 0x297))).toBe('check_applied from main: SIGABRT');
    expect(crashSignatureOf(abortIn('check_applied', 0x2b0))).toBe('check_applied from main: SIGABRT');
    expect(crashSignatureOf(abortIn('check_committed', 0x297))).toBe('check_committed from main: SIGABRT');
    expect(crashSignatureOf(abortIn('check_applied', 0x297, ['FAILED assert(0)']))).toBe('check_applied from main: 0');
  });

  it.each([
    ['main+0x297: SIGABRT', abortIn('check_applied', 0x297)],
    ['apply+0x1e from main+0x297: SIGABRT', abortIn('apply', 0x297)],
    ['main+0x297: 0', abortIn('check_applied', 0x297, ['FAILED assert(0)'])],
  ])('still matches a failure that was stored as %s', (place, crash) => {
    const names = { place: crashSignatureOf(crash), formerPlaces: formerSignaturesOf(crash) };
    const anomaly = { kind: 'panic', title: '', story: [], operations: [], ...names };
    expect(matches({ rule: 'panic', checker: 'crashes', place }, { checker: 'crashes', anomaly }, 'exact')).toBe(true);
  });
});

it.each([
  'The current epoch, #, is older than the last zxid, 55834574848',
  'The accepted epoch, # is less than the current epoch, #',
  'a vote must be for epoch # but is bad',
])('a number in hexadecimal letters does not change the name of %j', (message) => {
  const withEpoch = (epoch: string) =>
    crashOf(UNCAUGHT + java(`Error: ${message.replaceAll('#', epoch)}`, 'a.Peer.load'), 1);
  const name = crashSignatureOf(withEpoch('9'));
  for (const epoch of ['a', 'c', 'be', 'ff', '1a']) expect(crashSignatureOf(withEpoch(epoch))).toBe(name);
  if (message.startsWith('The'))
    expect(formerSignaturesOf(withEpoch('c'))).toContainEqual(expect.stringMatching(/epoch c\b/));
  else expect(name).toBe('a.Peer.load: Error a vote must be for epoch but is bad');
});
