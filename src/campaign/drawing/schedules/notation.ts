import type { Random } from '../../../core/kernel/random.js';
import { AT_OWN_CODE } from '../../../core/ports/functions.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { drawLogUniform, formatMs } from '../option-space.js';

export type Range = readonly [from: number, to: number];

/**
 * A nemesis of a schedule. Values are drawn log-uniformly from their range. Durations are in milliseconds. They suit an
 * election timeout of 500 ms, and are scaled to the system's.
 */
export interface NemesisTemplate extends RunPreferences {
  readonly name: string;
  /** The nemesis's options. A range is in milliseconds, except for the options `probability` and `nth`. */
  readonly options: Readonly<Record<string, string | Range>>;
  /** How long a round of faults lasts. */
  readonly lastsMs: Range;
  /** The mean gap between rounds. */
  readonly pausesMs: Range;
  /** The run lasts for this many rounds. Default: the time limit is drawn independently. */
  readonly rounds?: number;
  /** If set, the times are not scaled. */
  readonly isUnscaled?: true;
}

/** What a nemesis asks of the rest of its run. If several ask for one thing, the first gets it. */
export interface RunPreferences {
  /** An outage counts only once clients time out. So they do that soon, and the fault does not shrink with the system's timeouts. */
  readonly isWaitedOut?: true;
  /** The victim should fall behind by more entries than the others keep. The system then gets tiny limits. False: it should not. */
  readonly outrunsLog?: boolean;
  /**
   * The nodes may stay stuck after the heal until the next fault, so the run waits for a bare majority there. False: it must
   * not, because that takes a partition, which may change the leader.
   */
  readonly mayStick?: boolean;
  /** The traitors are chosen before a crash takes their places, so the run's first episode must have them too. */
  readonly hasTraitors?: true;
  /** Clients do as little as possible, so that parts of the system fall idle. */
  readonly isQuiet?: true;
  /** Clients do as much as the servers can take, if the workload allows it. */
  readonly isBusy?: true;
  /** Operations per second, if each term should have only a few. Clients then wait through several elections. */
  readonly sparse?: Range;
  /** The size of the cluster in which the faults do most harm. */
  readonly nodes?: number;
  /** System options under which the faults do most harm. Most runs use those that the system has. */
  readonly favours?: Readonly<Record<string, string>>;
  /** Options of the run that are not drawn. The system then keeps its defaults too. */
  readonly fixes?: Partial<RunOptions>;
}

export type ScheduleTemplate = readonly NemesisTemplate[];

/** One round, from the start of the run to its end. */
export const WHOLE_RUN_ROUND = { lastsMs: [10_000, 30_000], pausesMs: [1, 20] } as const;

/** One round, so long that the other nodes must serve without the victims. */
export const LONG_ROUND = { lastsMs: [5000, 9000], pausesMs: [200, 3000], rounds: 1, isWaitedOut: true } as const;

export interface TimeScaling {
  readonly tempo: number;
  /** Stretches the faults with `isWaitedOut`, which must last until an outage counts. Default: 1. */
  readonly outageFactor?: number;
  /** Upper limit for options that are durations. Default: none. */
  readonly longestMs?: number;
}

/** Draws the options of a nemesis from its ranges. */
export function drawNemesis(
  { name, options, lastsMs, pausesMs, isWaitedOut, isUnscaled }: NemesisTemplate,
  random: Random,
  { tempo: usual, outageFactor = 1, longestMs = Number.POSITIVE_INFINITY }: TimeScaling,
): { name: string; options: Record<string, string>; durationMs: number; intervalMs: number } {
  const tempo = isUnscaled ? 1 : usual;
  const range = ([from, to]: Range) => drawLogUniform(random, { from, to });
  const durationMs = range(lastsMs) * (isWaitedOut ? outageFactor : tempo);
  const intervalMs = range(pausesMs) * (isWaitedOut ? 1 : tempo);
  const drawn = Object.entries(options).map(([option, value]) => {
    if (typeof value === 'string') return [option, value];
    if (option === 'probability') return [option, range(value).toFixed(2)];
    if (option === 'nth') return [option, String(Math.floor(range(value)))];
    return [option, formatMs(Math.min(longestMs, tempo * range(value)))];
  });
  const pace = { duration: formatMs(durationMs), interval: formatMs(intervalMs) };
  return { name, options: { ...Object.fromEntries(drawn), ...pace }, durationMs, intervalMs };
}

/** Repeats a schedule, so that it is drawn `weight` times as often as the others of its family. */
export function withWeight(weight: number, schedule: ScheduleTemplate): ScheduleTemplate[] {
  return Array.from({ length: weight }, () => schedule);
}

export function withNemesisOptions(nemesis: NemesisTemplate, options: NemesisTemplate['options']): NemesisTemplate {
  return { ...nemesis, options: { ...nemesis.options, ...options } };
}

/** Begins the steps from a calm cluster. Each becomes an object of its own, because a run takes a nemesis only once. */
export function fromCalm(steps: ScheduleTemplate): ScheduleTemplate {
  return steps.map((step, index) => withNemesisOptions(step, index === 0 ? { after: 'calm' } : {}));
}

/** Plays the steps of a scripted scenario a second time, with other times. They need no time for rounds, so their run is as short as they allow. */
export function withStepsRepeated(steps: ScheduleTemplate): ScheduleTemplate {
  return [...steps, ...steps].map((step) => ({ ...step, rounds: 0 }));
}

/** The schedule without the steps that {@link withStepsRepeated} has added. */
export function withoutRepeatedSteps(schedule: ScheduleTemplate): ScheduleTemplate {
  return schedule.filter(
    ({ rounds, options }, index) => rounds !== 0 || schedule.findIndex((each) => each.options === options) === index,
  );
}

/** The most rounds that a brief schedule names. */
const BRIEF_ROUNDS = 10;

/** The same, with few rounds. A sweep of the program's own code ends by itself. */
export function withFewRounds(schedule: ScheduleTemplate): ScheduleTemplate {
  const isLong = ({ options }: NemesisTemplate) => Number(options.rounds) > BRIEF_ROUNDS && options.at !== AT_OWN_CODE;
  return withoutRepeatedSteps(schedule).map((each) =>
    isLong(each) ? withNemesisOptions(each, { rounds: String(BRIEF_ROUNDS) }) : { ...each },
  );
}

function named(name: string) {
  return (options: NemesisTemplate['options'], pace: Omit<NemesisTemplate, 'name' | 'options'>): NemesisTemplate => ({
    name,
    options,
    ...pace,
  });
}

export const byzantine = named('byzantine');
export const clock = named('clock');
export const disk = named('disk');
export const kill = named('kill');
export const maintenance = named('maintenance');
export const membership = named('membership');
export const packet = named('packet');
export const partition = named('partition');
export const pause = named('pause');
export const power = named('power');
export const stall = named('stall');
export const transfer = named('transfer');
