import { expect, it } from 'vitest';
import { milderVariantsOf, strengthOf } from '../../../../src/campaign/shrink/milder-faults.js';
import { allLinks, type Fault } from '../../../../src/core/ports/faults.js';

const NODES = ['n1', 'n2', 'n3'];

/** Repeatedly replaces the fault by the last of its milder variants, until it has none. */
function mildest(fault: Fault): Fault {
  const milder = milderVariantsOf(fault);
  for (const each of milder) expect(strengthOf(each)).toBeLessThan(strengthOf(fault));
  const next = milder.at(-1);
  return next ? mildest(next) : fault;
}

it('a delay shrinks to one link and a few milliseconds', () => {
  expect(mildest({ kind: 'delay', links: allLinks(NODES), meanMs: 400, jitterMs: 200 })).toEqual({
    kind: 'delay',
    meanMs: 12,
    jitterMs: 6,
    links: [{ from: 'n3', to: 'n1' }],
  });
});

it('a fault of several nodes shrinks to one', () => {
  const slow: Fault = { kind: 'disk-slow', nodes: NODES, byMs: 40 };
  expect(mildest(slow)).toEqual({ kind: 'disk-slow', nodes: ['n1'], byMs: 10 });
});

it.each<Fault>([
  { kind: 'cut', links: allLinks(NODES) },
  { kind: 'remove-member', nodes: NODES, wipe: true },
  { kind: 'upgrade', nodes: NODES, options: {} },
  { kind: 'clock-jump', nodes: ['n1'], byMs: 30_000 },
])('$kind stays as it is', (fault) => {
  expect(milderVariantsOf(fault)).toEqual([]);
});

it('a power failure loses its damage, all at once or kind by kind', () => {
  const plain = { kind: 'power', nodes: ['n1'] } as const;
  expect(milderVariantsOf({ ...plain, damage: ['reorder', 'names'] })).toEqual([
    plain,
    { ...plain, damage: ['names'] },
    { ...plain, damage: ['reorder'] },
  ]);
  expect(mildest({ ...plain, damage: ['reorder', 'sectors', 'names'] })).toEqual(plain);
});
