import type { Anomaly, CheckResult, MarkedFinding, Micros, NodeId } from 'assay/plugin';
import { count, enumerated, markedIn, notJudged, RAFT_MESSAGES, showTime } from 'assay/plugin';
import { MESSAGE_KINDS } from './mapping.js';
import type { PeerGroup } from './peer-group.js';
import { firstStepOf } from './verdict.js';

/** The moment from which messages may have been missed. `reason` continues "Not checked: ". */
export interface Gap {
  readonly timeUs: Micros;
  readonly reason: string;
}

/**
 * The safety properties, worst first, with whether messages show every violation. They show neither a follower's log nor
 * what a node applies. Only a violation of one of these makes a run invalid.
 */
const SAFETY: Readonly<Record<string, boolean>> = {
  StateMachineSafety: false,
  LeaderCompleteness: false,
  ElectionSafety: true,
  LogMatching: false,
  LeaderAppendOnly: false,
  CommitQuorum: true,
  VoteOnce: true,
};

const WAY_OUT = 'name them in the `mapping` of `peerMessages`';

interface Evidence {
  readonly groups: readonly PeerGroup[];
  readonly nodes: readonly NodeId[];
  readonly ports: readonly number[];
  /** The bytes on those ports. */
  readonly bytes: number;
  readonly gap: Gap | undefined;
  readonly storedRule?: string | undefined;
  readonly loadUs?: () => Micros;
}

interface GroupResult {
  readonly violations: readonly Anomaly[];
  /** The other departures from the specification. */
  readonly leads: readonly Anomaly[];
  readonly checked: CheckResult;
}

/** Builds the result of the check of the messages between unchanged servers. */
export function verdictOnPeers(evidence: Evidence): CheckResult {
  const groups = evidence.groups.filter(({ tally }) => tally.judged > 0);
  const results = groups.map((group) => resultOf(group, evidence.storedRule));
  const violations = results.flatMap((result) => result.violations);
  // A hunt can follow a departure with faults only once the load has begun.
  const isEarly = ({ fromUs = 0 }: Anomaly): number => Number(fromUs < (evidence.loadUs?.() ?? 0));
  const leads = firstOfEachKind(
    results.flatMap((result) => result.leads).sort((one, other) => isEarly(one) - isEarly(other)),
  );
  const marked = leads.map((lead): MarkedFinding => ({ ...lead, reason: 'no-safety-property' }));
  const judged = groups.reduce((sum, { tally }) => sum + tally.judged, 0);
  const unread = whyUnread(evidence, groups);
  const facts = {
    judged,
    'bytes between servers': evidence.bytes,
    'other messages': evidence.groups.reduce((sum, { tally }) => sum + tally.others, 0),
    ...(groups.length > 1 && { groups: groups.length }),
    ...(judged > 0 && { trace: groups.map(({ trace }) => trace.file.name).join(', ') }),
    ...(unread === undefined ? factsOfRules(groups, results) : { 'not read': unread }),
    ...Object.fromEntries(leads.map(({ kind, story }) => [`warning: ${kind}`, story.join(' ')])),
  };
  const base = { checker: RAFT_MESSAGES, facts, ...markedIn([{ marked }]) };

  if (violations.length > 0) {
    const rank = ({ kind }: Anomaly) => Object.keys(SAFETY).indexOf(kind);
    const anomalies = violations.toSorted((one, other) => rank(one) - rank(other));
    const rules = [...new Set(anomalies.map(({ kind }) => kind))].join(', ');
    const summary = `The messages show a violation of Raft (${rules}): ${anomalies[0]?.title}.`;
    return { ...base, verdict: 'invalid', summary, anomalies };
  }
  if (unread !== undefined) return notJudged(RAFT_MESSAGES, unread, facts);
  const inGroups = groups.length > 1 ? ` in ${groups.length} Raft groups` : '';
  const safe = `${count(judged, 'message')}${inGroups} break no safety property of Raft.`;
  if (leads.length === 0) return { ...base, verdict: 'valid', summary: safe, anomalies: [] };
  const warnings = leads.map(({ kind, title }) => `Departure from ${kind}: ${title}.`);
  const summary = [...warnings, safe].join(' ');
  return { ...base, verdict: 'valid', caveat: 'warning', summary, anomalies: [], ...firstStepOf(leads) };
}

function resultOf(group: PeerGroup, storedRule: string | undefined): GroupResult {
  const { name, trace, unsynced } = group;
  const checked = trace.conclude();
  const named = (anomaly: Anomaly): Anomaly =>
    name === undefined ? anomaly : { ...anomaly, title: `in group ${name}, ${anomaly.title}` };
  const isViolation = ({ kind }: Anomaly) =>
    (kind in SAFETY || kind === storedRule) && whyMisread(group, kind) === undefined;
  const others = checked.anomalies.filter((anomaly) => !isViolation(anomaly));
  // A hunt continues from a warning's beginning. That of a wrong election is the first request for a vote.
  const whole = (lead: Anomaly): Anomaly => {
    const fromUs = lead.kind === 'BecomeLeader' ? group.campaignsUs.get(lead.fromUs ?? -1) : undefined;
    return fromUs === undefined ? lead : { ...lead, fromUs };
  };
  const leads = [...others.map(whole), ...(unsynced?.found.values() ?? [])];
  // Earlier releases found such a violation of a built-in server in its logs.
  const violations = checked.anomalies
    .filter(isViolation)
    .map((anomaly) => ({ formerKind: anomaly.kind, ...named(anomaly), formerCheckers: ['server-logs'] }));
  return { violations, leads: leads.map(named), checked };
}

/** Why the names that Assay has recognized may not mean what this property needs. */
function whyMisread({ tally, translator, recognized }: PeerGroup, rule: string): string | undefined {
  const { inVotes, ofInstance } = translator.others;
  if (ofInstance !== undefined) return `the field \`${ofInstance}\` suggests several Raft groups`;
  if (rule === 'VoteOnce' && recognized?.vote === false) return `no granted vote was recognized; ${WAY_OUT}`;
  if (rule === 'VoteOnce') return inVotes && `the field \`${inVotes}\` may mark a pre-vote`;
  if (rule === 'ElectionSafety') return undefined;
  if (tally.votesCarryLists) return 'the votes carry lists, as in Paxos';
  const isUnanswered = rule === 'CommitQuorum' && recognized?.acknowledgement === false;
  return isUnanswered ? `no acknowledgement was recognized; ${WAY_OUT}` : undefined;
}

/** Why no property can be confirmed. */
function whyUnread(
  { gap, bytes, nodes, ports, groups: all }: Evidence,
  groups: readonly PeerGroup[],
): string | undefined {
  if (gap !== undefined) return `at ${showTime(gap.timeUs)}, ${gap.reason}`;
  if (nodes.length === 1) return 'a single node sends no messages';
  const where = ports.length === 0 ? '' : ` on ${ports.length > 1 ? 'ports' : 'port'} ${enumerated(ports.map(String))}`;
  if (bytes === 0) return `Assay saw no traffic between the nodes${where}`;
  const types = [...new Set(all.flatMap(({ tally }) => [...tally.otherTypes]))];
  const lacking = MESSAGE_KINDS.filter((kind) => !groups.some(({ tally }) => tally.read.has(kind)));
  if (groups.length === 0 && types.length === 0) return `the decoder found no message in ${count(bytes, 'byte')}`;
  const unused = groups[0]?.translator.names.unused ?? [];
  const misspelt = [...unused].filter((name) => groups.every(({ translator }) => translator.names.unused.has(name)));
  if (misspelt.length > 0) return `no message uses the mapping's name for ${enumerated(misspelt)}`;
  // A sole founder needs no election, so only the lack of entries or of their answers suggests other names.
  if (groups.length > 0 && (types.length === 0 || !lacking.some((kind) => kind.startsWith('AppendEntries'))))
    return undefined;
  return `no message was recognized as ${lacking.join(' or ')} (unrecognized types: ${types.join(', ')}); ${WAY_OUT}`;
}

/** The facts `checked RULE`, `in part: RULE` and `not checked: RULE` of each safety property. */
function factsOfRules(groups: readonly PeerGroup[], results: readonly GroupResult[]): Record<string, number | string> {
  const facts: Record<string, number | string> = {};
  // The checker gives up a term whose leader has contradicted itself.
  const hasVoidTerm = results.some(({ leads }) => leads.some(({ kind }) => kind === 'AppendEntries'));
  const timesOf = (rule: string): number =>
    results.reduce(
      (sum, { checked }) => sum + Number(checked.facts[`checked ${rule}`] ?? checked.facts[`in part: ${rule}`] ?? 0),
      0,
    );
  // A commit is not judged if the voters are unknown, or if a message of unknown content may have acknowledged anything.
  const skipsCommits = hasVoidTerm || timesOf('CommitQuorum') < timesOf('AdvanceCommitIndex');
  for (const [rule, isShown] of Object.entries(SAFETY)) {
    const times = timesOf(rule);
    const misread = groups.map((group) => whyMisread(group, rule)).find((why) => why !== undefined);
    const hasUnjudgedTerm = rule === 'CommitQuorum' && skipsCommits;
    if (misread !== undefined) facts[`not read: ${rule}`] = misread;
    else if (times === 0) facts[`not checked: ${rule}`] = 'needs a step to which it applies';
    else facts[`${isShown && !hasUnjudgedTerm ? 'checked' : 'in part:'} ${rule}`] = times;
  }
  return facts;
}

function firstOfEachKind(anomalies: readonly Anomaly[]): Anomaly[] {
  return anomalies.filter(
    ({ kind, place }, at) => anomalies.findIndex((other) => other.kind === kind && other.place === place) === at,
  );
}
