import { describe, expect, it } from 'vitest';
import { LivenessChecks } from '../../../../src/checkers/liveness/liveness.js';
import { reportedStatusChecker } from '../../../../src/checkers/nodes/status/reported-status.js';
import type { FaultEvent, RunEvent } from '../../../../src/core/history/events.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';
import { queueingSystem } from '../../../support/queueing-system.js';
import { done, info, invoke, leads, phase } from '../events.js';
import { status } from '../nodes/status/reports.js';

// Times are in seconds.
const NODES = ['n1', 'n2', 'n3'];

function fault(id: number, act: FaultEvent['phase'], second: number): FaultEvent {
  const times = { beganUs: second * 1e6, timeUs: second * 1e6 + 1000 };
  const probe = { confirmed: true, detail: '' };
  return { kind: 'fault', ...times, id, nemesis: 'x', phase: act, fault: { kind: 'pause', nodes: ['n3'] }, probe };
}

const during = (make: (second: number) => RunEvent[]) => Array.from({ length: 90 }, (_, at) => make(at + 3)).flat();
const FIRST = [fault(1, 'inject', 1), fault(1, 'heal', 2)];
const CHURN = [3, 4, 5, 6, 7, 8].map((second) => leads(second * 1000, second % 2 ? 'n1' : 'n2', second));
const UNSERVED = during((second) => [invoke(second * 1000, 0, 'write'), info(second * 1000 + 900, 0, 'write')]);
const LAG = during((second) => [
  ...done(second * 1000, second * 1000 + 1, 0, 'write'),
  ...NODES.map((node) => status(second, node, { commitIndex: node === 'n3' ? 1 : second })),
]);
const STUCK_CHANGE: FaultEvent = {
  ...fault(1, 'inject', 1),
  timeUs: 90e6,
  fault: { kind: 'remove-member', nodes: ['n3'], wipe: false },
  probe: { confirmed: false, detail: '' },
};

/** The kinds of this checker's violations in a run that is cut off after these events. */
function violations(checker: string, events: readonly RunEvent[], virtualTime = true): string[] {
  const promises = { steadiness: () => ({ electionMs: 1000 }), membershipChangeMs: () => 1000 };
  const liveness = new LivenessChecks({
    system: { ...queueingSystem({ workMs: 1 }), ...promises },
    systemOptions: {},
    nodes: NODES,
    virtualTime,
    healsMajorityFirst: true,
    timeLimitMs: 1000,
    recoveryMs: 1000,
    operationTimeoutMs: 1000,
    reportsLeader: true,
    changesMembers: true,
    hasUsersWorkload: false,
    status: reportedStatusChecker(),
  });
  const { rules: checkers } = liveness;
  for (const event of [phase(0, 'load'), ...events].sort((left, right) => left.timeUs - right.timeUs))
    for (const each of [liveness, ...checkers]) each.observe(event);
  const checks = checkers.map((rule) => rule.conclude());
  return applyReasons(liveness.conclude(checks, true), { checkers, cut: { reason: 'time', events: 1, atUs: 300e6 } })
    .filter((check) => check.checker === checker && check.verdict === 'invalid')
    .flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
}

describe.each([
  ['steady-service', 'leader-churn', [...FIRST, ...CHURN], true],
  ['healed-majority', 'stuck-majority', [...FIRST, ...UNSERVED], true],
  ['catch-up', 'left-behind', [...FIRST, ...LAG], true],
  ['catch-up', 'left-behind', [...FIRST, ...LAG], false],
  ['membership', 'change-stuck', [STUCK_CHANGE], true],
])('in a run that is cut off, the finding %s %s', (checker, kind, events, virtualTime) => {
  const followedBy = (...later: RunEvent[]) => violations(checker, [...events, ...later], virtualTime);

  it('counts if the next fault began later, or the load has ended', () => {
    expect(followedBy(fault(2, 'inject', 100))).toEqual([kind]);
    expect(followedBy(phase(100_000, 'heal'))).toEqual([kind]);
  });

  it('does not count if an injection may be under way', () => {
    expect(followedBy()).toEqual([]);
    expect(followedBy(fault(3, 'inject', 100))).toEqual([]);
  });
});

it('a finding does not count if a heal may be under way', () => {
  const events = [fault(1, 'inject', 1), ...CHURN, fault(2, 'inject', 100)];
  expect(violations('steady-service', events)).toEqual([]);
  expect(violations('steady-service', [...events, fault(1, 'heal', 101)])).toEqual(['leader-churn']);
});

it('a lag under load counts even if the node is still behind at the cut', () => {
  const end = [phase(100_000, 'heal'), phase(101_000, 'final'), status(290, 'n3', { commitIndex: 1 })];
  expect(violations('catch-up', [...LAG, ...end])).toEqual(['left-behind']);
});
