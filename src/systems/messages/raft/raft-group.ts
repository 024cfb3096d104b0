import type { Link, Micros, NodeId, PartialMessage } from 'assay/plugin';
import type { RaftSettings } from '../../../conformance/quorum/raft/context.js';
import { RaftJudge } from '../../../conformance/quorum/raft/judge.js';
import type { LogListener, NodeFacts } from '../../../core/contracts/message-log.js';
import { answeredSlotOf, factsOfRaft, type RaftFacts, type RaftMessage } from '../../../core/history/raft/facts.js';
import { MessageLog } from '../log.js';
import type { TranslationSettings } from '../peer-reader.js';
import { quorumTable, Voters } from '../voters.js';
import type { Fields } from './fields.js';
import type { NameMapping } from './mapping.js';
import { MessageCounts } from './tally.js';
import { isNamed, type Traffic, type Translated, type Written } from './traffic.js';
import { Translator } from './translator.js';
import { type UnexplainedTraffic, UnseenSnapshots } from './unseen-snapshots.js';

/** The judge remembers every term of a message or an entry. Beyond this many, further messages are not checked. */
const MOST_TERMS = 20_000;

export interface GroupSettings extends TranslationSettings, Pick<RaftSettings, 'isStrict' | 'mayHaveFailedWrite'> {
  readonly mapping: NameMapping;
  /** Whether the nodes are servers. These may begin with a log, or with one founder. Maelstrom nodes begin alike. */
  readonly ofServers: boolean;
}

/** One Raft group under one reading. It logs the facts of its messages, and what the judge must know beside them. */
export class RaftGroup {
  readonly judge: RaftJudge;
  readonly log: MessageLog<RaftMessage>;
  readonly translator: Translator;
  readonly tally = new MessageCounts();
  readonly voters: Voters;
  readonly snapshots: UnseenSnapshots;
  /** By the time of each leader's first message: when it had first asked for votes in that term. */
  readonly campaignsUs = new Map<Micros, Micros>();
  private readonly campaigns = new Map<NodeId, { readonly term: number; readonly fromUs: Micros }>();
  /** By node: the last term in which the log has said that it may have fetched a snapshot. */
  private readonly fetched = new Map<NodeId, number>();
  /** The size of the cluster as the log has it. */
  private size: number;
  private readonly terms = new Set<number>();
  /** How many syncs the node of the current event had completed. */
  private syncs: number | undefined;
  private hasBegun = false;
  private hasVote = false;
  /** The latest term in which a node has sent AppendEntries. */
  private ledTerm = -1;

  /** @param starts the time of each node's latest start */
  constructor(
    readonly name: string | undefined,
    file: string,
    readonly settings: GroupSettings,
    private readonly shared: { readonly starts: ReadonlyMap<NodeId, Micros>; readonly unexplained: UnexplainedTraffic },
    listeners: readonly LogListener<RaftMessage>[],
  ) {
    const { nodes, mapping, ofServers, durable = false, isStrict, save } = settings;
    const header = { nodes, durable, isStrict, quorums: quorumTable(mapping.quorums, nodes.length, mapping.voters) };
    const syncsOf = settings.syncsOf && (() => this.syncs);
    this.judge = new RaftJudge({ ...settings, ...header, file, syncsOf, namesProperties: true });
    this.log = new MessageLog(file, { protocol: 'raft', ...header }, save, [this.judge, ...listeners]);
    this.translator = new Translator(nodes, mapping, ofServers);
    this.voters = new Voters(nodes, mapping.voters);
    if (name !== undefined) this.voters.mayBeFewer = 'one of several';
    this.snapshots = new UnseenSnapshots(shared.unexplained);
    this.size = nodes.length;
  }

  get isFull(): boolean {
    return this.terms.size > MOST_TERMS;
  }

  /** @param mayHaveForgotten whether the node may have lost what it had stored */
  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.translator.started(node);
    if (!this.hasBegun) return;
    this.tally.firstRestartUs ??= timeUs;
    this.noted(timeUs, node, { started: { mayHaveForgotten } });
  }

  noted(timeUs: Micros, node: NodeId, facts: NodeFacts): void {
    if (!this.hasBegun) this.begin(timeUs);
    if (!this.isFull) this.log.noted(timeUs, node, facts);
  }

  /**
   * Returns undefined for a message that has nothing to do with Raft.
   *
   * @throws UnreadableMessage
   */
  sent(written: Written, named: Fields | undefined): Translated | undefined {
    const { timeUs, link, body, raft } = written;
    const { translator, tally } = this;
    if (this.isFull) return void tally.late++;
    const fields = isNamed(written) ? translator.sent(written, named) : raft && this.comparable(link, raft);
    const { unexplained } = translator.others;
    const asked = body?.type === undefined ? written.request?.body?.type : undefined;
    if (unexplained) this.shared.unexplained.note(link, String(asked ?? unexplained));
    translator.others.unexplained = undefined;
    tally.count(body?.type ?? fields?.type, fields);
    if (fields === undefined || (fields.type === 'Other' && !this.hasBegun)) return undefined;
    if (body) tally.noteNames(body, fields);
    const said = factsOfRaft(fields, this.name);
    const message = Object.assign({ from: link.from, to: link.to, sentUs: timeUs }, said);
    if (!this.hasBegun) this.begin(timeUs, said.facts);
    if (written.voters) this.voters.noteSize(written.voters);
    this.shrink(timeUs, link.from, this.voters.fewest(written.members));
    this.syncs = written.syncs;
    return {
      fields,
      logged: written.isFormer ? this.write({ ...message, isFormer: true }) : this.send(written, message),
    };
  }

  delivered({ timeUs, written, syncs }: Extract<Traffic, { kind: 'delivered' }>, { fields, logged }: Translated): void {
    if (isNamed(written)) this.translator.delivered(written, fields);
    if (logged.facts.asked && !logged.facts.isTentative) this.voters.reached.add(logged.to);
    this.syncs = syncs;
    if (!this.isFull) this.log.delivered(timeUs, [logged]);
  }

  private comparable({ to }: Link, message: PartialMessage): PartialMessage {
    if (message.type !== 'AppendEntries' || !message.entries?.length) return message;
    const first = (message.prevLogIndex ?? 0) + 1;
    const entries = message.entries.map((entry, at) => this.translator.witnesses.comparable(to, entry, first + at));
    return entries.every((entry, at) => entry === message.entries?.[at]) ? message : { ...message, entries };
  }

  /** No leader has sent the log of a server's first candidate. So all founders may have begun with it, as a committed log. */
  private begin(timeUs: Micros, first?: RaftFacts): void {
    const { nodes, ofServers } = this.settings;
    this.hasBegun = true;
    const holds = first?.asked ? first.holds : undefined;
    const started = holds?.slot && (ofServers || holds.epoch) ? { holds } : {};
    for (const node of nodes) {
      const startUs = ofServers ? timeUs : this.shared.starts.get(node);
      if (startUs !== undefined) this.log.noted(startUs, node, { started });
    }
  }

  private shrink(timeUs: Micros, node: NodeId, size: number): void {
    if (size >= this.size) return;
    this.size = size;
    this.tellSize(timeUs, node);
  }

  private write(message: Unlogged): RaftMessage {
    this.terms.add(message.facts.epoch);
    for (const epoch of message.facts.epochs ?? []) if (epoch !== undefined) this.terms.add(epoch);
    return this.log.sent([message])[0] as RaftMessage;
  }

  private send(written: Written, message: Unlogged): RaftMessage {
    const { from, to, sentUs, type, facts } = message;
    const { epoch: term, asked, refused, isTentative } = facts;
    if (type === 'AppendEntries') return this.sendEntries(written, message);
    const grants = type === 'RequestVoteResponse' && !refused;
    this.hasVote ||= grants && !isTentative;
    if (grants || asked) this.voters.active.add(from);
    if (asked) this.voters.electors.add(from).add(to);
    if (asked && !isTentative && term !== this.campaigns.get(from)?.term)
      this.campaigns.set(from, { term, fromUs: sentUs });
    if (type === 'AppendEntriesResponse' && !refused) this.allowSnapshot(written, facts);
    return this.write(message);
  }

  private sendEntries({ timeUs, link, members }: Written, message: Unlogged): RaftMessage {
    const { epoch: term, holds, carries = 0, committed } = message.facts;
    const [commit, end] = [committed?.upTo ?? 0, (holds?.slot ?? 0) + carries];
    const { voters, log } = this;
    const node = link.from;
    this.translator.witnesses.noteLeader(node);
    const isNewLeader = term > this.ledTerm;
    const campaign = this.campaigns.get(node);
    if (isNewLeader && campaign?.term === term) this.campaignsUs.set(timeUs, campaign.fromUs);
    if (isNewLeader) this.ledTerm = term;
    // Nobody has voted yet, so this leader may have founded the cluster alone. Its voters are unknown while it adds the others.
    const isFounder = isNewLeader && !this.hasVote && this.settings.ofServers;
    if (isFounder) voters.mayBeFewer = 'founded';
    const possibleVoters = voters.ofLeader({ timeUs, node, members }, { term, commit, end });
    if (possibleVoters) log.noted(timeUs, node, { possibleVoters });
    if (isFounder) log.noted(timeUs, node, { voters: [] });
    else if (isNewLeader) this.shrink(timeUs, node, voters.fewest(members, node));
    const sent = this.write(message);
    if (isFounder) this.tellSize(timeUs, node);
    return sent;
  }

  private allowSnapshot({ timeUs, link, request }: Written, answer: RaftFacts): void {
    const [term, index] = [answer.epoch, answeredSlotOf(answer)];
    const asked = request?.readings[0]?.logged;
    const from =
      asked?.type === 'AppendEntries' ? (asked.facts.holds?.slot ?? 0) : (index ?? Number.POSITIVE_INFINITY) - 1;
    if (!this.snapshots.mayPrecede(link.from, term, from, index ?? 0) || this.fetched.get(link.from) === term) return;
    this.fetched.set(link.from, term);
    this.log.noted(timeUs, link.from, { fetchedIn: term });
  }

  /** Only the number of voters is known. One list for each node that may be missing tells the judge so. */
  private tellSize(timeUs: Micros, node: NodeId): void {
    const { nodes } = this.settings;
    const lists = this.size < nodes.length ? nodes.map((_, at) => nodes.toSpliced(at, 1)) : [nodes];
    for (const list of lists) this.log.noted(timeUs, node, { voters: list.slice(0, this.size) });
  }
}

type Unlogged = Omit<RaftMessage, 'id'>;
