import { describe, expect, it } from 'vitest';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { MembershipChecker } from '../../../../src/checkers/liveness/membership-changes.js';
import type { FaultEvent, NodeStatus, RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';

const REMOVAL: Fault = { kind: 'remove-member', nodes: ['n3'], wipe: false };
const KILL: Fault = { kind: 'kill', nodes: ['n2'] };

function fault(id: number, what: Fault, phase: FaultEvent['phase'], [from, to]: [number, number], confirmed = true) {
  const times = { beganUs: from * 1e6, timeUs: to * 1e6 };
  return {
    kind: 'fault',
    ...times,
    id,
    nemesis: 'test',
    phase,
    fault: what,
    probe: { confirmed, detail: confirmed ? '' : 'still in the joint configuration' },
  } as const;
}

interface Cluster {
  /**
   * Overrides for the status of the leader n1 and of the learner n3 at a given second. By default, both logs end at
   * index 100.
   */
  readonly leader?: (seconds: number) => Partial<NodeStatus>;
  readonly learner?: (seconds: number) => Partial<NodeStatus>;
  readonly keepsLeader?: boolean;
  readonly limitMs?: number;
  readonly others?: readonly RunEvent[];
}

/**
 * Judges a run in which n3 is removed at 1 s. The harness requests its promotion from 2 s on, and gives up at
 * `untilSeconds`.
 */
function judged(untilSeconds: number, { leader, learner, keepsLeader, limitMs = 10_000, others = [] }: Cluster = {}) {
  const events: RunEvent[] = [fault(1, REMOVAL, 'inject', [1, 1]), fault(1, REMOVAL, 'heal', [2, untilSeconds], false)];
  const level = { up: true, term: 1, commitIndex: 100, lastIndex: 100 };
  for (let seconds = 0; seconds < untilSeconds; seconds += 0.25) {
    const at = { kind: 'status', timeUs: seconds * 1e6 } as const;
    events.push({ ...at, node: 'n1', status: { ...level, role: 'leader', ...leader?.(seconds) } });
    events.push({ ...at, node: 'n3', status: { ...level, role: 'follower', ...learner?.(seconds) } });
  }
  const health = new HealthTracker();
  const checker = new MembershipChecker(health, limitMs, keepsLeader);
  for (const event of [...events, ...others].sort((left, right) => left.timeUs - right.timeUs))
    for (const each of [health, checker]) each.observe(event);
  return checker.conclude();
}

describe('a change of the members that does not finish', () => {
  it('is a violation once a healthy cluster has had the whole limit, and its story ends where that time begins', () => {
    expect(judged(11.9)).toMatchObject({ verdict: 'valid', caveat: 'not-judged' });
    const { summary, anomalies } = judged(12.1);
    expect(summary).toBe('n1 did not make n3 a voter again in the next 10.10 s, although it led a healthy cluster.');
    expect(anomalies).toMatchObject([{ kind: 'change-stuck', toUs: 2e6 }]);
    expect(anomalies[0]?.circumstances?.reports).toBe(
      'The last attempt ended at 12.100 s (still in the joint configuration).',
    );
  });

  it('is not judged once there is a traitor', () => {
    const others: RunEvent[] = [{ kind: 'note', timeUs: 0, text: '', traitors: ['n2'] }];
    expect(judged(12.1, { others }).summary).toBe('Not checked: a traitor may have held up a membership change.');
  });

  it('gets more time while the learner may be receiving a snapshot', () => {
    const learner = () => ({ lastIndex: 0 });
    expect([judged(13.9, { learner }).verdict, judged(14.1, { learner }).verdict]).toEqual(['valid', 'invalid']);
  });

  it('gets four times as long without a leader, or with changing ones if removed nodes cannot depose them', () => {
    const changing = (seconds: number) => ({ term: 1 + Math.floor(seconds / 8) });
    const clusters: Cluster[] = [{ leader: () => ({ role: 'candidate' }) }, { leader: changing, keepsLeader: true }];
    expect(clusters.map((cluster) => judged(41.9, cluster).verdict)).toEqual(['valid', 'valid']);
    expect(clusters.map((cluster) => judged(42.1, cluster).verdict)).toEqual(['invalid', 'invalid']);
    expect(judged(60, { leader: changing }).verdict).toBe('valid');
  });

  it('is a violation before the harness gives up, if a slow system has no leader at all', () => {
    const slow: Cluster = { leader: () => ({ role: 'candidate' }), limitMs: 30_000 };
    expect([judged(51.9, slow).verdict, judged(52.1, slow).verdict]).toEqual(['valid', 'invalid']);
    expect(judged(60, { ...slow, limitMs: 70_000 }).verdict).toBe('valid');
  });

  it('is called a removal unless it stops at a stage', () => {
    const checker = new MembershipChecker(new HealthTracker(), 10_000);
    checker.observe(fault(1, REMOVAL, 'inject', [1, 61], false));
    expect(checker.conclude().summary).toContain('did not remove n3 in the next');
  });

  it.each<[string, Cluster]>([
    ['the learner is catching up', { learner: (seconds) => ({ lastIndex: Math.floor(seconds) }) }],
    ['another fault is in force', { others: [fault(2, KILL, 'inject', [3, 3])] }],
    ['another fault has just ended', { others: [fault(2, KILL, 'inject', [3, 3]), fault(2, KILL, 'heal', [21, 21])] }],
    ['the event of another fault comes late', { others: [fault(2, KILL, 'inject', [5, 31])] }],
    ['a node has crashed', { others: [{ kind: 'crash', timeUs: 3e6, node: 'n2', cause: 'exit', log: [] }] }],
  ])('is not judged if %s', (_, cluster) => {
    expect(judged(30, cluster)).toMatchObject({ verdict: 'valid', caveat: 'not-judged' });
  });
});
