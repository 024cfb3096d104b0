import type { NodeId } from 'assay/plugin';

/** The body of a message. Between nodes it may have any fields. */
export interface Body {
  readonly type?: unknown;
  readonly msg_id?: unknown;
  readonly in_reply_to?: unknown;
  readonly [field: string]: unknown;
}

/** One line of Maelstrom's protocol. `src` and `dest` name nodes, clients or services. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** A message with what the harness knows about it. */
export interface TrackedMessage extends Message {
  /** Its sequence number in the run. A duplicate keeps the original's. */
  readonly id: number;
  /** The node, twin, client or service that wrote it. A node that forwards a request may put the client's name into `src`. */
  readonly writer: NodeId;
}
