import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { Calibrator } from '../../calibration/calibrate.js';
import { allowsAnyOptions } from '../../drawing/chosen-nemeses.js';
import { REAL_TIME_OVERLAP } from '../run-overlap.js';
import type { HuntContext, HuntedCluster } from './hunted-cluster.js';

/** The first run is the calibration of a certification. */
export function realServerCluster({ options, drawer: { target } }: HuntContext): HuntedCluster {
  const { calibration, startTimeoutMs } = options;
  const calibrator = (record: CampaignRecord) =>
    new Calibrator(
      record,
      { calibration, startTimeoutMs, allows: (name) => allowsAnyOptions(name, options.nemeses) },
      target.catalogue,
    );
  /** Runs whose slow service may be due to an overloaded machine. They are repeated alone, where that is no excuse. */
  const excused: RunOptions[] = [];
  return {
    horizon: REAL_TIME_OVERLAP,
    async request({ seed, record, draw }) {
      const measuring = record.calibration ? undefined : await calibrator(record).request(target.plain(seed));
      if (measuring) return measuring;
      const again = excused.shift();
      if (again) return { options: again, alone: true };
      target.calibrate(record.calibration ?? {});
      return { options: { ...(await draw()), ...(startTimeoutMs && { startTimeoutMs }) } };
    },
    learn(run, record) {
      if (run.doubt?.reason === 'overloaded') excused.push(run.options);
      if (run.calibration)
        calibrator(record).learn({
          ...run,
          calibration: target.declaresNoLeader(run.options) ? run.calibration : target.credible(run.calibration),
        });
    },
  };
}
