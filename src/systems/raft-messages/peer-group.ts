import type { DecodedMessage, Link, Micros, NodeId, PartialMessage } from 'assay/plugin';
import type { TrackedMessage } from '../maelstrom/message.js';
import type { NameMapping } from './mapping.js';
import { MessageTrace, type TraceSettings } from './message-trace.js';
import { MessageCounts } from './tally.js';
import { Translator } from './translator.js';
import { UnsyncedAnswers } from './unsynced-answers.js';

export interface GroupSettings extends TraceSettings {
  readonly mapping: NameMapping;
  /** The fewest voters that the cluster may have had up to this time. */
  fewestVoters(timeUs: Micros): number;
  /** How many syncs a node has completed. Absent if that is unknown, or if the nodes do not promise to sync. */
  readonly syncsOf?: ((node: NodeId) => number) | undefined;
  /** When the load began, or infinity before that. Default: with the run. */
  readonly loadUs?: () => Micros;
}

/** A message between its write and its delivery. */
export interface MessageInFlight {
  readonly group: PeerGroup;
  readonly link: Link;
  readonly message: PartialMessage;
  /** Only for a message in the server's own words. */
  readonly envelope: TrackedMessage | undefined;
}

/** The numbers that the reader has given to a message, and to the request that it answers. */
export interface MessageNumbers {
  readonly own: number;
  readonly request: number | undefined;
}

/** One Raft group of unchanged servers. It adds to their messages what the checker must know about the members. */
export class PeerGroup {
  readonly trace: MessageTrace;
  readonly translator: Translator;
  readonly tally = new MessageCounts();
  readonly unsynced: UnsyncedAnswers | undefined;
  /** The size of the cluster as the trace has it. */
  voters: number;
  /** For messages in the server's own words: whether a granted vote, and an acknowledgement, were recognized. */
  recognized: { vote: boolean; acknowledgement: boolean } | undefined;
  /** By the time of each leader's first message: when it had first asked for votes in that term. */
  readonly campaignsUs = new Map<Micros, Micros>();
  private readonly campaigns = new Map<NodeId, { readonly term: number; readonly fromUs: Micros }>();
  private hasBegun = false;
  private hasVote = false;
  /** The latest term in which a node has sent AppendEntries. */
  private led = { term: -1, by: '' };

  constructor(
    readonly name: string | undefined,
    private readonly settings: GroupSettings,
  ) {
    const { nodes, mapping, syncsOf, loadUs } = settings;
    const file = name === undefined ? undefined : `raft-messages.${name.replace(/[^\w-]/g, '_').slice(0, 100)}.ndjson`;
    this.trace = new MessageTrace({ ...settings, namesProperties: true }, file);
    this.translator = new Translator(nodes, mapping, true);
    this.unsynced = syncsOf && new UnsyncedAnswers(syncsOf, loadUs);
    this.voters = nodes.length;
  }

  /** @param mayHaveForgotten whether the node may have lost what it had stored */
  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.translator.started(node);
    if (this.hasBegun) this.trace.add(timeUs, node, { name: 'InitState', ...(mayHaveForgotten && { joinedIndex: 0 }) });
  }

  /**
   * Returns undefined for a message that has nothing to do with Raft.
   *
   * @param isFormer whether the process that wrote it has been replaced. The message then says nothing about the new one.
   * @throws UnreadableMessage
   */
  sent(
    timeUs: Micros,
    link: Link,
    decoded: DecodedMessage,
    numbers: MessageNumbers,
    isFormer: boolean,
  ): MessageInFlight | undefined {
    const envelope = 'body' in decoded ? envelopeOf(link, decoded, numbers) : undefined;
    const message = 'raft' in decoded ? numbered(decoded.raft, numbers) : envelope && this.translator.sent(envelope);
    this.tally.count(envelope?.body.type ?? message?.type, message);
    if (message === undefined || (message.type === 'Other' && !this.hasBegun)) return undefined;
    if (envelope && this.isHeartbeat(envelope, message)) return undefined;
    if (envelope) this.noteNames(envelope, message);
    if (!this.hasBegun) this.begin(timeUs, message);
    this.shrink(
      timeUs,
      link.from,
      Math.min(this.settings.fewestVoters(timeUs), ('raft' in decoded && decoded.voters) || 1e9),
    );
    if (isFormer) return { group: this, link, message, envelope };
    this.unsynced?.sent(timeUs, link, message);
    return { group: this, link, message: this.send(timeUs, link, message), envelope };
  }

  delivered(timeUs: Micros, { link, message, envelope }: MessageInFlight): void {
    if (envelope) this.translator.delivered(envelope, message);
    this.unsynced?.delivered(link, message);
    this.trace.add(timeUs, link.to, { name: 'Receive', from: link.from, message });
  }

  /** A leader's heartbeat of its own type offers no entries, as any other unknown message might. */
  private isHeartbeat({ writer, body }: TrackedMessage, { type, term }: PartialMessage): boolean {
    const isOfLeader = type === 'Other' && this.led.term === term && this.led.by === writer;
    return isOfLeader && /heart_?beat/i.test(String(body.type)) && !Object.values(body).some(Array.isArray);
  }

  private noteNames({ body }: TrackedMessage, message: PartialMessage): void {
    this.recognized ??= { vote: false, acknowledgement: false };
    if (message.type === 'AppendEntriesResponse') this.recognized.acknowledgement ||= message.success !== false;
    if (message.type !== 'RequestVoteResponse') return;
    this.recognized.vote ||= message.granted === true;
    this.tally.noteVote(body);
  }

  /** No leader has sent the log of the first candidate. So all founders may have begun with it, as a committed log. */
  private begin(timeUs: Micros, first: PartialMessage): void {
    this.hasBegun = true;
    const { lastLogIndex: snapshotIndex, lastLogTerm: snapshotTerm } = first.type === 'RequestVote' ? first : {};
    const founded = snapshotIndex ? { snapshotIndex, snapshotTerm } : {};
    for (const node of this.settings.nodes) this.trace.add(timeUs, node, { name: 'InitState', ...founded });
  }

  private shrink(timeUs: Micros, node: NodeId, voters: number): void {
    if (voters >= this.voters) return;
    this.voters = Math.max(1, voters);
    this.tellVoters(timeUs, node);
  }

  private send(timeUs: Micros, link: Link, message: PartialMessage): PartialMessage {
    this.hasVote ||= message.type === 'RequestVoteResponse' && message.granted !== false && !message.preVote;
    const isNewLeader = message.type === 'AppendEntries' && message.term > this.led.term;
    const campaign = this.campaigns.get(link.from);
    if (message.type === 'RequestVote' && !message.preVote && message.term !== campaign?.term)
      this.campaigns.set(link.from, { term: message.term, fromUs: timeUs });
    if (isNewLeader && campaign?.term === message.term) this.campaignsUs.set(timeUs, campaign.fromUs);
    if (isNewLeader) this.led = { term: message.term, by: link.from };
    if (!isNewLeader || this.hasVote) return this.trace.send(timeUs, link, message);
    // Nobody has voted yet, so this leader may have founded the cluster alone. Its voters are unknown while it adds the others.
    this.trace.add(timeUs, link.from, { name: 'State', voters: [] });
    const sent = this.trace.send(timeUs, link, message);
    this.tellVoters(timeUs, link.from);
    return sent;
  }

  /** Only the number of voters is known. One list for each node that may be missing tells the checker so. */
  private tellVoters(timeUs: Micros, node: NodeId): void {
    const { nodes } = this.settings;
    const lists = this.voters < nodes.length ? nodes.map((_, at) => nodes.toSpliced(at, 1)) : [nodes];
    for (const list of lists) this.trace.add(timeUs, node, { name: 'State', voters: [list.slice(0, this.voters)] });
  }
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
