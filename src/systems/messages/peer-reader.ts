import type { CheckResult } from '../../core/contracts/checker.js';
import type { FactMessage } from '../../core/contracts/message-log.js';
import type {
  ConnectionEnd,
  ConnectionReader,
  DecodedMessage,
  PeerConnection,
  PeerDecoder,
  PeerTraffic,
} from '../../core/contracts/peer-messages.js';
import type { Wires } from '../../core/contracts/program.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';

/** The most unanswered requests that are remembered for one end of a connection. */
const MOST_REQUESTS = 4096;
/** A server that shares a port tells its protocols apart by their first bytes, as in `PRI` and `POST`. */
const OPENING_BYTES = 2;

export interface ConnectionSettings {
  readonly nodes: readonly NodeId[];
  readonly decoder: PeerDecoder;
  /** The ports whose connections are read. Empty: all. */
  readonly ports: readonly number[];
  /** Whether a node that starts at this time may have lost what it had stored. */
  mayHaveForgotten(node: NodeId, timeUs: Micros): boolean;
  /** Whether a fault may have spoilt what a node reads from its disk, and so what it sends. Default: no. */
  readonly mayHaveSpoiltBytes?: (() => boolean) | undefined;
}

/** What a run tells any translation, and what it wants to hear. */
export interface TranslationSettings extends Pick<Wires, 'votersAt' | 'raftWire'> {
  readonly nodes: readonly NodeId[];
  /** Absent if the log is not saved. */
  readonly save?: Wires['save'] | undefined;
  /** Whether the nodes are meant to keep their state in a restart. */
  readonly durable?: boolean;
  /** How many syncs a node has completed. Absent if that is unknown, or if the nodes do not promise to sync. */
  readonly syncsOf?: ((node: NodeId) => number) | undefined;
  /** When the load began, or infinity before that. Default: with the run. */
  readonly loadUs?: (() => Micros) | undefined;
  readonly onMessage?: ((message: FactMessage) => void) | undefined;
}

/** Turns decoded messages into facts, and writes them to a log that a judge follows. */
export interface Translation<Sent> {
  /** Why the connections that were skipped are most likely the protocol's own. */
  readonly whyUnread: string | undefined;
  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void;
  /** @param size about how many bytes it took @throws UnreadableTraffic */
  sent(timeUs: Micros, exchange: Exchange, traffic: WrittenBytes, open: OpenConnection<unknown>, size: number): Sent;
  delivered(timeUs: Micros, sent: Sent): void;
  /** Whether a connection that the decoder cannot read, and that has had no message of the protocol, may be skipped. */
  isForeign(opening: string, why: string): boolean;
  /** Takes bytes that are not read: those of another port, or of a `foreign` connection. @throws UnreadableTraffic */
  skipped(timeUs: Micros, link: Link, traffic: WrittenBytes, foreign?: string): void;
  conclude(unread: Unread | undefined): CheckResult;
}

/** Why not all traffic was read. */
export interface Unread {
  /** Continues "Not checked: ". */
  readonly why: string;
  /** Whether a fault, the run's options or one of Assay's limits has caused it. Otherwise the check is unknown. */
  readonly isByAssay?: boolean;
}

export type WrittenBytes = Extract<PeerTraffic, { readonly kind: 'written' }>;

/** A decoded message, with its number among all, and the request that it answers. */
export interface Exchange {
  readonly decoded: DecodedMessage;
  readonly number: number;
  readonly request?: Exchange | undefined;
}

/** What one end of a connection has written. */
class Outgoing<Sent> {
  bytes = 0;
  /** How many of them belong to complete messages. */
  readBytes = 0;
  /** Each message can be read once more than `after` bytes have arrived. */
  readonly inFlight: { readonly after: number; readonly sent: Sent }[] = [];
  /** The unanswered requests, by their `asks`. */
  readonly requests = new Map<number | string, Exchange>();

  constructor(readonly link: Link) {}
}

export interface OpenConnection<Sent> extends Record<ConnectionEnd, Outgoing<Sent>> {
  read?: ConnectionReader;
  /** Its first bytes, as Latin-1. */
  opening: string;
  /** Whether it has carried a message of the protocol. */
  isOfProtocol?: true;
  /** Set once it is known to carry other traffic: why it could not be read. */
  foreign?: string;
}

/** Thrown if a message ends the reading. The text continues "a connection could not be read: ", unless it `isWhole`. */
export class UnreadableTraffic extends Error {
  constructor(
    why: string,
    readonly how: { readonly isByAssay?: boolean | undefined; readonly isWhole?: boolean } = {},
  ) {
    super(why);
  }
}

/** Turns the traffic between unchanged servers into messages, and tells a translation when each is sent and arrives. */
export class PeerReader<Sent> {
  private bytes = 0;
  private readonly connections = new WeakMap<PeerConnection, OpenConnection<Sent>>();
  private messages = 0;
  /** Nothing is checked after it, because any missed message could explain what follows. */
  private gap: Unread | undefined;

  constructor(
    private readonly given: ConnectionSettings,
    private readonly translation: Translation<Sent>,
  ) {}

  /** @throws Error if the judge itself has failed */
  conclude(): CheckResult {
    const check = this.translation.conclude(this.whyUnread(this.translation.whyUnread));
    return { ...check, facts: { ...check.facts, 'bytes between servers': this.bytes } };
  }

  observe(timeUs: Micros, traffic: PeerTraffic): void {
    if (this.gap !== undefined) return;
    if (traffic.kind === 'lost') this.stop(timeUs, traffic.reason);
    else if (traffic.kind === 'started')
      this.translation.started(timeUs, traffic.node, this.given.mayHaveForgotten(traffic.node, timeUs));
    else if (traffic.kind === 'delivered') {
      const inFlight = this.connections.get(traffic.connection)?.[traffic.writer].inFlight ?? [];
      for (let first = inFlight[0]; first && first.after < traffic.bytes; first = inFlight[0]) {
        inFlight.shift();
        this.translation.delivered(timeUs, first.sent);
      }
    } else {
      try {
        this.written(timeUs, traffic);
      } catch (error) {
        if (!(error instanceof UnreadableTraffic)) throw error;
        const why = error.how.isWhole ? error.message : described(traffic.connection, error.message);
        this.stop(timeUs, why, error.how.isByAssay === true || this.given.mayHaveSpoiltBytes?.() === true);
      }
    }
  }

  /**
   * @param reason continues "Not checked: "
   * @param isByAssay see {@link Unread}
   */
  stop(timeUs: Micros, reason: string, isByAssay = true): void {
    this.gap ??= { why: `at ${showTime(timeUs)}, ${reason}`, isByAssay };
  }

  /** @param ofForeign why the foreign connections are most likely the protocol's own */
  private whyUnread(ofForeign?: string): Unread | undefined {
    const { nodes, ports } = this.given;
    if (this.gap !== undefined) return this.gap;
    if (nodes.length === 1) return { why: 'a single node sends no messages', isByAssay: true };
    if (ofForeign !== undefined) return { why: ofForeign };
    const where =
      ports.length === 0 ? '' : ` on ${ports.length > 1 ? 'ports' : 'port'} ${enumerated(ports.map(String))}`;
    if (this.bytes === 0) return { why: `Assay saw no traffic between the nodes${where}` };
    return this.messages === 0 ? { why: `the decoder found no message in ${count(this.bytes, 'byte')}` } : undefined;
  }

  private written(timeUs: Micros, traffic: WrittenBytes): void {
    const { connection, writer, bytes } = traffic;
    const { ports, decoder } = this.given;
    const open = this.connections.get(connection) ?? this.open(connection);
    const own = open[writer];
    const other = writer === 'opener' ? open.listener : open.opener;
    const { link, bytes: after } = own;
    if (ports.length > 0 && !ports.includes(connection.port))
      return void this.translation.skipped(timeUs, link, traffic);
    this.bytes += bytes.length;
    own.bytes += bytes.length;
    if (open.foreign !== undefined) return void this.translation.skipped(timeUs, link, traffic, open.foreign);
    if (open.opening.length < OPENING_BYTES)
      open.opening += bytes.toString('latin1', 0, OPENING_BYTES - open.opening.length);
    let messages: readonly DecodedMessage[];
    try {
      if (after === 0 && beginsTls(bytes)) throw new Error('it is encrypted with TLS');
      open.read ??= decoder(connection);
      messages = open.read(bytes, writer);
    } catch (error) {
      const why = messageOf(error).slice(0, 200).replace(/\.$/, '');
      if (open.isOfProtocol || !this.translation.isForeign(openingOf(connection, open), described(connection, why)))
        throw new UnreadableTraffic(why);
      open.foreign = described(connection, why);
      return void this.translation.skipped(timeUs, link, { ...traffic, bytes: Buffer.alloc(0) }, open.foreign);
    }
    if (!Array.isArray(messages as unknown)) throw new UnreadableTraffic('the decoder returned no list of messages');
    for (const decoded of messages) {
      const { asks, answers } = Object(decoded) as DecodedMessage;
      const number = ++this.messages;
      const request = answers === undefined ? undefined : other.requests.get(answers);
      if (answers !== undefined) other.requests.delete(answers);
      if (asks !== undefined && own.requests.set(asks, { decoded, number }).size > MOST_REQUESTS)
        own.requests.delete(own.requests.keys().next().value as number | string);
      const size = (own.bytes - own.readBytes) / messages.length;
      own.inFlight.push({
        after,
        sent: this.translation.sent(timeUs, { decoded, number, request }, traffic, open, size),
      });
    }
    if (messages.length > 0) own.readBytes = own.bytes;
  }

  private open(connection: PeerConnection): OpenConnection<Sent> {
    const { opener, listener } = connection;
    const open = {
      opener: new Outgoing<Sent>({ from: opener, to: listener }),
      listener: new Outgoing<Sent>({ from: listener, to: opener }),
      opening: '',
    };
    this.connections.set(connection, open);
    return open;
  }
}

/** Connections with the same text begin alike on one port. */
export function openingOf({ port }: PeerConnection, { opening }: { readonly opening: string }): string {
  return `${port} ${opening}`;
}

function described({ opener, listener, port }: PeerConnection, why: string): string {
  return `a connection from ${opener} to port ${port} of ${listener} could not be read: ${why}`;
}

/** A record of TLS's handshake whose first message is a client's or a server's hello (RFC 8446, §5.1). */
function beginsTls(bytes: Buffer): boolean {
  return bytes[0] === 22 && bytes[1] === 3 && (bytes[2] as number) <= 4 && (bytes[5] === 1 || bytes[5] === 2);
}
