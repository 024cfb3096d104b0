import type { ProcessId, Value } from '../../../core/history/events.js';
import type { Micros } from '../../../core/kernel/units.js';

/** Whether the keys are lists that grow by appends, or registers that are overwritten. By default, both are null at first. */
export type TransactionModel = 'list-append' | 'rw-register';

/**
 * One step of a transaction in Elle's format: `["append", key, element]` and `["r", key, [element, …]]` for lists,
 * `["w", key, value]` and `["r", key, value]` for registers. A read of a key without a value returns null.
 */
export type MicroOperation = readonly [f: string, key: Value, value: Value];

export interface Transaction {
  readonly process: ProcessId;
  /** The steps in order. The values of reads count only if the outcome is `ok`. */
  readonly operations: readonly MicroOperation[];
  /** `ok`: committed. `fail`: aborted. `info`: unknown. */
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly invokeUs: Micros;
  /** Time at which the client received the outcome. Absent if it did not. Used only if the outcome is `ok`. */
  readonly completeUs?: Micros;
}
