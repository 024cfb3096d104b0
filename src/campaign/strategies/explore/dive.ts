import type { Random } from '../../../core/kernel/random.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import type { InjectionPoint } from '../../runs/observers/moment.js';
import { VIOLATION_MOMENT } from '../../runs/observers/moments.js';
import type { BaseRun } from './base-runs.js';
import { withAddedFault } from './moves.js';

/** The maximum number of faults in a schedule, unless the user asks for more. */
export const DEFAULT_MAX_FAULTS = 5;

/**
 * Performs a dive: adds random faults to a schedule, one by one. Each dive first picks a style and keeps to it: a few
 * kinds of moves, perhaps only at leaders, perhaps only one fault at a time. The reason is that bugs tend to need the
 * same fault several times in a row, which independent choices rarely produce.
 *
 * The generator yields the runs to perform, and receives the moments of each.
 */
export function* addRandomFaults(
  start: BaseRun,
  random: Random,
): Generator<ScheduledRun, void, readonly InjectionPoint[]> {
  const staying = start.moves.filter(({ stays }) => stays);
  const moves = random.shuffle(random.chance(0.5) ? staying : start.moves).slice(0, random.pick([1, 1, 2, 4]));
  const atLeaders = random.pick([0, 0.5, 1, 1]);
  const healing = random.pick([0.5, 1, 1]);
  let { run } = start;
  let moments = yield run;
  for (let faults = 0; faults < DEFAULT_MAX_FAULTS && moves.length > 0; faults++) {
    const move = random.pick(moves);
    const heals = random.chance(healing);
    const possible = moments.filter((moment) => withAddedFault(run, { moment, move, heals }, start.horizonMs));
    const ofLeaders = possible.filter(({ isLeader }) => isLeader);
    const violation = random.chance(0.8) ? possible.find(({ name }) => name === VIOLATION_MOMENT) : undefined;
    const moment =
      violation ?? pickMoment(random.chance(atLeaders) && ofLeaders.length > 0 ? ofLeaders : possible, random);
    const next = moment && withAddedFault(run, { moment, move, heals }, start.horizonMs);
    if (next === undefined) return;
    run = next;
    moments = yield run;
  }
}

/**
 * Picks a name first and then a moment with that name, so that a run's one election is as likely as all its heartbeats
 * together.
 */
function pickMoment(moments: readonly InjectionPoint[], random: Random): InjectionPoint | undefined {
  if (moments.length === 0) return undefined;
  const name = random.pick([...new Set(moments.map((each) => each.name))]);
  return random.pick(moments.filter((each) => each.name === name));
}
