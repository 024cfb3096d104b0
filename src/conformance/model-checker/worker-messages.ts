import type { ViolatingStep } from '../../../spec/search/explorer.js';
import type { ActionCoverage } from '../../../spec/search/findings.js';
import type { PortableStates } from '../../../spec/search/portable-states.js';
import type { BoundedModelId } from './model.js';

/** Start parameters of a worker. */
export interface WorkerSettings {
  readonly model: BoundedModelId;
  readonly symmetry: boolean;
  /** Shared memory with the {@link COUNTER_SLOTS} of all workers. */
  readonly counters: SharedArrayBuffer;
  readonly index: number;
  /** Shared memory with one word. If it is not 0, all workers pause. */
  readonly stop: SharedArrayBuffer;
}

/** Positions of a worker's counters in shared memory. The main thread reads them while the workers are busy. */
export const COUNTER_SLOTS = { distinct: 0, generated: 1, open: 2, found: 3, count: 4 } as const;

export type WorkerRequest =
  | {
      readonly kind: 'work';
      /** The shared memory that holds the visited states. It is a new buffer after each `grow`. */
      readonly visited: SharedArrayBuffer;
      /** Number of new states after which the worker must stop, because the memory may have to grow. */
      readonly room: number;
    }
  /** Copies a share of the visited states to a larger buffer. The work is split into `parts` shares, one per worker. */
  | {
      readonly kind: 'grow';
      readonly from: SharedArrayBuffer;
      readonly to: SharedArrayBuffer;
      readonly part: number;
      readonly parts: number;
    }
  /** Starts the exploration with the initial state. */
  | { readonly kind: 'begin'; readonly visited: SharedArrayBuffer }
  /** Continues with the states found for the next level. */
  | { readonly kind: 'next-level' }
  /** Hands over at most `count` open states. The main thread passes them to another worker with `receive`. */
  | { readonly kind: 'give'; readonly count: number }
  | { readonly kind: 'receive'; readonly states: PortableStates };

/** A worker's answer to a request: its counters and findings after handling the request. */
export interface WorkerReply {
  /** Number of states of this level that were not expanded yet. */
  readonly open: number;
  /** Number of states found for the next level. */
  readonly found: number;
  readonly distinct: number;
  readonly generated: number;
  readonly coverage: readonly ActionCoverage[];
  readonly violated?: ViolatingStep;
  /** States that the worker gave away. Present only after `give`. */
  readonly given?: PortableStates;
  /** The error that the worker threw. If present, all other fields are meaningless. */
  readonly error?: { readonly message: string; readonly name: string };
}
