import type { Excuse } from '../../src/core/history/events.js';

/** What the run does to the node. `empty`: it acts when it starts, after it was added again without its data. */
export type Trouble = 'none' | 'full' | 'failed-call' | 'unreadable' | 'removed' | 'empty';

export type PuppetEnd = 'lives' | `exit ${number}` | 'abort' | 'segv';

export type CrashCase = readonly [
  title: string,
  trouble: Trouble,
  log: readonly string[],
  end: PuppetEnd,
  expected: 'crash' | 'nothing' | Excuse,
];

const go = (message: string) => [`panic: ${message}`, '', 'goroutine 1 [running]:', 'main.apply()'];
const rust = (message: string) => ["thread 'raft' panicked at src/log.rs:4:5:", message];
const fatal = (msg: string) => [JSON.stringify({ level: 'fatal', msg })];
const asserts = (condition: string) => [`node: log.c:12: append: Assertion \`${condition}' failed.`];
const java = (error: string) => [`Exception in thread "raft" ${error}`, '\tat org.example.Log.apply(Log.java:7)'];
const python = (error: string) => [
  ...['Exception in thread Thread-1 (apply):', 'Traceback (most recent call last):'],
  ...['  File "/srv/node.py", line 3, in apply', error],
];
const HANDLER = ['http: panic serving 10.0.0.9:4711: no such key', 'goroutine 7 [running]:', 'main.serve()'];
const HANDLED = ['ERROR cannot reach n2', 'java.net.ConnectException: refused', 'Traceback (most recent call last):'];

/** Every backend must judge these alike. One node goes through them in this order. It uses its disk first, unless it logs `idle`. */
// biome-ignore format: a table
export const CRASH_CASES: readonly CrashCase[] = [
  ['an exit', 'none', ['bye'], 'exit 0', 'crash'],
  ['a SIGSEGV after a line about a full disk', 'none', ['no space left on device'], 'segv', 'crash'],
  ['a panic of a handler of Go', 'none', HANDLER, 'lives', 'crash'],
  ['a panic of a thread of Rust', 'none', rust('no entry 7'), 'lives', 'crash'],
  ['an uncaught exception in a thread of Java', 'none', java('java.lang.IllegalStateException: no vote'), 'lives', 'crash'],
  ['an uncaught exception in a thread of Python', 'none', python('KeyError: 7'), 'lives', 'crash'],
  ['a report of a sanitizer', 'none', ['log.c:7:9: runtime error: division by zero'], 'lives', 'crash'],
  ["a panic behind a logger's prefix", 'none', ['12:00:01 ERROR panicked at src/log.rs:5:5:', 'no vote 8'], 'lives', 'crash'],
  ["one of the adapter's fatal lines", 'none', ['two votes in a term'], 'lives', 'crash'],
  ["one of the adapter's harmless lines", 'none', rust('the metrics are off'), 'lives', 'harmless-line'],
  ['exceptions that it has handled', 'none', HANDLED, 'lives', 'nothing'],
  ['what only looks like a panic', 'none', ['panic: a value of a client'], 'lives', 'unclassified'],
  ['a thread that dies of a lost connection', 'none', python('BrokenPipeError: [Errno 32] Broken pipe'), 'lives', 'lost-connection'],

  ['an exit', 'full', ['stopping'], 'exit 1', 'bad-disk'],
  ['a panic that names the error', 'full', go('write wal: no space left on device'), 'exit 2', 'bad-disk'],
  ['a panic of a thread that names the error', 'full', rust('sync: No space left on device'), 'lives', 'bad-disk'],
  ['a SIGSEGV', 'full', ['write: No space left on device'], 'segv', 'crash'],
  ['a SIGSEGV that a handler turns into an abort', 'full', ['Segmentation fault', '  addr: (nil)'], 'abort', 'crash'],
  ['an exit before any call has failed', 'full', ['idle'], 'exit 1', 'crash'],
  ['a null in the handler of the error', 'full', java('java.lang.NullPointerException: Cannot invoke "Log.append()"'), 'lives', 'crash'],
  ['a nil pointer', 'full', go('runtime error: invalid memory address or nil pointer dereference'), 'exit 2', 'crash'],
  ['an assertion about something else', 'full', asserts('commit <= last'), 'abort', 'crash'],

  ['an abort without a word', 'failed-call', [], 'abort', 'bad-disk'],
  ['a fatal line', 'failed-call', fatal('failed to save the hard state'), 'exit 1', 'bad-disk'],
  ["an assertion about the call's result", 'failed-call', asserts('rv == 0'), 'abort', 'bad-disk'],
  ['an assertion about something else', 'failed-call', ['write: I/O error', ...asserts('commit <= last')], 'abort', 'crash'],
  ['a SIGSEGV', 'failed-call', [], 'segv', 'crash'],

  ['a panic', 'unreadable', go('walpb: crc mismatch'), 'exit 2', 'bad-disk'],
  ['a panic before any read', 'unreadable', ['idle', ...go('no leader')], 'exit 2', 'crash'],
  ['an index out of range', 'unreadable', go('runtime error: index out of range [9] with length 0'), 'exit 2', 'crash'],
  ['a SIGSEGV', 'unreadable', [], 'segv', 'crash'],

  ['an exit after a fatal line', 'removed', fatal('the member has been permanently removed'), 'exit 1', 'no-member'],
  ['a panic', 'removed', go('failed to find local ID'), 'exit 2', 'crash'],
  ['a SIGSEGV', 'removed', [], 'segv', 'crash'],
  ['an abort', 'empty', [], 'abort', 'crash'],
  ['a refusal to join', 'empty', fatal('member count is unequal'), 'exit 1', 'no-member'],
  ['a fatal line of a node that has once refused to join', 'none', fatal('the log is corrupt'), 'lives', 'crash'],
  ['an exit of a node that has once refused to join', 'none', [], 'exit 1', 'crash'],
];
