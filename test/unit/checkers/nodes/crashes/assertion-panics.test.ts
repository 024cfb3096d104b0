import { describe, expect, it } from 'vitest';
import { assertionBehind } from '../../../../../src/checkers/nodes/assertions/panics.js';
import type { AssertionEvent } from '../../../../../src/core/history/assertions.js';
import type { CrashEvent } from '../../../../../src/core/history/events.js';

const BROKEN: AssertionEvent = {
  kind: 'assertion',
  timeUs: 1e6,
  node: 'n1',
  type: 'Always',
  outcome: 'false',
  message: 'terms only rise',
  file: '/src/raft.go',
  line: 40,
};

function isBehind(crash: Partial<CrashEvent>, more: Partial<AssertionEvent> = {}): boolean {
  const event = { kind: 'crash', timeUs: 1.001e6, node: 'n1', cause: 'exit', log: [], ...crash } as const;
  return assertionBehind(event, [{ ...BROKEN, ...more }]) !== undefined;
}

describe('a crash after a broken assertion', () => {
  it.each([
    { reason: 'panic: terms only rise', timeUs: 9e6 },
    { reason: 'panic: no', log: ['\t/src/raft.go:46 +0x1d'] },
    { reason: 'AssertionError', log: ['  File "/src/raft.go", line 41, in step'] },
    { reason: 'it was killed by SIGABRT' },
    { exitCode: 1 },
  ])('is the same failure: %j', (crash) => expect(isBehind(crash)).toBe(true));

  it.each([
    { reason: 'panic: terms only rise', node: 'n2' },
    { reason: 'panic: terms only rise', timeUs: 0 },
    { reason: 'panic: index out of range', log: ['\t/src/raft.go:460', '\t/src/myraft.go:41'] },
    { reason: 'it was killed by SIGSEGV' },
    { exitCode: 139, log: ['broken: terms only rise'] },
    { exitCode: 1, timeUs: 2e6 },
  ])('is one of its own: %j', (crash) => expect(isBehind(crash)).toBe(false));

  it('is not excused just because it lies a few lines below an assertion that was', () => {
    const crash = { reason: 'panic: runtime error: index out of range', log: ['\t/src/raft.go:46 +0x1d'] };
    expect(isBehind(crash, { excuse: 'bad-disk' })).toBe(false);
  });

  it('is not excused long after the assertion was', () => {
    expect(isBehind({ reason: 'panic: terms only rise', timeUs: 9e6 }, { excuse: 'bad-disk' })).toBe(false);
  });
});
