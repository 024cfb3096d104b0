import type { CampaignRecord } from '../store/campaign-record.js';

/**
 * Names the situations of Raft that the servers' messages never showed. Empty if Assay did not read the messages, or
 * cases of the conformance suite say more.
 *
 * @param namesReached whether a second line names the others
 */
export function describeSituations(
  { reach, conformance }: Pick<CampaignRecord, 'reach' | 'conformance'>,
  namesReached = false,
): string[] {
  // The suite leads the cluster into these situations, and names what it has left out.
  const hasCases = conformance?.cases.some(({ result }) => result === 'passed');
  if (!reach?.ofMessages || (hasCases && !namesReached)) return [];
  const reached = reach.classes.filter(({ times }) => times > 0).map(({ name }) => name);
  const never = reach.classes.filter(({ times }) => times === 0).map(({ name }) => name);
  const share = `Reached ${reached.length} of ${reach.classes.length} situations of Raft`;
  if (!namesReached) return [never.length > 0 ? `${share}, but never: ${never.join(', ')}.` : `${share}.`];
  return [
    reached.length > 0 ? `${share}: ${reached.join(', ')}.` : `${share}.`,
    ...(never.length > 0 ? [`Never reached: ${never.join(', ')}.`] : []),
  ];
}
