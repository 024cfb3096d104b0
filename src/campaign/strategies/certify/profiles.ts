import { isConcurrentRealTime, traitsByName } from '../../../core/contracts/traits.js';
import { PROFILES } from '../../../results/store/campaign-record.js';

export { PROFILES };
export type ProfileName = (typeof PROFILES)[number];

/** How many runs a profile makes on one kind of backend, and how long they are. */
export interface ProfileEffort {
  readonly timeLimitMs: number;
  /** Seeds for each combination of a workload and nemeses. */
  readonly seeds: number;
  /** `first` means `register` (or else the first workload by name), plus the workloads in the user's folder. */
  readonly workloads: 'all' | 'first';
}

/**
 * The effort of each profile in the simulator (`virtual`) and with child processes (`waiting`). Both afford many runs:
 * a virtual second costs little CPU time, and real-time runs can overlap.
 */
export const EFFORTS: Readonly<Record<ProfileName, Readonly<Record<'virtual' | 'waiting', ProfileEffort>>>> = {
  quick: {
    virtual: { timeLimitMs: 60_000, seeds: 1, workloads: 'all' },
    waiting: { timeLimitMs: 30_000, seeds: 1, workloads: 'first' },
  },
  standard: {
    virtual: { timeLimitMs: 60_000, seeds: 5, workloads: 'all' },
    waiting: { timeLimitMs: 60_000, seeds: 3, workloads: 'first' },
  },
  thorough: {
    virtual: { timeLimitMs: 120_000, seeds: 50, workloads: 'all' },
    waiting: { timeLimitMs: 120_000, seeds: 10, workloads: 'all' },
  },
};

/** Which runs a profile makes on servers, in addition to the scripted scenarios. */
interface ServerEffort {
  /** The minimum duration of a run whose nemeses inject faults in random rounds. */
  readonly timeLimitMs: number;
  readonly seeds: number;
  /** Whether there is a run with each nemesis alone, and one with all. */
  readonly eachNemesis: boolean;
  /** Whether every workload gets the same runs as the main one. */
  readonly everyWorkload: boolean;
}

export const SERVER_EFFORTS: Readonly<Record<ProfileName, ServerEffort>> = {
  quick: { timeLimitMs: 30_000, seeds: 1, eachNemesis: false, everyWorkload: false },
  standard: { timeLimitMs: 60_000, seeds: 1, eachNemesis: true, everyWorkload: false },
  thorough: { timeLimitMs: 120_000, seeds: 2, eachNemesis: true, everyWorkload: true },
};

/** The evidence that each profile needs of a server in the simulator, beside each standard scenario that the server allows. */
export const REQUIRED_EVIDENCE: Readonly<
  Record<ProfileName, Record<'episodes' | 'faultsOfEachKind' | 'episodesOfEachWorkload', number>>
> = {
  quick: { episodes: 60, faultsOfEachKind: 1, episodesOfEachWorkload: 1 },
  standard: { episodes: 500, faultsOfEachKind: 5, episodesOfEachWorkload: 4 },
  thorough: { episodes: 3000, faultsOfEachKind: 20, episodesOfEachWorkload: 8 },
};

/** Number of short simulated runs with drawn options, clients and faults. */
export const VARIED_RUN_COUNTS: Readonly<Record<ProfileName, number>> = { quick: 100, standard: 600, thorough: 3000 };

/** Number of varied runs if they run in real time. */
const VARIED_WAITING_RUNS: Readonly<Record<ProfileName, number>> = { quick: 8, standard: 60, thorough: 400 };

/** The backend that makes the varied runs: the simulator, or else one whose runs mostly wait. Undefined if there is neither. */
export function backendForVariedRuns(backends: readonly string[]): string | undefined {
  return (
    backends.find((name) => traitsByName(name).replayable) ??
    backends.find((name) => isConcurrentRealTime(traitsByName(name)))
  );
}

/** Number of varied runs, unless the user gives one. */
export function variedRunCountOf({
  profile,
  backends,
}: {
  readonly profile: ProfileName;
  readonly backends: readonly string[];
}): number {
  const backend = backendForVariedRuns(backends);
  return (
    backend !== undefined && isConcurrentRealTime(traitsByName(backend)) ? VARIED_WAITING_RUNS : VARIED_RUN_COUNTS
  )[profile];
}
