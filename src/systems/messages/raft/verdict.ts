import type { Anomaly, CheckResult, JudgedProperty } from 'assay/plugin';
import { count, enumerated, grouped, RAFT_MESSAGES } from 'assay/plugin';
import type { RaftJudge } from '../../../conformance/quorum/raft/judge.js';
import type { MessageProperty } from '../../../core/contracts/peer-messages.js';
import { OF_RAFT, OF_RAFT_MESSAGES } from '../../../core/contracts/raft-properties.js';
import type { Unread } from '../peer-reader.js';
import { verdictOnMessages } from '../verdict.js';
import { type Doubt, type DoubtSettings, isVoid } from './doubts.js';
import { type FindingSettings, findingsOf } from './findings.js';
import { adapterFieldsOf, MESSAGE_KINDS, type NameMapping, sourceOf } from './mapping.js';
import type { RaftGroup } from './raft-group.js';
import type { Reading } from './reading.js';
import { mayBeOmittedZero } from './unmapped-fields.js';

export interface VerdictSettings extends FindingSettings, DoubtSettings {
  /** Whether the nodes need not run Raft at all, so that a run without any of its messages gets no result. */
  readonly isOptional?: boolean;
}

interface Evidence extends VerdictSettings {
  readonly reading: Reading;
  readonly doubts: readonly Doubt[];
  readonly unread: Unread | undefined;
  /** How many findings the plain reading had, if another one was chosen. */
  readonly explained: number;
}

const NEEDS_CHANGE = 'no leader followed a commit; try --nemesis kill:target=leader';

/** For each property, in the order of its row: the unit of its evidence, and why a run may have none. */
const EVIDENCE: Readonly<Record<MessageProperty, readonly [unit: string, ifNone: string]>> = {
  ElectionSafety: ['election', 'no leader was elected'],
  LeaderAppendOnly: ['request', 'no entry was committed'],
  LogMatching: ['comparison', 'no entry was sent twice'],
  LeaderCompleteness: ['comparison', NEEDS_CHANGE],
  StateMachineSafety: ['comparison', 'no two leaders have committed; try --nemesis kill:target=leader'],
  CommitQuorum: ['commit', 'no commit was announced while the voters were known'],
  VoteOnce: ['vote', 'no node voted'],
};
/** Messages show every violation of these. They show neither a follower's log nor what a node applies. */
const SHOWN: readonly string[] = ['ElectionSafety', 'CommitQuorum', 'VoteOnce'];

/** Builds the result of the check of Raft's messages, for servers and for Maelstrom nodes. */
export function verdictOnRaft(evidence: Evidence): CheckResult | undefined {
  const { reading, doubts, isStrict, isOptional, explained } = evidence;
  const all = [...reading.groups.values()];
  const groups = all.filter(({ tally }) => tally.judged > 0);
  const sum = (figure: 'judged' | 'others' | 'unreadable' | 'late') =>
    all.reduce((n, { tally }) => n + tally[figure], 0);
  if (isOptional && sum('judged') + sum('unreadable') === 0) return undefined;
  const { violations, leads: departures, voided } = findingsOf(reading, doubts, evidence);
  // A hunt can follow a departure with faults only once the load has begun.
  const isEarly = ({ fromUs = 0 }: Anomaly): number => Number(fromUs < (reading.settings.loadUs?.() ?? 0));
  const leads = firstOfEachKind(departures.toSorted((one, other) => isEarly(one) - isEarly(other)));
  const excused = groups.flatMap(({ judge }) => judge.findings.marked()).filter(({ kind }) => !isVoid(kind, doubts));
  const unread = evidence.unread?.why ?? whyUnread(all, groups, evidence);
  const properties = (Object.keys(EVIDENCE) as MessageProperty[]).map((name) => judged(name, groups, evidence, unread));
  const facts = {
    judged: sum('judged'),
    'other messages': sum('others'),
    ...(sum('others') > 0 && { 'other types': typesOf(all).join(', ') }),
    ...(sum('unreadable') > 0 && { unreadable: sum('unreadable') }),
    ...(sum('late') > 0 && { 'not judged': sum('late') }),
    ...(groups.length > 1 && { groups: groups.length }),
    ...(groups.length > 0 && { trace: groups.map(({ log }) => log.file.described).join(', ') }),
    ...(explained + voided > 0 && { 'findings that another reading explains': explained + voided }),
    ...(unread === undefined ? factsOfRules(groups, properties) : { 'not read': unread }),
    ...countsOf(groups, ({ allowed }) => [...allowed].map(([name, times]) => [`allowed: ${name}`, times])),
    ...countsOf(groups, ({ findings }) => Object.entries(findings.violations.byRule())),
    ...Object.fromEntries(leads.map(({ kind, story }) => [`warning: ${kind}`, story.join(' ')])),
  };
  const half = doubts.find(({ line }) => line?.quorums);
  // Assay tries the messages of Maelstrom nodes unasked.
  const isAsked = isStrict === true || reading.settings.ofServers;
  const isThin = !evidence.unread && sum('others') + sum('unreadable') === 0 && !unread?.includes('mapping');
  const partial =
    isAsked && sum('unreadable') > 0 ? { why: 'not all messages could be read', isPartial: true } : undefined;
  return verdictOnMessages({
    checker: RAFT_MESSAGES,
    protocol: 'Raft',
    judged: `${count(sum('judged'), 'message')}${groups.length > 1 ? ` in ${groups.length} Raft groups` : ''}`,
    facts,
    properties,
    violations,
    leads,
    afterLead: ({ kind }) => (half && kind === 'CommitByHalf' ? `; ${describeDoubt(half, reading)}` : ''),
    excused,
    remarks: remarksOf(all, violations, leads),
    unread:
      unread === undefined ? partial : { why: unread, isThin, isByAssay: !isAsked || !!evidence.unread?.isByAssay },
    skipsSome: sum('unreadable') + sum('late') > 0,
    ...(reading.settings.ofServers && groups.length > 0 && { coverage: reading.coverage.conclude() }),
    ...firstStepOf(leads),
  });
}

/** The cause, and the line that settles it where its user would write it. */
export function describeDoubt({ cause, line }: Doubt, { settings }: Pick<Reading, 'settings'>): string {
  return line === undefined ? cause : `${cause}; ${settlingText(line, settings.ofServers)}`;
}

function settlingText(line: NameMapping, ofServers: boolean): string {
  const fields = adapterFieldsOf(line);
  if (ofServers) return `\`${sourceOf(fields).slice(2, -2)}\` in \`peerMessages\` settles that`;
  const { mapping, ...others } = fields;
  const json = JSON.stringify({ ...mapping, ...others }, (_, value) => (typeof value === 'function' ? '…' : value));
  return `\`${json}\` in --mapping FILE settles that`;
}

function judged(
  name: MessageProperty,
  groups: readonly RaftGroup[],
  evidence: Evidence,
  unread?: string,
): JudgedProperty {
  const [unit, ifNone] = EVIDENCE[name];
  const doubts = evidence.doubts.filter(({ properties }) => properties.includes(name));
  const times =
    unread !== undefined || isVoid(name, doubts)
      ? 0
      : groups.reduce((sum, { judge }) => sum + (judge.findings.timesChecked()[name] ?? 0), 0);
  // The doubts that a line settles come first, and explain those without one.
  const withLine = doubts.filter(({ line }) => line);
  const causes = (withLine.length > 0 ? withLine : doubts)
    .slice(0, 2)
    .map((doubt) => describeDoubt(doubt, evidence.reading));
  const partly = SHOWN.includes(name) ? undefined : 'the messages show only a part';
  const lacks = unread ?? (causes.join('; and ') || (times === 0 ? ifNone : partly));
  const brokenBy = name === 'CommitQuorum' ? [name, 'CommitByHalf'] : [name];
  return {
    ...{ ...OF_RAFT, ...OF_RAFT_MESSAGES }[name],
    evidence: { count: times, unit },
    brokenBy,
    ...(lacks && { lacks }),
  };
}

/** Why no property can be confirmed, although all traffic was read. */
function whyUnread(
  all: readonly RaftGroup[],
  groups: readonly RaftGroup[],
  { reading, isStrict }: Evidence,
): string | undefined {
  const wayOut = reading.settings.ofServers
    ? 'name them in the `mapping` of `peerMessages`'
    : 'if the nodes run Raft, name their messages with --mapping FILE';
  const types = typesOf(all);
  if (all.every(({ tally }) => tally.judged + tally.others + tally.unreadable === 0))
    return 'the nodes sent each other no messages of their own protocol';
  const lacking = MESSAGE_KINDS.filter((kind) => !groups.some(({ tally }) => tally.read.has(kind)));
  const misspelt = misspeltIn(groups).filter((name) => !lacking.some((kind) => name.startsWith(`${kind}.`)));
  // A sole founder needs no election, so only the lack of entries or of their answers suggests other names.
  const isNamed = types.length === 0 || !lacking.some((kind) => kind.startsWith('AppendEntries'));
  if (groups.length > 0 && (isStrict ? lacking.length === 0 : isNamed))
    return misspelt.length > 0 ? `no message uses the mapping's name for ${enumerated(misspelt)}` : undefined;
  const others = types.length > 0 ? ` (unrecognized types: ${types.join(', ')}); ${wayOut}` : '';
  return `no message was recognized as ${groups.length === 0 ? "Raft's" : lacking.join(' or ')}${others}`;
}

/** The mapping's fields that no message had, unless they may have been zero throughout: "AppendEntries.leaderCommit". */
function misspeltIn(groups: readonly RaftGroup[]): string[] {
  const translators = groups.map(({ translator }) => translator);
  const missing = translators.flatMap(({ unmapped }) => unmapped.missing());
  return [...(translators[0]?.names.unused ?? [])].filter((name) => {
    const absences = missing.filter(({ kind, field }) => `${kind}.${field}` === name);
    const mayBeZero = absences.length > 0 && absences.every(mayBeOmittedZero);
    return !mayBeZero && translators.every(({ names }) => names.unused.has(name));
  });
}

/** The facts `checked RULE`, `in part: RULE` and `not checked: RULE`, for scripts. No tick depends on them. */
function factsOfRules(groups: readonly RaftGroup[], properties: readonly JudgedProperty[]): CheckResult['facts'] {
  const ofSteps = countsOf(groups, ({ findings }) =>
    Object.entries(findings.timesChecked()).flatMap(([rule, times]) =>
      rule in EVIDENCE ? [] : [[`in part: ${rule}`, times] as const],
    ),
  );
  const ofProperties = properties.map(({ brokenBy: [rule] = [], evidence: { count: times }, lacks }) =>
    times === 0 ? [`not checked: ${rule}`, lacks] : [`${lacks ? 'in part:' : 'checked'} ${rule}`, times],
  );
  return { ...Object.fromEntries(ofProperties), ...ofSteps };
}

function typesOf(groups: readonly RaftGroup[]): string[] {
  return [...new Set(groups.flatMap(({ tally }) => [...tally.otherTypes]))];
}

function countsOf(
  groups: readonly RaftGroup[],
  counts: (judge: RaftJudge) => readonly (readonly [string, number])[],
): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const { judge } of groups) for (const [name, times] of counts(judge)) sums[name] = (sums[name] ?? 0) + times;
  return sums;
}

function remarksOf(groups: readonly RaftGroup[], violations: readonly Anomaly[], leads: readonly Anomaly[]): string[] {
  const hasFindings = violations.length + leads.length > 0;
  const remarks = groups.flatMap(({ tally, translator: { indexes, names }, log: { file }, settings }) => [
    !names.ofServers &&
      !settings.durable &&
      violations.some(({ fromUs = 0 }) => fromUs >= (tally.firstRestartUs ?? Number.POSITIVE_INFINITY)) &&
      'Nodes had been killed in a run without --durable. Raft is safe only if nodes keep their term, vote and log across a restart.',
    tally.unreadable > 0 &&
      `${count(tally.unreadable, 'message')} could not be read. The first was ${tally.firstUnreadable}.`,
    tally.late > 0 && `The last ${count(tally.late, 'message')} were not checked: the run has too many terms.`,
    hasFindings &&
      indexes.shift !== 0 &&
      `The log indexes shown here are the nodes' own indexes ${indexes.shift > 0 ? 'plus' : 'minus'} ${Math.abs(indexes.shift)}.`,
    hasFindings &&
      file.endsAt !== undefined &&
      `${file.name} ends at line ${grouped(file.endsAt)}; later messages were still checked.`,
  ]);
  return [...new Set(remarks.filter((remark) => remark !== false))];
}

function firstStepOf(anomalies: readonly Anomaly[]): Pick<CheckResult, 'suspect'> {
  const steps = anomalies.flatMap(({ fromUs, nodes: [node] = [] }) =>
    fromUs === undefined ? [] : [{ timeUs: fromUs, ...(node !== undefined && { node }) }],
  );
  const [suspect] = steps.sort((left, right) => left.timeUs - right.timeUs);
  return suspect ? { suspect } : {};
}

function firstOfEachKind(anomalies: readonly Anomaly[]): Anomaly[] {
  return anomalies.filter(
    ({ kind, place }, at) => anomalies.findIndex((other) => other.kind === kind && other.place === place) === at,
  );
}
