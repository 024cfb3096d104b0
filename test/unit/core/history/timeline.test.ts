import { expect, it } from 'vitest';
import { Timeline } from '../../../../src/core/history/timeline.js';
import { fault } from '../../checkers/nodes/status/reports.js';

it('a fault is on its own nodes, from the beginning of its injection to the end of its heal', () => {
  const timeline = new Timeline();
  const [inject, heal] = fault(1, 2, { kind: 'disk-full', nodes: ['n1'] });
  timeline.observe(inject);
  expect(timeline.inForce).toMatchObject([{ inject }]);
  timeline.observe(heal);
  expect(timeline.inForce).toEqual([]);
  const had = (atUs: number) => timeline.had({ node: 'n1', trait: 'fails-io', fromUs: atUs, toUs: atUs });
  expect([0.9e6, 1e6, 2.1e6, 2.2e6].map(had)).toEqual([false, true, true, false]);
  expect([timeline.had({ node: 'n2' }), timeline.had({ trait: 'kills' })]).toEqual([false, false]);
});

it('a node is a traitor from the beginning of its first fault, and for good', () => {
  const timeline = new Timeline();
  for (const event of fault(1, 2, { kind: 'byzantine', nodes: ['n1'], behaviour: 'silent', against: [] }))
    timeline.observe(event);
  expect([0.9e6, 1e6, 9e6].map((atUs) => timeline.isTraitor('n1', atUs))).toEqual([false, true, true]);
  expect(timeline.isCopied('n1')).toBe(false);
});
