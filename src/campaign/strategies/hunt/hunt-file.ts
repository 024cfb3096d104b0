import { z } from 'zod';
import { type CampaignRecord, foundFailureSchema, type TallyRow } from '../../../results/store/campaign-record.js';
import { HUNT_FILE } from '../../../results/store/results.js';
import { huntStateSchema, searchSchema } from '../../../results/store/strategy-states.js';
import { caveatsOf } from '../../../results/verdict/caveats.js';
import { preventsValidVerdict } from '../../../results/verdict/judge.js';
import { countRuns, sumOf } from '../../../results/verdict/tally.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { campaignOfFile, type SearchKind, searchFileOf, searchFileSchema } from '../../loop/search.js';

/** What `assay hunt --json` prints, and what older versions stored as `hunt.json`. */
export const huntFileSchema = searchFileSchema.extend({
  ...searchSchema.pick({ operations: true, faults: true, workload: true, warnings: true }).shape,
  ...huntStateSchema.omit({
    lastRun: true,
    ends: true,
    suspects: true,
    measured: true,
    culprits: true,
    avoided: true,
    night: true,
  }).shape,
  /** Absent if the backend is the simulator. */
  backend: z.string().optional(),
  failures: z.array(foundFailureSchema),
  /** The first run that could not be judged, and how many there were. Those in containers keep their folders. */
  error: z
    .object({ runs: z.number().int(), message: z.string(), replay: z.string(), runIds: z.array(z.string()).optional() })
    .optional(),
  /** For each checker that could not decide in simulated runs: the number of those runs, and the first of them. */
  doubts: z
    .array(z.object({ checker: z.string(), runs: z.number().int(), summary: z.string(), replay: z.string() }))
    .optional(),
});

export function huntFileOf(record: CampaignRecord): z.infer<typeof huntFileSchema> {
  const { tally = [], failures = [], backends, search, hunt } = record;
  const { operations = 0, faults = 0, workload } = search ?? {};
  const warnings = caveatsOf(record).counts.flatMap(({ reason, checker, runs, example }) =>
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

export const HUNT_KIND: SearchKind = {
  noun: 'hunt',
  file: HUNT_FILE,
  profile: 'hunt',
  command: 'hunt',
  migrate(content) {
    const {
      backend = RUN_DEFAULTS.backend,
      failures,
      error,
      doubts = [],
      operations,
      faults,
      traces,
      reached,
      leads,
      ...file
    } = huntFileSchema.parse(content);
    const unknown = { verdict: 'unknown', role: 'drawn' } as const;
    const rows = doubts.map(({ checker, runs, ...first }): TallyRow => {
      return {
        ...unknown,
        runs,
        checker,
        reason: checker === 'evidence' ? 'node-not-back' : 'undecided',
        first: { title: 'an earlier run', ...first },
      };
    });
    if (error) {
      const { runIds, message: summary, replay } = error;
      // Cap the count at the number of unknown runs, because `error.runs` may also include invalid runs.
      const runs = Math.min(error.runs, file.runs.unknown - countRuns(rows));
      rows.push({ ...unknown, runs, runIds, reason: 'harness', first: { title: 'an earlier run', summary, replay } });
    }
    const { search, ...record } = campaignOfFile(file, 'hunt', rows);
    const hunt = { traces, reached, leads, lastRun: countRuns(record.tally ?? []) };
    return { ...record, backends: [backend], failures, hunt, search: search && { ...search, operations, faults } };
  },
};
