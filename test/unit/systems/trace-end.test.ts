import { describe, expect, it } from 'vitest';
import type { Anomaly, Checker, CheckResult } from '../../../src/core/contracts/checker.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { type ExpectedSteps, unknownIfTraceEndsEarly } from '../../../src/systems/plugin/trace-end.js';

const NODES = ['n1', 'n2', 'n3'];
const SECOND = 1e6;

interface Run {
  /** The nodes that record a step for the write of this second. */
  stepping(second: number): readonly string[];
  readonly faultFrom?: number;
  /** The seconds in which a new leader shows. */
  readonly elections?: readonly number[];
  readonly found?: Partial<Anomaly>;
  readonly expectation?: ExpectedSteps;
}

/** Judges a run of 40 writes, one in each second, whose specification accepts everything but what it `found`. */
async function judged({
  stepping,
  faultFrom,
  elections = [],
  found,
  expectation = 'unknown',
}: Run): Promise<CheckResult> {
  const anomalies = found ? [{ kind: '', title: 'it is refused', story: ['Why.'], operations: [], ...found }] : [];
  const inner: Checker = {
    name: 'my-steps',
    reads: 'trace',
    observe() {},
    conclude: () => ({ checker: 'my-steps', verdict: found ? 'invalid' : 'valid', summary: '', anomalies, facts: {} }),
  };
  const checker = unknownIfTraceEndsEarly(inner, { nodes: NODES, expectation, isWritten: true });
  const history = (event: object) => checker.observeHistory?.(event as RunEvent);
  for (let second = 0; second < 40; second++) {
    const timeUs = second * SECOND;
    if (second === faultFrom) history({ kind: 'fault', id: 1, phase: 'inject', fault: { kind: 'cut' }, timeUs });
    if (elections.includes(second))
      history({ kind: 'status', node: 'n1', status: { role: 'leader', term: second }, timeUs });
    history({ kind: 'invoke', process: 0, f: 'write', timeUs });
    for (const node of stepping(second)) checker.observe({ kind: 'trace', node, name: 'Append', timeUs } as RunEvent);
    history({ kind: 'ok', process: 0, f: 'write', timeUs: timeUs + 1000 });
  }
  return checker.conclude(0);
}

const withoutN3From = (from: number) => (second: number) => (second < from ? NODES : ['n1', 'n2']);

describe('a trace with receipts whose sends are missing', () => {
  it.each([
    ['unknown', false],
    ['valid', true],
  ])('is %s if it is %s that the nodes omit sends', async (verdict, omitsSends) => {
    const inner: Checker = {
      name: 'my-steps',
      reads: 'trace',
      observe() {},
      conclude: () => ({ checker: 'my-steps', verdict: 'valid', summary: '', anomalies: [], facts: {} }),
    };
    const checker = unknownIfTraceEndsEarly(inner, {
      nodes: ['n1', 'n2'],
      expectation: 'writes',
      isWritten: true,
      omitsSends,
    });
    const observe = (step: object) => checker.observe({ kind: 'trace', timeUs: 0, ...step } as RunEvent);
    observe({ node: 'n2', name: 'Send', to: 'n1', message: { term: 0 } });
    for (let term = 0; term < 10; term++) observe({ node: 'n1', name: 'Receive', from: 'n2', message: { term } });
    expect((await checker.conclude(0)).verdict).toBe(verdict);
  });
});

describe("a trace for a user's specification", () => {
  it.each<[string, Run, RegExp]>([
    [
      'all nodes stop',
      { stepping: (second) => (second < 10 ? NODES : []) },
      /last step \(on n1\) is at 9.000 s, but 30 later/,
    ],
    ['one node stops', { stepping: withoutN3From(10) }, /the last step of n3 is at 9.000 s/],
    ['one node stops after its start', { stepping: withoutN3From(1) }, /the last step of n3 is at 0/],
    ['one node records nothing', { stepping: withoutN3From(0) }, /lacks n3, .* 39.000 s/],
    [
      '`recorded` has writes, and they stop',
      { stepping: (second) => (second ? [] : NODES), expectation: 'writes' },
      /39 later/,
    ],
    [
      'a refusal may come from the gap',
      { stepping: withoutN3From(10), found: { kind: 'not-enabled', fromUs: 20 * SECOND } },
      /n3 .* That may be why it is refused/,
    ],
  ])('is unknown if %s', async (_, run, summary) => {
    expect(await judged(run)).toMatchObject({ verdict: 'unknown', summary: expect.stringMatching(summary) });
  });

  it.each<[string, Run]>([
    ['all nodes record to the end', { stepping: () => NODES }],
    ['a node is silent under a fault', { stepping: withoutN3From(10), faultFrom: 10 }],
    [
      'only the leader records, and it changes',
      { stepping: (second) => (second === 0 ? NODES : [second < 10 ? 'n1' : 'n2']) },
    ],
    [
      'only some seconds have steps, as of elections',
      { stepping: (second) => (second % 8 === 0 && second < 30 ? NODES : []) },
    ],
  ])('is valid if %s', async (_, run) => {
    const { verdict, caveat } = await judged(run);
    expect([verdict, caveat]).toEqual(['valid', undefined]);
  });

  it('that ends before the writes is unknown, but only gets a warning if it may have all elections', async () => {
    const stepping = (second: number) => (second ? [] : NODES);
    expect(await judged({ stepping, elections: [0] })).toMatchObject({ verdict: 'valid', caveat: 'warning' });
    expect((await judged({ stepping, elections: [0, 20] })).verdict).toBe('unknown');
    expect((await judged({ stepping })).verdict).toBe('unknown');
  });

  it.each([[{ kind: 'not-enabled', fromUs: 5 * SECOND }], [{ kind: 'Agreement', fromUs: 20 * SECOND }]])(
    'stays invalid with %j, which the gap does not explain',
    async (found) => {
      expect((await judged({ stepping: withoutN3From(10), found })).verdict).toBe('invalid');
    },
  );
});
