import { expect, it } from 'vitest';
import { RunCounts } from '../../../../src/checkers/evidence/run-counts.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { done, kill, leads, phase } from '../events.js';

function countsOf(...events: RunEvent[]): RunCounts {
  const counts = new RunCounts();
  for (const event of events) counts.observe(event);
  return counts;
}

it('an operation counts as acknowledged under faults only while a confirmed fault is in force', () => {
  const { ok, okDuringFaults, faults } = countsOf(
    ...done(0, 5, 1, 'read'),
    kill(10, 1, 'inject', false),
    ...done(20, 25, 1, 'read'),
    kill(30, 1, 'heal'),
    kill(40, 2, 'inject'),
    ...done(50, 55, 1, 'read'),
    kill(60, 2, 'heal'),
    ...done(70, 75, 1, 'read'),
  );
  expect({ ok, okDuringFaults }).toEqual({ ok: 4, okDuringFaults: 1 });
  expect([...faults]).toEqual([['kill', { injected: 2, confirmed: 1, ok: 1 }]]);
});

it('the first leader is no leader change, and a leader of a later term is one', () => {
  const { leaders } = countsOf(phase(0, 'setup'), leads(5, 'n1', 1), phase(10, 'load'), leads(20, 'n2', 2));
  expect(leaders.changes).toBe(1);
});

it('without terms, each node that begins to lead is one leader change, however long it leads beside others', () => {
  const reports = (atMs: number, leading: readonly string[]): RunEvent[] =>
    ['n1', 'n2', 'n3'].map((node) => ({
      kind: 'status',
      timeUs: atMs * 1000,
      node,
      status: { up: true, role: leading.includes(node) ? 'leader' : 'follower' },
    }));
  const split = ['n1', 'n2', 'n3'];
  const { leaders } = countsOf(...[['n1'], split, split, split, ['n1'], ['n1']].flatMap((at, i) => reports(i, at)));
  expect(leaders.changes).toBe(2);
});

it("effects of a known bug add up over a node's restarts, as far as its status reported them", () => {
  const tells = (atMs: number, node: string, bugEffects?: number): RunEvent => ({
    kind: 'status',
    timeUs: atMs * 1000,
    node,
    status: bugEffects === undefined ? { up: false } : { up: true, bugEffects },
  });
  const { bugEffects } = countsOf(
    tells(0, 'n1', 0),
    tells(0, 'n2', 2),
    tells(5, 'n2', 5),
    tells(10, 'n2'),
    tells(15, 'n2', 1),
    tells(20, 'n2', 4),
  );
  expect(bugEffects.counts()).toEqual({ n1: 0, n2: 9 });
  expect(countsOf(leads(0, 'n1', 1)).bugEffects.counts()).toEqual({});
});
