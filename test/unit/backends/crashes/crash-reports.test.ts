import { describe, expect, it } from 'vitest';
import { CrashReports } from '../../../../src/backends/crashes/crash-reports.js';
import type { CrashContext, UnexpectedEnd } from '../../../../src/backends/crashes/rule.js';
import { crashSignatureOf } from '../../../../src/checkers/nodes/crashes/crash-signature.js';

// test/contract/crash-cases.ts has the cases that every backend plays. These are their variants.

const GO_PANIC = ['panic: index out of range', '', 'goroutine 1 [running]:', 'main.main()'];
const go = (message: string) => [`panic: ${message}`, ...GO_PANIC.slice(1)];
const rust = (thread: string, message: string) => [`thread '${thread}' panicked at src/log.rs:4:5:`, message];
const asserts = (condition: string) => [`node: log.c:12: append: Assertion \`${condition}' failed.`];
const fatal = (msg: string) => [JSON.stringify({ level: 'fatal', msg })];
const said = (atMs: number, texts: readonly string[]) => texts.map((text) => ({ timeUs: 1000 * atMs, text }));
const exit = (code: number): UnexpectedEnd => ({ kind: 'exited', code });
const newReports = () => new CrashReports('n1', { onNote: () => {} });
const ORDINARY: CrashContext = { hasAnswered: true, machine: {} };

function judgeEnd(code: number, texts: readonly string[], situation: Partial<CrashContext> = {}) {
  return newReports().ofEnd(said(10, texts), 20_000, exit(code), { ...ORDINARY, ...situation });
}

describe('the reports of crashes', () => {
  it('give an abort the same name whether the backend has its stack or not', () => {
    const log = said(10, ["terminate called after throwing an instance of 'std::out_of_range'", '  what():  map::at']);
    const names = [[], ['at abort (libc.so.6+0x26)', 'at apply (node+0x12)']].map((stack) => {
      const end = { kind: 'crashed', reason: 'was killed by SIGABRT', stack } as const;
      return crashSignatureOf(newReports().ofEnd(log, 20_000, end, ORDINARY).crash);
    });
    expect(names).toEqual(['map at', 'map at']);
  });

  it('quote the panic of a crashed process, once', () => {
    const reports = newReports();
    const log = said(500, ['ready', ...GO_PANIC]);
    expect(reports.ofEnd(log, 510_000, exit(2), ORDINARY).crash).toEqual({
      cause: 'exit',
      exitCode: 2,
      reason: GO_PANIC[0],
      log: GO_PANIC.filter((line) => line !== ''),
    });
    expect(reports.ofLog(log, () => ORDINARY)).toEqual([]);
  });

  it('do not take a panic that a thread had long before for the reason of an exit', () => {
    const reports = newReports();
    const log = [...said(0, rust('a', 'no entry')), ...said(5000, ['bye'])];
    expect(reports.ofEnd(log, 5e6, exit(3), ORDINARY).crash.reason).toBeUndefined();
    expect(reports.ofLog(log, () => ORDINARY)).toMatchObject([{ timeUs: 0, crash: { hasSurvived: true } }]);
  });

  it('include a panic of a server that is being stopped, but not its fatal line or the exception of a thread', () => {
    const java = ['Exception in thread "timer" java.util.concurrent.RejectedExecutionException: stopped'];
    const log = [...said(50, GO_PANIC), ...said(55, java), ...said(60, fatal('listener closed'))];
    const excuses = newReports().ofLog(log, () => ({ ...ORDINARY, isStopping: true }));
    expect(excuses.map(({ excuse }) => excuse)).toEqual([undefined, 'shutdown', 'shutdown']);
  });

  it('judge each panic by the faults of its time', () => {
    const log = [0, 5000, 10_000].flatMap((atMs) => said(atMs, GO_PANIC));
    const found = newReports().ofLog(log, (timeUs) => ({ ...ORDINARY, disk: timeUs === 5e6 ? 'damaged' : undefined }));
    expect(found.map(({ excuse }) => excuse)).toEqual([undefined, 'bad-disk', undefined]);
  });

  it('do not excuse a panic by what the node logs afterwards', () => {
    const java = ['Exception in thread "a" java.lang.IllegalStateException', '\tat a.B.c(B.java:1)'];
    const later = ['WARN cannot reach n2', 'Caused by: java.net.ConnectException: Connection refused'];
    const found = newReports().ofLog(said(0, [...rust('a', 'no entry'), ...later, ...java, ...later]), () => ORDINARY);
    expect(found.map(({ excuse }) => excuse)).toEqual([undefined, undefined]);
  });

  it('list a rare panic after any number of frequent ones', () => {
    const log = Array.from({ length: 50 }, (_, atMs) => said(atMs, rust('a', atMs < 49 ? 'often' : 'rare'))).flat();
    const found = newReports().ofLog(log, () => ORDINARY);
    expect([found.length, found.at(-1)?.crash.reason]).toEqual([11, expect.stringMatching(/rare$/)]);
  });

  it('distinguish bugs from what others did to the server', () => {
    const causeOf = (...args: Parameters<typeof judgeEnd>) => judgeEnd(...args).crash.cause;
    expect(causeOf(139, ['ready'])).toBe('exit');
    expect(causeOf(137, ['ready'])).toBe('killed');
    expect(causeOf(0, ['bye'], { machine: { wasSignalled: true } })).toBe('killed');
    expect(causeOf(2, GO_PANIC, { machine: { wasSignalled: true } })).toBe('exit');
    expect(causeOf(2, ['fatal error: out of memory', 'goroutine 1 [running]:'])).toBe('no-memory');
    expect(causeOf(1, ['write /data/log: no space left on device'])).toBe('no-space');
    expect(causeOf(2, ['flag provided but not defined: -x'], { hasAnswered: false })).toBe('never-ready');
    const wrongPort = ['Exception in thread "main" java.net.BindException: Address already in use'];
    expect(causeOf(1, wrongPort, { hasAnswered: false })).toBe('never-ready');
    expect(causeOf(2, GO_PANIC, { hasAnswered: false })).toBe('exit');
    expect(causeOf(139, [], { hasAnswered: false })).toBe('exit');
  });
});

describe('after a failed write or sync', () => {
  const ERROR = '[ERROR] storage.raft.fsm: failed to apply: error="input/output error"';
  const python = (error: string) => ['Traceback (most recent call last):', '  File "a.py", line 1, in save', error];
  const raisedFromDisk = (error: string) => [
    ...python('OSError: [Errno 5] Input/output error'),
    'The above exception was the direct cause of the following exception:',
    ...python(error),
  ];
  const SOON = [10, 5000, 1_900_000];
  const excusesOf = (code: number, log: readonly string[], times = SOON) =>
    times.map((sinceFailedCallUs) => judgeEnd(code, log, { sinceFailedCallUs }).excuse);

  it.each([
    [134, asserts('fsync(fd) == 0')],
    [134, asserts('n == (ssize_t) len')],
    [134, asserts('status.ok()')],
    [134, asserts('written>0')],
    [134, ['F0203 11:22:33.123456       1 log.cc:42] Check failed: 0 == ret (0 vs. -1)']],
    [1, raisedFromDisk('RuntimeError: the journal is broken')],
    [1, ['Exception in thread Thread-1 (save):', ...raisedFromDisk('RuntimeError: the journal is broken')]],
    [1, python('sqlite3.OperationalError: unable to open database file')],
    [134, ['fsync: Input/output error', ...asserts('0')]],
    [134, asserts('!"cannot write the log"')],
    [134, ['F0203 11:22:33.123456       1 log.cc:42] Check failed: rc == 0 (-1 vs. 0)', '*** SIGABRT received']],
    [134, ["terminate called after throwing an instance of 'std::runtime_error'", '  what():  fdatasync']],
    [134, ['F20250101 00:00:00.111591     2 log.cc:6] Check failed: s.ok() while opening']],
    [134, ['the log cannot be trusted']],
    [2, go('failed to persist the vote')],
    [2, [ERROR, ...go('failed to apply')]],
    [2, [ERROR, ...go('giving up')]],
    [1, [ERROR, ...fatal('the loop of Raft has ended')]],
    [101, [...rust('raft', 'Os { code: 5, message: "Input/output error" }'), ...rust('main', 'Any { .. }')]],
    [
      1,
      [
        'Exception in thread "main" a.StoreException',
        '\tat a.B.c(B.java:1)',
        'Caused by: java.io.IOException: I/O error',
      ],
    ],
    [
      1,
      ['Traceback (most recent call last):', '  File "a.py", line 1, in save', 'OSError: [Errno 5] Input/output error'],
    ],
  ])('the end with code %i after %j is chosen, however soon it comes', (code, log) => {
    expect(excusesOf(code, log)).toEqual(SOON.map(() => 'bad-disk'));
  });

  it.each([
    [134, asserts('written == acked')],
    [134, asserts('n == log->count')],
    [134, asserts('0==term')],
    [1, raisedFromDisk('AssertionError: two votes')],
    [1, raisedFromDisk('KeyError: 7')],
    [1, [...python('OSError: [Errno 5] Input/output error'), ...python('RuntimeError: two votes')]],
    [134, asserts('write_index <= last')],
    [134, asserts('!"voted"')],
    [134, ['invariant broken: the log has a hole']],
    [1, ['Assertion failed: term > 0']],
    [134, [ERROR, 'F0203 11:22:33.123456       1 log.cc:42] Check failed: index <= last (7 vs. 5)']],
    [2, [ERROR, ...go('the log has a hole')]],
    [2, go('runtime error: index out of range [1] with length 1')],
    [101, rust('main', 'assertion failed: self.stored <= self.last')],
    [1, ['Traceback (most recent call last):', '  File "a.py", line 1, in save', 'KeyError: 7']],
    [1, [ERROR, 'caught signal 11, cannot continue']],
    [134, [ERROR, 'free(): invalid pointer']],
    [135, []],
  ])('the end with code %i after %j is a crash, however soon it comes', (code, log) => {
    expect(excusesOf(code, log)).toEqual(SOON.map(() => undefined));
  });

  it('only an end that names the error is excused after 2 s', () => {
    const ends = [go('sync: input/output error'), go('failed to persist the vote'), []];
    expect(ends.flatMap((log) => excusesOf(2, log, [3e6]))).toEqual(['bad-disk', undefined, undefined]);
  });
});

describe('an end that does not name the error of the disk', () => {
  const unprinted = (value: string) => [
    `panic: ${value}`,
    '\tfatal error: sync: unlock of unlocked mutex',
    ...GO_PANIC.slice(1),
  ];

  it.each([
    [unprinted('(*fs.PathError) 0xc000096090'), 'bad-disk', 'bad-disk'],
    [unprinted('syscall.Errno(28)'), 'bad-disk', 'bad-disk'],
    [go('the batch is broken'), 'bad-disk', undefined],
    [rust('main', 'called `Result::unwrap()` on an `Err` value: Poisoned'), 'bad-disk', undefined],
    [fatal('the loop of Raft has ended'), 'bad-disk', undefined],
    [unprinted('runtime.errorString("invalid memory address or nil pointer dereference")'), undefined, undefined],
    [unprinted('runtime.errorString("integer divide by zero")'), undefined, undefined],
    [unprinted('(runtime.boundsError) 0xc000096090'), undefined, undefined],
    [unprinted('(*runtime.TypeAssertionError) 0xc000096090'), undefined, undefined],
    [['fatal error: all goroutines are asleep - deadlock!', ...GO_PANIC.slice(1)], undefined, undefined],
    [go('invariant broken: two votes'), undefined, undefined],
    [rust('main', 'assertion `left == right` failed'), undefined, undefined],
    [['Exception in thread "main" java.util.NoSuchElementException'], undefined, undefined],
  ])('%j has the excuse %s on a full disk, %s after one failed call, and none otherwise', (log, ...excuses) => {
    const situations = [{ disk: 'full' }, { sinceFailedCallUs: 10 }, {}] as const;
    expect(situations.map((situation) => judgeEnd(2, log, situation).excuse)).toEqual([...excuses, undefined]);
  });
});

describe('a handler of last resort on a full disk', () => {
  const FRAMES = ['\tat a.Log.append(Log.java:7)', '\t... 3 more'];
  const NULL = ['java.lang.NullPointerException: Cannot invoke "Log.append()"', ...FRAMES];
  const NO_SPACE = ['java.io.IOException: No space left on device', ...FRAMES];
  const [SEVERE, EXITING] = ['ERROR Severe unrecoverable error', 'ERROR Exiting JVM with code 1'];

  it.each([
    [[SEVERE, ...NULL, EXITING], undefined],
    [
      ['INFO Saving', 'a.SaveException: failed', '\tat a.Main.run(Main.java:3)', `Caused by: ${NULL[0]}`, ...FRAMES],
      undefined,
    ],
    [
      ['TypeError [ERR_INVALID_ARG_TYPE]: no path', '    at save (a.js:1:1) {', "  code: 'ERR_INVALID_ARG_TYPE'", '}'],
      undefined,
    ],
    [[SEVERE, ...NO_SPACE, EXITING], 'bad-disk'],
    [[SEVERE, ...NO_SPACE, 'WARN Ignoring an error of the shutdown', ...NULL, EXITING], 'bad-disk'],
    [[...NULL, 'INFO served', 'INFO served', EXITING], 'bad-disk'],
  ])("hides no runtime's error behind its last line: %j", (log, excuse) => {
    expect(judgeEnd(1, log, { disk: 'full' }).excuse).toBe(excuse);
  });
});

it('a SIGBUS on a full disk is excused, because Linux sends it for a mapped file', () => {
  expect(judgeEnd(135, [], { disk: 'full' }).excuse).toBe('bad-disk');
});

it('Go and Java tell of a failed mapped file in their own words, and a SIGSEGV of Go is never excused', () => {
  const fault = (signal: string) => ['fatal error: fault', `[signal ${signal} code=0x2]`, ...GO_PANIC.slice(1)];
  const java =
    'Exception in thread "log" java.lang.InternalError: a fault occurred in an unsafe memory access operation';
  expect(judgeEnd(2, fault('SIGBUS: bus error'), { disk: 'full' }).excuse).toBe('bad-disk');
  expect(judgeEnd(1, [java], { disk: 'full' }).excuse).toBe('bad-disk');
  expect(judgeEnd(2, fault('SIGSEGV: segmentation violation'), { disk: 'damaged' }).excuse).toBeUndefined();
});

it('a SIGSEGV that a handler reports is a crash on a full disk, however long the dump of its core takes', () => {
  const log = said(0, ['Segmentation fault', '  addr: (nil)']);
  const { crash, excuse } = newReports().ofEnd(log, 10e6, exit(134), { ...ORDINARY, disk: 'full' });
  expect([crash.reason, excuse]).toEqual(['Segmentation fault', undefined]);
});

it('a line about a handler of signals is no crash of a removed member', () => {
  expect(judgeEnd(1, ['installed a handler for SIGSEGV', 'removed'], { member: 'removed' }).excuse).toBe('no-member');
});

it('a removed member may log an exception that it has handled, and then exit with 0', () => {
  const log = ['Traceback (most recent call last):', '  File "a.py", line 1, in run', 'Removed: by n2'];
  expect([0, 1].map((code) => judgeEnd(code, log, { member: 'removed' }).excuse)).toEqual(['no-member', undefined]);
});

describe('a thread that dies while its process lives on', () => {
  const HEADING = ['Exception in thread Thread-1 (send):', 'Traceback (most recent call last):'];
  const FRAME = ['  File "/srv/node.py", line 3, in send', '    peer.sendall(message)'];
  const LOST = 'BrokenPipeError: [Errno 32] Broken pipe';
  const judged = (log: readonly string[]) =>
    newReports()
      .ofLog(said(0, log), () => ORDINARY)
      .map(({ excuse, crash }) => excuse ?? crash.reason);

  it.each([
    [[...HEADING, ...FRAME, '10.0.0.9 - - "GET / HTTP/1.0" 200 -', LOST], ['lost-connection']],
    [[...HEADING, ...FRAME, 'Received: 1', 'Sent: 2', ...FRAME, LOST], ['lost-connection']],
    [[...HEADING, ...FRAME, 'Received: 1', LOST], ['lost-connection']],
    [[...HEADING, ...FRAME, 'Received: 1', 'KeyError: 7'], ['KeyError: 7']],
    [[...HEADING, ...FRAME, 'NoVote: 7', ...HEADING.slice(1), ...FRAME, LOST], ['NoVote: 7']],
    [[...HEADING, ...FRAME, 'Exception: two leaders', LOST], ['Exception: two leaders']],
    [[...HEADING, ...FRAME, '10.0.0.9 - - "GET / HTTP/1.0" 200 -', 'NoVote: 7'], ['NoVote: 7']],
    [[...HEADING, ...FRAME], []],
  ])("is judged by its own exception, and not by other threads' lines: %j", (log, expected) => {
    expect(judged(log)).toEqual(expected);
  });

  it.each([
    'OSError: [Errno 113] No route to host',
    'OSError: [Errno 101] Network is unreachable',
    'OSError: [Errno 107] Transport endpoint is not connected',
    'TimeoutError: [Errno 110] Connection timed out',
    'urllib.error.URLError: <urlopen error timed out>',
    'http.client.IncompleteRead: IncompleteRead(0 bytes read, 9 more expected)',
  ])('of %s is excused', (error) => {
    expect(judged([...HEADING, ...FRAME, error])).toEqual(['lost-connection']);
  });
});

it.each([
  [["TypeError: Cannot read properties of undefined (reading 'append')", '    at save (a.js:1:1)', 'Node.js v20.0.0']],
  [['ENOSPC', 'ReferenceError: retry is not defined', '    at save (a.js:1:1)', '    at /a.js:9:1']],
  [go('runtime error: slice bounds out of range [:9] with capacity 4')],
  [go('assignment to entry in nil map')],
  [
    go('sync wal: no space left on device').toSpliced(
      1,
      0,
      '\tpanic: runtime error: index out of range [0] with length 0',
    ),
  ],
  [
    [
      'Traceback (most recent call last):',
      '  File "a.py", line 1, in save',
      "AttributeError: 'NoneType' object has no attribute 'write'",
    ],
  ],
  [
    [
      'Exception in thread "main" a.StoreException: cannot write',
      '\tat a.B.c(B.java:1)',
      'Caused by: java.lang.ArrayIndexOutOfBoundsException: 4',
    ],
  ],
  [rust('main', 'called `Option::unwrap()` on a `None` value')],
  [["terminate called after throwing an instance of 'std::out_of_range'", '  what():  map::at']],
])("a runtime's own error is never excused: %j", (log) => {
  const situations = [
    { disk: 'full' },
    { disk: 'damaged' },
    { sinceFailedCallUs: 1 },
    { member: 'removed' },
    { isCompanion: true },
  ] as const;
  expect(situations.flatMap((situation) => judgeEnd(1, log, situation).excuse ?? [])).toEqual([]);
});

it.each([
  ['F20250101 00:00:00.111591     2 log.cc:6] Check failed: chosen < 0 two values', 'log.cc: chosen < 0 two values'],
  ['F0101 00:00:00.111591 2 log.cc:7] Check failed: a == max(b, c) (1 vs. 2) ', 'log.cc: a == max(b, c)'],
  ['F0000 00:00:1735689600.111591 2 log.cc:8] Check failed: !votes.empty()', 'log.cc: !votes.empty()'],
  ['[2:2:0101/000000.111591:FATAL:log.cc(9)] Check failed: term > 0', 'log.cc: term > 0'],
  ['F20250101 00:00:00.111591 0x7f3a log.cc:6] two leaders', 'log cc two leaders'],
  ['VERIFY failed: no vote', 'VERIFY failed no vote'],
])('a deep stack does not hide the line above it: %s', (line, place) => {
  const log = said(0, [
    line,
    '*** Check failure stack trace: ***',
    ...Array(40).fill('    @     0x5555555553f0  (unknown)'),
  ]);
  for (const end of [exit(134), { kind: 'crashed', reason: 'was killed by SIGABRT', stack: [] } as const]) {
    const { crash } = newReports().ofEnd(log, 0, end, ORDINARY);
    expect([crash.log[0], crashSignatureOf(crash)]).toEqual([line, place]);
  }
});

it('a companion may give up when a request fails, also in a child of its script, but may not panic otherwise', () => {
  const situation = { ...ORDINARY, isCompanion: true };
  const logs = [
    fatal('no server'),
    go('context deadline exceeded'),
    go('two leaders'),
    ["thread 'main' panicked at src/connection.rs:503:5:", 'two leaders'],
  ];
  const expected = ['companion-exit', 'companion-exit', undefined, undefined];
  expect(logs.map((log) => judgeEnd(2, log, situation).excuse)).toEqual(expected);
  expect(logs.map((log) => newReports().ofLog(said(0, log), () => situation)[0]?.excuse)).toEqual(expected);
});

it.each([
  ['redis.exceptions.ConnectionError: Connection closed by server.', 'companion-exit'],
  ["redis.exceptions.ReadOnlyError: You can't write against a read only replica.", 'companion-exit'],
  ['psycopg2.OperationalError: the database system is starting up', 'companion-exit'],
  ['socket.gaierror: [Errno -2] Name or service not known', 'companion-exit'],
  ['urllib.error.HTTPError: HTTP Error 502: Bad Gateway', 'companion-exit'],
  ['RuntimeError: etcdserver: leader changed', 'companion-exit'],
  ["subprocess.CalledProcessError: Command 'put' returned non-zero exit status 1.", 'companion-exit'],
  ['AssertionError: a connection read an old value', undefined],
  ["AttributeError: 'NoneType' object has no attribute 'connect'", undefined],
  ['ValueError: the books do not balance', undefined],
])('a companion that dies of %s has the excuse %s', (error, excuse) => {
  const log = ['Traceback (most recent call last):', '  File "a.py", line 1, in ask', error];
  expect(judgeEnd(1, log, { isCompanion: true }).excuse).toBe(excuse);
});
