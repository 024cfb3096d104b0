import { count, grouped } from '../../core/kernel/count.js';
import { suiteOf } from '../../results/properties/cases.js';
import { propertiesOfCampaign } from '../../results/properties/table.js';
import { judgedRuns, sumByBackend, sumCounts } from '../../results/report/campaign/sum-counts.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { caveatsSchema } from '../../results/store/caveats.js';
import { suiteSchema } from '../../results/store/suite.js';
import { testedBuildSchema } from '../../results/store/tested.js';
import { causesOf } from '../../results/verdict/causes.js';
import { STATUS_ONLY_NOTE, STATUS_ONLY_PREFIX } from '../../results/verdict/status-alone.js';
import { byVerdict, countRuns } from '../../results/verdict/tally.js';
import { describeCampaignCaveats } from '../../results/words/describe-caveats.js';
import { describeLimits } from '../../results/words/describe-limits.js';
import { describeUnavailable } from '../../results/words/describe-result.js';
import { sourceRows } from '../../results/words/describe-sources.js';
import { describeBackend, describeBackends } from '../../results/words/describe-tested.js';
import { certifiedScopeOf } from './describe-options.js';
import type { Certificate } from './schema.js';

/**
 * The parts of a certificate that are derived from the campaign's record alone. Verification compares them with the
 * record.
 */
export function certificateFactsOf(campaign: CampaignRecord) {
  const { reach, tally } = campaign;
  const { operations, acknowledged, acknowledgedUnderFaults, faults } = sumCounts(judgedRuns(campaign));
  const never = reach?.classes.filter(({ times }) => times === 0).map(({ name }) => name) ?? [];
  return {
    system: campaign.system,
    verdict: campaign.verdict,
    campaign: campaign.id,
    command: campaign.command,
    startedAt: campaign.startedAt,
    totals: { runs: countRuns(tally), ...byVerdict(tally), operations, acknowledged, acknowledgedUnderFaults },
    tally: tally.map(({ verdict, role, runs, reason, checker }) => ({ verdict, role, runs, reason, checker })),
    backends: sumByBackend(campaign),
    faults,
    // Parsing puts the fields in the order that they have when the record is read again.
    excused: caveatsSchema.parse(campaign.caveats),
    coverage: reach && {
      reached: reach.classes.length - never.length,
      of: reach.classes.length,
      never,
      ...(reach.ofMessages && { situations: reach.classes.filter(({ times }) => times > 0).map(({ name }) => name) }),
    },
    conformance: suiteSchema.optional().parse(suiteOf(campaign)),
    sources: sourceRows(campaign),
    usersPlugins: campaign.usersPlugins,
    build: testedBuildSchema.optional().parse(campaign.build),
    ...certifiedScopeOf(campaign),
    notTested: [
      ...describeUnavailable(campaign),
      ...campaign.leftOut,
      ...(campaign.budget?.leftOut.map((title) => `${title}: no time`) ?? []),
    ],
  } satisfies Partial<Certificate>;
}

/** Each failure once, with the simplest run that shows it. */
export function certifiedFailuresOf({ runs }: CampaignRecord): NonNullable<Certificate['failures']> {
  return [false, true].flatMap((isKnown) =>
    causesOf(runs.filter((run) => run.verdict === 'invalid' && Boolean(run.isKnown) === isKnown)).map(
      ({ name, runs: alike, shortest: { runId, headline } }) => ({
        name,
        runs: alike.length,
        runId,
        headline,
        ...(isKnown && { isKnown }),
      }),
    ),
  );
}

/** The certificate's one-sentence summary of what was found. It claims no more than the runs show. */
export function summarySentenceOf(campaign: CampaignRecord): string {
  const { system, verdict, totals } = certificateFactsOf(campaign);
  const shares = describeBackends(campaign).join('; ');
  const where = shares
    ? `: ${shares}`
    : ` ${sumByBackend(campaign)
        .map((sum) => describeBackend({ ...sum, ...totals }))
        .join()}`;
  const episodes = campaign.runs.reduce((sum, run) => sum + (run.episodes ?? 0), 0);
  const played = episodes > 0 ? ` (${count(episodes, 'episode')})` : '';
  const tested = `${count(totals.runs, 'run')}${played} of ${system}${where}`;
  if (verdict === 'valid') return `No violation in ${tested}.`;
  if (verdict === 'invalid') return `Violations in ${grouped(totals.invalid)} of ${tested}.`;
  return `No violation in ${tested}, but this is too little evidence.`;
}

/**
 * Lists the caveats that weaken the verdict: violations that only the nodes' status shows or that were not reproduced,
 * excused findings, warnings, checks that judged nothing, and limits on logs that no run reached.
 */
export function caveatsOfCampaign(campaign: CampaignRecord): string[] {
  const { runs } = campaign;
  const byStatus = runs.filter(({ headline }) => headline.includes(STATUS_ONLY_PREFIX)).length;
  const once = runs.filter(({ verdict, reproduced }) => verdict === 'invalid' && reproduced === false).length;
  const limits = campaign.verdict !== 'invalid' && describeLimits(campaign);
  return [
    ...(byStatus > 0 ? [`Violations in ${count(byStatus, 'run')}: ${STATUS_ONLY_NOTE}`] : []),
    ...(once > 0 ? [`In ${count(once, 'run')}, the violation did not occur again with the same seed.`] : []),
    ...(campaign.build?.isPartial
      ? ['An earlier version of Assay made some runs. The build and the options are those of the other runs.']
      : []),
    ...describeCampaignCaveats(campaign.caveats, propertiesOfCampaign(campaign)),
    ...(limits ? [limits] : []),
  ];
}

/** For each verdict, a disclaimer that states its limits. */
export const VERDICT_DISCLAIMERS = {
  valid:
    'The verdict applies only to these runs, with their options, seeds and versions. It is no proof that the system is correct: other runs may find a violation.',
  invalid: 'At least one run broke what the system promises. The report of the run shows how.',
  unknown: 'The runs allow no verdict. They neither found a violation nor tested enough to call the system valid.',
} as const;
