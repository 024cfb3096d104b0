import { expect, it } from 'vitest';
import {
  AdmissionControl,
  PROGRAM_ADMISSION,
  SERVER_ADMISSION,
} from '../../../../../src/run/context/machine/admission-control.js';

/** A fake machine with two cores, on which runs start and never end. */
function machineWith(most: number, admission = PROGRAM_ADMISSION) {
  const state = { nowMs: 0, lagMs: 0, coreShare: 0 };
  const headroom = new AdmissionControl(most, admission, {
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

it('servers get company only if the cores suffice for one more like them, and not while they start', () => {
  const { state, headroom, startedIn } = machineWith(12, SERVER_ADMISSION);
  state.coreShare = 0.5;
  expect(startedIn(60)).toBe(1);
  state.coreShare = 0.4;
  const started = headroom.noteStarting();
  expect(startedIn(60)).toBe(0);
  started();
  expect(startedIn(1.5)).toBe(0);
  expect(startedIn(4)).toBe(2);
  state.coreShare = 0.7;
  expect(startedIn(60)).toBe(0);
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
