import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileC } from '../support/linux-guests.js';
import { realStalls, simulatedStalls } from '../support/tcp-stalls.js';

/**
 * When connections break and recover after a cut, in the simulator and between two network namespaces of this machine.
 * The arguments are the lengths of the cuts, in whole seconds. Default: 1 5 30. They take real time.
 */
export default async function bench(args: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-tcp-'));
  try {
    const probe = await compileC('stalls.c', folder);
    const cuts = args.length > 0 ? args.map(Number) : [1, 5, 30];
    const measured = await Promise.all(cuts.map(async (cutS) => ({ cutS, real: await realStalls(probe, cutS) })));
    for (const { cutS, real } of measured) {
      const simulated = await simulatedStalls(probe, cutS);
      const cases = Object.keys({ ...real, ...simulated }).sort();
      console.table(cases.map((what) => ({ cutS, what, Linux: real[what], simulator: simulated[what] })));
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
