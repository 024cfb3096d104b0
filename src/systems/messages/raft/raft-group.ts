import type { Link, Micros, NodeId, PartialMessage, PartialStep } from 'assay/plugin';
import type { Fields } from './fields.js';
import type { NameMapping } from './mapping.js';
import { MessageTrace, type TraceSettings } from './message-trace.js';
import { MessageCounts } from './tally.js';
import type { Written } from './traffic.js';
import { Translator } from './translator.js';
import { type UnexplainedTraffic, UnseenSnapshots } from './unseen-snapshots.js';
import { UnsyncedAnswers } from './unsynced-answers.js';
import { quorumTable, Voters } from '../voters.js';

export interface GroupSettings extends TraceSettings {
  readonly mapping: NameMapping;
  /** Whether the nodes are servers. These may begin with a log, or with one founder. Maelstrom nodes begin alike. */
  readonly ofServers: boolean;
  /** When the load began, or infinity before that. Default: with the run. */
  readonly loadUs?: (() => Micros) | undefined;
}

/** One Raft group under one reading. It translates the messages, and adds what the checker must know beside them. */
export class RaftGroup {
  readonly trace: MessageTrace;
  readonly translator: Translator;
  readonly tally = new MessageCounts();
  readonly voters: Voters;
  readonly snapshots: UnseenSnapshots;
  readonly unsynced: UnsyncedAnswers;
  /** By the time of each leader's first message: when it had first asked for votes in that term. */
  readonly campaignsUs = new Map<Micros, Micros>();
  private readonly campaigns = new Map<NodeId, { readonly term: number; readonly fromUs: Micros }>();
  /** By node: the last term in which the trace has said that it may have fetched a snapshot. */
  private readonly fetched = new Map<NodeId, number>();
  /** The size of the cluster as the trace has it. */
  private size: number;
  private hasBegun = false;
  private hasVote = false;
  /** The latest term in which a node has sent AppendEntries. */
  private ledTerm = -1;

  /** @param starts the time of each node's latest start */
  constructor(
    readonly name: string | undefined,
    file: string,
    private readonly settings: GroupSettings,
    private readonly shared: { readonly starts: ReadonlyMap<NodeId, Micros>; readonly unexplained: UnexplainedTraffic },
  ) {
    const { nodes, mapping, ofServers, loadUs } = settings;
    this.unsynced = new UnsyncedAnswers(loadUs);
    this.trace = new MessageTrace(
      { ...settings, quorums: quorumTable(mapping.quorums, nodes.length, mapping.voters), syncs: this.unsynced },
      file,
    );
    this.translator = new Translator(nodes, mapping, ofServers);
    this.voters = new Voters(nodes, mapping.voters);
    if (name !== undefined) this.voters.mayBeFewer = 'one of several';
    this.snapshots = new UnseenSnapshots(shared.unexplained);
    this.size = nodes.length;
  }

  /** @param mayHaveForgotten whether the node may have lost what it had stored */
  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.translator.started(node);
    if (!this.hasBegun) return;
    this.tally.firstRestartUs ??= timeUs;
    this.step(timeUs, node, { name: 'InitState', ...(mayHaveForgotten && { joinedIndex: 0 }) });
  }

  step(timeUs: Micros, node: NodeId, step: PartialStep): void {
    if (!this.hasBegun) this.begin(timeUs);
    if (!this.trace.isFull) this.trace.add(timeUs, node, step);
  }

  /**
   * Returns undefined for a message that has nothing to do with Raft.
   *
   * @throws UnreadableMessage
   */
  sent(written: Written, fields: Fields | undefined): PartialMessage | undefined {
    const { timeUs, link, envelope, raft, syncs } = written;
    const { translator, tally } = this;
    if (this.trace.isFull) return void tally.late++;
    const message = envelope ? translator.sent(envelope, fields) : raft && this.comparable(link, raft);
    const { unexplained } = translator.others;
    const asked = envelope?.body.type === undefined ? written.request?.envelope?.body.type : undefined;
    if (unexplained) this.shared.unexplained.note(link, String(asked ?? unexplained));
    translator.others.unexplained = undefined;
    tally.count(envelope?.body.type ?? message?.type, message);
    if (message === undefined || (message.type === 'Other' && !this.hasBegun)) return undefined;
    if (envelope) tally.noteNames(envelope.body, message);
    if (!this.hasBegun) this.begin(timeUs, message);
    if (written.voters) this.voters.noteSize(written.voters);
    this.shrink(timeUs, link.from, this.voters.fewest(written.members));
    if (written.isFormer) return message;
    this.unsynced.current = syncs;
    return this.send(written, message);
  }

  delivered(timeUs: Micros, { link, envelope }: Written, message: PartialMessage, syncs: number | undefined): void {
    if (envelope) this.translator.delivered(envelope, message);
    if (message.type === 'RequestVote' && !message.preVote) this.voters.reached.add(link.to);
    this.unsynced.current = syncs;
    this.step(timeUs, link.to, { name: 'Receive', from: link.from, message });
  }

  private comparable({ to }: Link, message: PartialMessage): PartialMessage {
    if (message.type !== 'AppendEntries' || !message.entries?.length) return message;
    const first = (message.prevLogIndex ?? 0) + 1;
    const entries = message.entries.map((entry, at) => this.translator.witnesses.comparable(to, entry, first + at));
    return entries.every((entry, at) => entry === message.entries?.[at]) ? message : { ...message, entries };
  }

  /** No leader has sent the log of a server's first candidate. So all founders may have begun with it, as a committed log. */
  private begin(timeUs: Micros, first?: PartialMessage): void {
    const { nodes, ofServers } = this.settings;
    this.hasBegun = true;
    const { lastLogIndex: snapshotIndex, lastLogTerm: snapshotTerm } = first?.type === 'RequestVote' ? first : {};
    const founded = snapshotIndex && (ofServers || snapshotTerm) ? { snapshotIndex, snapshotTerm } : {};
    for (const node of nodes) {
      const startUs = ofServers ? timeUs : this.shared.starts.get(node);
      if (startUs !== undefined) this.trace.add(startUs, node, { name: 'InitState', ...founded });
    }
  }

  private shrink(timeUs: Micros, node: NodeId, size: number): void {
    if (size >= this.size) return;
    this.size = size;
    this.tellSize(timeUs, node);
  }

  private send(written: Written, message: PartialMessage): PartialMessage {
    const { timeUs, link } = written;
    if (message.type === 'AppendEntries') return this.sendEntries(written, message);
    const grants = message.type === 'RequestVoteResponse' && message.granted !== false;
    this.hasVote ||= grants && !message.preVote;
    if (grants || message.type === 'RequestVote') this.voters.active.add(link.from);
    if (message.type === 'RequestVote') this.voters.electors.add(link.from).add(link.to);
    if (message.type === 'RequestVote' && !message.preVote && message.term !== this.campaigns.get(link.from)?.term)
      this.campaigns.set(link.from, { term: message.term, fromUs: timeUs });
    if (message.type === 'AppendEntriesResponse' && message.success !== false) this.allowSnapshot(written, message);
    return this.trace.send(timeUs, link, message);
  }

  private sendEntries({ timeUs, link, members }: Written, message: MessageOf<'AppendEntries'>): PartialMessage {
    const { term, prevLogIndex = 0, entries = [], entryCount = entries.length, leaderCommit: commit = 0 } = message;
    const { voters, trace } = this;
    const node = link.from;
    this.translator.witnesses.noteLeader(node);
    const isNewLeader = term > this.ledTerm;
    const campaign = this.campaigns.get(node);
    if (isNewLeader && campaign?.term === term) this.campaignsUs.set(timeUs, campaign.fromUs);
    if (isNewLeader) this.ledTerm = term;
    // Nobody has voted yet, so this leader may have founded the cluster alone. Its voters are unknown while it adds the others.
    const isFounder = isNewLeader && !this.hasVote && this.settings.ofServers;
    if (isFounder) voters.mayBeFewer = 'founded';
    const possibleVoters = voters.ofLeader({ timeUs, node, members }, { term, commit, end: prevLogIndex + entryCount });
    if (possibleVoters) trace.add(timeUs, node, { name: 'State', possibleVoters });
    if (isFounder) trace.add(timeUs, node, { name: 'State', voters: [] });
    else if (isNewLeader) this.shrink(timeUs, node, voters.fewest(members, node));
    const sent = trace.send(timeUs, link, message);
    if (isFounder) this.tellSize(timeUs, node);
    return sent;
  }

  private allowSnapshot({ timeUs, link, request }: Written, answer: MessageOf<'AppendEntriesResponse'>): void {
    const { term, matchIndex = 0 } = answer;
    const asked = request?.readings[0]?.message;
    const from =
      asked?.type === 'AppendEntries' ? (asked.prevLogIndex ?? 0) : (answer.matchIndex ?? Number.POSITIVE_INFINITY) - 1;
    if (!this.snapshots.mayPrecede(link.from, term, from, matchIndex) || this.fetched.get(link.from) === term) return;
    this.fetched.set(link.from, term);
    this.trace.add(timeUs, link.from, { name: 'InstallSnapshot', term });
  }

  /** Only the number of voters is known. One list for each node that may be missing tells the checker so. */
  private tellSize(timeUs: Micros, node: NodeId): void {
    const { nodes } = this.settings;
    const lists = this.size < nodes.length ? nodes.map((_, at) => nodes.toSpliced(at, 1)) : [nodes];
    for (const list of lists) this.trace.add(timeUs, node, { name: 'State', voters: [list.slice(0, this.size)] });
  }
}

type MessageOf<Type> = Extract<PartialMessage, { readonly type: Type }>;
