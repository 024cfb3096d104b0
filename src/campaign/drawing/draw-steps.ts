import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import { type Range, type ScenarioStep, type Steps, withNemesisOptions } from '../../core/contracts/scenario-steps.js';
import type { Random } from '../../core/kernel/random.js';
import { AT_OWN_CODE } from '../../core/ports/functions.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { drawLogUniform, formatMs } from './option-space.js';

export interface TimeScaling {
  readonly tempo: number;
  /** Stretches the faults with `isWaitedOut`, which must last until an outage counts. Default: 1. */
  readonly outageFactor?: number;
  /** Upper limit for options that are durations. Default: none. */
  readonly longestMs?: number;
}

/** Draws the options of a nemesis from its ranges. */
export function drawNemesis(
  { name, options, lastsMs, pausesMs, isWaitedOut, isUnscaled }: ScenarioStep,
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
  const ofScript = name === RAFT_STEPS && { unreached: 'allowed' };
  return { name, options: { ...Object.fromEntries(drawn), ...pace, ...ofScript }, durationMs, intervalMs };
}

/** Makes a drawn run unknown if a script does not reach its situation. In a campaign, that only costs ticks. */
export function requiringScripts(run: RunOptions): RunOptions {
  const nemeses = run.nemeses.map(({ name, options }) => {
    const { unreached: _, ...others } = options;
    return { name, options: name === RAFT_STEPS ? others : options };
  });
  return { ...run, nemeses };
}

/** The steps that an episode plays. */
export function withoutSpareSteps(steps: Steps): Steps {
  return steps.filter(({ isSpare }) => !isSpare);
}

/** The most rounds that a brief schedule names. */
const BRIEF_ROUNDS = 10;

/** The same, with few rounds. A sweep of the program's own code ends by itself. */
export function withFewRounds(schedule: Steps): Steps {
  const isLong = ({ options }: ScenarioStep) => Number(options.rounds) > BRIEF_ROUNDS && options.at !== AT_OWN_CODE;
  return withoutSpareSteps(schedule).map((each) =>
    isLong(each) ? withNemesisOptions(each, { rounds: String(BRIEF_ROUNDS) }) : { ...each },
  );
}
