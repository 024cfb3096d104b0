import type { Lasting } from '../catalogue/combined/lasting.js';

export interface Addition {
  /** Each workload that keeps these open gets the operations. Default: the run's workloads take turns. */
  readonly of?: Lasting;
  readonly perSecond: number;
  /** Bounds the episode's cost. */
  readonly most: number;
}

/** The loads that add operations. */
export const ADDITIONS = {
  // Several updates are in flight as soon as messages are late.
  busy: { perSecond: 150, most: 300 },
  watches: { of: 'watch', perSecond: 150, most: 300 },
  // Clients must renew their leases through the whole of a long fault.
  leases: { of: 'lease', perSecond: 20, most: 600 },
} as const satisfies Record<string, Addition>;

export type LoadAddition = keyof typeof ADDITIONS;

export function isAddition(load: string): load is LoadAddition {
  return Object.hasOwn(ADDITIONS, load);
}
