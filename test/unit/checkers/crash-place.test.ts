import { expect, it } from 'vitest';
import { placeOfCrash } from '../../../src/checkers/crash-place.js';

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
])('a crash is at %s', (place, text) => {
  const log = text.split('\n');
  expect(placeOfCrash({ log, reason: log[0] ?? '' })).toBe(place);
});

it('an exit without a reason is at its last line only if that is a complaint', () => {
  const log = ['term 3: follower', 'start: segment 12 is corrupted'];
  expect(placeOfCrash({ log })).toBe('start segment is corrupted');
  expect(placeOfCrash({ log: log.toReversed() })).toBeUndefined();
  expect(placeOfCrash({ log: ['main.serve()'] })).toBeUndefined();
});
