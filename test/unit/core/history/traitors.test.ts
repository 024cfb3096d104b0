import { expect, it } from 'vitest';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { type TraitorPeriod, TraitorTracker } from '../../../../src/core/history/traitors.js';
import type { Behaviour } from '../../../../src/core/ports/traitors.js';

/** Times are in seconds. */
const turns = (
  at: number,
  id: number,
  phase: 'inject' | 'heal',
  nodes: readonly string[],
  behaviour: Behaviour = 'equivocate',
): RunEvent => ({
  kind: 'fault',
  timeUs: at * 1e6,
  id,
  nemesis: 'byzantine',
  phase,
  fault: { kind: 'byzantine', nodes, behaviour, against: ['n4'] },
  probe: { confirmed: true, detail: 'says so itself' },
});
const tells = (at: number, node: string, misdeeds: number, behaviour?: Behaviour): RunEvent => ({
  kind: 'status',
  timeUs: at * 1e6,
  node,
  status: { up: true, misdeeds, ...(behaviour && { behaviour }) },
});

function told(...events: RunEvent[]): TraitorPeriod[] {
  const traitors = new TraitorTracker();
  for (const event of events) traitors.observe(event);
  return traitors.list();
}

it('each node of a Byzantine fault is a traitor from the injection to the heal', () => {
  expect(told(turns(1, 7, 'inject', ['n2', 'n3']), turns(4, 7, 'heal', ['n2', 'n3']))).toEqual(
    ['n2', 'n3'].map((node) => ({
      node,
      behaviour: 'equivocate',
      against: ['n4'],
      fromUs: 1e6,
      toUs: 4e6,
      confirmed: true,
      misdeeds: 0,
    })),
  );
});

it('a traitor that is never healed has no end time', () => {
  expect(told(turns(1, 7, 'inject', ['n2']))[0]?.toUs).toBeNull();
});

it('misdeeds add up over restarts, and count for the period in which they happened', () => {
  const all = told(
    turns(1, 1, 'inject', ['n2']),
    tells(2, 'n2', 5, 'equivocate'),
    tells(3, 'n2', 9, 'equivocate'),
    // A restarted node counts from 0 again.
    tells(4, 'n2', 2, 'equivocate'),
    turns(5, 1, 'heal', ['n2']),
    tells(6, 'n2', 3),
    turns(7, 2, 'inject', ['n2'], 'silent'),
    tells(8, 'n2', 13, 'silent'),
    tells(8, 'n3', 0),
  );
  expect(all.map(({ behaviour, misdeeds }) => [behaviour, misdeeds])).toEqual([
    ['equivocate', 12],
    ['silent', 10],
  ]);
});

it('only the first 200 periods are kept, and the others are counted', () => {
  const traitors = new TraitorTracker();
  for (let id = 0; id < 250; id++) traitors.observe(turns(id, id, 'inject', ['n1']));
  expect([traitors.list().length, traitors.dropped]).toEqual([200, 50]);
});
