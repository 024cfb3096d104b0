import { expect, it } from 'vitest';
import { SuccessUnderFaults } from '../../../../src/checkers/evidence/under-faults.js';
import type { FaultEvent, RunEvent } from '../../../../src/core/history/events.js';
import { done, kill } from '../events.js';

const NEEDS = { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], quorum: 4, electionMs: 500 };

/** The injection and the heal of a kill. */
function down(node: string, fromMs: number, untilMs: number): FaultEvent[] {
  return [kill(fromMs, fromMs, 'inject'), kill(untilMs, fromMs, 'heal')].map((event) => ({
    ...(event as FaultEvent),
    fault: { kind: 'kill', nodes: [node] },
  }));
}

/** Ten operations a second are dropped throughout. */
function observed(...events: RunEvent[][]): SuccessUnderFaults {
  let nowUs = 0;
  const tracker = new SuccessUnderFaults(NEEDS, () => nowUs / 100_000);
  for (const event of events.flat().sort((left, right) => left.timeUs - right.timeUs)) {
    nowUs = event.timeUs;
    tracker.observe(event);
  }
  return tracker;
}

const tenTimes = (lastsMs: number) => Array.from({ length: 10 }, (_, at) => down('n1', at * 1000, at * 1000 + lastsMs));

it.each([
  ['one long fault', true, [down('n1', 0, 3500)]],
  ['one long fault with a success', false, [down('n1', 0, 3500), done(3000, 3100, 1, 'read')]],
  ['one fault that is too short after its election', false, [down('n1', 0, 3400)]],
  ['many faults that outlast an election', true, tenTimes(800)],
  ['many faults that end within an election', false, tenTimes(500)],
  ['faults that leave no quorum', false, [down('n1', 0, 9000), down('n2', 1000, 8000)]],
  ['faults that leave no quorum only briefly', true, [down('n1', 0, 9000), down('n2', 1000, 2000)]],
])('after %s, it is %s that the cluster is blamed for serving nobody', (_, isBlamed, events) => {
  expect(observed(...events).servedNobody).toBe(isBlamed);
});

it('counts only the operations that were dropped while the faults left a quorum', () => {
  const lasting = down('n1', 0, 9000);
  expect(observed(lasting).droppedWithQuorum).toBe(90);
  expect(observed(lasting, down('n2', 1000, 8000)).droppedWithQuorum).toBe(20);
  expect(
    observed(lasting.slice(0, 1), down('n2', 1000, 8000).slice(0, 1), done(0, 5000, 1, 'read')).droppedWithQuorum,
  ).toBe(10);
});

it.each([true, false])(
  'a node that has not recovered from its peers (%s) does not count for the quorum',
  (recoversFromPeers) => {
    const tracker = new SuccessUnderFaults({ ...NEEDS, recoversFromPeers });
    for (const event of [...down('n1', 0, 100), ...down('n2', 1000, 9000)]) tracker.observe(event);
    expect(tracker.servedNobody).toBe(!recoversFromPeers);
  },
);
