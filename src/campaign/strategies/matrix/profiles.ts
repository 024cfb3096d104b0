import { PROFILES } from '../../../store/campaign-record.js';

export { PROFILES };
export type ProfileName = (typeof PROFILES)[number];

/** How many runs a profile makes on one kind of backend, and how long they are. */
export interface Effort {
  readonly timeLimitMs: number;
  /** Seeds for each combination of a workload and nemeses. */
  readonly seeds: number;
  /** `each and all`: runs without faults, with each nemesis alone, and with all together. `halves`: half of them at a time. */
  readonly nemeses: 'each and all' | 'halves';
  /** `first`: `register` or else the first by name, and those of the user's folder. */
  readonly workloads: 'all' | 'first';
}

/** A virtual second costs little computing time, a real one costs a second: hence two efforts for each profile. */
export const EFFORTS: Readonly<Record<ProfileName, { readonly virtual: Effort; readonly real: Effort }>> = {
  quick: {
    virtual: { timeLimitMs: 60_000, seeds: 1, nemeses: 'each and all', workloads: 'all' },
    real: { timeLimitMs: 30_000, seeds: 2, nemeses: 'halves', workloads: 'first' },
  },
  standard: {
    virtual: { timeLimitMs: 60_000, seeds: 5, nemeses: 'each and all', workloads: 'all' },
    real: { timeLimitMs: 60_000, seeds: 1, nemeses: 'each and all', workloads: 'first' },
  },
  thorough: {
    virtual: { timeLimitMs: 120_000, seeds: 50, nemeses: 'each and all', workloads: 'all' },
    real: { timeLimitMs: 120_000, seeds: 2, nemeses: 'each and all', workloads: 'all' },
  },
};

/** Number of short simulated runs with drawn options, clients and faults. */
export const VARIED_RUNS: Readonly<Record<ProfileName, number>> = { quick: 100, standard: 600, thorough: 3000 };
