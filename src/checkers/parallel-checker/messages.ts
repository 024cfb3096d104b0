import type { PartitionResult } from '../linearizability-checker/index.js';
import type { Columns } from './columns.js';
import type { ModelSource } from './model-source.js';

/** Settings with which a worker starts. */
export interface WorkerSettings {
  readonly source: ModelSource;
  /** Memory limit of all its searches together. */
  readonly memoryBytes: number;
  /** Whether to explain a violation. */
  readonly explain: boolean;
}

/** A message to a worker. */
export type WorkerRequest =
  | {
      readonly kind: 'check';
      readonly partition: number;
      /** Absent if the worker has already begun this partition. */
      readonly columns?: Columns;
      /** Number of further configurations that each algorithm may visit. */
      readonly configurations: number;
      /** Time limit, on the clock of {@link monotonicMs}. */
      readonly endMs: number;
    }
  /** The partition was decided elsewhere. */
  | { readonly kind: 'forget'; readonly partition: number };

/** A worker's answer to `check`. Numbers in the results are indices into the operations of the partition. */
export type WorkerReply =
  /** The partition is illegal, and the explanation follows. */
  | { readonly kind: 'violated'; readonly result: PartitionResult }
  | { readonly kind: 'done' | 'paused'; readonly result: PartitionResult }
  | { readonly kind: 'failed'; readonly error: unknown };

/** The time in milliseconds, on a clock that all threads of a process share. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
