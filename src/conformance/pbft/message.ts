import type { NodeId } from '../../core/kernel/ids.js';

/** The digest of the null request, which has no effect (§4.4). */
export const NULL_DIGEST = 'null';

/** An element of P in a VIEW-CHANGE: a batch that prepared. */
export interface PreparedRef {
  readonly sequence: number;
  readonly view: number;
  readonly digest: string;
  /** The replicas whose messages prove it, the primary first; null if there is no proof. */
  readonly authors: readonly NodeId[] | null;
}

/** A digest that was proposed for a sequence number: an element of Q or of O. */
export interface ProposedDigest {
  readonly sequence: number;
  readonly digest: string;
}

export interface CheckpointVote extends ProposedDigest {
  readonly replica: NodeId;
}

export interface ViewChangeRef {
  readonly view: number;
  readonly stable: number;
  readonly replica: NodeId;
  /** C of the paper: CHECKPOINTs that prove the stable checkpoint. */
  readonly proof: readonly CheckpointVote[];
  readonly prepared: readonly PreparedRef[];
  readonly prePrepared: readonly (ProposedDigest & { readonly view: number })[];
}

export interface NewViewRef {
  readonly view: number;
  readonly replica: NodeId;
  readonly viewChanges: readonly ViewChangeRef[];
  readonly proposals: readonly ProposedDigest[];
}

export interface StatusRef {
  readonly view: number;
  readonly active: boolean;
  readonly stable: number;
  readonly executed: number;
}

export interface RequestId {
  readonly client: string;
  readonly timestamp: number;
}

type Fields = { readonly [key: string]: unknown };

/*
 * A message is either in the form that replicas send, or in the compact form of trace files
 * (`core/history/pbft/compact-message.ts`). These functions parse both, and return undefined if a field is missing.
 */

/**
 * Caches parsed VIEW-CHANGEs, which may have hundreds of certificates. In the simulator, senders, receivers and
 * NEW-VIEWs share one object, so it is parsed only once.
 */
const readBefore = new WeakMap<Fields, ViewChangeRef | undefined>();

export function readViewChange(message: unknown): ViewChangeRef | undefined {
  const fields = fieldsOf(message);
  if (!readBefore.has(fields)) readBefore.set(fields, viewChangeRef(fields));
  return readBefore.get(fields);
}

function viewChangeRef(message: Fields): ViewChangeRef | undefined {
  const { view, stable, replica, proof, prepared, prePrepared } = message;
  if (typeof view !== 'number' || typeof stable !== 'number' || typeof replica !== 'string') return undefined;
  const votes = all(proof, (vote) => checkpointVote(vote, stable));
  const claims = all(prepared, preparedRef);
  const proposed = all(prePrepared, (claim) => {
    const { sequence, digest, view: inView } = fieldsOf(claim);
    const isOne = typeof sequence === 'number' && typeof digest === 'string' && typeof inView === 'number';
    return isOne ? { sequence, digest, view: inView } : undefined;
  });
  if (votes === undefined || claims === undefined || proposed === undefined) return undefined;
  return { view, stable, replica, proof: votes, prepared: claims, prePrepared: proposed };
}

export function readNewView(message: unknown): NewViewRef | undefined {
  const { view, replica, viewChanges, prePrepares } = fieldsOf(message);
  if (typeof view !== 'number' || typeof replica !== 'string') return undefined;
  const changes = all(viewChanges, readViewChange);
  const proposals = all(prePrepares, (header) => {
    const { sequence, digest } = fieldsOf(header);
    return typeof sequence === 'number' && typeof digest === 'string' ? { sequence, digest } : undefined;
  });
  return changes && proposals && { view, replica, viewChanges: changes, proposals };
}

/** The CHECKPOINTs that come with a piece of a state, or in a relayed proof. */
export function readStateProof(message: unknown): CheckpointVote[] | undefined {
  const { sequence, digest, proof } = fieldsOf(message);
  if (typeof sequence !== 'number' || typeof digest !== 'string') return undefined;
  return all(proof, (vote) =>
    typeof vote === 'string' ? { sequence, digest, replica: vote } : checkpointVote(vote, sequence),
  );
}

export function readStatus(message: unknown): StatusRef | undefined {
  const { view, active, stable, executed } = fieldsOf(message);
  const isOne =
    typeof view === 'number' &&
    typeof active === 'boolean' &&
    typeof stable === 'number' &&
    typeof executed === 'number';
  return isOne ? { view, active, stable, executed } : undefined;
}

/** The sequence numbers whose batches the author of a STATUS reports as missing. */
export function readMissingSequences(message: unknown): readonly unknown[] {
  const { missing } = fieldsOf(message);
  return Array.isArray(missing) ? missing : [];
}

/** The requests of a proposal or of a batch. */
export function readRequests(message: unknown): RequestId[] | undefined {
  return all(fieldsOf(message).requests, (request) => {
    const { client, timestamp } = fieldsOf(request);
    return typeof client === 'string' && typeof timestamp === 'number' ? { client, timestamp } : undefined;
  });
}

function checkpointVote(vote: unknown, stable: number): CheckpointVote | undefined {
  const { sequence = stable, digest, replica } = fieldsOf(vote);
  const isOne = typeof sequence === 'number' && typeof digest === 'string' && typeof replica === 'string';
  return isOne ? { sequence, digest, replica } : undefined;
}

function preparedRef(claim: unknown): PreparedRef | undefined {
  const { sequence, view, digest, proof } = fieldsOf(claim);
  if (typeof sequence !== 'number' || typeof view !== 'number' || typeof digest !== 'string') return undefined;
  const { prePrepare, prepares } = fieldsOf(proof);
  const statements = Array.isArray(proof) ? proof : Array.isArray(prepares) ? [prePrepare, ...prepares] : undefined;
  const authors = statements?.flatMap((statement: unknown): NodeId[] => {
    if (typeof statement === 'string') return [statement];
    const told = fieldsOf(statement);
    const fits = told.sequence === sequence && told.view === view && told.digest === digest;
    return fits && typeof told.replica === 'string' ? [told.replica] : [];
  });
  return { sequence, view, digest, authors: authors ?? null };
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : NOTHING;
}

const NOTHING: Fields = {};

/** Reads each item of a list. Undefined if `list` is not a list or an item cannot be read. */
function all<T>(list: unknown, read: (item: unknown) => T | undefined): T[] | undefined {
  if (!Array.isArray(list)) return undefined;
  const items: T[] = [];
  for (const item of list) {
    const one = read(item);
    if (one === undefined) return undefined;
    items.push(one);
  }
  return items;
}
