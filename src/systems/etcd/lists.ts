import { type Operation, outcomes, type Value } from 'assay/plugin';
import type { MemberClient } from './api.js';
import type { OperationHandlers } from './operations.js';
import { readModifyWrite, type UpdateDecision } from './updates.js';

/** Lists and sets: a JSON list under one key. */
export function listOperations(): OperationHandlers {
  const append = (member: MemberClient, { key, value = null }: Operation & { readonly key: string }) =>
    readModifyWrite(member, [key], (values) => {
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

export const NOT_A_LIST: UpdateDecision = { writes: new Map(), outcome: outcomes.fail('not-a-list') };
