/**
 * Switches for known bugs, all off. Each is read at the place in the core where the real defect was.
 * `src/consensus/mutants/multiraft.ts` has the name and the origin of each bug.
 */
export const NO_BUGS = {
  servesReleasedRanges: false,
  ignoresMapVersion: false,
  takesEarlierRelease: false,
  takesTwice: false,
  ignoresMovedSessions: false,
  finishesBeforeTaken: false,
  quiescesForEver: false,
};

export type BugName = keyof typeof NO_BUGS;
export type Bugs = Readonly<Record<BugName, boolean>>;
