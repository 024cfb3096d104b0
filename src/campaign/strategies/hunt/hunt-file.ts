import type { z } from 'zod';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { HUNT_FILE, type ResultKind } from '../../../results/store/results.js';
import type { huntFileSchema } from '../../../results/store/search-files.js';
import { preventsValidVerdict } from '../../../results/verdict/judge.js';
import { sumOf } from '../../../results/verdict/tally.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { searchFileOf } from '../../loop/search.js';

/** What `assay hunt --json` prints. */
export function huntFileOf(record: CampaignRecord): z.infer<typeof huntFileSchema> {
  const { tally, failures = [], backends, search, hunt } = record;
  const { operations = 0, faults = 0, workload } = search ?? {};
  const warnings = record.caveats.counts.flatMap(({ reason, checker, runs, example }) =>
    reason === 'warning' ? { checker, runs, ...example, replay: example.replay ?? '' } : [],
  );
  const { traces, reached = [], leads = [], timing, commands, changed } = hunt ?? {};
  const [error] = sumOf(
    tally
      .filter(preventsValidVerdict)
      .map((row) => ({ ...row, role: 'required', reason: undefined, checker: undefined, isSafety: undefined })),
  );
  const unknownReasons = tally
    .filter((row) => row.role !== 'required' && (row.reason === 'undecided' || row.reason === 'node-not-back'))
    .map(({ checker = '', runs, first }) => ({
      checker,
      runs,
      summary: first?.summary ?? '',
      replay: first?.replay ?? '',
    }));
  return {
    ...searchFileOf(record),
    operations,
    faults,
    failures,
    traces,
    reached,
    leads,
    ...(workload && { workload }),
    ...(timing && { timing }),
    ...(commands && { commands }),
    ...(changed && { changed }),
    ...(warnings.length > 0 && { warnings }),
    ...(backends[0] !== RUN_DEFAULTS.backend && { backend: backends[0] }),
    ...(error && {
      error: {
        runs: error.runs,
        message: error.first?.summary ?? '',
        replay: error.first?.replay ?? '',
        runIds: error.runIds,
      },
    }),
    ...(unknownReasons.length > 0 && { doubts: unknownReasons }),
  };
}

export const HUNT_KIND: ResultKind = { noun: 'hunt', file: HUNT_FILE, profile: 'hunt', command: 'hunt' };
