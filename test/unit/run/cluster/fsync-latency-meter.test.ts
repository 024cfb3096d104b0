import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Clock } from '../../../../src/core/ports/clock.js';
import { FsyncLatencyMeter } from '../../../../src/run/cluster/fsync-latency-meter.js';

it('a sync that hangs shows before it ends, and one that fails measures nothing', async () => {
  let nowUs = 0;
  let sync = { resolve() {}, reject() {} };
  const clock = { nowUs: () => nowUs, setTimer: (_: number, fire: () => void) => fire() };
  const watch = new FsyncLatencyMeter(clock as unknown as Clock);
  void watch.watch(
    () =>
      new Promise((resolve, reject) => {
        sync = { resolve, reject };
      }),
  );
  nowUs = 5;
  sync.resolve();
  await turn();
  expect(watch.latestUs()).toBe(5);
  nowUs = 905;
  expect(watch.latestUs()).toBe(900);
  sync.reject();
  await turn();
  expect(watch.latestUs()).toBeUndefined();
});
