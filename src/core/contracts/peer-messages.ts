import type { PartialMessage } from '../history/raft/schema.js';
import type { NodeId } from '../kernel/ids.js';
import type { FactLines, QuorumProtocol } from './quorum-facts.js';

/** The bytes between servers that Assay can read without a decoder of the adapter's own. */
export const PEER_FORMATS = ['json-lines', 'json-frames', 'json-http', 'grpc', 'net-rpc', 'msgpack'] as const;
export type PeerFormat = (typeof PEER_FORMATS)[number];

/** How to read the messages between a system's servers: `{ decoder: 'grpc', protos: ['raft.proto'] }`. */
export interface PeerMessages {
  readonly decoder: PeerFormat | PeerDecoder;
  /** For `grpc`: the `.proto` files of the peers' service. */
  readonly protos?: readonly (string | URL)[];
  /**
   * The servers' names for Raft's types and fields, where Assay does not recognize them:
   * `{ AppendEntries: { type: 'Replicate', leaderCommit: 'committed' } }`.
   */
  readonly mapping?: Readonly<Record<string, Readonly<Record<string, Names>> | Names | number | boolean>>;
  /**
   * For another protocol than Raft: what each type of message says. It replaces `mapping`, `groups`, `witnesses` and
   * `cannotShow`: `{ accepted: (m) => ({ epoch: m.ballot, accepted: { slot: m.slot } }) }`.
   */
  readonly facts?: FactLines;
  /** With `facts`: whose words the reports use. Default: `paxos`. */
  readonly protocol?: QuorumProtocol;
  /** The ports whose connections are read. Default: the node's `peerPorts`, or all ports if it has none. */
  readonly ports?: readonly number[] | 'all';
  /** How many of the nodes vote, if some are only learners or observers. Default: all. */
  readonly voters?: number;
  /**
   * What tells several Raft groups apart: a field such as `'header.tablet'`, a name in a message's type such as `'type.2'`,
   * or `'port'`. A list combines them, and the empty list says that there is one group. Default: Assay guesses.
   */
  readonly groups?: Names;
  /** The nodes that get entries without their commands. Default: Assay guesses. */
  readonly witnesses?: readonly NodeId[];
  /**
   * How many voters elect a leader, and how many commit an entry: `{ commit: (voters) => Math.ceil(voters / 2) }`. Default:
   * majorities, but a commit by exactly half is only a warning.
   */
  readonly quorums?: 'majority' | { readonly election?: QuorumSize; readonly commit?: QuorumSize };
  /** The properties that the decoder's messages could not break, each with the reason. They get no tick. */
  readonly cannotShow?: Readonly<Partial<Record<MessageProperty, string>>> | undefined;
}

type Names = string | readonly string[];
export type QuorumSize = number | ((voters: number) => number);

/** The safety properties that messages can break, the worst first. */
export const MESSAGE_PROPERTIES = [
  'StateMachineSafety',
  'LeaderCompleteness',
  'ElectionSafety',
  'LogMatching',
  'LeaderAppendOnly',
  'CommitQuorum',
  'VoteOnce',
] as const;
export type MessageProperty = (typeof MESSAGE_PROPERTIES)[number];

/** A TCP connection from one node to a port of another. */
export interface PeerConnection {
  readonly opener: NodeId;
  readonly listener: NodeId;
  readonly port: number;
}

/** One end of a {@link PeerConnection}. */
export type ConnectionEnd = 'opener' | 'listener';

/**
 * Starts to read one connection. The result gets the bytes of both ends in the order in which they were written, cut at
 * any point, and returns the messages that they complete. It throws if it cannot read them, and must not change them.
 *
 * @example
 * const decoder: PeerDecoder = () =>
 *   framed((bytes) => {
 *     const end = bytes.indexOf(0);
 *     return end < 0 ? undefined : { size: end + 1, messages: [{ body: JSON.parse(bytes.toString('utf8', 0, end)) }] };
 *   });
 */
export type PeerDecoder = (connection: PeerConnection) => ConnectionReader;
export type ConnectionReader = (bytes: Buffer, writer: ConnectionEnd) => readonly DecodedMessage[];

export type DecodedMessage = NamedMessage | ExactMessage;

interface Decoded {
  /** If an answer can be matched with this request: what identifies the request within its connection. */
  readonly asks?: number | string | undefined;
  /** The `asks` of the request that this message answers. The other end wrote that request. */
  readonly answers?: number | string | undefined;
  /** The message's Raft group, if the servers run several. */
  readonly group?: string | undefined;
}

/** A message in the server's own words. Assay recognizes its `type` and its fields by their names. */
export interface NamedMessage extends Decoded {
  readonly body: { readonly type?: unknown; readonly [field: string]: unknown };
}

/** A message that the decoder has translated itself. A field that it does not know for certain must be absent. */
export interface ExactMessage extends Decoded {
  readonly raft: PartialMessage;
  /**
   * The number of the group's voters, if the message shows it and the run's nodes need not all be voters. A commit that
   * is too small for every number so far is a violation. A tick needs a majority of the latest number.
   */
  readonly voters?: number | undefined;
}

/**
 * What a backend sees of the connections between nodes, in the order in which it happened.
 * - `started`: a process of the node has started. It precedes all that the process writes or is delivered.
 * - `written`: the next bytes of one end. Each byte comes once, at the moment of the write or later.
 * - `delivered`: the other end can read the first `bytes` bytes of `writer`, counted from the connection's start. It comes
 *   at that moment or earlier, but after their `written`.
 * - `lost`: some traffic was not seen. `reason` continues "Not checked: ".
 */
export type PeerTraffic =
  | { readonly kind: 'started'; readonly node: NodeId }
  | ({ readonly kind: 'written'; readonly bytes: Buffer } & PeerStream)
  | ({ readonly kind: 'delivered'; readonly bytes: number } & PeerStream)
  | { readonly kind: 'lost'; readonly reason: string };

interface PeerStream {
  /** The same object for all traffic of a connection. */
  readonly connection: PeerConnection;
  readonly writer: ConnectionEnd;
  /** Whether the writer's process has been replaced since it opened or accepted the connection. Default: false. */
  readonly isFormer?: boolean;
}

/** The protocol whose `facts` an adapter gives. Undefined for Raft. */
export function protocolOf(given: PeerMessages | undefined): QuorumProtocol | undefined {
  return given?.facts && (given.protocol ?? 'paxos');
}
