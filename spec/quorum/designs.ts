// The published designs that depart from plain Multi-Paxos, and are safe. No rule may count one of them as a mistake.
import { SpecificationError } from '../specification-error.js';
import type { Defect } from './defects.js';
import type { Quorums } from './rules.js';

export const DESIGNS = {
  'accepts-without-promise': {
    statement: 'Only a request for a promise raises the promise. A node keeps the value of the latest epoch.',
  },
  'flexible-quorums': { statement: 'At most half of the nodes commit, and so more than half must elect.' },
  'broadcast-acceptances': { statement: 'A node tells all others of its acceptance, and each counts for itself.' },
  'promises-in-parts': { statement: 'A promise has one message for each slot, and counts slot by slot.' },
  'commits-in-promises': {
    statement: 'A promise tells of the commits that its sender knows, in place of acceptances.',
  },
  'hand-over': { statement: 'A node that has collected the promises may let another lead the epoch.' },
  recovery: {
    statement:
      'A node has no disk. After a restart it takes no part until all others have sent their state. One node recovers at a time.',
  },
  reconfiguration: {
    statement:
      'Once its slots are chosen, the cluster goes on without n1. n2 leads the next slots without an election.',
  },
} as const;

export type Design = keyof typeof DESIGNS;

/** `terms` is the number of campaigns, and `log` that of the slots in each configuration. */
export interface Size extends Readonly<Record<'nodes' | 'terms' | 'log' | 'restarts', number>> {
  readonly features?: readonly string[];
}

/** The first epoch of the second configuration. Campaigns in the first never get that far. */
export const RECONFIGURED = 100;

/** A model's size, designs and defect. */
export class Variant implements Quorums {
  /** @throws SpecificationError if the designs cannot be safe with so few nodes */
  constructor(
    readonly size: Size,
    readonly defect: Defect | undefined,
  ) {
    const least = this.quorumAmong('commit', this.membersIn(this.has('reconfiguration') ? RECONFIGURED : 1).length);
    if (least < (this.has('recovery') ? 2 : 1))
      throw new SpecificationError(
        `with these features, a commit would rest on ${least} of the nodes; give more nodes`,
      );
  }

  has(design: Design): boolean {
    return this.size.features?.includes(design) === true;
  }

  membersIn(epoch: number): number[] {
    return [...Array(this.size.nodes).keys()].slice(epoch >= RECONFIGURED ? 1 : 0);
  }

  slotsIn(epoch: number): number[] {
    const { log } = this.size;
    return Array.from({ length: log }, (_, at) => at + 1 + (epoch >= RECONFIGURED ? log : 0));
  }

  quorumAmong(kind: 'election' | 'commit', voters: number): number {
    const half = Math.floor(voters / 2);
    if (!this.has('flexible-quorums')) return Math.min(half + 1, voters);
    return kind === 'commit' ? half : voters - half + 1;
  }

  suffice(kind: 'election' | 'commit', epoch: number, some: readonly number[]): boolean {
    const members = this.membersIn(epoch);
    return members.filter((node) => some.includes(node)).length >= this.quorumAmong(kind, members.length);
  }

  appointed(epoch: number): number | undefined {
    return epoch === RECONFIGURED ? 1 : undefined;
  }
}
