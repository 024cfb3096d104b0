import { expect, it } from 'vitest';
import { abilitiesFor } from '../../../src/backends/sim/abilities.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { ByzantineFault } from '../../../src/core/ports/traitors.js';
import { run } from '../../../src/index.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import maelstrom from '../../../src/systems/maelstrom.js';

const catalogue = await loadCatalogue(undefined);

interface Setting {
  readonly bin?: string;
  readonly args?: string;
  readonly behaviour?: ByzantineFault;
  readonly workload?: string;
}

/** n0 is a traitor for the first 400 ms, and n1 reaches its twin. */
async function betrayed({
  bin = 'test/guests/javascript/voting-store.cjs',
  args,
  behaviour = 'twin',
  ...rest
}: Setting) {
  const fault = { kind: 'byzantine', nodes: ['n0'], behaviour, against: ['n1'] } as const;
  const events: RunEvent[] = [];
  const record = await run(
    {
      system: 'maelstrom',
      backend: 'sim',
      systemOptions: { bin, traitors: 1, ...(args && { args }) },
      workload: 'lin-kv',
      workloadOptions: rest.workload ? { rest: '500ms' } : { keys: 1 },
      nodes: 4,
      seed: 1,
      rate: 60,
      timeLimitMs: 600,
      schedule: { faults: [{ fromUs: 0, untilUs: 400_000, nemesis: '', fault }] },
      ...rest,
    },
    { catalogue, onEvent: (event) => events.push(event) },
  );
  const [hits] = events.flatMap((event) =>
    event.kind === 'fault' && event.phase === 'heal' ? [event.probe.hits] : [],
  );
  const broken = record.checks.filter(({ verdict }) => verdict !== 'valid').map(({ checker }) => checker);
  return { record, hits, broken };
}

it('twins of the leader say different things, and a store with a quorum of three in four stays valid', async () => {
  const { record, hits, broken } = await betrayed({ args: '3' });
  expect(broken).toEqual([]);
  expect(hits).toHaveLength(1);
  expect(record.checks.find(({ checker }) => checker === 'protocol')?.facts?.answersOfTraitors).toBeGreaterThan(0);
});

it('twins of the leader split a store whose quorum is too small', async () => {
  expect((await betrayed({ args: '2' })).broken).toContain('linearizability');
});

it('a node with amnesia need not answer a final read', async () => {
  const bin = 'test/nodes/javascript/broadcast.mjs';
  // The node stores nothing, so its amnesia is no evidence.
  expect((await betrayed({ bin, behaviour: 'amnesia', workload: 'broadcast' })).broken).toEqual(['evidence']);
});

it('a protocol that knows no traitors gets none, with the reason', () => {
  const { knowsTraitors: _, ...node } = maelstrom.node as System['node'] & { knowsTraitors?: boolean };
  expect(abilitiesFor({ ...maelstrom, node } as System, {}).byzantine).toEqual({
    able: false,
    reason: expect.stringContaining('`knowsTraitors`'),
  });
});
