import { expect, it } from 'vitest';
import { parallelRaftCheckers } from '../../../../src/conformance/parallel-raft/checkers.js';
import type { BuiltInStep } from '../../../../src/core/history/trace.js';

function start(snapshotIndex: number): BuiltInStep {
  return { name: 'StartNode', term: 1, votedFor: null, mergeTerm: 1, snapshotIndex, entries: [], stateHash: 0 };
}

async function violationsOf(...steps: BuiltInStep[]): Promise<string[]> {
  const checker = parallelRaftCheckers({ nodes: ['n1', 'n2'], inOrder: true }, { lookBehind: 4 })[0];
  for (const [timeUs, step] of steps.entries()) checker.observe({ kind: 'trace', timeUs, node: 'n1', ...step });
  return (await checker.conclude(1000)).anomalies.map(({ title }) => title);
}

it.each([
  [0, ['n1 restarted without entries that it had acknowledged']],
  [2, ['n1 restarted without entries that it had acknowledged']],
  [3, []],
])('a node acknowledges entries 1 and 3, and restarts with a snapshot up to %i', async (snapshotIndex, expected) => {
  const message = {
    type: 'ReportEntries',
    term: 1,
    merged: true,
    executedTo: 0,
    completeTo: 1,
    beyond: [3],
    round: 0,
    sentAtUs: 0,
  } as const;
  expect(await violationsOf(start(0), { name: 'Send', to: 'n2', message }, start(snapshotIndex))).toEqual(expected);
});

it('a follower that commits an altered entry breaks no property until it executes that entry', async () => {
  const [checker] = parallelRaftCheckers({ nodes: ['n1', 'n2'], inOrder: true }, { lookBehind: 4 });
  const entries = (digest: number) => [{ index: 1, term: 1, digest, touches: [], conflicts: [] }];
  const steps: [string, BuiltInStep][] = [
    ['n1', start(0)],
    ['n2', start(0)],
    ['n1', { name: 'MergeLogs', term: 1, voters: ['n1', 'n2'], from: 1, entries: entries(7) }],
    ['n2', { name: 'AdoptLog', term: 1, snapshot: null, from: 1, entries: entries(8) }],
    ['n2', { name: 'CommitEntries', term: 1, indexes: [1] }],
    ['n1', { name: 'ExecuteEntries', indexes: [1], stateHash: 1 }],
    ['n2', { name: 'ExecuteEntries', indexes: [1], stateHash: 1 }],
  ];
  for (const [timeUs, [node, step]] of steps.entries()) checker.observe({ kind: 'trace', timeUs, node, ...step });
  const { anomalies, properties = [] } = await checker.conclude(1000);
  expect(anomalies).toMatchObject([{ kind: 'StateMachineSafety', fromUs: 6 }]);
  expect(properties.find(({ name }) => name === 'Leader Completeness')?.lacks).toBe("the nodes' logs had diverged");
});
