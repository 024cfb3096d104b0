import type { CheckResult, DecodedMessage, Link, Micros, NodeId, PartialMessage } from 'assay/plugin';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { isObject } from '../../maelstrom/lines.js';
import {
  type ConnectionSettings,
  type Exchange,
  type OpenConnection,
  openingOf,
  type Translation,
  type Unread,
  UnreadableTraffic,
  type WrittenBytes,
} from '../peer-reader.js';
import type { Doubt } from './doubts.js';
import { inspected } from './fields.js';
import { ForeignConnections } from './foreign-connections.js';
import { type CheckSettings, MessageCheck } from './message-check.js';
import type { Written } from './traffic.js';

const NUMBERS = ['term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit', 'matchIndex', 'lastLogIndex', 'lastLogTerm'];
const FLAGS = ['granted', 'success', 'preVote'];

export interface RaftSettings extends Omit<CheckSettings, 'ofServers'>, Pick<ConnectionSettings, 'decoder'> {
  /** Gets all that leaves a property in doubt, or could do so in another run. */
  readonly onDoubts?: (doubts: readonly Doubt[]) => void;
}

/** Translates the messages of each Raft group of unchanged servers. */
export class RaftTranslation implements Translation<Written> {
  private readonly check: MessageCheck;
  private readonly foreign = new ForeignConnections();
  /** The last request on each connection, by the link of its opener. */
  private readonly requests = new WeakMap<Link, Written>();

  /** @throws AssayError if the declared quorums do not fit the cluster */
  constructor(private readonly settings: RaftSettings) {
    this.check = new MessageCheck({ ...settings, ofServers: true });
  }

  get whyUnread(): string | undefined {
    return this.foreign.whyUnread;
  }

  conclude(unread: Unread | undefined): CheckResult {
    const { check, doubts } = this.check.conclude(unread, this.foreign.doubts);
    const { facts, ...result } = check as CheckResult;
    const { count: skipped, first } = this.foreign;
    const foreign = skipped > 0 && { 'foreign connections': skipped, 'first foreign connection': first as string };
    this.settings.onDoubts?.(doubts);
    return { ...result, facts: { ...facts, ...foreign } };
  }

  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.check.observe({ kind: 'started', timeUs, node, mayHaveForgotten });
  }

  sent(
    timeUs: Micros,
    exchange: Exchange,
    traffic: WrittenBytes,
    open: OpenConnection<unknown>,
    size: number,
  ): Written {
    const { check, settings } = this;
    const { connection, writer, isFormer = false } = traffic;
    const { decoded, number, request } = exchange;
    const { link } = open[writer];
    const mistake = mistakeIn(decoded);
    if (mistake !== undefined) throw new UnreadableTraffic(mistake);
    const isExact = 'raft' in decoded;
    const body: Written['body'] = isExact ? undefined : Object(decoded.body);
    const written: Written = {
      kind: 'written',
      timeUs,
      link,
      port: connection.port,
      isFormer,
      group: decoded.group,
      readings: [],
      number,
      body,
      // A server may pair its messages as a Maelstrom node does.
      asks: decoded.asks === undefined ? body?.msg_id : number,
      answers: request?.number ?? body?.in_reply_to,
      raft: isExact ? numbered(decoded.raft, exchange) : undefined,
      voters: isExact ? decoded.voters : undefined,
      request: writer === 'listener' ? this.requests.get(open.opener.link) : undefined,
      syncs: settings.syncsOf?.(link.from),
      members: settings.votersAt?.(timeUs, link.from),
    };
    check.observe(written, size);
    if (check.plain.stop) throw new UnreadableTraffic(check.plain.stop.why, check.plain.stop);
    if (!written.request) this.requests.set(link, written);
    const sent = written.readings[0]?.logged;
    if (sent && sent.type !== 'Other') {
      open.isOfProtocol = true;
      const skipped = this.foreign.noteMessage(openingOf(connection, open), sent);
      if (skipped !== undefined) throw new UnreadableTraffic(skipped, { isWhole: true });
    }
    if (sent) settings.onMessage?.(sent);
    return written;
  }

  delivered(timeUs: Micros, written: Written): void {
    this.check.observe({ kind: 'delivered', timeUs, written, syncs: this.settings.syncsOf?.(written.link.to) });
  }

  isForeign(opening: string, why: string): boolean {
    return this.foreign.accepts(opening, why);
  }

  skipped(timeUs: Micros, link: Link, traffic: WrittenBytes, foreign?: string): void {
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
