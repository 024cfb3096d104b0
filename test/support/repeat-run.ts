import { traitsByName } from '../../src/core/contracts/traits.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { unknownReasonOf } from '../../src/results/verdict/unknown-reason.js';
import { mayRepeat } from '../../src/results/verdict/unknowns.js';

const MOST_RUNS = 4;

type Run = (seed: number) => Promise<RunRecord>;

/** Whether a campaign would repeat this run. It would not if the run is unknown for a reason that may be a bug. */
export function wasUnlucky(record: RunRecord): boolean {
  return mayRepeat(unknownReasonOf(record), traitsByName(record.options.backend));
}

/** Repeats a run with the next seed as long as a campaign would, and returns the last one. */
export function repeatIfUnlucky(run: Run): Promise<RunRecord> {
  return runWhile(run, wasUnlucky);
}

/**
 * Tries seeds until a run shows a rare event, and returns the last run. It also ends at a run that is unknown for a reason
 * that may be a bug. Only for nightly tests: in real time, no seed guarantees the event.
 */
export function searchFor(shows: (record: RunRecord) => boolean, run: Run): Promise<RunRecord> {
  return runWhile(run, (record) => !shows(record) && (record.verdict !== 'unknown' || wasUnlucky(record)));
}

async function runWhile(run: Run, goesOn: (record: RunRecord) => boolean): Promise<RunRecord> {
  for (let seed = 1; ; seed++) {
    const record = await run(seed);
    if (seed === MOST_RUNS || !goesOn(record)) return record;
    console.warn(`repeated after seed ${seed}, which was ${record.verdict}: ${record.narrative[0]}`);
  }
}
