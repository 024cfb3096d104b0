import type { Abilities, System } from '../../../core/contracts/system.js';
import { type BackendTraits, runsServers } from '../../../core/contracts/traits.js';
import type { Workload } from '../../../core/contracts/workload.js';
import { type Catalogue, traitsOf } from '../../../run/catalogue/catalogue.js';
import type { CertifyOptions } from './options.js';

/** What a certification tests on one of its backends. */
export interface SystemOnBackend {
  readonly options: CertifyOptions;
  readonly system: System;
  /** Parsed, and with their defaults. */
  readonly systemOptions: Record<string, unknown>;
  readonly catalogue: Catalogue;
  readonly nodes: number;
  readonly mostFaulty: number | undefined;
  /** The workload that the user chose for all runs, if any. */
  readonly chosen: Workload | undefined;
  /** The main workload comes first. */
  readonly workloads: readonly Workload[];
  readonly backend: string;
  readonly traits: BackendTraits;
  /** The faults to inject. */
  readonly abilities: Abilities;
}

/**
 * Whether the simulator takes over from the servers the other workloads and the run with the most restarts. It does in a
 * quick certification that has both.
 */
export function sharesWithSimulator({ options, system, catalogue, nodes, chosen }: SystemOnBackend): boolean {
  const traits = options.backends.map((name) => traitsOf(name, catalogue));
  const hasBoth = traits.some(({ virtualTime }) => virtualTime) && traits.some(runsServers);
  const hasSuccessor = nodes > 2 && !system.lacksStatus && !(chosen?.leaderless ?? system.leaderless);
  return options.profile === 'quick' && hasBoth && hasSuccessor;
}
