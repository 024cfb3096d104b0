import { hash32 } from '../../../core/kernel/hash.js';
import { Calibrator, calibrationTitle, type UserOverrides } from '../../calibration/calibrate.js';
import { allowsAnyOptions } from '../../drawing/chosen-nemeses.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { REAL_TIME_OVERLAP } from '../run-overlap.js';
import type { HuntContext } from '../source.js';
import type { HuntedCluster } from './cluster.js';

/**
 * The first run measures the servers, and the record keeps the figures.
 *
 * @param chosen the limits and rates of that run, beside what the search's options say
 */
export function realServerCluster(
  { options, drawer: { target } }: HuntContext,
  chosen: UserOverrides = {},
): HuntedCluster {
  const { calibration, startTimeoutMs } = options;
  const allows = (name: string) => allowsAnyOptions(name, options.nemeses);
  return {
    overlap: REAL_TIME_OVERLAP,
    pace(record) {
      const calibrator = new Calibrator(record, { calibration, startTimeoutMs, allows, ...chosen }, target.catalogue);
      const learnPace = (run: RunSummary) =>
        calibrator.learn({ ...run, calibration: target.paceIn(run) ?? run.calibration ?? {} });
      return {
        async next({ seed }) {
          const measuring = record.calibration ? undefined : await calibrator.request(target.plain(seed));
          if (!measuring) target.calibrate(record.calibration ?? {});
          return measuring;
        },
        learn(_turn, _plan, [run]) {
          if (run.calibration) learnPace(run);
        },
        async meet(required) {
          if (required.kind !== 'pace') return undefined;
          const { like } = required;
          return await calibrator.request({ ...like, seed: hash32(calibrationTitle(like.backend), like.seed) });
        },
        learnRequired({ kind }, run) {
          if (kind === 'pace') learnPace(run);
        },
      };
    },
    fitted: (plan) => (startTimeoutMs ? { ...plan, options: { ...plan.options, startTimeoutMs } } : plan),
  };
}
