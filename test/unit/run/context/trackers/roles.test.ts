import { expect, it } from 'vitest';
import { NodeMapping } from '../../../../../src/run/context/trackers/roles.js';

const pause = (...nodes: string[]) => ({ kind: 'pause', nodes }) as const;

it('a fault that hit the leader hits whoever leads now', () => {
  const cut = { kind: 'cut', links: [{ from: 'n0', to: 'n2' }] } as const;
  expect(new NodeMapping().cast(cut, 'n0', 'n2')).toEqual({ kind: 'cut', links: [{ from: 'n2', to: 'n0' }] });
});

it('a former leader keeps its part when the next one is another than in the schedule', () => {
  const roles = new NodeMapping();
  expect(roles.cast(pause('n0'), 'n0', 'n1')).toEqual(pause('n1'));
  expect(roles.cast(pause('n0', 'n1', 'n2'), 'n1', 'n2')).toEqual(pause('n1', 'n2', 'n0'));
});

it('a schedule that names no leader is played as it is', () => {
  expect(new NodeMapping().cast(pause('n0'), undefined, 'n1')).toEqual(pause('n0'));
});
