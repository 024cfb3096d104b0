import { isConcurrentRealTime, traitsByName } from '../../../core/contracts/traits.js';
import { PROFILES } from '../../../results/store/campaign-record.js';

export { PROFILES };
export type ProfileName = (typeof PROFILES)[number];

/** How many runs a profile makes on one kind of backend, and how long they are. */
interface Effort {
  /** On servers, the least length of a run whose nemeses inject faults in random rounds. */
  readonly timeLimitMs: number;
  /** Seeds for each combination of a workload and nemeses. */
  readonly seeds: number;
  /** Whether every workload gets the runs of the main one. Those in the user's folder always do. */
  readonly everyWorkload: boolean;
}

/** `variedRuns` are short runs with drawn options, clients and faults. */
type Efforts = Record<'virtual' | 'waiting', Effort & { readonly variedRuns: number }> & { readonly servers: Effort };

/**
 * The effort of each profile in the simulator (`virtual`), with child processes (`waiting`) and on servers. The first two
 * afford many runs: a virtual second costs little CPU time, and runs that mostly wait can overlap.
 */
export const EFFORTS: Readonly<Record<ProfileName, Efforts>> = {
  quick: {
    virtual: { timeLimitMs: 60_000, seeds: 1, everyWorkload: true, variedRuns: 100 },
    waiting: { timeLimitMs: 30_000, seeds: 1, everyWorkload: false, variedRuns: 8 },
    servers: { timeLimitMs: 30_000, seeds: 1, everyWorkload: false },
  },
  standard: {
    virtual: { timeLimitMs: 60_000, seeds: 5, everyWorkload: true, variedRuns: 600 },
    waiting: { timeLimitMs: 60_000, seeds: 3, everyWorkload: false, variedRuns: 60 },
    servers: { timeLimitMs: 60_000, seeds: 1, everyWorkload: false },
  },
  thorough: {
    virtual: { timeLimitMs: 120_000, seeds: 50, everyWorkload: true, variedRuns: 3000 },
    waiting: { timeLimitMs: 120_000, seeds: 10, everyWorkload: true, variedRuns: 400 },
    servers: { timeLimitMs: 120_000, seeds: 2, everyWorkload: true },
  },
};

/** The evidence that each profile needs of a server in the simulator, beside each standard scenario that the server allows. */
export const REQUIRED_EVIDENCE: Readonly<
  Record<ProfileName, Record<'episodes' | 'faultsOfEachKind' | 'episodesOfEachWorkload', number>>
> = {
  quick: { episodes: 60, faultsOfEachKind: 1, episodesOfEachWorkload: 1 },
  standard: { episodes: 500, faultsOfEachKind: 5, episodesOfEachWorkload: 4 },
  thorough: { episodes: 3000, faultsOfEachKind: 20, episodesOfEachWorkload: 8 },
};

/** The backend that makes the varied runs: the simulator, or else one whose runs mostly wait. Undefined if there is neither. */
export function backendForVariedRuns(backends: readonly string[]): string | undefined {
  return (
    backends.find((name) => traitsByName(name).replayable) ??
    backends.find((name) => isConcurrentRealTime(traitsByName(name)))
  );
}

/** Number of varied runs, unless the user gives one. */
export function variedRunCountOf(profile: ProfileName, backends: readonly string[]): number {
  const backend = backendForVariedRuns(backends);
  const isWaiting = backend !== undefined && isConcurrentRealTime(traitsByName(backend));
  return EFFORTS[profile][isWaiting ? 'waiting' : 'virtual'].variedRuns;
}
