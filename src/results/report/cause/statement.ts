import type { QuorumFacts } from '../../../core/contracts/quorum-facts.js';
import type { QuorumWords } from '../../../core/contracts/quorum-properties.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/** What a node has shown of itself, in a message or in a step of its trace. The pictures of a cause have no other source. */
export interface Statement {
  /** The line of its file, or the message's number in it. */
  readonly id: number;
  readonly from: NodeId;
  /** Absent for a step. */
  readonly to?: NodeId;
  readonly sentUs: Micros;
  deliveredUs?: Micros | undefined;
  /** The line of its arrival. */
  deliveryId?: number | undefined;
  /** The message's type, or what the step does. */
  readonly type: string;
  /** The fields that matter. */
  readonly label: string;
  /** In Raft, `entries` also gives the terms of the entries that a message carries or names. */
  readonly facts: QuorumFacts<number>;
  /** A pre-vote, which binds nobody. */
  readonly isTentative?: boolean | undefined;
  readonly isStart?: boolean;
}

export interface Statements {
  readonly words: QuorumWords;
  /** Whether entries keep the epoch in which they were made, and slots are consecutive. */
  readonly isRaft: boolean;
  /** In the order of time. */
  readonly all: readonly Statement[];
  /** From this time on, none is missing. */
  readonly sinceUs: Micros;
}

/** The last slot that a proposal carries or follows. */
export function lastSlotOf({ proposed }: QuorumFacts<number>): number | undefined {
  return proposed?.slot === undefined ? undefined : proposed.slot + proposed.values.length - 1;
}
