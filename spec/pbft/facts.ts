import type { PbftMessage } from './messages.js';
import { type CheckpointVotes, type Digest, type SignedViewChange, withMember } from './replica.js';
import type { Assignment, PreparedCertificate } from './view-change.js';

/**
 * The model's shared state: everything that honest replicas have signed so far. A certificate can contain only these
 * signatures, because nobody can forge one. Every traitor has all of them, because traitors control the network.
 */
export interface Facts {
  /** PRE-PREPAREs and PREPAREs. */
  readonly proposals: readonly SignedProposal[];
  readonly checkpoints: readonly CheckpointVotes[];
  /** The decisions that replicas have broadcast as executed. */
  readonly decisions: readonly ToldDecision[];
  /**
   * The VIEW-CHANGEs for views whose primary is a traitor. Those for other views are not kept here, because only honest
   * replicas receive them.
   */
  readonly viewChanges: readonly SignedViewChange[];
  /** Number of restarts so far; absent if there was none. */
  readonly restarts?: number;
}

export interface SignedProposal extends PreparedCertificate<Digest> {
  readonly replicas: readonly number[];
}

export interface ToldDecision extends Assignment<Digest | null> {
  readonly replicas: readonly number[];
}

export const NO_FACTS: Facts = { proposals: [], checkpoints: [], decisions: [], viewChanges: [] };

/** Adds the signatures that an honest replica creates by sending this message. */
export function withMessage(facts: Facts, message: PbftMessage, treacherous: (view: number) => boolean): Facts {
  switch (message.type) {
    case 'PrePrepare':
    case 'Prepare': {
      const { view, sequence, digest, from } = message;
      return withProposal(facts, { view, sequence, digest }, from);
    }
    case 'NewView':
      return message.prePrepares.reduce(
        (known, assignment) => withProposal(known, { view: message.view, ...assignment }, message.from),
        facts,
      );
    case 'Checkpoint': {
      const { sequence, history, from } = message;
      return { ...facts, checkpoints: withSigner(facts.checkpoints, { sequence, history, replicas: [] }, from) };
    }
    case 'Decided': {
      const { sequence, digest, from } = message;
      return { ...facts, decisions: withSigner(facts.decisions, { sequence, digest, replicas: [] }, from) };
    }
    case 'ViewChange': {
      const { content } = message;
      if (!treacherous(content.view)) return facts;
      const told = facts.viewChanges.some(({ view, replica }) => view === content.view && replica === content.replica);
      return told ? facts : { ...facts, viewChanges: ordered([...facts.viewChanges, content]) };
    }
    case 'Commit':
    case 'Other':
      return facts;
  }
}

function withProposal(facts: Facts, proposal: PreparedCertificate<Digest>, replica: number): Facts {
  return { ...facts, proposals: withSigner(facts.proposals, { ...proposal, replicas: [] }, replica) };
}

/** Adds `replica` to the signers of `signed`. */
export function withSigner<Signed extends { readonly replicas: readonly number[] }>(
  list: readonly Signed[],
  signed: Signed,
  replica: number,
): readonly Signed[] {
  const key = keyOf(signed);
  const known = list.find((each) => keyOf(each) === key) ?? signed;
  if (known.replicas.includes(replica)) return list;
  const more = { ...known, replicas: withMember(known.replicas, replica) };
  return ordered([...list.filter((each) => keyOf(each) !== key), more]);
}

function keyOf(signed: { readonly replicas: readonly number[] }): string {
  return JSON.stringify({ ...signed, replicas: undefined });
}

/** Sorts items, so that lists with the same items are equal. */
export function ordered<Item>(list: readonly Item[]): Item[] {
  return list
    .map((item) => ({ item, text: JSON.stringify(item) }))
    .sort((left, right) => (left.text < right.text ? -1 : 1))
    .map(({ item }) => item);
}
