import type { System } from '../../../core/contracts/system.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { SeenFunction } from '../../../core/ports/functions.js';
import { type CoveredFunction, type FunctionCoverage, hasRun } from '../../../results/store/function-coverage.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { byPackage } from '../../../results/words/describe-gaps.js';
import type { RunEnvironment } from '../../../run/context/environment.js';
import type { RunSummary } from '../run-summary.js';

/** What an adapter needs so that runs reach some of a server's code. */
const ADMINISTRATION = ['changeMembership', 'transferLeadership'] as const;

/** Collects which functions of the nodes' program a run reaches. */
export class FunctionsObserver {
  private seen: Pick<FunctionCoverage, 'functions' | 'limits'> | undefined;
  private showsFunctions = false;

  readonly onFunctions: RunEnvironment['onFunctions'] = (view, firstFaultUs = Number.POSITIVE_INFINITY) => {
    const functions = view.all().flatMap((each) => (each.isListed ? covered(each, firstFaultUs) : []));
    this.showsFunctions = view.names('run').length > 0;
    const limits = [...view.limits];
    if (functions.length + limits.length > 0) this.seen = { functions, limits };
  };

  /** Adds the coverage to what other observers have seen. */
  addTo(observed: Partial<RunSummary>, { durationUs }: RunRecord, system: System | undefined): Partial<RunSummary> {
    if (!this.seen) return observed;
    const lacks = ADMINISTRATION.filter((name) => system?.[name] === undefined);
    const situations = observed.situations && [...observed.situations, ...situationsIn(this.seen.functions)];
    return {
      ...observed,
      ...(situations && { situations }),
      functions: { ...this.seen, durationUs, lacks },
      showsFunctions: this.showsFunctions,
    };
  }
}

/**
 * Roughly how much of each package ran. That tells options, workloads and kinds of fault apart, but not seeds, so a hunt
 * varies the settings that open up more code.
 */
function situationsIn(functions: readonly CoveredFunction[]): string[] {
  return [...byPackage(functions.filter(hasRun))].map(
    ([name, { length }]) => `functions of ${name} ×${2 ** Math.floor(Math.log2(length))}`,
  );
}

function covered(
  { isListed: _, firstNode: __, mayHaveRun, firstUs, ...declared }: SeenFunction,
  firstFaultUs: Micros,
): CoveredFunction {
  if (firstUs === undefined) return { ...declared, reach: mayHaveRun ? 'unsure' : 'never' };
  return { ...declared, reach: firstUs < firstFaultUs ? 'calm' : 'faults', firstUs };
}
