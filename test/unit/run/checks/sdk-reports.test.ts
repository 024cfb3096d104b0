import { describe, expect, it } from 'vitest';
import { assertionBehind } from '../../../../src/checkers/nodes/assertions/panics.js';
import type { AssertionEvent } from '../../../../src/core/history/assertions.js';
import { joinTallies, MAX_ASSERTIONS } from '../../../../src/results/store/assertion-tally.js';
import { describeAssertions } from '../../../../src/results/words/describe-assertions.js';
import { SdkReports } from '../../../../src/run/checks/sdk-reports.js';

const evaluation = { type: 'Unreachable', outcome: 'false', message: 'write failed', details: '{"a":1}' } as const;

describe("a run's reports of assertions", () => {
  it('explain the exit of a program after any number of like failures, and stay few', () => {
    const events: AssertionEvent[] = [];
    const reports = new SdkReports((event) => events.push(event));
    for (let timeUs = 0; timeUs < 1e6; timeUs += 1000) reports.receive(timeUs, 'n1', { kind: 'assertion', evaluation });
    const exit = { kind: 'crash', timeUs: 1e6, node: 'n1', cause: 'exit', exitCode: 1, log: [] } as const;
    expect(assertionBehind(exit, events)).toBeDefined();
    expect(events.length).toBeLessThan(150);
    expect(events.filter(({ details }) => details)).toHaveLength(100);
  });

  it.each([
    [false, 'valid'],
    [true, 'unknown'],
  ])('warn of a lost line, and do not pass if all later ones are lost too: %s', (isLast, verdict) => {
    const reports = new SdkReports(() => {});
    reports.receive(0, 'n1', { kind: 'unreadable', why: 'is lost', line: '', isLast });
    expect(reports.checks()).toMatchObject([{ verdict, summary: expect.stringContaining('is lost') }]);
  });

  it('warn if this machine has the library that silences an SDK, until that writes after all', () => {
    const reports = new SdkReports(() => {});
    reports.receive(0, 'n1', { kind: 'has-library' });
    expect(reports.checks()).toMatchObject([{ caveat: 'warning', summary: expect.stringContaining('libvoidstar') }]);
    reports.receive(1, 'n1', { kind: 'greeting' });
    expect(reports.checks()).toEqual([]);
  });
});

it("a campaign's list stops growing if messages have values in them, but takes each broken assertion", () => {
  const held = { type: 'Always', isDeclared: true, wasTrue: 1, wasFalse: 0, wasExcused: 0 } as const;
  const full = Array.from({ length: MAX_ASSERTIONS }, (_, number) => ({ ...held, message: `key ${number}` }));
  const later = [
    { ...held, message: 'more' },
    { ...held, message: 'wrong', wasFalse: 1 },
  ];
  expect(describeAssertions(joinTallies([full, later]))).toBe(
    'The program reported 5,001 assertions: 1 broken, 5,000 held. The list of assertions is full, so Assay now records a new assertion only if it fails. Do not put variable values into assertion messages.',
  );
});
