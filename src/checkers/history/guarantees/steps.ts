import type { Operation as Invoked, Value } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { type Operation, operationOf } from '../../models/operation.js';

/** One access to one key. `f` is named as for single operations: `read`, `write`, `append`. */
export interface KeyAccess {
  readonly f: string;
  readonly key: string;
  /** For a read: the value that it returned, or null in its invocation. */
  readonly value: Value;
}

const NAMES: Readonly<Record<string, string>> = { r: 'read', w: 'write' };

/** The steps of a transaction (`txn`), or the one step of any other operation. */
export function keyAccessesOf({ f, key = '', value = null }: Invoked): readonly KeyAccess[] {
  if (f !== 'txn' || !Array.isArray(value)) return [{ f, key, value }];
  return (value as readonly (readonly [string, string, Value])[]).map(([name, of, argument]) => ({
    f: NAMES[name] ?? name,
    key: of,
    value: argument,
  }));
}

type Keyed = readonly [key: string, operation: Operation];

/**
 * The steps of a transaction as operations on single keys, all at the transaction's time.
 *
 * @param missing what a read of a missing key returned: an empty list, or 0
 */
export function singleOperations(pair: PairedOperation, missing: Value): readonly Keyed[] {
  const whole = operationOf(pair);
  if (whole.f !== 'txn') return [[pair.invoke.key ?? '', whole]];
  const found = pair.completion?.kind === 'ok' ? keyAccessesOf(pair.completion) : [];
  return keyAccessesOf(pair.invoke).map(({ f, key, value }, index) => {
    const answer = whole.end === 'ok' && f === 'read' ? (found[index]?.value ?? missing) : null;
    return [key, { ...whole, f, asked: f === 'read' ? null : value, answer }];
  });
}

/** Converts a read-only transaction into one read that returned a map. Returns nothing for any other operation. */
export function snapshotRead(pair: PairedOperation): readonly Keyed[] {
  const whole = operationOf(pair);
  if (whole.f !== 'txn' || keyAccessesOf(pair.invoke).some(({ f }) => f !== 'read')) return [];
  const found = pair.completion?.kind === 'ok' ? keyAccessesOf(pair.completion) : [];
  const answer = whole.end === 'ok' ? Object.fromEntries(found.map(({ key, value }) => [key, value])) : null;
  return [['', { ...whole, f: 'read', asked: null, answer }]];
}
