import type { RunOptions } from '../../../results/store/run-record.js';
import type { Timing } from '../../../results/store/strategy-states.js';
import { isOnlySlow } from '../../../results/verdict/slow-service.js';
import type { TrialEnvironment } from '../../../run/trial.js';
import { performTrial } from '../../../run/trial.js';
import { TimingMeter } from '../../observers/timing.js';
import type { RunDrawer } from './draw-run.js';

/** The first run is so much faster than the usual one, and measures only elections that are short. Others take a second run. */
const FAST = { belowMs: 1000, haste: 4 } as const;

export interface Measurement {
  /** Undefined if the nodes never served a client. */
  readonly timing: Timing | undefined;
  readonly programHash: string | undefined;
  /** A measuring run that was invalid, or that the harness could not finish. The campaign must make it again, and count it. */
  readonly failing: RunOptions | undefined;
}

/**
 * Measures how fast guests are, and scales the drawer to that. It takes one or two runs in memory, which follow from the seed.
 * So each shard, and each continuation of a campaign, measures the same.
 */
export async function measureGuests(
  drawer: RunDrawer,
  seed: number,
  { catalogue, signal = new AbortController().signal }: Pick<TrialEnvironment, 'catalogue'> & Partial<TrialEnvironment>,
): Promise<Measurement> {
  const measure = async (options: RunOptions) => {
    const meter = new TimingMeter();
    const record = await performTrial(options, { catalogue, signal, onEvent: meter.onEvent });
    const seen = meter.timing();
    const timing = seen && { ...seen, ...(drawer.hasNoLeader(options) && { leaderless: true }) };
    const failing = record.verdict === 'invalid' || record.error ? options : undefined;
    return { timing, programHash: record.facts.programHash, failing, isOnlySlow: isOnlySlow(record) };
  };
  const hasty = await drawer.drawMeasuring(seed, FAST.haste);
  const fast = drawer.hasNoLeader(hasty) ? undefined : await measure(hasty);
  const isFast = fast?.timing && !fast.timing.leaderless && fast.timing.electionMs < FAST.belowMs;
  // A hasty run may ask too much of correct nodes.
  const stands = fast && (fast.failing ? !fast.isOnlySlow : isFast);
  const { timing, programHash, failing } = stands ? fast : await measure(await drawer.drawMeasuring(seed));
  if (timing) drawer.adapt(timing);
  return { timing, programHash, failing };
}
