import type { ReplayTask } from './driver.js';
import { haltAtWatchpoint, type MoveContext, STOP_REASONS, type StopReason } from './halt.js';
import { movesTo, previousPosition, type ReplayPosition, type ThreadAdvance } from './position.js';
import { breaksAt, MAX_WATCHPOINTS, mergeTraps, type Traps, type Watchpoint } from './traps.js';
import { abortTravel, impliesMove, replayToPosition } from './travel.js';

/** A thread has come to a breakpoint, or has just touched a watchpoint. */
interface Hit {
  readonly position: ReplayPosition;
  readonly watchpoint?: Watchpoint;
}

const MOST_HITS = 10_000;

/** gdb has a breakpoint of its own in the loader, to learn of libraries. */
const LOADER = /\/ld[-.][^/]*$/;

/** Moves the program back, by replaying the run up to an earlier position. */
export class ReverseExecution {
  /** The last hits of some traps before a position. With them, going further back takes one replay instead of two. */
  private known: { readonly key: string; at: ReplayPosition; readonly hits: Hit[] } | undefined;

  constructor(private readonly trip: MoveContext) {}

  /** Goes to the last hit before `from`. For a watchpoint, that is before the instruction that touches it. */
  *toHit(from: ReplayPosition, inserted: Traps): ReplayTask<StopReason> {
    const { trip } = this;
    const traps = { ...inserted, breakpoints: inserted.breakpoints.filter(({ path }) => !LOADER.test(path)) };
    if (traps.breakpoints.length + traps.watchpoints.length === 0)
      return this.stay('Set a breakpoint or a watchpoint to go back to.');
    const ofWay = movesTo(from).map(({ move }) => ({ watchpoints: move.kind === 'watchpoint' ? move.touched : [] }));
    if (mergeTraps(traps, ...ofWay).watchpoints.length > MAX_WATCHPOINTS)
      return this.stay(
        'To run backwards from here, Assay needs one of the two watchpoints for itself. Watch at most 8 bytes for now.',
      );
    const key = JSON.stringify(traps);
    if (this.known?.key !== key || this.known.at !== from || this.known.hits.length === 0) {
      const hits: Hit[] = [];
      const failure = yield* this.collect(from, traps, hits);
      if (failure) return failure;
      this.known = { key, at: from, hits };
    }
    const hit = this.known.hits.pop();
    if (!hit)
      return this.stay(`${trip.node} hit no breakpoint or watchpoint earlier in this run, so it stays where it is.`);
    const failure = yield* hit.watchpoint
      ? this.toInstructionBefore(hit.position)
      : replayToPosition(trip, hit.position);
    this.known.at = trip.driver.position;
    return failure ?? (hit.watchpoint ? haltAtWatchpoint(hit.watchpoint) : STOP_REASONS.breakpoint);
  }

  /** Undoes the thread's last instruction. */
  *oneStep(from: ReplayPosition, thread: number, traps: Traps): ReplayTask<StopReason> {
    const { known, trip } = this;
    const { driver } = trip;
    if (from.move?.thread !== thread || from.move.kind === 'signal') return this.stayAtCall();
    const values = () =>
      traps.watchpoints.map(({ address, length }) => driver.inspector.memory(thread, address, length));
    const later = values();
    const failure = yield* this.toInstructionBefore(from);
    if (failure) return failure;
    const changed = traps.watchpoints[values().findIndex((value, at) => !later[at]?.equals(value))];
    // gdb steps back from each hit that it ignores. That passes no other hit, unless one lies in this very place.
    const last = known?.hits.at(-1);
    const passed = last?.watchpoint ? from.move : driver.position.move;
    if (known?.at === from && last?.position.move?.address !== passed?.address) known.at = driver.position;
    return changed ? haltAtWatchpoint(changed) : STOP_REASONS.step;
  }

  /** Replays up to `until`, and lists the hits on the way. */
  private *collect(until: ReplayPosition, traps: Traps, hits: Hit[]): ReplayTask<StopReason | undefined> {
    const { driver } = this.trip;
    const values = new Map<string, string>();
    let latest: ReplayPosition | undefined;
    // gdb would skip a write that changes nothing, at the cost of further replays.
    const isNews = (thread: number, { address, length, withReads }: Watchpoint): boolean => {
      const key = `${driver.position.life} ${driver.process} ${address}`;
      const [earlier, value] = [values.get(key), driver.inspector.memory(thread, address, length).toString('hex')];
      values.set(key, value);
      return withReads || value !== earlier;
    };
    const onMove = ({ kind, thread, address, touched }: ThreadAdvance): void => {
      const { position, inspector } = driver;
      const [watchpoint] = touched.filter((each) => traps.watchpoints.includes(each) && isNews(thread, each));
      if (watchpoint) hits.push({ position, watchpoint });
      if (kind !== 'signal' && breaksAt(traps, inspector, thread, address)) hits.push({ position });
      if (hits.length > 2 * MOST_HITS) hits.splice(0, MOST_HITS);
      latest = position;
    };
    const failure = yield* replayToPosition(this.trip, until, { traps, onMove });
    // The thread stands at this breakpoint, and has not passed it.
    if (until.move && hits.at(-1)?.position === latest && !hits.at(-1)?.watchpoint) hits.pop();
    return failure;
  }

  /** Unless the last move was a step, one replay makes it again in steps, to learn its instructions. */
  private *toInstructionBefore(position: ReplayPosition): ReplayTask<StopReason | undefined> {
    const { trip } = this;
    const { driver } = trip;
    const wanted = position.move as ThreadAdvance;
    let stepped = position;
    if (wanted.kind !== 'step') {
      const failure = yield* replayToPosition(trip, previousPosition(position));
      if (failure) return failure;
      const traps = { breakpoints: [], watchpoints: wanted.kind === 'watchpoint' ? wanted.touched : [] };
      do {
        yield* driver.go({ traps, stepped: wanted.thread, slice: 1 });
        stepped = driver.position;
        if (!driver.isPaused || stepped.anchor !== position.anchor || trip.isInterrupted())
          return yield* abortTravel(trip);
      } while (!stepped.move || !impliesMove(stepped.move, wanted));
    }
    return stepped.move?.before ? yield* replayToPosition(trip, previousPosition(stepped)) : this.stayAtCall();
  }

  private stayAtCall(): StopReason {
    return this.stay(
      'Assay steps back only in the thread that has stopped, and cannot step back past its last system call or signal. ' +
        'Set a breakpoint at the earlier code, and use reverse-continue.',
    );
  }

  private stay(why: string): StopReason {
    this.trip.say(why);
    return STOP_REASONS.noEarlier;
  }
}
