/** Bugs that can be switched on in the specification, to test that its invariants catch them. */
export const DEFECTS = {
  'no-merge': { statement: 'a new leader keeps its own log, ignoring the logs of its voters (against §4.3)' },
  'merges-ghosts': {
    statement: 'a new leader also merges the logs of voters that missed the latest merge (against ParallelRaft-CE)',
  },
  'elects-stale-logs': {
    statement: 'a node votes for a candidate that lacks the latest merged log (against ParallelRaft-CE)',
  },
  'serves-before-merge': {
    statement: 'a new leader treats its merged log as committed before a majority has adopted it (against §4.3)',
  },
  'ignores-window': {
    statement: 'a node executes an entry ahead of earlier entries that were not checked for conflicts (against §4.2)',
  },
  'ignores-conflicts': {
    statement: 'a node executes an entry ahead of earlier, conflicting entries (against §4.2)',
  },
} as const;

export type Defect = keyof typeof DEFECTS;
