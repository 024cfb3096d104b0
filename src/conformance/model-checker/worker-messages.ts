import type { ViolatingStep } from '../../../spec/search/explorer.js';
import type { ActionCoverage } from '../../../spec/search/findings.js';
import type { PortableStates } from '../../../spec/search/portable-states.js';
import type { Model } from './model.js';

/** Start parameters of a worker. */
export interface WorkerSettings {
  readonly model: Model;
  readonly symmetry: boolean;
  /** Shared memory with the {@link COUNTERS} of all workers. */
  readonly counters: SharedArrayBuffer;
  readonly index: number;
  /** Shared memory with one word. If it is not 0, all workers pause. */
  readonly stop: SharedArrayBuffer;
}

/** Positions of a worker's counters in shared memory. The main thread reads them while the workers are busy. */
export const COUNTERS = { distinct: 0, generated: 1, open: 2, found: 3, count: 4 } as const;

export type Request =
  | {
      readonly kind: 'work';
      /** Memory of the visited states. It changes when the memory grows. */
      readonly visited: SharedArrayBuffer;
      /** Number of new states after which the worker must stop, because the memory may have to grow. */
      readonly room: number;
    }
  /** Copies one of `parts` parts of the visited states to larger memory. */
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
  /** Returns at most `count` open states, which another worker then receives. */
  | { readonly kind: 'give'; readonly count: number }
  | { readonly kind: 'receive'; readonly states: PortableStates };

/** The answer to a request: the worker's state after it. */
export interface Answer {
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
