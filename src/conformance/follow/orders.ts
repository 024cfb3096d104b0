import type { ActionEvent } from './events.js';

export const DEFAULT_MAX_STATES = 10_000;
/** Limits the search for an interleaving of several files: it gives up after this number × `--max-states` dead ends. */
const DEAD_ENDS_PER_STATE = 10;

interface AnyStep {
  readonly event: ActionEvent;
}

/** Why a trace cannot be followed beyond a step. */
interface AnyStop {
  readonly kind: 'refused' | 'violation' | 'undecided';
}

/** Recognizes a candidate, which is a state in which the specification may be after the events so far. */
export interface StateIdentity<Candidate> {
  hashOf(candidate: Candidate): number;
  isSame(one: Candidate, other: Candidate): boolean;
}

/** The result of replaying the files of a trace: all steps were taken, or the search stopped. */
export type FollowResult<Candidate, Stop> =
  | { readonly kind: 'followed'; readonly candidates: readonly Candidate[] }
  | {
      readonly kind: 'stopped';
      /** Largest number of steps that any order has taken. */
      readonly taken: number;
      /** What blocked the next step of each file at that point. */
      readonly stops: readonly Stop[];
      /** Set if the search was inconclusive, so that some order may still fit. Says why. */
      readonly unknownReason?: Stop | 'too-many-orders' | undefined;
    };

/** A node of the search: how many steps of each file have been taken, and the candidates that they led to. */
interface Point<Candidate = unknown, Stop = unknown> {
  readonly cursors: readonly number[];
  readonly candidates: readonly Candidate[];
  /** Files whose next step has not been tried here. */
  readonly untried: number[];
  readonly stops: Stop[];
}

/**
 * Searches depth first for an interleaving of all files' steps that the specification allows. It respects the order
 * within each file, and the events' `order` fields. With one file there is nothing to search, and no earlier state is
 * kept.
 *
 * It yields each step that the evaluator is to take, and expects the resulting candidates or the reason to stop. So it
 * serves both an evaluator in this thread and one in another process.
 */
export function* searchInterleavings<Step extends AnyStep, Candidate, Stop extends AnyStop>(
  first: Step,
  files: readonly (readonly Step[])[],
  identity: StateIdentity<Candidate>,
  maxStates: number,
): Generator<[from: readonly Candidate[], step: Step], FollowResult<Candidate, Stop>, readonly Candidate[] | Stop> {
  const initial = yield [[], first];
  if ('kind' in initial) {
    return {
      kind: 'stopped',
      taken: 0,
      stops: [initial],
      unknownReason: initial.kind === 'undecided' ? initial : undefined,
    };
  }
  const maxDeadEnds = maxStates * DEAD_ENDS_PER_STATE;
  const total = files.reduce((sum, steps) => sum + steps.length, 0);
  const pointAt = (cursors: readonly number[], candidates: readonly Candidate[]): Point<Candidate, Stop> => ({
    cursors,
    candidates,
    untried: nextFiles(files, cursors),
    stops: [],
  });
  const seen = new Map<string, (readonly Candidate[])[]>();
  let furthest = pointAt(
    files.map(() => 0),
    initial,
  );
  const open = [furthest];
  let deadEnds = 0;
  let unknownReason: Stop | 'too-many-orders' | undefined;
  while (takenAt(furthest) < total) {
    const point = open.at(-1);
    if (point === undefined || deadEnds > maxDeadEnds) {
      if (point !== undefined) unknownReason = 'too-many-orders';
      return { kind: 'stopped', taken: takenAt(furthest), stops: furthest.stops, unknownReason };
    }
    const file = point.untried.pop() as number;
    if (point.untried.length === 0) open.pop();
    const cursors = point.cursors.with(file, (point.cursors[file] as number) + 1);
    const result = yield [point.candidates, files[file]?.[point.cursors[file] as number] as Step];
    if ('kind' in result) {
      point.stops.push(result);
      if (result.kind === 'undecided') unknownReason ??= result;
    }
    if ('kind' in result || ((open.length > 0 || seen.size > 0) && !isNew(seen, cursors, result, identity))) {
      if (point.untried.length === 0) deadEnds++;
      continue;
    }
    const next = pointAt(cursors, result);
    if (takenAt(next) > takenAt(furthest)) {
      furthest = next;
      deadEnds = 0;
    }
    open.push(next);
  }
  return { kind: 'followed', candidates: furthest.candidates };
}

/** Whether there is more than one order to try. */
export function hasSeveralOrders(files: readonly (readonly unknown[])[]): boolean {
  return files.filter((steps) => steps.length > 0).length > 1;
}

function takenAt({ cursors }: Point): number {
  return cursors.reduce((sum, cursor) => sum + cursor, 0);
}

/**
 * Returns the files whose next step may be taken now. The caller pops them from the end, and so first tries the file
 * that has made the least relative progress.
 */
function nextFiles(files: readonly (readonly AnyStep[])[], cursors: readonly number[]): number[] {
  const waiting = files.flatMap((steps, file) => {
    const cursor = cursors[file] as number;
    const step = steps[cursor];
    return step === undefined
      ? []
      : [{ file, order: step.event.order ?? undefined, share: (cursor + 0.5) / steps.length }];
  });
  return waiting
    .filter(
      ({ order }) => order === undefined || !waiting.some((other) => other.order !== undefined && other.order < order),
    )
    .sort((one, other) => other.share - one.share || other.file - one.file)
    .map(({ file }) => file);
}

/**
 * Marks this point of the search as visited, and returns whether it is new. Different orders often lead to the same
 * point.
 */
function isNew<Candidate>(
  seen: Map<string, (readonly Candidate[])[]>,
  cursors: readonly number[],
  candidates: readonly Candidate[],
  identity: StateIdentity<Candidate>,
): boolean {
  const key = `${cursors} ${candidates.reduce((sum, candidate) => sum + identity.hashOf(candidate), 0)}`;
  const earlier = seen.get(key) ?? [];
  const isSame = (others: readonly Candidate[]) =>
    others.length === candidates.length &&
    others.every((other, index) => identity.isSame(other, candidates[index] as Candidate));
  if (earlier.some(isSame)) return false;
  seen.set(key, [...earlier, candidates]);
  return true;
}
