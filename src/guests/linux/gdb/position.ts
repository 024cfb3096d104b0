import type { Watchpoint } from './traps.js';

/** How a thread has come from one pause to the next in its slice, and where it then stands. */
export interface ThreadAdvance {
  readonly kind: 'breakpoint' | 'step' | 'watchpoint' | 'signal';
  readonly thread: number;
  readonly address: number;
  /** Those that its last instruction has touched. */
  readonly touched: readonly Watchpoint[];
  readonly before: ThreadAdvance | undefined;
}

/** A point in the life of a node that every replay can find again. */
export interface ReplayPosition {
  /** The number of the node's process. */
  readonly life: number;
  /** The beginning of the slice with this number, the moment of `assay debug`, or the end of the run. */
  readonly anchor: number | 'moment' | 'end';
  /** The last of the moves since then. */
  readonly move: ThreadAdvance | undefined;
}

/** Go on until the thread has come so often to the same address, watchpoint or signal as this move. */
export interface RepeatedMove {
  readonly move: ThreadAdvance;
  times: number;
}

/** The way from a position's anchor to it. Steps in a row become one leg, which a breakpoint walks much faster. */
export function movesTo({ move: last }: ReplayPosition): RepeatedMove[] {
  const legs: RepeatedMove[] = [];
  for (let move = last; move; move = move.before) {
    const next = legs.at(-1);
    if (move.kind !== 'step' || next?.move.kind !== 'step') legs.push({ move, times: 1 });
    else if (move.address === next.move.address) next.times++;
  }
  return legs.reverse();
}

/** One move earlier. */
export function previousPosition(position: ReplayPosition): ReplayPosition {
  return { ...position, move: position.move?.before };
}
