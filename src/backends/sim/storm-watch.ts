import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

const SECOND_US = 1_000_000;

/**
 * How many answers per second a node may always send, whatever the number of {@link StormWatch.causes}. It is high
 * because sending a snapshot in small chunks takes thousands of round trips.
 */
const FREE_ANSWERS = 50_000;

/**
 * Detects message storms: nodes that answer each other's messages with ever more messages. A real network would
 * collapse. The simulated one has no capacity limit, so virtual time would almost stop and the run would never get a
 * verdict.
 */
export class StormWatch {
  /**
   * How many messages the nodes have sent because of a timer, a client or a disk. Counted over the whole run, because a
   * paused node answers them all at once when it resumes.
   */
  private causes = 0;
  private hasStormed = false;
  private readonly answersPerCause: number;
  private readonly seconds = new Map<NodeId, { fromUs: Micros; answers: number }>();

  constructor(
    private readonly clock: { readonly nowUs: Micros },
    nodes: number,
  ) {
    // Allow as many answers per cause as PBFT needs: there, one message makes each node send two to all others.
    this.answersPerCause = 2 * nodes;
  }

  /** Call when a node sends a message that is not a response to another message. */
  cause(): void {
    this.causes++;
  }

  /**
   * Call when a node sends a message in response to another. Returns false once there has been a storm: the run is then
   * invalid, and the network drops all answers, so that the run ends without a second storm.
   *
   * @throws Error if this message is part of a storm. The error ends the node's process.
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
