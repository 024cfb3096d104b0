import type { Commit, PbftMessage, PrePrepare, Prepare } from '../../../../spec/pbft/messages.js';
import type { Digest, SignedViewChange } from '../../../../spec/pbft/replica.js';
import type { Assignment } from '../../../../spec/pbft/view-change.js';
import { mix32 } from '../../../core/kernel/hash.js';
import { NO_INDEX } from '../../trace-reader.js';
import { NULL_DIGEST, type ProposedDigest, readNewView, readViewChange, type ViewChangeRef } from '../message.js';
import type { PbftReader } from '../reader.js';

/** Converts a digest in a trace to the specification's form. */
export function toSpecDigest(recorded: string): string | null {
  return recorded === NULL_DIGEST ? null : recorded;
}

export function toSpecAssignment({ sequence, digest }: ProposedDigest): Assignment {
  return { sequence, digest: toSpecDigest(digest) };
}

/**
 * Converts the message that the reader has just read to the specification's form. Its `from` is the author, not the
 * `carrier` that delivered it.
 */
export function toSpecMessage(reader: PbftReader, carrier: number, to: number): PbftMessage | undefined {
  const { type, author: from, view, sequence, digest, message } = reader;
  switch (from === NO_INDEX ? '' : type) {
    case 'PrePrepare':
    case 'Prepare':
    case 'Commit':
      return { from, to, type: type as 'Prepare', view, sequence, digest: toSpecDigest(digest) };
    case 'Decided':
      return { from, to, type: 'Decided', sequence, digest: toSpecDigest(digest) };
    case 'Checkpoint':
      return { from, to, type: 'Checkpoint', sequence, history: digest };
    case 'ViewChange': {
      const change = readViewChange(message);
      return change && { from, to, type: 'ViewChange', content: viewChangeFor(change, reader) };
    }
    case 'NewView': {
      const told = readNewView(message);
      if (told === undefined) return undefined;
      const viewChanges = told.viewChanges.map((change) => viewChangeFor(change, reader));
      return { from, to, type: 'NewView', view, viewChanges, prePrepares: told.proposals.map(toSpecAssignment) };
    }
    default:
      return { from: carrier, to, type: 'Other', kind: type };
  }
}

/**
 * Caches for converted VIEW-CHANGEs and their hashes, since one may have hundreds of certificates. In the simulator,
 * senders, receivers and NEW-VIEWs share one object, so the work is done only once.
 */
const converted = new WeakMap<ViewChangeRef, SignedViewChange>();
const hashes = new WeakMap<SignedViewChange['prepared'], number>();

function viewChangeFor(change: ViewChangeRef, reader: PbftReader): SignedViewChange {
  const known = converted.get(change);
  if (known !== undefined) return known;
  const { view, stable, replica, proof, prepared, prePrepared } = change;
  const history = proof[0]?.digest ?? '';
  const certificate = (claim: ProposedDigest & { readonly view: number }) => ({
    view: claim.view,
    ...toSpecAssignment(claim),
  });
  const content = {
    view,
    stable,
    history,
    replica: reader.nodeIndexOf(replica),
    prepared: prepared.map(certificate),
    prePrepared: prePrepared.map(certificate),
    signers: {
      checkpoint: proof.map((vote) =>
        vote.digest === history && vote.sequence === stable ? reader.nodeIndexOf(vote.replica) : NO_INDEX,
      ),
      prepared: prepared.map(({ authors }) => (authors ?? []).map((id) => reader.nodeIndexOf(id))),
    },
  };
  converted.set(change, content);
  return content;
}

/**
 * Hashes the fields by which VIEW-CHANGEs are compared: the view, the stable checkpoint, and the prepared and
 * pre-prepared batches.
 */
export function contentHash({ view, stable, prepared, prePrepared = [] }: SignedViewChange): number {
  const claims = hashes.get(prepared) ?? hashOfAll(hashOfAll(0, prepared), prePrepared);
  hashes.set(prepared, claims);
  return hashOfVote(claims, 3, view, stable, null);
}

function hashOfAll(first: number, list: readonly (Assignment<Digest> & { readonly view?: number })[]): number {
  return list.reduce((hash, { view = 0, sequence, digest }) => hashOfVote(hash, 4, view, sequence, digest), first + 1);
}

export function isVote(message: PbftMessage): message is PrePrepare | Prepare | Commit {
  const { type } = message;
  return type === 'Prepare' || type === 'Commit' || type === 'PrePrepare';
}

/** A hash of what the author of a message has signed. */
export function hashOf(message: PbftMessage): number {
  const { from } = message;
  switch (message.type) {
    case 'Prepare':
    case 'Commit':
    case 'PrePrepare':
      // The names of these types differ in length, so the length identifies the type.
      return hashOfVote(from, message.type.length, message.view, message.sequence, message.digest);
    case 'Checkpoint':
      return hashOfVote(from, 1, 0, message.sequence, message.history);
    case 'Decided':
      return hashOfVote(from, 2, 0, message.sequence, message.digest);
    case 'ViewChange':
      return hashOfVote(from, 3, 0, contentHash(message.content), null);
    case 'NewView':
      return hashOfVote(from, 5, message.view, hashOfAll(0, message.prePrepares), null);
    case 'Other':
      return from;
  }
}

/** Number of characters of a digest that are hashed: 48 bits in base 64. */
const TELLING = 8;

function hashOfVote(author: number, kind: number, view: number, sequence: number, given: unknown): number {
  const digest = typeof given === 'string' ? given : NULL_DIGEST;
  let hash =
    (Math.imul(author + 31 * kind, 0x9e3779b1) + Math.imul(view, 0x85ebca77) + Math.imul(sequence, 0xc2b2ae3d)) | 0;
  const length = Math.min(digest.length, TELLING);
  for (let index = 0; index < length; index++) hash = Math.imul(hash ^ digest.charCodeAt(index), 0x01000193);
  return mix32((hash + Math.imul(digest.length, 0x27d4eb2f)) | 0) | 0;
}
