import { expect, it } from 'vitest';
import type { Clock } from '../../../../src/core/ports/clock.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { LastContactTimes, TwinClientGate } from '../../../../src/run/faults/twin-client-gate.js';
import type { ClientLoad } from '../../../../src/run/load/client-load.js';

const SECOND = 1_000_000;
const TWIN: Fault = { kind: 'byzantine', nodes: ['n1'], behaviour: 'twin', against: ['n2', 'n3'] };

/** Meetings of n1, whose clients wait 10 s for an answer. */
function meetingsOf(isUp: boolean) {
  let nowUs = 0;
  let speeches: Record<string, number> = {};
  const contacts = new LastContactTimes();
  const setTimer = (afterUs: number, fire: () => void) => {
    nowUs += afterUs;
    for (const [from, atUs] of Object.entries(speeches)) if (atUs <= nowUs) contacts.onSend(atUs, { from, to: 'n1' });
    queueMicrotask(fire);
  };
  const meetings = new TwinClientGate({
    clock: { nowUs: () => nowUs, setTimer } as unknown as Clock,
    contacts,
    operationTimeoutMs: 10_000,
    recoveryMs: 60_000,
    load: () => ({}) as ClientLoad,
    isAway: () => false,
    isUpSince: () => isUp,
    signal: new AbortController().signal,
  });
  /** The seconds that a meeting takes if the peers speak after these seconds. */
  async function meet(seconds: Record<string, number>): Promise<number> {
    const fromUs = nowUs;
    speeches = Object.fromEntries(Object.entries(seconds).map(([node, after]) => [node, fromUs + after * SECOND]));
    await meetings.untilConnected([], [TWIN], fromUs);
    return (nowUs - fromUs) / SECOND;
  }
  return { meetings, meet };
}

it('a meeting lasts until the slowest peer has spoken and half as long again, and sides then last twice as long', async () => {
  const { meetings, meet } = meetingsOf(true);
  expect(await meet({ n2: 1, n3: 4 })).toBe(6);
  expect([meetings.leastSideUs, meetings.areUseful]).toEqual([8 * SECOND, true]);
});

it('a silent peer is given three timeouts only once', async () => {
  const { meet } = meetingsOf(true);
  expect([await meet({ n2: 2 }), await meet({ n2: 2 })]).toEqual([31, 5]);
});

it('a twin that does not come up ends the meetings of its run', async () => {
  const { meetings, meet } = meetingsOf(false);
  await meet({ n2: 1, n3: 1 });
  expect(meetings.areUseful).toBe(false);
});
