import { type Micros, msFromUs } from '../kernel/units.js';
import type { RunOptions } from '../store/run-record.js';

/** A run with the violation that it ended with. */
export interface FailingRun {
  readonly options: RunOptions;
  /** When the violation shows, in the run's own time. */
  readonly atUs?: Micros | undefined;
}

export interface ShrinkSettings {
  /** Performs a simpler run. Returns it if it ends with the same violation. */
  readonly attempt: (options: RunOptions) => Promise<FailingRun | undefined>;
  /** Options of the system that the user chose. They stay. */
  readonly keptOptions: readonly string[];
  /** Smallest cluster to try. */
  readonly leastNodes: number;
  /** Whether to go on. Asked before each attempt. */
  readonly mayContinue: () => boolean;
}

/** Seeds to try for each simpler run: with fewer nodes or faults, the same seed leads to other events. */
const SEEDS = 3;

/**
 * Simplifies a failing run as long as it fails in the same way: fewer nemeses, nodes, clients, operations and options, and
 * less time. Greedy: it keeps each success and starts again from there.
 */
export async function shrink(found: FailingRun, settings: ShrinkSettings): Promise<FailingRun> {
  let best = found;
  for (let improved = true; improved; ) {
    improved = false;
    for (const simpler of simplerRuns(best.options, settings)) {
      // The same kind of change may succeed several times, for example half the time again.
      for (let next = simpler(best); next !== undefined; next = simpler(best)) {
        const failing = await firstFailing(next, settings);
        if (failing === undefined) break;
        best = failing;
        improved = true;
      }
      if (!settings.mayContinue()) return best;
    }
  }
  return best;
}

async function firstFailing(options: RunOptions, settings: ShrinkSettings): Promise<FailingRun | undefined> {
  for (let offset = 0; offset < SEEDS; offset++) {
    if (!settings.mayContinue()) return undefined;
    const failing = await settings.attempt({ ...options, seed: (options.seed + offset) % 2 ** 32 });
    if (failing) return failing;
  }
  return undefined;
}

/** Returns a simpler run, or undefined if this simplification has nothing left to do. */
type Simplification = (run: FailingRun) => RunOptions | undefined;

/** Those first that save most time in all later attempts. */
function simplerRuns(options: RunOptions, { keptOptions, leastNodes }: ShrinkSettings): Simplification[] {
  return [
    endAtViolation,
    ...[3, 2, 1, 0].map(withoutNemesis),
    halved('timeLimitMs', 250),
    fewerNodes(leastNodes),
    ...defaultsOf(options, 'workloadOptions', []),
    ...defaultsOf(options, 'systemOptions', keptOptions),
    halved('concurrency', 1),
    halved('rate', 5),
    oneRound,
  ];
}

/** Later operations and faults have no influence on the violation. */
function endAtViolation({ options, atUs }: FailingRun): RunOptions | undefined {
  if (atUs === undefined) return undefined;
  const timeLimitMs = Math.ceil(msFromUs(atUs));
  return timeLimitMs >= 100 && timeLimitMs < 0.9 * options.timeLimitMs ? { ...options, timeLimitMs } : undefined;
}

function withoutNemesis(place: number): Simplification {
  return ({ options }) =>
    options.nemeses[place] && { ...options, nemeses: options.nemeses.filter((_, index) => index !== place) };
}

function halved(option: 'timeLimitMs' | 'concurrency' | 'rate', least: number): Simplification {
  return ({ options }) => {
    const half = Math.max(least, Math.round(options[option] / 2));
    return half < options[option] ? { ...options, [option]: half } : undefined;
  };
}

/** Two nodes less, so that an odd number stays odd; otherwise one. */
function fewerNodes(least: number): Simplification {
  return ({ options }) => {
    const nodes = options.nodes > 3 ? options.nodes - (options.nodes % 2 === 0 ? 1 : 2) : options.nodes - 1;
    return nodes >= least ? { ...options, nodes } : undefined;
  };
}

/** Sets each option to its default by itself, so that one that the violation needs does not keep the others. */
function defaultsOf(
  start: RunOptions,
  field: 'systemOptions' | 'workloadOptions',
  kept: readonly string[],
): Simplification[] {
  const names = Object.keys(start[field]).filter((name) => !kept.includes(name));
  return names.map((name) => ({ options }) => {
    const { [name]: value, ...others } = options[field];
    return value === undefined ? undefined : { ...options, [field]: others };
  });
}

/** Each nemesis injects its faults once. */
function oneRound({ options }: FailingRun): RunOptions | undefined {
  if (options.nemeses.every((nemesis) => 'rounds' in nemesis.options)) return undefined;
  return {
    ...options,
    nemeses: options.nemeses.map((nemesis) => ({ ...nemesis, options: { ...nemesis.options, rounds: '1' } })),
  };
}
