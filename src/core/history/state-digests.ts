import { isObject } from '../kernel/is-object.js';

/** A digest of a node's state, and the index of the last entry that it had applied then. Both are read at one instant. */
export interface StateDigest {
  readonly index: number;
  readonly digest: string | number;
  /**
   * Whatever else the digest depends on, such as a shard, or the revision of the last compaction. Only digests with
   * equal scopes are compared.
   */
  readonly scope?: string | number;
}

/** What an adapter gives of one node: a digest, or one for each of its groups or of its latest checkpoints. */
export type StateDigests = StateDigest | readonly StateDigest[];

/**
 * The digests in what an adapter has given. Everything else is left out: an adapter may pass on a server's whole status,
 * in which `applied` has another meaning.
 */
export function digestsIn(given: unknown): StateDigest[] {
  if (typeof given !== 'object' || given === null) return [];
  return (Array.isArray(given) ? given : [given]).flatMap((each: unknown) => {
    const { index, digest, scope } = isObject(each) ? (each as Partial<Record<keyof StateDigest, unknown>>) : {};
    if (typeof index !== 'number' || !Number.isSafeInteger(index) || !isWord(digest) || digest === '') return [];
    if (scope === undefined) return [{ index, digest }];
    return isWord(scope) ? [{ index, digest, scope }] : [];
  });
}

function isWord(value: unknown): value is string | number {
  return typeof value === 'string' || Number.isFinite(value);
}
