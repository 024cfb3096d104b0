import { expect, it } from 'vitest';
import { Headroom, OF_PROGRAMS, OF_SERVERS } from '../../../src/run/headroom.js';

/** Two cores, on which runs begin and never end. */
function machineWith(most: number, admission = OF_PROGRAMS) {
  const state = { nowMs: 0, lagMs: 0, coreShare: 0 };
  const headroom = new Headroom(most, admission, {
    cores: 2,
    nowMs: () => state.nowMs,
    lagMs: () => state.lagMs,
    coreShare: () => state.coreShare,
  });
  const startedIn = (seconds: number): number => {
    let started = 0;
    for (const untilMs = state.nowMs + 1000 * seconds; state.nowMs < untilMs; state.nowMs += 100) {
      for (; headroom.hasRoom(); started++) void headroom.perform(() => new Promise(() => {}));
    }
    return started;
  };
  return { state, headroom, startedIn };
}

it('runs are added one after the other while the machine keeps up, up to the limit', () => {
  const { startedIn } = machineWith(12);
  expect(startedIn(2)).toBe(5);
  expect(startedIn(60)).toBe(7);
});

it('a machine that lags gets one run for each core, and more once it has recovered', () => {
  const { state, startedIn } = machineWith(12);
  state.lagMs = 15;
  expect(startedIn(60)).toBe(2);
  state.lagMs = 1;
  expect(startedIn(1)).toBe(2);
});

it('servers that use most of the cores run alone, and others get company one after the other', () => {
  const { state, startedIn } = machineWith(12, OF_SERVERS);
  state.coreShare = 0.8;
  expect(startedIn(60)).toBe(1);
  state.coreShare = 0.3;
  expect(startedIn(10)).toBe(3);
});

it('a run waits for the place of another, also of one that throws', async () => {
  const { headroom } = machineWith(1);
  const order: string[] = [];
  const first = headroom.perform(async () => {
    await new Promise((resolve) => setImmediate(resolve));
    order.push('first');
    throw new Error('no node');
  });
  const second = headroom.perform(async () => order.push('second'));
  await Promise.allSettled([first, second]);
  expect(order).toEqual(['first', 'second']);
});
