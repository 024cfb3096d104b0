import type { Effect, Input } from '../../../core/contracts/protocol.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { batchDigest } from '../digests.js';
import type { Commit, Digest, PbftMessage, Prepare, Proposal, Request } from '../messages.js';
import { primaryOf } from '../quorums.js';
import { BoundedMap } from './bounded-map.js';
import type { Effects } from './hooks.js';
import { requestOf, type TraitorTools } from './tools.js';

/** Maximum numbers of slots and of clients that a traitor remembers. */
const MAX_SLOTS = 500;
const MAX_REQUESTS = 64;

interface Place {
  readonly view: number;
  readonly sequence: number;
}

/** The two proposals for one sequence number in one view, and the replicas' votes for them. */
interface Slot {
  /**
   * If this traitor is the primary, the proposals for the two sides: the inner honest replica's, and a conflicting one.
   */
  own: Proposal | undefined;
  other: Proposal | undefined;
  readonly digests: Set<Digest>;
  /** The digest that each replica voted for, as far as this traitor has received its vote. */
  readonly votes: Map<NodeId, Digest>;
  /** Replicas to which this traitor has already sent votes for the digest that they support. */
  readonly supported: Set<NodeId>;
  /** Votes held back until the receiver's own vote is known, because a replica counts only a sender's first vote. */
  readonly waiting: Map<NodeId, (Prepare | Commit)[]>;
  /** This traitor's votes, so that each is signed only once. */
  readonly ownVotes: Map<string, Prepare | Commit>;
}

/**
 * Supports two proposals for one sequence number of one view. As primary, the traitor sends one proposal to each side,
 * each with a COMMIT for it. As backup, it sends each replica votes for the digest that this replica itself supports.
 * Every replica broadcasts its votes, so several traitors can act together without messages of their own.
 */
export class Equivocation {
  private readonly slots = new BoundedMap<string, Slot>(MAX_SLOTS);
  /**
   * The latest request of each client. Conflicting proposals are built from these real requests, because replicas
   * reject invented ones.
   */
  private readonly requests = new BoundedMap<string, Request>(MAX_REQUESTS);

  constructor(private readonly tools: TraitorTools) {}

  /** The effects that replace the sending of `message`. */
  send(to: NodeId, message: PbftMessage): Effects {
    switch (message.type) {
      case 'PrePrepare':
        return this.propose(to, message);
      case 'Prepare':
      case 'Commit':
        return this.vote(to, message);
      default:
        return [{ kind: 'send', to, message }];
    }
  }

  /** Additional effects of an input. */
  afterInput(input: Input<PbftMessage>): Effects {
    if (input.kind === 'request') {
      const request = requestOf(input.request, this.tools.limits);
      if (request) this.requests.set(request.client, request);
      return [];
    }
    if (input.kind !== 'receive') return [];
    const { message } = input;
    switch (message.type) {
      case 'Request':
        this.requests.set(message.client, message);
        return [];
      case 'PrePrepare':
        for (const request of message.requests) this.requests.set(request.client, request);
        return this.noteVote(message);
      case 'Prepare':
      case 'Commit':
        return this.noteVote(message);
      default:
        return [];
    }
  }

  private propose(to: NodeId, proposal: Proposal): Effects {
    const slot = this.slot(proposal);
    if (slot.own?.digest !== proposal.digest) {
      slot.own = proposal;
      slot.other = this.otherProposal(proposal);
    }
    const proposed = this.tools.isAgainst(to) ? slot.other : slot.own;
    if (slot.other === undefined || proposed === undefined) return [{ kind: 'send', to, message: proposal }];
    return [
      this.tools.sendFalse(to, proposed),
      this.tools.sendFalse(to, this.ownVote('Commit', proposed, proposed.digest)),
    ];
  }

  private vote(to: NodeId, vote: Prepare | Commit): Effects {
    const slot = this.slot(vote);
    slot.digests.add(vote.digest);
    const digest = this.digestSentTo(to, slot, vote);
    if (digest !== undefined) return [this.voteFor(to, vote, digest)];
    const waiting = slot.waiting.get(to) ?? [];
    if (!waiting.some(({ type }) => type === vote.type)) waiting.push(vote);
    slot.waiting.set(to, waiting);
    return [];
  }

  private voteFor(to: NodeId, vote: Prepare | Commit, digest: Digest): Effect<PbftMessage> {
    if (digest === vote.digest) return { kind: 'send', to, message: vote };
    return this.tools.sendFalse(to, this.ownVote(vote.type, vote, digest));
  }

  /** Records which digest a replica supports, sends it the votes that were held back, and supports both proposals. */
  private noteVote(message: Proposal | Prepare | Commit): Effects {
    const slot = this.slot(message);
    const { replica, digest } = message;
    slot.digests.add(digest);
    if (message.type === 'PrePrepare' || slot.votes.has(replica)) return this.support(slot, message);
    slot.votes.set(replica, digest);
    const released = (slot.waiting.get(replica) ?? []).map((vote) => this.voteFor(replica, vote, digest));
    slot.waiting.delete(replica);
    return [...released, ...this.support(slot, message)];
  }

  /** Once two digests are known, sends each replica votes for the digest that it supports. */
  private support(slot: Slot, place: Place): Effects {
    if (slot.own !== undefined || slot.digests.size < 2) return [];
    return [...slot.votes].flatMap(([node, digest]) => {
      if (slot.supported.has(node)) return [];
      slot.supported.add(node);
      const votes = [this.ownVote('Prepare', place, digest), this.ownVote('Commit', place, digest)];
      return votes.map((vote) => this.tools.sendFalse(node, vote));
    });
  }

  /** The digest that the primary sent to `node`. Undefined if this traitor cannot know it until `node` has voted. */
  private digestSentTo(node: NodeId, slot: Slot, { view, digest }: Prepare | Commit): Digest | undefined {
    const { tools } = this;
    if (slot.own !== undefined) return tools.isAgainst(node) ? (slot.other?.digest ?? digest) : slot.own.digest;
    const voted = slot.votes.get(node);
    if (voted !== undefined) return voted;
    const isKnown =
      tools.isAgainst(node) === tools.isAgainst(tools.id) || node === primaryOf(view, tools.context.nodes);
    return isKnown ? digest : undefined;
  }

  /**
   * A conflicting batch for the same sequence number, built from real client requests: the same ones in another order,
   * or those of another client. Undefined if no such batch is possible.
   */
  private otherProposal(proposal: Proposal): Proposal | undefined {
    const { random, keys, options } = this.tools;
    const batch = proposal.requests;
    const [first] = batch;
    const others = this.requests.values().filter(({ client }) => batch.every((request) => request.client !== client));
    const batches: (readonly Request[])[] = [];
    if (batch.length > 1) batches.push(batch.toReversed(), batch.slice(1));
    if (first && others.length > 0) {
      batches.push([random.pick(others)]);
      if (batch.length < options.batchRequests) batches.push([...batch, random.pick(others)]);
    }
    if (batches.length === 0) return undefined;
    const requests = random.pick(batches);
    const digest = batchDigest(keys, requests);
    if (digest === proposal.digest) return undefined;
    return this.tools.alter(proposal, { requests, digest });
  }

  private ownVote(type: 'Prepare' | 'Commit', place: Place, digest: Digest): Prepare | Commit {
    const { ownVotes } = this.slot(place);
    const name = `${type} ${digest}`;
    const { view, sequence } = place;
    const vote =
      ownVotes.get(name) ??
      this.tools.authenticator.authenticate<Prepare | Commit>({ type, view, sequence, digest, replica: this.tools.id });
    ownVotes.set(name, vote);
    return vote;
  }

  private slot({ view, sequence }: Place): Slot {
    const name = `${view}:${sequence}`;
    let slot = this.slots.get(name);
    if (slot === undefined) {
      const nothing = { own: undefined, other: undefined };
      const memory = { votes: new Map(), waiting: new Map(), ownVotes: new Map() };
      slot = { ...nothing, ...memory, digests: new Set(), supported: new Set() };
      this.slots.set(name, slot);
    }
    return slot;
  }
}
