import { type ClientContext, type Requests, z } from 'assay/plugin';
import { runMaintenance } from './maintenance.js';

export const DEFRAGMENT_OPTION = z
  .enum(['never', 'sometimes', 'often'])
  .default('never')
  .describe(
    'how often a random member is defragmented during the workload: never, sometimes (every 3 s) or often (every 300 ms); prefer the nemesis maintenance, whose actions appear in stories',
  );

export type DefragmentFrequency = z.output<typeof DEFRAGMENT_OPTION>;

const PAUSE_US = { sometimes: 3_000_000, often: 300_000 } as const;

/** When each cluster is next due. Its clients share one `Requests`. */
const dueUs = new WeakMap<Requests, number>();

/** Asks a member to rewrite its database file, as an operator does. Nobody waits for it, and no client may notice it. */
export function defragmentIfDue(
  { requests, nodes, clock, random }: ClientContext<unknown>,
  defragments: DefragmentFrequency = 'never',
): void {
  if (defragments === 'never' || clock.nowUs() < (dueUs.get(requests) ?? 0)) return;
  dueUs.set(requests, clock.nowUs() + PAUSE_US[defragments]);
  void runMaintenance(requests, random.pick(nodes), 'defragment');
}
