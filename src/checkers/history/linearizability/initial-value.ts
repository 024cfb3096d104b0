import type { Value } from '../../../core/history/events.js';
import { check, type Operation } from '../../linearizability-checker/index.js';
import { showValue } from '../../models/formatting.js';
import { type ObjectName, withObjectModel } from '../../models/linearizable-objects.js';

/** Objects that can hold a value before any client writes one. */
const WITH_INITIAL_VALUE: ReadonlySet<ObjectName> = new Set<ObjectName>(['cas-register', 'key-value', 'counter']);

/** Common initial values other than null. */
export const COMMON_INITIAL_VALUES: readonly unknown[] = [0, '', false];

export interface InitialValue {
  /**
   * Whether the value makes the whole history linearizable and is one of {@link COMMON_INITIAL_VALUES}. The system may then be
   * correct.
   */
  readonly common: boolean;
  /** A hint for the user, with the option to set. */
  readonly text: string;
  /**
   * Whether the value is a common initial value, and is the only value that clients read from keys before their first
   * write.
   */
  readonly isLikely: boolean;
  /** The hint for the report of a run, where `--initial` cannot be set. */
  readonly inRun: string;
}

/**
 * Looks for an initial value that would explain why a history is not linearizable. The only candidate is the first
 * value that a client found in the violating key.
 *
 * @param wrong operations of a key that is not linearizable
 */
export function explainingInitialValue(
  model: ObjectName,
  all: readonly Operation<unknown, unknown>[],
  wrong: readonly Operation<unknown, unknown>[],
  timeoutMs: number,
): InitialValue | undefined {
  if (!WITH_INITIAL_VALUE.has(model)) return undefined;
  const value = firstValueFound(wrong);
  if (value === undefined) return undefined;
  const explained = withObjectModel(model, value, ({ model: other }) => {
    const result = check(other, all as readonly Operation<never, never>[], { timeoutMs, explain: 0 });
    return result.verdict === 'legal';
  });
  const shown = showValue(value);
  const common = COMMON_INITIAL_VALUES.includes(value);
  const unwritten = foundBeforeUpdates(all);
  // The value is likely the initial one if all reads before a key's first update returned it. If clients also write the
  // value, require two such reads: a single one may be a read from the future.
  const isLikely =
    common && unwritten.length >= (isWritten(all, value) ? 2 : 1) && unwritten.every((found) => found === value);
  const inRun = `Reads returned ${shown} for keys that no client had written yet, but a new key must have no value. If ${shown} is the intended initial value, check the run with \`assay check RUN --model ${model} --initial ${flagText(value)}\`.`;
  if (explained) {
    const text = `With the initial value ${shown}, the history is linearizable: set it with --initial ${flagText(value)}.`;
    return { common, text, isLikely, inRun };
  }
  if (!common || (isWritten(all, value) && !isLikely)) return undefined;
  const text = `If the initial value is ${shown}, set it with --initial ${flagText(value)}. The history is then still not linearizable, but for another reason.`;
  return { common: false, text, isLikely, inRun };
}

const flagText = (value: Value) => (value === '' ? "''" : JSON.stringify(value));

/** Whether any operation wrote the value or tried to. */
function isWritten(operations: readonly Operation<unknown, unknown>[], value: Value): boolean {
  return operations.some(({ input }) => (input as { readonly value?: unknown }).value === value);
}

/** The values that reads returned before the first update of their key began. Refused updates do not count. */
function foundBeforeUpdates(operations: readonly Operation<unknown, unknown>[]): unknown[] {
  const inputOf = ({ input }: Operation<unknown, unknown>) => input as { readonly f: string; readonly key?: string };
  const isRead = (operation: Operation<unknown, unknown>) => ['read', 'get'].includes(inputOf(operation).f);
  const firstUpdates = new Map<string | undefined, number>();
  for (const operation of operations) {
    if (isRead(operation) || operation.output === false) continue;
    const { key } = inputOf(operation);
    firstUpdates.set(key, Math.min(operation.call, firstUpdates.get(key) ?? operation.call));
  }
  const early = operations.filter(
    (operation) =>
      isRead(operation) && (operation.return ?? Infinity) < (firstUpdates.get(inputOf(operation).key) ?? Infinity),
  );
  return early.map(({ output }) => output ?? null);
}

/** The first value that a client found: a read returned it, or a successful compare-and-set replaced it. */
function firstValueFound(
  operations: readonly Operation<unknown, unknown>[],
): null | undefined | string | number | boolean {
  let first: Operation<unknown, unknown> | undefined;
  for (const operation of operations) {
    const { f } = operation.input as { readonly f: string };
    const found = f === 'read' || f === 'get' || (f === 'cas' && operation.output === true);
    if (!found || operation.return === undefined || operation.output === undefined) continue;
    if (first === undefined || operation.return < (first.return as number)) first = operation;
  }
  if (first === undefined) return undefined;
  const { f, expected } = first.input as { readonly f: string; readonly expected?: string };
  const value = f === 'cas' ? expected : first.output;
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? value : undefined;
}
