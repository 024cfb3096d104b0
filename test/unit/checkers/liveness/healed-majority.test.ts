import { expect, it } from 'vitest';
import { HealedMajorityChecker } from '../../../../src/checkers/liveness/healed-majority.js';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { phase } from '../events.js';
import { killed, status } from '../nodes/status/reports.js';

/** n3 is behind when it restarts, at 2.5 s, and then reports no index. The others serve an update. */
function judgedWith(report: RunEvent) {
  const health = new HealthTracker();
  const rule = new HealedMajorityChecker(health, {
    cluster: { nodes: ['n1', 'n2', 'n3'], quorum: 2 },
    patienceMs: 1000,
    operationTimeoutMs: 1000,
    backsOff: false,
    judgesLaggards: () => true,
    isExcused: () => false,
  });
  const events: RunEvent[] = [
    phase(0, 'load'),
    status(1, 'n3', { commitIndex: 7 }),
    ...[1, 3, 100].flatMap((seconds) => ['n1', 'n2'].map((node) => status(seconds, node, { commitIndex: 50 }))),
    ...killed(2, 'n3'),
    { kind: 'invoke', timeUs: 3e6, process: 0, f: 'write', key: 'k', value: 1 },
    { kind: 'ok', timeUs: 3.1e6, process: 0, f: 'write' },
    report,
    phase(101_000, 'heal'),
  ];
  for (const event of events.sort((left, right) => left.timeUs - right.timeUs))
    for (const each of [health, rule]) each.observe(event);
  return rule.conclude();
}

it.each([
  ['before', 1.5],
  ['after', 4],
])(
  'a node whose replica moves away %s the heal need not catch up, unlike one that only stops reporting',
  (_, seconds) => {
    expect(judgedWith(status(seconds, 'n3', { holdsNoReplica: true }))).toMatchObject({
      verdict: 'valid',
      facts: { clusters: 1 },
    });
    expect(judgedWith(status(seconds, 'n3', {})).anomalies).toMatchObject([{ kind: 'left-behind', nodes: ['n3'] }]);
  },
);
