import { repeated, type Steps } from 'assay/plugin';

/** One round, from the start of the run to its end. */
export const WHOLE_RUN_ROUND = { lastsMs: [10_000, 30_000], pausesMs: [1, 20] } as const;

/** One round, so long that the other nodes must serve without the victims. */
export const LONG_ROUND = { lastsMs: [5000, 9000], pausesMs: [200, 3000], rounds: 1, isWaitedOut: true } as const;

/** Plays ordered steps a second time if they have a run to themselves, which would otherwise be very short. */
export function twiceInARun(steps: Steps): Steps {
  return repeated(2, steps).map((step, index) => (index < steps.length ? step : { ...step, isSpare: true }));
}
