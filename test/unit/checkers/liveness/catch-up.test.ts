import { describe, expect, it } from 'vitest';
import { CatchUpChecker } from '../../../../src/checkers/liveness/catch-up.js';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import type { NodeStatus, RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { countProperties, sumOfProperties } from '../../../../src/results/properties/count.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';
import { rowsOf } from '../../results/properties/rows.js';
import { leads, phase } from '../events.js';

/** Times in seconds. */
function reports(atS: number, node: string, commitIndex: number, more: Partial<NodeStatus> = {}): RunEvent {
  return { kind: 'status', timeUs: atS * 1e6, node, status: { up: true, commitIndex, ...more } };
}

function fault(fromS: number, toS: number, act: 'inject' | 'heal', what: Fault, confirmed = true, id = 1): RunEvent {
  const times = { beganUs: fromS * 1e6, timeUs: toS * 1e6 };
  return { kind: 'fault', ...times, id, nemesis: 'x', phase: act, fault: what, probe: { confirmed, detail: 'no' } };
}

/** Feeds the events to a checker that allows a node 40 s without progress. */
function watch(...events: RunEvent[]): CatchUpChecker {
  const health = new HealthTracker();
  const checker = new CatchUpChecker(health, ['n1', 'n2', 'n3'], 40_000);
  for (const event of events.toSorted((left, right) => left.timeUs - right.timeUs))
    for (const each of [health, checker]) each.observe(event);
  return checker;
}

const BEHIND = [reports(1, 'n1', 50), reports(1, 'n2', 50), reports(1, 'n3', 7), phase(2000, 'final')];
const STUCK = [...BEHIND, reports(43, 'n3', 7)];

it('the run waits for a node that is behind, until it has caught up', () => {
  expect(watch(...BEHIND, reports(41, 'n3', 7)).isWaiting()).toBe(true);
  const level = watch(...BEHIND, reports(41, 'n3', 50));
  expect(level.isWaiting()).toBe(false);
  expect(level.conclude()).toMatchObject({ verdict: 'valid', facts: { commitIndex: 50 } });
});

it('the run does not wait once the nodes are no longer asked', () => {
  expect(watch(...BEHIND).isWaiting(5e6)).toBe(true);
  expect(watch(...BEHIND).isWaiting(12e6)).toBe(false);
});

describe('the reason why catch-up has no tick', () => {
  const NO_INDEX = "the nodes' status has no `commitIndex`";
  const UP = ['n1', 'n2', 'n3'].map((node): RunEvent => ({ kind: 'status', timeUs: 1, node, status: { up: true } }));

  function cutOff(checker: CatchUpChecker) {
    const cut = { reason: 'violation', events: 3, atUs: 1e6 } as const;
    return { checks: applyReasons([checker.conclude()], { cut, checkers: [checker] }) };
  }

  it('is the missing commit index, also in a run that was cut off or left a fault unhealed', () => {
    const cut = fault(1, 1, 'inject', { kind: 'cut', links: [{ from: 'n1', to: 'n2' }] });
    for (const run of [cutOff(watch(...UP)), { checks: [watch(...UP, cut, phase(2000, 'final')).conclude()] }])
      expect(rowsOf(run)['Catch-up']).toBe(`unchecked: not checked: ${NO_INDEX}`);
  });

  it('is the cut if the nodes report a commit index, or have not answered yet', () => {
    for (const checker of [watch(...BEHIND), watch()])
      expect(rowsOf(cutOff(checker))['Catch-up']).toBe('unchecked: not checked: the run was cut off before its end');
  });

  it('is, among many runs, the one that the user can act on', () => {
    const runs = [watch(), watch(...UP), watch()].map((checker) => countProperties(cutOff(checker)));
    expect(sumOfProperties(runs)).toMatchObject([{ name: 'Catch-up', lacks: { unchecked: NO_INDEX } }]);
  });
});

it('a node that never reports its commit index is named', () => {
  const { summary } = watch(reports(1, 'n1', 50), reports(1, 'n2', 50), phase(2000, 'final')).conclude();
  expect(summary).toBe('Not checked: n3 reported no commit index.');
});

it('reaching commit index 0 shows nothing, and a run without faults is not said to have had any', () => {
  const allAt = (index: number) =>
    watch(...['n1', 'n2', 'n3'].map((node) => reports(1, node, index)), phase(2000, 'final')).conclude();
  expect(allAt(0)).toMatchObject({ verdict: 'valid', caveat: 'not-judged' });
  expect(allAt(9).summary).toBe('After the load, every node reached commit index 9.');
});

it('a node that makes no progress is left behind', () => {
  const checker = watch(...STUCK);
  expect(checker.isWaiting()).toBe(false);
  expect(checker.conclude()).toMatchObject({
    verdict: 'invalid',
    summary: 'n3 stayed at commit index 7 after all faults were healed, although n1 and n2 had reached 50.',
    anomalies: [{ kind: 'left-behind', nodes: ['n3'] }],
  });
});

it('a node whose replica has moved away need not catch up, unlike one that only stops reporting', () => {
  const after = (status: NodeStatus) =>
    watch(...BEHIND, { kind: 'status', timeUs: 43e6, node: 'n3', status }).conclude();
  expect(after({ up: true, holdsNoReplica: true }).summary).toBe(
    'After the load, every node reached commit index 50, except n3, which held no replica.',
  );
  expect(after({ up: true }).verdict).toBe('invalid');
});

it('a slow node gets more time as long as it makes progress, but not for going back and forth', () => {
  const slow = [...BEHIND, reports(30, 'n3', 8), reports(60, 'n3', 8)];
  expect(watch(...slow).isWaiting()).toBe(true);
  expect(watch(...slow, reports(65, 'n3', 0), reports(71, 'n3', 8)).conclude().verdict).toBe('invalid');
});

it('what only one of three nodes has is not demanded of the others', () => {
  const checker = watch(reports(1, 'n1', 50), reports(1, 'n2', 7), reports(1, 'n3', 7), phase(2000, 'final'));
  expect(checker.conclude()).toMatchObject({ verdict: 'valid', facts: { commitIndex: 7 } });
});

const CUT: Fault = { kind: 'cut', links: [{ from: 'n1', to: 'n3' }] };

it.each<[string, RunEvent[]]>([
  ['cut was never healed', [fault(0, 0, 'inject', CUT)]],
  ['Assay could not confirm the end of cut', [fault(0, 0, 'inject', CUT), fault(1, 1, 'heal', CUT, false)]],
  ['the leader changed too often', [leads(30_000, 'n2', 9)]],
])('nothing is judged if %s', (reason, events) => {
  expect(watch(...STUCK, ...events).conclude()).toMatchObject({
    verdict: 'valid',
    caveat: 'not-judged',
    summary: `Not checked: ${reason}.`,
  });
});

it('a node that is not added again is a violation only if it got nothing while no other fault was in force', () => {
  const removal: Fault = { kind: 'remove-member', nodes: ['n3'], wipe: true };
  const refused = [fault(0, 0, 'inject', removal), reports(2, 'n3', 0), fault(1, 61, 'heal', removal, false)];
  const kinds = (...more: RunEvent[]) =>
    watch(...refused, ...more)
      .conclude()
      .anomalies.map(({ kind }) => kind);
  expect(kinds()).toEqual(['not-added']);
  expect(kinds(reports(30, 'n3', 900))).toEqual([]);
  expect(kinds(fault(0, 0, 'inject', CUT, true, 2))).toEqual([]);
  expect(kinds(fault(0, 0, 'inject', CUT, true, 2), fault(30, 30, 'heal', CUT, true, 2))).toEqual([]);
});

describe('at the end of a run, also with traitors', () => {
  const treason = (...nodes: string[]): Fault => ({ kind: 'byzantine', nodes, behaviour: 'mute', against: [] });

  /** The result if the nodes n1, n2, … report these commit indexes throughout the run. */
  function judged(indexes: readonly number[], ...faults: RunEvent[]) {
    const nodes = indexes.map((_, index) => `n${index + 1}`);
    const health = new HealthTracker();
    const checker = new CatchUpChecker(health, nodes, 40_000);
    const all = (atS: number) => indexes.map((index, position) => reports(atS, `n${position + 1}`, index));
    for (const event of [...all(0), ...faults, ...all(1), phase(2000, 'final'), ...all(43)])
      for (const each of [health, checker]) each.observe(event);
    return checker.conclude();
  }
  const stays = (...nodes: string[]) => fault(0, 0, 'inject', treason(...nodes));

  it('an honest node must catch up, whether the traitor stays or not', () => {
    const summary =
      'n4 stayed at commit index 7 with n1 as a traitor and after all other faults were healed, although n2 and n3 had reached 50.';
    expect(judged([50, 50, 50, 7], stays('n1'))).toMatchObject({ verdict: 'invalid', summary });
    expect(judged([50, 50, 50, 7], stays('n1'), fault(1, 1, 'heal', treason('n1'))).verdict).toBe('invalid');
  });

  it('a single node puts nothing to the test', () => {
    expect(rowsOf({ checks: [judged([50])] })['Catch-up']).toBe('unchecked: not checked: a single node cannot lag');
    expect(rowsOf({ checks: [judged([50, 50])] })['Catch-up']).toBe('holds: 1 run');
  });

  it('f+1 honest nodes set the goal, even if they are fewer than half of all', () => {
    const { anomalies } = judged([0, 0, 50, 50, 50, 7, 7], stays('n1', 'n2'));
    expect(anomalies.map(({ nodes }) => nodes)).toEqual([['n6'], ['n7']]);
  });

  it('a traitor need not catch up, and does not raise the goal', () => {
    expect(judged([0, 50, 50, 50], stays('n1')).summary).toBe(
      'After all faults, every honest node reached commit index 50.',
    );
    expect(judged([50, 50, 7, 7], stays('n1'))).toMatchObject({ verdict: 'valid', facts: { commitIndex: 7 } });
  });

  it('nothing is judged if more nodes have been traitors than the cluster tolerates', () => {
    expect(judged([50, 50, 50, 7], stays('n1'), stays('n2'))).toMatchObject({
      caveat: 'not-judged',
      summary: 'Not checked: there were more traitors than the 1 that 4 nodes tolerate.',
    });
  });
});
