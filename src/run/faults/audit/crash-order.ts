import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';

/** The share of the audits after the first in which the leader is a witness. */
const LEADER_SHARE = 0.2;

/**
 * The parts that nodes play in the crash of an audit. The absent ones are down while a bare quorum acknowledges an
 * update. They then return with the witnesses, which are as few of that quorum as they need. So the update survives only
 * if a witness has stored it, and a witness will lead.
 */
export interface CrashRoles {
  readonly absent: readonly NodeId[];
  readonly witnesses: readonly NodeId[];
  /** The rest of the quorum. They return last. */
  readonly others: readonly NodeId[];
}

/** Makes those nodes witnesses that are likely to lose an update, and otherwise lets the followers take turns. */
export class CrashOrder {
  /** The node that has been a witness least recently comes first. */
  private turns: readonly NodeId[];
  private audits = 0;

  constructor(
    nodes: readonly NodeId[],
    private readonly quorum: number,
    private readonly random: Random,
  ) {
    this.turns = random.shuffle(nodes);
  }

  /** @param suspects nodes that have returned with less before */
  next(leader: NodeId | undefined, suspects: readonly NodeId[]): CrashRoles {
    const { turns, quorum } = this;
    const spare = Math.max(0, Math.min(turns.length - quorum, quorum - 1));
    const suspectsFirst = first(turns, (node) => suspects.includes(node));
    // The leader stays, which saves an election.
    const absent = suspectsFirst
      .toReversed()
      .filter((node) => node !== leader)
      .slice(0, spare);
    const takesLeader = this.audits++ > 0 && this.random.chance(LEADER_SHARE);
    const present = first(suspectsFirst, (node) => (node === leader) === takesLeader).filter(
      (node) => !absent.includes(node),
    );
    const witnesses = present.slice(0, quorum - spare);
    this.turns = first(turns, (node) => !witnesses.includes(node));
    return { absent, witnesses, others: present.slice(witnesses.length) };
  }
}

/** The same parts, but the nodes with unsynced writes are the witnesses, as far as there are any. */
export function rolesByUnsyncedWrites(
  { absent, witnesses, others }: CrashRoles,
  hasUnsynced: (node: NodeId) => boolean,
): CrashRoles {
  const present = first([...witnesses, ...others], hasUnsynced);
  return { absent, witnesses: present.slice(0, witnesses.length), others: present.slice(witnesses.length) };
}

function first(nodes: readonly NodeId[], comesFirst: (node: NodeId) => boolean): NodeId[] {
  return [...nodes.filter(comesFirst), ...nodes.filter((node) => !comesFirst(node))];
}
