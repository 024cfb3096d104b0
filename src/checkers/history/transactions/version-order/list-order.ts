import {
  DEADLINE_CHECK_MASK,
  type DeadlineCheck,
  noDeadline,
} from '../../../linearizability-checker/budget/deadline.js';
import type { KeyStateNumbering } from '../log/readers.js';
import { NO_WRITER, SEVERAL_WRITERS, type TransactionLog } from '../log/transaction-log.js';

/**
 * The version order of each list, from its longest read. If reads contradict each other, or an element occurs twice, only
 * the elements before that point are certain.
 */
export interface ListOrder {
  /** The elements of key k are at `offsets[k]` up to but excluding `offsets[k + 1]` in `elements`. */
  readonly offsets: Int32Array;
  /** Version ids. {@link NO_WRITER} for an element that no transaction appended. */
  readonly elements: Int32Array;
  /** For each key, the number of leading elements whose order is certain. */
  readonly certain: Int32Array;
  /** The position of each version in its list, or -1 if no read contains it. */
  readonly positions: Int32Array;
  /** State `offsets[k] + k + n` is the list of the first n elements of key k. */
  readonly states: KeyStateNumbering;
}

export function listOrder(log: TransactionLog, pulse: DeadlineCheck = noDeadline): ListOrder {
  const { keys } = log;
  const offsets = new Int32Array(keys.length + 1);
  for (const [key, { longest }] of keys.entries()) offsets[key + 1] = (offsets[key] as number) + longest.length;
  const elements = new Int32Array(offsets[keys.length] as number);
  const certain = new Int32Array(keys.length);
  const positions = new Int32Array(log.versionValues.length).fill(-1);
  for (const [key, { longest, versions, agreed }] of keys.entries()) {
    const offset = offsets[key] as number;
    certain[key] = Math.min(agreed, longest.length);
    for (const [position, element] of longest.entries()) {
      if ((position & DEADLINE_CHECK_MASK) === 0) pulse();
      const version = versions.get(element) ?? NO_WRITER;
      elements[offset + position] = version;
      if (version === NO_WRITER) continue;
      if (positions[version] === -1) positions[version] = position;
      else certain[key] = Math.min(certain[key] as number, position);
    }
  }
  const foundBy = (operation: number) => {
    const length = log.valueAt(operation);
    const key = log.keyAt(operation);
    return length < 0 ? -1 : (offsets[key] as number) + key + length;
  };
  return { offsets, elements, certain, positions, states: { count: elements.length + keys.length, foundBy } };
}

/** The transaction that appended the element, or {@link NO_WRITER} if it aborted or is unknown. */
export function appender(log: TransactionLog, version: number): number {
  return version === NO_WRITER ? NO_WRITER : log.validWriter(version);
}

/** Whether several transactions appended this element. */
export function hasSeveralAppenders(log: TransactionLog, version: number): boolean {
  return version !== NO_WRITER && log.versionWriters.at(version) === SEVERAL_WRITERS;
}
