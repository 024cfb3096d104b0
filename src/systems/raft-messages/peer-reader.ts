import type { CheckResult, ConnectionEnd, ConnectionReader, DecodedMessage, Link, Micros, NodeId } from 'assay/plugin';
import { messageOf, type PartialMessage, type PeerConnection, type PeerDecoder, type PeerTraffic } from 'assay/plugin';
import { MessageCoverage } from '../../conformance/raft/reach/message-coverage.js';
import { type GroupSettings, type MessageInFlight, PeerGroup } from './peer-group.js';
import { type Gap, verdictOnPeers } from './peer-verdict.js';

/** The most Raft groups that are checked. */
const MOST_GROUPS = 500;
/** The most unanswered requests that are remembered for one end of a connection. */
const MOST_REQUESTS = 4096;
const NUMBERS = ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit', 'matchIndex', 'lastLogIndex', 'lastLogTerm'];

export interface ReaderSettings extends GroupSettings {
  readonly decoder: PeerDecoder;
  /** The ports whose connections are read. Empty: all. */
  readonly ports: readonly number[];
  /** Whether a node that starts at this time may have lost what it had stored. */
  mayHaveForgotten(node: NodeId, timeUs: Micros): boolean;
  /** A rule whose violation a stored schedule shows. It stays a violation, even if it is no safety property. */
  readonly storedRule?: string | undefined;
  readonly onMessage?: ((timeUs: Micros, link: Link, message: PartialMessage) => void) | undefined;
}

/** What one end of a connection has written. */
class Outgoing {
  bytes = 0;
  /** Each message can be read once more than `after` bytes have arrived. */
  readonly inFlight: { readonly after: number; readonly sent: MessageInFlight }[] = [];
  /** The numbers of the unanswered requests, by their `asks`. */
  readonly requests = new Map<number | string, number>();

  constructor(readonly link: Link) {}
}

type OpenConnection = Record<ConnectionEnd, Outgoing> & { read?: ConnectionReader };

/** Decodes the traffic between unchanged servers, and checks the messages of each Raft group against the specification. */
export class PeerReader {
  private readonly connections = new WeakMap<PeerConnection, OpenConnection>();
  private readonly groups = new Map<string | undefined, PeerGroup>();
  private readonly coverage = new MessageCoverage();
  private messages = 0;
  private bytes = 0;
  /** Nothing is checked after it, because any missed message could explain what follows. */
  private gap: Gap | undefined;

  constructor(private readonly settings: ReaderSettings) {}

  observe(timeUs: Micros, traffic: PeerTraffic): void {
    if (this.gap !== undefined) return;
    if (traffic.kind === 'lost') this.stop(timeUs, traffic.reason);
    else if (traffic.kind === 'started') {
      const mayHaveForgotten = this.settings.mayHaveForgotten(traffic.node, timeUs);
      for (const group of this.groups.values()) group.started(timeUs, traffic.node, mayHaveForgotten);
    } else if (traffic.kind === 'written') this.written(timeUs, traffic);
    else {
      const { inFlight = [] } = this.connections.get(traffic.connection)?.[traffic.writer] ?? {};
      const late = inFlight.findIndex(({ after }) => after >= traffic.bytes);
      for (const { sent } of inFlight.splice(0, late < 0 ? inFlight.length : late)) sent.group.delivered(timeUs, sent);
    }
  }

  /** @param reason continues "Not checked: " */
  stop(timeUs: Micros, reason: string): void {
    this.gap ??= { timeUs, reason };
  }

  conclude(): CheckResult {
    const { bytes, gap, groups, settings } = this;
    const check = verdictOnPeers({ ...settings, groups: [...groups.values()], bytes, gap });
    return check.facts.judged ? { ...check, coverage: this.coverage.conclude() } : check;
  }

  private written(timeUs: Micros, traffic: Extract<PeerTraffic, { readonly kind: 'written' }>): void {
    const { connection, writer, bytes, isFormer = false } = traffic;
    const { opener, listener, port } = connection;
    const { ports, decoder } = this.settings;
    if (ports.length > 0 && !ports.includes(port)) return;
    const open = this.connections.get(connection) ?? this.open(connection);
    const own = open[writer];
    const after = own.bytes;
    own.bytes += bytes.length;
    this.bytes += bytes.length;
    try {
      if (after === 0 && beginsTls(bytes)) throw new Error('it is encrypted with TLS');
      open.read ??= decoder(connection);
      for (const decoded of open.read(bytes, writer)) {
        const sent = this.sent(timeUs, decoded, own, open[writer === 'opener' ? 'listener' : 'opener'], isFormer);
        if (sent !== undefined) own.inFlight.push({ after, sent });
      }
    } catch (error) {
      const why = messageOf(error).slice(0, 200).replace(/\.$/, '');
      this.stop(timeUs, `a connection from ${opener} to port ${port} of ${listener} could not be read: ${why}`);
    }
  }

  private open(connection: PeerConnection): OpenConnection {
    const { opener, listener } = connection;
    const open = {
      opener: new Outgoing({ from: opener, to: listener }),
      listener: new Outgoing({ from: listener, to: opener }),
    };
    this.connections.set(connection, open);
    return open;
  }

  private sent(
    timeUs: Micros,
    decoded: DecodedMessage,
    { link, requests }: Outgoing,
    other: Outgoing,
    isFormer: boolean,
  ): MessageInFlight | undefined {
    const { asks, answers } = decoded;
    requireWellFormed(decoded);
    const numbers = { own: ++this.messages, request: answers === undefined ? undefined : other.requests.get(answers) };
    if (answers !== undefined) other.requests.delete(answers);
    if (asks !== undefined && requests.set(asks, numbers.own).size > MOST_REQUESTS)
      requests.delete(requests.keys().next().value as number | string);
    const group = this.groupOf(decoded.group);
    if (group.trace.isFull) throw new Error('the run has too many terms');
    const sent = group.sent(timeUs, link, decoded, numbers, isFormer);
    if (sent !== undefined) this.settings.onMessage?.(timeUs, link, sent.message);
    return sent;
  }

  private groupOf(name: string | undefined): PeerGroup {
    const known = this.groups.get(name);
    if (known !== undefined) return known;
    if (this.groups.size >= MOST_GROUPS) throw new Error(`the servers have more than ${MOST_GROUPS} Raft groups`);
    const group = new PeerGroup(name, { ...this.settings, onEvent: (event) => this.coverage.observe(event) });
    this.groups.set(name, group);
    return group;
  }
}

/** Catches a mistake of a decoder, or damaged bytes, before they become a false alarm. */
function requireWellFormed(decoded: DecodedMessage): void {
  if ('body' in decoded) return;
  if (!('raft' in decoded)) throw new Error('the decoder returned neither `body` nor `raft`');
  const fields: Readonly<Record<string, unknown>> = decoded.raft;
  for (const name of NUMBERS) {
    const value = fields[name];
    if ((value === undefined && name !== 'term') || (Number.isSafeInteger(value) && (value as number) >= 0)) continue;
    throw new Error(`the decoder returned ${String(value)} as the ${name} of ${String(fields.type)}`);
  }
}

/** A record of TLS's handshake whose first message is a client's or a server's hello (RFC 8446, §5.1). */
function beginsTls(bytes: Buffer): boolean {
  return bytes[0] === 22 && bytes[1] === 3 && (bytes[2] as number) <= 4 && (bytes[5] === 1 || bytes[5] === 2);
}
