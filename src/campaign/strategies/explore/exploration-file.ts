import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { EXPLORATION_FILE, type ResultKind } from '../../../results/store/results.js';
import { searchFileOf } from '../../loop/search.js';

/** What `assay explore --json` prints. */
export function explorationFileOf(record: CampaignRecord) {
  const error = record.tally.find(({ reason }) => reason === 'harness')?.first?.summary;
  return { ...searchFileOf(record), ...record.exploration, failures: record.failures ?? [], error };
}

export const EXPLORATION_KIND: ResultKind = {
  noun: 'exploration',
  file: EXPLORATION_FILE,
  profile: 'explore',
  command: 'explore',
};
