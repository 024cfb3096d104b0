import { expect, it } from 'vitest';
import { RunDrawer } from '../../../../src/campaign/drawing/draw-run.js';
import { evenSizeOf, untestedEvenSize } from '../../../../src/campaign/drawing/even-size.js';
import type { System } from '../../../../src/core/contracts/system.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import raft from '../../../../src/systems/raft.js';

const all = await loadCatalogue('.');

function targetWith(peersOf: (nodes: readonly string[]) => string, limits: object = {}) {
  const command = ({ id, nodes }: { id: string; nodes: string[] }) => ({ command: ['db', id, peersOf(nodes)] });
  const node = { kind: 'guest', program: 'db', clientPort: 8080, command };
  const system = { ...raft, defaultNodes: 3, varies: [], mostNodes: undefined, node, ...limits } as unknown as System;
  const catalogue = { ...all, systems: new Map([['raft', system]]) };
  return new RunDrawer({ system: 'raft', systemOptions: {}, backend: 'sim' }, catalogue).target;
}

it('a command with a fixed list of peers keeps its size, and the even split is listed as not tested', () => {
  const target = targetWith(() => 'n1:7000,n2:7000,n3:7000');
  expect(target.sizes()).toEqual([3]);
  expect(untestedEvenSize(target)).toEqual([expect.stringContaining('has a fixed list of peers')]);
});

it.each([
  ['lists the given nodes', (nodes: readonly string[]) => nodes.join(), {}],
  ['names one seed', () => 'n1', {}],
  ['names three seeds, and `mostNodes` allows more', () => 'n1,n2,n3', { mostNodes: 5 }],
])('a command that %s gets four nodes', (_, peersOf, limits) => {
  expect(evenSizeOf(targetWith(peersOf, limits))).toBe(4);
});
