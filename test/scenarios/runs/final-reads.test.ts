import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { run } from '../../../src/index.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';

const all = await loadCatalogue(undefined);
const raft = all.systems.get('raft') as System;

it.each([
  [false, 10_000],
  [true, 250_000],
])('with stickyClients %s, a final read that is refused is repeated after %d µs', async (stickyClients, pauseUs) => {
  const refusalsUs: number[] = [];
  let isFinal = false;
  const client: System['client'] = (context) => {
    const real = raft.client(context);
    return {
      async invoke(operation) {
        if (!isFinal || refusalsUs.length === 2) return await real.invoke(operation);
        refusalsUs.push(context.clock.nowUs());
        return { type: 'fail', error: 'not now' };
      },
    };
  };
  await run(
    { system: 'raft', nodes: 1, nemeses: [], timeLimitMs: 1000, rate: 10, concurrency: 1, seed: 1 },
    {
      catalogue: { ...all, systems: new Map([['raft', { ...raft, client, stickyClients }]]) },
      onEvent: (event) => {
        if (event.kind === 'phase') isFinal = event.phase === 'final';
      },
    },
  );
  const [firstUs = 0, secondUs = 0] = refusalsUs;
  expect(secondUs - firstUs).toBe(pauseUs);
});
