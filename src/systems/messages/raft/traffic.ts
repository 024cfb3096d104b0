import type { Link, Micros, NodeId, PartialMessage, PartialStep } from 'assay/plugin';
import type { KnownVoters } from '../../../core/contracts/member-changes.js';
import type { TrackedMessage } from '../../maelstrom/message.js';

/** A message that a node has written, with what Assay knew at that moment. */
export interface Written {
  readonly kind: 'written';
  readonly timeUs: Micros;
  readonly link: Link;
  /** The message in the node's own words, or else as its decoder has translated it. */
  readonly envelope?: TrackedMessage | undefined;
  readonly raft?: PartialMessage | undefined;
  /** What its decoder has said of it. */
  readonly group?: string | undefined;
  readonly voters?: number | undefined;
  /** The port of its connection. */
  readonly port?: number;
  /** For an answer: its request, or at least an earlier request on its connection. */
  request?: Written | undefined;
  /** Whether the process that wrote it has been replaced. The message then says nothing about the new one. */
  readonly isFormer?: boolean;
  /** How many syncs the writer had completed. */
  readonly syncs?: number | undefined;
  readonly members?: KnownVoters | undefined;
  /** What each reading has made of it, by the reading's number. */
  readonly readings: ({ readonly group: string | undefined; readonly message: PartialMessage } | undefined)[];
}

/** What happens between the nodes. It does not depend on how the messages are read, so it can be read again. */
export type Traffic =
  | Written
  | {
      readonly kind: 'delivered';
      readonly timeUs: Micros;
      readonly written: Written;
      readonly syncs?: number | undefined;
    }
  | { readonly kind: 'started'; readonly timeUs: Micros; readonly node: NodeId; readonly mayHaveForgotten: boolean }
  /** A step that a message implies, beyond Raft's own fields. */
  | { readonly kind: 'step'; readonly timeUs: Micros; readonly node: NodeId; readonly step: PartialStep }
  /** Bytes on a port that is not read. */
  | { readonly kind: 'unread'; readonly link: Link; readonly port: number };
