import { expect, it } from 'vitest';
import { briefPlaceOf, placeOfCrash } from '../../../src/checkers/crash-place.js';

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
])('a crash is briefly at %s', (place, text) => {
  const log = text.split('\n');
  expect(briefPlaceOf({ log, reason: log[0] ?? '' })).toBe(place);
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
  expect(placeOfCrash({ log, reason: log[0] ?? '' })).toBe(place);
});

it('an exit without a reason is at its last line only if that is a complaint', () => {
  const log = ['term 3: follower', 'start: segment 12 is corrupted'];
  expect(placeOfCrash({ log })).toBe('start segment is corrupted');
  expect(placeOfCrash({ log: log.toReversed() })).toBeUndefined();
  expect(placeOfCrash({ log: ['main.serve()'] })).toBeUndefined();
});
