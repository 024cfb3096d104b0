import { raft } from 'assay/systems';
import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { NodeStatus } from '../../../src/core/history/events.js';
import { checkOf, runOf, undeclared } from './runs.js';

const at = (index: number): NodeStatus => ({ up: true, applied: { index, digest: `${index}` } });

/** The result of `catch-up` for a system without promises or leader, in which n3 reports this of its true index. */
async function catchUpIf(ofLaggard: (index: number) => NodeStatus, more: Partial<System> = {}) {
  const status: System['status'] = async (...asked) => {
    const { commitIndex = 0 } = await raft.status(...asked);
    return asked[1] === 'n3' ? ofLaggard(commitIndex) : at(commitIndex);
  };
  const { stateDigest: _, ...plain } = undeclared(raft);
  return checkOf(await runOf({ ...plain, leaderless: true, status, ...more }, { rate: 50 }), 'catch-up');
}

it('a node that stands still while the others go far ahead is left behind, without any promise', async () => {
  expect(await catchUpIf((index) => at(Math.min(9, index)))).toMatchObject({
    verdict: 'invalid',
    anomalies: [{ kind: 'left-behind', nodes: ['n3'], title: expect.stringContaining('stayed at applied index 9') }],
  });
});

it('so is one that falls back to index 0 and stays there', async () => {
  let reports = 0;
  const result = await catchUpIf((index) => at(index > 0 && ++reports <= 2 ? index : 0));
  expect(result?.anomalies[0]?.title).toContain('n3 stayed at applied index 0');
});

it('so is one that commits entries and does not apply them', async () => {
  const status: System['status'] = async (...asked) => {
    const real = await raft.status(...asked);
    return { ...real, ...at(Math.min(real.commitIndex ?? 0, asked[1] === 'n3' ? 9 : Infinity)) };
  };
  const result = checkOf(await runOf({ ...raft, status }, { rate: 50 }), 'catch-up');
  expect(result?.anomalies[0]?.title).toContain('n3 stayed at applied index 9');
});

it('a node that catches up only at a distant checkpoint is not', async () => {
  const result = await catchUpIf((index) => at(index < 1024 ? Math.min(9, index) : index));
  expect([result?.verdict, result?.caveat]).toEqual(['valid', undefined]);
  expect(result?.summary).toContain('every node reached applied index');
});

it('nor is a witness', async () => {
  const declared = await catchUpIf(() => ({ ...at(1), holdsNoReplica: true }));
  expect([declared?.verdict, declared?.caveat]).toEqual(['valid', undefined]);
  expect(await catchUpIf(() => at(0))).toMatchObject({ verdict: 'valid', caveat: 'warning' });
});
