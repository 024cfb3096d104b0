import { type Outcome, outcomes, type Value } from 'assay/plugin';
import { decodeValue, encodeText, encodeValue, type MemberClient, type TxnAnswer, txnSchema } from './api.js';

/** Values by key. A missing key has the value null. */
export type ValuesByKey = ReadonlyMap<string, Value>;

/** What to do with the values that were read. */
export interface UpdateDecision {
  readonly writes: ValuesByKey;
  /** The outcome if the writes, if any, take effect. */
  readonly outcome: Outcome;
}

/**
 * An optimistic read-modify-write: reads keys at one revision, then writes the result of `change` unless another client
 * has changed one of the keys meanwhile. On such a conflict nothing is written, and it retries with the new values
 * until the operation times out.
 */
export async function readModifyWrite(
  member: MemberClient,
  keys: readonly string[],
  change: (values: ValuesByKey) => UpdateDecision,
): Promise<Outcome> {
  const ranges = keys.map((key) => ({ request_range: { key: encodeText(key) } }));
  let held = keys.length === 0 ? [] : revisionsIn(keys, await readTogether(member, ranges));
  for (;;) {
    const { writes, outcome } = change(new Map(held.map(({ key, value }) => [key, value])));
    if (writes.size === 0) return outcome;
    const answer = await member.txn({
      compare: held.map(({ key, revision }) => unchangedSince(key, revision)),
      success: [...writes].map(([key, value]) => putRequest(key, value).operation),
      failure: ranges,
    });
    if (answer.succeeded) return outcome;
    if (member.isLate) return outcomes.fail('other clients changed the keys each time before this one could');
    held = revisionsIn(keys, answer);
  }
}

/** Reads keys at one revision. */
export async function readAll(
  member: MemberClient,
  keys: readonly string[],
  serializable: boolean,
): Promise<ValuesByKey> {
  const ranges = keys.map((key) => ({ request_range: { key: encodeText(key), serializable } }));
  const answer = await readTogether(member, ranges);
  return new Map(revisionsIn(keys, answer).map(({ key, value }) => [key, value]));
}

function readTogether(member: MemberClient, ranges: readonly unknown[]): Promise<TxnAnswer> {
  return member.read('/v3/kv/txn', { success: ranges }, txnSchema);
}

interface Held {
  readonly key: string;
  readonly value: Value;
  /** The revision of the key's last change; 0 if it is missing. */
  readonly revision: string;
}

function revisionsIn(keys: readonly string[], { responses }: TxnAnswer): Held[] {
  return keys.map((key, index) => {
    const found = responses[index]?.response_range;
    // Throw on a malformed answer, which would otherwise look like missing keys.
    if (found === undefined) throw new Error(`the answer has no value for ${key}`);
    const [first] = found.kvs;
    return { key, value: first ? decodeValue(first.value) : null, revision: first?.mod_revision ?? '0' };
  });
}

/** The comparison that holds if nobody has changed the key since this revision. */
export function unchangedSince(key: string, revision: string): unknown {
  return { key: encodeText(key), target: 'MOD', result: 'EQUAL', mod_revision: revision };
}

/** The request that sets a key, alone (`path`, `body`) and inside a transaction (`operation`). Null deletes the key. */
export function putRequest(key: string, value: Value): { path: string; body: unknown; operation: unknown } {
  if (value === null) {
    const body = { key: encodeText(key) };
    return { path: '/v3/kv/deleterange', body, operation: { request_delete_range: body } };
  }
  const body = { key: encodeText(key), value: encodeValue(value) };
  return { path: '/v3/kv/put', body, operation: { request_put: body } };
}
