import type { Workload } from '../../../core/contracts/workload.js';
import type { Random } from '../../../core/kernel/random.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { drawNemesis } from './directed-nemesis.js';
import { aimable, allMeeting, classicSequences, onLostLeader } from './fault-meetings.js';
import { withoutSuccessor } from './without-leader.js';

/** Sequences per run. They share one cluster, because starting a cluster takes as long as a sequence. */
const SEQUENCES = 4;

/** How many kinds of fault a drawn sequence combines. */
const MEETING = 3;

/** Draws the nemeses of a hunt's run: a sample of the sequences that a certification plays. */
export function drawSequences(
  random: Random,
  servers: { readonly tempo: number; readonly kinds: readonly FaultKind[]; readonly hasNoSuccessor: boolean },
  catalogue: Catalogue,
): RunOptions['nemeses'] {
  const kinds = aimable(servers.kinds, catalogue);
  const meeting = allMeeting(aimable(random.shuffle(kinds).slice(0, MEETING), catalogue));
  const others = random.shuffle([...classicSequences(kinds), ...onLostLeader(kinds)]);
  return [...others.slice(0, SEQUENCES - 1), meeting]
    .flatMap((sequence) => (servers.hasNoSuccessor ? withoutSuccessor(sequence) : sequence))
    .map((step) => drawNemesis(step, random, servers))
    .map(({ name, options }) => ({ name, options }));
}

/**
 * Whether all operations of the workload are transactions. Transaction anomalies need nearly simultaneous commits, and
 * so a high rate.
 */
export function hasOnlyTransactions({ needs }: Workload): boolean {
  return needs.every((f) => f === 'txn');
}

/**
 * Whether the workload can run at the highest rate. The checkers of other workloads may fail to decide such long
 * histories.
 */
export function takesHighestRate(workload: Workload): boolean {
  return workload.name === RUN_DEFAULTS.workload || hasOnlyTransactions(workload);
}
