import type { RunOptions } from '../../results/store/run-record.js';
import { withSufficientTimeLimit } from '../calibration/calibrate.js';
import { withFewKeys } from './draw-episodes.js';
import type { TargetSystem } from './target.js';

/** A run with the system's defaults, few keys and no faults, for episodes that are not drawn. */
export function sparseRun(
  target: TargetSystem,
  given: Pick<RunOptions, 'seed' | 'recoveryMs'> & Partial<RunOptions>,
): RunOptions {
  const recoveryMs = Math.max(given.recoveryMs, target.system.runDefaults?.recoveryMs ?? 0);
  const plain = withSufficientTimeLimit({ ...target.plain(given.seed), ...given, recoveryMs }, target.catalogue);
  return { ...plain, ...withFewKeys(plain, target) };
}
