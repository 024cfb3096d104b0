import { withTimeLimit } from '../../backends/time-limit.js';
import type { Client } from '../../core/contracts/system.js';
import { usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { closeClient } from './client-load.js';

const PAUSE_US = 100_000;

/** Reads a register until a read succeeds, and closes the client. The reads are not part of the history. */
export async function untilReadable(client: Client, clock: Clock, limitMs: number): Promise<boolean> {
  const untilUs = clock.nowUs() + usFromMs(limitMs);
  const read = async () => (await client.invoke({ f: 'read', key: 'k0' })).type === 'ok';
  try {
    while (clock.nowUs() < untilUs) {
      // An exception is left to the load, which reports it.
      const hasRead = read().catch(() => true);
      if (await withTimeLimit(clock, untilUs - clock.nowUs(), hasRead, () => false)) return true;
      await sleep(clock, PAUSE_US);
    }
    return false;
  } finally {
    void closeClient(client);
  }
}
