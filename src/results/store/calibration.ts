import { z } from 'zod';
import { enumerated, grouped } from '../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';

const natural = z.number().int().nonnegative();

/** How fast a cluster is, in Docker, as processes or in the simulator. A figure is absent if it could not be measured. */
export const calibrationSchema = z
  .object({
    /** The time from the start until all nodes answer and have a leader. */
    startMs: natural,
    /** The time until a killed node answers again. */
    restartMs: natural,
    /** From the loss of the leader to the next update that another node acknowledges. */
    electionMs: natural,
    /** The time within which most operations succeed while there is no fault. Absent if the nodes never served. */
    answerMs: natural,
    /** Successful operations per second while clients send as fast as they can. */
    rate: natural,
    /** Present if no leader could be found. */
    leaderless: z.boolean(),
    /** Present if only the leader serves, and the operations of clients at other nodes fail. */
    followersRefuse: z.boolean(),
  })
  .partial();

export type Calibration = z.infer<typeof calibrationSchema>;

export type CalibrationField = Exclude<keyof Calibration, 'leaderless' | 'followersRefuse'>;

/** The names of the figures in `--calibration`. */
export const CALIBRATION_FIELDS: Readonly<Record<string, CalibrationField>> = {
  start: 'startMs',
  restart: 'restartMs',
  election: 'electionMs',
  answer: 'answerMs',
  rate: 'rate',
};

/** The value of `--calibration`: `start=4200ms,rate=900`. */
export function calibrationText(calibration: Calibration): string {
  return Object.entries(CALIBRATION_FIELDS)
    .filter(([, figure]) => calibration[figure] !== undefined)
    .map(([name, figure]) => `${name}=${calibration[figure]}${figure === 'rate' ? '' : 'ms'}`)
    .join(',');
}

export function describeCalibration({ startMs, restartMs, electionMs, answerMs, rate }: Calibration): string {
  const time = (what: string, ms: number | undefined) =>
    ms === undefined ? [] : [`${what} in ${formatDuration(usFromMs(ms))}`];
  const figures = [
    ...time('starts', startMs),
    ...time('restarts a node', restartMs),
    ...time('replaces a leader', electionMs),
    ...time('answers', answerMs),
    ...(rate === undefined ? [] : [`sustains ${grouped(rate)} operations a second`]),
  ];
  if (figures.length === 0) return 'No timings could be measured, so the runs use default limits and faults.';
  return `Measured timings: the cluster ${enumerated(figures)}.`;
}
