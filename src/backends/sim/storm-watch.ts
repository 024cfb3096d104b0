import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

const SECOND_US = 1_000_000;

/** Answers in one second that need no cause. A state that is sent in small chunks takes thousands of round trips. */
const FREE_ANSWERS = 50_000;

/**
 * Notices nodes that answer each other's messages with ever more messages. A real network would collapse. The simulator's has
 * no limit, so virtual time would all but stand still, and the run would never get a verdict.
 */
export class StormWatch {
  /** Messages that the nodes have sent in the whole run for a timer, a client or a disk. A paused node answers them all at once. */
  private causes = 0;
  private hasStormed = false;
  private readonly answersPerCause: number;
  private readonly seconds = new Map<NodeId, { fromUs: Micros; answers: number }>();

  constructor(
    private readonly clock: { readonly nowUs: Micros },
    nodes: number,
  ) {
    // In PBFT, one message makes each node send two to all others.
    this.answersPerCause = 2 * nodes;
  }

  /** A node sends a message while it handles no other. */
  cause(): void {
    this.causes++;
  }

  /**
   * A node sends a message while it handles another. Returns false after a storm: the run is invalid, and the network loses all
   * answers, so that it ends without another one.
   *
   * @throws Error if that is part of a storm. It ends the node's process.
   */
  answer(node: NodeId): boolean {
    if (this.hasStormed) return false;
    const { nowUs } = this.clock;
    let second = this.seconds.get(node);
    if (second === undefined || nowUs - second.fromUs >= SECOND_US) {
      second = { fromUs: nowUs, answers: 0 };
      this.seconds.set(node, second);
    }
    second.answers++;
    if (second.answers <= FREE_ANSWERS + this.answersPerCause * this.causes) return true;
    this.hasStormed = true;
    throw new Error(
      `the simulator ended it in a storm of messages: it sent ${second.answers} within a second in answer to others, ` +
        `but timers, clients and disks have caused only ${this.causes} in the whole cluster`,
    );
  }
}
