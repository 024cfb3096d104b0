import type { CheckResult, Micros, NodeId } from 'assay/plugin';
import type { TrackedMessage } from './message.js';

/**
 * Watches the messages of a run. It sees each node's output in the order written, and its input in the order in which
 * the node can read it. It cannot see when the node actually reads, so a node may write a message before it has handled
 * an earlier delivery.
 */
export interface Observer {
  /** A process of the node has started. */
  started?(timeUs: Micros, node: NodeId): void;
  /** The node's process has ended. It may not have read all that was delivered. */
  ended?(timeUs: Micros, node: NodeId): void;
  /** A node, a client or a service wrote the message. */
  sent?(timeUs: Micros, message: TrackedMessage): void;
  /**
   * The message reached `dest`. Under faults, a message may arrive several times or never.
   *
   * @param reader `dest`, or its twin. Default: `dest`.
   */
  delivered?(timeUs: Micros, message: TrackedMessage, reader?: string): void;
  /** A node wrote a line with `"kind": "trace"`, which is a step of its own trace, not a message. */
  traced?(timeUs: Micros, node: NodeId, step: Readonly<Record<string, unknown>>): void;
  /** Called once, after the last message. Undefined if there is nothing to say. */
  conclude?(): CheckResult | undefined;
}
