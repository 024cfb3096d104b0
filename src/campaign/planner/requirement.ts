import type { Scenario } from '../../core/contracts/scenario.js';
import type { Calibration } from '../../results/store/calibration.js';
import type { CampaignRun } from '../../results/store/campaign-record.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ConformanceCase } from '../../scenarios/conformance/index.js';
import type { RunDrawer } from '../drawing/draw-run.js';
import type { RunRequest } from '../runs/run-request.js';
import type { Suite } from './suite.js';

/** A run that a certification cannot do without, whatever its search finds. */
export type Requirement =
  // The figures of real servers, measured in a run `like` the certification's others.
  | { readonly kind: 'pace'; readonly like: RunOptions }
  // `after` is a try of the same run that tested too little, and `repetitions` came before that try.
  | { readonly kind: 'run'; readonly run: RequiredRun; readonly after?: CampaignRun; readonly repetitions?: number }
  // A stored run again, with the same seed and faults.
  | { readonly kind: 'stored-run'; readonly run: CampaignRun }
  // Cases of the conformance suite.
  | {
      readonly kind: 'cases';
      readonly suite: Suite;
      readonly batch: readonly ConformanceCase[];
      readonly title: string;
      readonly seed: number;
    }
  // A user's scenario. The `drawer` has the user's plugins, and `unmeasured` suits a cluster of unknown pace.
  | {
      readonly kind: 'scenario';
      readonly scenario: Scenario;
      readonly drawer: RunDrawer;
      readonly seed: number;
      readonly unmeasured: RunOptions;
    };

/** A run whose workload and faults a profile fixes. */
export interface RequiredRun extends RunRequest {
  readonly keeps: 'always';
  /** Index among the runs that differ by their seeds alone. */
  readonly repetition: number;
  /**
   * Only for runs on servers, whose `options` are not yet calibrated. `label` names the run's faults, and `optionsFor`
   * returns the options for a given calibration.
   */
  readonly paced?: { readonly label: string; optionsFor(calibration: Calibration): RunOptions };
}

/** The run, scaled to this calibration if it is one on servers. */
export function atPace(run: RequiredRun, calibration: Calibration = {}): RequiredRun {
  return run.paced ? { ...run, options: run.paced.optionsFor(calibration) } : run;
}
