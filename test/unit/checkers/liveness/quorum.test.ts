import { expect, it } from 'vitest';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { faultsWithoutQuorum, healthyQuorum } from '../../../../src/checkers/liveness/quorum.js';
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
  return faultsWithoutQuorum(after(events), { nodes, quorum: 2, outsidersStayDown });
}

function after(events: readonly FaultEvent[]): HealthTracker {
  const health = new HealthTracker();
  for (const event of events) health.observe(event);
  return health;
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
  expect(healthyQuorum(after(withHeal(REMOVE_TWO, confirmed)), { nodes, quorum: 2 }) !== undefined).toBe(confirmed);
});

it('a Byzantine system promises no quorum during a change of members', () => {
  const leaving: Fault = { kind: 'remove-member', nodes: ['n4'], wipe: false, staysAt: 'joint' };
  const rule = { nodes: [...nodes, 'n4'], quorum: 3 };
  const health = new HealthTracker({ traitors: 1, quorum: 3, durable: true });
  health.observe(injected(leaving));
  expect(healthyQuorum(health, rule)).toBeUndefined();
  expect(healthyQuorum(after([injected(leaving)]), rule)).toBeDefined();
});

it('a quorum that needs a former traitor need not serve', () => {
  const rule = { nodes: [...nodes, 'n4'], quorum: 3 };
  const betrayal = withHeal({ kind: 'byzantine', nodes: ['n1'], behaviour: 'boundary-values', against: ['n2'] }, true);
  const without = (node: string) => after([...betrayal, { ...injected({ kind: 'kill', nodes: [node] }), id: 2 }]);
  expect(healthyQuorum(without('n4'), rule)).toBeUndefined();
  expect(healthyQuorum(without('n1'), rule)?.nodes).toEqual(['n2', 'n3', 'n4']);

  const learning = { ...injected({ kind: 'remove-member', nodes: ['n4'], wipe: false, staysAt: 'learner' }), id: 3 };
  const changing = [learning, { ...injected({ kind: 'kill', nodes: ['n3'] }), id: 2 }];
  expect(healthyQuorum(after(changing), rule)).toBeDefined();
  expect(healthyQuorum(after([...betrayal, ...changing]), rule)).toBeUndefined();
});
