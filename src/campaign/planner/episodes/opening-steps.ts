/** The run that measures the pace, the one with the standard scenarios that need the pace, or one of the runs with twins. */
type OpeningStep = 'first' | 'scenarios' | number;

const USUAL: readonly OpeningStep[] = ['first', 'scenarios'];

/** A costly server may get only a few runs. Twins need no measured pace, so they come first. */
const WITH_TWINS: readonly OpeningStep[] = [0, 'first', 1, 'scenarios', 2, 3];

/** The first runs of a server. */
export interface Opening {
  readonly steps: readonly OpeningStep[];
  /** The number of the run that measures the pace. */
  readonly measuring: number;
}

export function openingOf(hasTwins: boolean): Opening {
  const steps = hasTwins ? WITH_TWINS : USUAL;
  return { steps, measuring: steps.indexOf('first') + 1 };
}
