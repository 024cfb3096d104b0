import type { CheckResult, DecodedMessage, Link, Micros, NodeId, PartialMessage, Wires } from 'assay/plugin';
import type { VotersAt } from '../../../core/contracts/member-changes.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import {
  ConnectionFollower,
  type ConnectionSettings,
  type Exchange,
  type OpenConnection,
  openingOf,
  UnreadableTraffic,
  type WrittenBytes,
} from '../peer-reader.js';
import { isObject } from '../../maelstrom/lines.js';
import type { TrackedMessage } from '../../maelstrom/message.js';
import type { Doubt } from './doubts.js';
import { inspected } from './fields.js';
import { ForeignConnections } from './foreign-connections.js';
import { type CheckSettings, MessageCheck } from './message-check.js';
import { SteeredMessages } from './steered-messages.js';
import type { Written } from './traffic.js';

const NUMBERS = ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit', 'matchIndex', 'lastLogIndex', 'lastLogTerm'];
const FLAGS = ['granted', 'success', 'preVote'];

export interface ReaderSettings extends ConnectionSettings, Omit<CheckSettings, 'ofServers'>, Pick<Wires, 'raftWire'> {
  readonly votersAt?: VotersAt | undefined;
  /** How many syncs a node has completed. Absent if that is unknown, or if the nodes do not promise to sync. */
  readonly syncsOf?: ((node: NodeId) => number) | undefined;
  readonly onMessage?: ((timeUs: Micros, link: Link, message: PartialMessage) => void) | undefined;
}

/** Checks the messages of each Raft group of unchanged servers against the specification. */
export class PeerReader extends ConnectionFollower<Written> {
  private readonly check: MessageCheck;
  private readonly steered = new SteeredMessages();
  private readonly foreign = new ForeignConnections();

  /** @throws AssayError if the declared quorums do not fit the cluster */
  constructor(private readonly settings: ReaderSettings) {
    super(settings);
    this.check = new MessageCheck({ ...settings, ofServers: true });
  }

  conclude(): CheckResult {
    return this.examine().check;
  }

  /** The result, with all that leaves a property in doubt or could do so in another run. */
  examine(): { readonly check: CheckResult; readonly doubts: readonly Doubt[] } {
    const { check, doubts } = this.check.conclude(this.whyUnread(this.foreign.whyUnread), this.foreign.doubts);
    const { facts, ...result } = check as CheckResult;
    const { count: skipped, first } = this.foreign;
    const foreign = skipped > 0 && { 'foreign connections': skipped, 'first foreign connection': first as string };
    return { check: { ...result, facts: { ...facts, 'bytes between servers': this.bytes, ...foreign } }, doubts };
  }

  protected started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.check.observe({ kind: 'started', timeUs, node, mayHaveForgotten });
  }

  protected sent(
    timeUs: Micros,
    exchange: Exchange,
    traffic: WrittenBytes,
    open: OpenConnection<Written>,
    size: number,
  ): Written {
    const { check, settings } = this;
    const { connection, writer, isFormer = false } = traffic;
    const { decoded } = exchange;
    const { link } = open[writer];
    const mistake = mistakeIn(decoded);
    if (mistake !== undefined) throw new UnreadableTraffic(mistake);
    const isExact = 'raft' in decoded;
    const written: Written = {
      kind: 'written',
      timeUs,
      link,
      port: connection.port,
      isFormer,
      group: decoded.group,
      readings: [],
      envelope: isExact ? undefined : envelopeOf(link, decoded, exchange),
      raft: isExact ? numbered(decoded.raft, exchange) : undefined,
      voters: isExact ? decoded.voters : undefined,
      request: writer === 'listener' ? open.opener.last : undefined,
      syncs: settings.syncsOf?.(link.from),
      members: settings.votersAt?.(timeUs, link.from),
    };
    check.observe(written, size);
    if (check.plain.stop) throw new UnreadableTraffic(check.plain.stop.why, check.plain.stop);
    if (!written.request) open[writer].last = written;
    const sent = written.readings[0];
    if (sent && sent.message.type !== 'Other') {
      open.isOfProtocol = true;
      const skipped = this.foreign.noteMessage(openingOf(connection, open), link, sent.message);
      if (skipped !== undefined) throw new UnreadableTraffic(skipped, { isWhole: true });
    }
    if (sent) settings.onMessage?.(timeUs, link, sent.message);
    if (settings.raftWire) this.steered.note(written, check.plain.names, settings.raftWire);
    return written;
  }

  protected delivered(timeUs: Micros, written: Written): void {
    this.check.observe({ kind: 'delivered', timeUs, written, syncs: this.settings.syncsOf?.(written.link.to) });
  }

  protected isForeign(opening: string, why: string): boolean {
    return this.foreign.accepts(opening, why);
  }

  protected skipped(timeUs: Micros, link: Link, traffic: WrittenBytes, foreign?: string): void {
    if (foreign !== undefined) {
      if (this.beginsWithRaft(traffic)) throw new UnreadableTraffic(foreign, { isWhole: true });
      this.foreign.noteWrite(timeUs, link.from, foreign);
    }
    this.check.observe({ kind: 'unread', link, port: traffic.connection.port });
  }

  /** A pool may open a connection for a call that the decoder lacks, and later use it for entries. */
  private beginsWithRaft({ connection, bytes, writer }: WrittenBytes): boolean {
    const isOfRaft = (decoded: DecodedMessage): boolean =>
      'raft' in decoded ? decoded.raft.type !== 'Other' : this.check.plain.names.kindsOf(decoded.body.type).length > 0;
    return tryOrUndefined(() => this.settings.decoder(connection)(bytes, writer).some(isOfRaft)) === true;
  }
}

function envelopeOf(
  { from, to }: Link,
  { body, asks }: Extract<DecodedMessage, { readonly body: unknown }>,
  { number: own, request }: Exchange,
): TrackedMessage {
  const ids = { ...(asks !== undefined && { msg_id: own }), ...(request && { in_reply_to: request.number }) };
  return { id: own, writer: from, src: from, dest: to, body: { ...body, ...ids } };
}

function numbered(message: PartialMessage, { number: own, request }: Exchange): PartialMessage {
  if (message.type === 'RequestVote' || message.type === 'AppendEntries')
    return Object.assign({}, message, { rpcNumber: own });
  const isAnswer = message.type === 'RequestVoteResponse' || message.type === 'AppendEntriesResponse';
  return isAnswer && request ? Object.assign({}, message, { rpcNumber: request.number }) : message;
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
