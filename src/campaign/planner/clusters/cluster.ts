import { differsAtAll } from '../../../core/kernel/program-hash.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { PreviewRun, Strategy } from '../../loop/strategy.js';
import type { RunOverlap } from '../run-overlap.js';
import type { HuntContext, Plan, Source } from '../source.js';

/** How many runs of a kind of cluster overlap, and how its pace is measured. Each kind answers in a file of this folder. */
export interface HuntedCluster {
  readonly overlap: RunOverlap;
  readonly strategy?: Pick<Strategy, 'runsPerTurn' | 'measuredMs'>;
  /** Only if runs have episodes: the number of the run that measures the cluster. */
  readonly measuring?: number;
  /** Proposes the runs that measure the cluster, and learns its pace. */
  readonly pace?: ((record: CampaignRecord) => Source) | undefined;
  /** Fits a run to the cluster and the budget. */
  readonly fitted?: ((plan: Plan) => Plan) | undefined;
  /** Whether the run with this number must wait for {@link measure}. */
  awaitsPace?(number: number): boolean;
  /** Measures the pace, unless an earlier run has by now. Returns false if that was interrupted. */
  measure?(peek: PreviewRun): Promise<boolean>;
}

/** Scales all further runs to this timing, if there is one. The figures that the user gave override it. */
export function scaleRunsToTiming({ state, drawer, options }: HuntContext, timing: Calibration | undefined): void {
  state.timing = timing && drawer.target.adapt(timing, options.calibration);
}

/** Records the hash of the guests' program. Returns whether a resumed hunt has tested another one so far. */
export function recordProgramHash({ state }: HuntContext, programHash: string | undefined): boolean {
  const hasChanged = differsAtAll(state.programHash, programHash);
  if (hasChanged) {
    state.changedAfter = state.lastRun;
    // Which functions ran in the old program says nothing of this one.
    delete state.changed;
  }
  state.programHash = programHash ?? state.programHash;
  return hasChanged;
}
