import type { Protocol } from '../../core/contracts/protocol.js';
import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { RaftStep } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { Random } from '../../core/kernel/random.js';
import type { Micros } from '../../core/kernel/units.js';
import type { ReplicatedMachine } from '../kv/state-machine.js';
import { createRaft, type RaftContext, type RaftMessage } from '../raft/index.js';

/** This node's replica of one Raft group. */
export class Group<Machine extends ReplicatedMachine = ReplicatedMachine> {
  readonly raft: Protocol<RaftMessage>;
  /** The state after all applied commands. */
  machine!: Machine;
  isLeader = false;
  /** The leader, as far as this replica knows. */
  leader: NodeId | null = null;
  /** When the leader's next heartbeat is due. Undefined on followers. */
  heartbeatUs: Micros | undefined;

  constructor(
    readonly id: GroupId,
    context: Omit<RaftContext, 'restore'>,
    restore: (snapshot: string) => Machine,
  ) {
    this.raft = createRaft({
      ...context,
      restore: (snapshot) => {
        this.machine = restore(snapshot);
        return this.machine;
      },
    });
  }

  /** Tracks the leadership by watching the trace steps of this replica. */
  note(step: RaftStep, self: NodeId): void {
    switch (step.name) {
      case 'BecomeLeader':
        this.isLeader = true;
        this.leader = self;
        break;
      case 'BecomeFollower':
        this.isLeader = false;
        this.leader = step.leader;
        break;
      case 'BecomePreCandidate':
      case 'BecomeCandidate':
        this.isLeader = false;
        this.leader = null;
        break;
      default:
    }
  }
}

/**
 * The random source of a replica, which Raft uses only for election timeouts. The group's preferred node draws from the
 * lower half of the range and the other nodes from the upper half, so that the groups' leaders spread over the nodes.
 */
export class ElectionRandom extends Random {
  private readonly source: Random;

  constructor(
    source: Random,
    private readonly isPreferred: boolean,
  ) {
    super(0);
    this.source = source;
  }

  override int(from: number, to: number): number {
    const middle = Math.floor((from + to) / 2);
    return this.isPreferred ? this.source.int(from, middle) : this.source.int(middle, to);
  }
}
