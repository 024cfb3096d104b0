import { AssayError } from '../../../core/kernel/errors.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import type { ExplorationState, SearchPosition } from '../../../results/store/strategy-states.js';
import type { InjectionPoint } from '../../runs/observers/moment.js';
import type { BaseRun } from './base-runs.js';
import { withAddedFault } from './moves.js';

/** A run of the systematic search. */
export interface SystematicRun {
  readonly run: ScheduledRun;
  readonly next: SearchPosition;
  /** How far the search is complete once this run and all earlier ones have ended. */
  readonly complete?: ExplorationState['complete'];
}

/**
 * Tries every move at every moment, then every possible second move after each of those, and so on. It uses iterative
 * deepening: it repeats the shorter schedules instead of keeping them in memory.
 *
 * @throws AssayError `unsupported` if there is no run at `from`
 */
export async function* searchSystematically(
  start: BaseRun,
  from: SearchPosition,
  mostFaults: number,
  momentsOf: (run: ScheduledRun) => Promise<readonly InjectionPoint[]>,
): AsyncGenerator<SystematicRun> {
  let next = from;

  /** @param after the path that follows this run and all its extensions */
  async function* visit(run: ScheduledRun, path: number[], after: number[] | undefined): AsyncGenerator<SystematicRun> {
    const { faults, tried } = next;
    const children = path.length < faults ? extensionsOf(run, await momentsOf(run), start) : [];
    const pathOf = (child: number) => (child < children.length ? [...path, child] : after);
    // A resumed search skips the runs on the path to its saved position, because they were already counted.
    const resumedAt = next.path[path.length];
    if (resumedAt === undefined) {
      const following = pathOf(0);
      next = following ? { faults, tried: tried + 1, path: following } : { faults: faults + 1, tried: 0, path: [] };
      // `tried` is 0 if the cluster neither took a step nor sent a message. Nothing was tested then, so do not report
      // the search as complete.
      yield { run, next, ...(!following && tried > 0 && { complete: { faults, schedules: tried + 1 } }) };
    } else if (resumedAt >= children.length) throw cannotContinueError();
    for (const [index, child] of children.entries()) {
      if (index >= (resumedAt ?? 0)) yield* visit(child, [...path, index], pathOf(index + 1));
    }
  }

  while (next.faults <= mostFaults) yield* visit(start.run, [], undefined);
}

export function cannotContinueError(
  reason = 'the system or Assay has changed, and the same seed gives different runs',
): AssayError {
  return new AssayError(
    'unsupported',
    `the exploration cannot continue: ${reason}`,
    'Leave out --resume to start a new exploration.',
  );
}

function extensionsOf(run: ScheduledRun, moments: readonly InjectionPoint[], start: BaseRun): ScheduledRun[] {
  const choices = moments.flatMap((moment) =>
    start.moves.flatMap((move) => [true, false].map((heals) => ({ moment, move, heals }))),
  );
  // Drops duplicates: two choices give the same schedule if their steps share a microsecond, or if there is nothing to heal.
  const children = choices.flatMap((choice) => withAddedFault(run, choice, start.horizonMs) ?? []);
  return [...new Map(children.map((child) => [JSON.stringify(child.schedule), child])).values()];
}
