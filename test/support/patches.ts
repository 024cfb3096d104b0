import { MULTI_RAFT_MUTANTS } from '../../src/consensus/mutants/multiraft.js';
import { PARALLEL_RAFT_MUTANTS } from '../../src/consensus/mutants/parallel-raft.js';
import { PBFT_MUTANTS } from '../../src/consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../src/consensus/mutants/raft.js';
import type { PatchedMutant } from '../../src/core/contracts/mutant.js';

export const ALL_MUTANTS: readonly PatchedMutant[] = [
  ...RAFT_MUTANTS,
  ...PBFT_MUTANTS,
  ...PARALLEL_RAFT_MUTANTS,
  ...MULTI_RAFT_MUTANTS,
];

/** One patch with the bugs of all these mutants. Undefined without any. */
export function patchWith(...names: readonly string[]): string | undefined {
  const patches = names.map((name) => {
    const mutant = ALL_MUTANTS.find((each) => each.name === name);
    if (mutant === undefined) throw new Error(`there is no mutant ${name}`);
    return mutant.patch.trim();
  });
  return patches.length === 0 ? undefined : patches.join('\n');
}
