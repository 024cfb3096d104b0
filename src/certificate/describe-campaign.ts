import { count, grouped } from '../kernel/count.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { caveatsOf } from '../verdict/marks.js';
import { STATUS_ALONE } from '../verdict/status-alone.js';
import type { Certificate } from './schema.js';

/** The parts of a certificate that follow from the campaign's record alone, so that they can be compared with it. */
export type CampaignFacts = Pick<
  Certificate,
  | 'system'
  | 'verdict'
  | 'campaign'
  | 'command'
  | 'startedAt'
  | 'totals'
  | 'faults'
  | 'coverage'
  | 'usersPlugins'
  | 'notTested'
>;

export function factsOf(campaign: CampaignRecord): CampaignFacts {
  const { runs, reach } = campaign;
  const having = (verdict: string) => runs.filter((run) => run.verdict === verdict).length;
  const total = (figure: (counts: CampaignRecord['runs'][number]['counts']) => number) =>
    runs.reduce((sum, { counts }) => sum + figure(counts), 0);
  const kinds = [...new Set(runs.flatMap(({ counts }) => Object.keys(counts.faults)))].sort();
  const never = reach?.classes.filter(({ times }) => times === 0).map(({ name }) => name) ?? [];
  return {
    system: campaign.system,
    verdict: campaign.verdict,
    campaign: campaign.id,
    command: campaign.command,
    startedAt: campaign.startedAt,
    totals: {
      runs: runs.length,
      valid: having('valid'),
      invalid: having('invalid'),
      unknown: having('unknown'),
      operations: total(({ ok, fail, info }) => ok + fail + info),
      acknowledged: total(({ ok }) => ok),
      acknowledgedUnderFaults: total(({ okDuringFaults }) => okDuringFaults),
    },
    faults: kinds.map((kind) => ({
      kind,
      injected: total(({ faults }) => faults[kind]?.injected ?? 0),
      confirmed: total(({ faults }) => faults[kind]?.confirmed ?? 0),
      acknowledged: total(({ faults }) => faults[kind]?.ok ?? 0),
    })),
    ...(reach && { coverage: { reached: reach.classes.length - never.length, of: reach.classes.length, never } }),
    ...(campaign.usersPlugins && { usersPlugins: campaign.usersPlugins }),
    notTested: [...campaign.leftOut, ...(campaign.budget?.leftOut.map((title) => `${title}: no time`) ?? [])],
  };
}

/** What was found, in words that promise no more than the runs show. */
export function statementOf(campaign: CampaignRecord): string {
  const { system, verdict, totals, faults } = factsOf(campaign);
  const confirmed = faults.reduce((sum, fault) => sum + fault.confirmed, 0);
  const scope =
    `${count(totals.runs, 'run')} of ${system} on ${campaign.backends.join(' and ')}, with ` +
    `${count(totals.operations, 'operation')} and ${count(confirmed, 'confirmed fault')}`;
  if (verdict === 'valid') return `No violation in ${scope}.`;
  if (verdict === 'invalid') return `Violations in ${grouped(totals.invalid)} of ${scope}.`;
  return `No violation in ${scope}, but this is too little evidence.`;
}

/** What weakens the verdict: violations that only the nodes' status shows, warnings, and checks that judged nothing. */
export function caveatsOfCampaign({ runs }: Pick<CampaignRecord, 'runs'>): string[] {
  const byStatus = runs.filter(({ headline }) => headline.includes(STATUS_ALONE)).length;
  return [
    ...(byStatus > 0 ? [`Violations in ${count(byStatus, 'run')}: ${STATUS_ALONE}`] : []),
    ...caveatsOf(runs).map(({ caveat, checker, share, summary }) =>
      caveat === 'warning'
        ? `Warning of ${checker} ${share}. The first: ${summary}`
        : `Not judged, or only in part: ${checker} ${share}.`,
    ),
  ];
}

/** What the verdict does not say. */
export const MEANING = {
  valid:
    'This holds for these runs with their options, seeds and versions. It is no proof that the system is correct: other runs may find a violation.',
  invalid: 'At least one run broke what the system promises. The report of the run shows how.',
  unknown: 'The runs allow no verdict. They neither found a violation nor tested enough to call the system valid.',
} as const;
