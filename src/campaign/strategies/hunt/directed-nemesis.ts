import type { Random } from '../../../core/kernel/random.js';
import { asMs, between } from './option-space.js';

export type Range = readonly [from: number, to: number];

/**
 * A nemesis of a directed schedule. Values are drawn log-uniformly from their range. Durations are in milliseconds.
 * They suit an election timeout of 500 ms, and shrink along with the system's timeouts.
 */
export interface DirectedNemesis {
  readonly name: string;
  /** The nemesis's options. A range is in milliseconds, except for the option `probability`. */
  readonly options: Readonly<Record<string, string | Range>>;
  /** How long a round of faults lasts. */
  readonly lastsMs: Range;
  /** The mean gap between rounds. */
  readonly pausesMs: Range;
  /** The run lasts for this many rounds. Default: the time limit is drawn independently. */
  readonly rounds?: number;
  /**
   * If set, rounds keep their length when the system's timeouts shrink. An outage counts only once clients time out, so
   * the fault must outlast their timeout.
   */
  readonly isWaitedOut?: true;
  /** Whether the victim should fall behind by more entries than the others keep. The system then gets tiny limits. */
  readonly outrunsLog?: true;
  /** Whether clients do as little as possible, so that parts of the system fall idle. */
  readonly isQuiet?: true;
  /**
   * Operations per second, for schedules in which each term should have only a few. Clients then wait through several
   * elections.
   */
  readonly sparse?: Range;
  /** The size of the cluster in which the faults do most harm. Default: a drawn one. */
  readonly nodes?: number;
  /**
   * System options under which the faults do most harm. Most runs use them, skipping any option that the system lacks.
   */
  readonly favours?: Readonly<Record<string, string>>;
}

export type DirectedSchedule = readonly DirectedNemesis[];

interface Stretch {
  readonly tempo: number;
  /** Stretches the faults with `isWaitedOut`, which must last until an outage counts. Default: 1. */
  readonly outageFactor?: number;
  /** Upper limit for options that are durations. Default: none. */
  readonly longestMs?: number;
}

/** Draws the options of a nemesis from its ranges. */
export function drawNemesis(
  { name, options, lastsMs, pausesMs, isWaitedOut }: DirectedNemesis,
  random: Random,
  { tempo, outageFactor = 1, longestMs = Number.POSITIVE_INFINITY }: Stretch,
): { name: string; options: Record<string, string>; durationMs: number; intervalMs: number } {
  const range = ([from, to]: Range) => between(random, { from, to });
  const durationMs = range(lastsMs) * (isWaitedOut ? outageFactor : tempo);
  const intervalMs = range(pausesMs) * (isWaitedOut ? 1 : tempo);
  const drawn = Object.entries(options).map(([option, value]) => {
    if (typeof value === 'string') return [option, value];
    return [
      option,
      option === 'probability' ? range(value).toFixed(2) : asMs(Math.min(longestMs, tempo * range(value))),
    ];
  });
  const pace = { duration: asMs(durationMs), interval: asMs(intervalMs) };
  return { name, options: { ...Object.fromEntries(drawn), ...pace }, durationMs, intervalMs };
}

function named(name: string) {
  return (options: DirectedNemesis['options'], pace: Omit<DirectedNemesis, 'name' | 'options'>): DirectedNemesis => ({
    name,
    options,
    ...pace,
  });
}

export const byzantine = named('byzantine');
export const clock = named('clock');
export const disk = named('disk');
export const kill = named('kill');
export const membership = named('membership');
export const packet = named('packet');
export const partition = named('partition');
export const pause = named('pause');
export const power = named('power');
export const stall = named('stall');
export const transfer = named('transfer');
