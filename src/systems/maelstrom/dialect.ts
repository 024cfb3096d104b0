import type { NodeId, Operation, Outcome, Random, Workload, z } from 'assay/plugin';
import type { Body } from './message.js';

/**
 * The result of a request. An error is `fail` or `info` as the protocol defines, and carries its `code` if the node
 * sent one. A timeout is `info`. A malformed answer is `info` too, and also makes the run invalid.
 */
export type RequestResult<Fields> =
  | { readonly type: 'ok'; readonly fields: Fields }
  | { readonly type: 'fail' | 'info'; readonly error: string; readonly code?: number };

/** One client's connection to its node during one operation. */
export interface NodeConnection {
  /**
   * Sends a request and waits for its answer. It never retries.
   *
   * @param fields what the answer has besides `type`, `msg_id` and `in_reply_to`. Use `z.strictObject`.
   */
  ask<Fields>(request: Body & { readonly type: string }, fields: z.ZodType<Fields>): Promise<RequestResult<Fields>>;
}

/** Performs one operation through one or more requests. */
export type OperationHandler = (operation: Operation, conversation: NodeConnection) => Promise<Outcome>;

/** One of Maelstrom's workloads: the operations and checkers, and the messages that the operations become. */
export interface MaelstromWorkload {
  /** Named like the workload in Maelstrom. */
  readonly workload: Workload;
  /** Called once for each client, which may keep state between its operations. */
  client(context: { readonly node: NodeId; readonly random: Random }): OperationHandler;
}
