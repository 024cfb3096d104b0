import { expect, it } from 'vitest';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

it('two guests that start at the same moment read different times, so seeds from the clock differ', async () => {
  const cluster = new ScriptedGuests();
  const read = new Set<number>();
  await cluster.play(() =>
    Promise.all(
      [cluster.n1, cluster.n2].map((node) => cluster.start(node, (machine) => void read.add(machine.wallUs()))),
    ),
  );
  expect(read.size).toBe(2);
});

it('a guest that syncs again and again finishes its turn although the disk is slow', async () => {
  const cluster = new ScriptedGuests();
  cluster.n1.disk.faults.slowUs = 200_000;
  const tookUs: number[] = [];
  await cluster.play(() =>
    cluster.start(cluster.n1, (machine) => {
      const file = machine.files.open('/assay/data/log', { create: true });
      while (tookUs.length < 100 && (tookUs.at(-1) ?? Number.POSITIVE_INFINITY) > 50_000) {
        const beganUs = machine.nowUs();
        file.sync();
        tookUs.push(machine.nowUs() - beganUs);
      }
      return undefined;
    }),
  );
  expect(tookUs[0]).toBeGreaterThan(200_000);
  expect(tookUs.length).toBeLessThan(10);
});
