import type { Workload } from '../../../core/contracts/workload.js';
import type { Random } from '../../../core/kernel/random.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { drawNemesis } from './directed-nemesis.js';
import { aimable, allMeeting, classicSequences, onLostLeader } from './fault-meetings.js';
import { withoutSuccessor } from './without-leader.js';

/** One cluster serves several sequences, because its start takes as long as one of them. */
const SEQUENCES = 4;

/** Kinds of fault that meet in a drawn sequence. */
const MEETING = 3;

/** The nemeses of a hunt's run: some of the sequences of which a certification plays all. */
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

/** Whether all its operations are transactions. Their anomalies need commits at almost the same time. */
export function hasOnlyTransactions({ needs }: Workload): boolean {
  return needs.every((f) => f === 'txn');
}

/** The checkers of other workloads may not decide such long histories. */
export function takesHighestRate(workload: Workload): boolean {
  return workload.name === RUN_DEFAULTS.workload || hasOnlyTransactions(workload);
}
