import type { TrialEnvironment } from '../../../run/trial.js';
import { performTrial } from '../../../run/trial.js';
import type { RunOptions } from '../../../store/run-record.js';
import type { Timing } from '../../../store/strategy-states.js';
import { TimingMeter } from '../../observers/timing.js';
import type { RunDrawer } from './draw-run.js';

/** The first run has too few operations a second to measure faster elections. A second one is so much faster. */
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
  const measure = async (options: RunOptions): Promise<Measurement> => {
    const meter = new TimingMeter();
    const { verdict, error, facts } = await performTrial(options, { catalogue, signal, onEvent: meter.onEvent });
    const seen = meter.timing();
    const timing = seen && { ...seen, ...(drawer.hasNoLeader(options) && { leaderless: true }) };
    return { timing, programHash: facts.programHash, failing: verdict === 'invalid' || error ? options : undefined };
  };
  const slow = await measure(await drawer.drawMeasuring(seed));
  const isFast = !slow.failing && slow.timing && !slow.timing.leaderless && slow.timing.electionMs < FAST.belowMs;
  const fast = isFast ? await measure(await drawer.drawMeasuring(seed, FAST.haste)) : undefined;
  const timing = fast?.timing && !fast.timing.leaderless ? fast.timing : slow.timing;
  if (timing) drawer.adapt(timing);
  return { ...(fast ?? slow), timing };
}
