import { expect, it } from 'vitest';
import { nodeIds } from '../../../../../src/core/kernel/ids.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { CrashOrder, rolesByUnsyncedWrites } from '../../../../../src/run/faults/audit/crash-order.js';

const orderOf = (nodes: number, quorum: number) => new CrashOrder(nodeIds(nodes), quorum, new Random(1));

it.each([
  [1, 1, [0, 1, 0]],
  [2, 2, [0, 2, 0]],
  [3, 2, [1, 1, 1]],
  [4, 3, [1, 2, 1]],
  [5, 3, [2, 1, 2]],
])('of %i nodes, a quorum of %i acknowledges, and as few of it as possible return first', (nodes, quorum, sizes) => {
  const { absent, witnesses, others } = orderOf(nodes, quorum).next('n1', []);
  expect([absent.length, witnesses.length, others.length]).toEqual(sizes);
  expect([...absent, ...witnesses, ...others].sort()).toEqual(nodeIds(nodes));
  expect(absent).not.toContain('n1');
});

it('every node becomes a witness, and so the leader', () => {
  const order = orderOf(5, 3);
  const leaders = ['n1'];
  for (let audit = 0; audit < 10; audit++) leaders.push(...order.next(leaders.at(-1), []).witnesses);
  expect(new Set(leaders.slice(1)).size).toBe(5);
});

it.each(['n2', 'n3', 'n4', 'n5'])('%s is the witness if it has returned with less before', (node) => {
  expect(orderOf(5, 3).next('n1', [node]).witnesses).toEqual([node]);
});

it('a node with unsynced writes takes the place of a witness without any', () => {
  const parts = { absent: ['n1'], witnesses: ['n2'], others: ['n3'] };
  expect(rolesByUnsyncedWrites(parts, (node) => node === 'n3')).toEqual({
    ...parts,
    witnesses: ['n3'],
    others: ['n2'],
  });
  expect(rolesByUnsyncedWrites(parts, () => true)).toEqual(parts);
});
