import { type Anomaly, type CheckResult, type MarkedFinding, markedIn } from '../../core/contracts/checker.js';
import { messageProperties } from '../../core/contracts/judged-properties.js';
import type { Unread } from './peer-reader.js';

export interface JudgedMessages extends Pick<CheckResult, 'checker' | 'facts' | 'properties' | 'coverage' | 'suspect'> {
  /** "Raft" */
  readonly protocol: string;
  /** "12 messages" */
  readonly judged: string;
  readonly violations: readonly Anomaly[];
  /** The departures from the protocol that break no safety property. */
  readonly leads: readonly Anomaly[];
  /** What the summary adds to the title of such a departure. */
  readonly afterLead?: (lead: Anomaly) => string;
  /** The violations that something unseen would explain. */
  readonly excused?: readonly MarkedFinding[];
  /** Further sentences, whatever the verdict. */
  readonly remarks?: readonly string[];
  /** `isThin`: the nodes have sent too little, and nothing that Assay did not understand. */
  readonly unread: (Unread & { readonly isThin?: boolean; readonly isPartial?: boolean }) | undefined;
  /** Whether some messages were skipped, although the verdict stands. */
  readonly skipsSome?: boolean;
}

/** The result of a check of messages, whatever their protocol. */
export function verdictOnMessages(all: JudgedMessages): CheckResult {
  const { protocol, judged, violations, leads, afterLead, excused = [], remarks = [], unread, ...rest } = all;
  const { skipsSome, suspect, ...own } = rest;
  const marked = [...leads.map((lead): MarkedFinding => ({ ...lead, reason: 'no-safety-property' })), ...excused];
  const properties = messageProperties(own.properties ?? [], Number(own.facts.judged));
  const base = { ...own, properties, anomalies: violations, ...markedIn([{ marked }]) };
  const say = (...sentences: string[]): string => [...sentences, ...remarks].join(' ');
  if (violations[0]) {
    const rules = [...new Set(violations.map(({ kind }) => kind))].join(', ');
    const summary = say(`The messages show a violation of ${protocol} (${rules}): ${violations[0].title}.`);
    return { ...base, verdict: 'invalid', summary };
  }
  const warnings = [
    ...leads.map((lead) => `Departure from ${lead.kind}: ${lead.title}${afterLead?.(lead) ?? ''}.`),
    ...excused.map(({ kind, title }) => `Possible violation of ${kind}: ${title}.`),
  ];
  if (unread) {
    const { why: lacks, isByAssay, isThin, isPartial } = unread;
    const summary = say(isPartial ? 'Not all was checked.' : `Not checked: ${lacks}.`, ...warnings);
    return isByAssay
      ? { ...base, verdict: 'valid', caveat: 'not-judged', summary, lacks }
      : { ...base, verdict: 'unknown', reason: isThin ? 'thin-evidence' : 'undecided', summary, lacks };
  }
  const summary = say(...warnings, `${judged} break no safety property of ${protocol}.`);
  const warns = warnings.length > 0 || skipsSome;
  return { ...base, verdict: 'valid', summary, ...(warns && { caveat: 'warning' }), ...(suspect && { suspect }) };
}
