import type { z } from 'zod';
import type { Workload } from '../../../core/contracts/workload.js';

/** What clients keep open across operations. */
export type Lasting = 'watch' | 'lease';

/** What the option gives the life of, by its `.meta({ lifeOf })`. */
export function lifeOf(option: z.ZodType): Lasting | undefined {
  const of = option.meta()?.lifeOf;
  return of === 'watch' || of === 'lease' ? of : undefined;
}

/** What the workload's clients keep open. */
export function lastingIn({ options }: Workload): Lasting[] {
  return Object.values(options.shape).flatMap((option) => lifeOf(option) ?? []);
}

/** Whether the workload has watches or leases. */
export function isLasting(workload: Workload): boolean {
  return lastingIn(workload).length > 0;
}
