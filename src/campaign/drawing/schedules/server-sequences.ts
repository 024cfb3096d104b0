import type { Random } from '../../../core/kernel/random.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { withoutSuccessor } from '../without-leader.js';
import type { DirectedSchedule } from './notation.js';
import { aimable, allMeeting, classicSequences, onLostLeader } from './sequences.js';

/** Sequences per run. They share one cluster, because starting a cluster takes as long as a sequence. */
const SEQUENCES = 4;

/** How many kinds of fault the last sequence combines. */
const MEETING = 3;

export interface Servers {
  readonly kinds: readonly FaultKind[];
  readonly hasNoSuccessor: boolean;
}

/** A sample of the sequences that a certification plays: once at the usual rate, and once at the highest. */
export function someSequences(servers: Servers, catalogue: Catalogue, random: Random): DirectedSchedule[] {
  const kinds = aimable(servers.kinds, catalogue);
  const meeting = allMeeting(aimable(random.shuffle(kinds).slice(0, MEETING), catalogue));
  const others = random.shuffle([...classicSequences(kinds), ...onLostLeader(kinds)]);
  const steps = [...others.slice(0, SEQUENCES - 1), meeting].flatMap((sequence) =>
    servers.hasNoSuccessor ? withoutSuccessor(sequence) : sequence,
  );
  // The run needs no time for rounds: it lasts until its sequences have ended.
  const usual = steps.map((step) => ({ ...step, rounds: 0 }));
  return [usual, usual.map((step) => ({ ...step, isBusy: true }))];
}
