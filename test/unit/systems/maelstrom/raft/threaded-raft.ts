import { majority, Random } from 'assay/plugin';
import type { Body, TrackedMessage } from '../../../../../src/systems/maelstrom/message.js';
import type { Observer } from '../../../../../src/systems/maelstrom/observer.js';

export type Bug =
  | 'votes twice'
  | 'ignores logs when it votes'
  | 'counts duplicated votes'
  | 'counts stale votes'
  | 'takes two for a majority'
  | 'commits with a minority'
  | 'commits entries of earlier terms'
  | 'truncates for a stale request'
  | 'counts stale answers'
  | 'ignores prevLogTerm'
  | 'stays leader in a later term'
  | 'accepts an earlier term'
  | 'stores no vote';

/** Safe departures from the specification. */
export type Variant = 'commits what all have' | 'checks no heartbeat' | 'gives up its own vote';

export interface Trial {
  readonly seed: number;
  readonly nodes: readonly string[];
  readonly steps: number;
  readonly quirk?: Bug | Variant | undefined;
  /** Default: true. */
  readonly hasKills?: boolean;
  /** Whether no message is duplicated, and no process repeats the id of an earlier one's request. Default: false. */
  readonly isLikeTcp?: boolean;
  /** Turns a message of the tutorial, with indexes from 1 and no dummy entry, into what the node writes. */
  readonly dialect: (body: Body) => Body;
}

interface Entry {
  readonly term: number;
  readonly op: { readonly type: 'write'; readonly key: number; readonly value: number };
}

interface Packet {
  readonly from: string;
  readonly to: string;
  readonly body: {
    readonly type: string;
    readonly term: number;
    readonly last_log_index?: number;
    readonly last_log_term?: number;
    readonly prev_log_index?: number;
    readonly prev_log_term?: number;
    readonly entries?: readonly Entry[];
    readonly leader_commit?: number;
    readonly vote_granted?: boolean;
    readonly success?: boolean;
    readonly match_index?: number;
    readonly msg_id?: number | undefined;
    readonly in_reply_to?: number | undefined;
  };
}

/**
 * A durable Raft that behaves as if it had threads: it handles delivered messages, and writes finished ones, in any
 * order.
 */
class Node {
  inbox: Packet[] = [];
  outbox: Packet[] = [];
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  private term = 0;
  private vote: string | undefined;
  private readonly log: Entry[] = [];
  private commit = 0;
  private lastId = 0;
  private votes: string[] = [];
  private readonly progress = new Map<string, { next: number; match: number }>();

  constructor(
    readonly id: string,
    private readonly peers: readonly string[],
    private readonly quirk: Trial['quirk'],
  ) {}

  restart(keepsIds = false): void {
    Object.assign(this, { inbox: [], outbox: [], role: 'follower', commit: 0, lastId: keepsIds ? this.lastId : 0 });
    if (this.quirk === 'stores no vote') this.vote = undefined;
  }

  campaign(): void {
    Object.assign(this, { role: 'candidate', term: this.term + 1, vote: this.id, votes: [this.id] });
    const last = { last_log_index: this.log.length, last_log_term: this.termAt(this.log.length) ?? 0 };
    for (const peer of this.peers) this.send(peer, { type: 'request_vote', ...last, msg_id: ++this.lastId });
  }

  propose(key: number): void {
    this.log.push({ term: this.term, op: { type: 'write', key, value: 1 } });
  }

  replicate(most: number): void {
    for (const [peer, { next }] of this.progress) {
      const previous = { prev_log_index: next - 1, prev_log_term: this.termAt(next - 1) ?? 0 };
      const rest = { entries: this.log.slice(next - 1, next - 1 + most), leader_commit: this.commit };
      this.send(peer, { type: 'append_entries', ...previous, ...rest, msg_id: ++this.lastId });
    }
  }

  handle({ from, body }: Packet): void {
    if (body.term > this.term) {
      Object.assign(this, { term: body.term, vote: undefined });
      if (this.role !== 'leader' || this.quirk !== 'stays leader in a later term') this.role = 'follower';
    }
    const in_reply_to = body.msg_id;
    if (body.type === 'request_vote')
      this.send(from, { type: 'request_vote_res', vote_granted: this.grants(from, body), in_reply_to });
    else if (body.type === 'append_entries')
      this.send(from, { type: 'append_entries_res', ...this.accepts(body), in_reply_to });
    else if (body.type === 'request_vote_res') this.countVote(from, body);
    else this.countAnswer(from, body);
  }

  private termAt(index: number): number | undefined {
    return index === 0 ? 0 : this.log[index - 1]?.term;
  }

  private send(to: string, body: Omit<Packet['body'], 'term'>): void {
    this.outbox.push({ from: this.id, to, body: { ...body, term: this.term } });
  }

  private grants(from: string, { term, last_log_index: index = 0, last_log_term: last = 0 }: Packet['body']): boolean {
    const own = this.termAt(this.log.length) ?? 0;
    const isUpToDate =
      last > own || (last === own && index >= this.log.length) || this.quirk === 'ignores logs when it votes';
    const givesUp = this.quirk === 'gives up its own vote' && this.role === 'candidate';
    const isFree = (this.vote ?? from) === from || givesUp || (this.quirk === 'votes twice' && this.vote !== this.id);
    if (term !== this.term || !isUpToDate || !isFree) return false;
    Object.assign(this, { vote: from, role: 'follower' });
    return true;
  }

  private countVote(from: string, { term, vote_granted }: Packet['body']): void {
    if (this.role !== 'candidate' || !vote_granted || (term !== this.term && this.quirk !== 'counts stale votes'))
      return;
    if (!this.votes.includes(from) || this.quirk === 'counts duplicated votes') this.votes.push(from);
    if (this.votes.length < (this.quirk === 'takes two for a majority' ? 2 : majority(this.peers.length + 1))) return;
    this.role = 'leader';
    for (const peer of this.peers) this.progress.set(peer, { next: this.log.length + 1, match: 0 });
  }

  private accepts(request: Packet['body']): { success: boolean; match_index?: number } {
    const { term, prev_log_index: previous = 0, prev_log_term, entries = [], leader_commit = 0 } = request;
    const { quirk, log } = this;
    if (term < this.term && (quirk !== 'accepts an earlier term' || this.role === 'leader')) return { success: false };
    this.role = 'follower';
    if (quirk === 'checks no heartbeat' && entries.length === 0) return { success: true, match_index: 0 };
    if (quirk === 'ignores prevLogTerm' ? previous > log.length : this.termAt(previous) !== prev_log_term)
      return { success: false };
    const conflict =
      quirk === 'truncates for a stale request'
        ? 0
        : entries.findIndex((entry, at) => log[previous + at]?.term !== entry.term);
    if (conflict >= 0) log.splice(previous + conflict, log.length, ...entries.slice(conflict));
    this.commit = Math.max(this.commit, Math.min(leader_commit, previous + entries.length));
    return { success: true, match_index: previous + entries.length };
  }

  private countAnswer(from: string, { term, success, match_index = 0 }: Packet['body']): void {
    const { quirk, log } = this;
    const follower = this.progress.get(from);
    if (this.role !== 'leader' || follower === undefined || term !== this.term) return;
    if (success) follower.match = Math.max(follower.match, quirk === 'counts stale answers' ? log.length : match_index);
    follower.next = Math.min(log.length + 1, Math.max(follower.match + 1, success ? follower.next : follower.next - 2));
    const copies = [log.length, ...[...this.progress.values()].map(({ match }) => match)].sort(
      (one, other) => other - one,
    );
    const index = copies[quirk === 'commits with a minority' ? 1 : majority(copies.length) - 1] ?? 0;
    if (this.termAt(index) === this.term || quirk === 'commits entries of earlier terms')
      this.commit = Math.max(this.commit, index);
    if (quirk === 'commits what all have') this.commit = Math.max(this.commit, copies.at(-1) ?? 0);
  }
}

/** Runs a cluster under loss, duplication, reordering, partitions and kills, and shows its messages to the observer. */
export function runThreaded(
  { seed, nodes: ids, steps, quirk, dialect, hasKills = true, isLikeTcp }: Trial,
  observer: Observer,
): void {
  const random = new Random(seed);
  const nodes = ids.map(
    (id) =>
      new Node(
        id,
        ids.filter((peer) => peer !== id),
        quirk,
      ),
  );
  const network: { packet: Packet; envelope: TrackedMessage }[] = [];
  // Removes a random item, usually one of the last four, so that some items wait for a long time.
  const any = <Item>(items: Item[]) =>
    items.splice(random.int(random.chance(0.9) ? Math.max(0, items.length - 4) : 0, items.length - 1), 1)[0] as Item;
  let isolated: readonly string[] = [];
  for (const id of ids) observer.started?.(0, id);
  for (let step = 0; step < steps; step++) {
    const node = random.pick(nodes);
    if (random.chance(0.002)) isolated = ids.filter(() => random.chance(0.25));
    if (random.chance(0.003) && hasKills) {
      node.restart(isLikeTcp);
      observer.started?.(step, node.id);
    }
    if (node.role !== 'leader' && random.chance(0.012)) node.campaign();
    if (node.role === 'leader' && random.chance(0.08)) node.propose(step);
    if (node.role === 'leader' && random.chance(0.15)) node.replicate(random.pick([0, 1, 2, 100]));
    if (node.inbox.length > 0 && random.chance(0.8)) node.handle(any(node.inbox));
    while (node.outbox.length > 0 && random.chance(0.7)) {
      const packet = any(node.outbox);
      const { from, to, body } = packet;
      const written = JSON.parse(JSON.stringify(dialect(body)));
      const envelope = { id: step * 100 + node.outbox.length, writer: from, src: from, dest: to, body: written };
      observer.sent?.(step, envelope);
      if (isolated.includes(from) === isolated.includes(to) && random.chance(0.95)) network.push({ packet, envelope });
    }
    if (network.length === 0 || random.chance(0.2)) continue;
    const copy = any(network);
    if (random.chance(0.1) && !isLikeTcp) network.push(copy);
    observer.delivered?.(step, copy.envelope);
    nodes.find(({ id }) => id === copy.packet.to)?.inbox.push(copy.packet);
  }
}
