import { Random } from '../../../../core/kernel/random.js';
import type { RunOptions } from '../../../../results/store/run-record.js';
import { longEnough } from '../../../calibration/calibrate.js';
import { withEpisodes, withFewKeys } from '../../../drawing/draw-episodes.js';
import type { PossibleRuns } from '../../../drawing/possible-runs.js';
import { drawNemesis } from '../../../drawing/schedules/notation.js';
import { type Sequences, sequencesFor } from '../../../drawing/schedules/sequences.js';
import { MEASURED_FAULTS } from '../../../observers/timing.js';

// The first run of a server has no pace to go by, so its faults wait for events instead of fixed times. Its first
// episodes measure the pace. They do not depend on the hunt's seed, so every hunt of a program measures the same.

type Nemeses = RunOptions['nemeses'];

/** The options of the first run, beside the system's defaults. They suit a slow server, and cost a fast one little. */
const FIRST_RUN = { seed: 1, timeLimitMs: 5000, recoveryMs: 60_000, rate: 2, concurrency: 12 } as const;

/** The most episodes after the measuring ones. Later runs know the pace, and have more kinds of episodes. */
const LATER_EPISODES = 10;

/** The factor for the parts of sequences that do have a fixed time. */
const TEMPO = 1.5;

/** @param seed chooses the episodes after those that measure. Undefined: the run has none. */
export function firstRun(possible: PossibleRuns, seed: number | undefined): Promise<RunOptions> {
  const { target, kinds } = possible;
  const { catalogue } = target;
  const plain = longEnough({ ...target.plain(0), ...FIRST_RUN }, catalogue);
  const run = { ...plain, ...withFewKeys(plain, target.workloadOf(plain), target.quarry.workload?.options) };
  const hasNoSuccessor = run.nodes < 3 || target.declaresNoLeader(run);
  const sequences = sequencesFor(kinds, hasNoSuccessor, catalogue);
  const later = seed === undefined ? [] : laterEpisodes(sequences, new Random(seed).fork('first run'));
  return withEpisodes(run, [...measuringEpisodes(sequences, hasNoSuccessor), ...later], possible);
}

/** Takes the leader away until another node serves, as often as the meter needs. Empty if no such fault is allowed. */
function measuringEpisodes({ kinds }: Sequences, hasNoSuccessor: boolean): Nemeses[] {
  const fault = kinds.includes('cut')
    ? { name: 'partition', options: { shape: 'isolate-leader' } }
    : kinds.includes('pause') && { name: 'pause', options: { target: 'leader' } };
  if (!fault) return [];
  const hold = hasNoSuccessor ? { duration: '1000ms' } : { until: 'served', duration: '500ms' };
  return Array.from({ length: MEASURED_FAULTS }, (_, place) => [
    { ...fault, options: { ...fault.options, after: 'calm', ...hold, interval: place === 0 ? '1000ms' : '200ms' } },
  ]);
}

/** The episodes after the measuring ones: the sequences that a certification plays, in an order that the seed gives. */
function laterEpisodes({ classics, onLeader }: Sequences, random: Random): Nemeses[] {
  const all = random.shuffle([...classics, ...onLeader]);
  // Restarts come first, because the measuring episodes have none, and the run may have time for few more.
  const onlyRestarts = all.filter((steps) => steps.every(({ name }) => name === 'kill' || name === 'power'));
  const sequences = [...new Set([...onlyRestarts, ...all])];
  return Array.from({ length: sequences.length > 0 ? LATER_EPISODES : 0 }, (_, place) =>
    (sequences[place % sequences.length] ?? [])
      .map((step) => drawNemesis(step, random, { tempo: TEMPO }))
      .map(({ name, options }) => ({ name, options })),
  );
}
