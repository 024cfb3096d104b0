import { defineSystem, httpClient, outcomes } from 'assay/plugin';
import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { run } from '../../../src/library.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';

const all = await loadCatalogue(undefined);

it.each([
  [2, undefined],
  [1000, 'unexpected-exit'],
])('a run of 6 s waits for a node that exits %i times under its restart policy, and finds %s', async (exits, rule) => {
  const quitting = defineSystem({
    name: 'quitting',
    offers: ['read', 'write'],
    node: {
      program: 'test/guests/javascript/quitting-server.cjs',
      command: `server ${exits}`,
      clientPort: 8080,
      perNode: { n1: { restart: 'on-failure' } },
    },
    client: (context) =>
      httpClient(context, {
        request: ({ f, key, value }) => ({ path: `/${f}/${key}/${value}` }),
        outcome: (_, body, { f }) => (f === 'read' ? outcomes.ok(JSON.parse(String(body))) : outcomes.ok()),
      }),
  }) as System;
  const schedule = {
    faults: [{ fromUs: 5e5, untilUs: 6e5, nemesis: 'kill', fault: { kind: 'kill', nodes: ['n1'] } as const }],
  };
  const record = await run(
    { system: 'quitting', nodes: 1, nemeses: [], schedule, rate: 8, timeLimitMs: 6000 },
    { catalogue: { ...all, systems: new Map([['quitting', quitting]]) } },
  );
  expect([record.verdict, firstFailureOf(record)?.rule]).toEqual([rule ? 'invalid' : 'valid', rule]);
});
