import { count, enumerated, type Micros } from 'assay/plugin';
import type { Allowance } from '../../../conformance/quorum/raft/context.js';
import { MESSAGE_PROPERTIES, type MessageProperty, type PeerMessages } from '../../../core/contracts/peer-messages.js';
import { namesInType, requestOfAnswer } from './fields.js';
import { type NameMapping, withLines } from './mapping.js';
import type { RaftGroup } from './raft-group.js';
import type { Reading } from './reading.js';
import type { MessageCounts } from './tally.js';
import type { Translator } from './translator.js';
import { mayBeOmittedZero } from './unmapped-fields.js';

/** A reason why some properties get no tick. */
export interface Doubt {
  /** Empty if nothing has rested on it in this run. */
  readonly properties: readonly MessageProperty[];
  /** A clause: "the field `trial` may mark a pre-vote". */
  readonly cause: string;
  /** What settles it, if that is true of the nodes. */
  readonly line?: NameMapping | undefined;
  /** Whether the traffic suggests that line, so that `assay doctor` prints it. */
  readonly isAdvised?: boolean;
  /** The rules whose findings may be mere misreadings, and so are dropped. */
  readonly voids?: readonly string[] | 'all';
  /** The time from which it does so. Default: always. */
  readonly voidsFromUs?: Micros;
  /** The properties that a safe variant of Raft may break in this way. Their findings are warnings. */
  readonly excuses?: readonly string[];
}

export type DoubtSettings = Pick<PeerMessages, 'cannotShow'>;

export const OF_LOGS = ['StateMachineSafety', 'LeaderCompleteness', 'LogMatching', 'LeaderAppendOnly'] as const;
const OF_COMMITS = ['CommitQuorum', 'CommitByHalf', 'AdvanceCommitIndex'];

const ANSWERS = [
  { request: 'RequestVote', what: 'granted vote', property: 'VoteOnce', voids: ['VoteOnce', 'BecomeLeader'] },
  { request: 'AppendEntries', what: 'acknowledgement', property: 'CommitQuorum', voids: OF_COMMITS },
] as const;

/** What needs each of Raft's fields. */
const NEEDED_BY: Readonly<Record<string, readonly MessageProperty[]>> = {
  lastLogIndex: ['LeaderCompleteness'],
  lastLogTerm: ['LeaderCompleteness'],
  granted: ['VoteOnce'],
  prevLogIndex: [...OF_LOGS, 'CommitQuorum'],
  prevLogTerm: OF_LOGS,
  entries: [...OF_LOGS, 'CommitQuorum'],
  leaderCommit: ['CommitQuorum', 'LeaderCompleteness', 'StateMachineSafety'],
  success: ['CommitQuorum', 'LogMatching'],
};

export function isVoid(rule: string, doubts: readonly Doubt[], timeUs = Number.POSITIVE_INFINITY): boolean {
  return doubts.some(
    ({ voids, voidsFromUs = 0 }) => voidsFromUs <= timeUs && (voids === 'all' || voids?.includes(rule)),
  );
}

/** The doubts that remain under one reading, the most telling first. */
export function doubtsOf(reading: Reading, settings: DoubtSettings): Doubt[] {
  const groups = [...reading.groups.values()].filter(({ tally }) => tally.judged > 0);
  const ofAdapter = MESSAGE_PROPERTIES.flatMap((property): Doubt | [] => {
    const cause = settings.cannotShow?.[property];
    return cause === undefined ? [] : { properties: [property], cause };
  });
  const all = [
    ...ofAdapter,
    ...ofFields(groups),
    ...ofAnswers(groups, reading.settings.ofServers),
    ...groups.flatMap(ofGroup),
  ];
  const keyOf = ({ cause, properties }: Doubt): string => `${cause} ${properties}`;
  return [...new Map(all.map((doubt) => [keyOf(doubt), doubt])).values()];
}

/** The fields that no group has shown under a name that Assay knows. */
function ofFields(groups: readonly RaftGroup[]): Doubt[] {
  const lacksIndexes = groups.some(({ judge }) => judge.allowed.has('acknowledgements'));
  const missing = groups.flatMap(({ translator }) => translator.unmapped.missing());
  return missing.flatMap((absence): Doubt | [] => {
    const { kind, field, candidates } = absence;
    if (mayBeOmittedZero(absence) || groups.some(({ translator }) => translator.unmapped.has(kind, field))) return [];
    const line = { [kind]: { [field]: [candidates.join(' or ') || '…'] } };
    const cause = `no ${kind} has a field that Assay knows as its \`${field}\``;
    return { properties: NEEDED_BY[field] ?? (lacksIndexes ? ['CommitQuorum'] : []), cause, line, isAdvised: true };
  });
}

/** Answers that were not recognized may explain what a leader does. A server's decoder may even have skipped them. */
function ofAnswers(groups: readonly RaftGroup[], ofServers: boolean): Doubt[] {
  const any = (holds: (tally: MessageCounts) => unknown): boolean => groups.some(({ tally }) => holds(tally));
  const doubts = ANSWERS.flatMap(({ request, what, property, voids }): Doubt | [] => {
    const answer = `${request}Response` as const;
    if (!any(({ read, agreed }) => agreed && read.has(request)) || any(({ agreed }) => agreed?.has(answer))) return [];
    const isRead = any(({ read }) => read.has(answer));
    if (!ofServers && !any(({ others }) => others > 0)) return [];
    const line = isRead ? undefined : { [answer]: { type: ['…'] } };
    return { properties: [property], cause: `no ${what} was recognized`, line, voids };
  });
  if (!any(({ unreadable }) => unreadable > 0)) return doubts;
  const voids = ['BecomeLeader', ...OF_COMMITS];
  return [...doubts, { properties: MESSAGE_PROPERTIES, cause: 'some messages could not be read', voids }];
}

function nameInMapping(type: string, { names }: Translator): string[] {
  return names.mapping.groups?.some((field) => field.startsWith('type.')) ? namesInType(type).slice(-1) : [type];
}

/** The likeliest line for a type that was not understood. What only leaders send with content must not be ignored. */
function lineForType(type: string, translator: Translator): NameMapping {
  const names = nameInMapping(type, translator);
  const { types } = translator.others;
  const asked = requestOfAnswer([...types.keys()], type);
  const { isOfLeaders, hasContent, hasCommit } = types.get(asked ?? type) ?? {};
  if (!isOfLeaders) return { ignore: names };
  if (hasCommit || !hasContent) return { heartbeat: nameInMapping(asked ?? type, translator) };
  return asked ? { InstallSnapshotResponse: { type: names } } : { InstallSnapshot: { type: names } };
}

/** The line for the types that may have brought a snapshot: it names the likely one, or else ignores all. */
function lineForSnapshots(types: readonly string[], translator: Translator): NameMapping | undefined {
  const lines = types.map((type) => lineForType(type, translator));
  const ofSnapshots = lines.filter((line) => line.InstallSnapshot ?? line.InstallSnapshotResponse);
  return ofSnapshots.length > 0 ? withLines({}, ofSnapshots) : types.length > 0 ? { ignore: [...types] } : undefined;
}

function ofGroup({ translator, judge, tally, snapshots, settings, voters }: RaftGroup): Doubt[] {
  const { allowed, unsynced, findings } = judge;
  const needs = (allowance: Allowance): boolean => allowed.has(allowance);
  const doubts: Doubt[] = [];
  const add = (applies: unknown, property: MessageProperty, cause: string, more?: Partial<Doubt>): void => {
    if (applies) doubts.push({ properties: [property], cause, ...more });
  };
  for (const [type, { isOfLeaders, hasContent, hasCommit, isOpaque, rival }] of translator.others.types) {
    const line = lineForType(type, translator);
    const what = `\`${type}\` was not understood, and may ${hasContent ? 'carry or acknowledge entries' : `be ${isOfLeaders ? "a leader's heartbeat" : 'an acknowledgement'}`}`;
    const properties: MessageProperty[] = needs('acknowledgements') || hasCommit ? ['CommitQuorum'] : [];
    if (isOpaque && !/snap/i.test(type)) properties.push('LogMatching');
    if (!tally.read.has('RequestVote') && !isOfLeaders) properties.push('VoteOnce');
    doubts.push({ properties, cause: what, line: /snap/i.test(type) ? undefined : line, isAdvised: !hasContent });
    add(
      rival && isOfLeaders,
      'ElectionSafety',
      `\`${type}\` may be a leader's heartbeat, and was also sent by ${rival}`,
      { line: { heartbeat: nameInMapping(type, translator) } },
    );
  }
  add(needs('acknowledgements'), 'CommitQuorum', 'a commit rests on an answer whose outcome or index is unknown');
  const isOutside = voters.mayBeFewer && voters.electors.size < settings.nodes.length;
  add(
    needs('voters'),
    'CommitQuorum',
    isOutside
      ? 'a commit is legal only if some nodes are no voters; give `voters`'
      : `the voters were in doubt during ${count(allowed.get('voters') ?? 0, 'more commit')}`,
  );
  add(translator.others.hasUntypedCommit, 'CommitQuorum', "a leader's message without a type may announce commits");
  add(needs('founder'), 'CommitQuorum', "the voters of the cluster's founder are unknown");
  add(needs('void-term'), 'CommitQuorum', "a leader's commits could not be judged, because its log was in doubt");
  const commit = Object.assign((all: number) => Math.ceil(all / 2), {
    toString: () => '(voters) => Math.ceil(voters / 2)',
  });
  add(findings.violations.byRule().CommitByHalf, 'CommitQuorum', 'half may commit by design', {
    line: { quorums: { commit } },
    isAdvised: true,
  });
  add(unsynced.has('acknowledgement'), 'CommitQuorum', 'a node acknowledged entries that it had not synced');
  add(unsynced.has('vote'), 'VoteOnce', 'a node voted without a sync');
  add(needs('forgotten-vote'), 'VoteOnce', 'a node voted again in a term after it may have lost its disk');
  add(
    findings.marked().some(({ kind }) => kind === 'VoteOnce'),
    'VoteOnce',
    'a node that need not keep its state voted again after a restart',
  );
  add(translator.unclearVotes, 'VoteOnce', `${count(translator.unclearVotes, 'vote')} may have been pre-votes`, {
    line: { RequestVoteResponse: { preVote: ['…'] } },
  });
  const types = [...snapshots.types].slice(0, 3);
  const fetched = `a follower may have fetched a snapshot with ${enumerated(types.map((type) => `\`${type}\``)) || 'traffic that was not understood'}`;
  add(allowed.has('snapshot'), 'LogMatching', fetched, { line: lineForSnapshots(types, translator) });
  const witnesses = [...translator.witnesses.suspected].sort();
  const without = `${enumerated(witnesses)} got entries without their commands, as a witness does`;
  if (witnesses.length > 0)
    doubts.push({
      properties: ['LogMatching', 'LeaderAppendOnly'],
      cause: without,
      line: { witnesses },
      // Assay sees only afterwards that a command is a placeholder.
      voids: translator.witnesses.hasPlaceholders ? ['LogMatching', 'LeaderAppendOnly'] : [],
      isAdvised: true,
    });
  const paxos = tally.votesCarryEntries
    ? 'the votes carry entries'
    : allowed.has('own-term') && 'a leader gives old entries its own term';
  const properties = tally.votesCarryEntries ? ([...OF_LOGS, 'CommitQuorum'] as const) : OF_LOGS;
  if (paxos) doubts.push({ properties, cause: `${paxos}, as in Paxos`, excuses: properties });
  return doubts;
}
