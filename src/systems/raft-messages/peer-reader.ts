import type {
  CheckResult,
  ConnectionEnd,
  ConnectionReader,
  DecodedMessage,
  Link,
  Micros,
  NodeId,
  Wires,
} from 'assay/plugin';
import { count, enumerated, messageOf, type PartialMessage, type PeerConnection, showTime } from 'assay/plugin';
import type { VotersAt } from '../../core/contracts/member-changes.js';
import type { PeerDecoder, PeerTraffic } from '../../core/contracts/peer-messages.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { isObject } from '../maelstrom/lines.js';
import type { TrackedMessage } from '../maelstrom/message.js';
import type { Doubt } from './doubts.js';
import { inspected } from './fields.js';
import { ForeignConnections, OPENING_BYTES } from './foreign-connections.js';
import { type CheckSettings, MessageCheck } from './message-check.js';
import { SteeredMessages } from './steered-messages.js';
import type { Written } from './traffic.js';
import type { Unread } from './unread.js';

/** The most unanswered requests that are remembered for one end of a connection. */
const MOST_REQUESTS = 4096;
const NUMBERS = ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit', 'matchIndex', 'lastLogIndex', 'lastLogTerm'];
const FLAGS = ['granted', 'success', 'preVote'];

export interface ReaderSettings extends Omit<CheckSettings, 'ofServers'>, Pick<Wires, 'raftWire'> {
  readonly decoder: PeerDecoder;
  /** The ports whose connections are read. Empty: all. */
  readonly ports: readonly number[];
  /** Whether a node that starts at this time may have lost what it had stored. */
  mayHaveForgotten(node: NodeId, timeUs: Micros): boolean;
  /** Whether a fault may have spoilt what a node reads from its disk, and so what it sends. Default: no. */
  readonly mayHaveSpoiltBytes?: (() => boolean) | undefined;
  readonly votersAt?: VotersAt | undefined;
  /** How many syncs a node has completed. Absent if that is unknown, or if the nodes do not promise to sync. */
  readonly syncsOf?: ((node: NodeId) => number) | undefined;
  readonly onMessage?: ((timeUs: Micros, link: Link, message: PartialMessage) => void) | undefined;
}

/** What one end of a connection has written. */
class Outgoing {
  bytes = 0;
  /** How many of them belong to complete messages. */
  readBytes = 0;
  /** Each message can be read once more than `after` bytes have arrived. */
  readonly inFlight: { readonly after: number; readonly written: Written }[] = [];
  /** The numbers of the unanswered requests, by their `asks`. */
  readonly requests = new Map<number | string, number>();
  last: Written | undefined;

  constructor(readonly link: Link) {}
}

interface OpenConnection extends Record<ConnectionEnd, Outgoing> {
  read?: ConnectionReader;
  /** Its first bytes, as Latin-1. */
  opening: string;
  hasRaft?: true;
  /** Set once it is known to carry other traffic than Raft's: why it could not be read. */
  foreign?: string;
}

/** Decodes the traffic between unchanged servers, and checks the messages of each Raft group against the specification. */
export class PeerReader {
  private readonly connections = new WeakMap<PeerConnection, OpenConnection>();
  private readonly check: MessageCheck;
  private readonly steered = new SteeredMessages();
  private readonly foreign = new ForeignConnections();
  private messages = 0;
  private bytes = 0;
  /** Nothing is checked after it, because any missed message could explain what follows. */
  private gap: Unread | undefined;

  /** @throws AssayError if the declared quorums do not fit the cluster */
  constructor(private readonly settings: ReaderSettings) {
    this.check = new MessageCheck({ ...settings, ofServers: true });
  }

  observe(timeUs: Micros, traffic: PeerTraffic): void {
    const { check, settings } = this;
    if (this.gap !== undefined) return;
    if (traffic.kind === 'lost') this.stop(timeUs, traffic.reason);
    else if (traffic.kind === 'started')
      check.observe({ ...traffic, timeUs, mayHaveForgotten: settings.mayHaveForgotten(traffic.node, timeUs) });
    else if (traffic.kind === 'written') this.written(timeUs, traffic);
    else {
      const { inFlight = [] } = this.connections.get(traffic.connection)?.[traffic.writer] ?? {};
      const late = inFlight.findIndex(({ after }) => after >= traffic.bytes);
      for (const { written } of inFlight.splice(0, late < 0 ? inFlight.length : late))
        check.observe({ kind: 'delivered', timeUs, written, syncs: settings.syncsOf?.(written.link.to) });
    }
  }

  /**
   * @param reason continues "Not checked: "
   * @param isByAssay see {@link Unread}
   */
  stop(timeUs: Micros, reason: string, isByAssay = true): void {
    this.gap ??= { why: `at ${showTime(timeUs)}, ${reason}`, isByAssay };
  }

  /** @throws Error if the checker itself has failed */
  conclude(): CheckResult {
    return this.examine().check;
  }

  /** The result, with all that leaves a property in doubt or could do so in another run. */
  examine(): { readonly check: CheckResult; readonly doubts: readonly Doubt[] } {
    const { check, doubts } = this.check.conclude(this.whyUnread(), this.foreign.doubts);
    const { facts, ...result } = check as CheckResult;
    const { count: skipped, first } = this.foreign;
    const foreign = skipped > 0 && { 'foreign connections': skipped, 'first foreign connection': first as string };
    return { check: { ...result, facts: { ...facts, 'bytes between servers': this.bytes, ...foreign } }, doubts };
  }

  private whyUnread(): Unread | undefined {
    const { nodes, ports } = this.settings;
    if (this.gap !== undefined) return this.gap;
    if (nodes.length === 1) return { why: 'a single node sends no messages', isByAssay: true };
    const { whyUnread } = this.foreign;
    if (whyUnread !== undefined) return { why: whyUnread };
    const where =
      ports.length === 0 ? '' : ` on ${ports.length > 1 ? 'ports' : 'port'} ${enumerated(ports.map(String))}`;
    if (this.bytes === 0) return { why: `Assay saw no traffic between the nodes${where}` };
    return this.messages === 0 ? { why: `the decoder found no message in ${count(this.bytes, 'byte')}` } : undefined;
  }

  private written(timeUs: Micros, traffic: Extract<PeerTraffic, { readonly kind: 'written' }>): void {
    const { connection, writer, bytes, isFormer = false } = traffic;
    const { opener, listener, port } = connection;
    const { check, settings } = this;
    const open = this.connections.get(connection) ?? this.open(connection);
    const [own, other] = [open[writer], open[writer === 'opener' ? 'listener' : 'opener']];
    const { link, bytes: after } = own;
    if (settings.ports.length > 0 && !settings.ports.includes(port))
      return void check.observe({ kind: 'unread', link, port });
    own.bytes += bytes.length;
    this.bytes += bytes.length;
    const described = (why: string): string =>
      `a connection from ${opener} to port ${port} of ${listener} could not be read: ${why}`;
    const end = (why: string, isByAssay = false): void =>
      this.stop(timeUs, why, isByAssay || settings.mayHaveSpoiltBytes?.() === true);
    if (open.foreign !== undefined)
      return void (this.beginsWithRaft(traffic) ? end(open.foreign) : this.skip(timeUs, link, port, open.foreign));
    open.opening += bytes.toString('latin1', 0, OPENING_BYTES - open.opening.length);
    const opening = `${port} ${open.opening}`;
    let messages: readonly DecodedMessage[];
    try {
      if (after === 0 && beginsTls(bytes)) throw new Error('it is encrypted with TLS');
      open.read ??= settings.decoder(connection);
      messages = open.read(bytes, writer);
    } catch (error) {
      const why = described(messageOf(error).slice(0, 200).replace(/\.$/, ''));
      if (open.hasRaft || !this.foreign.accepts(opening, why)) return void end(why);
      open.foreign = why;
      return void this.skip(timeUs, link, port, why);
    }
    if (!Array.isArray(messages as unknown)) return void end(described('the decoder returned no list of messages'));
    for (const decoded of messages) {
      const mistake = mistakeIn(decoded);
      if (mistake !== undefined) return void end(described(mistake));
      const numbers = this.numbersOf(decoded, own, other);
      const isExact = 'raft' in decoded;
      const written: Written = {
        kind: 'written',
        timeUs,
        link,
        port,
        isFormer,
        group: decoded.group,
        readings: [],
        envelope: isExact ? undefined : envelopeOf(link, decoded, numbers),
        raft: isExact ? numbered(decoded.raft, numbers) : undefined,
        voters: isExact ? decoded.voters : undefined,
        request: writer === 'listener' ? other.last : undefined,
        syncs: settings.syncsOf?.(link.from),
        members: settings.votersAt?.(timeUs, link.from),
      };
      check.observe(written, (own.bytes - own.readBytes) / messages.length);
      if (check.plain.stop) return void end(described(check.plain.stop.why), check.plain.stop.isByAssay);
      if (!written.request) own.last = written;
      own.inFlight.push({ after, written });
      const [sent] = written.readings;
      if (sent && sent.message.type !== 'Other') {
        open.hasRaft = true;
        const skipped = this.foreign.noteMessage(opening, link, sent.message);
        if (skipped !== undefined) return void end(skipped);
      }
      if (sent) settings.onMessage?.(timeUs, link, sent.message);
      if (settings.raftWire) this.steered.note(written, check.plain.names, settings.raftWire);
    }
    if (messages.length > 0) own.readBytes = own.bytes;
  }

  /** A pool may open a connection for a call that the decoder lacks, and later use it for entries. */
  private beginsWithRaft({ connection, bytes, writer }: Extract<PeerTraffic, { readonly kind: 'written' }>): boolean {
    const isOfRaft = (decoded: DecodedMessage): boolean =>
      'raft' in decoded ? decoded.raft.type !== 'Other' : this.check.plain.names.kindsOf(decoded.body.type).length > 0;
    return tryOrUndefined(() => this.settings.decoder(connection)(bytes, writer).some(isOfRaft)) === true;
  }

  private skip(timeUs: Micros, link: Link, port: number, why: string): void {
    this.foreign.noteWrite(timeUs, link.from, why);
    this.check.observe({ kind: 'unread', link, port });
  }

  private open(connection: PeerConnection): OpenConnection {
    const { opener, listener } = connection;
    const open = {
      opener: new Outgoing({ from: opener, to: listener }),
      listener: new Outgoing({ from: listener, to: opener }),
      opening: '',
    };
    this.connections.set(connection, open);
    return open;
  }

  private numbersOf({ asks, answers }: DecodedMessage, { requests }: Outgoing, other: Outgoing): MessageNumbers {
    const numbers = { own: ++this.messages, request: answers === undefined ? undefined : other.requests.get(answers) };
    if (answers !== undefined) other.requests.delete(answers);
    if (asks !== undefined && requests.set(asks, numbers.own).size > MOST_REQUESTS)
      requests.delete(requests.keys().next().value as number | string);
    return numbers;
  }
}

/** The numbers that the reader has given to a message, and to the request that it answers. */
interface MessageNumbers {
  readonly own: number;
  readonly request: number | undefined;
}

function envelopeOf(
  { from, to }: Link,
  { body, asks }: Extract<DecodedMessage, { readonly body: unknown }>,
  { own, request }: MessageNumbers,
): TrackedMessage {
  const ids = { ...(asks !== undefined && { msg_id: own }), ...(request !== undefined && { in_reply_to: request }) };
  return { id: own, writer: from, src: from, dest: to, body: { ...body, ...ids } };
}

function numbered(message: PartialMessage, { own, request }: MessageNumbers): PartialMessage {
  if (message.type === 'RequestVote' || message.type === 'AppendEntries') return { ...message, rpcNumber: own };
  const isAnswer = message.type === 'RequestVoteResponse' || message.type === 'AppendEntriesResponse';
  return isAnswer && request !== undefined ? { ...message, rpcNumber: request } : message;
}

/** Catches a mistake of a decoder, or damaged bytes, before they become a false alarm. */
function mistakeIn(decoded: unknown): string | undefined {
  if (isObject(decoded) && 'body' in decoded && !('raft' in decoded)) return undefined;
  const fields = isObject(decoded) ? decoded.raft : undefined;
  if (!isObject(fields)) return 'the decoder returned neither `body` nor `raft`';
  const { entries = [] } = fields;
  if (!Array.isArray(entries) || !entries.every(isObject))
    return 'the decoder returned entries that are no list of objects';
  const odd = entries.find((entry) => ![entry.term, entry.digest].every((each) => Number.isSafeInteger(each ?? 0)));
  if (odd) return `the decoder returned the entry ${inspected(odd)}, whose term and digest must be whole numbers`;
  const flag = FLAGS.find((name) => typeof (fields[name] ?? false) !== 'boolean');
  if (flag) return `the decoder returned ${inspected(fields[flag])} as \`${flag}\`, which must be true or false`;
  for (const name of NUMBERS) {
    const value = fields[name];
    if ((value === undefined && name !== 'term') || (Number.isSafeInteger(value) && (value as number) >= 0)) continue;
    return `the decoder returned ${inspected(value)} as the ${name} of ${String(fields.type)}`;
  }
  return undefined;
}

/** A record of TLS's handshake whose first message is a client's or a server's hello (RFC 8446, §5.1). */
function beginsTls(bytes: Buffer): boolean {
  return bytes[0] === 22 && bytes[1] === 3 && (bytes[2] as number) <= 4 && (bytes[5] === 1 || bytes[5] === 2);
}
