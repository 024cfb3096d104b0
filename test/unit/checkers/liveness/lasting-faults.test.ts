import { expect, it } from 'vitest';
import { HealthyQuorum } from '../../../../src/checkers/liveness/healthy-quorum.js';
import { LastingFaults } from '../../../../src/checkers/liveness/lasting-faults.js';
import type { FaultEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';

const nodes = ['n1', 'n2', 'n3'];

function injected(fault: Fault): FaultEvent {
  return {
    kind: 'fault',
    timeUs: 0,
    id: 1,
    nemesis: 'x',
    phase: 'inject',
    fault,
    probe: { confirmed: true, detail: '' },
  };
}

function withHeal(fault: Fault, confirmed: boolean): FaultEvent[] {
  return [injected(fault), { ...injected(fault), phase: 'heal', probe: { confirmed, detail: '' } }];
}

function excuse(events: readonly FaultEvent[], outsidersStayDown = false): string | undefined {
  const lasting = new LastingFaults({ nodes, quorum: 2, outsidersStayDown });
  for (const event of events) lasting.observe(event);
  return lasting.withoutQuorum();
}

const REMOVE_TWO: Fault = { kind: 'remove-member', nodes: ['n1', 'n2'], wipe: true };

it('a fault that is never healed excuses an outage only if it leaves no quorum', () => {
  expect(excuse([injected({ kind: 'disk-full', nodes: ['n1', 'n2'] })])).toBe('the disk-full fault of x');
  expect(excuse([injected({ kind: 'kill', nodes: ['n1'] })])).toBeUndefined();
  expect(excuse([injected({ kind: 'upgrade', nodes, options: {} })])).toBeUndefined();
});

it('nodes that do not come back by themselves are no excuse', () => {
  expect(excuse(withHeal({ kind: 'kill', nodes }, false))).toBeUndefined();
});

it('nodes that were not added again are an excuse only if the harness keeps them down', () => {
  expect(excuse(withHeal(REMOVE_TWO, false), true)).toBe('the remove-member fault of x');
  expect(excuse(withHeal(REMOVE_TWO, false), false)).toBeUndefined();
  expect(excuse(withHeal(REMOVE_TWO, true), true)).toBeUndefined();
});

it.each([true, false])('a cluster is whole again only if the addition was confirmed: %s', (confirmed) => {
  const healthy = new HealthyQuorum(nodes, 2);
  for (const event of withHeal(REMOVE_TWO, confirmed)) healthy.observe(event);
  expect(healthy.find() !== undefined).toBe(confirmed);
});
