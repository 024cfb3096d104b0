import { expect, it } from 'vitest';
import { CatchUpChecker } from '../../../../src/checkers/liveness/catch-up.js';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { LagUnderLoad } from '../../../../src/checkers/liveness/lag-under-load.js';
import type { NodeStatus, RunEvent } from '../../../../src/core/history/events.js';
import { rowsOf } from '../../results/properties/rows.js';
import { phase } from '../events.js';
import { fault, status } from '../nodes/status/reports.js';

interface Case {
  readonly follower?: (second: number) => Partial<NodeStatus>;
  readonly leader?: (second: number) => Partial<NodeStatus>;
  readonly more?: readonly RunEvent[];
}

/** The rule after a minute with a limit of 30 s. By default, n3 stays at index 1. */
function observed({ follower, leader, more = [] }: Case): CatchUpChecker {
  const polls = Array.from({ length: 60 }, (_, second) => [
    ...['n1', 'n2'].map((node) =>
      status(second, node, { leader: 'n1', commitIndex: 100 * second, ...leader?.(second) }),
    ),
    status(second, 'n3', { commitIndex: 1, ...follower?.(second) }),
  ]);
  const health = new HealthTracker();
  const underLoad = new LagUnderLoad(health, 30e6, () => false);
  const rule = new CatchUpChecker(health, ['n1', 'n2', 'n3'], 30_000, () => false, underLoad);
  for (const event of [phase(0, 'load'), ...polls.flat(), ...more].sort((left, right) => left.timeUs - right.timeUs))
    for (const each of [health, rule]) each.observe(event);
  return rule;
}

function leftBehind(given: Case): string[] | undefined {
  return observed(given).underLoad?.anomalies.flatMap(({ nodes = [] }) => nodes);
}

const paused = (from: number, until: number) => fault(from, until, { kind: 'pause', nodes: ['n3'] });
const WRITE: RunEvent = { kind: 'ok', timeUs: 0, process: 0, f: 'write' };

it.each<[string, Case]>([
  ['without any fault', {}],
  ['between two faults', { more: [...paused(1, 5), ...paused(50, 51)] }],
  ['although its log grows', { follower: (second) => ({ lastIndex: 100 * second }) }],
  ['although it catches up later', { follower: (second) => (second > 40 ? { commitIndex: 100 * second } : {}) }],
])('a node that stands still under load is left behind %s', (_, given) => {
  expect(leftBehind(given)).toEqual(['n3']);
});

it.each<[string, Case]>([
  ['it advances slowly', { follower: (second) => ({ commitIndex: Math.floor(second / 25) }) }],
  ['it fetches the entries that it lacks', { follower: (second) => ({ lastIndex: second }) }],
  ['its replica has moved away', { follower: (second) => (second > 5 ? { holdsNoReplica: true } : {}) }],
  ['the others commit nothing', { leader: () => ({ commitIndex: 2 }) }],
  ['they have only just begun to commit again', { leader: (second) => ({ commitIndex: second < 50 ? 2 : second }) }],
  ['the leader keeps changing', { leader: (second) => ({ term: Math.floor(second / 20) }) }],
  ['its peers may back off for as long as the fault lasted', { more: paused(1, 20) }],
  ['TCP waits', { more: [{ kind: 'note', timeUs: 0, text: '', tcpWaitsUntilUs: 35e6 }] }],
  ['its snapshot is large', { leader: (second) => ({ commitIndex: 2000 + second }), more: Array(2000).fill(WRITE) }],
  ['a fault had begun, and is recorded late', { more: [{ ...paused(2, 70)[0], timeUs: 55e6 }] }],
])('a node is not left behind if %s', (_, given) => {
  expect(leftBehind(given)).toEqual([]);
});

it('a run keeps waiting for a lagging node when an idle cluster commits again', () => {
  const commits = ['n1', 'n2'].map((node) => status(60, node, { leader: 'n1', commitIndex: 3 }));
  const { underLoad } = observed({ leader: () => ({ commitIndex: 2 }), more: [...paused(20, 21), ...commits] });
  expect(underLoad?.awaited(60e6)).toEqual(['n3']);
});

it('a long lag in an idle cluster is reported as not checked, unless a fault explains it', () => {
  const idle = (untilSecond: number, ...faults: RunEvent[]) =>
    observed({
      leader: () => ({ commitIndex: 2 }),
      follower: (second) => ({ commitIndex: second < untilSecond ? 1 : 2 }),
      more: [...faults, phase(60_000, 'final')],
    }).conclude();
  expect(idle(56)).toMatchObject({
    verdict: 'valid',
    caveat: 'not-judged',
    isPartial: true,
    summary: expect.stringContaining('n3 stayed at commit index 1 for more than 30'),
  });
  expect(rowsOf({ checks: [idle(56)] })['Catch-up']).toMatch(
    /^partly: 1 run; a lag was not checked: from .* n3 stayed /,
  );
  expect(idle(20).caveat).toBeUndefined();
  const [inject, heal] = paused(2, 57);
  expect(idle(56, { ...inject, timeUs: 55e6 }, heal).caveat).toBeUndefined();
});
