import type { Said } from '../../../core/contracts/message-log.js';
import { PROTOCOL_TRAITS, type ProtocolTraits } from '../../../core/contracts/protocol-traits.js';
import type { QuorumProtocol } from '../../../core/contracts/quorum-facts.js';
import type { RaftSaid } from '../../../core/history/raft/facts.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Link } from '../../../core/ports/faults.js';
import { isCampaign, type MessageKind, NO_TERM, type StepMessage } from '../../../core/ports/message-patterns.js';
import type { RaftWire } from '../../../core/ports/steering.js';
import { EpochNumbers, ofFacts, ofRaft } from './step-messages.js';

/** A message has left its sender, or has reached its receiver. */
export interface WireEvent extends Link {
  readonly phase: 'sent' | 'delivered';
  readonly kind: MessageKind;
  readonly message: StepMessage;
}

/** What a node's messages have shown of it. It may have moved on since. */
export class NodeView {
  term = 0;
  /** A node that asks for pre-votes counts as a candidate. */
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  isPreCandidate = false;
  /** The latest term in which it has voted, and for whom. */
  vote: { readonly term: number; readonly candidate: NodeId } | undefined;
  /** Its log is at least this long, unless a leader has shortened it since. */
  lastIndex = 0;
  lastTerm = 0;
  /** The latest term of which it has acknowledged an entry. */
  followedTerm = 0;
  /** Of its latest term as leader: its last index at the start, its commit index, and the acknowledgements that it got. */
  electedAt = 0;
  commitIndex = 0;
  /** The highest commit index that it has announced or has been told. */
  knownCommit = 0;
  /** The highest index that a follower has acknowledged to it, whether or not that arrived: in this term, and in its last. */
  acknowledged = 0;
  formerlyAcknowledged = 0;
  readonly matched = new Map<NodeId, number>();

  announce(commit: number): void {
    this.commitIndex = Math.max(this.commitIndex, commit);
    this.knownCommit = Math.max(this.knownCommit, this.commitIndex);
  }

  /** Raft §5.4.1 */
  isAsUpToDateAs(other: NodeView): boolean {
    return (this.lastTerm - other.lastTerm || this.lastIndex - other.lastIndex) >= 0;
  }
}

/** The nodes of one group, as their messages show them. */
export class ClusterView {
  /** The highest term in which a node has led. */
  ledTerm = 0;
  elections = 0;
  hasPreVotes = false;
  /** Whether a node has accepted a single slot, and not a whole log. */
  hasHoles = false;
  /** Whether a step has seen a node raise its term twice without any answer, which pre-votes would prevent. */
  raisesTermsAlone = false;
  /** The most entries in a message that ended before its sender's log did. 0 until a leader has divided its entries. */
  batchSize = 0;
  private readonly nodes = new Map<NodeId, NodeView>();

  /** @param protocol absent for Raft */
  constructor(readonly protocol?: QuorumProtocol) {}

  get traits(): ProtocolTraits {
    return PROTOCOL_TRAITS[this.protocol ?? 'raft'];
  }

  of(node: NodeId): NodeView {
    return getOrAdd(this.nodes, node, () => new NodeView());
  }

  /** The node that leads the highest term, unless it is known to have stepped down. */
  get leader(): NodeId | undefined {
    return [...this.nodes].find(([, { role, term }]) => role === 'leader' && term >= this.ledTerm)?.[0];
  }

  observe({ phase, from, to, kind, message }: WireEvent): void {
    if (phase === 'sent') this.sent(from, to, kind, message);
    else if (kind !== 'PreVote' && kind !== 'PreVoteResponse' && kind !== 'RequestVote') {
      // A node that hears from a leader may ignore a candidate, so only its answer shows that it has taken that term.
      const receiver = this.of(to);
      if (message.term > receiver.term) Object.assign(receiver, { term: message.term, role: 'follower' });
      receiver.knownCommit = Math.max(receiver.knownCommit, message.commit ?? 0);
      if (message.term !== receiver.term || !kind.endsWith('Response')) return;
      const index = acknowledgedBy(message, receiver);
      if (index !== undefined) receiver.matched.set(from, Math.max(index, receiver.matched.get(from) ?? 0));
    }
  }

  private sent(from: NodeId, to: NodeId, kind: MessageKind, message: StepMessage): void {
    const sender = this.of(from);
    const { term, commit = 0 } = message;
    const isPreVote = kind === 'PreVote';
    this.hasHoles ||= message.hasHoles === true;
    // Zab's elections have no epoch. A node shows its log in them only while it seeks a leader.
    if (term === NO_TERM && message.lastIndex !== undefined) sender.role = 'candidate';
    if (kind === 'Other') sender.announce(commit);
    if (isCampaign(message) && (isPreVote || term >= sender.term)) {
      if (!isPreVote && sender.role === 'leader' && term === sender.term) return;
      sender.role = 'candidate';
      sender.isPreCandidate = isPreVote;
      sender.lastIndex = message.lastIndex ?? sender.lastIndex;
      sender.lastTerm = message.lastTerm ?? sender.lastTerm;
      if (!isPreVote) Object.assign(sender, { term, vote: { term, candidate: from } });
    }
    this.hasPreVotes ||= isPreVote;
    if (isPreVote || kind === 'PreVoteResponse' || term < sender.term) return;
    if (term > sender.term) Object.assign(sender, { term, role: 'follower' });
    if (kind === 'RequestVoteResponse' && message.success) sender.vote = { term, candidate: to };
    if (kind === 'AppendEntriesResponse' && to === this.leader && term === this.of(to).term) {
      sender.role = 'follower';
      const [leader, index] = [this.of(to), message.index ?? 0];
      // An answer to a heartbeat may name any earlier index. Only an entry of the leader's term ends a longer log for sure.
      const isReplaced = index > leader.electedAt && sender.followedTerm < term;
      if (isReplaced) sender.followedTerm = term;
      sender.lastIndex = isReplaced ? index : Math.max(sender.lastIndex, index);
      if (index >= leader.lastIndex) sender.lastTerm = leader.lastTerm;
      leader.acknowledged = Math.max(leader.acknowledged, index);
    }
    if (kind !== 'AppendEntries') return;
    if (sender.role !== 'leader') {
      Object.assign(sender, {
        role: 'leader',
        electedAt: sender.lastIndex,
        commitIndex: 0,
        acknowledged: 0,
        formerlyAcknowledged: sender.acknowledged,
      });
      sender.matched.clear();
      // In the other protocols, a new leader takes its log from the promises.
      if (this.protocol) sender.lastIndex = 0;
      this.elections++;
    }
    this.ledTerm = Math.max(this.ledTerm, term);
    const end = message.index ?? 0;
    if (end < sender.lastIndex) this.batchSize = Math.max(this.batchSize, end - (message.previous ?? 0));
    sender.lastIndex = Math.max(sender.lastIndex, end);
    if (sender.lastIndex > sender.electedAt) sender.lastTerm = term;
    sender.announce(commit);
  }
}

/** An acknowledgement that names no index stands for all that the leader has sent. */
function acknowledgedBy(message: StepMessage, leader: NodeView): number | undefined {
  const isBare = message.kind === 'AppendEntriesResponse' && message.success !== false;
  return message.index ?? (isBare ? leader.lastIndex : undefined);
}

/**
 * Follows the group that serves the clients. Servers with several groups also keep their own data in one, and the
 * messages of such a group always pass.
 */
export class GroupWire implements RaftWire {
  onEvent: ((event: WireEvent) => void) | undefined;
  /** While set, it gets each event of the group. */
  recorded: WireEvent[] | undefined;
  /** How many entries the messages of all groups have carried, each as often as it was sent. */
  entriesSent = 0;
  /** The one slot that each instance has proposed. Undefined once one has proposed a second. */
  private onlySlots: Map<string | undefined, number> | undefined = new Map();
  private readonly views = new Map<string | undefined, ClusterView>();
  private readonly groupOf = new WeakMap<StepMessage, string | undefined>();
  private noted: StepMessage[] = [];
  private group: string | undefined;
  private lastWithEntries: string | undefined;
  private readonly epochs = new EpochNumbers();

  constructor(private readonly protocol?: QuorumProtocol) {}

  /** No step can follow such a server, because each update goes to a new group. */
  get hasEpochsPerSlot(): boolean {
    return !!this.onlySlots && this.onlySlots.size > 0 && !this.onlySlots.has(undefined);
  }

  get view(): ClusterView {
    return this.viewOf(this.group);
  }

  /** Call when a client's update has succeeded outside any step. */
  followLastEntry(): void {
    this.group = this.lastWithEntries;
  }

  note(said: Said): void {
    const { epoch, instance, proposed } = said.facts ?? {};
    const [name, slot] = [instance?.toString(), this.protocol && proposed?.slot];
    if (slot !== undefined && this.onlySlots && getOrAdd(this.onlySlots, name, () => slot) !== slot)
      this.onlySlots = undefined;
    const message = this.protocol ? ofFacts(said, this.epochs) : ofRaft(said as RaftSaid);
    const group = name ?? (epoch === undefined && this.protocol ? this.group : undefined);
    const { entries = 0 } = message;
    if (entries > 0) this.lastWithEntries = group;
    this.entriesSent += entries;
    this.groupOf.set(message, group);
    this.noted.push(message);
  }

  written(link: Link): readonly StepMessage[] {
    const { noted } = this;
    this.noted = [];
    for (const message of noted) this.observe('sent', link, message);
    return noted.filter((message) => this.groupOf.get(message) === this.group);
  }

  delivered(link: Link, message: StepMessage): void {
    this.observe('delivered', link, message);
  }

  private observe(phase: WireEvent['phase'], { from, to }: Link, message: StepMessage): void {
    const group = this.groupOf.get(message);
    const event = { phase, from, to, kind: message.kind, message };
    this.viewOf(group).observe(event);
    if (group !== this.group) return;
    this.recorded?.push(event);
    this.onEvent?.(event);
  }

  private viewOf(group: string | undefined): ClusterView {
    return getOrAdd(this.views, group, () => new ClusterView(this.protocol));
  }
}
