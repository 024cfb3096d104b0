import { loadCatalogue } from 'assay';
import { expect, it } from 'vitest';
import { PBFT_MUTANTS } from '../../../src/consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../../src/consensus/mutants/raft.js';
import { runHint, violated } from '../../support/mutants.js';

const catalogue = await loadCatalogue('.');
const NAMES = [
  'session-expired-retry-executed',
  'session-stale-serial-gets-latest-answer',
  'client-empty-value-is-none',
];

it.for(RAFT_MUTANTS.filter(({ name }) => NAMES.includes(name)))(
  'clients see $name, and nothing wrong in the correct Raft',
  async (mutant) => {
    expect(violated(await runHint(catalogue, 'raft', mutant, 1))).toContain('linearizability');
    expect(violated(await runHint(catalogue, 'raft', mutant, 1, 'correct'))).toEqual([]);
  },
);

it('clients of PBFT see a wrong answer to a late duplicate, and nothing wrong in the correct PBFT', async () => {
  const mutant = PBFT_MUTANTS.find(({ name }) => name === 'pbft-old-request-gets-latest-reply');
  if (mutant === undefined) throw new Error('no such mutant');
  expect(violated(await runHint(catalogue, 'pbft', mutant, 1))).toContain('linearizability');
  expect(violated(await runHint(catalogue, 'pbft', mutant, 1, 'correct'))).toEqual([]);
});
