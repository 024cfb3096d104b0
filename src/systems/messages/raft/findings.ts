import type { Anomaly } from 'assay/plugin';
import { MESSAGE_PROPERTIES } from '../../../core/contracts/peer-messages.js';
import { type Doubt, isVoid } from './doubts.js';
import type { Reading } from './reading.js';

export interface FindingSettings {
  /** Whether every broken rule is a violation, because the user has mapped a Maelstrom node's messages. */
  readonly isStrict?: boolean | undefined;
  /** A rule whose violation a stored schedule shows. It stays a violation, even if it is no safety property. */
  readonly storedRule?: string | undefined;
}

/** What one reading has found. */
export interface Findings {
  readonly violations: readonly Anomaly[];
  /** The other departures from the specification. */
  readonly leads: readonly Anomaly[];
  /** How many steps broke a rule, and how many more only seem to because a message was not understood. */
  readonly total: number;
  readonly voided: number;
}

/** The names under which earlier releases reported these findings. Stored bugs and known failures have them. */
const FORMER_KINDS: Readonly<Record<'servers' | 'nodes', Readonly<Record<string, string>>>> = {
  servers: { CommitByHalf: 'CommitQuorum' },
  nodes: {
    CommitQuorum: 'AdvanceCommitIndex',
    CommitByHalf: 'AdvanceCommitIndex',
    StateMachineSafety: 'LeaderCompleteness',
  },
};

const NAMING: readonly string[] = [
  'ElectionSafety',
  'VoteOnce',
  'LeaderCompleteness',
  'StateMachineSafety',
  'LogMatching',
];

const isProperty = (rule: string): boolean => (MESSAGE_PROPERTIES as readonly string[]).includes(rule);

export function findingsOf(reading: Reading, doubts: readonly Doubt[], settings: FindingSettings): Findings {
  const { isStrict, storedRule } = settings;
  const { ofServers } = reading.settings;
  const isVariant = (rule: string): boolean => doubts.some(({ excuses }) => excuses?.includes(rule));
  const findings = { violations: [] as Anomaly[], leads: [] as Anomaly[], total: 0, voided: 0 };
  for (const { name, judge, campaignsUs } of reading.groups.values()) {
    for (const [rule, times] of Object.entries(judge.findings.violations.byRule()))
      findings[isVoid(rule, doubts) ? 'voided' : 'total'] += times;
    const unsyncedAnswers = [...judge.unsynced.values()];
    findings.total += unsyncedAnswers.length + judge.findings.marked().length;
    for (const found of [...judge.findings.violations.anomalies(), ...unsyncedAnswers]) {
      const { kind } = found;
      if (isVoid(kind, doubts, found.toUs)) continue;
      const anomaly = name === undefined ? found : { ...found, title: `in group ${name}, ${found.title}` };
      const formerKind = FORMER_KINDS[ofServers ? 'servers' : 'nodes'][kind] ?? kind;
      const isStored = formerKind === storedRule && !unsyncedAnswers.includes(found);
      if (isStrict || isStored || (isProperty(kind) && !isVariant(kind))) {
        // Earlier releases found a violation of a built-in server in its logs.
        findings.violations.push({ formerKind, ...anomaly, ...(ofServers && { formerCheckers: ['server-logs'] }) });
        continue;
      }
      // A hunt continues from a warning's beginning. That of a wrong election is the first request for a vote.
      const fromUs = kind === 'BecomeLeader' ? campaignsUs.get(found.fromUs ?? -1) : undefined;
      findings.leads.push({
        ...(formerKind !== kind && { formerKind }),
        ...anomaly,
        ...(fromUs !== undefined && { fromUs }),
      });
    }
  }
  return { ...findings, ...ordered(findings, ofServers) };
}

/**
 * The first violation names the failure, and stored bugs rely on that order. For servers it is the worst. For Maelstrom
 * nodes it is the earliest of {@link NAMING}, and the departures that led to it follow as violations.
 */
function ordered({ violations, leads }: Findings, ofServers: boolean): Pick<Findings, 'violations' | 'leads'> {
  const rank = ({ kind }: Anomaly): number =>
    ofServers ? [...MESSAGE_PROPERTIES, kind].indexOf(kind) : Number(!NAMING.includes(kind));
  const sorted = violations.toSorted((one, other) => rank(one) - rank(other));
  if (ofServers || sorted.length === 0) return { violations: sorted, leads };
  const isCause = ({ kind }: Anomaly): boolean => !isProperty(kind);
  return { violations: [...sorted, ...leads.filter(isCause)], leads: leads.filter((lead) => !isCause(lead)) };
}
