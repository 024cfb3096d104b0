import type { PairedOperation } from '../../core/history/pairing.js';
import type { Model, Operation } from '../linearizability-checker/index.js';
import { describeEtcdOperation } from './describe-etcd.js';
import {
  type EtcdKeyValue,
  type EtcdRange,
  type EtcdRequest,
  type EtcdResponse,
  type EtcdResult,
  type EtcdTransaction,
  rangeIncludes,
  readRequest,
  readResponse,
} from './etcd-requests.js';
import { operationOf, unreadableError } from './event-pairs.js';

/** The content of a key. */
interface Held {
  /** Undefined if it is unknown, because only the key was read. */
  readonly value?: string | undefined;
  /** Revision of the key's last change. */
  readonly revision: number;
  /** Number of puts since the key was created; 0 if unknown. */
  readonly version: number;
  /** Id of its lease; empty if it has none. */
  readonly lease: string;
}

export interface EtcdState {
  /** The store's revision, which grows by one with each request that changes anything. */
  revision: number;
  /** Known keys. `null`: the key does not exist. */
  readonly keys: Map<string, Held | null>;
  /** True if no other keys exist. If false, it is unknown whether others exist. */
  closed: boolean;
  /** The leases that exist. */
  readonly leases: Map<string, true>;
}

const FRESH: EtcdState = { revision: 1, keys: new Map(), closed: true, leases: new Map() };

export interface EtcdStore {
  readonly model: Model<EtcdState, EtcdRequest, EtcdResponse>;
  readonly interpret: (pair: PairedOperation) => Operation<EtcdRequest, EtcdResponse>;
}

/**
 * etcd's store as its robustness tests model it (tests/robustness/model/deterministic.go): ranges, puts, deletes,
 * conditional transactions and leases. All keys share one revision, which every response contains, so keys cannot be
 * checked separately. The general search needs this model only if answers lack their revision: `history/linearizability/etcd` decides
 * all other histories, and executes their requests with {@link execute}.
 *
 * If the revisions show more changes than the history contains, other clients' operations are missing. The model then
 * accepts skipped revisions, after which the keys are unknown until a read returns them.
 */
export function etcdStore(): EtcdStore {
  let changes = 0;
  let lastRevision = 1;
  const othersChanged = () => lastRevision - 1 > changes;
  return {
    model: {
      name: 'etcd',
      init: FRESH,
      step: (state, request, response) => stepOf(state, request, response, othersChanged()),
      hash: textOf,
      // If operations are missing from the history, nothing counts as read-only: a range can then reveal unknown keys,
      // which changes the model's state.
      readOnly: (request) => !mayChange(request) && !othersChanged(),
      describe: describeEtcdOperation,
    },
    interpret(pair) {
      const request = readRequest(pair.invoke.value);
      if (typeof request === 'string') throw unreadableError(pair.invoke.timeUs, request);
      if (mayChange(request)) changes++;
      return operationOf(pair, request, (value) => {
        const response = readResponse(value, request);
        lastRevision = Math.max(lastRevision, response.revision);
        return response;
      });
    },
  };
}

/** Whether the request can change keys or leases. */
export function mayChange(request: EtcdRequest): boolean {
  if (request.f === 'txn') return [...request.then, ...request.otherwise].some(({ kind }) => kind !== 'range');
  return request.f === 'lease-grant' || request.f === 'lease-revoke';
}

function stepOf(
  state: EtcdState,
  request: EtcdRequest,
  response: EtcdResponse | undefined,
  othersChanged: boolean,
): EtcdState | undefined {
  const anyLease = () => othersChanged;
  const next = { ...state, keys: new Map(state.keys), leases: new Map(state.leases) };
  if (execute(next, request, response, anyLease)) return next;
  if (!othersChanged || response === undefined || response.revision <= state.revision) return undefined;
  // Assume that operations missing from the history changed the store, and skip ahead with all keys unknown. Try two
  // revisions, because the request itself may have made the last change.
  for (const revision of [response.revision, response.revision - 1]) {
    if (revision <= state.revision) continue;
    const skipped: EtcdState = { revision, keys: new Map(), closed: false, leases: new Map(state.leases) };
    if (execute(skipped, request, response, anyLease)) return skipped;
  }
  return undefined;
}

/**
 * Executes a request, modifying the state in place.
 *
 * @param mayExist whether a lease may exist even though the state does not have it
 * @returns false if the request cannot have had this response. The state must then be discarded.
 */
export function execute(
  state: EtcdState,
  request: EtcdRequest,
  response: EtcdResponse | undefined,
  mayExist: (lease: string) => boolean,
): boolean {
  switch (request.f) {
    case 'compact':
    case 'defragment':
      break;
    case 'lease-grant':
      state.leases.set(request.lease, true);
      break;
    case 'lease-revoke': {
      const leased = keysOfLease(state, request.lease);
      for (const key of leased) remove(state, key);
      state.leases.delete(request.lease);
      if (leased.length > 0) state.revision++;
      break;
    }
    case 'txn':
      if (!transact(state, request, response, mayExist)) return false;
  }
  return response === undefined || response.revision === 0 || response.revision === state.revision;
}

export function keysOfLease({ keys }: EtcdState, lease: string): string[] {
  const leased: string[] = [];
  for (const [key, held] of keys) if (held?.lease === lease) leased.push(key);
  return leased;
}

function remove({ keys, closed }: EtcdState, key: string): void {
  if (closed) keys.delete(key);
  else keys.set(key, null);
}

/** Whether a condition of a transaction fails; undefined if that is unknown. */
export function conditionFails(state: EtcdState, { conditions }: EtcdTransaction): boolean | undefined {
  let failure: boolean | undefined = false;
  for (const { key, revision, version } of conditions) {
    const held = lookUp(state, key);
    const actual = version === 0 ? (held?.revision ?? 0) : (held?.version ?? 0);
    // The outcome is unknown if the key is unknown, or if the condition needs a version that is unknown (stored as 0).
    if (held === undefined || (version !== 0 && held !== null && actual === 0)) failure = undefined;
    else if (actual !== (version === 0 ? revision : version)) return true;
  }
  return failure;
}

function transact(
  state: EtcdState,
  request: EtcdTransaction,
  response: EtcdResponse | undefined,
  mayExist: (lease: string) => boolean,
): boolean {
  const answer = response?.txn;
  const failure = conditionFails(state, request) ?? answer?.failure;
  // It is unknown which branch was executed, so forget all keys.
  if (failure === undefined) {
    forget(state);
    return true;
  }
  if (answer !== undefined && answer.failure !== failure) return false;
  const steps = failure ? request.otherwise : request.then;
  if (answer !== undefined && answer.results.length !== steps.length) return false;
  let changed = false;
  for (const [index, step] of steps.entries()) {
    const result = answer?.results[index];
    switch (step.kind) {
      case 'range':
        if (result !== undefined && !rangeMayReturn(state, step, result)) return false;
        break;
      case 'put': {
        // Skip the put if its lease does not exist: etcd refuses it.
        if (step.lease !== '' && !state.leases.has(step.lease) && !mayExist(step.lease)) break;
        const before = lookUp(state, step.key);
        const version = before === undefined || before?.version === 0 ? 0 : (before?.version ?? 0) + 1;
        state.keys.set(step.key, { value: step.value, revision: state.revision + 1, version, lease: step.lease });
        changed = true;
        break;
      }
      case 'delete': {
        const before = lookUp(state, step.key);
        if (before === undefined && result === undefined) {
          forget(state);
          break;
        }
        const deleted = before === undefined ? (result?.deleted ?? 0) > 0 : before !== null;
        if (result !== undefined && result.deleted !== (deleted ? 1 : 0)) return false;
        remove(state, step.key);
        changed ||= deleted;
        break;
      }
    }
  }
  if (changed) state.revision++;
  return true;
}

function forget(state: EtcdState): void {
  state.keys.clear();
  state.closed = false;
}

/** The key's content; `null` if the key does not exist, undefined if that is unknown. */
function lookUp(state: EtcdState, key: string): Held | null | undefined {
  const held = state.keys.get(key);
  return held === undefined && state.closed ? null : held;
}

/** Whether a result has the form that its range asks for, whatever the store holds. */
export function isWellFormed(range: EtcdRange, { found, count }: EtcdResult): boolean {
  const { end, limit, wants } = range;
  if (end === '' && count > 1) return false;
  if (found.length !== (wants === 'count' ? 0 : limit > 0 ? Math.min(limit, count) : count)) return false;
  return found.every(
    ({ key }, at) => rangeIncludes(range, key) && (at === 0 || (found[at - 1] as EtcdKeyValue).key < key),
  );
}

/** Whether the range can have returned this result. Also adds newly revealed keys to the state. */
export function rangeMayReturn(state: EtcdState, range: EtcdRange, result: EtcdResult): boolean {
  const { start, end, wants } = range;
  if (wants === 'unclear') return true;
  if (!isWellFormed(range, result)) return false;
  if (end === '' && wants !== 'count') return agrees(state, start, result.found[0]);
  if (!result.found.every((each) => agrees(state, each.key, each))) return false;
  const last = result.found.at(-1)?.key;
  let there = 0;
  let upToLast = 0;
  for (const [key, held] of state.keys) {
    if (held === null || !rangeIncludes(range, key)) continue;
    there++;
    if (last !== undefined && key <= last) upToLast++;
  }
  return upToLast === result.found.length && (state.closed ? there === result.count : there <= result.count);
}

function agrees(state: EtcdState, key: string, found: EtcdKeyValue | undefined): boolean {
  const { keys } = state;
  const held = state.closed || keys.has(key) ? (keys.get(key) ?? null) : undefined;
  if (held === undefined) {
    // A read cannot return a change that comes after the current revision.
    if (found !== undefined && found.revision > state.revision) return false;
    keys.set(key, found ? { value: found.value, revision: found.revision, version: found.version, lease: '' } : null);
    return true;
  }
  if (held === null || found === undefined) return held === null && found === undefined;
  const sameVersion = held.version === 0 || found.version === 0 || held.version === found.version;
  if (held.revision !== found.revision || !sameVersion) return false;
  if (held.value === undefined && found.value !== undefined) keys.set(key, { ...held, value: found.value });
  return held.value === undefined || found.value === undefined || held.value === found.value;
}

function textOf({ revision, keys, closed, leases }: EtcdState): string {
  const held = [...keys]
    .filter(([, each]) => each !== null || !closed)
    .sort(([left], [right]) => (left < right ? -1 : 1));
  return JSON.stringify([revision, closed, held, [...leases.keys()].sort()]);
}
