import { loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { guessPayloadType, withoutRandomByteTypes } from '../../../../src/core/history/signs.js';
import { performHunted } from '../../../support/campaign-runs.js';

it("without traces, the order of each node's messages guides a hunt", async () => {
  const catalogue = await loadCatalogue('.');
  const run = runOptions({ system: 'raft', nodes: 3, nemeses: [], timeLimitMs: 3000, rate: 10, seed: 1 });
  const order = 'sent RequestVoteResponse granted, then AppendEntriesResponse success';
  expect((await performHunted(run, catalogue, false)).situations).toContain(order);
  expect((await performHunted(run, catalogue)).situations).not.toContain(order);
});

it('the messages in a bundle guide a hunt, not the bundle', async () => {
  const run = runOptions({ system: 'multiraft', nodes: 3, nemeses: [], timeLimitMs: 3000, rate: 10, seed: 1 });
  const { situations } = await performHunted(run, await loadCatalogue('.'));
  expect(situations).toContain('sent RequestVoteResponse granted, then AppendEntriesResponse success');
});

it('the first bytes of TCP messages guide a hunt only if they can be types', () => {
  const signs = (length: number) => [
    'logged became leader',
    ...Array.from({ length }, (_, byte) => `sent ${guessPayloadType(Uint8Array.of(byte))}, then crashed`),
  ];
  expect(withoutRandomByteTypes(signs(8))).toEqual(signs(8));
  expect(withoutRandomByteTypes(signs(100))).toEqual(signs(0));
});
