import {
  defineSystem,
  type Effect,
  httpClient,
  type Input,
  majority,
  type NodeContext,
  type NodeId,
  type Operation,
  type Outcome,
  outcomes,
  type Protocol,
  type ProtocolStatus,
  type TraceStep,
  type Value,
  z,
} from 'assay/plugin';

const options = z.object({
  records: z
    .enum(['all', 'no-messages', 'few-fields', 'elections', 'states', 'own-answers', 'own-steps', 'nothing'])
    .default('all'),
  bug: z.enum(['none', 'votes-twice']).default('none'),
});

interface Entry {
  readonly term: number;
  readonly digest: number;
  readonly operation?: Operation;
}

type Message = { readonly term: number } & (
  | { readonly type: 'RequestVote'; readonly lastLogIndex: number; readonly lastLogTerm: number }
  | { readonly type: 'RequestVoteResponse'; readonly granted: boolean }
  | { readonly type: 'AppendEntriesResponse'; readonly success: boolean; readonly matchIndex?: number }
  | {
      readonly type: 'AppendEntries';
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      readonly entries: readonly Entry[];
      readonly leaderCommit: number;
    }
);

interface Saved {
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly from: number;
  readonly entries: readonly Entry[];
}

/** Raft as in Figure 2 of the paper. It shares no code with Assay's reference, and has none of its extensions. */
class SmallRaft implements Protocol<Message> {
  private term = 0;
  private votedFor: NodeId | null = null;
  private readonly log: Entry[] = [];
  private role: 'follower' | 'candidate' | 'leader' = 'follower';
  private leader: NodeId | null = null;
  private commitIndex = 0;
  private votes = new Set<NodeId>();
  private readonly next = new Map<NodeId, number>();
  private readonly match = new Map<NodeId, number>();
  private readonly store = new Map<string, Value>();
  private readonly waiting = new Map<Entry, number>();
  private now: Effect<Message>[] = [];
  private afterSync: Effect<Message>[] = [];
  private unsaved: Saved[] = [];
  private readonly peers: readonly NodeId[];
  private readonly options: z.output<typeof options>;

  constructor(private readonly context: NodeContext) {
    this.peers = context.nodes.filter((node) => node !== context.id);
    this.options = options.parse(context.options);
  }

  start(recovered: readonly object[]): Effect<Message>[] {
    for (const { term, votedFor, from, entries } of recovered as Saved[]) {
      Object.assign(this, { term, votedFor });
      this.log.splice(from - 1, this.log.length, ...entries);
    }
    const { term, votedFor, log } = this;
    this.trace({ name: 'InitState', term, votedFor, snapshotIndex: 0, snapshotTerm: 0, log });
    this.waitForLeader();
    return this.effects();
  }

  step(input: Input<Message>): Effect<Message>[] {
    if (input.kind === 'receive') this.receive(input.from, input.message);
    else if (input.kind === 'timer' && this.role === 'leader') this.replicate();
    else if (input.kind === 'timer') this.campaign();
    else if (input.kind === 'request' && this.role === 'leader') {
      const entry = this.propose(input.request.operation);
      this.waiting.set(entry, input.id);
    } else if (input.kind === 'request') {
      this.now.push({ kind: 'reply', id: input.id, response: { type: 'redirect', leader: this.leader } });
    }
    return this.effects();
  }

  status(): ProtocolStatus {
    const { role, term, leader, commitIndex } = this;
    return { up: true, role, term, commitIndex, ...(leader && { leader }), metrics: {} };
  }

  private campaign(): void {
    Object.assign(this, { term: this.term + 1, role: 'candidate', leader: null, votes: new Set([this.context.id]) });
    const { term, log } = this;
    this.trace({ name: 'BecomeCandidate', term });
    this.vote(this.context.id);
    const last = { lastLogIndex: log.length, lastLogTerm: this.termAt(log.length) };
    for (const peer of this.peers) this.send(peer, { type: 'RequestVote', term, ...last });
  }

  private receive(from: NodeId, message: Message): void {
    this.trace({ name: 'Receive', from, message });
    if (message.term > this.term) {
      Object.assign(this, { term: message.term, votedFor: null });
      this.trace({ name: 'UpdateTerm', term: this.term });
      this.save();
      this.follow(null);
    }
    const { term, log } = this;
    const isCurrent = message.term === term;
    if (message.type === 'RequestVote') {
      const own = this.termAt(log.length);
      const isUpToDate =
        message.lastLogTerm > own || (message.lastLogTerm === own && message.lastLogIndex >= log.length);
      const isFree = (this.votedFor ?? from) === from || this.options.bug === 'votes-twice';
      const granted = isCurrent && isFree && isUpToDate;
      if (granted) this.vote(from);
      this.send(from, { type: 'RequestVoteResponse', term, granted });
    } else if (message.type === 'AppendEntries') {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      if (isCurrent) {
        this.follow(from);
        this.waitForLeader();
      }
      if (!isCurrent || this.termAt(prevLogIndex) !== prevLogTerm) {
        this.send(from, { type: 'AppendEntriesResponse', term, success: false });
        return;
      }
      const known = entries.findIndex((entry, position) => this.termAt(prevLogIndex + position + 1) !== entry.term);
      if (known >= 0) this.append(prevLogIndex + known + 1, entries.slice(known));
      const matchIndex = prevLogIndex + entries.length;
      this.commit(Math.min(leaderCommit, matchIndex));
      this.send(from, { type: 'AppendEntriesResponse', term, success: true, matchIndex });
    } else if (message.type === 'RequestVoteResponse') {
      if (!isCurrent || this.role !== 'candidate' || !message.granted) return;
      if (this.votes.add(from).size >= majority(this.context.nodes.length)) this.lead();
    } else if (isCurrent && this.role === 'leader') this.acknowledged(from, message.matchIndex);
  }

  private vote(candidate: NodeId): void {
    if (this.votedFor !== candidate || candidate === this.context.id)
      this.trace({ name: 'Vote', term: this.term, candidate });
    this.votedFor = candidate;
    this.save();
    this.waitForLeader();
  }

  private follow(leader: NodeId | null): void {
    if (this.role === 'follower' && this.leader === leader) return;
    if (this.role === 'leader') this.waitForLeader();
    Object.assign(this, { role: 'follower', leader });
    this.trace({ name: 'BecomeFollower', term: this.term, leader });
  }

  private lead(): void {
    Object.assign(this, { role: 'leader', leader: this.context.id });
    this.trace({ name: 'BecomeLeader', term: this.term, voters: [...this.votes] });
    this.match.clear();
    for (const peer of this.peers) this.next.set(peer, this.log.length + 1);
    this.propose();
  }

  private propose(operation?: Operation): Entry {
    const entry = { term: this.term, digest: this.context.random.int(1, 2 ** 30), ...(operation && { operation }) };
    this.append(this.log.length + 1, [entry]);
    this.replicate();
    return entry;
  }

  private replicate(): void {
    for (const peer of this.peers) {
      const prevLogIndex = (this.next.get(peer) ?? 1) - 1;
      this.send(peer, {
        type: 'AppendEntries',
        term: this.term,
        prevLogIndex,
        prevLogTerm: this.termAt(prevLogIndex),
        entries: this.log.slice(prevLogIndex, prevLogIndex + 20),
        leaderCommit: this.commitIndex,
      });
    }
    this.now.push({ kind: 'set-timer', timer: 'tick', afterUs: 50_000 });
  }

  /** @param index undefined for a rejection */
  private acknowledged(peer: NodeId, index: number | undefined): void {
    const matched = Math.max(this.match.get(peer) ?? 0, index ?? 0);
    this.match.set(peer, matched);
    this.next.set(peer, Math.max(matched + 1, index === undefined ? (this.next.get(peer) ?? 1) - 10 : 1));
    // The highest index that a majority holds. The leader counts towards it, because it syncs each entry before sending
    // it.
    const held =
      [...this.match.values()].sort((one, other) => other - one)[majority(this.context.nodes.length) - 2] ?? 0;
    if (this.termAt(held) === this.term) this.commit(held);
  }

  private commit(commitIndex: number): void {
    if (commitIndex <= this.commitIndex) return;
    const [from, entries] = [this.commitIndex + 1, this.log.slice(this.commitIndex, commitIndex)];
    this.commitIndex = commitIndex;
    this.trace({ name: 'AdvanceCommit', term: this.term, commitIndex, leader: this.role === 'leader' });
    this.trace({ name: 'Apply', from, entries });
    for (const entry of entries) {
      const { f, key = '', value = null } = entry.operation ?? { f: 'none' };
      this.trace({ name: 'Execute', f, key });
      if (f === 'write') this.store.set(key, value);
      const [id, response] = [
        this.waiting.get(entry),
        f === 'read' ? outcomes.ok(this.store.get(key) ?? null) : outcomes.ok(),
      ];
      if (id !== undefined) this.now.push({ kind: 'reply', id, response });
    }
  }

  private append(from: number, entries: readonly Entry[]): void {
    this.log.splice(from - 1, this.log.length, ...entries);
    this.trace({ name: 'Append', term: this.term, from, entries });
    this.save(from);
  }

  private termAt(index: number): number {
    return index === 0 ? 0 : (this.log[index - 1]?.term ?? -1);
  }

  private waitForLeader(): void {
    this.now.push({ kind: 'set-timer', timer: 'tick', afterUs: this.context.random.int(200_000, 300_000) });
  }

  private save(from = this.log.length + 1): void {
    this.unsaved.push({ term: this.term, votedFor: this.votedFor, from, entries: this.log.slice(from - 1) });
  }

  private send(to: NodeId, message: Message): void {
    this.afterSync.push(...this.recorded({ name: 'Send', to, message }), { kind: 'send', to, message });
  }

  private trace(step: TraceStep): void {
    this.now.push(...this.recorded(step));
  }

  private effects(): Effect<Message>[] {
    const { term, votedFor, log, role, commitIndex } = this;
    this.trace({ name: 'State', role, term, votedFor, lastIndex: log.length, commitIndex });
    const { now, afterSync, unsaved: records } = this;
    Object.assign(this, { now: [], afterSync: [], unsaved: [] });
    const synced =
      records.length === 0 ? [] : this.recorded({ name: 'Durable', term, votedFor, lastIndex: log.length });
    return [...now, { kind: 'persist', mode: 'append', records, then: [...synced, ...afterSync] }];
  }

  private recorded(whole: TraceStep): Effect<Message>[] {
    const step = RECORDS[this.options.records](whole);
    return step ? [{ kind: 'trace', step }] : [];
  }
}

const ofRaft = (step: TraceStep) => step.name !== 'State' && step.name !== 'Execute' && step;

/** What each kind of node records of a step. */
const RECORDS: Record<z.output<typeof options>['records'], (step: TraceStep) => TraceStep | false> = {
  all: ofRaft,
  'no-messages': (step) => !('message' in step) && ofRaft(step),
  'few-fields': (step) => {
    const kept = Object.entries(step).filter(([field]) => ['term', 'candidate', 'commitIndex'].includes(field));
    return !('message' in step) && ofRaft(step) && { name: step.name, ...Object.fromEntries(kept) };
  },
  elections: (step) => /^(Become|Vote|Init)/.test(step.name) && step,
  states: (step) => step.name === 'State' && step,
  'own-answers': (step) => {
    if (!('message' in step)) return ofRaft(step);
    const { type, ...fields } = step.message as Message;
    return { ...step, message: { ...fields, type: type.replace('Response', 'Reply') } };
  },
  'own-steps': (step) => step.name !== 'State' && step,
  nothing: () => false,
};

export default defineSystem({
  name: 'small-raft',
  description: 'A Raft of a user, which records more or less of what it does.',
  options,
  offers: ['read', 'write'],
  node: { kind: 'hosted', create: (context) => new SmallRaft(context) },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/operation', body: { operation } }),
      outcome(status, body) {
        if (status === 421 || status === 503) return 'elsewhere';
        return status === 200 ? (body as Outcome) : outcomes.unknown(`status ${status}`);
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    return reply.kind === 'answered' && reply.status === 200 ? (reply.body as ProtocolStatus) : { up: false };
  },
  specification: 'raft',
  limits: { leastNodes: 2 },
});
