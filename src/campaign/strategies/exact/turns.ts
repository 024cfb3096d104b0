import { Random } from '../../../kernel/random.js';
import type { ScheduledRun } from '../../../store/schedule-file.js';
import { DEPTH, dive } from './dive.js';
import type { ExploredRun, Perform } from './explored-run.js';
import type { Position } from './position.js';
import type { Start, Starts } from './starts.js';
import { type Complete, systematic, type Visit } from './systematic.js';

/** A run, and how far the exploration is with it. */
export interface Step {
  readonly run: ScheduledRun;
  /** Undefined if the exploration ended first. No later step may then count. */
  readonly outcome: ExploredRun | undefined;
  readonly position: Partial<Position>;
  readonly complete?: Complete;
}

/** One run of the systematic search, or one dive. Turns do not depend on each other, so many can be under way. */
export interface Turn {
  readonly steps: Promise<Step[]>;
}

/** Two systematic runs for each dive, which has about six. */
const TURNS_PER_DIVE = 3;

/**
 * Begins one turn after the other, in an order that depends on the seed alone.
 *
 * @param faults if given, there is only the systematic search, up to this many faults
 */
export async function* turnsOf(
  starts: Starts,
  from: Position,
  faults: number | undefined,
  perform: Perform,
): AsyncGenerator<Turn> {
  const visits = systematic(starts.plain, from.systematic, faults ?? DEPTH, perform);
  if (faults !== undefined) {
    for await (const visit of visits) yield { steps: stepsOfVisit(visit, {}) };
    return;
  }
  for (let turn = from.turns + 1; ; turn++) {
    if (turn % TURNS_PER_DIVE === 0) {
      const steps = stepsOfDive(await starts.drawn(turn / TURNS_PER_DIVE), turn, perform);
      const counted = turn === from.turns + 1 ? from.runsOfTurn : 0;
      yield { steps: steps.then((all) => all.filter(({ outcome }, index) => index >= counted || !outcome)) };
    } else {
      const visit = await visits.next();
      if (!visit.done) yield { steps: stepsOfVisit(visit.value, { turns: turn, runsOfTurn: 0 }) };
    }
  }
}

async function stepsOfVisit({ outcome, next, ...visit }: Visit, position: Partial<Position>): Promise<Step[]> {
  return [{ ...visit, outcome: await outcome, position: { ...position, systematic: next } }];
}

async function stepsOfDive(start: Start, turn: number, perform: Perform): Promise<Step[]> {
  const search = dive(start, new Random(start.run.seed).fork('dive'));
  const steps: Step[] = [];
  for (let next = search.next(); !next.done; ) {
    const run = next.value;
    const outcome = await perform(run, steps.length > 0);
    steps.push({ run, outcome, position: { turns: turn - 1, runsOfTurn: steps.length + 1 } });
    if (outcome === undefined) break;
    next = search.next(outcome.moments);
  }
  return steps;
}
