// The one record of the messages between nodes, whatever their protocol. The judges, the steps and the reports read it.
import type { PossibleVoters } from '../history/raft/schema.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { QuorumFacts, QuorumProtocol } from './quorum-facts.js';

export const MESSAGE_LOG_FORMAT = 'assay-messages/1';

/** The facts that an adapter can give, and the further ones that Assay reads from Raft's messages. An unknown value is NaN. */
export interface MessageFacts extends QuorumFacts<number> {
  /** It binds nobody, as a pre-vote or its answer. */
  readonly isTentative?: true | undefined;
  /** With `asked`: its leader has told it to campaign. */
  readonly isTransfer?: true | undefined;
  /** An entry of its log, as far as it shows: a candidate's last, a snapshot's last, or the one before those that it carries. */
  readonly holds?: { readonly slot?: number | undefined; readonly epoch?: number | undefined } | undefined;
  /** How many values follow `holds`. `proposed` may leave out the first ones, if it has sent them before. */
  readonly carries?: number | undefined;
  /** The epoch that has created each value of `proposed`. */
  readonly epochs?: readonly (number | undefined)[] | undefined;
  /** It accepts values, but does not say which. */
  readonly agrees?: true | undefined;
  /** The slot in an answer that is no sure acceptance. */
  readonly mentions?: number | undefined;
}

/** What a message says. */
export interface Said {
  /** In the server's own words, or in those of Raft's paper. */
  readonly type: string;
  /** Absent if the message is unknown. */
  readonly facts?: MessageFacts | undefined;
  /** A number that a request shares with its duplicates and its answers. */
  readonly call?: number | undefined;
}

/** A message between two nodes. Each part of a batch is one. */
export interface FactMessage extends Said {
  /** Its line in the log. */
  readonly id: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly sentUs: Micros;
  /** When it first arrived, for a reader that keeps track of that. */
  deliveredUs?: Micros | undefined;
  /** Assay has counted the proposal's slot along its connection. That is wrong if the server drops or repeats a proposal. */
  readonly isCounted?: true;
  /** The process that wrote it has been replaced, so it says nothing of the present one. */
  readonly isFormer?: true;
}

/** What is known of a node beside its messages. */
export interface NodeFacts {
  /** A process has started: perhaps without what the node had stored, or with a committed log that nobody has sent. */
  readonly started?: { readonly mayHaveForgotten?: boolean; readonly holds?: MessageFacts['holds'] };
  /** What the process has found on its disk. */
  readonly recovered?: StoredLog & { readonly votedFor?: NodeId | null | undefined };
  /** What it has stored as leader. */
  readonly synced?: StoredLog;
  /** The voters. Empty while any nodes may be. */
  readonly voters?: readonly NodeId[] | undefined;
  /** The configurations in which it may commit, the current one first. */
  readonly possibleVoters?: readonly PossibleVoters[] | undefined;
  /** The epoch in which it may have fetched a snapshot that no message has shown. */
  readonly fetchedIn?: number | undefined;
}

interface StoredLog {
  readonly epoch?: number | undefined;
  readonly upTo?: number | undefined;
}

/** When something happened, and its line in the log. */
export interface LogPlace {
  readonly line: number;
  readonly timeUs?: Micros | undefined;
}

/** Follows a log while it is written. */
export interface LogListener<Message = FactMessage> {
  noted(node: NodeId, facts: NodeFacts, at: LogPlace): void;
  /** @param parts those of one message. Their order does not count. */
  sent(parts: readonly Message[]): void;
  delivered(parts: readonly Message[], at: LogPlace): void;
}

/** The sizes of the quorums of 1, 2, … voters. */
export type QuorumTable = Readonly<Record<'election' | 'commit', readonly number[]>>;

export interface LogHeader {
  readonly protocol: QuorumProtocol | 'raft';
  readonly nodes: readonly NodeId[];
  /** Whether the nodes are meant to keep their state in a restart. */
  readonly durable: boolean;
  /** Whether every finding is a violation, so that a mere suspicion must not be reported. */
  readonly isStrict?: boolean | undefined;
  /** Default: majorities. */
  readonly quorums?: QuorumTable | undefined;
}

/** A line of a log's file. The header comes first. */
export type LogLine =
  | ({ readonly format: typeof MESSAGE_LOG_FORMAT } & LogHeader)
  | FactMessage
  | { readonly delivered: number; readonly timeUs: Micros }
  | ({ readonly node: NodeId; readonly timeUs: Micros } & NodeFacts);
