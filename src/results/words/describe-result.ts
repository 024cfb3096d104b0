// The few sentences that stand around a campaign's table of properties.
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { isCertification } from '../report/campaign/kind.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import type { PropertyRow } from '../store/properties.js';
import { verdictForCi } from '../verdict/known.js';
import { byVerdict } from '../verdict/tally.js';
import { caveatRows, describeExpected, describeToReview } from './describe-caveats.js';
import { joinByReason } from './describe-left-out.js';
import { describeUnplayedScenarios } from './describe-unplayed-scenarios.js';

export const LITTLE_TESTED = 'little was tested';

/** Whether the campaign is a valid hunt that left standard scenarios out. Its result is not shown in green. */
export function hasTestedLittle(campaign: CampaignRecord): boolean {
  return verdictForCi(campaign) === 'valid' && describeUnplayedScenarios(campaign) !== undefined;
}

const BACKEND_NAMES: Readonly<Record<string, string>> = {
  sim: 'the simulator',
  docker: 'Docker',
  process: 'child processes',
};

export function backendNameOf(backend: string): string {
  return BACKEND_NAMES[backend] ?? backend;
}

/** "in the simulator and in Docker" */
export function describeWhere(backends: readonly string[]): string {
  return enumerated(backends.map((backend) => `in ${backendNameOf(backend)}`));
}

/** "Docker (no Docker engine answers)", for each backend that a certification would have used. */
export function describeUnavailable({ unavailable = [] }: CampaignRecord): string[] {
  return unavailable.map(({ backend, reason }) => `${backendNameOf(backend)} (${reason})`);
}

/** All that the campaign could not test, each with its reason. */
export function notTestedOf(campaign: CampaignRecord): string[] {
  return [...describeUnavailable(campaign), ...joinByReason(campaign.leftOut.map(rewordForUsers))];
}

/** "3 runs were inconclusive. 2 findings to review. 104 exits after disk faults, as expected." Undefined if there is none of these. */
export function describeSetAside(campaign: CampaignRecord): string | undefined {
  const { unknown } = byVerdict(campaign.tally);
  const { caveats } = campaign;
  const parts = [
    unknown > 0 && `${count(unknown, 'run was', 'runs were')} inconclusive`,
    describeToReview(caveats),
    describeExpected(caveats),
  ].filter(Boolean);
  return parts.length > 0 ? `${parts.join('. ')}.` : undefined;
}

/** What a reader should conclude for a release. It claims no more than the table does. */
export function describeReleaseAdvice(campaign: CampaignRecord, rows: readonly PropertyRow[]): string {
  const having = (status: PropertyRow['status']) => rows.filter((row) => row.status === status).map(({ name }) => name);
  const verdict = verdictForCi(campaign);
  const broken = enumerated(having('broken').map((name) => `“${name}”`));
  if (verdict === 'invalid') return `Do not ship this build: it violates ${broken || 'a check'}.`;
  if (verdict === 'unknown') return 'Do not ship on this result: the runs allow no verdict.';
  const warnings = caveatRows(campaign.caveats).warnings.length;
  const steps = [
    ...(isCertification(campaign) && campaign.profile === 'quick' ? ['run the longer `--profile standard`'] : []),
    ...(warnings > 0 ? [`read the ${warnings > 1 ? `${grouped(warnings)} warnings` : 'warning'}`] : []),
    'weigh what was not tested',
  ];
  const lead =
    campaign.verdict === 'valid'
      ? 'These tests found nothing wrong with this build'
      : `This build violates ${broken}, in ways that were accepted as known`;
  return `${lead}. Before you ship, ${enumerated(steps)}.`;
}

/** @param changedAfter how many runs a hunt had made before it was resumed with another program */
export function describeChangedProgram(changedAfter: number | undefined): string | undefined {
  if (changedAfter === undefined) return undefined;
  return `The program has changed: the first ${count(changedAfter, 'run')} tested an earlier version. Start a new hunt to test only the current version.`;
}
