import { PATIENCE_MS } from '../../../backends/patience.js';
import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { asMs, between } from './option-space.js';

type NemesisSpec = RunOptions['nemeses'][number];

/** For each timeout of the harness: the nemeses whose injections or undos are subject to it. */
const WAITING: Readonly<Record<keyof typeof PATIENCE_MS, readonly NemesisSpec[]>> = {
  membership: [
    { name: 'membership', options: {} },
    { name: 'membership', options: { change: 'replace' } },
  ],
  transfer: [{ name: 'transfer', options: {} }],
  restart: ['kill', 'power', 'upgrade', 'disk'].map((name) => ({ name, options: {} })),
  probe: ['clock', 'byzantine'].map((name) => ({ name, options: {} })),
};

/** Faults that keep a correct cluster from doing what the harness waits for. */
const OBSTACLES: readonly NemesisSpec[] = [
  { name: 'partition', options: { shape: 'isolate-all' } },
  { name: 'partition', options: { shape: 'tie' } },
  { name: 'kill', options: { target: 'majority' } },
  { name: 'pause', options: { target: 'majority' } },
  { name: 'power', options: { target: 'all' } },
];

/** The long fault's duration, as a multiple of the harness timeout. */
const BEYOND = { from: 1.15, to: 1.5 } as const;

/**
 * Long rounds and short gaps for the nemesis that hits the timeout. It is then nearly always mid-round when the long
 * fault begins.
 */
const ROUNDS_MS = { from: 1000, to: 4000 } as const;
const PAUSES_MS = { from: 100, to: 500 } as const;

/** The longest time for which clients work before the long fault, and again after it. */
const MARGIN_MS = 6000;

export interface LongFault {
  readonly nemeses: NemesisSpec[];
  readonly durationMs: number;
  readonly timeLimitMs: number;
}

/**
 * Draws one fault that outlasts a timeout of the harness, and a nemesis that hits this timeout meanwhile. Such a fault
 * also shows whether the system recovers after its timeouts have backed off. Undefined if the system supports no such
 * pair.
 */
export function drawLongFault(random: Random, supports: (nemesis: string) => boolean): LongFault | undefined {
  const limits = (Object.keys(WAITING) as (keyof typeof WAITING)[])
    .map((limit) => ({ limitMs: PATIENCE_MS[limit], choices: WAITING[limit].filter(({ name }) => supports(name)) }))
    .filter(({ choices }) => choices.length > 0);
  const obstacles = OBSTACLES.filter(({ name }) => supports(name));
  if (limits.length === 0 || obstacles.length === 0) return undefined;
  const { limitMs, choices } = random.pick(limits);
  const durationMs = Math.round(limitMs * between(random, BEYOND));
  const short = { duration: asMs(between(random, ROUNDS_MS)), interval: asMs(between(random, PAUSES_MS)) };
  const long = { duration: asMs(durationMs), interval: asMs(MARGIN_MS), rounds: '1' };
  return {
    nemeses: [paced(random.pick(choices), short), paced(random.pick(obstacles), long)],
    durationMs,
    timeLimitMs: durationMs + 2 * MARGIN_MS,
  };
}

function paced({ name, options }: NemesisSpec, pace: NemesisSpec['options']): NemesisSpec {
  return { name, options: { ...options, ...pace }, ifPossible: true };
}
