import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { IndexSet } from './index-set.js';

/** A leader's view of one follower. */
export class Follower {
  /** Whether the follower has adopted the leader's merged log. */
  merged = false;
  /** Entries that the follower durably has, once it is `merged`. */
  readonly held = new IndexSet();
  /** Index up to which the follower has executed everything. Undefined until the follower has reported it. */
  executedTo: number | undefined;
  /** When each entry was last sent, if the follower has not reported it yet. */
  readonly sentAtUs = new Map<number, Micros>();
  /** When the whole log was last sent. */
  logSentAtUs: Micros = Number.NEGATIVE_INFINITY;
  /** Whether a message was sent since the last heartbeat. */
  isInformed = false;
  /** The newest read round that the follower has echoed, which confirms the leadership for the reads of that round. */
  echoedRound = 0;

  constructor(
    readonly id: NodeId,
    public lastContactUs: Micros,
  ) {}
}
