import { expect, test } from 'vitest';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Micros } from '../../../../src/core/kernel/units.js';
import type { Clock } from '../../../../src/core/ports/clock.js';
import { ClientLoad } from '../../../../src/run/load/client-load.js';
import { Recorder } from '../../../../src/run/record/recorder.js';

/** A clock whose timers fire a millisecond late, as real ones do. Time advances only in `run`. */
class LateClock implements Clock {
  private now: Micros = 0;
  private timers: { readonly atUs: Micros; readonly fire: () => void }[] = [];

  nowUs = () => this.now;
  wallMs = () => this.now / 1000;
  setTimer(afterUs: Micros, fire: () => void) {
    const timer = { atUs: this.now + afterUs + 1000, fire };
    this.timers.push(timer);
    return timer;
  }
  clearTimer(handle: unknown) {
    this.timers = this.timers.filter((timer) => timer !== handle);
  }

  async run(untilUs: Micros): Promise<void> {
    for (;;) {
      const next = this.timers.reduce<(typeof this.timers)[number] | undefined>(
        (first, timer) => (first === undefined || timer.atUs < first.atUs ? timer : first),
        undefined,
      );
      if (next === undefined || next.atUs > untilUs) return;
      this.clearTimer(next);
      this.now = next.atUs;
      next.fire();
      // Lets the clients answer.
      await new Promise(setImmediate);
    }
  }
}

test('timers that fire a millisecond late do not lower the rate', async () => {
  const clock = new LateClock();
  let invoked = 0;
  const recorder = new Recorder({
    hashed: false,
    checkers: [],
    observers: [{ observe: (event) => (invoked += event.kind === 'invoke' ? 1 : 0) }],
  });
  const load = new ClientLoad({
    clock,
    recorder,
    concurrency: 50,
    operationTimeoutMs: 1000,
    newClient: () => ({ invoke: async () => ({ type: 'ok' }) }),
    onOutcome: () => undefined,
  });
  load.start({ ratePerSecond: 10_000, random: new Random(3), nextOperation: () => ({ f: 'read', key: 'x' }) });
  await clock.run(300_000);
  await load.stop();
  // With one late timer for each arrival, only 300 operations would be invoked.
  expect(invoked).toBeGreaterThan(2500);
  expect(load.dropped).toBe(0);
});
