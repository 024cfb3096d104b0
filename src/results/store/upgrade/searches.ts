// The first hunts and explorations had no `campaign.json` and no page. They stored what `--json` prints.
import { z } from 'zod';
import { countRuns } from '../../verdict/tally.js';
import { type CampaignRecord, foundFailureSchema, type TallyRow } from '../campaign-record.js';
import { huntFileSchema, searchFileSchema } from '../search-files.js';
import { explorationStateSchema } from '../strategy-states.js';
import { type Format1Campaign, fromFormat1 } from './campaign.js';
import { format1 } from './values.js';

const FORMAT = { format: z.literal(1) };
const commonSchema = searchFileSchema.extend(FORMAT);
const huntSchema = huntFileSchema.extend(FORMAT);
const explorationSchema = commonSchema.extend({
  ...explorationStateSchema.shape,
  failures: z.array(foundFailureSchema.pick({ rule: true, checker: true, firstRun: true, story: true })),
  /** The first failure of the harness, such as a plugin that threw. */
  error: z.string().optional(),
});

/** Reads `hunt.json`. */
export const storedHuntSchema = format1(huntSchema).transform(fromHuntFile);

/** Reads `exploration.json`. */
export const storedExplorationSchema = format1(explorationSchema).transform(fromExplorationFile);

const UNKNOWN = { verdict: 'unknown', role: 'drawn' } as const;
const title = 'an earlier run';

function fromHuntFile(file: z.infer<typeof huntSchema>): CampaignRecord {
  const { backend = 'sim', failures, error, doubts = [], operations, faults, warnings, traces, reached, leads } = file;
  const rows = doubts.map(({ checker, runs, ...first }): TallyRow => {
    const reason = checker === 'evidence' ? 'node-not-back' : 'undecided';
    return { ...UNKNOWN, runs, checker, reason, first: { title, ...first } };
  });
  if (error) {
    const { runIds, message: summary, replay } = error;
    // `error.runs` may also include invalid runs.
    const runs = Math.min(error.runs, file.runs.unknown - countRuns(rows));
    rows.push({ ...UNKNOWN, runs, runIds, reason: 'harness', first: { title, summary, replay } });
  }
  const { search, ...record } = campaignOf(file, 'hunt', rows);
  const hunt = { traces, reached, leads, lastRun: countRuns(record.tally) };
  return fromFormat1({
    ...record,
    backends: [backend],
    failures,
    hunt,
    search: { ...search, operations, faults, warnings },
  });
}

function fromExplorationFile(file: z.infer<typeof explorationSchema>): CampaignRecord {
  const { faults, complete, position, failures, error } = file;
  const runs = error ? Math.min(1, file.runs.unknown) : 0;
  return fromFormat1({
    ...campaignOf(file, 'explore', [{ ...UNKNOWN, reason: 'harness', first: { title, summary: error ?? '' }, runs }]),
    exploration: { faults, complete, position },
    // The runs with each failure were not counted.
    failures: failures.map((each) => ({
      ...each,
      headline: each.story?.events.at(-1) ?? each.rule,
      runs: 1,
      afterMs: 0,
    })),
  });
}

/** @param unknown the unknown runs for which the file gives a reason. The others had too little evidence. */
function campaignOf(file: z.infer<typeof commonSchema>, profile: string, unknown: readonly TallyRow[]) {
  const { runs, systemOptions, nodes, ...common } = commonSchema.parse(file);
  const tally: TallyRow[] = [
    { verdict: 'valid', role: 'drawn', runs: runs.valid },
    { verdict: 'invalid', role: 'drawn', runs: runs.invalid },
    { ...UNKNOWN, reason: 'thin-evidence', checker: 'evidence', runs: runs.unknown - countRuns(unknown) },
    ...unknown,
  ];
  return {
    ...common,
    profile,
    backends: ['sim'],
    runs: [],
    leftOut: [],
    command: '',
    search: { systemOptions, nodes, operations: 0, faults: 0 },
    tally: tally.filter((row) => row.runs > 0),
  } satisfies Format1Campaign;
}
