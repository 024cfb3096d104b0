import { getOrAdd } from '../../../core/kernel/maps.js';
import type { ReplayEvent, ReplayTask } from './driver.js';
import { haltSoon, type MoveContext, STOP_REASONS, type StopReason } from './halt.js';
import { movesTo, type ReplayPosition, type ThreadAdvance } from './position.js';
import { breakpointAt, isSameWatchpoint, mergeTraps, NO_TRAPS, type Traps } from './traps.js';

/** What a journey looks out for on its way. */
export interface TravelObserver {
  readonly traps: Traps;
  /** Called after each move of a thread. */
  onMove(move: ThreadAdvance): void;
}

/** Whether a thread that has made one move has also made the other, given that both began at the same pause. */
export function impliesMove(made: ThreadAdvance, wanted: ThreadAdvance): boolean {
  if (made.kind === 'signal' || wanted.kind === 'signal') return made.kind === wanted.kind;
  if (wanted.kind !== 'watchpoint') return made.address === wanted.address;
  return made.touched.some((one) => wanted.touched.some((other) => isSameWatchpoint(one, other)));
}

/** Starts a new replay, and stops it at the position. Returns the halt for gdb if it has not got there. */
export function* replayToPosition(
  trip: MoveContext,
  target: ReplayPosition,
  lookout?: TravelObserver,
): ReplayTask<StopReason | undefined> {
  const { driver } = trip;
  const { traps = NO_TRAPS } = lookout ?? {};
  const { life, anchor } = target;
  const isAtAnchor = () => driver.position.life === life && driver.position.anchor === anchor;
  const moveIn = (news: ReplayEvent): ThreadAdvance | undefined => {
    const move = news.kind === 'paused' ? driver.position.move : undefined;
    if (move) lookout?.onMove(move);
    return move;
  };

  for (let news = yield* driver.restart(); !isAtAnchor(); moveIn(news)) {
    const now = driver.position;
    const slice = now.life === life && typeof anchor === 'number' ? anchor : 0;
    const isBeyond = now.life > life || (slice > 0 && Number(now.anchor) > slice);
    if (isBeyond || news.kind === 'end' || trip.isInterrupted()) return yield* abortTravel(trip);
    if (news.kind === 'over') return 'over';
    news = yield* driver.go({ traps, slice });
  }

  const armed = new Map<unknown, Traps>();
  for (const { move: wanted, times } of movesTo(target)) {
    const key = wanted.kind === 'watchpoint' ? wanted.touched[0] : wanted.address;
    const withOwn = getOrAdd(armed, key, () => mergeTraps(traps, trapsFor(trip, wanted)));
    for (let left = times; left > 0; ) {
      const move = moveIn(yield* driver.go({ traps: withOwn, slice: 1 }));
      if (!driver.isPaused || !isAtAnchor() || trip.isInterrupted()) return yield* abortTravel(trip);
      if (move && impliesMove(move, wanted)) left--;
    }
  }
  driver.position = target;
  return undefined;
}

function trapsFor({ driver }: MoveContext, { kind, thread, address, touched }: ThreadAdvance): Partial<Traps> {
  if (kind === 'signal') return {};
  if (kind === 'watchpoint') return { watchpoints: touched.slice(0, 1) };
  return { breakpoints: [breakpointAt(driver.inspector, thread, address)] };
}

/** Stops where the replay is, after Ctrl-C or because it has missed its goal. */
export function* abortTravel(trip: MoveContext): ReplayTask<StopReason> {
  const isInterrupted = trip.isInterrupted();
  const halt = yield* haltSoon(trip.driver, isInterrupted ? STOP_REASONS.interrupt : STOP_REASONS.plain);
  const why = isInterrupted
    ? 'Going back replays the run. You interrupted that replay'
    : 'The replay has produced different events';
  trip.say(`${why}, and ${trip.node} is now stopped at ${trip.time()}.`);
  return halt;
}
