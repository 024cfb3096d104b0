import type { Link, Micros, NodeId, PartialMessage } from 'assay/plugin';
import type { KnownVoters } from '../../../core/contracts/member-changes.js';
import type { NodeFacts } from '../../../core/contracts/message-log.js';
import type { NamedMessage } from '../../../core/contracts/peer-messages.js';
import type { RaftMessage } from '../../../core/history/raft/facts.js';

/** A message in its node's own words. */
export interface Named {
  readonly link: Link;
  /** Its number among all messages. A duplicate keeps the original's. */
  readonly number: number;
  readonly body: NamedMessage['body'];
  /** What an answer may call it, and what it calls its request. A node may give anything. */
  readonly asks?: unknown;
  readonly answers?: unknown;
}

/** A message that a node has written, with what Assay knew at that moment. */
export interface Written extends Omit<Named, 'body'> {
  readonly kind: 'written';
  readonly timeUs: Micros;
  /** The message in the node's own words, or else as its decoder has translated it. */
  readonly body?: Named['body'] | undefined;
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
  readonly readings: (Translated | undefined)[];
}

export interface Translated {
  /** For the guesses, and to match answers with it. */
  readonly fields: PartialMessage;
  /** The message in the log. Its `instance` is its group. */
  readonly logged: RaftMessage;
}

export function isNamed(written: Written): written is Written & Named {
  return written.body !== undefined;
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
  /** What a message implies beyond Raft's own fields. */
  | { readonly kind: 'noted'; readonly timeUs: Micros; readonly node: NodeId; readonly facts: NodeFacts }
  /** Bytes on a port that is not read. */
  | { readonly kind: 'unread'; readonly link: Link; readonly port: number };
