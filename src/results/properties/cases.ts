// What the conformance suite adds to the table of properties.

import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { OF_CLUSTER } from '../../core/contracts/property-catalogue.js';
import { QUORUM_MESSAGES } from '../../core/contracts/quorum-properties.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { NO_MESSAGES, type SuiteState } from '../store/suite.js';

type Judged = Pick<CampaignRecord, 'conformance' | 'properties'>;

const CHECKS_OF_PROTOCOL: readonly string[] = [RAFT_MESSAGES, QUORUM_MESSAGES, 'raft-safety', 'raft-partial'];

/** A failed case does not show this property broken. In campaigns of older versions, any violation failed a case. */
const WITHOUT_TICK = {
  failed: 'ended by a violation',
  departed: 'departed from the rule',
  'not-reached': 'not reached',
  unplayed: 'not played',
} as const;

/** Whether the nodes' messages or steps have been judged by their protocol's rules. */
function isProtocolChecked({ properties = [] }: Judged): boolean {
  return properties.some(
    ({ name, checks, runs }) =>
      // Polling confirms the other properties in part, too.
      (runs.held || (runs.partly && name === OF_CLUSTER.conformance.name)) &&
      checks.some((check) => CHECKS_OF_PROTOCOL.includes(check)),
  );
}

/** The suite as reports show it. Undefined if the campaign has none, or its nodes may not speak Raft. */
export function suiteOf(campaign: Judged): SuiteState | undefined {
  return campaign.conformance?.isPresumed && !isProtocolChecked(campaign) ? undefined : campaign.conformance;
}

/** Why a property that no run has broken has not earned its tick: "of its 7 cases, 2 not reached". Undefined if it has all its cases. */
export function casesLackingFor(property: string, campaign: Judged): string | undefined {
  const { cases = [], obstacle, noMessages } = campaign.conformance ?? {};
  const all = cases.filter(({ properties }) => properties.includes(property));
  if (all.length === 0 || !isProtocolChecked(campaign)) return undefined;
  const own = all.filter(({ result }) => result !== 'ruled-out');
  if (noMessages) return NO_MESSAGES;
  if (own.length === 0) return 'all its cases are ruled out';
  const parts = Object.entries(WITHOUT_TICK).flatMap(([wanted, words]) => {
    const times = own.filter(({ result }) => result === wanted).length;
    return times > 0 ? `${times} ${words}` : [];
  });
  if (parts.length === 0) return undefined;
  return obstacle ?? `of its ${count(own.length, 'case')}, ${enumerated(parts)}`;
}
