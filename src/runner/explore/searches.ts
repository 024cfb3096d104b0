import type { Random } from '../../kernel/random.js';
import type { ScheduledRun } from '../../store/schedule-file.js';
import { type Moment, VIOLATION } from './moments.js';
import { extended, type Move } from './moves.js';

/** Yields runs to perform, and gets the moments of each back. */
export type Search<Result = void> = Generator<ScheduledRun, Result, readonly Moment[]>;

/** The most faults of a schedule, unless the user asks for more. */
const DEPTH = 5;

/** Where a search begins. */
export interface Start {
  /** A run without faults. */
  readonly run: ScheduledRun;
  /** The moves that a correct cluster tolerates. */
  readonly moves: readonly Move[];
  /** How long a run goes on after its last fault. */
  readonly horizonMs: number;
}

/**
 * Tries every move at every moment, then every second move after each of them, and so on. It deepens step by step and repeats
 * the shorter schedules, so that it needs no memory for them.
 *
 * @param onComplete called when all schedules with up to this many faults were tried
 */
export function* systematic(
  start: Start,
  mostFaults: number | undefined,
  onComplete: (faults: number, schedules: number) => void,
): Search {
  for (let faults = 1; faults <= (mostFaults ?? DEPTH); faults++) {
    const schedules = yield* allAfter(start.run, faults, start);
    // The cluster neither took a step nor sent a message, so nothing was tested.
    if (schedules === 1) return;
    onComplete(faults, schedules);
  }
}

/** @returns the number of runs */
function* allAfter(run: ScheduledRun, faults: number, start: Start): Search<number> {
  const moments = yield run;
  if (faults === 0) return 1;
  const choices = moments.flatMap((moment) =>
    start.moves.flatMap((move) => [true, false].map((heals) => ({ moment, move, heals }))),
  );
  // A node takes several steps in the same microsecond, and often there is nothing to heal.
  const children = choices.flatMap((choice) => extended(run, choice, start.horizonMs) ?? []);
  const distinct = new Map(children.map((child) => [JSON.stringify(child.schedule), child]));
  let runs = 1;
  for (const child of distinct.values()) runs += yield* allAfter(child, faults - 1, start);
  return runs;
}

/**
 * Adds one random fault after the other. Each dive keeps to a style: few kinds of moves, perhaps only at leaders, perhaps only one
 * fault at a time. Bugs tend to need the same thing several times in a row, which independent choices rarely do.
 */
export function* dive(start: Start, random: Random): Search {
  const staying = start.moves.filter(({ stays }) => stays);
  const moves = random.shuffle(random.chance(0.5) ? staying : start.moves).slice(0, random.pick([1, 1, 2, 4]));
  const atLeaders = random.pick([0, 0.5, 1, 1]);
  const healing = random.pick([0.5, 1, 1]);
  let { run } = start;
  let moments = yield run;
  for (let faults = 0; faults < DEPTH && moves.length > 0; faults++) {
    const move = random.pick(moves);
    const heals = random.chance(healing);
    const possible = moments.filter((moment) => extended(run, { moment, move, heals }, start.horizonMs));
    const ofLeaders = possible.filter(({ isLeader }) => isLeader);
    const violation = random.chance(0.8) ? possible.find(({ name }) => name === VIOLATION) : undefined;
    const moment =
      violation ?? pickMoment(random.chance(atLeaders) && ofLeaders.length > 0 ? ofLeaders : possible, random);
    const next = moment && extended(run, { moment, move, heals }, start.horizonMs);
    if (next === undefined) return;
    run = next;
    moments = yield run;
  }
}

/** First the name, so that the one election of a run is as likely as all its heartbeats. */
function pickMoment(moments: readonly Moment[], random: Random): Moment | undefined {
  if (moments.length === 0) return undefined;
  const name = random.pick([...new Set(moments.map((each) => each.name))]);
  return random.pick(moments.filter((each) => each.name === name));
}
