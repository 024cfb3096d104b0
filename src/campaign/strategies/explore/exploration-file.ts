import { z } from 'zod';
import { type CampaignRecord, foundFailureSchema, type TallyRow } from '../../../results/store/campaign-record.js';
import { EXPLORATION_FILE } from '../../../results/store/results.js';
import { explorationStateSchema } from '../../../results/store/strategy-states.js';
import { campaignOfFile, type SearchKind, searchFileOf, searchFileSchema } from '../../loop/search.js';

/** What older versions stored as `exploration.json`. */
const explorationFileSchema = searchFileSchema.extend({
  ...explorationStateSchema.shape,
  failures: z.array(foundFailureSchema.pick({ rule: true, checker: true, firstRun: true, story: true })),
  /** The first failure of the harness, such as a plugin that threw. */
  error: z.string().optional(),
});

/** The same fields, for `assay explore --json`. */
export function explorationFileOf(record: CampaignRecord) {
  const error = record.tally?.find(({ reason }) => reason === 'harness')?.first?.summary;
  return { ...searchFileOf(record), ...record.exploration, failures: record.failures ?? [], error };
}

export const EXPLORATION_KIND: SearchKind = {
  noun: 'exploration',
  file: EXPLORATION_FILE,
  profile: 'explore',
  command: 'explore',
  migrate(content) {
    const { faults, complete, position, failures, error, ...file } = explorationFileSchema.parse(content);
    const first = { title: 'an earlier run', summary: error ?? '' };
    const errors: TallyRow = {
      verdict: 'unknown',
      role: 'drawn',
      reason: 'harness',
      first,
      runs: error ? Math.min(1, file.runs.unknown) : 0,
    };
    return {
      ...campaignOfFile(file, 'explore', [errors]),
      exploration: { faults, complete, position },
      // Older versions did not count the runs with each failure.
      failures: failures.map((each) => ({
        ...each,
        headline: each.story?.events.at(-1) ?? each.rule,
        runs: 1,
        afterMs: 0,
      })),
    };
  },
};
