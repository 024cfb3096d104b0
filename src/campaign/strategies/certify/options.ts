import type { Calibration } from '../../../results/store/calibration.js';
import type { LoadOption, UnavailableBackend } from '../../../results/store/campaign-record.js';
import type { ChosenWorkload } from '../../../results/store/strategy-states.js';
import type { ProfileName } from './profiles.js';

export interface CertifyOptions {
  readonly system: string;
  readonly systemOptions: Readonly<Record<string, unknown>>;
  readonly profile: ProfileName;
  /** Backends to run on, in this order. Each must be usable on this machine. */
  readonly backends: readonly string[];
  /** The backends that would have been among them, if this machine had them. */
  readonly unavailable?: readonly UnavailableBackend[];
  readonly seed: number;
  /** Nodes of each cluster; if undefined, the system's default. */
  readonly nodes?: number | undefined;
  /** The workload of all runs. Default: those of the profile that the system can run. */
  readonly onlyWorkload?: ChosenWorkload | undefined;
  readonly concurrency: number;
  readonly rate: number;
  readonly operationTimeoutMs: number;
  readonly recoveryMs: number;
  readonly checkBudgetMs: number;
  /**
   * Names of the workloads and nemeses to use from the user's folder; `[]` for none. Default: all. Plugins created
   * programmatically are always used.
   */
  readonly plugins?: readonly string[] | undefined;
  /** Number of short runs with drawn options, clients and faults. Default: the profile's. */
  readonly variedRuns?: number | undefined;
  /**
   * The load options above that the user left at their defaults. Varied runs draw their own values for these, and runs
   * on servers derive them from the calibration. Default: none.
   */
  readonly drawnLoad?: readonly LoadOption[] | undefined;
  /** Figures of a server that override the measured ones. */
  readonly calibration?: Calibration | undefined;
  /** Default: the adapter's, or in Docker derived from the calibration. */
  readonly startTimeoutMs?: number | undefined;
  /** For runs on servers in real time. */
  readonly nodeClients?: number | undefined;
}
