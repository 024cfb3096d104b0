import type { NodeId } from '../../core/kernel/ids.js';
import type { Authentication, PbftMessage } from './messages.js';

/** Limits on what a replica accepts from the network. No honest replica exceeds them. */
export interface Limits {
  readonly nodes: ReadonlySet<NodeId>;
  /** Maximum number of sequence numbers that are in use simultaneously. */
  readonly logWindow: number;
  readonly batchRequests: number;
}

const MAX_TEXT = 128;
const MAX_CLIENT = 256;
const MAX_KEY = 1024;
/** Longest chunk of state, in characters. */
const MAX_CHUNK = 1024 * 1024;
/** Largest argument of an operation: number of values and characters, and depth of nesting. */
const MAX_VALUE = 65_536;
const MAX_DEPTH = 32;
/** Maximum number of digests that a replica pre-prepares for one sequence number, in different views: elements of Q. */
const MAX_DIGESTS = 8;

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns a peer's message if its shape and size are valid, otherwise undefined. Does not check its authentication.
 * Written by hand, because it runs for every message: a schema would cost more than the rest of the protocol.
 */
export function wellFormed(content: unknown, limits: Limits): PbftMessage | undefined {
  return isFields(content) && hasShape(content, limits) ? (content as unknown as PbftMessage) : undefined;
}

function hasShape(message: Fields, limits: Limits): boolean {
  switch (message.type) {
    case 'Request':
      return isRequest(message, limits);
    case 'PrePrepare':
      return isVote(message, limits, 7) && areRequests(message.requests, limits);
    case 'Prepare':
    case 'Commit':
      return isVote(message, limits, 6);
    case 'Checkpoint':
      return isCheckpoint(message, limits);
    case 'StableProof':
      return hasNoMore(message, 4) && hasProof(message, limits);
    case 'ViewChange':
      return isViewChange(message, limits);
    case 'NewView':
      return (
        isCount(message.view) &&
        isStatement(message, limits, 6) &&
        isListOf(message.viewChanges, limits.nodes.size, (item) => isViewChange(item, limits)) &&
        isListOf(message.prePrepares, limits.logWindow, (item) => isVoteOf('PrePrepare', item, limits))
      );
    case 'Status':
      return (
        isCount(message.view) &&
        typeof message.active === 'boolean' &&
        isCount(message.stable) &&
        isCount(message.executed) &&
        isListOf(message.missing, limits.logWindow, isCount) &&
        isStatement(message, limits, 8)
      );
    case 'Decided':
      return isCount(message.sequence) && isText(message.digest) && isStatement(message, limits, 5);
    case 'FetchBatch':
      return isText(message.digest) && isStatement(message, limits, 4);
    case 'Batch':
      return hasNoMore(message, 2) && areRequests(message.requests, limits);
    case 'FetchState':
      return isCount(message.sequence) && isCount(message.offset) && isStatement(message, limits, 5);
    case 'StateChunk':
      return (
        hasNoMore(message, 7) &&
        hasProof(message, limits) &&
        isCount(message.offset) &&
        typeof message.data === 'string' &&
        message.data.length <= MAX_CHUNK &&
        typeof message.done === 'boolean'
      );
    default:
      return false;
  }
}

function areRequests(value: unknown, limits: Limits): boolean {
  return isListOf(value, limits.batchRequests, (item) => isRequest(item, limits));
}

function isRequest(value: unknown, { nodes }: Limits): boolean {
  if (!isFields(value) || value.type !== 'Request' || !hasNoMore(value, 6)) return false;
  const { client, timestamp, operation, readOnly, auth } = value;
  return (
    typeof client === 'string' &&
    client.length <= MAX_CLIENT &&
    isCount(timestamp) &&
    isFields(operation) &&
    isOperation(operation) &&
    typeof readOnly === 'boolean' &&
    isAuthentication(auth, nodes.size)
  );
}

function isOperation(operation: Fields): boolean {
  const { f, key, value } = operation;
  if (!isText(f) || (key !== undefined && (typeof key !== 'string' || key.length > MAX_KEY))) return false;
  const fields = 1 + Number('key' in operation) + Number('value' in operation);
  return hasNoMore(operation, fields) && roomLeft(value, MAX_VALUE, MAX_DEPTH) >= 0;
}

/** How much of `room` is left after counting the values and characters of `value`. Negative if it is too large. */
function roomLeft(value: unknown, room: number, depth: number): number {
  if (typeof value === 'string') return room - value.length - 1;
  if (typeof value !== 'object' || value === null) return room - 1;
  if (depth === 0) return -1;
  let left = room - 1;
  for (const [name, part] of Object.entries(value)) {
    left = roomLeft(part, left - name.length, depth - 1);
    if (left < 0) return left;
  }
  return left;
}

/**
 * Checks the shape that PRE-PREPARE, PREPARE and COMMIT share. `fields` is the most fields that the message may have.
 */
function isVote(message: Fields, limits: Limits, fields: number): boolean {
  const { view, sequence, digest } = message;
  return isCount(view) && isCount(sequence) && isText(digest) && isStatement(message, limits, fields);
}

function isVoteOf(type: string, value: unknown, limits: Limits): boolean {
  return isFields(value) && value.type === type && isVote(value, limits, 6);
}

function isCheckpoint(value: unknown, limits: Limits): boolean {
  return (
    isFields(value) &&
    value.type === 'Checkpoint' &&
    isCount(value.sequence) &&
    isText(value.digest) &&
    isStatement(value, limits, 5)
  );
}

/** Checks the shape of the checkpoint and its proof, in a `StableProof` or a `StateChunk`. */
function hasProof({ sequence, digest, proof }: Fields, limits: Limits): boolean {
  return (
    isCount(sequence) && isText(digest) && isListOf(proof, limits.nodes.size, (item) => isCheckpoint(item, limits))
  );
}

function isViewChange(value: unknown, limits: Limits): boolean {
  return (
    isFields(value) &&
    value.type === 'ViewChange' &&
    isCount(value.view) &&
    isCount(value.stable) &&
    isListOf(value.proof, limits.nodes.size, (item) => isCheckpoint(item, limits)) &&
    isListOf(value.prepared, limits.logWindow, (item) => isPreparedClaim(item, limits)) &&
    isListOf(value.prePrepared, limits.logWindow * MAX_DIGESTS, (item) => isClaim(item, 3)) &&
    isStatement(value, limits, 8)
  );
}

function isPreparedClaim(value: unknown, limits: Limits): boolean {
  if (!isClaim(value, 4)) return false;
  const { proof } = value as Fields;
  if (proof === null) return true;
  return (
    isFields(proof) &&
    hasNoMore(proof, 2) &&
    isVoteOf('PrePrepare', proof.prePrepare, limits) &&
    isListOf(proof.prepares, limits.nodes.size, (item) => isVoteOf('Prepare', item, limits))
  );
}

function isClaim(value: unknown, fields: number): boolean {
  const isOne = isFields(value) && isCount(value.sequence) && isCount(value.view) && isText(value.digest);
  return isOne && hasNoMore(value, fields);
}

function isStatement(message: Fields, { nodes }: Limits, fields: number): boolean {
  const { replica, auth } = message;
  return (
    typeof replica === 'string' &&
    nodes.has(replica) &&
    isAuthentication(auth, nodes.size) &&
    hasNoMore(message, fields)
  );
}

/** Checks the shape of an authentication: one signature, or at most `readers` MACs. */
export function isAuthentication(value: unknown, readers: number): value is Authentication {
  if (!isFields(value) || !hasNoMore(value, 1)) return false;
  if ('signature' in value) return isText(value.signature);
  return isFields(value.macs) && hasNoMore(value.macs, readers) && Object.values(value.macs).every(isText);
}

/**
 * Whether the object has at most `fields` fields. Extra fields could hold anything, and would be stored and relayed
 * unchecked.
 */
function hasNoMore(value: Fields, fields: number): boolean {
  return Object.keys(value).length <= fields;
}

function isListOf(value: unknown, max: number, is: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= max && value.every(is);
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_TEXT;
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
