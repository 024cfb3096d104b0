import { fields, type Value } from '../../core/history/events.js';

/** A value as etcd's robustness tests record it: a short one in full, a longer one as its 32-bit FNV-1a hash. */
export type StoredValue = string;

export type EtcdStep =
  /** Reads one key, or all keys from `start` up to but excluding `end`. A `limit` of 0 means no limit. */
  | {
      readonly kind: 'range';
      readonly start: string;
      readonly end: string;
      readonly limit: number;
      /** Which part of the result it requests. `unclear`: it has an unsupported field, so its result is not checked. */
      readonly wants: 'all' | 'keys' | 'count' | 'unclear';
    }
  | { readonly kind: 'put'; readonly key: string; readonly value: StoredValue; readonly lease: string }
  | { readonly kind: 'delete'; readonly key: string };

export interface EtcdCondition {
  readonly key: string;
  readonly revision: number;
  /** 0 if the condition is not about the version. */
  readonly version: number;
}

/** A request. A single range is represented as a transaction with one step. */
export type EtcdRequest =
  | {
      readonly f: 'txn';
      readonly conditions: readonly EtcdCondition[];
      readonly then: readonly EtcdStep[];
      readonly otherwise: readonly EtcdStep[];
      /** Revision at which a range reads; 0 for the current one. */
      readonly asOf: number;
    }
  | { readonly f: 'lease-grant' | 'lease-revoke'; readonly lease: string }
  /** Discards the versions that were overwritten before this revision. */
  | { readonly f: 'compact'; readonly revision: number }
  | { readonly f: 'defragment' };

export type EtcdTransaction = EtcdRequest & { readonly f: 'txn' };
export type EtcdRange = EtcdStep & { readonly kind: 'range' };

export interface EtcdKeyValue {
  readonly key: string;
  /** Absent if the range requested only the keys. */
  readonly value?: StoredValue;
  readonly revision: number;
  /** 0 if the response does not contain it. */
  readonly version: number;
}

export interface EtcdResult {
  readonly found: readonly EtcdKeyValue[];
  readonly count: number;
  readonly deleted: number;
}

export interface EtcdResponse {
  /** The store's revision after the request; 0 if the response does not contain it. */
  readonly revision: number;
  /** Results of a transaction. Absent if only the revision is known. */
  readonly txn?: { readonly failure: boolean; readonly results: readonly EtcdResult[] };
  /** Result of a range at another revision than the store's. */
  readonly past?: EtcdResult;
}

/** Called with the name of each field that is set but not supported: `Range.SortOrder`. */
export type OnUnsupported = (field: string) => void;

/**
 * Reads a request of etcd's robustness tests (tests/robustness/model/types.go), also in their older form, in which a
 * step has its key next to its type. If a range has an unsupported field, its result is not checked.
 *
 * @returns the request, or a text that says why it cannot be read: it is no request, or it has an unsupported field and
 * may change the store
 */
export function readRequest(value: Value | undefined, onUnsupported: OnUnsupported = () => {}): EtcdRequest | string {
  const request = fields(value);
  const unsupported = unsupportedFields(request, REQUEST)[0];
  if (unsupported !== undefined) return `a request has the field ${unsupported}, which is not supported`;
  switch (request.Type) {
    case 'range': {
      const { Revision: asOf = 0, ...range } = fields(request.Range);
      const step = rangeOf(range, onUnsupported);
      return { f: 'txn', conditions: [], then: [step], otherwise: [], asOf: asNumber(asOf) };
    }
    case 'txn': {
      const txn = fields(request.Txn);
      const conditions = asList(txn.Conditions).map(conditionOf);
      const then = asList(txn.OperationsOnSuccess ?? txn.Operations).map((step) => stepOf(step, onUnsupported));
      const otherwise = asList(txn.OperationsOnFailure).map((step) => stepOf(step, onUnsupported));
      const [field] = unsupportedFields(txn, TRANSACTION);
      const problem =
        field === undefined
          ? [...conditions, ...then, ...otherwise].find((each) => typeof each === 'string')
          : `a transaction has the field ${field}, which is not supported`;
      if (problem !== undefined) return problem as string;
      return {
        f: 'txn',
        conditions: conditions as EtcdCondition[],
        then: then as EtcdStep[],
        otherwise: otherwise as EtcdStep[],
        asOf: 0,
      };
    }
    case 'leaseGrant':
      return { f: 'lease-grant', lease: asText(fields(request.LeaseGrant).LeaseID) };
    case 'leaseRevoke':
      return { f: 'lease-revoke', lease: asText(fields(request.LeaseRevoke).LeaseID) };
    case 'compact':
      return { f: 'compact', revision: asNumber(fields(request.Compact).Revision) };
    case 'defragment':
      return { f: 'defragment' };
    default:
      return `etcd has no request ${JSON.stringify(request.Type ?? null)}`;
  }
}

/** @param onUnused called with each field of the response that is set, but that the model does not use */
export function readResponse(
  value: Value | undefined,
  request: EtcdRequest,
  onUnused: OnUnsupported = () => {},
): EtcdResponse {
  const response = fields(value);
  for (const field of unsupportedFields(response, RESPONSE)) onUnused(field);
  // Ignore the revision in these answers. A single member answers them without consensus, so it may be stale.
  if (request.f === 'compact' || request.f === 'defragment') return { revision: 0 };
  const persisted = response.Persisted === true;
  const revision = Math.max(0, asNumber(persisted ? response.PersistedRevision : response.Revision));
  const partial = persisted || response.PartialResponse === true || response.ResultUnknown === true;
  if (partial || request.f !== 'txn') return { revision };
  const { asOf, then, otherwise } = request;
  if (response.Range !== undefined && response.Range !== null) {
    // Ignore the result and the revision of a range with an unsupported field. That field may make even a stale result
    // correct.
    if (then[0]?.kind === 'range' && then[0].wants === 'unclear') return { revision: 0 };
    const result = resultOf(response.Range, then[0], onUnused);
    if (asOf > 0 && asOf !== revision) return { revision, past: result };
    return { revision, txn: { failure: false, results: [result] } };
  }
  if (response.Txn === undefined || response.Txn === null) return { revision };
  const { Failure, Results } = fields(response.Txn);
  const steps = Failure === true ? otherwise : then;
  const results = asList(Results).map((result, index) => resultOf(result, steps[index], onUnused));
  return { revision, txn: { failure: Failure === true, results } };
}

// Fields in tests/robustness/model/types.go, in its current and its older form.
const REQUEST = ['Type', 'LeaseGrant', 'LeaseRevoke', 'Range', 'Txn', 'Defragment', 'Compact'];
const TRANSACTION = ['Conditions', 'OperationsOnSuccess', 'OperationsOnFailure', 'Operations'];
const CONDITION = ['Key', 'ExpectedRevision', 'ExpectedVersion'];
const STEP = ['Type', 'Range', 'Put', 'Delete', 'Key', 'Value', 'WithPrefix', 'Limit', 'LeaseID'];
const RANGE = ['Start', 'End', 'Limit', 'KeysOnly', 'CountOnly', 'Key', 'WithPrefix'];
const PUT = ['Key', 'Value', 'LeaseID'];
const DELETE = ['Key'];
const RESPONSE = [...REQUEST, 'Revision', 'Persisted', 'PersistedRevision', 'PartialResponse', 'ResultUnknown'];
const RESULT = ['KVs', 'Count', 'Deleted'];
const FOUND = ['Key', 'Value', 'ModRevision', 'Version'];

/**
 * Names of the unsupported fields that have a non-zero value. Zero values are skipped, because Go also serializes unset
 * fields.
 */
export function unsupportedFields(given: { readonly [key: string]: Value }, known: readonly string[]): string[] {
  return Object.keys(given).filter((name) => !known.includes(name) && isSet(given[name]));
}

function isSet(value: Value | undefined): boolean {
  if (typeof value !== 'object' || value === null) return Boolean(value);
  return Object.values(value).some(isSet);
}

function conditionOf(value: Value): EtcdCondition | string {
  const condition = fields(value);
  const [field] = unsupportedFields(condition, CONDITION);
  if (field !== undefined) return `a condition has the field ${field}, which is not supported`;
  const { Key, ExpectedRevision, ExpectedVersion } = condition;
  return { key: asText(Key), revision: asNumber(ExpectedRevision), version: asNumber(ExpectedVersion) };
}

function rangeOf(range: { readonly [key: string]: Value }, onUnsupported: OnUnsupported): EtcdStep {
  const unsupported = unsupportedFields(range, RANGE);
  for (const field of unsupported) onUnsupported(`Range.${field}`);
  const { Key, Start = Key, End, WithPrefix, Limit, KeysOnly, CountOnly } = range;
  const wants = CountOnly === true ? 'count' : KeysOnly === true ? 'keys' : 'all';
  return {
    kind: 'range',
    start: asText(Start),
    end: WithPrefix === true ? prefixEnd(asText(Start)) : End === '\0' ? AFTER_ALL_KEYS : asText(End),
    limit: asNumber(Limit),
    wants: unsupported.length > 0 ? 'unclear' : wants,
  };
}

function stepOf(value: Value, onUnsupported: OnUnsupported): EtcdStep | string {
  const step = fields(value);
  const put = fields(step.Put);
  const remove = fields(step.Delete);
  const [field] = [
    ...unsupportedFields(step, STEP),
    ...unsupportedFields(put, PUT),
    ...unsupportedFields(remove, DELETE),
  ];
  if (field !== undefined) {
    return `the operation ${JSON.stringify(step.Type ?? null)} has the field ${field}, which is not supported`;
  }
  switch (step.Type) {
    case 'range-operation':
    case 'range': {
      const { Key, WithPrefix = false, Limit = 0 } = step;
      return rangeOf(Key === undefined ? fields(step.Range) : { Key, WithPrefix, Limit }, onUnsupported);
    }
    case 'put-operation':
    case 'put': {
      const lease = put.LeaseID ?? step.LeaseID;
      return {
        kind: 'put',
        key: asText(put.Key ?? step.Key),
        value: readStoredValue(put.Value ?? step.Value),
        lease: lease === 0 || lease === undefined || lease === null ? '' : asText(lease),
      };
    }
    case 'delete-operation':
    case 'delete':
      return { kind: 'delete', key: asText(remove.Key ?? step.Key) };
    default:
      return `etcd has no operation ${JSON.stringify(step.Type ?? null)}`;
  }
}

function resultOf(value: Value, step: EtcdStep | undefined, onUnused: OnUnsupported): EtcdResult {
  for (const field of unsupportedFields(fields(value), RESULT)) onUnused(field);
  const { KVs, Count, Deleted } = fields(value);
  const valued = step?.kind !== 'range' || step.wants !== 'keys';
  return {
    found: asList(KVs).map((each) => {
      for (const field of unsupportedFields(fields(each), FOUND)) onUnused(`KVs.${field}`);
      const { Key, Value: held, ModRevision, Version } = fields(each);
      return {
        key: asText(Key),
        ...(valued && { value: readStoredValue(held) }),
        revision: asNumber(ModRevision),
        version: asNumber(Version),
      };
    }),
    count: asNumber(Count),
    deleted: asNumber(Deleted),
  };
}

/** Whether a range includes a key. An empty `end` stands for the key `start` alone. */
export function rangeIncludes({ start, end }: { readonly start: string; readonly end: string }, key: string): boolean {
  return end === '' ? key === start : key >= start && key < end;
}

const AFTER_ALL_KEYS = '\uffff';

/** The first key after all keys with this prefix, like clientv3.GetPrefixRangeEnd. */
export function prefixEnd(prefix: string): string {
  if (prefix === '') return AFTER_ALL_KEYS;
  const last = prefix.length - 1;
  return prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

/** Reads `{Value, Hash}`. Long texts are usually recorded as their hash, but some requests contain the text. */
export function readStoredValue(value: Value | undefined): StoredValue {
  const { Value: held, Hash: hash } = fields(value);
  if (typeof hash === 'number' && hash !== 0) return `#${hash}`;
  const plain = typeof value === 'string' ? value : asText(held);
  return plain.length < 20 ? plain : `#${fnv1a(plain)}`;
}

function fnv1a(plain: string): number {
  let hash = 0x811c_9dc5;
  for (const byte of new TextEncoder().encode(plain)) hash = Math.imul(hash ^ byte, 0x0100_0193);
  return hash >>> 0;
}

export function asList(value: Value | undefined): readonly Value[] {
  return Array.isArray(value) ? (value as readonly Value[]) : [];
}

export function asNumber(value: Value | undefined): number {
  return typeof value === 'number' ? value : typeof value === 'string' ? Number(value) || 0 : 0;
}

export function asText(value: Value | undefined): string {
  return value === undefined || value === null ? '' : String(value);
}
