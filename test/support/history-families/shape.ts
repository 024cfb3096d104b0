import type { Random } from '../../../src/core/kernel/random.js';

/** The properties of a history. Each client has one operation outstanding at a time. */
export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** Time between the operations of a client: 5 ms on average if heavy, 45 ms if light. */
  readonly overlap: 'heavy' | 'light';
  /** Unique: no value is written twice. Few: there are only five values. Only for objects for which this matters. */
  readonly values?: 'unique' | 'few';
  /**
   * Number of keys, for objects that have keys. Operations choose a key uniformly. Default: one object without a key.
   */
  readonly keys?: number;
  /**
   * Number of updates with an unknown outcome, spread evenly. Half of them take effect some time after their call.
   * Default: 0.
   */
  readonly crashed?: number;
  readonly fault?: Fault;
}

/**
 * The fault of one operation, at 99 % of the history.
 *
 * - `dead`: its result was correct once, but an update that began after that and ended before this operation began has
 *   surely made it wrong.
 * - `never`: its result can never have been correct.
 * - `subtle`: its result was correct at about that time, so the history may be legal or not.
 */
export type Fault = 'dead' | 'never' | 'subtle';

/** Average time from the call of a crashed update until it takes effect, if it does. */
export const CRASHED_DELAY_MEAN_US = 100_000;

const THINK_MEAN_US = { heavy: 5_000, light: 45_000 };
const LATENCY_MEDIAN_US = 5_000;
const LATENCY_SIGMA = 0.6;

/**
 * Draws a client's think time. It is at least 1 µs, because a call at the very time of the process's last return would
 * be concurrent with that operation.
 */
export function thinkUs({ overlap }: Shape, random: Random): number {
  return 1 + Math.round(random.exponential(THINK_MEAN_US[overlap]));
}

/** A latency with a lognormal distribution. */
export function latencyUs(random: Random): number {
  return 1 + Math.round(LATENCY_MEDIAN_US * Math.exp(LATENCY_SIGMA * normal(random)));
}

/** A number with a standard normal distribution (Box & Muller 1958; only one of the two numbers is used). */
function normal(random: Random): number {
  return Math.sqrt(-2 * Math.log(1 - random.float())) * Math.cos(2 * Math.PI * random.float());
}

/**
 * A unique name of a family: `register s-H 10k c20, 100 crashed, never`. `s` and `u` mean few and unique values, `H`
 * and `L` heavy and light overlap, and `c20` 20 clients.
 */
export function nameOf(subject: { readonly name: string }, shape: Shape): string {
  const { operations, clients, keys, crashed, fault } = shape;
  const values = shape.values && `${shape.values === 'few' ? 's' : 'u'}-`;
  return [
    `${subject.name} ${values ?? ''}${shape.overlap === 'heavy' ? 'H' : 'L'} ${short(operations)} c${clients}`,
    ...(keys === undefined ? [] : [`${keys} keys`]),
    ...(crashed === undefined ? [] : [`${crashed} crashed`]),
    ...(fault === undefined ? [] : [fault]),
  ].join(', ');
}

function short(operations: number): string {
  if (operations % 1_000_000 === 0) return `${operations / 1_000_000}M`;
  return operations % 1000 === 0 ? `${operations / 1000}k` : String(operations);
}
