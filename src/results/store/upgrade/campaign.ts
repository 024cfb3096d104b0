import { z } from 'zod';
import { STOPPED_EARLY_CAUSE } from '../../verdict/findings.js';
import { countRuns, tallyOfLists } from '../../verdict/tally.js';
import {
  type CampaignRecord,
  type CampaignRun,
  campaignRecordSchema,
  type UnknownReason,
  type VariedRun,
  variedRunSchema,
} from '../campaign-record.js';
import { FORMATS } from '../formats.js';
import { warningSchema } from '../search-files.js';
import { type StandardScenariosState, searchSchema } from '../strategy-states.js';
import { caveatsOf, propertiesOf } from './campaign-counts.js';
import { withCaveat } from './checks.js';
import { format1 } from './values.js';

const format1Schema = campaignRecordSchema.partial({ tally: true, caveats: true }).extend({
  format: z.literal(1),
  varied: z
    .array(variedRunSchema.extend({ doubt: variedRunSchema.shape.doubt.unwrap().partial({ reason: true }).optional() }))
    .optional(),
  search: searchSchema.extend({ warnings: z.array(warningSchema).optional() }).optional(),
});

export type Format1Campaign = z.infer<typeof format1Schema>;

/** Reads `campaign.json` of any format. */
export const storedCampaignSchema = z.discriminatedUnion('format', [
  campaignRecordSchema,
  format1(format1Schema).transform(fromFormat1),
]);

/** Hunts could leave out this source, which is gone. Its name would keep them from being resumed. */
const REMOVED_SOURCE = 'faults-in-states';

/** A hunt did not say which scenarios have had their turn. After this many runs or episodes, all have. */
const ALL_HAD_A_TURN = 24;

export function fromFormat1(stored: Format1Campaign): CampaignRecord {
  const { search, hunt, plan, replaced, varied, ...rest } = stored;
  const runs = stored.runs.map(listedRun);
  const lists = {
    runs,
    ...(replaced && { replaced: replaced.map(listedRun) }),
    ...(varied && { varied: varied.map(variedRun) }),
  };
  const tally = stored.tally ?? tallyOfLists({ ...lists, profile: stored.profile });
  const caveats = caveatsOf({ ...stored, runs });
  const record: CampaignRecord = { ...rest, ...lists, format: FORMATS.campaign, tally, caveats };
  const properties = propertiesOf(record);
  if (properties) record.properties = properties;
  if (plan) record.plan = { ...plan, options: { ...plan.options, variedRuns: plan.options.variedRuns ?? 0 } };
  if (search) record.search = searchSchema.parse(search);
  if (record.search?.without) record.search.without = record.search.without.filter((name) => name !== REMOVED_SOURCE);
  const hadAllTurns = (search?.episodes ?? countRuns(tally)) >= ALL_HAD_A_TURN;
  if (hunt)
    record.hunt =
      hunt.classics && !hunt.classics.all && hadAllTurns ? { ...hunt, classics: afterAllTurns(hunt.classics) } : hunt;
  return record;
}

function afterAllTurns(scenarios: StandardScenariosState): StandardScenariosState {
  const { unplayed, impossible, interrupted = [], ineffective = [] } = scenarios;
  const isInVain = (name: string) => ineffective.includes(name) || ![...impossible, ...interrupted].includes(name);
  return { ...scenarios, ineffective: unplayed.filter(isInVain) };
}

function listedRun(stored: CampaignRun): CampaignRun {
  const run = { ...stored, checks: stored.checks.map(withCaveat) };
  if (run.verdict === 'valid') return run;
  const cause = run.cause ?? run.checks.find(({ verdict }) => verdict === run.verdict)?.checker;
  run.cause = cause === undefined || cause === 'the harness stopped' ? STOPPED_EARLY_CAUSE : cause;
  if (run.verdict === 'unknown') run.doubt ??= doubtInChecks(run);
  return run;
}

function doubtInChecks(run: CampaignRun): UnknownReason {
  const open = run.checks.filter(({ verdict }) => verdict === 'unknown');
  const undecided = open.find(({ checker }) => checker !== 'evidence');
  const { checker, summary } = (run.nodesNotBack ? undefined : undecided) ?? open.at(-1) ?? {};
  if (run.stoppedBy || summary === undefined) return { reason: 'harness', summary: run.headline };
  const lesser = run.probeFailed ? 'probe-failed' : 'thin-evidence';
  return { reason: run.nodesNotBack ? 'node-not-back' : undecided ? 'undecided' : lesser, checker, summary };
}

/** A doubt had no reason, and a run with too little evidence had no doubt. */
function variedRun({ doubt, ...run }: NonNullable<Format1Campaign['varied']>[number]): VariedRun {
  if (run.verdict === 'valid') return run;
  if (!doubt)
    return { ...run, doubt: { reason: 'thin-evidence', checker: 'evidence', summary: 'The run tested too little.' } };
  return {
    ...run,
    doubt: { ...doubt, reason: doubt.reason ?? (doubt.checker === 'evidence' ? 'node-not-back' : 'undecided') },
  };
}
