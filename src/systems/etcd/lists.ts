import { type Operation, outcomes, type Value } from 'assay/plugin';
import type { Member } from './api.js';
import type { Operations } from './operations.js';
import { type Change, update } from './updates.js';

/** Lists and sets: a JSON list under one key. */
export function lists(): Operations {
  const append = (member: Member, { key, value = null }: Operation & { readonly key: string }) =>
    update(member, [key], (values) => {
      const longer = appended(values.get(key) ?? null, value);
      return longer ? { writes: new Map([[key, longer]]), outcome: outcomes.ok() } : NOT_A_LIST;
    });
  return { append, add: append };
}

/**
 * Returns the list with the element appended. Undefined if the value is not a list. A missing key counts as an empty
 * list.
 */
export function appended(list: Value, element: Value): readonly Value[] | undefined {
  if (list === null) return [element];
  return Array.isArray(list) ? [...(list as readonly Value[]), element] : undefined;
}

export const NOT_A_LIST: Change = { writes: new Map(), outcome: outcomes.fail('not-a-list') };
