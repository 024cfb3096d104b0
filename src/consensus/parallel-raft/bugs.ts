/**
 * Switches for known bugs, all off. `src/consensus/mutants/parallel-raft.ts` has the name and the origin of each bug, and
 * the check that should notice it.
 */
export const NO_BUGS = {
  skipsMerge: false,
  keepsGhosts: false,
  electsStaleLogs: false,
  servesBeforeMerge: false,
  ignoresWindow: false,
  ignoresConflicts: false,
  forgetsDropped: false,
  countsUnsyncedVote: false,
};

export type BugName = keyof typeof NO_BUGS;
export type Bugs = Readonly<Record<BugName, boolean>>;
